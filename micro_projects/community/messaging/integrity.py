"""Doctor checks for the delivery channels."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.community.messaging import health, queries
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.check_result import Finding


def check_wecom_robots() -> Iterator[Finding]:
    """Report codes in WECOM_ROBOTS (group webhooks) that are no community's, once setup is done."""
    community_codes = {place.code for place in place_queries.communities()}
    for code in sorted(queries.robots().keys() - community_codes) if community_codes else ():
        yield Finding("settings", f"MICRO_PROJECTS_WECOM_ROBOTS names {code}, but no community has that code")


def check_channels() -> Iterator[Finding]:
    for channel, state in sorted(health.list_states().items()):
        if state.failing_since:
            since = state.failing_since.isoformat(timespec="minutes")
            yield Finding("channels", f"{channel} has been failing since {since}: {state.error_code}")


CHECKS = (check_wecom_robots, check_channels)
