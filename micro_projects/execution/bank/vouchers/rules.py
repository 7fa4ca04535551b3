"""A payment in double entry, as offices keep their books since 2019 (政府会计制度): pure.

Each payment is booked twice: in the accounts proper (财务会计), which know what is owed, and in those of the budget
(预算会计), which know only what was spent. Debit and credit are equal in each.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.execution.budget.rules import Codes
from micro_projects.kernel.money import ZERO, Money
from micro_projects.tables.writing import Cell

ACCOUNTS, BUDGET = "财务会计", "预算会计"  # zh only
COST, BANK, KEPT = ("5001", "业务活动费用"), ("1002", "银行存款"), ("2307", "其他应付款")  # zh only
SPENT, LEFT = ("7101", "行政支出"), ("8001", "资金结存")  # zh only
_BOOKED = "凭证序号 日期 摘要 账套 科目编码 科目名称 借方金额 贷方金额"  # zh only
_CLASSED = "预算项目 支出功能分类 政府经济分类 部门经济分类 往来单位 单位代码 业务编号 发票号码"  # zh only
HEADINGS = (*_BOOKED.split(), *_CLASSED.split())


@dataclass(frozen=True, slots=True)
class Paid:
    """A payment as the ledger moved it; below zero where it was reversed, or an advance was paid back."""

    code: str
    """``FT-LH-2026-003-P2``, as the bank's order has it."""
    url: tuple[str, int]
    """Its project and number."""
    on: date
    text: str
    firm: str
    firm_code: str
    invoice: str
    paid: Money
    """What left the bank."""
    kept: Money
    """What went into the retention; below zero where it was paid out of it."""
    from_kept: bool
    """Whether it is the retention that was paid out."""
    codes: Codes | None
    cycle_id: int
    """Whose money it was."""
    is_payment: bool = True
    """Else a reversal, an advance paid back, or the counter-entry of that."""


@dataclass(frozen=True, slots=True)
class Line:
    """One line of a voucher."""

    book: str
    account: tuple[str, str]
    debit: Money = ZERO
    credit: Money = ZERO
    is_spent: bool = False
    """Whether the budget's classes belong to it."""


def lines(one: Paid) -> list[Line]:
    """Its lines; a reversal has the same ones with a minus (红字)."""
    if one.from_kept:
        owed = Line(ACCOUNTS, KEPT, debit=-one.kept)
        booked = [owed, Line(ACCOUNTS, BANK, credit=one.paid)]
    else:
        cost = Line(ACCOUNTS, COST, debit=one.paid + one.kept, is_spent=True)
        kept = [Line(ACCOUNTS, KEPT, credit=one.kept)] if one.kept else []
        booked = [cost, Line(ACCOUNTS, BANK, credit=one.paid), *kept]
    spent = Line(BUDGET, SPENT, debit=one.paid, is_spent=True)
    return [*booked, spent, Line(BUDGET, LEFT, credit=one.paid)]


def rows(payments: Sequence[Paid]) -> Iterator[list[Cell]]:
    """The cells below `HEADINGS`; a side without a sum stays empty."""
    for number, one in enumerate(payments, 1):
        for line in lines(one):
            codes = one.codes if line.is_spent and one.codes else Codes("", "", "")
            yield [
                *(str(number), one.on.isoformat(), one.text, line.book, *line.account),
                *(line.debit or "", line.credit or ""),
                *(codes.item, codes.functional, codes.economic, codes.department),
                *(one.firm, one.firm_code, one.code, one.invoice),
            ]
