"""Locate a table's heading row, which may be below titles, span two rows, or be on any sheet."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field, replace

from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import cell_types, guessing
from micro_projects.tables.choices import READ, Choices, Layout, SourceColumn, letter, sign_headings
from micro_projects.tables.columns import (
    MONEY_UNIT,
    Table,
    fold_heading,
    normalize_heading,
    other_unit,
    without_limit,
)
from micro_projects.tables.workbook import Sheet, Value, Workbook

_NUMBER = re.compile(r"[0-9]{3}")
_NOT_HEADING = re.compile(r"^[^(（]*[:：]|[0-9]{3}(?![0-9]?年)|^[0-9.]+$")  # zh only
_MONEY = re.compile(MONEY_UNIT)
_OWN_UNIT = re.compile("[万元]")  # zh only
_TABLE_UNIT = re.compile(
    rf"单位\s*[:：为(（]\s*(?:\w{{1,4}}[、，]\s*)*?(?:人民币)?({MONEY_UNIT})(?:人民币)?"  # zh only
    # not the start of a longer name, and not the label of a single figure
    r"(?!\w|[)）][ :：]*[\d.,]+(?!\S))"
)
_GROUP_UNIT = re.compile(rf"[(（/]\s*(?:人民币)?({MONEY_UNIT})\s*[)）]?$")  # zh only
_FIGURE = re.compile(r"[\d.,]+")
_NOT_YUAN = re.compile("万|千元|[(（/:：]分[)）]?$")  # zh only
_THIRD_PARTY = re.compile(
    "(?:户主|配偶|监护人|(?:紧急)?联[系络]人|家属|父亲|母亲|代理人|房东)(?:信息|情况|资料)?"  # zh only
)
_THIRD_PARTY_SUFFIX = re.compile(rf"[(（](?!户主){_THIRD_PARTY.pattern}[)）]")  # zh only
_BUILDING = re.compile(r"[\dA-Z一二三四五六七八九十东西南北](?:号楼|单元|[栋幢座区期#])")  # zh only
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
    N_("第 %(row)d 行缺少以下列名：%(missing)s。现有列名：%(there)s。"),
    N_("请按样表修改列名，或指定各列对应的内容。样表列名：%(wanted)s。"),
    422,
)
NO_HEADINGS = Refusal(
    "no_column",
    N_("文件中未找到列名，缺少：%(missing)s。"),
    N_("请指定各列对应的内容，或在数据上方添加一行样表列名：%(wanted)s。"),
    422,
)
SEVERAL_SHEETS = Refusal(
    "several_sheets",
    N_("多个工作表可能含有待导入的内容：%(sheets)s。"),
    N_("请选择一个工作表。如需全部导入，请逐个操作。"),
    422,
)
NO_SHEET = Refusal(
    "no_such_sheet", N_("文件中没有所选的工作表。"), N_("请从以下工作表中选择：%(sheets)s。"), 422
)
WHICH_COLUMN = Refusal(
    "no_column",
    N_("无法确定“%(heading)s”列是否对应“%(column)s”，文件尚未读取。"),
    N_("请指定该列对应的内容，或选择不读取该列。"),
    422,
)
RIVAL_COLUMN = Refusal(
    "no_column",
    N_("“%(other)s”和“%(heading)s”内容不同，无法确定以哪一列作为“%(column)s”。"),
    N_("请选择读取其中一列，忽略另一列。"),
    422,
)


@dataclass(frozen=True, slots=True)
class Headings:
    """A located heading row.

    `places` maps column keys to indexes; `written` maps indexes to all headings, known or not.
    """

    sheet: Sheet
    first: int
    below: int
    """Zero-based index of the first row after the headings."""
    places: Mapping[str, int]
    written: Mapping[int, str]
    twice: tuple[tuple[int, int], ...] = ()
    """Pairs of column indexes that have the same heading."""
    chosen: Mapping[int, str] = field(default_factory=dict)
    """The keys that the user gave to column indexes; "" for an ignored column."""
    guessed: tuple[str, ...] = ()
    """The keys in `places` that were guessed."""
    doubts: Mapping[int, str] = field(default_factory=dict)
    """Possible keys of the columns that the user must decide about."""
    choices: Choices = field(default_factory=Choices)
    layouts: tuple[Layout, ...] = ()
    """How every sheet of the file was understood."""


def find(
    book: Workbook, table: Table, told: Mapping[str, str], prepare: Callable[[Sheet], Sheet] | None = None
) -> Headings:
    """Locate the row that has all required headings; `told` holds the user's choices.

    `prepare` rewrites each sheet first.
    Raises `Refused` (422) if no sheet or several sheets match, or if the user must decide about a column.
    """
    best: Headings | None = None
    required = set(table.needed)
    for loaded in book.ways():
        sheets = tuple(map(prepare, loaded)) if prepare else loaded
        choices = Choices.of(told).recall((*sheets, *loaded) if prepare else sheets)
        required = {key for key in table.needed if not choices.meanings.get(key, {}).get("")}
        located = [
            locate(sheet, table, choices)
            for sheet in _filter_sheets_by_name(select_sheets(sheets, choices), table)
        ]
        complete = [headings for headings in located if required <= headings.places.keys()]
        if len(complete) > 1:
            with_data = [
                headings
                for headings in complete
                if any(any(cell != "" for cell in row) for row in _get_data_rows(headings))
            ]
            complete = with_data or complete[:1]
        headings = max(complete or located, key=_score_headings)
        headings = replace(headings, layouts=describe_sheets(sheets, headings))
        if len(complete) > 1:
            raise refuse_several([candidate.sheet for candidate in complete], headings.layouts)
        if complete:
            require_no_doubts(headings, table)
            return headings
        if best is None or _score_headings(headings) > _score_headings(best):
            best = headings
    assert best is not None
    raise _build_missing_columns_error(table, required, best)


def select_sheets(sheets: tuple[Sheet, ...], choices: Choices) -> tuple[Sheet, ...]:
    """Return the sheets that the user chose, else those not excluded. Raises `Refused` if there are none."""
    default = "" if any(choices.sheets.values()) else READ
    selected = tuple(sheet for sheet in sheets if choices.sheets.get(sheet.name, default))
    layouts = [Layout(sheet.name) for sheet in sheets]
    require(selected, NO_SHEET, sheets="、".join(sheet.name for sheet in sheets), layouts=layouts)
    return selected


def refuse_several(sheets: Sequence[Sheet], layouts: Sequence[Layout]) -> Refused:
    """Return the error that asks which of several matching sheets to read."""
    unread = [Layout(layout.sheet, choices=layout.choices) for layout in layouts]
    return Refused(SEVERAL_SHEETS, sheets="、".join(sheet.name for sheet in sheets), layouts=unread)


@contextmanager
def offer_layouts(layouts: Sequence[Layout]) -> Iterator[None]:
    """Attach the layouts to any refusal raised in the block, so that the user can still change them."""
    try:
        yield
    except Refused as refused:
        refused.facts["layouts"] = layouts
        raise


def require_no_doubts(found: Headings, table: Table) -> None:
    """Raise `Refused` if the user must decide about a column."""
    for position, key in found.doubts.items():
        heading = found.written.get(position, letter(position))
        column = table.by_key[key].heading
        matched_count = len(found.places)
        other = found.written.get(found.places.get(key, -1))
        raise Refused(
            RIVAL_COLUMN if other else WHICH_COLUMN,
            heading=heading,
            other=other,
            column=column,
            known=matched_count,
            layouts=found.layouts,
        )


def locate(sheet: Sheet, table: Table, choices: Choices) -> Headings:
    """Return the sheet's likeliest heading row, with its columns matched by choice, name or guess."""
    required = set(table.needed)
    name_match = (
        _find_heading_row(sheet, table.names, required) if choices.get_heading_row(sheet) is None else None
    )
    if name_match and required and required <= name_match.places.keys():
        candidates = [name_match]
    else:
        candidates = list_candidates(sheet, table, choices)
        candidates = [name_match, *candidates] if name_match and len(name_match.places) > 1 else candidates
    return max(
        (_apply_choices_and_guesses(_merge_unit_row(candidate), table, choices) for candidate in candidates),
        key=_score_headings,
    )


def list_candidates(sheet: Sheet, table: Table, choices: Choices) -> list[Headings]:
    """Return the rows, and pairs of rows, that are shaped like headings; or else the sheet without headings."""
    counts = {
        row_index: sum(1 for cell in sheet.rows[row_index] if str(cell).strip())
        for row_index in sheet.top_rows
    }
    wide_rows = [row_index for row_index, count in counts.items() if 2 * count >= max(counts.values())]
    chosen_row = choices.get_heading_row(sheet)
    if chosen_row is None:
        rows = [row_index for row_index in wide_rows if is_like_headings(sheet.rows[row_index])][:4]
        # Below rows with ID numbers or amounts, a row of plain words is data or a signature.
        start = next(
            (row_index for row_index in wide_rows if _is_record(sheet.rows[row_index], max(counts.values()))),
            None,
        )
        rows = [row_index for row_index in rows if start is None or row_index < start]
    else:
        rows = [chosen_row - 1] if chosen_row else []
    candidates = []
    for row_index in rows:
        double_row = _match_double_row(sheet, row_index, table.names)
        if double_row and _is_second_heading_row(sheet.rows[row_index], sheet.rows[row_index + 1]):
            candidates.append(double_row)
        candidates.append(_match_single_row(sheet, row_index, table.names))
    first = next((row_index for row_index, count in counts.items() if count > 1), 0)
    return candidates or [Headings(sheet, first, first, {}, {})]


def is_like_headings(row: Sequence[Value]) -> bool:
    """Return whether a row has only words: no figures, and no labels with colons."""
    cells = [cell for cell in row if str(cell).strip()]
    return bool(cells) and all(isinstance(cell, str) and not _NOT_HEADING.search(cell) for cell in cells)


def _is_record(row: Sequence[Value], widest: int) -> bool:
    """Return whether a row is nearly full and has figures, unlike a title or a line of labels."""
    cells = [cell for cell in row if str(cell).strip()]
    labelled = any(re.search(r"\D[:：]", str(cell)) for cell in cells)
    return 4 * len(cells) > 3 * widest and not labelled and not is_like_headings(cells)


def _is_second_heading_row(above: Sequence[Value], below: Sequence[Value]) -> bool:
    """Return whether `below` subdivides headings of `above`: each row has words where the other has none."""
    upper, lower = (
        {position for position in range(len(row)) if _get_cell_text(row, position)} for row in (above, below)
    )
    return bool(upper - lower and lower - upper) and all(
        position + 1 in lower - upper for position in upper & lower
    )


def _score_headings(headings: Headings) -> int:
    """Return how well a candidate heading row fits; a known heading counts twice as much as a guess."""
    return 2 * len(headings.places) - len(headings.guessed)


def _apply_choices_and_guesses(headings: Headings, table: Table, choices: Choices) -> Headings:
    chosen = choices.match_columns(headings.sheet.name, headings.written)
    chosen = {position: key if key in table.by_key else "" for position, key in chosen.items()}
    unassigned = {position: name for position, name in headings.written.items() if position not in chosen}
    names = {name: match for name, match in table.names.items() if match[0] not in chosen.values()}
    name_match = _match_columns(
        headings.sheet,
        headings.first,
        headings.below,
        {position: (name,) for position, name in unassigned.items()},
        names,
    )
    places = dict(name_match.places)
    duplicates = list(name_match.twice)
    for position, key in chosen.items():
        if key and places.setdefault(key, position) != position:
            duplicates.append((places[key], position))
    samples = guessing.sample_columns(headings.sheet, headings.below)
    unmatched = {
        position: name
        for position, name in (unassigned if headings.written else dict.fromkeys(samples, "")).items()
        if position not in chosen and normalize_heading(name) not in {*NUMBERED, *table.names}
    }
    guesses, doubts = guessing.guess_columns(table, places, unmatched, samples)
    letters = {position: f"@{letter(position)}" for position in (*chosen, *unmatched)}
    return replace(
        headings,
        places=places | guesses,
        written=dict(sorted({**letters, **headings.written}.items())),
        twice=tuple(duplicates),
        chosen=chosen,
        guessed=tuple(guesses),
        doubts=doubts,
        choices=choices,
    )


def describe_sheets(sheets: Sequence[Sheet], found: Headings) -> tuple[Layout, ...]:
    """Return the layouts of a file's non-empty sheets, of which only that of `found` is read."""
    return tuple(
        describe(found) if sheet is found.sheet else Layout(sheet.name, choices=found.choices)
        for sheet in sheets
        if sheet.top_rows
    )


def describe(found: Headings) -> Layout:
    """Return how a sheet was understood, for the user to check and change."""
    sheet = found.sheet
    samples = guessing.sample_columns(found.sheet, found.below)
    # "text:2" is one of several columns that are read as "text"
    keys = {position: key.partition(":")[0] for key, position in found.places.items()} | dict(found.chosen)
    counts = Counter(map(fold_heading, found.written.values()))
    guessed = {found.places[key] for key in found.guessed}
    unnamed = set(range(guessing.WIDEST)) - found.written.keys()
    for row in _get_data_rows(found):  # a stray remark without a heading may be anywhere
        for position in unnamed.intersection(range(len(row))):
            if row[position] != "":
                samples.setdefault(position, [row[position]])
    columns = []
    for position in sorted({*found.written, *samples})[: guessing.WIDEST]:
        heading = found.written.get(position, "")
        label = (
            heading if counts[fold_heading(heading)] == 1 and len(heading) < 80 else f"@{letter(position)}"
        )
        examples = list(dict.fromkeys(cell_types.as_text(cell)[:24] for cell in samples.get(position, ())))[
            :2
        ]
        columns.append(
            SourceColumn(
                label,
                "" if heading.startswith("@") else heading[:80],
                keys.get(position, ""),
                examples,
                chosen=position in found.chosen,
                guessed=position in guessed,
                suggestion=found.doubts.get(position, ""),
            )
        )
    has_headings = found.below > found.first
    return Layout(
        sheet.name,
        READ,
        found.choices,
        found.first + 1 if has_headings else 0,
        sign_headings(sheet.rows[found.first]) if has_headings else "",
        columns,
        bool(sheet.hidden or sheet.struck),
    )


def is_units(row: Sequence[Value]) -> bool:
    """Return whether a row contains only units or hints such as 必填 (required)."""
    filled = [cell.strip() for cell in row if isinstance(cell, str) and cell.strip()]
    empty_count = sum(1 for cell in row if cell == "" or (isinstance(cell, str) and not cell.strip()))
    return bool(filled) and len(filled) + empty_count == len(row) and all(map(_UNIT.fullmatch, filled))


def _merge_unit_row(headings: Headings) -> Headings:
    """Merge a following row of units, if any, into the headings, appending money units such as 万元."""  # zh only
    if headings.below >= len(headings.sheet.rows) or not is_units(headings.sheet.rows[headings.below]):
        return headings
    units = headings.sheet.rows[headings.below]
    heading_texts = {
        position: f"{name}({units[position]})"
        if position < len(units) and _MONEY.search(str(units[position]))
        else name
        for position, name in headings.written.items()
    }
    return replace(headings, below=headings.below + 1, written=heading_texts)


def with_unit(found: Headings, place: int) -> str:
    """Add the column's money unit: its own, else the group heading's, else the table's."""
    name = found.written[place]
    rows = found.sheet.rows[: found.below]
    above = rows[:-2] if rows and is_units(rows[-1]) else rows[:-1]
    if _OWN_UNIT.search(without_limit(name)) or other_unit(name) or not above:
        return name
    group_heading = next(
        filter(None, (_get_cell_text(above[-1], position) for position in range(place, -1, -1))), ""
    )
    # a label with its own amount, not a group heading
    if any(_FIGURE.fullmatch(str(cell)) for cell in above[-1]):
        group_heading = ""
    notes = "\n".join(" ".join(map(str, row)) for row in filter(None, reversed(above)))
    unit = _GROUP_UNIT.search(group_heading) or _TABLE_UNIT.search(notes)
    return f"{name}({unit[1]})" if unit else name


def is_in_yuan(sheet: Sheet, row: int, place: int) -> bool:
    """A column is in yuan if no other unit is named in or near its heading."""
    headings = _merge_unit_row(
        Headings(sheet, row, row + 1, {}, {place: _get_cell_text(sheet.rows[row], place)})
    )
    heading = with_unit(headings, place)
    return not other_unit(heading) and not _NOT_YUAN.search(without_limit(heading))


def _get_data_rows(headings: Headings) -> Iterable[Sequence[Value]]:
    return headings.sheet.rows[headings.below :]


def _filter_sheets_by_name(sheets: tuple[Sheet, ...], table: Table) -> tuple[Sheet, ...]:
    names = {normalize_heading(name) for name in table.sheets}
    return tuple(sheet for sheet in sheets if normalize_heading(sheet.name) in names) or sheets


def _build_missing_columns_error(table: Table, required: set[str], best: Headings) -> Refused:
    matched = best.places.keys()
    missing = "、".join(
        column.heading for column in table.columns if column.key in required and column.key not in matched
    )
    expected = "、".join(column.heading for column in table.columns)
    if not matched or best.below == best.first:
        return Refused(NO_HEADINGS, missing=missing, wanted=expected, layouts=best.layouts)
    present = "、".join(name[:20] for name in [*best.written.values()][:20])
    headings = [
        name
        for position, name in best.written.items()
        if position not in best.places.values() and normalize_heading(name) not in NUMBERED
    ]
    return Refused(
        NO_COLUMN,
        row=best.first + 1,
        missing=missing,
        there=present,
        wanted=expected,
        headings=headings,
        known=len(matched) - len(best.guessed),
        layouts=best.layouts,
    )


def _find_heading_row(
    sheet: Sheet, names: Mapping[str, tuple[str, int]], required: set[str]
) -> Headings | None:
    """Return the sheet's first heading row with all required columns, else the best partial match, else None."""
    best: Headings | None = None
    for row_index in sheet.top_rows:
        headings = _match_single_row(sheet, row_index, names)
        double_row = _match_double_row(sheet, row_index, names)
        single_row_matches = 0 if _find_third_party_columns(sheet, row_index) else len(headings.places)
        # If two rows match more columns than either alone, the upper one is not just a title.
        if double_row and len(double_row.places) + _is_group_row(sheet, row_index) > max(
            single_row_matches, len(_match_single_row(sheet, row_index + 1, names).places)
        ):
            headings = double_row
        if headings.places and (best is None or len(headings.places) > len(best.places)):
            best = headings
        if best and required and required <= best.places.keys():
            return best
    return best


def _is_group_row(sheet: Sheet, row_index: int) -> bool:
    """Return whether a row groups the headings below it, unlike a title, a sender's line or a row of buildings."""
    above, below = sheet.rows[row_index : row_index + 2]
    filled = [position for position in range(len(above)) if _get_cell_text(above, position)]
    return (
        any(filled)
        and is_like_headings(above)
        and not _is_sender_line(above, below)
        and not any(_BUILDING.search(str(cell)) for cell in above)
        and any(
            _get_cell_text(below, position)
            and _get_cell_text(below, position + 1)
            and position + 1 not in filled
            for position in filled
        )
    )


def read_groups(sheet: Sheet, row_index: int) -> list[str]:
    """Return the upper heading of each column. It reaches as far as it is merged, or else up to the next one."""
    above, below = sheet.rows[row_index : row_index + 2]
    ends = {left: right for (top, left), (_, right) in sheet.merged if top == row_index}
    groups = []
    group = ""
    end = 0
    for position in range(max(len(above), len(below))):
        if top := _get_cell_text(above, position):
            group = top
            end = ends.get(position, len(below) if _get_cell_text(below, position) else position)
        groups.append(group if top or position <= end else "")
    return groups


def _match_single_row(sheet: Sheet, row_index: int, names: Mapping[str, tuple[str, int]]) -> Headings:
    heading_texts = {
        position: cell
        for position, cell in enumerate(sheet.rows[row_index])
        if isinstance(cell, str) and cell.strip()
    }
    cells = {position: (cell,) for position, cell in heading_texts.items()}
    return _match_columns(
        sheet, row_index, row_index + 1, cells | _find_third_party_columns(sheet, row_index - 1), names
    )


def _match_double_row(sheet: Sheet, row_index: int, names: Mapping[str, tuple[str, int]]) -> Headings | None:
    """Read two rows as one heading.

    An upper cell is a prefix or suffix of all the headings it spans; None if it is no heading.
    """
    if row_index + 1 >= len(sheet.rows):
        return None
    above = sheet.rows[row_index]
    below = sheet.rows[row_index + 1]
    if all(cell != "" for cell in above) or any(_is_data(cell) for cell in below):
        return None
    joined: dict[int, tuple[str, ...]] = {}
    for position, group_heading in enumerate(read_groups(sheet, row_index)):
        top = _get_cell_text(above, position)
        subheading = _get_cell_text(below, position)
        if subheading and subheading == top:
            joined[position] = (top,)
        elif subheading:
            joined[position] = (
                group_heading + subheading,
                subheading,
                subheading + group_heading,
                *([top] if top else []),
            )
        elif top:
            joined[position] = (top,)
    return _match_columns(
        sheet, row_index, row_index + 2, joined | _find_third_party_columns(sheet, row_index), names
    )


def _find_third_party_columns(sheet: Sheet, row_index: int) -> dict[int, tuple[str]]:
    """Find another person's data, so that a spouse's name is not matched as the resident's own."""
    if not 0 <= row_index < len(sheet.rows) - 1:
        return {}
    above = sheet.rows[row_index]
    below = sheet.rows[row_index + 1]
    if _is_sender_line(above, below):
        return {}
    owners = {
        position: group
        for position, group in enumerate(map(normalize_heading, read_groups(sheet, row_index)))
        if _THIRD_PARTY.fullmatch(group) and _get_cell_text(below, position)
    }
    labels = [
        normalize_heading(_get_cell_text(below, position) or _get_cell_text(above, position))
        for position in range(max(len(above), len(below)))
    ]
    name_owners = {owners.get(position, "") for position, name in enumerate(labels) if _NAME.fullmatch(name)}
    primary_owner = min(
        (owner for owner in name_owners if not owner or owner.startswith("户主")), default=None
    )  # zh only
    return {
        position: (group_heading + _get_cell_text(below, position),)
        for position, group_heading in owners.items()
        if primary_owner not in (None, group_heading)
        and _PERSONAL.search(normalize_heading(_get_cell_text(below, position)))
    }


def _is_sender_line(above: Sequence[Value], below: Sequence[Value]) -> bool:
    """Return whether `above` is a sender or contact line rather than the upper half of a two-row heading."""
    if any(_is_data(cell) or re.search("[:：]", str(cell)) for cell in above):
        return True
    filled = [position for position in range(len(above)) if _get_cell_text(above, position)]
    contact_cells = [
        normalize_heading(_get_cell_text(above, position + 1))
        for position in filled
        if normalize_heading(above[position]) == "联系人"
    ]  # zh only
    names_contact = any(
        label and not _THIRD_PARTY.fullmatch(label) and not _GROUP.search(label) for label in contact_cells
    )
    return names_contact and all(_get_cell_text(below, position) for position in filled)


def _is_data(cell: Value) -> bool:
    """Return whether a cell looks like data rather than a heading: not text, or containing three digits in a row."""
    return not isinstance(cell, str) or _NUMBER.search(cell) is not None


def _get_cell_text(row: Sequence[Value], position: int) -> str:
    cell = row[position] if position < len(row) else ""
    return cell.strip() if isinstance(cell, str) else ""


def _match_columns(
    sheet: Sheet,
    first: int,
    below: int,
    cells: Mapping[int, tuple[str, ...]],
    names: Mapping[str, tuple[str, int]],
) -> Headings:
    """Choose the best-ranked heading for each column, and record duplicates."""
    ranks: dict[str, tuple[int, int]] = {}
    duplicates: list[tuple[int, int]] = []
    heading_texts: dict[int, str] = {}
    for position, variants in cells.items():
        heading = next((variant for variant in variants if normalize_heading(variant) in names), variants[0])
        heading_texts[position] = " ".join(heading.split())
        key, rank = names.get(normalize_heading(heading), ("", 0))
        if not key or (_THIRD_PARTY_SUFFIX.search(heading) and "本人" not in heading):  # zh only
            continue
        previous = ranks.get(key)
        if previous and previous[0] == rank:
            duplicates.append((previous[1], position))
        elif previous is None or rank < previous[0]:
            ranks[key] = (rank, position)
    positions = {key: position for key, (_, position) in ranks.items()}
    return Headings(sheet, first, below, positions, heading_texts, tuple(duplicates))
