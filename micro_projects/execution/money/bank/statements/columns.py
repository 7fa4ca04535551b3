"""Locating the heading row and columns in a bank statement table.

Covers the corporate online-banking exports of the five large banks, CMB, CMBC, Ping An and CIB by name, and
others through `guessing`.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

from micro_projects.execution.money.bank.statements import column_guessing
from micro_projects.kernel import text
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import Choices, Column, Layout, Note, Table, Workbook, cell_types, headings
from micro_projects.tables.choices import letter
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.guessing import SAMPLE_ROWS, WIDEST
from micro_projects.tables.headings import NUMBERED, Headings, is_in_yuan, is_units
from micro_projects.tables.reading import (
    READ_ANYWAY,
    REPLACED,
    SKIPPED,
    TOO_MANY_ROWS,
    TWICE,
    list_mapping_notes,
)
from micro_projects.tables.rows import format_rows
from micro_projects.tables.workbook import Sheet, Value

_NAMES = """
on: 交易日期 记账日期 入账日期 记账日 交易日 交易时间 入账时间 日期
out: 借方金额 借方发生额 借方发生金额 借方交易金额 支出金额 支出 付款金额 转出金额 支取金额
    付出金额 支取 借方 借
in: 贷方金额 贷方发生额 贷方发生金额 贷方交易金额 收入金额 收入 收款金额 转入金额 存入金额
    存入 贷方 贷
amount: 交易金额 发生额 发生金额 金额
way: 借贷标志 借贷标识 借贷方向 借贷 收支标志 收支 收付标志 交易方向 交易类型
balance: 余额 账户余额 交易后余额 本次余额 当前余额 联机余额 可用余额
name: 对方户名 对方名称 对方单位名称 对方单位 对方账户名称 对方账号名称 收付方名称 收付方户名
    交易对手 交易对方
number: 对方账号 对方账户 对方卡号 收付方账号 交易对手账号
other: 对手信息 对方信息 交易对手信息
payer: 付款人名称 付款人户名 付款方名称
payer_number: 付款人账号 付款方账号
payee: 收款人名称 收款人户名 收款方名称
payee_number: 收款人账号 收款方账号
serial: 流水号 交易流水号 银行流水号 核心流水号 主机交易流水号 账户明细编号交易流水号
    交易流水 日志号
currency: 币种 交易货币 货币
own: 本方账号 本方账户 查询账号 交易账号 账号
"""  # zh only
COLUMNS: Mapping[str, list[str]] = {
    column: names.split()
    for column, names in re.findall(r"^(\w+):([^:]+)(?:\n(?=\w)|$)", _NAMES.strip("\n"), re.MULTILINE)
}
"""The headings that banks use for each column, most reliable first, ignoring brackets, spaces and slashes.

Stored lines were fingerprinted with these, so add further wordings to `guessing` instead.
"""
_COLUMN_LABELS = """
on:交易日期 out:借方金额（支出） in:贷方金额（收入） amount:金额（收入和支出在一列） way:借贷标志 balance:余额
name:对方户名 number:对方账号 other:对方户名和账号 payer:付款人户名 payer_number:付款人账号
payee:收款人户名 payee_number:收款人账号 text:摘要、用途 serial:流水号 currency:币种 own:本方账号
"""  # zh only
_RAW = cell_types.make_validated_type(str)
"""Unlike `cell_types.TEXT`, corrections to such cells are not remembered."""
STATEMENT = Table(
    tuple(
        Column(key, name, cell_types.TEXT if key == "way" else _RAW)
        for key, name in (pair.split(":") for pair in _COLUMN_LABELS.split())
    )
)
"""The columns to which a user can map a heading by hand."""
_MEMO_HEADINGS = (
    "摘要 用途 附言 备注 交易用途 交易摘要 业务摘要 客户摘要 交易附言 其它摘要 摘要说明"  # zh only
)
TEXTS = _MEMO_HEADINGS.split()
SAMPLE = "交易日期,借方金额,贷方金额,余额,对方户名,对方账号,摘要,流水号\r\n"  # zh only
"""A blank CSV template for copying a statement from paper."""
_KNOWN_HEADINGS = {*TEXTS, *(name for names in COLUMNS.values() for name in names)}
_OR_PAYER = re.compile("(?<=收)[(（](付)[)）](?=方)")  # zh only
HEADED_WITHIN = 40
"""The number of leading rows searched for headings."""
MOST = 50_000
"""The maximum number of lines in a file."""

NO_HEADINGS = Refusal(
    "no_statement_headings",
    N_("文件中未找到对账单的列名，至少须有交易日期及借方、贷方金额（或收入、支出）。"),
    N_("请指定各列的含义，或从网银下载“账户明细”后直接上传。"),
    422,
)
TEN_THOUSANDS = Refusal(
    "statement_in_ten_thousands",
    N_("“%(heading)s”的单位不是元，未导入。"),
    N_("请从网银下载以元为单位的账户明细。"),
    422,
)


@dataclass(frozen=True, slots=True)
class StatementTable:
    """A statement table: its rows as text and the positions of its columns."""

    above: str
    """The cells above the heading row, joined by tabs."""
    rows: Sequence[tuple[int, list[str]]]
    """The non-empty rows, with their row numbers in the file."""
    places: Mapping[str, int]
    texts: Sequence[int]
    width: int
    """The maximum row length; 0 if cells cannot have been split by stray commas."""
    day: str
    """The normalised heading of the date column."""
    unread: Sequence[str]
    """Unrecognised headings of columns that contain data."""
    either_side: bool = False
    """Whether the counterparty heading has the combined payee/payer form 收(付)方."""
    layouts: Sequence[Layout] = ()
    notes: Sequence[Note] = ()
    former: Sequence[tuple[Mapping[str, int], Sequence[int]]] = ()
    """Other (`places`, `texts`) with which the same lines may have been imported before."""


def find(book: Workbook, told: Mapping[str, str] | None = None) -> StatementTable:
    """Locate the statement in a workbook.

    There must be exactly one statement table; `told` holds the user's choices (`STATEMENT` keys).
    """
    closest: list[Headings] = []
    for sheets in book.ways():
        choices = Choices.of(told).recall(sheets)
        located = [_locate_heading_row(sheet, choices) for sheet in headings.select_sheets(sheets, choices)]
        complete = [header for header in located if _is_complete(header.places) or header.doubts]
        if len(complete) > 1:
            complete = [
                header for header in complete if any(map(any, header.sheet.rows[header.below :]))
            ] or complete[:1]
        best = max(complete or located, key=lambda header: len(header.places))
        best = replace(
            best,
            layouts=tuple(
                replace(layout, has_hidden_rows=False) for layout in headings.describe_sheets(sheets, best)
            ),
        )
        if len(complete) > 1:
            raise headings.refuse_several([header.sheet for header in complete], best.layouts)
        if complete:
            headings.require_no_doubts(best, STATEMENT)
            # An HTML export puts the account in a table of its own.
            other_sheets = [sheet for sheet in sheets if sheet is not best.sheet and not sheet.typed]
            with headings.offer_layouts(best.layouts):
                return _extract_table(best, other_sheets)
        closest.append(best)
    best = max(closest, key=lambda header: len(header.places))
    raise Refused(NO_HEADINGS, headings=_list_unknown_headings(best, best.written), layouts=best.layouts)


def _is_complete(positions: Mapping[str, int]) -> bool:
    """Return whether the columns give each line's date and amount."""
    return "on" in positions and column_guessing.has_amounts(positions)


def _list_unknown_headings(header: Headings, among: Collection[int]) -> list[str]:
    """Return the headings, of the columns `among`, that are neither read, ignored by hand nor otherwise known."""
    settled = {*header.places.values(), *header.chosen}
    names = (
        name for position, name in header.written.items() if position in among and position not in settled
    )
    return [name for name in names if normalize_heading(name) not in {"", *NUMBERED, *_KNOWN_HEADINGS}]


def _locate_heading_row(sheet: Sheet, choices: Choices) -> Headings:
    """Return the sheet's likeliest heading row with its columns."""
    candidates = headings.list_candidates(sheet, Table(()), choices)
    if choices.get_heading_row(sheet) is None:
        rows = (
            row_index
            for row_index in sheet.top_rows
            if "on" in _map_known_columns([str(cell) for cell in sheet.rows[row_index]], {})[0]
        )
        candidates += [
            Headings(
                sheet,
                row_index,
                row_index + 1,
                {},
                {index: as_text(cell) for index, cell in enumerate(sheet.rows[row_index]) if cell != ""},
            )
            for row_index in rows
        ]
    matched = (_match_columns(header, choices) for header in candidates)
    return max(
        matched,
        key=lambda header: (_is_complete(header.places), 2 * len(header.places) - len(header.guessed)),
    )


def _match_columns(header: Headings, choices: Choices) -> Headings:
    """Match a candidate heading row's columns: by choice, by known name, by wording, then by their cells."""
    chosen = choices.match_columns(header.sheet.name, header.written)
    sample = header.sheet.rows[header.below : header.below + SAMPLE_ROWS]
    cells = column_guessing.sample_transactions([[as_text(cell) for cell in row[:WIDEST]] for row in sample])
    names = {
        index: header.written.get(index, "")
        for index in range(max([*header.written, *cells], default=-1) + 1)
    }
    keys_by_wording = {
        index: column_guessing.read_wording(name) for index, name in names.items() if index not in chosen
    }
    # Without its brackets, 交易金额(收入) would pass for the amount of every line.
    sided = {
        index
        for index, key in keys_by_wording.items()
        if key in ("out", "in") and normalize_heading(names[index]) in COLUMNS["amount"]
    }
    positions, texts = _map_known_columns(
        ["" if index in chosen or index in sided else name for index, name in names.items()], {}
    )
    positions |= {f"text:{index}": index for index in texts}
    positions |= {f"text:{index}" if key == "text" else key: index for index, key in chosen.items() if key}
    named_keys = set(positions)
    free = {
        index
        for index in keys_by_wording
        if index not in positions.values() and normalize_heading(names[index]) not in NUMBERED
    }
    rivals = _add_columns_by_wording(
        header, positions, {index: keys_by_wording[index] for index in sorted(free) if keys_by_wording[index]}
    )
    unknown = {
        index
        for index in free - set(positions.values())
        if index in sided or normalize_heading(names[index]) not in _KNOWN_HEADINGS
    }
    positions |= column_guessing.guess_from_cells(positions, unknown, cells)
    bare = [index for index in keys_by_wording if normalize_heading(names[index]) == "账号"]  # zh only
    if bare == [positions.get("number")] and _has_counterparty_column(
        {key: index for key, index in positions.items() if key != "number"}
    ):
        positions["own"] = positions.pop("number")
        positions |= {key: index for index, key in keys_by_wording.items() if key == "number"}
    return replace(
        header,
        places=positions,
        written={index: f"@{letter(index)}" for index in positions.values()} | dict(header.written),
        chosen=chosen,
        twice=tuple(
            (index, positions[key]) for index, key in chosen.items() if positions.get(key, index) != index
        ),
        guessed=tuple(positions.keys() - named_keys),
        doubts={
            index: key
            for index, key in rivals.items()
            if key not in positions and not column_guessing.has_amounts(positions)
        },
        choices=choices,
    )


def _add_columns_by_wording(
    header: Headings, positions: dict[str, int], keys_by_wording: Mapping[int, str]
) -> dict[int, str]:
    """Add to `positions` the columns that their wording identifies; return the money columns that rival each other."""
    rivals: dict[int, str] = {}
    for key in [key for key in dict.fromkeys(keys_by_wording.values()) if key not in positions]:
        fits = [index for index in keys_by_wording if keys_by_wording[index] == key]
        if key == "text":
            positions |= {f"text:{index}": index for index in fits}
            continue
        if len(fits) > 1:  # banks export empty and duplicate columns; every row counts in telling them apart
            rows = header.sheet.rows[header.below :]
            contents = {
                tuple(as_text(row[index]).lstrip("-0.") if index < len(row) else "" for row in rows): index
                for index in fits[::-1]
            }
            fits = sorted(index for values, index in contents.items() if any(values)) or fits[:1]
        if len(fits) == 1 or key not in column_guessing.MONEY:
            positions[key] = fits[0]
        else:
            rivals |= dict.fromkeys(fits, key)
    return rivals


def _extract_table(header: Headings, other_sheets: Sequence[Sheet]) -> StatementTable:
    """Return the table below located headings. Raises `Refused` if it is not in yuan or has too many rows."""
    sheet = header.sheet
    for _, position in header.twice:
        raise Refused(TWICE, heading=header.written[position])
    for position in (header.places[key] for key in column_guessing.MONEY if key in header.places):
        in_yuan = all(is_in_yuan(sheet, row, position) for row in range(header.first, header.below))
        require(in_yuan, TEN_THOUSANDS, heading=header.written[position])
    count = sum(1 for row in sheet.rows[header.below :] if any(row))
    require(count <= MOST, TOO_MANY_ROWS, rows=count, most=MOST)
    units = header.below < len(sheet.rows) and is_units(sheet.rows[header.below])
    rows, notes = _apply_choices(header, [*_iter_nonempty_rows(sheet, header.below + units)])
    heading = [str(cell) for cell in sheet.rows[header.first]]
    titles = [
        *(row for other in other_sheets for row in other.rows[:HEADED_WITHIN]),
        *sheet.rows[: header.first],
    ]
    positions = {key: position for key, position in header.places.items() if ":" not in key}
    texts = sorted(position for key, position in header.places.items() if ":" in key)
    user_mapping = {normalize_heading(name): key for name, key in header.choices.items()}
    former = [
        _map_known_columns(heading, overrides) for overrides in ([{}, user_mapping] if user_mapping else [{}])
    ]
    if "name" in header.guessed and "账" in normalize_heading(header.written[positions["name"]]):  # zh only
        # Release 1.1.0 took 对方账户名 for a combined column.
        former.append(({"other" if key == "name" else key: index for key, index in positions.items()}, texts))
    return StatementTable(
        "\t".join(as_text(cell) for row in titles for cell in row),
        rows,
        positions,
        texts,
        0 if sheet.typed else len(heading),
        normalize_heading(header.written[positions["on"]]),
        _list_unknown_headings(
            header, {position for _, row in rows for position, cell in enumerate(row) if cell.strip("-")}
        ),
        any(_OR_PAYER.search(cell) for cell in heading),
        header.layouts,
        [*list_mapping_notes(header.layouts, STATEMENT), *notes],
        [mapping for mapping in former if mapping != (positions, texts) or "other" in positions],
    )


def _apply_choices(
    header: Headings, rows: list[tuple[int, list[str]]]
) -> tuple[list[tuple[int, list[str]]], list[Note]]:
    """Leave out rows and replace values as the user chose.

    Return the rows with notes on the choices. Hidden rows are read: hiding undoes no transaction.
    """
    skipped = header.choices.list_skipped(header.sheet)
    rows = [(number, row) for number, row in rows if number - 1 not in skipped]
    hidden = [
        number for number, _ in rows if number - 1 in header.sheet.hidden or number - 1 in header.sheet.struck
    ]
    noted = ((SKIPPED, sorted(index + 1 for index in skipped)), (READ_ANYWAY, hidden))
    notes = [Note(why, {"rows": format_rows(numbers)}) for why, numbers in noted if numbers]
    for key in sorted(header.choices.meanings.keys() & header.places.keys()):
        position = header.places[key]
        meanings = header.choices.meanings[key]
        used = {}
        for _, row in rows:
            if position < len(row) and (typed := row[position]) in meanings:
                row[position] = used[typed] = meanings[typed]
        notes += [
            Note(REPLACED, {"column": header.written[position], "typed": old, "meant": new})
            for old, new in used.items()
        ]
    return rows, notes


def _iter_nonempty_rows(sheet: Sheet, start: int) -> Iterator[tuple[int, list[str]]]:
    """Yield (1-based row number, cell texts) for the non-empty rows from index `start`."""
    for number, row in enumerate(sheet.rows[start:], start + 1):
        cells = [as_text(cell) for cell in row]
        if any(cells):
            yield number, cells


def as_text(cell: Value) -> str:
    """Return a cell as text, without the ``'`` or ``="..."`` that banks wrap around numbers."""
    if isinstance(cell, float):
        # Spreadsheets lose digits beyond 15; scientific notation makes the loss detectable.
        return f"{cell:.5E}" if abs(cell) >= 1e15 else f"{cell:.6f}".rstrip("0").rstrip(".")
    if isinstance(cell, date):
        return cell.isoformat()[:10]
    typed = text.clean_line(str(cell)).lstrip("'")
    quoted = re.fullmatch(r'="?([^"]*)"?', typed) if typed.startswith("=") else None
    return quoted[1] if quoted else typed


def _map_known_columns(
    heading: Sequence[str], user_mapping: Mapping[str, str]
) -> tuple[dict[str, int], list[int]]:
    """Return (index by column key, memo column indexes); `user_mapping` takes priority."""
    normalised = [normalize_heading(cell) for cell in heading]
    chosen = {user_mapping[name]: index for index, name in enumerate(normalised) if user_mapping.get(name)}
    expanded = [normalize_heading(_OR_PAYER.sub(r"\1", cell)) for cell in heading]
    free = [
        "" if name in user_mapping else expanded_name
        for name, expanded_name in zip(normalised, expanded, strict=True)
    ]
    positions = {}
    for column, names in COLUMNS.items():
        index = chosen.get(column, next((free.index(name) for name in names if name in free), None))
        if index is not None:
            positions[column] = index
    if (
        "own" in positions and free[positions["own"]] == "账号" and not _has_counterparty_column(positions)
    ):  # zh only
        positions["number"] = positions.pop("own")  # with no other counterparty column, this must be theirs
    memo_headings = {name for name, key in user_mapping.items() if key == "text"} | {
        *TEXTS
    } - user_mapping.keys()
    return positions, [index for index, name in enumerate(normalised) if name in memo_headings]


def _has_counterparty_column(positions: Mapping[str, int]) -> bool:
    return any(column in positions for column in ("name", "number", "other", "payee", "payer"))
