"""Locating the heading row and columns in a bank statement table.

Covers the corporate online-banking exports of the five large banks, CMB, CMBC, Ping An and CIB by name, and
others through `guessing`.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date

from micro_projects.execution.bank.statements import guessing
from micro_projects.kernel import text
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import Choices, Column, Layout, Note, Table, Workbook, headings, kinds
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
_CALLED = """
on:交易日期 out:借方金额（支出） in:贷方金额（收入） amount:金额（收入和支出在一列） way:借贷标志 balance:余额
name:对方户名 number:对方账号 other:对方户名和账号 payer:付款人户名 payer_number:付款人账号
payee:收款人户名 payee_number:收款人账号 text:摘要、用途 serial:流水号 currency:币种 own:本方账号
"""  # zh only
_RAW = kinds.checked(str)
"""Unlike `kinds.TEXT`, corrections to such cells are not remembered."""
STATEMENT = Table(
    tuple(
        Column(key, name, kinds.TEXT if key == "way" else _RAW)
        for key, name in (one.split(":") for one in _CALLED.split())
    )
)
"""The columns to which a user can map a heading by hand."""
_WORDS = "摘要 用途 附言 备注 交易用途 交易摘要 业务摘要 客户摘要 交易附言 其它摘要 摘要说明"  # zh only
TEXTS = _WORDS.split()
SAMPLE = "交易日期,借方金额,贷方金额,余额,对方户名,对方账号,摘要,流水号\r\n"  # zh only
"""A blank CSV template for copying a statement from paper."""
_KNOWN = {*TEXTS, *(name for names in COLUMNS.values() for name in names)}
_OR_PAYER = re.compile("(?<=收)[(（](付)[)）](?=方)")  # zh only
HEADED_WITHIN = 40
"""The number of leading rows searched for headings."""
MOST = 50_000
"""The maximum number of lines in a file."""

NO_HEADINGS = Refusal(
    "no_statement_headings",
    N_("文件里找不到对账单的列名：至少要有交易日期，以及借方、贷方金额（或收入、支出）。"),
    N_("请说明哪一列是什么，或者在网银里下载“账户明细”，直接上传下载的文件。"),
    422,
)
TEN_THOUSANDS = Refusal(
    "statement_in_ten_thousands",
    N_("“%(heading)s”的单位不是元，没有导入。"),
    N_("请在网银里下载以元为单位的账户明细。"),
    422,
)


@dataclass(frozen=True, slots=True)
class Found:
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


def find(book: Workbook, told: Mapping[str, str] | None = None) -> Found:
    """Locate the statement table in a workbook. Raises `Refused` if there is none or more than one.

    `told` holds the user's choices, with `STATEMENT` keys.
    """
    closest: list[Headings] = []
    for sheets in book.ways():
        choices = Choices.of(told).recall(sheets)
        located = [_locate(sheet, choices) for sheet in headings.select_sheets(sheets, choices)]
        whole = [at for at in located if _is_complete(at.places) or at.doubts]
        if len(whole) > 1:
            whole = [at for at in whole if any(map(any, at.sheet.rows[at.below :]))] or whole[:1]
        best = max(whole or located, key=lambda at: len(at.places))
        best = replace(
            best,
            layouts=tuple(
                replace(one, has_hidden_rows=False) for one in headings.describe_sheets(sheets, best)
            ),
        )
        if len(whole) > 1:
            raise headings.refuse_several([at.sheet for at in whole], best.layouts)
        if whole:
            headings.require_no_doubts(best, STATEMENT)
            # An HTML export puts the account in a table of its own.
            beside = [sheet for sheet in sheets if sheet is not best.sheet and not sheet.typed]
            with headings.offer_layouts(best.layouts):
                return _extract(best, beside)
        closest.append(best)
    best = max(closest, key=lambda at: len(at.places))
    raise Refused(NO_HEADINGS, headings=_list_unknown(best, best.written), layouts=best.layouts)


def _is_complete(places: Mapping[str, int]) -> bool:
    """Return whether the columns give each line's date and amount."""
    return "on" in places and guessing.has_amounts(places)


def _list_unknown(at: Headings, among: Collection[int]) -> list[str]:
    """Return the headings, of the columns `among`, that are neither read, ignored by hand nor otherwise known."""
    settled = {*at.places.values(), *at.chosen}
    names = (name for place, name in at.written.items() if place in among and place not in settled)
    return [name for name in names if normalize_heading(name) not in {"", *NUMBERED, *_KNOWN}]


def _locate(sheet: Sheet, choices: Choices) -> Headings:
    """Return the sheet's likeliest heading row with its columns."""
    candidates = headings.list_candidates(sheet, Table(()), choices)
    if choices.get_heading_row(sheet) is None:
        rows = (at for at in sheet.top_rows if "on" in _places([str(cell) for cell in sheet.rows[at]], {})[0])
        candidates += [
            Headings(
                sheet,
                at,
                at + 1,
                {},
                {n: as_text(cell) for n, cell in enumerate(sheet.rows[at]) if cell != ""},
            )
            for at in rows
        ]
    matched = (_match(at, choices) for at in candidates)
    return max(matched, key=lambda at: (_is_complete(at.places), 2 * len(at.places) - len(at.guessed)))


def _match(at: Headings, choices: Choices) -> Headings:
    """Match a candidate heading row's columns: by choice, by known name, by wording, then by their cells."""
    chosen = choices.match_columns(at.sheet.name, at.written)
    sample = at.sheet.rows[at.below : at.below + SAMPLE_ROWS]
    cells = guessing.sample_transactions([[as_text(cell) for cell in row[:WIDEST]] for row in sample])
    names = {n: at.written.get(n, "") for n in range(max([*at.written, *cells], default=-1) + 1)}
    worded = {n: guessing.read_wording(name) for n, name in names.items() if n not in chosen}
    # Without its brackets, 交易金额(收入) would pass for the amount of every line.
    sided = {
        n
        for n, key in worded.items()
        if key in ("out", "in") and normalize_heading(names[n]) in COLUMNS["amount"]
    }
    places, texts = _places(["" if n in chosen or n in sided else name for n, name in names.items()], {})
    places |= {f"text:{n}": n for n in texts}
    places |= {f"text:{n}" if key == "text" else key: n for n, key in chosen.items() if key}
    named = set(places)
    free = {n for n in worded if n not in places.values() and normalize_heading(names[n]) not in NUMBERED}
    rivals = _add_worded(at, places, {n: worded[n] for n in sorted(free) if worded[n]})
    unknown = {
        n for n in free - set(places.values()) if n in sided or normalize_heading(names[n]) not in _KNOWN
    }
    places |= guessing.guess_from_cells(places, unknown, cells)
    bare = [n for n in worded if normalize_heading(names[n]) == "账号"]  # zh only
    if bare == [places.get("number")] and _names_other(
        {key: n for key, n in places.items() if key != "number"}
    ):
        places["own"] = places.pop("number")
        places |= {key: n for n, key in worded.items() if key == "number"}
    return replace(
        at,
        places=places,
        written={n: f"@{letter(n)}" for n in places.values()} | dict(at.written),
        chosen=chosen,
        twice=tuple((n, places[key]) for n, key in chosen.items() if places.get(key, n) != n),
        guessed=tuple(places.keys() - named),
        doubts={
            n: key for n, key in rivals.items() if key not in places and not guessing.has_amounts(places)
        },
        choices=choices,
    )


def _add_worded(at: Headings, places: dict[str, int], worded: Mapping[int, str]) -> dict[int, str]:
    """Add to `places` the columns that their wording identifies; return the money columns that rival each other."""
    rivals: dict[int, str] = {}
    for key in [key for key in dict.fromkeys(worded.values()) if key not in places]:
        fits = [n for n in worded if worded[n] == key]
        if key == "text":
            places |= {f"text:{n}": n for n in fits}
            continue
        if len(fits) > 1:  # banks export empty and duplicate columns; every row counts in telling them apart
            rows = at.sheet.rows[at.below :]
            contents = {
                tuple(as_text(row[n]).lstrip("-0.") if n < len(row) else "" for row in rows): n
                for n in fits[::-1]
            }
            fits = sorted(n for values, n in contents.items() if any(values)) or fits[:1]
        if len(fits) == 1 or key not in guessing.MONEY:
            places[key] = fits[0]
        else:
            rivals |= dict.fromkeys(fits, key)
    return rivals


def _extract(at: Headings, beside: Sequence[Sheet]) -> Found:
    """Return the table below located headings. Raises `Refused` if it is not in yuan or has too many rows."""
    sheet = at.sheet
    for _, place in at.twice:
        raise Refused(TWICE, heading=at.written[place])
    for place in (at.places[key] for key in guessing.MONEY if key in at.places):
        in_yuan = all(is_in_yuan(sheet, row, place) for row in range(at.first, at.below))
        require(in_yuan, TEN_THOUSANDS, heading=at.written[place])
    count = sum(1 for row in sheet.rows[at.below :] if any(row))
    require(count <= MOST, TOO_MANY_ROWS, rows=count, most=MOST)
    units = at.below < len(sheet.rows) and is_units(sheet.rows[at.below])
    rows, notes = _apply_choices(at, [*_filled(sheet, at.below + units)])
    heading = [str(cell) for cell in sheet.rows[at.first]]
    titles = [*(row for one in beside for row in one.rows[:HEADED_WITHIN]), *sheet.rows[: at.first]]
    places = {key: place for key, place in at.places.items() if ":" not in key}
    texts = sorted(place for key, place in at.places.items() if ":" in key)
    said = {normalize_heading(name): key for name, key in at.choices.items()}
    former = [_places(heading, told) for told in ([{}, said] if said else [{}])]
    return Found(
        "\t".join(as_text(cell) for row in titles for cell in row),
        rows,
        places,
        texts,
        0 if sheet.typed else len(heading),
        normalize_heading(at.written[places["on"]]),
        _list_unknown(at, {place for _, row in rows for place, cell in enumerate(row) if cell.strip("-")}),
        any(_OR_PAYER.search(cell) for cell in heading),
        at.layouts,
        [*list_mapping_notes(at.layouts, STATEMENT), *notes],
        [one for one in former if one != (places, texts) or "other" in places],
    )


def _apply_choices(
    at: Headings, rows: list[tuple[int, list[str]]]
) -> tuple[list[tuple[int, list[str]]], list[Note]]:
    """Leave out rows and replace values as the user chose; return the rows with notes on both.

    Hidden rows are read: hiding a transaction does not undo it.
    """
    skipped = at.choices.list_skipped(at.sheet)
    rows = [(number, row) for number, row in rows if number - 1 not in skipped]
    hidden = [number for number, _ in rows if number - 1 in at.sheet.hidden or number - 1 in at.sheet.struck]
    noted = ((SKIPPED, sorted(n + 1 for n in skipped)), (READ_ANYWAY, hidden))
    notes = [Note(why, {"rows": format_rows(numbers)}) for why, numbers in noted if numbers]
    for key in sorted(at.choices.meanings.keys() & at.places.keys()):
        place, meanings, used = at.places[key], at.choices.meanings[key], {}
        for _, row in rows:
            if place < len(row) and (typed := row[place]) in meanings:
                row[place] = used[typed] = meanings[typed]
        notes += [
            Note(REPLACED, {"column": at.written[place], "typed": old, "meant": new})
            for old, new in used.items()
        ]
    return rows, notes


def _filled(sheet: Sheet, start: int) -> Iterator[tuple[int, list[str]]]:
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
    quoted = re.fullmatch(r'="?([^"]*)"?', typed)
    return quoted[1] if quoted else typed


def _places(heading: Sequence[str], said: Mapping[str, str]) -> tuple[dict[str, int], list[int]]:
    """Return (column key -> index, indexes of memo columns) for a heading row.

    Manual mappings in `said` take priority.
    """
    named = [normalize_heading(cell) for cell in heading]
    own = {said[name]: at for at, name in enumerate(named) if said.get(name)}
    whole = [normalize_heading(_OR_PAYER.sub(r"\1", cell)) for cell in heading]
    free = ["" if name in said else called for name, called in zip(named, whole, strict=True)]
    places = {}
    for column, names in COLUMNS.items():
        at = own.get(column, next((free.index(name) for name in names if name in free), None))
        if at is not None:
            places[column] = at
    if "own" in places and free[places["own"]] == "账号" and not _names_other(places):  # zh only
        places["number"] = places.pop("own")  # with no other counterparty column, this must be theirs
    words = {name for name, key in said.items() if key == "text"} | {*TEXTS} - said.keys()
    return places, [at for at, name in enumerate(named) if name in words]


def _names_other(places: Mapping[str, int]) -> bool:
    """Return whether a bank statement's recognised columns (key -> index) include the counterparty's name or
    account number.
    """
    return any(column in places for column in ("name", "number", "other", "payee", "payer"))
