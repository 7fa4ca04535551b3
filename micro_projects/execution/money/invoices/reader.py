"""The sandboxed script that reads one invoice from stdin and writes JSON to stdout; `uploads.py` starts it.

Like the image decoder, it loads its libraries and drops its privileges first. Of the application it imports only
the pure parsers.
"""

from __future__ import annotations

import sys

if __name__ == "__main__":
    sys.set_lazy_imports_filter(lambda _by, name, _names: name in {"_colorize", "inspect"})  # see decoder.py

import codecs
import json
import math
import os
import re
import warnings
import zlib
from contextlib import suppress
from importlib import import_module
from io import BytesIO
from typing import Any
from unicodedata import normalize

from PIL import Image

from micro_projects.community.files import decoder, rules
from micro_projects.execution.money.bank.statements.xml_parser import parse
from micro_projects.execution.money.invoices import page_parser, parser
from micro_projects.execution.money.invoices.contents import InvoiceContents
from micro_projects.kernel.refusal import Refused, require

MAX_PAGES = 50
MAX_CHARACTERS = 20_000
PAGE_PIXELS = 2000
PHOTO_PIXELS = 3000


def read_electronic(body: bytes) -> tuple[InvoiceContents, bytes]:
    """Return the contents of an XML, OFD or ZIP invoice, and the invoice file itself."""
    parsed, document = parser.read(body)
    contents = InvoiceContents(
        parsed.number,
        parsed.issued_on,
        parsed.total,
        parsed.tax,
        code=parsed.code,
        seller=parsed.seller,
        seller_code=parsed.seller_code,
        buyer=parsed.buyer,
        buyer_code=parsed.buyer_code,
        items=parsed.items,
    )
    return contents, document


def read_qr_code(picture: Image.Image) -> InvoiceContents | None:
    """Return what the invoice's QR code in a greyscale picture holds. Raises `Refused` for several invoices."""
    import zxingcpp

    pixels = memoryview(picture.tobytes()).cast("B", (picture.height, picture.width))
    codes = zxingcpp.read_barcodes(pixels, formats=zxingcpp.BarcodeFormats(zxingcpp.BarcodeFormat.QRCode))
    found = [contents for code in codes if (contents := page_parser.parse_qr_code(code.text))]
    parser.require_one_invoice(contents.full_number for contents in found)
    return found[0] if found else None


def read_pdf(body: bytes) -> tuple[InvoiceContents | None, dict[str, Any]]:
    """Return a PDF's invoice, and the hash of its page with whether all attachments are XML or empty."""
    import pypdfium2

    document = pypdfium2.PdfDocument(body)
    require(len(document) <= MAX_PAGES, parser.TOO_MANY_PAGES)
    texts = []
    codes = []
    hashes = []
    for page in document:
        picture = decoder.render_pdf_page(page, PAGE_PIXELS, grayscale=True).convert("L")
        directions = _list_characters(page)
        texts += directions
        codes += [read_qr_code(picture), *[None] * (len(directions) - 1)]
        hashes += [decoder.hash_picture(picture)] * len(directions)
        page.close()
    contents, start = page_parser.find_invoice(texts, codes)
    attached = [
        _read_xml_attachment(document.get_attachment(index)) for index in range(document.count_attachments())
    ]
    embedded = []
    for xml in filter(None, attached):
        with parser.skip_unreadable():
            embedded.append(read_electronic(xml)[0])
    parser.require_one_invoice(exact.number for exact in embedded)
    for exact in embedded:
        # People check the page, so an attachment that contradicts it is ignored.
        if contents is None or (
            contents.number == exact.number
            and contents.total in (None, exact.total)
            and contents.buyer in ("", exact.buyer)
        ):
            contents = exact
    streams = max(len(re.findall(marker, body)) for marker in (rb"/EF[\s<]", rb"/EmbeddedFile\b"))
    only_xml = None not in attached and streams <= len(attached)
    return contents, {"hash": hashes[start], "only_xml": only_xml}


def _read_xml_attachment(attachment: Any) -> bytes | None:
    """Return an attachment that is XML or, as on fiscal receipts, empty; None for any other."""
    from pypdfium2 import PdfiumError

    try:
        body = bytes(attachment.get_data())
    except PdfiumError:  # how the library reports a length of zero
        return b""
    with suppress(zlib.error):  # an empty compressed stream comes back undecoded
        if len(body) <= 16:
            body = zlib.decompress(body)
    if not body.strip():
        return b""
    name = attachment.get_name().lower()
    with suppress(Refused):
        if ("." not in name or name.endswith((".xml", ".xbrl"))) and parse(body)[1].name not in (
            "html",
            "svg",
        ):
            return body
    return None


def _list_characters(page: Any) -> list[list[page_parser.Character]]:
    """Return a page's characters turned upright, in a list for each direction of writing, the commonest first."""
    from pypdfium2 import raw

    _tilt_vertical_text(page)
    text_page = page.get_textpage()
    matrix = raw.FS_MATRIX()
    directions: dict[int, list[page_parser.Character]] = {}
    for index in range(min(text_page.count_chars(), MAX_CHARACTERS)):
        raw.FPDFText_GetMatrix(text_page, index, matrix)
        turns = round(math.atan2(matrix.b, matrix.a) / (math.pi / 2))
        turns = (turns + 2 * (raw.FPDFText_GetFontSize(text_page, index) < 0)) % 4
        left, bottom, right, top = text_page.get_charbox(index, loose=True)
        for _ in range(turns):
            left, bottom, right, top = bottom, -right, top, -left
        for text in normalize("NFKC", chr(raw.FPDFText_GetUnicode(text_page, index))).strip():
            character = page_parser.Character(text, left, right, -(top + bottom) / 2, top - bottom)
            directions.setdefault(turns, []).append(character)
    return sorted(directions.values(), key=len, reverse=True) or [[]]


def _tilt_vertical_text(page: Any) -> None:
    """Tilt text that has no width, since PDFium skips it. Turned text has none if its font is not embedded."""
    from pypdfium2 import PdfMatrix, raw

    for text in page.get_objects(filter=[raw.FPDF_PAGEOBJ_TEXT]):
        left, _bottom, right, _top = text.get_bounds()
        if right - left < 0.01:
            text.set_matrix(PdfMatrix().rotate(0.15).multiply(text.get_matrix()))


def _read_document(body: bytes) -> tuple[InvoiceContents | None, dict[str, Any]]:
    """Return the invoice in a PDF, photo, XML or OFD file, and what else is known about a PDF."""
    if rules.kind_of(body) == "pdf":
        return read_pdf(body)
    if image_format := rules.detect_image_format(body):
        if image_format == "TIFF":
            picture = decoder.load_frame(BytesIO(body), 0, rules.MOST_PIXELS["TIFF"])
        else:
            picture = decoder.load_picture(BytesIO(body), image_format, PHOTO_PIXELS)
        return read_qr_code(picture.convert("L")), {}
    return read_electronic(body)[0], {}


def _read_package(body: bytes) -> tuple[InvoiceContents | None, dict[str, Any], bytes]:
    """Read every file of a ZIP, and return the most exact reading of its one invoice with that file."""
    found: list[tuple[InvoiceContents, dict[str, Any], bytes]] = []
    for document in map(rules.trim_pdf, parser.unpack_documents(body)):
        with parser.skip_unreadable():
            contents, answer = _read_document(document)
            if contents:
                found = found or [(contents, answer, document)]
                parser.require_one_invoice((found[0][0].number, contents.number))
    return found[0] if found else (None, {}, b"")


def _load_libraries(file_format: str) -> None:
    """Import everything that reading this format needs, while files can still be opened."""
    for encoding in ("cp437", "gb18030", "utf-16", "utf-16-le", "utf-16-be"):
        codecs.lookup(encoding)
    if file_format in ("XML", "PDF"):  # a PDF may have XML attached
        import_module("lxml.etree")
    if file_format == "ZIP":
        for packed_format in ("PDF", "JPEG", "PNG"):
            _load_libraries(packed_format)
    elif file_format == "PDF":
        blank = import_module("pypdfium2").PdfDocument.new()
        buffer = BytesIO()
        blank.new_page(PAGE_PIXELS, 8)
        blank.save(buffer)
        read_pdf(buffer.getvalue())  # the libraries import some modules on first use
    elif file_format != "XML":
        decoder.load_plugins(file_format)
    import_module("zxingcpp")


def _run_job(job: dict[str, Any]) -> tuple[dict[str, Any], bytes]:
    """Enter the sandbox and read stdin; return the answer and any invoice file taken from it."""
    warnings.simplefilter("ignore")
    _load_libraries(job["format"])
    decoder.confine_process(job["cpu_seconds"], job["memory_bytes"], job["share_bytes"])
    body = sys.stdin.buffer.read()
    document = b""
    if job["format"] in ("XML", "ZIP"):
        contents, answer, document = _read_package(body)
    else:
        contents, answer = _read_document(body)
    return answer | {"contents": contents.to_json() if contents else None}, document


def main() -> None:
    """Run the job given as JSON in the first argument."""
    try:
        answer, document = _run_job(json.loads(sys.argv[1]))
    except Refused as refused:
        answer = {"refused": refused.refusal.why}
        document = b""
    except Exception as error:  # whatever went wrong, the invoice can still be typed
        answer = {"error": repr(error)}
        document = b""
    sys.stdout.buffer.writelines([json.dumps(answer).encode(), b"\n", document])
    sys.stdout.buffer.flush()


if __name__ == "__main__":
    main()
    os._exit(0)
