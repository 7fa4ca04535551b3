"""A photo's capture time and position from EXIF, which is stripped from the stored copies."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from datetime import datetime
from typing import Any, NamedTuple

from micro_projects.web.formatting import ZONE

MICRO = 1_000_000


class ExifData(NamedTuple):
    """The time is local if the camera gives no zone; (longitude, latitude) is in microdegrees."""

    taken_at: datetime | None = None
    spot: tuple[int, int] | None = None


NOTHING = ExifData()


def parse_tags(tags: Mapping[str, Any]) -> ExifData:
    return ExifData(_parse_time(tags), _parse_position(tags))


def _parse_time(tags: Mapping[str, Any]) -> datetime | None:
    """Parse a photo's EXIF capture time.

    Assume the local zone if none is given, and return None for an invalid time.
    """
    timestamp, offset = (str(tags.get(name, "")).strip("\0 ") for name in ("taken", "offset"))
    if offset:  # %z also matches nothing, and the time then has no zone
        with suppress(ValueError):
            return datetime.strptime(timestamp + offset, "%Y:%m:%d %H:%M:%S%z")
    with suppress(ValueError):
        return datetime.strptime(timestamp, "%Y:%m:%d %H:%M:%S").replace(tzinfo=ZONE)
    return None  # for example, a clock that was never set


def _parse_position(tags: Mapping[str, Any]) -> tuple[int, int] | None:
    """Return (longitude, latitude) in microdegrees, or None if invalid or zero (no GPS fix)."""
    try:
        lon, lat = (round(float(tags[name]) * MICRO) for name in ("longitude", "latitude"))
    except KeyError, TypeError, ValueError, OverflowError:
        return None
    return (lon, lat) if (lon or lat) and abs(lat) <= 90 * MICRO and abs(lon) <= 180 * MICRO else None
