"""Recognise a statement's columns under unfamiliar headings: by their wording, their cells and the running balance."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from itertools import pairwise, permutations

from micro_projects.execution.money.bank.rules import codes_in
from micro_projects.tables import cell_types
from micro_projects.tables.columns import CellError, fold_heading

Cells = Mapping[int, Sequence[str]]
"""The first transactions' cells, by column index."""

_OUT = "支出|借方?|[转取付汇]出|支取|[取付]款|付方|出账|减少|debit|withdrawal|(?:paid|money)out"  # zh only
_IN = "收入|贷方?|[转存汇]入|[存收]款|收方|[入进]账|增加|credit|deposit|(?:paid|money)in"  # zh only
_AMOUNT = (
    "(?:交易|记账|本[次期笔]|发生|金额|额|数|人民币|[万千]?元|transaction|amount|amt|cny|rmb|s)*"  # zh only
)
_OTHER = "(?:交易)?(?:对方|对手方?|收付款?[方人]|往来|counterparty)"  # zh only
_NAME = "(?:(?:(?:银行)?账户|单位|客户)?(?:名称?|全称)|账号名|(?:账户)?(?:户名|姓名)|单位|(?:account)?name)"  # zh only
_NUMBER = "(?:银行)?(?:(?:账号|卡号|账户号?|账卡号)+|account(?:no|number)?)"  # zh only
_WORDING = {
    "on": "(?:交易|记账|入账|账务|会计|业务|发生)?(?:日期?|时间)+|(?:transaction|posting|booking)?date",  # zh only
    "out": f"(?:{_AMOUNT}(?:{_OUT}))+{_AMOUNT}",
    "in": f"(?:{_AMOUNT}(?:{_IN}))+{_AMOUNT}",
    "amount": "(?:交易|记账|收支|收入支出|变动)(?:金额|额|发生额)元?|(?:transaction)?amount",  # zh only
    "balance": "(?!.*(?:[期月]初|上|前|冻结)).{0,5}(?:余额|结[余存]|结[余存]金额)元?|.{0,8}balance",  # zh only
    # Before "other", which would split 账户名 (account name) into an account and a name.
    "name": f"{_OTHER}{_NAME}?",
    "other": f"{_OTHER}(?:{_NUMBER}[与及和]?{_NAME}|{_NAME}[与及和]?{_NUMBER})",  # zh only
    "number": _OTHER + _NUMBER,
    "payee": f"(?:收款(?:人|方|单位)?|payee|beneficiary){_NAME}?",  # zh only
    "payee_number": f"(?:收款(?:人|方|单位)?|payee|beneficiary){_NUMBER}",  # zh only
    "payer": f"(?:付款(?:人|方|单位)?|payer){_NAME}?",  # zh only
    "payer_number": f"(?:付款(?:人|方|单位)?|payer){_NUMBER}",  # zh only
    "currency": "(?:交易|记账|账户)?(?:币[种别]|货币)(?:名称|代码)?|currency|ccy",  # zh only
    "own": f"(?:本方|我方|本账户|企业|客户|交易){_NUMBER}",  # zh only
    "text": ".*(?:摘要|用途|附言|备注|留言|说明|事由|描述|注释|详情|remark|memo|description|narrative).*",  # zh only
}
_DAY = re.compile(r"20\d\d(?:[-/.年]\d{1,2}[-/.月]\d{1,2}|[01]\d[0-3]\d(?!\d))")  # zh only
_COMPANY_NAME = re.compile("(?:公司|中心|办事处|委员?会|商行|[局所厂店社部])$")  # zh only
_DIRECTION_MARKS = {-1: re.compile(f"{_OUT}|[支付出]|dr?"), 1: re.compile(f"{_IN}|[收入进]|cr?")}  # zh only
MONEY = ("out", "in", "amount", "balance")
MOST_NUMERIC = 8


def read_wording(heading: str) -> str:
    """Return the column key that a heading's words imply, brackets included; "" if there is none."""
    name = re.sub(r"[\W_]", "", fold_heading(heading[:60]))
    forms = (name, re.sub("[a-z]", "", name))
    return next(
        (key for form in forms for key, pattern in _WORDING.items() if re.fullmatch(pattern, form)), ""
    )


def sample_transactions(rows: Sequence[Sequence[str]]) -> Cells:
    """Return the cells of those rows that have a date, by column."""
    dated = [row for row in rows if any(map(_DAY.match, row)) and sum(map(bool, row)) > 1]
    width = max(map(len, dated), default=0)
    return {index: [row[index] if index < len(row) else "" for row in dated] for index in range(width)}


def has_amounts(places: Collection[str]) -> bool:
    """Return whether these column keys give each line's amount."""
    return "amount" in places or ("out" in places and "in" in places)


def guess_from_cells(places: Mapping[str, int], free: Collection[int], cells: Cells) -> dict[str, int]:
    """Return the further columns, among the `free` ones, that the cells identify beyond doubt."""
    filled = {index: values for index in free if (values := [cell for cell in cells.get(index, ()) if cell])}
    fits = {"on": [index for index, values in filled.items() if all(map(_DAY.match, values))]}
    if not {"out", "in"} <= places.keys():
        fits["way"] = [index for index, values in filled.items() if all(map(_read_sign, values))]
    if places.keys().isdisjoint(("name", "other", "payee", "payer")):
        # A single firm on every line may be the account's holder.
        fits["name"] = [
            index for index, values in filled.items() if len(set(filter(_COMPANY_NAME.search, values))) > 1
        ]
    guessed = {key: indexes[0] for key, indexes in fits.items() if len(indexes) == 1 and key not in places}
    guessed |= {f"text:{index}": index for index, values in filled.items() if any(map(codes_in, values))}
    known_columns = {**places, **guessed}
    if "on" in known_columns and not (has_amounts(known_columns) and "balance" in known_columns):
        proofs = list(_prove_by_balance(known_columns, set(free) - set(guessed.values()), cells))
        if len(proofs) == 1:
            guessed |= {key: index for key, index in proofs[0].items() if key not in places}
    return guessed


def _read_sign(mark: str) -> int:
    """Return -1 for a debit mark, 1 for a credit mark, else 0."""
    return next((sign for sign, pattern in _DIRECTION_MARKS.items() if pattern.fullmatch(mark.casefold())), 0)


def _prove_by_balance(
    known_columns: Mapping[str, int], free: set[int], cells: Cells
) -> Iterator[dict[str, int]]:
    """Yield each assignment of money columns under which every balance follows from the one before."""
    fixed = {key: known_columns[key] for key in MONEY if key in known_columns}
    fen = {
        index: values
        for index in (*fixed.values(), *sorted(free))
        if (values := _parse_fen(cells.get(index, ())))
    }
    days = [
        [int(part) for part in re.findall(r"\d{1,14}", cell)] for cell in cells.get(known_columns["on"], ())
    ]
    if len(days) < 2:
        return
    forwards = range(len(days))
    orders = [order for order in (forwards, forwards[::-1]) if days[order[0]] <= days[order[-1]]]
    marks = cells.get(known_columns.get("way", -1), [""] * len(days))
    for keys in (("balance", "amount"), ("balance", "out", "in")):
        for indexes in permutations(list(fen)[:MOST_NUMERIC], len(keys)):
            assignment = dict(zip(keys, indexes, strict=True))
            if not fixed.items() <= assignment.items():
                continue
            balance = fen[indexes[0]]
            first = fen[indexes[1]]
            last = fen[indexes[-1]]
            if "amount" in assignment:
                moves = [
                    _read_sign(mark) * abs(amount) or amount
                    for mark, amount in zip(marks, first, strict=True)
                ]
            else:
                moves = [0 if out and in_ else in_ - abs(out) for out, in_ in zip(first, last, strict=True)]
            if all(moves) and any(
                all(balance[before] + moves[index] == balance[index] for before, index in pairwise(order))
                for order in orders
            ):
                yield assignment


def _parse_fen(cells: Sequence[str]) -> list[int]:
    """Return a column's amounts in fen, or nothing if it has anything else or only zeros."""
    try:
        amounts = [amount.fen if cell and (amount := cell_types.money(cell)) else 0 for cell in cells]
    except CellError:
        return []
    return amounts if any(amounts) else []
