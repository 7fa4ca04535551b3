"""Former definitions of `micro_projects.demo`."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.web.formatting import ZONE

# From demo.filling

# For programs of the first release, which dated the demo back from today.
LAST_YEAR_BEGAN = timedelta(days=400)
THIS_YEAR_BEGAN = timedelta(days=33)


# From demo.meeting


def soon(at: datetime) -> str:
    """Format a time as its local date, ``YYYY-MM-DD``, for a date field."""
    return f"{at.astimezone(ZONE):%Y-%m-%d}"
