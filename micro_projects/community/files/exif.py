"""A photo's capture time and position from EXIF, which is stripped from the stored copies."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime
from typing import Any, NamedTuple

from micro_projects.web.formatting import ZONE

MICRO = 1_000_000


class ExifData(NamedTuple):
    """Capture time (local if the camera gives no zone) and position (longitude, latitude) in millionths of a
    degree.
    """

    taken_at: datetime | None = None
    spot: tuple[int, int] | None = None


NOTHING = ExifData()


def parse_tags(tags: Mapping[str, Any]) -> ExifData:
    """Parse the decoder's raw EXIF values, dropping invalid ones."""
    return ExifData(_parse_time(tags), _parse_position(tags))


def _parse_time(tags: Mapping[str, Any]) -> datetime | None:
    """Return a photo's capture time from its EXIF values, assuming the local zone if none is given; None if
    invalid.
    """
    timestamp, offset = (str(tags.get(name, "")).strip("\0 ") for name in ("taken", "offset"))
    if offset:  # since Python 3.15, %z also matches nothing, and the time then has no zone
        with suppress(ValueError):
            return datetime.strptime(timestamp + offset, "%Y:%m:%d %H:%M:%S%z")
    with suppress(ValueError):
        return datetime.strptime(timestamp, "%Y:%m:%d %H:%M:%S").replace(tzinfo=ZONE)
    return None  # for example, a clock that was never set


def _parse_position(tags: Mapping[str, Any]) -> tuple[int, int] | None:
    """Return (longitude, latitude) in microdegrees, or None if invalid or zero, which phones write without a GPS
    fix.
    """
    try:
        lon, lat = (round(float(tags[name]) * MICRO) for name in ("longitude", "latitude"))
    except (KeyError, TypeError, ValueError, OverflowError):
        return None
    return (lon, lat) if (lon or lat) and abs(lat) <= 90 * MICRO and abs(lon) <= 180 * MICRO else None
