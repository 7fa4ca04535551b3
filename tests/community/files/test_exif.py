"""A photo's EXIF time and location are read independently."""

import pytest
from PIL import Image
from PIL.TiffImagePlugin import IFDRational

from builders.pictures import picture
from support.lookups import read_exif


@pytest.mark.parametrize("nothing", [IFDRational(0, 0), IFDRational(0, 1)])
def test_photo_without_gps_has_time_but_no_location(nothing):
    exif = Image.Exif()
    exif.get_ifd(0x8769)[0x9003] = "2026:04:03 14:02:11"
    exif.get_ifd(0x8825).update({1: "N", 2: (nothing,) * 3, 3: "E", 4: (nothing,) * 3})
    metadata = read_exif(picture(exif=exif))
    assert (str(metadata.taken_at), metadata.spot) == ("2026-04-03 14:02:11+08:00", None)


def test_photo_without_timestamp_still_has_location():
    exif = Image.Exif()
    exif.get_ifd(0x8769)[0x9003] = "0000:00:00 00:00:00"
    exif.get_ifd(0x8825).update({1: "N", 2: (22.0, 33.0, 0.0), 3: "E", 4: (114.0, 6.0, 0.0)})
    assert read_exif(picture(exif=exif)) == (None, (114_100_000, 22_550_000))
