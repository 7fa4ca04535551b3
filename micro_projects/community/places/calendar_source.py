"""Where the working-day table comes from: announced years, and a marked stand-in for the others.

Announced: the State Council's yearly notice on holidays and make-up days (调休), as the
`holidays` package carries it. Not announced: Monday to Friday without the holidays whose date
the law fixes; every such row is provisional, because the notice will move days.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import date, timedelta
from functools import cache
from importlib.metadata import version
from typing import NamedTuple

from micro_projects.community.places import calendar_file
from micro_projects.community.places.calendar_file import Day, Standing

YEARS = range(2025, 2028)
"""The years a new district starts with."""

ANNOUNCED = f"国务院办公厅放假安排 (holidays {version('holidays')})"  # zh only
STAND_IN = "尚未公布：周一至周五，法定固定日期放假"  # zh only

_FESTIVALS = ("元旦", "春节", "清明节", "劳动节", "端午节", "中秋节", "国庆节")  # zh only
# 全国年节及纪念日放假办法 (2024). Spring Festival and the others go by the moon and wait for the notice.
_FIXED = {(1, 1): "元旦", (5, 1): "劳动节", (5, 2): "劳动节"} | {(10, d): "国庆节" for d in (1, 2, 3)}


class Row(NamedTuple):
    """One day of the table; `name` is the holiday, or the one it makes up for, else empty."""

    date: date
    working: bool
    name: str
    source: str
    provisional: bool


def rows(years: Iterable[int] = YEARS) -> Iterator[Row]:
    """Every day of `years`, in order of the years given."""
    for year in years:
        make = _announced if is_announced(year) else _stand_in
        day = date(year, 1, 1)
        while day.year == year:
            yield make(day)
            day += timedelta(days=1)


def is_announced(year: int) -> bool:
    """Whether the package has the year's notice. It predicts holidays for any year, but not working weekends."""
    return any(working for working, _ in _load_special_days(year).values())


def complete_year(year: int, standing: Standing) -> list[Day]:
    """What to import so that an announced `year` gets its holidays; every day that staff entered is kept.

    Empty when the year is final already, or when staff entered a whole table of their own for it.
    """
    source, provisional = standing.years.get(year, (STAND_IN, True))
    from_stand_in = year in standing.years and source.startswith(STAND_IN)
    own_days = sum(on.year == year for on in standing.days)
    if not provisional or (not from_stand_in and own_days >= calendar_file.ANNOUNCED):
        return []
    staff_source = source.removeprefix(STAND_IN).lstrip("；")
    source = f"{ANNOUNCED}；{staff_source}" if staff_source else ANNOUNCED
    days = []
    for row in rows([year]):
        weekday = row.date.weekday() < 5
        current = standing.days.get(row.date) or Row(row.date, weekday, "", source, provisional)
        default = _stand_in(row.date).working if from_stand_in else weekday
        chosen = row if current.working == default else current
        days.append(Day(row.date, chosen.working, chosen.name, source, provisional=False))
    return calendar_file.laid_over([*_find_new_december_days(year - 1, standing), *days], standing).days


def _find_new_december_days(year: int, standing: Standing) -> list[Day]:
    """A notice may move days of the December before its year, for the New Year holiday."""
    return [
        Day(on, working, name, ANNOUNCED, provisional=False)
        for on, (working, name) in _load_special_days(year).items()
        if on.month == 12 and year in standing.years and on not in standing.days
    ]


@cache
def _load_special_days(year: int) -> Mapping[date, tuple[bool, str]]:
    """The holidays and working weekends of a year: whether each is worked, and its name."""
    import holidays  # 10 MB, and needed about once a year

    table = holidays.country_holidays("CN", years=year, language="zh_CN", expand=False)
    named = {day: one for day, label in table.items() for one in _FESTIVALS if one in label}

    def name_festival(day: date) -> str:
        if (
            day.month == 10 and day not in named
        ):  # Mid-Autumn may be nearer, but these days are National Day's
            return _FESTIVALS[-1]
        if day.month == 12:
            return _FESTIVALS[0]
        return named[min(named, key=lambda other: abs(other - day))]

    days = {day: (False, name_festival(day)) for day in table if day.year == year}
    for worked in (day for day in table.weekend_workdays if day.year == year):
        # The label of a day off names the weekend day that is worked for it.
        day_off = next((day for day, label in table.items() if worked.isoformat() in label), worked)
        days[worked] = (True, f"{name_festival(day_off)}调休上班")  # zh only
    return days


def _announced(day: date) -> Row:
    working, name = _load_special_days(day.year).get(day, (day.weekday() < 5, ""))
    return Row(day, working, name, ANNOUNCED, provisional=False)


def _stand_in(day: date) -> Row:
    name = _FIXED.get((day.month, day.day), "")
    return Row(day, not name and day.weekday() < 5, name, STAND_IN, provisional=True)
