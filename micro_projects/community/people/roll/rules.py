"""Pure validation of the rows of a roll file (名册)."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

from micro_projects.kernel.id_numbers import compute_check_character
from micro_projects.kernel.pii import RESIDENT_ID
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.tables.cell_types import compact, says_none
from micro_projects.tables.rows import Fault, Row
lazy from micro_projects.community.people.roll.file_columns import HOME

OF_AGE = 18
LONGEST_HOUSEHOLD = 30
_COLLECTIVE = ("集体", "集体户", "集体户口")  # zh only
_BARE_DOOR_NUMBER = re.compile("[0-9]+[室房号]?")  # zh only
_BORN = re.compile(r"((?:19|20)\d\d)\D?(1[0-2]|0?[1-9])?\D?(\d\d?)?")
AGE_BANDS = {"18_34": (18, 34), "35_49": (35, 49), "50_64": (50, 64), "65_up": (65, 200)}
"""Inclusive age ranges, used to balance quota draws."""

WRONG_ROLL = Refusal(
    "wrong_roll",
    N_("名册中有%(count)d处需修改，未导入任何数据。"),
    N_("请按所列行号修改后重新选择文件。"),
    422,
)
PENDING_GONE = Refusal("pending_gone", N_("待确认的文件已过期，未予导入。"), N_("请重新选择文件并核对。"))

ROLL_MOVED = Refusal(
    "roll_moved",
    N_("名册在核对后发生变动，本次未作任何更改。"),
    N_("请重新核对后确认。"),
)

UNDER_WAY = Refusal(
    "roll_under_way",
    N_("本社区正在导入另一份名册。"),
    N_("请等待导入完成，可在名册页查看进度。"),
)
NO_IMPORT = Refusal("no_roll_import", N_("该导入记录不存在。"), N_("请从名册页打开。"), 404)
ROLL_BROKEN_OFF = Refusal("broken_off", N_("导入已中断，名册未作更改。"), N_("请重新选择文件并导入。"))
TAKEN_OVER = Refusal("roll_taken_over", N_("本次导入已由另一进程继续处理。"), N_("可在名册页查看进度。"))

_CHECK = N_("身份证号码校验未通过，请核对是否录入有误。")
UNDER_AGE = N_("该居民未满 18 周岁，无法列入名册。")
_HOUSEHOLD = N_("户号不得超过 30 个字。")
_NO_NUMBER = N_("未填写证件号码。")
_GRID = N_("网格“%(grid)s”不存在。")
_TWICE = N_("证件号码与第%(other)d行重复。")


@dataclass(frozen=True, slots=True)
class RollLine:
    """A parsed row; `grid_id` is None if it names no grid."""

    line: int
    name: str
    national_id: str
    phone: str
    household: str
    grid_id: int | None
    age_band: str | None = None
    sex: str | None = None
    home: tuple[str, ...] = ()
    """Estate, building, staircase and address, if the file has such columns; not stored."""
    door: str = ""
    """The household as written in the file, if a building or grid was prefixed to it."""
    bare: bool = False
    """Whether the household is only a door number, which may recur in other grids."""
    same_as: str = ""
    """Which namesake staff said this is (see `namesake_rules.py`), if they were asked."""
    position: int = 0
    """How many people the same row names before this one."""
    sheet: str = ""
    """The row's sheet, if several are read."""

    @property
    def label(self) -> str:
        """What tells this person from the others in the file."""
        row = f"{self.sheet}!{self.line}" if self.sheet else str(self.line)
        return f"{row}.{self.position}" if self.position else row

    def build_fault(self, why: str, **facts: object) -> Fault:
        return Fault(self.line, why, facts, sheet=self.sheet)


@dataclass(frozen=True, slots=True)
class DoubtfulRow:
    """A row that is set aside. Nobody whom it may mean is removed for being absent from the file."""

    text: str
    flat: str = ""


def read(rows: Sequence[Row], grids: Mapping[str, int], today: date) -> tuple[list[RollLine], list[Fault]]:
    """Validate the rows; return a line for every row, and all faults. `grids` maps grid codes and names to ids."""
    lines: list[RollLine] = []
    faults: list[Fault] = []
    line_by_number: dict[str, int] = {}
    positions: Counter[tuple[str, int]] = Counter()
    for row in rows:
        line, row_faults = _parse_row(row, grids, today)
        if line.national_id in line_by_number:
            row_faults.append(Fault(row.line, _TWICE, {"other": line_by_number[line.national_id]}))
        elif line.national_id:
            line_by_number[line.national_id] = row.line
        faults += [replace(fault, sheet=row.sheet) for fault in row_faults]
        if position := positions[row.sheet, row.line]:
            line = replace(line, position=position)
        positions[row.sheet, row.line] += 1
        lines.append(line)
    return lines, faults


def _parse_row(row: Row, grids: Mapping[str, int], today: date) -> tuple[RollLine, list[Fault]]:
    """Parse one roll row and return the line and its faults."""
    cells = row.cells
    number = cells.get("national_id", "")
    household = cells["household"]
    grid = cells.get("grid", "")
    row_faults = (
        [Fault(row.line, _HOUSEHOLD, {}, "household", household)]
        if len(household) > LONGEST_HOUSEHOLD
        else []
    )
    if RESIDENT_ID.fullmatch(number):
        row_faults += [Fault(row.line, message) for message in _validate_id_number(number, today)]
    if grid and grid not in grids:
        row_faults.append(Fault(row.line, _GRID, {"grid": grid[:40]}, "grid", grid))
    if is_child(row, today) and not RESIDENT_ID.fullmatch(number):
        row_faults.append(Fault(row.line, UNDER_AGE))
    door = cells.get("door", "")
    band, sex = _derive_age_band_and_sex(number, today)
    return RollLine(
        row.line,
        name=cells["name"],
        national_id=number,
        phone=cells.get("phone", ""),
        household=household,
        grid_id=grids.get(grid),
        age_band=cells.get("age_band") or band,
        sex=cells.get("sex") or sex,
        home=_parse_address_parts(cells),
        door="" if door == household else door,
        bare=door == household and _BARE_DOOR_NUMBER.fullmatch(door) is not None,
        sheet=row.sheet,
    ), row_faults


def is_child(row: Row, today: date) -> bool:
    """Return whether a row's ID number, or else its age or date of birth, shows somebody under 18."""
    number = row.cells.get("national_id", "")
    if RESIDENT_ID.fullmatch(number):
        return _validate_id_number(number, today) == [UNDER_AGE]
    written = compact(row.cells.get("age", ""))
    if born := _BORN.match(written):
        return (int(born[1]) + OF_AGE, int(born[2] or 1), int(born[3] or 1)) > (
            today.year,
            today.month,
            today.day,
        )
    age = re.fullmatch(r"(\d+)(?:\.\d+)?(?:周?岁半?|(个?月))?", written)  # zh only
    return age is not None and (int(age[1]) < OF_AGE or bool(age[2]))


def _parse_address_parts(cells: Mapping[str, str]) -> tuple[str, ...]:
    """Return a row's estate, building, staircase and address; empty if the file has no such columns."""
    if HOME.keys().isdisjoint(cells):
        return ()
    return tuple("" if says_none(part) else part for part in (compact(cells.get(key, "")) for key in HOME))


def is_none(household: str) -> bool:
    """Return whether a household is a placeholder or a collective registration (集体户), not a home."""
    return says_none(household) or household in _COLLECTIVE


def age_band(age: int) -> str | None:
    """Return the `AGE_BANDS` key for an age in years, or None below 18."""
    return next((band for band, (least, most) in AGE_BANDS.items() if least <= age <= most), None)


def _derive_age_band_and_sex(number: str, today: date) -> tuple[str | None, str | None]:
    """Return the age band and sex from an 18-digit national ID number (GB 11643); (None, None) for other numbers."""
    if not RESIDENT_ID.fullmatch(number):
        return None, None
    age = _compute_age(number, today)
    sex = "male" if int(number[16]) % 2 else "female"
    return (age_band(age) if age is not None else None), sex


def _compute_age(number: str, today: date) -> int | None:
    try:
        born = date(int(number[6:10]), int(number[10:12]), int(number[12:14]))
    except ValueError:
        return None
    return today.year - born.year - ((today.month, today.day) < (born.month, born.day))


def _validate_id_number(number: str, today: date) -> list[str]:
    """Return the errors of an 18-digit number (GB 11643): check digit, birth date, or under 18."""
    if compute_check_character(number) != number[17]:
        return [_CHECK]
    age = _compute_age(number, today)
    if age is None:
        return [_CHECK]
    return [UNDER_AGE] if age < OF_AGE else []


def without_number(lines: Sequence[RollLine]) -> list[Fault]:
    return [line.build_fault(_NO_NUMBER) for line in lines if not line.national_id]
