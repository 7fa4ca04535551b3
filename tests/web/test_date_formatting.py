"""Dates in messages do not depend on the host's time zone."""

import time

import pytest

from micro_projects.web.i18n.messages import format_message


@pytest.mark.parametrize("zone", ["UTC0", "EAST-12", "WEST+8"])
@pytest.mark.parametrize("kept", ["2026-12-31", "2026-12-30T16:00:00+00:00"])
def test_formatted_date_is_independent_of_system_timezone(zone, kept):
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("TZ", zone)
            time.tzset()
            assert format_message("%(on)s", {"on": {"day": kept}}, "zh") == "2026年12月31日 周四"
    finally:
        time.tzset()
