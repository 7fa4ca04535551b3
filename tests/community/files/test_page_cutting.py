"""A page of a scanner's PDF is kept with what draws it, and nothing else."""

from io import BytesIO

import pypdfium2
import pytest
from PIL import ExifTags, Image, ImageChops
from pypdf import PdfReader, PdfWriter
from pypdf.generic import StreamObject

from builders.sheets import draw_sheet, join_pdfs, scan_to_pdf
from micro_projects.community.files import pages
from micro_projects.execution.papers.sheet_models import CODE_PATTERN

pytestmark = [pytest.mark.integration, pytest.mark.essential]  # each case starts several sandboxes

CODE = "SHEET" + "A" * 16
HELVETICA = b"<</Type/Font/Subtype/Type1/BaseFont/Helvetica>>"


def stream(data, entries=b""):
    return b"<<%s/Length %d>>stream\n%s\nendstream" % (entries, len(data), data)


def form(data, entries=b""):
    return stream(data, b"/Type/XObject/Subtype/Form/BBox[0 0 200 200]" + entries)


def write(words):
    return b"BT /F 12 Tf 20 100 Td (%s) Tj ET" % words


def build_pdf(page_entries, *objects, catalog=b""):
    """Return a PDF whose other `objects` are numbered from 3. PDFium rebuilds the missing index."""
    first = 3 + len(objects)
    kids = b" ".join(b"%d 0 R" % (first + number) for number in range(len(page_entries)))
    bodies = [
        b"<</Type/Catalog/Pages 2 0 R%s>>" % catalog,
        b"<</Type/Pages/Kids[%s]/Count %d>>" % (kids, len(page_entries)),
        *objects,
        *(b"<</Type/Page/Parent 2 0 R/MediaBox[0 0 200 200]%s>>" % entries for entries in page_entries),
    ]
    numbered = b"".join(b"%d 0 obj\n%s\nendobj\n" % pair for pair in enumerate(bodies, 1))
    return b"%PDF-1.7\n" + numbered + b"trailer<</Root 1 0 R>>\n%%EOF"


def cut_after_sheet(pdf):
    """Return the kept PDFs of these pages, which follow a signed sheet in one file."""
    (found,) = pages.decode_pile([join_pdfs(pdf, scan_to_pdf(draw_sheet(CODE)))], CODE_PATTERN)
    return [page.pdf for page in found[:-1]]


def unpack(pdf):
    """Return all that a PDF holds, compressed or not."""
    reader = PdfReader(BytesIO(pdf), strict=True)
    objects = (reader.get_object(number) for number in reader.xref[0])
    return pdf + b"".join(one.get_data() for one in objects if isinstance(one, StreamObject))


def draw(pdf, number=0):
    return pypdfium2.PdfDocument(pdf)[number].render().to_pil()


def test_shared_resources_bring_nothing_of_another_page():
    shared = b"/Resources 3 0 R"
    pile = build_pdf(
        [
            shared + b"/Contents 6 0 R/Annots[<</Subtype/Link/Rect[0 0 9 9]/Dest[9 0 R/Fit]>>]",
            shared + b"/Contents 7 0 R",
        ],
        b"<</Font<</F %s>>/XObject<</A 4 0 R/F 5 0 R>>>>" % HELVETICA,
        form(write(b"ramp"), shared),
        form(write(b"festival")),
        stream(b"/A Do"),
        stream(b"/F Do"),
    )
    ramp, festival = map(unpack, cut_after_sheet(pile))
    for kept, own, other in ((ramp, b"ramp", b"festival"), (festival, b"festival", b"ramp")):
        assert (own.hex().encode() in kept, other in kept, other.hex().encode() in kept) == (
            True,
            False,
            False,
        )


def test_a_seal_stays_but_no_action_attachment_or_metadata():
    script = b"<</S/JavaScript/JS(SECRET)>>"
    annotations = (
        b"<</Subtype/Widget/FT/Sig/T(SECRET)/F 4/Rect[0 0 50 50]/AP<</N 4 0 R>>/AA<</E %s>>>>" % script,
        b"<</Subtype/Link/Rect[0 0 9 9]/A<</S/Launch/F(SECRET)>>>>",
        b"<</Subtype/FileAttachment/F 2/Rect[0 0 9 9]/FS<</EF<</F 5 0 R>>>>>>",
    )
    pile = build_pdf(
        [
            b"/Contents 3 0 R/Resources<</Font<</F %s>>>>/Metadata 5 0 R/Thumb 5 0 R/AF[5 0 R]/AA<</O %s>>/Annots[%s]"
            % (HELVETICA, script, b"".join(annotations))
        ],
        stream(b"%% SECRET\n/Span<</ActualText(SECRET)>>BDC %s EMC" % write(b"invoice")),
        form(b"1 0 0 rg 0 0 200 200 re f", b"/Metadata 5 0 R/PieceInfo<</Author(SECRET)>>"),
        stream(b"SECRET"),
        catalog=b"/OpenAction" + script,
    )
    (kept,) = cut_after_sheet(pile)
    for word in (
        b"SECRET",
        b"SECRET".hex().encode(),
        b"/JavaScript",
        b"/Launch",
        b"/Info",
        b"/Metadata",
        b"/EF",
    ):
        assert word not in unpack(kept)
    assert PdfReader(BytesIO(kept)).pages[0].extract_text().strip() == "invoice"
    assert draw(kept).getpixel((25, 175))[:3] == (255, 0, 0)


def test_a_scan_keeps_its_pixels_upright_without_its_cameras_notes():
    exif = Image.Exif()
    exif[ExifTags.Base.Artist] = "SECRET"
    draw_sheet(CODE).rotate(90, expand=True).save(jpeg := BytesIO(), "JPEG", exif=exif, comment="SECRET")
    picture = (
        b"/Subtype/Image/Width 1414/Height 1000/ColorSpace/DeviceGray/BitsPerComponent 8/Filter/DCTDecode"
    )
    pile = build_pdf(
        [b"/Contents 3 0 R/Resources<</XObject<</I 4 0 R>>>>/CropBox[0 0 200 141]"],
        stream(b"200 0 0 141 0 0 cm /I Do"),
        stream(jpeg.getvalue() + b"SECRET", picture),
    )
    [[page]] = pages.decode_pile([pile], CODE_PATTERN)
    assert b"SECRET" not in unpack(page.pdf)
    assert draw(page.pdf).size == (141, 200)
    kept = PdfReader(BytesIO(page.pdf)).pages[0]["/Resources"]["/XObject"]["/I"].get_data()
    assert not ImageChops.difference(Image.open(BytesIO(kept)), Image.open(jpeg)).getbbox()


def test_a_pile_that_forbids_changes_is_cut_too():
    writer = PdfWriter(clone_from=BytesIO(scan_to_pdf(draw_sheet(CODE))))
    writer.encrypt("", "owner", algorithm="AES-256")
    writer.write(locked := BytesIO())
    [[page]] = pages.decode_pile([locked.getvalue()], CODE_PATTERN)
    assert len(PdfReader(BytesIO(page.pdf)).pages[0].images) == 1


DRAWN_FONT = (
    b"<</Type/Font/Subtype/Type3/FontBBox[0 0 1 1]/FontMatrix[1 0 0 1 0 0]/FirstChar 97/LastChar 98/Widths[1 1]"
    b"/Encoding<</Differences[97/a/b]>>/CharProcs<</a 4 0 R/b 4 0 R>>>>"
)


@pytest.mark.parametrize(("texts", "are_kept"), [((5,), [True]), ((5, 6), [False, False])])
def test_pages_that_share_an_embedded_font_stay_pictures(texts, are_kept):
    entries = [b"/Resources<</Font<</F 3 0 R>>>>/Contents %d 0 R" % text for text in texts]
    glyph = stream(b"1 0 0 0 1 1 d1 0 0 1 1 re f")
    pile = build_pdf(entries, DRAWN_FONT, glyph, stream(write(b"a")), stream(write(b"b")))
    assert list(map(bool, cut_after_sheet(pile))) == are_kept


def test_half_of_a_picture_of_two_sheets_stays_a_picture():
    writer = PdfWriter(clone_from=BytesIO(scan_to_pdf(draw_sheet())))
    writer.pages[0].cropbox.top /= 2
    writer.write(halved := BytesIO())
    assert cut_after_sheet(halved.getvalue()) == [b""]
