"""Pure double-entry vouchers under the 2019 government accounting system (政府会计制度).

Each payment is booked twice: in the accrual accounts (财务会计) and in the cash-based budget accounts (预算会计).
Debits equal credits in each.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from datetime import date

from micro_projects.execution.money.budget_codes.rules import Codes
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.payee_codes import get_official_code, is_reimbursement
from micro_projects.tables.writing import Cell

ACCOUNTS = "财务会计"  # zh only
BUDGET = "预算会计"  # zh only
COST = ("5001", "业务活动费用")  # zh only
BANK = ("1002", "银行存款")  # zh only
KEPT = ("2307", "其他应付款")  # zh only
SPENT = ("7101", "行政支出")  # zh only
LEFT = ("8001", "资金结存")  # zh only
_BOOKED = "凭证序号 日期 摘要 账套 科目编码 科目名称 借方金额 贷方金额"  # zh only
_CLASSED = "预算项目 支出功能分类 政府经济分类 部门经济分类 往来单位 单位代码 业务编号 发票号码"  # zh only
HEADINGS = (*_BOOKED.split(), *_CLASSED.split())


@dataclass(frozen=True, slots=True)
class PostedPayment:
    """A payment as posted in the ledger; negative for a reversal or repaid advance."""

    code: str
    """The bank reference, such as ``FT-LH-2026-003-P2``."""
    url: tuple[str, int]
    """The project code and payment number; for a recovery, the finding's code and 0."""
    on: date
    text: str
    firm: str
    firm_code: str
    invoice: str
    paid: Money
    """The amount that left the bank."""
    kept: Money
    """The amount withheld as retention; negative when retention is paid out."""
    from_kept: bool
    """Whether this pays out retention."""
    codes: Codes | None
    cycle_id: int
    """The cycle whose budget paid."""
    is_payment: bool = True
    """False for a reversal, a repaid advance or its counter-entry."""
    is_paper: bool = False


@dataclass(frozen=True, slots=True)
class VoucherLine:
    book: str
    account: tuple[str, str]
    debit: Money = ZERO
    credit: Money = ZERO
    is_spent: bool = False
    """Whether the line carries the budget classification codes."""


def lines(one: PostedPayment) -> list[VoucherLine]:
    """Return the debits and credits in both sets of accounts; a reversal negates them (红字)."""
    if one.from_kept:
        owed = VoucherLine(ACCOUNTS, KEPT, debit=-one.kept)
        booked = [owed, VoucherLine(ACCOUNTS, BANK, credit=one.paid)]
    else:
        cost = VoucherLine(ACCOUNTS, COST, debit=one.paid + one.kept, is_spent=True)
        retention_lines = [VoucherLine(ACCOUNTS, KEPT, credit=one.kept)] if one.kept else []
        booked = [cost, VoucherLine(ACCOUNTS, BANK, credit=one.paid), *retention_lines]
    spent = VoucherLine(BUDGET, SPENT, debit=one.paid, is_spent=True)
    return [*booked, spent, VoucherLine(BUDGET, LEFT, credit=one.paid)]


def rows(payments: Sequence[PostedPayment]) -> Iterator[list[Cell]]:
    """Yield one export row per debit or credit line, leaving zero amounts blank."""
    for number, payment in enumerate(payments, 1):
        for line in lines(payment):
            codes = payment.codes if line.is_spent and payment.codes else Codes("", "", "")
            yield [
                *(str(number), payment.on.isoformat(), payment.text, line.book, *line.account),
                *(line.debit or "", line.credit or ""),
                *(codes.item, codes.functional, codes.economic, codes.department),
                *(payment.firm, get_official_code(payment.firm_code), payment.code),
                "" if is_reimbursement(payment.firm_code) else payment.invoice,
            ]
