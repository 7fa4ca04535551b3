"""A photo's capture time always has a zone, whatever the camera wrote."""

import pytest

from micro_projects.community.files.exif import parse_tags


@pytest.mark.parametrize(
    ("offset", "zone"), [("", "+08:00"), ("\0 ", "+08:00"), ("   :  ", "+08:00"), ("+02:00", "+02:00")]
)
def test_time_without_a_valid_offset_is_local(offset, zone):
    taken_at = parse_tags({"taken": "2026:03:02 09:30:00", "offset": offset}).taken_at
    assert taken_at.isoformat() == f"2026-03-02T09:30:00{zone}"
