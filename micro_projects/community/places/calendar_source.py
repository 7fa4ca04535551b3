"""Default calendar data: official holidays for announced years, and a provisional estimate for the others.

Announced years come from the State Council's annual notice, via the `holidays` package. The estimate is Monday to
Friday minus the statutory holidays; only the swapped days must wait for the notice.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from datetime import date, timedelta
from functools import cache
from importlib.metadata import version
from typing import NamedTuple

from micro_projects.community.places import calendar_file
from micro_projects.community.places.calendar_file import CurrentCalendar, Day

YEARS = range(2025, 2028)
"""The years a new district starts with."""

ANNOUNCED = f"国务院办公厅放假安排 (holidays {version('holidays')})"  # zh only
STAND_IN = "尚未公布：周一至周五，法定节假日放假"  # zh only
_FORMER_STAND_IN = "尚未公布：周一至周五，法定固定日期放假"  # zh only

_FESTIVALS = ("元旦", "春节", "清明节", "劳动节", "端午节", "中秋节", "国庆节")  # zh only
_FIXED = frozenset({(1, 1), (5, 1), (5, 2), (10, 1), (10, 2), (10, 3)})
"""The only holidays in a stored year whose source is `_FORMER_STAND_IN`."""


class Row(NamedTuple):
    """One calendar day; `name` is its holiday or the one it makes up for, else empty."""

    date: date
    working: bool
    name: str
    source: str
    provisional: bool


def rows(years: Iterable[int] = YEARS) -> Iterator[Row]:
    """Yield every day of `years`, from official data where announced and provisional otherwise."""
    for year in years:
        build_day = _build_official_day if is_announced(year) else _build_provisional_day
        day = date(year, 1, 1)
        while day.year == year:
            yield build_day(day)
            day += timedelta(days=1)


def is_announced(year: int) -> bool:
    """Working weekends show that the `holidays` package has China's official schedule for the year."""
    return any(working for working, _ in _load_special_days(year).values())


def complete_year(year: int, standing: CurrentCalendar) -> list[Day]:
    """Return the days to import to give `year` its announced or else its statutory holidays, preserving days that
    staff entered.

    Empty if the year has them already or staff entered a full table for it.
    """
    source, provisional = standing.years.get(year, ("", True))
    stand_in = next((text for text in (STAND_IN, _FORMER_STAND_IN) if source.startswith(text)), "")
    is_final = is_announced(year)
    own_days = sum(on.year == year for on in standing.days)
    if not provisional or (not stand_in and own_days >= calendar_file.ANNOUNCED):
        return []
    if stand_in == STAND_IN and not is_final:
        return []
    staff_source = source.removeprefix(stand_in).lstrip("；")
    source = "；".join(filter(None, (ANNOUNCED if is_final else STAND_IN, staff_source)))
    days = []
    for row in rows([year]):
        weekday = row.date.weekday() < 5
        current = standing.days.get(row.date) or Row(row.date, weekday, "", source, provisional)
        default = _build_provisional_day(row.date).working if stand_in == STAND_IN else weekday
        if stand_in == _FORMER_STAND_IN and (row.date.month, row.date.day) in _FIXED:
            default = False
        chosen = row if current.working == default else current
        days.append(Day(row.date, chosen.working, chosen.name, source, provisional=not is_final))
    december = _find_new_december_days(year - 1, standing) if is_final else []
    return calendar_file.merge_days([*december, *days], standing).days


def _find_new_december_days(year: int, current: CurrentCalendar) -> list[Day]:
    """Return the special days of `year`'s December that the calendar lacks.

    The next year's notice may add December days for New Year.
    """
    return [
        Day(on, working, name, ANNOUNCED, provisional=False)
        for on, (working, name) in _load_special_days(year).items()
        if on.month == 12 and year in current.years and on not in current.days
    ]


@cache
def _load_special_days(year: int) -> Mapping[date, tuple[bool, str]]:
    """Return (is a working day, name) by date for a year's holidays and working weekends."""
    import holidays  # 10 MB, and needed about once a year

    table = holidays.country_holidays("CN", years=year, language="zh_CN", expand=False)
    festival_by_day = {
        day: festival for day, label in table.items() for festival in _FESTIVALS if festival in label
    }

    def name_festival(day: date) -> str:
        """Return the name of the Chinese public holiday that a day off belongs to, normally the nearest one."""
        if (
            day.month == 10 and day not in festival_by_day
        ):  # Mid-Autumn may be nearer, but these days are National Day's
            return _FESTIVALS[-1]
        if day.month == 12:
            return _FESTIVALS[0]
        return festival_by_day[min(festival_by_day, key=lambda other: abs(other - day))]

    days = {day: (False, name_festival(day)) for day in table if day.year == year}
    for worked in (day for day in table.weekend_workdays if day.year == year):
        # The label of a day off names the weekend day that is worked for it.
        day_off = next((day for day, label in table.items() if worked.isoformat() in label), worked)
        days[worked] = (True, f"{name_festival(day_off)}调休上班")  # zh only
    return days


@cache
def _load_statutory_days(year: int) -> Mapping[date, str]:
    """Return the names of a year's holidays under 全国年节及纪念日放假办法, without days given in lieu."""
    import holidays

    table = holidays.country_holidays("CN", years=year, language="zh_CN", expand=False, observed=False)
    return {
        day: festival
        for day, label in table.items()
        for festival in _FESTIVALS
        if festival in label.replace("除夕", "春节")  # zh only
    }


def _build_official_day(day: date) -> Row:
    working, name = _load_special_days(day.year).get(day, (day.weekday() < 5, ""))
    return Row(day, working, name, ANNOUNCED, provisional=False)


def _build_provisional_day(day: date) -> Row:
    """Return a provisional day: Monday to Friday are worked, except statutory holidays."""
    name = _load_statutory_days(day.year).get(day, "")
    return Row(day, not name and day.weekday() < 5, name, STAND_IN, provisional=True)
