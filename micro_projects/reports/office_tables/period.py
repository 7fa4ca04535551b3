"""The month that a table is filled in for."""

from dataclasses import dataclass
from datetime import date, datetime
from typing import Self

from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import require
from micro_projects.reports import rules
from micro_projects.reports.office_tables import refusals
from micro_projects.web.formatting import ZONE

_LAST_DAY_FOR_PREVIOUS = 15
"""Until this day a secretary is probably reporting on last month."""


def list_months(year: int, today: date) -> list[str]:
    """Return this month and the finished ones of a budget year's tables, newest first."""
    return [f"{today:%Y-%m}", *rules.list_months(year, today)]


@dataclass(frozen=True, slots=True)
class Period:
    first_day: date
    at: datetime
    """The end of the month, or now."""

    @classmethod
    def parse(cls, typed: str, year: int, now: datetime) -> Self:
        """Raises `Refused` for a month that is mistyped or has not begun."""
        today = now.astimezone(ZONE).date()
        usual = list_months(year, today)[: 1 + (today.day <= _LAST_DAY_FOR_PREVIOUS)][-1]
        last_day = rules.parse_month_end(typed.strip() or usual, year)
        require(last_day.replace(day=1) <= today, refusals.FUTURE)
        return cls(last_day.replace(day=1), min(now, midnight(last_day, ZONE, 1) - datetime.resolution))

    @property
    def last_day(self) -> date:
        return self.at.astimezone(ZONE).date()

    @property
    def month(self) -> str:
        return f"{self.first_day:%Y-%m}"

    def find_start(self, months: int = 1) -> datetime:
        """Return when the month, its quarter (3) or its year (12) began."""
        return midnight(self.first_day.replace(month=(self.first_day.month - 1) // months * months + 1), ZONE)
