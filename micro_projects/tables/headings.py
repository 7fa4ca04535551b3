"""Locate a table's heading row, which may be below titles, span two rows, or be on any sheet."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables.columns import MONEY_UNIT, Table, normalize_heading, other_unit, without_limit
from micro_projects.tables.workbook import Sheet, Value, Workbook

WITHIN = 40
"""Number of leading rows searched for headings."""
_NUMBER = re.compile(r"[0-9]{3}")
_MONEY = re.compile(MONEY_UNIT)
_OWN_UNIT = re.compile("[万元]")  # zh only
_UNIT_OF_ALL = re.compile(
    rf"单位\s*[:：为(（]\s*(?:\w{{1,4}}[、，]\s*)*?(?:人民币)?({MONEY_UNIT})(?:人民币)?"  # zh only
    # not the start of a longer name, and not the label of a single figure
    r"(?!\w|[)）][ :：]*[\d.,]+(?!\S))"
)
_UNIT_OF_GROUP = re.compile(rf"[(（/]\s*(?:人民币)?({MONEY_UNIT})\s*[)）]?$")  # zh only
_FIGURE = re.compile(r"[\d.,]+")
_NOT_YUAN = re.compile("万|千元|[(（/:：]分[)）]?$")  # zh only
_ANOTHER = re.compile(
    "(?:户主|配偶|监护人|(?:紧急)?联[系络]人|家属|父亲|母亲|代理人|房东)(?:信息|情况|资料)?"  # zh only
)
_GROUP = re.compile("本人|居民|[住地]址|信息|情况|资料")  # zh only
_NAME = re.compile("(?:居民)?姓名|名字")  # zh only
_PERSONAL = re.compile("姓名|名字|证件|身份|电话|手机|联系方式|性别|年龄")  # zh only
_UNITS = (
    f"(?:人民币)?{MONEY_UNIT} 人民币 CNY RMB yuan % [人户个张天日次位岁年项套盏米] 工作日 平方米 ㎡ m2? "  # zh only
    "必填 选填 可不填 文本 数字 日期 年[-/]?月[-/]?日 yyyy-mm-dd"  # zh only
)
_UNIT = re.compile(
    rf"[-—－–/\\]+|[(（\[【]?(?:单位[:：]?)?(?:{'|'.join(_UNITS.split())})[)）\]】]?",  # zh only
    re.IGNORECASE,
)
NUMBERED = frozenset("序号 序 no no. 行号 编号".split())  # zh only
"""Headings of row-number columns."""

NO_COLUMN = Refusal(
    "no_column",
    N_("第 %(row)d 行的列名里缺少：%(missing)s。那里写的是：%(there)s。"),
    N_("请按样表的列名改好，或者说明哪一列是什么。样表的列名：%(wanted)s。"),
    422,
)
NO_HEADINGS = Refusal(
    "no_column",
    N_("文件里找不到列名，缺少：%(missing)s。"),
    N_("请在数据上面一行写上样表的列名：%(wanted)s。"),
    422,
)
SEVERAL_SHEETS = Refusal(
    "several_sheets",
    N_("有几个工作表都像要导入的内容：%(sheets)s。"),
    N_("请只留一个工作表，其他的删掉或者隐藏，再上传。"),
    422,
)


@dataclass(frozen=True, slots=True)
class Headings:
    """A located heading row. `places` maps column keys to indexes; `written` maps indexes to all headings, known or
    not.
    """

    sheet: Sheet
    first: int
    below: int
    """Zero-based index of the first row after the headings."""
    places: Mapping[str, int]
    written: Mapping[int, str]
    twice: tuple[tuple[int, int], ...] = ()
    """Pairs of column indexes that have the same heading."""


def find(book: Workbook, table: Table, told: Mapping[str, str]) -> Headings:
    """Locate the row that has all required headings; `told` maps headings to column keys chosen by the user.

    Raises `Refused` (422) if no sheet or several sheets match.
    """
    names = table.names | {normalize_heading(heading): (key, -1) for heading, key in told.items()}
    required = {column.key for column in table.columns if column.required}
    best: Headings | None = None
    for sheets in book.ways():
        all_found = [_on(sheet, names, required) for sheet in _named(sheets, table)]
        whole = [found for found in all_found if found and required <= found.places.keys()]
        if len(whole) > 1:
            filled = [found for found in whole if any(any(c != "" for c in r) for r in _below(found))]
            whole = filled or whole[:1]
        require(len(whole) <= 1, SEVERAL_SHEETS, sheets="、".join(found.sheet.name for found in whole))
        if whole:
            return _with_units(whole[0])
        for found in all_found:
            if found and (best is None or len(found.places) > len(best.places)):
                best = found
    raise _missing(table, required, best)


def is_units(row: Sequence[Value]) -> bool:
    """Return whether a row contains only units or hints such as 必填 (required)."""
    filled = [cell.strip() for cell in row if isinstance(cell, str) and cell.strip()]
    empty = sum(1 for cell in row if cell == "" or (isinstance(cell, str) and not cell.strip()))
    return bool(filled) and len(filled) + empty == len(row) and all(map(_UNIT.fullmatch, filled))


def _with_units(found: Headings) -> Headings:
    """Merge a following row of units, if any, into the headings, appending money units such as 万元."""  # zh only
    if found.below >= len(found.sheet.rows) or not is_units(found.sheet.rows[found.below]):
        return found
    units = found.sheet.rows[found.below]
    written = {
        place: f"{name}({units[place]})" if place < len(units) and _MONEY.search(str(units[place])) else name
        for place, name in found.written.items()
    }
    return replace(found, below=found.below + 1, written=written)


def with_unit(found: Headings, place: int) -> str:
    """Return the heading of column `place` with its money unit: its own, else the group heading's, else the
    table's.
    """
    name, rows = found.written[place], found.sheet.rows[: found.below]
    above = rows[:-2] if is_units(rows[-1]) else rows[:-1]
    if _OWN_UNIT.search(without_limit(name)) or other_unit(name) or not above:
        return name
    over = next(filter(None, (_text(above[-1], at) for at in range(place, -1, -1))), "")
    # a label with its own amount, not a group heading
    if any(_FIGURE.fullmatch(str(cell)) for cell in above[-1]):
        over = ""
    notes = "\n".join(" ".join(map(str, row)) for row in reversed(above))
    unit = _UNIT_OF_GROUP.search(over) or _UNIT_OF_ALL.search(notes)
    return f"{name}({unit[1]})" if unit else name


def is_in_yuan(sheet: Sheet, row: int, place: int) -> bool:
    """Return whether the column headed at (`row`, `place`) is in yuan, that is, no other unit is named in or near
    the heading.
    """  # zh only
    found = _with_units(Headings(sheet, row, row + 1, {}, {place: _text(sheet.rows[row], place)}))
    heading = with_unit(found, place)
    return not other_unit(heading) and not _NOT_YUAN.search(without_limit(heading))


def _below(found: Headings) -> Iterable[Sequence[Value]]:
    """Return the sheet's rows below the headings."""
    return found.sheet.rows[found.below :]


def _named(sheets: tuple[Sheet, ...], table: Table) -> tuple[Sheet, ...]:
    """Return the sheets whose names are in `table.sheets`, or all sheets if none is."""
    names = {normalize_heading(name) for name in table.sheets}
    return tuple(sheet for sheet in sheets if normalize_heading(sheet.name) in names) or sheets


def _missing(table: Table, required: set[str], best: Headings | None) -> Refused:
    """Return the error that lists the required columns missing from the best heading row."""
    found = best.places.keys() if best else set()
    missing = "、".join(c.heading for c in table.columns if c.key in required and c.key not in found)
    wanted = "、".join(column.heading for column in table.columns)
    if best is None:
        return Refused(NO_HEADINGS, missing=missing, wanted=wanted)
    there = "、".join(name[:20] for name in [*best.written.values()][:20])
    headings = [
        name
        for place, name in best.written.items()
        if place not in best.places.values() and normalize_heading(name) not in NUMBERED
    ]
    return Refused(
        NO_COLUMN,
        row=best.first + 1,
        missing=missing,
        there=there,
        wanted=wanted,
        headings=headings,
        known=len(found),
    )


def _on(sheet: Sheet, names: Mapping[str, tuple[str, int]], required: set[str]) -> Headings | None:
    """Return the sheet's first heading row with all required columns, else the best partial match, else None."""
    best: Headings | None = None
    for at in range(min(WITHIN, len(sheet.rows))):
        found = _one(sheet, at, names)
        two = _two(sheet, at, names)
        alone = 0 if _of_others(sheet, at) else len(found.places)
        if two and len(two.places) > max(alone, len(_one(sheet, at + 1, names).places)):
            found = two  # two rows match more columns than either alone, so the upper one is not just a title
        if found.places and (best is None or len(found.places) > len(best.places)):
            best = found
        if best and required <= best.places.keys():
            return best
    return best


def _one(sheet: Sheet, at: int, names: Mapping[str, tuple[str, int]]) -> Headings:
    """Match the cells of sheet row `at`, as a single heading row, to the known column `names`; return the headings
    found.
    """
    written = {
        place: cell for place, cell in enumerate(sheet.rows[at]) if isinstance(cell, str) and cell.strip()
    }
    cells = {place: (cell,) for place, cell in written.items()}
    return _placed(sheet, at, at + 1, cells | _of_others(sheet, at - 1), names)


def _two(sheet: Sheet, at: int, names: Mapping[str, tuple[str, int]]) -> Headings | None:
    """Read rows `at` and `at + 1` as a two-row heading, or return None if they cannot be one.

    An upper cell applies to all the columns it spans.
    """
    if at + 1 >= len(sheet.rows):
        return None
    above, below = sheet.rows[at], sheet.rows[at + 1]
    if all(cell != "" for cell in above) or any(_is_data(cell) for cell in below):
        return None
    joined: dict[int, tuple[str, ...]] = {}
    over = ""
    for place in range(max(len(above), len(below))):
        top, under = _text(above, place), _text(below, place)
        over = top or over
        if under:
            joined[place] = (over + under, under, *([top] if top else []))
        elif top:
            joined[place] = (top,)
    return _placed(sheet, at, at + 2, joined | _of_others(sheet, at), names)


def _of_others(sheet: Sheet, at: int) -> dict[int, tuple[str]]:
    """Return combined headings, by column index, for personal data that row `at` attributes to another person.

    For example, a spouse's name must not be matched as the resident's own.
    """
    if not 0 <= at < len(sheet.rows) - 1:
        return {}
    above, below = sheet.rows[at], sheet.rows[at + 1]
    if _says_who_sent_it(above, below):
        return {}
    whose: dict[int, str] = {}
    for place in range(len(above)):
        if _ANOTHER.fullmatch(over := normalize_heading(above[place])) and _text(below, place):
            merged = (right + 1 for start, (_, right) in sheet.merged if start == (at, place))
            beside = (other for other in range(place + 1, len(above)) if _text(above, other))
            whose |= dict.fromkeys(range(place, next(merged, next(beside, len(below)))), over)
    said = [
        normalize_heading(_text(below, place) or _text(above, place))
        for place in range(max(len(above), len(below)))
    ]
    named = {whose.get(place, "") for place, name in enumerate(said) if _NAME.fullmatch(name)}
    own = min((one for one in named if not one or one.startswith("户主")), default=None)  # zh only
    return {
        place: (over + _text(below, place),)
        for place, over in whose.items()
        if own not in (None, over) and _PERSONAL.search(normalize_heading(_text(below, place)))
    }


def _says_who_sent_it(above: Sequence[Value], below: Sequence[Value]) -> bool:
    """Return whether `above` is a sender or contact line rather than the upper half of a two-row heading."""
    if any(_is_data(cell) or re.search("[:：]", str(cell)) for cell in above):
        return True
    filled = [place for place in range(len(above)) if _text(above, place)]
    after = [
        normalize_heading(_text(above, place + 1))
        for place in filled
        if normalize_heading(above[place]) == "联系人"
    ]  # zh only
    named = any(one and not _ANOTHER.fullmatch(one) and not _GROUP.search(one) for one in after)
    return named and all(_text(below, place) for place in filled)


def _is_data(cell: Value) -> bool:
    """Return whether a cell looks like data rather than a heading: not text, or containing three digits in a row."""
    return not isinstance(cell, str) or _NUMBER.search(cell) is not None


def _text(row: Sequence[Value], at: int) -> str:
    """Return the stripped text at a column index, or "" if the cell is absent or not text."""
    cell = row[at] if at < len(row) else ""
    return cell.strip() if isinstance(cell, str) else ""


def _placed(
    sheet: Sheet,
    first: int,
    below: int,
    cells: Mapping[int, tuple[str, ...]],
    names: Mapping[str, tuple[str, int]],
) -> Headings:
    """Match candidate headings to columns, choosing the best-ranked heading for each column and recording
    duplicates.
    """
    ranks: dict[str, tuple[int, int]] = {}
    twice: list[tuple[int, int]] = []
    written: dict[int, str] = {}
    for place, ways in cells.items():
        said = next((way for way in ways if normalize_heading(way) in names), ways[0])
        written[place] = " ".join(said.split())
        key, rank = names.get(normalize_heading(said), ("", 0))
        if not key:
            continue
        before = ranks.get(key)
        if before and before[0] == rank:
            twice.append((before[1], place))
        elif before is None or rank < before[0]:
            ranks[key] = (rank, place)
    places = {key: place for key, (_, place) in ranks.items()}
    return Headings(sheet, first, below, places, written, tuple(twice))
