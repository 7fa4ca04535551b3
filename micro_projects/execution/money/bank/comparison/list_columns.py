"""What the columns of a payment list are taken for. Where several could hold the amount paid, the auditor chooses."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date

from micro_projects.execution.money.bank.comparison.line_rules import CREDIT, DEBIT, IN, OUT
from micro_projects.execution.money.bank.statements import column_guessing, csv, labels
from micro_projects.execution.money.bank.statements.columns import COLUMNS, MOST, TEXTS, as_text
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.tables import Choices, Column, Kind, Sheet, Table, cell_types, headings
from micro_projects.tables.choices import letter
from micro_projects.tables.columns import CellError, ColumnFormat, fold_heading, normalize_heading
from micro_projects.tables.guessing import SAMPLE_ROWS, WIDEST
from micro_projects.tables.headings import Headings
from micro_projects.tables.row_kinds import sort_rows
from micro_projects.tables.workbook import Value

NOT_NUMBER = N_("“%(column)s”中的“%(typed)s”不是有效的年、月或日。")
MONEY = ("out", "in", "debit", "credit", "amount")

_MONTH_AND_DAY = re.compile(r"(\d{1,2})月(\d{1,2})[日号]?")  # zh only
_THOUSANDS_POINT = re.compile(r"-?[1-9]\d{0,2}\.\d{3}")
"""9.100 may be 9,100 from a spreadsheet in another language."""
_MARKS = {
    OUT: "支出 支 付 出 付款 支付 转出 汇出 付出 支取 取出 取款 出账 减少 往账 -",  # zh only
    IN: "收入 收 入 进 收款 转入 汇入 存入 存款 入账 进账 增加 来账 +",  # zh only
    DEBIT: "借方 借 借记 D DR debit",  # zh only
    CREDIT: "贷方 贷 贷记 C CR credit",  # zh only
}
_WORDING = {
    "on": "(?:实际)?(?:支付|付款|拨[付款]|清算|到账)(?:日期?|时间)",  # zh only
    "status": ".*(?:状态|status)|是否已?(?:支付|付款?|拨付|到账|成功|有效)|.{0,2}作废.{0,2}"  # zh only
    "|(?:支付|付款|拨付|处理|交易)(?:结果|情况|标[志记])",  # zh only
    "out": "(?:本[次期笔]|实际?)*(?:支付|付款?|拨付|支出|报销)(?:金额|额|数|款)?",  # zh only
}
_OTHER_SUM = re.compile(
    "合同|预算|累计|申请|应付|发票|税[额金]|剩余|未付|结算|审定|质保|比例|批复|指标|手续费|大写|号|日期"  # zh only
)
_LIKE_SUM = re.compile("[额款费支付元价]|合计|amount|paid")  # zh only
_PLAIN_DIRECTION = re.compile("[收支付存]|转[入出]")  # zh only
_DOUBLE_ENTRY = {"debit": re.compile("借|debit"), "credit": re.compile("贷|credit")}  # zh only


def _read_day(value: Value, column_format: ColumnFormat) -> date | tuple[int, int] | None:
    """A day that is written without its year gives its month and day."""
    if isinstance(value, date):
        return value if type(value) is date else date(value.year, value.month, value.day)
    typed = cell_types.compact(as_text(value))
    if cell_types.says_none(typed):
        return None
    if short := _MONTH_AND_DAY.fullmatch(typed):
        return int(short[1]), int(short[2])
    day: date = csv.match_day(as_text(value)) or cell_types.DAY.read(value, column_format)
    return day


def _read_number(typed: str) -> int:
    if not (
        number := re.fullmatch("([0-9]{1,4})(?:年度?|月份?|[日号])?", cell_types.compact(typed))
    ):  # zh only
        raise CellError(NOT_NUMBER, typed)
    return int(number[1])


def _read_amount(value: Value, column_format: ColumnFormat) -> Money | None:
    cell = csv.normalise_sign(as_text(value)) if isinstance(value, str) else value
    if (
        isinstance(cell, str) and _THOUSANDS_POINT.fullmatch(cell) and "万" not in column_format.heading
    ):  # zh only
        raise CellError(cell_types.NOT_AMOUNT, cell)
    return cell_types.money(cell, column_format.heading) if cell != "" else None


def read_any_amount(value: Value, column_format: ColumnFormat) -> Money | None:
    """Return None for a cell that is no amount, such as 平 among balances, which are only evidence."""
    try:
        return _read_amount(value, column_format)
    except CellError:
        return None


def _read_currency(typed: str) -> str:
    if not labels.is_yuan(typed):
        raise CellError(csv.NOT_YUAN, typed)
    return typed


_AMOUNT = Kind(_read_amount, None, merges=False)
_NUMBER = cell_types.make_validated_type(_read_number, None)
# Corrections to `cell_types.TEXT` would be remembered, and the list may name anybody.
_WORDS = Kind(lambda value, _: as_text(value))
_WAY = cell_types.choice({word: side for side, words in _MARKS.items() for word in words.split()})


def _read_way(value: Value, column_format: ColumnFormat) -> object:
    return _WAY.read(normalize_heading(value) or value, column_format)


PAYMENT_LIST = Table(
    (
        Column(
            "on",
            "支付日期",
            Kind(_read_day, None, looks=cell_types.DAY.looks),
            ("付款日期", "拨付日期", "支出日期", "支付时间", "付款时间", "拨付时间", *COLUMNS["on"], "时间"),
        ),
        Column("out", "支出金额", _AMOUNT, "支付金额 付款金额 拨付金额 实付金额 支出"),
        Column("in", "收入金额", _AMOUNT, "收入"),
        Column("debit", "借方金额", _AMOUNT, "借方 借方发生额 借"),
        Column("credit", "贷方金额", _AMOUNT, "贷方 贷方发生额 贷"),
        Column("amount", "金额（收入和支出在一列）", _AMOUNT, tuple(COLUMNS["amount"])),
        Column("way", "收支方向", replace(_WAY, read=_read_way), (*COLUMNS["way"], "收支类型", "收支类别")),
        Column("balance", "余额", Kind(read_any_amount, None, merges=False), tuple(COLUMNS["balance"])),
        Column(
            "name",
            "收款方",
            _WORDS,
            (
                *(*COLUMNS["name"], *COLUMNS["payee"], "收款单位", "收款人", *COLUMNS["other"]),
                *"供应商 承接单位 施工单位 往来单位 支付对象 领款人".split(),
            ),
        ),
        Column("payer", "付款方", _WORDS, (*COLUMNS["payer"], "付款人", "付款单位")),
        Column("text", "摘要、用途", _WORDS, (*TEXTS, "项目名称", "项目", "事项", "内容")),
        Column(
            "status",
            "支付状态",
            sort_rows(
                "已支付 已付 已付款 已拨付 已清算 已到账 已入账 已记账 支付成功 交易成功 成功 正常 已完成 paid",
                "已作废 作废 已撤销 已取消 已驳回 支付失败 交易失败 失败 "
                "未支付 未付 未付款 待支付 待付款 void cancelled",
                asks_blank=True,
            ),
            "付款状态 拨付状态 交易状态",
        ),
        # One office pays for many communities, and may send them all the same list.
        Column(
            "area", "社区", sort_rows("", "", asks_blank=True), "所属社区 社区名称 村 村名 村居 村社区 行政村"
        ),
        Column("year", "年", _NUMBER),
        Column("month", "月", _NUMBER, "月份"),
        Column("day", "日", _NUMBER),
        Column(
            "currency", "币种", cell_types.make_validated_type(_read_currency), tuple(COLUMNS["currency"])
        ),
    ),
    most=MOST,
)  # zh only


def locate(sheet: Sheet, choices: Choices) -> Headings:
    """Return the sheet's heading row and columns. Each memo column has a key of its own, such as ``text:3``."""
    found = headings.locate(sheet, PAYMENT_LIST, choices)
    chosen = {f"text:{at}" if key == "text" else key: at for at, key in found.chosen.items() if key}
    free = {at: heading for at, heading in found.written.items() if at not in found.chosen}
    keys = {at: _read_heading(heading) for at, heading in free.items()}
    places = {
        key: at for key, at in found.places.items() if keys.get(at) == key and key not in (*MONEY, "text")
    }
    for at, key in keys.items():
        if key in PAYMENT_LIST.by_key and key not in MONEY:
            places.setdefault(f"text:{at}" if key == "text" else key, at)
    guessed = {
        key: at for key, at in found.places.items() if keys.get(at) == "" and key not in (*MONEY, "text")
    }
    amounts, doubts = _choose_amounts(found, keys, chosen)
    places = guessed | places | amounts | chosen
    rows = sheet.rows[found.below : found.below + SAMPLE_ROWS]
    cells = column_guessing.sample_transactions([[as_text(cell) for cell in row[:WIDEST]] for row in rows])
    unknown = {at for at in cells if at not in (*places.values(), *found.chosen) and not keys.get(at)}
    proven = _read_from_cells(places, {*unknown, *doubts}, cells)
    doubts = doubts if proven.keys().isdisjoint((*MONEY, "balance")) else {}
    places = _drop_unused(places | proven, cells, chosen)
    known = {key for key, at in places.items() if normalize_heading(free.get(at)) in PAYMENT_LIST.names}
    return replace(
        found,
        places=places,
        written={at: f"@{letter(at)}" for at in places.values()} | dict(found.written),
        guessed=tuple(places.keys() - known - chosen.keys()),
        doubts=doubts,
        twice=tuple((at, chosen[key]) for at, key in found.chosen.items() if chosen.get(key, at) != at),
    )


def is_complete(found: Headings) -> bool:
    """Return whether the columns give each line's day and amount, or will once the doubts are settled."""
    keys = {*found.places, *found.doubts.values()}
    return ("on" in keys or {"month", "day"} <= keys) and not keys.isdisjoint(set(MONEY) - {"in"})


def _read_heading(heading: str) -> str:
    """Return the key that a heading's words imply, brackets included; "" if there is none."""
    folded = fold_heading(heading)
    name = normalize_heading(heading)
    worded = column_guessing.read_wording(heading)
    key = (
        (worded if worded in ("out", "in") else "")
        or PAYMENT_LIST.names.get(name, ("", 0))[0]
        or next((key for key, pattern in _WORDING.items() if re.fullmatch(pattern, name)), "")
        or {"payee": "name", "other": "name"}.get(worded, worded)
    )
    if key in MONEY and _OTHER_SUM.search(folded):
        return ""
    # A bank pays on the debit side and the office's own cash book on the credit side.
    if key in MONEY and not _PLAIN_DIRECTION.search(folded):
        return next((side for side, pattern in _DOUBLE_ENTRY.items() if pattern.search(folded)), key)
    return key


def _read_from_cells(
    places: Mapping[str, int], free: set[int], cells: column_guessing.Cells
) -> dict[str, int]:
    """Return the further columns that a bank statement's cells and running balance identify."""
    as_bank = {"debit": "out", "credit": "in"} if {"debit", "credit"} & places.keys() else {}
    as_list = {bank_key: key for key, bank_key in as_bank.items()}
    known = {as_bank.get(key, key): at for key, at in places.items()}
    return {
        as_list.get(key, key): at for key, at in column_guessing.guess_from_cells(known, free, cells).items()
    }


def _choose_amounts(
    found: Headings, keys: Mapping[int, str], chosen: Mapping[str, int]
) -> tuple[dict[str, int], dict[int, str]]:
    """Return the columns of amounts that nothing rivals, and the possible keys of the others."""
    columns = {key: [at for at in keys if keys[at] == key and key not in chosen] for key in MONEY}
    paid, sides = [*columns["out"], *columns["amount"]], [*columns["debit"], *columns["credit"]]
    groups = {"in": columns["in"]}
    if "out" in chosen or "amount" in chosen:
        pass
    elif "debit" in chosen or "credit" in chosen or (sides and not columns["out"]):
        groups |= {"debit": columns["debit"], "credit": columns["credit"]}
    elif columns["out"] and (columns["in"] or (columns["credit"] and not columns["debit"])):
        groups |= {"out": columns["out"], "in": columns["in"] or columns["credit"]}
    else:
        groups["out"] = paid + [at for at in keys if not keys[at] and _is_like_sum(found, at)]
    places: dict[str, int] = {}
    doubts: dict[int, str] = {}
    for key, group in groups.items():
        distinct = _list_distinct(found, group) if len(group) > 1 else group
        if len(distinct) == 1 and keys[distinct[0]]:
            places["amount" if keys[distinct[0]] == "amount" else key] = distinct[0]
        else:
            doubts |= dict.fromkeys(distinct, key)
    return places, doubts


def _is_like_sum(found: Headings, at: int) -> bool:
    heading = fold_heading(found.written[at])
    if not _LIKE_SUM.search(heading) or _OTHER_SUM.search(heading):
        return False
    rows = found.sheet.rows[found.below : found.below + SAMPLE_ROWS]
    return any(read_any_amount(row[at], ColumnFormat("")) for row in rows if at < len(row))


def _list_distinct(found: Headings, group: Sequence[int]) -> list[int]:
    """Leave out the empty columns and the copies, which many exports have."""
    rows = found.sheet.rows[found.below :]
    contents = {
        tuple(as_text(row[at]).lstrip("-0.") if at < len(row) else "" for row in rows): at
        for at in group[::-1]
    }
    return sorted(at for cells, at in contents.items() if any(cells)) or [group[0]]


def _drop_unused(
    places: Mapping[str, int], cells: column_guessing.Cells, chosen: Mapping[str, int]
) -> dict[str, int]:
    """Drop the columns that others make needless, such as the month beside a full date."""
    unused = {"month", "day"} if "on" in places else set()
    money = [places[key] for key in MONEY if key in places]
    is_signed = any(cell.startswith(("-", "+")) for at in money for cell in cells.get(at, ()))
    marks = " ".join(_MARKS.values()).casefold().split()
    has_marks = all(cell.casefold() in marks for cell in cells.get(places.get("way", -1), ()))
    # Beside two columns of amounts it is the balance's side; beside signed amounts, a type of business.
    if len(money) > 1 or (is_signed and not has_marks and "way" not in chosen):
        unused.add("way")
    return {key: at for key, at in places.items() if key not in unused}
