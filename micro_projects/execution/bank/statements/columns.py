"""Locating the heading row and columns in a bank statement table.

Covers the corporate online-banking exports of the five large banks, CMB, CMBC, Ping An and CIB.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.kernel import text
from micro_projects.kernel.refusal import N_, Refusal, Refused, require
from micro_projects.tables import Column, Table, Workbook, kinds
from micro_projects.tables.columns import normalize_heading
from micro_projects.tables.headings import NUMBERED, SEVERAL_SHEETS, is_in_yuan, is_units
from micro_projects.tables.reading import TOO_MANY_ROWS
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
"""The headings that banks use for each column, most reliable first, ignoring brackets, spaces and slashes."""
_CALLED = """
on:交易日期 out:借方金额（支出） in:贷方金额（收入） amount:金额（收入和支出在一列） way:借贷标志 balance:余额
name:对方户名 number:对方账号 other:对方户名和账号 payer:付款人户名 payer_number:付款人账号
payee:收款人户名 payee_number:收款人账号 text:摘要、用途 serial:流水号 currency:币种 own:本方账号
"""  # zh only
STATEMENT = Table(
    tuple(Column(key, name, kinds.TEXT) for key, name in (one.split(":") for one in _CALLED.split()))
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
    N_("请在网银里下载“账户明细”或“对账单”，直接上传下载的文件。"),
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


def find(book: Workbook, told: Mapping[str, str] | None = None) -> Found:
    """Locate the statement table in a workbook. Raises `Refused` if there is none or more than one.

    `told` maps headings by hand to `STATEMENT` keys; an empty key ignores the column.
    """
    said = {normalize_heading(heading): key for heading, key in (told or {}).items()}
    closest: list[str] = []
    for sheets in book.ways():
        found = [(sheet, one) for sheet in sheets if (one := _on(sheet, said))]
        if len(found) > 1:
            found = [pair for pair in found if pair[1].rows] or found[:1]
        require(len(found) <= 1, SEVERAL_SHEETS, sheets="、".join(sheet.name for sheet, _ in found))
        if found:
            return found[0][1]
        closest = closest or next(filter(None, (_closest(sheet, said) for sheet in sheets)), [])
    raise Refused(NO_HEADINGS, headings=closest)


def _closest(sheet: Sheet, said: Mapping[str, str]) -> list[str]:
    """Return the unrecognised headings of the bank statement row that most resembles a heading row, for the user to
    map; `said` holds earlier manual mappings.
    """
    known, best = 1, []
    for row in sheet.rows[:HEADED_WITHIN]:
        heading = [str(cell) for cell in row]
        places, texts = _places(heading, said)
        if len(places) + len(texts) > known:
            known, best = len(places) + len(texts), _unknown(heading, {*places.values(), *texts}, said)
    return best


def _unknown(heading: Sequence[str], known: Collection[int], said: Mapping[str, str]) -> list[str]:
    """Return the headings that are not at a `known` position, mapped by hand in `said` or otherwise recognised."""
    others = (text.clean_line(cell) for at, cell in enumerate(heading) if at not in known)
    return [
        name
        for name in others
        if normalize_heading(name) and normalize_heading(name) not in {*said, *NUMBERED, *_KNOWN}
    ]


def _on(sheet: Sheet, said: Mapping[str, str]) -> Found | None:
    """Return the statement table on this sheet, or None if no row has date and amount headings.

    Raises `Refused` if amounts are not in yuan or there are too many rows.
    """
    for at, heading in enumerate(sheet.rows[:HEADED_WITHIN]):
        places, texts = _places([str(cell) for cell in heading], said)
        if "on" not in places or not ({"out", "in"} <= places.keys() or "amount" in places):
            continue
        for place in (places[key] for key in ("out", "in", "amount", "balance") if key in places):
            require(is_in_yuan(sheet, at, place), TEN_THOUSANDS, heading=heading[place])
        units = at + 1 < len(sheet.rows) and is_units(sheet.rows[at + 1])
        above = "\t".join(as_text(cell) for row in sheet.rows[:at] for cell in row)
        count = sum(1 for row in sheet.rows[at + 1 :] if any(row))
        require(count <= MOST, TOO_MANY_ROWS, rows=count, most=MOST)
        lengths = {len(row) for row in sheet.rows[at + 1 :] if any(row)}
        split = not sheet.typed and len(lengths) <= 1 < len(sheet.rows) - at - 1
        width = (
            0 if sheet.typed or (split and _ends_empty(sheet.rows[at + 1 :], len(heading))) else len(heading)
        )
        rows = [*_filled(sheet, at + 2 if units else at + 1)]
        filled = {place for _, row in rows for place, cell in enumerate(row) if cell}
        known = {*places.values(), *texts, *(set(range(len(heading))) - filled)}
        unread = _unknown([str(cell) for cell in heading], known, said)
        either_side = any(_OR_PAYER.search(str(cell)) for cell in heading)
        return Found(
            above, rows, places, texts, width, normalize_heading(heading[places["on"]]), unread, either_side
        )
    return None


def _ends_empty(rows: Sequence[Sequence[Value]], width: int) -> bool:
    """Return whether every row is empty beyond the first `width` cells."""
    return not any(any(row[width:]) for row in rows)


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
