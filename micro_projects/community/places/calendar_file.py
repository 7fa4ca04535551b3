"""Parse a working-day table (``calendar import``) and merge it into the current calendar."""

from __future__ import annotations

import csv
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from io import StringIO

from micro_projects.kernel.refusal import N_
from micro_projects.tables import Column, Table, cell_types
from micro_projects.tables.rows import Fault, Row, escape_formula

_WORKING_WORDS = "上班 1 班 补班 调休上班 工作日 是 yes true".split()  # zh only
_HOLIDAY_WORDS = "放假 0 休 休息 休假 假 节假日 否 no false".split()  # zh only
CALENDAR = Table(
    (
        Column("date", "日期", cell_types.DAY, "时间 年月日", required=True),
        Column(
            "working",
            "上班",
            cell_types.choice(dict.fromkeys(_WORKING_WORDS, True) | dict.fromkeys(_HOLIDAY_WORDS, False)),
            "工作日 是否上班 上班或放假",
            required=True,
        ),
        Column("name", "名称", cell_types.TEXT, "节日 节日名称 说明"),
        Column("source", "来源", cell_types.TEXT, "依据 文件", required=True, may_be_empty=True),
        Column("provisional", "暂定", cell_types.YES_NO, "是否暂定"),
    ),
    most=10_000,
)
SAMPLE = CALENDAR.sample
ANNOUNCED = 11
"""An official announcement lists at least this many days of a year; fewer count as a supplement."""

_TWICE = N_("日期与第%(other)d行重复。")
_SOURCE = N_("未填写来源。")
_MIXED = N_("同一年的来源和暂定标记须一致，本行与第%(other)d行不符。")


@dataclass(frozen=True, slots=True)
class Day:
    """A parsed calendar day, with the same fields as `actions.DayLine`."""

    on: date
    working: bool
    name: str
    source: str
    provisional: bool


@dataclass(frozen=True, slots=True)
class CurrentCalendar:
    """The current calendar: its special days, and each year's source and provisional flag."""

    days: Mapping[date, Day]
    years: Mapping[int, tuple[str, bool]]


@dataclass(frozen=True, slots=True)
class Changes:
    """The effect of an import. `days` are the resulting days of every year that the file mentions."""

    days: list[Day]
    changed: list[Day]
    gone: list[Day]
    same: int


def read(rows: Sequence[Row]) -> tuple[list[Day], list[Fault]]:
    """Parse the rows and return the days and all faults. A blank source repeats the first one of its year."""
    days: list[Day] = []
    faults: list[Fault] = []
    line_by_date: dict[date, int] = {}
    years: dict[int, tuple[str, bool, int]] = {}
    for row in rows:
        on = row.cells["date"]
        provisional = bool(row.cells.get("provisional"))
        source = row.cells.get("source") or years.get(on.year, ("",))[0]
        if not source:
            faults.append(Fault(row.line, _SOURCE, key="source"))
        if on in line_by_date:
            faults.append(Fault(row.line, _TWICE, {"other": line_by_date[on]}))
        line_by_date.setdefault(on, row.line)
        first_of_year = years.setdefault(on.year, (source, provisional, row.line))
        if first_of_year[:2] != (source, provisional):
            faults.append(Fault(row.line, _MIXED, {"other": first_of_year[2]}))
        days.append(Day(on, row.cells["working"], row.cells.get("name", ""), source, provisional))
    return days, faults


def to_csv(days: Sequence[Day]) -> str:
    text = StringIO()
    writer = csv.writer(text)
    for day in days:
        working = "上班" if day.working else "放假"  # zh only
        provisional = "是" if day.provisional else "否"  # zh only
        writer.writerow(
            [day.on.isoformat(), working, escape_formula(day.name), escape_formula(day.source), provisional]
        )
    return SAMPLE + text.getvalue()


def merge_days(
    days: Sequence[Day], standing: CurrentCalendar, *, whole_years: bool = False, partly: Collection[int] = ()
) -> Changes:
    """Merge imported days into the calendar.

    With `whole_years`, the imported days replace their years entirely, except those in `partly`.
    """
    imported = {day.on: day for day in days}
    years = _collect_years(days)
    replaced_years = years.difference(partly) if whole_years else set()
    others = [day for on, day in standing.days.items() if on.year in years and on not in imported]
    retained = [day for day in others if day.on.year not in replaced_years]
    removed = [day for day in others if day.on.year in replaced_years]
    changed = [day for on, day in imported.items() if _is_working_day(day.on, standing) != day.working]
    return Changes(
        _apply_year_sources([*days, *retained], days, standing),
        changed,
        removed,
        len(imported) - len(changed) + len(retained),
    )


def _collect_years(days: Sequence[Day]) -> set[int]:
    return {day.on.year for day in days}


def _is_working_day(on: date, current: CurrentCalendar) -> bool:
    special_day = current.days.get(on)
    return special_day.working if special_day else on.weekday() < 5


def _apply_year_sources(
    all_days: Sequence[Day], imported: Sequence[Day], current: CurrentCalendar
) -> list[Day]:
    """Set each year's source and provisional flag; importing a few days does not make a year final."""
    source_by_year: dict[int, tuple[str, bool]] = {}
    for year in _collect_years(imported):
        lines = [day for day in imported if day.on.year == year]
        source = lines[0].source
        provisional = lines[0].provisional
        if len(lines) < ANNOUNCED:
            previous_source, provisional = current.years.get(year, (source, True))
            source = previous_source if source in previous_source else f"{previous_source}；{source}"
        source_by_year[year] = (source, provisional)
    return [
        replace(day, source=source_by_year[day.on.year][0], provisional=source_by_year[day.on.year][1])
        for day in sorted(all_days, key=lambda day: day.on)
    ]
