"""What phones produce is decoded within the sandbox's limits; a photo that is cut off is not."""

from __future__ import annotations

from io import BytesIO
from pathlib import Path

import pytest
from PIL import Image

from builders.pictures import picture
from micro_projects.community.files.decoder import load_picture
from micro_projects.community.files.decoder_sandbox import decode_photo

pytestmark = pytest.mark.integration


def test_heic_of_48_megapixels_is_accepted():
    assert decode_photo(Path(__file__).with_name("phone_48mp.heic").read_bytes()).width == 1920


def test_jpeg_of_200_megapixels_is_accepted():
    buffer = BytesIO()
    Image.new("L", (16320, 12240)).save(buffer, "JPEG")
    photo = decode_photo(buffer.getvalue())
    assert (photo.width, photo.height) == (1920, 1440)


def test_a_photo_keeps_its_sizes_and_the_file_by_which_a_repeat_is_recognised():
    buffer = BytesIO()
    Image.effect_mandelbrot((2400, 500), (-2, -1, 1, 1), 50).convert("RGB").save(buffer, "JPEG")
    files = decode_photo(buffer.getvalue()).files
    assert [Image.open(BytesIO(file)).size for file in files.values()] == [
        (480, 100),
        (960, 200),
        (1920, 400),
    ]
    scaled = Image.open(buffer).resize((1920, 400), Image.Resampling.LANCZOS)
    scaled.save(as_released := BytesIO(), "JPEG", quality=82, optimize=True, progressive=True)
    assert files["1920"] == as_released.getvalue()


@pytest.mark.parametrize("brand", [b"avif", b"mif1"])
def test_avif_is_accepted_and_turned_upright(brand):
    exif = Image.Exif()
    exif[0x0112] = 6
    body = picture("AVIF", (96, 64), exif=exif)
    photo = decode_photo(body[:8] + brand + body[12:])
    assert (photo.width, photo.height) == (64, 96)


@pytest.mark.parametrize("options", [{}, {"progressive": True}, {"restart_marker_rows": 1}])
@pytest.mark.parametrize("trailer", [b"", b"\0\0SEFT", b"\0\xff\x15SEFT", b"\xff\xda\x70\x01SEFT"])
def test_jpeg_may_lack_its_end_marker_but_none_of_its_picture(options, trailer):
    buffer = BytesIO()
    Image.effect_mandelbrot((600, 100), (-2, -1, 1, 1), 50).convert("RGB").save(buffer, "JPEG", **options)
    body = buffer.getvalue()
    assert load_picture(BytesIO(body[:-2] + trailer), "JPEG", 600).tobytes() == Image.open(buffer).tobytes()
    with pytest.raises(OSError, match="cut off"):
        load_picture(BytesIO(body[:-200] + trailer), "JPEG", 600)
