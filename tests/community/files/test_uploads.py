"""Uploads are identified by content and re-encoded; malicious ones are rejected."""

from __future__ import annotations

import struct
import zlib
from io import BytesIO
from pathlib import Path

import pytest
from PIL import Image, PngImagePlugin

from builders.pictures import PDF, picture
from micro_projects.community.files import rules, storage
from micro_projects.community.files.uploads import discard, prepare, prepare_document, prepare_photo
from micro_projects.kernel.refusal import Refused
from support.lookups import locate_folder, locate_part, read_exif

pytestmark = pytest.mark.usefixtures("inside")


def png_bomb(width, height):
    """A PNG that says it is huge and holds almost nothing."""

    def chunk(kind, body):
        return len(body).to_bytes(4, "big") + kind + body + zlib.crc32(kind + body).to_bytes(4, "big")

    head = width.to_bytes(4, "big") + height.to_bytes(4, "big") + bytes([8, 2, 0, 0, 0])
    return (
        b"\x89PNG\r\n\x1a\n"
        + chunk(b"IHDR", head)
        + chunk(b"IDAT", zlib.compress(b"\0" * 100_000))
        + chunk(b"IEND", b"")
    )


def text_bomb():
    notes = PngImagePlugin.PngInfo()
    notes.add_text("Comment", "x" * 80_000_000, zip=True)
    return picture("PNG", (8, 8), pnginfo=notes)


def refused(body, by=prepare):
    with pytest.raises(Refused) as caught:
        by(BytesIO(body))
    return caught.value.refusal.code


@pytest.mark.parametrize("kind", ["JPEG", "PNG", "WEBP"])
def test_a_photo_is_kept_in_three_widths(kind):
    prepared = prepare(BytesIO(picture(kind, (2400, 1200))))
    assert (prepared.media, prepared.width, prepared.height) == ("image/jpeg", 1920, 960)
    for width in rules.WIDTHS:
        with Image.open(locate_part(prepared.token, str(width))) as shown:
            assert shown.size == (width, width // 2)
            assert shown.format == "JPEG"


def test_a_small_photo_is_never_enlarged():
    prepared = prepare(BytesIO(picture(size=(300, 200))))
    assert (prepared.width, prepared.height) == (300, 200)
    with Image.open(locate_part(prepared.token, "1920")) as shown:
        assert shown.size == (300, 200)


def test_exif_is_stripped_and_orientation_applied():
    exif = Image.Exif()
    exif[0x0112] = 6  # turned by a quarter
    exif[0x010E] = "GPS 22.54,114.05"
    exif.get_ifd(0x8825)[1] = "N"
    prepared = prepare(BytesIO(picture(size=(400, 200), exif=exif, comment=b"private note")))
    assert (prepared.width, prepared.height) == (200, 400)
    for width in rules.WIDTHS:
        body = locate_part(prepared.token, str(width)).read_bytes()
        assert b"Exif" not in body
        assert b"GPS" not in body
        assert b"private note" not in body


def test_transparency_becomes_white():
    buffer = BytesIO()
    Image.new("RGBA", (10, 10), (0, 0, 0, 0)).save(buffer, "PNG")
    prepared = prepare(BytesIO(buffer.getvalue()))
    with Image.open(locate_part(prepared.token, "480")) as shown:
        assert min(shown.getpixel((5, 5))) > 250


@pytest.mark.parametrize("mode", ["L", "P", "LA", "CMYK", "1", "I;16"])
def test_unusual_colour_modes_are_accepted(mode):
    buffer = BytesIO()
    Image.new(mode, (20, 20)).save(buffer, "JPEG" if mode == "CMYK" else "PNG")
    assert prepare(BytesIO(buffer.getvalue())).media == "image/jpeg"


def test_nothing_of_a_second_file_inside_a_photo_is_kept():
    hidden = b"<script>alert(1)</script>PK\x03\x04"
    prepared = prepare(BytesIO(picture() + hidden))
    for width in rules.WIDTHS:
        assert hidden not in locate_part(prepared.token, str(width)).read_bytes()


@pytest.mark.parametrize(
    ("body", "code"),
    [
        (b"", "file_empty"),
        (b"GIF89a" + b"\0" * 40, "not_a_photo"),
        (b"<svg xmlns='http://www.w3.org/2000/svg' onload='alert(1)'/>", "not_a_photo"),
        (b"<html>%PDF-1.7 %%EOF", "not_a_photo"),
        (b"MZ" + b"\0" * 100, "not_a_photo"),
        (b"\xff\xd8\xff" + b"\0" * 500, "not_a_photo"),
        (b"\x89PNG\r\n\x1a\n" + b"junk" * 10, "not_a_photo"),
        (b"RIFF\x10\0\0\0WEBPVP8 ", "not_a_photo"),
        (picture()[:900], "not_a_photo"),
        (picture("PNG", (600, 600))[:-200], "not_a_photo"),
        (b"\0\0\0\x18ftypheic" + b"\0" * 40, "not_a_photo"),
        (PDF[:-8], "not_a_document"),
        (PDF.replace(b"/Catalog", b"/Catalog /OpenAction << /S /JavaScript >>"), "active_document"),
    ],
)
def test_unsupported_file_types_are_refused(body, code):
    assert refused(body) == code
    assert not list(storage.tokens())


@pytest.mark.parametrize("size", [(60_000, 60_000), (2**31 - 1, 2**31 - 1), (6000, 6000)])
def test_decompression_bomb_is_refused_before_decoding(size):
    assert refused(png_bomb(*size)) in ("too_many_pixels", "not_a_photo")


def test_decompression_bomb_in_metadata_is_refused():
    assert refused(text_bomb()) == "not_a_photo"


def test_photos_and_documents_have_their_own_size_limits():
    assert prepare(BytesIO(picture() + bytes(rules.MOST_BYTES))).width == 1000
    assert refused(picture() + bytes(rules.MAX_PHOTO_BYTES)) == "file_too_big"
    assert refused(PDF + bytes(rules.MOST_BYTES)) == "file_too_big"


def test_document_is_stored_unchanged():
    prepared = prepare_document(BytesIO(PDF))
    assert prepared.media == "application/pdf"
    assert locate_part(prepared.token, "document").read_bytes() == PDF


def test_a_field_for_photos_takes_no_document_and_the_other_way_round():
    assert refused(PDF, prepare_photo) == "not_a_photo"
    assert refused(picture(), prepare_document) == "not_a_document"


def test_discarded_upload_leaves_no_files():
    prepared = prepare(BytesIO(PDF))
    discard(prepared, None)
    assert not list(storage.tokens())


@pytest.mark.parametrize("token", ["", "..", "../../etc/passwd", "a" * 23, "a/b" + "c" * 21])
def test_storage_folder_requires_valid_token(token):
    with pytest.raises(ValueError):
        locate_folder(token)


def test_heic_photo_is_converted_to_jpeg():
    body = (Path(__file__).parent / "phone.heic").read_bytes()
    assert read_exif(body).spot == (114_050_556, 22_533_611)
    prepared = prepare(BytesIO(body))
    assert (prepared.media, prepared.width, prepared.height) == ("image/jpeg", 96, 64)
    with Image.open(locate_part(prepared.token, "480")) as shown:
        left, right = shown.getpixel((10, 30)), shown.getpixel((85, 30))
    assert left[2] > left[0]
    assert right[0] > right[2]


def test_a_phones_jpeg_with_a_second_picture_in_it_is_taken():
    depth = Image.new("RGB", (100, 70), "blue")
    prepared = prepare_photo(BytesIO(picture("MPO", save_all=True, append_images=[depth])))
    assert (prepared.width, prepared.height) == (1000, 700)
    with Image.open(locate_part(prepared.token, "480")) as shown:
        assert (shown.format, shown.getpixel((5, 5))[0] > 150) == ("JPEG", True)


def test_document_field_rejects_heic_photo():
    body = (Path(__file__).parent / "phone.heic").read_bytes()
    assert refused(body, prepare_document) == "not_a_document"
    assert prepare_photo(BytesIO(body)).media == "image/jpeg"


def test_a_scan_in_sixteen_bits_of_grey_keeps_its_shades():
    buffer = BytesIO()
    Image.new("I;16", (40, 40), 0x4000).save(buffer, "PNG")
    with Image.open(locate_part(prepare(BytesIO(buffer.getvalue())).token, "480")) as shown:
        assert shown.getpixel((20, 20)) == pytest.approx((64, 64, 64), abs=2)


def test_orientation_is_applied_despite_malformed_exif():
    turned = struct.pack("<HHII", 0x0112, 3, 1, 6)
    resolution_in_words = struct.pack("<HHI4s", 0x011A, 2, 4, b"n/a\0")
    exif = b"Exif\0\0II*\0" + struct.pack("<IH", 8, 2) + turned + resolution_in_words + bytes(4)
    prepared = prepare(BytesIO(picture(size=(300, 200), exif=exif, dpi=(72, 72))))
    assert (prepared.width, prepared.height) == (200, 300)
