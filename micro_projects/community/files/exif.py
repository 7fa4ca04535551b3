"""What a photo itself says of when and where it was taken, read before it is drawn anew without that."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime
from typing import IO, Any, NamedTuple

from micro_projects.community.files import opening
from micro_projects.web.show import ZONE

_EXIF, _GPS = 0x8769, 0x8825
_TAKEN, _OFFSET = 0x9003, 0x9011
MICRO = 1_000_000


class Told(NamedTuple):
    """When (in our zone where the camera names none) and where, in millionths of a degree east and north."""

    taken_at: datetime | None = None
    spot: tuple[int, int] | None = None


NOTHING = Told()


def told(stream: IO[bytes]) -> Told:
    """What the photo in `stream` says; nothing for what is no photo. The stream is left where it began."""
    found = NOTHING
    try:
        with opening.opened(stream) as opened:
            exif = opened.getexif()
            with suppress(Exception):  # a clock that was never set
                found = Told(_taken(exif.get_ifd(_EXIF)))
            return found._replace(spot=_spot(exif.get_ifd(_GPS)))
    except Exception:  # whatever a camera, or somebody, wrote there: then it says no more
        return found
    finally:
        stream.seek(0)


def _taken(said: Any) -> datetime | None:
    written = str(said.get(_TAKEN, "")).strip("\0 ")
    if not written:
        return None
    offset = str(said.get(_OFFSET, "")).strip("\0 ")
    try:
        return datetime.strptime(written + offset, "%Y:%m:%d %H:%M:%S%z")
    except ValueError:
        return datetime.strptime(written, "%Y:%m:%d %H:%M:%S").replace(tzinfo=ZONE)


def _spot(said: Any) -> tuple[int, int] | None:
    """A phone without a fix, or told to keep it to itself, writes noughts."""
    if not {1, 2, 3, 4} <= set(said):
        return None
    north, east = _degrees(said[2]), _degrees(said[4])
    lat = -north if str(said[1]).startswith("S") else north
    lon = -east if str(said[3]).startswith("W") else east
    return (lon, lat) if (lon or lat) and abs(lat) <= 90 * MICRO and abs(lon) <= 180 * MICRO else None


def _degrees(parts: Any) -> int:
    degrees, minutes, seconds = parts
    return round((float(degrees) + float(minutes) / 60 + float(seconds) / 3600) * MICRO)
