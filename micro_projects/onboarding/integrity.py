"""Health checks that a district exists and has an administrator and holiday data."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.community.people import office_queries
from micro_projects.community.people.rules import first_day_unheld
from micro_projects.kernel.check_result import Finding
from micro_projects.onboarding import queries
from micro_projects.web.context import now
from micro_projects.web.formatting import ZONE

UNFOUNDED = "there is no district yet: run micro-projects found FILE.xlsx, or open /start"
HOLIDAYS_MISSING = "the calendar lacks the holidays of {year}, so deadlines count them as working days"
LAST_ADMINISTRATOR = (
    "from {day} the district has no administrator: register a new term or a successor at /people"
)
NO_ADMINISTRATOR = (
    "the district has no administrator: appoint one with micro-projects people import FILE. To reappoint "
    "someone, give their identity or phone number and leave the account column empty"
)


def check_district_exists() -> Iterator[Finding]:
    """Yield a finding if there is no district, which may mean the wrong database is configured."""
    if not queries.is_founded():
        yield Finding("founded", UNFOUNDED)


def holidays() -> Iterator[Finding]:
    """Report years whose holidays are missing, since notice periods would count them as working days."""
    for year in queries.holidays_missing(now()) if queries.is_founded() else ():
        yield Finding("holidays", HOLIDAYS_MISSING.format(year=year))


def administrator() -> Iterator[Finding]:
    """Warn if there is, or will soon be, no administrator: only the CLI can then grant roles."""
    terms = office_queries.administrators_terms()
    today = now().astimezone(ZONE).date()
    if terms and (day := first_day_unheld(terms, today)):
        yield Finding(
            "administrator", NO_ADMINISTRATOR if day == today else LAST_ADMINISTRATOR.format(day=day)
        )


CHECKS = (check_district_exists, holidays, administrator)
