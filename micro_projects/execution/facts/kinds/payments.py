"""Papers that bill, pay or return money."""

from collections.abc import Iterator
from datetime import date
from fractions import Fraction
from typing import Any, override

from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.facts.case import Case, Contents, find_retention_end
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.kinds.agreements import check_award_notice
from micro_projects.execution.facts.kinds.base import Kind, Move
from micro_projects.execution.facts.names import is_same_name, may_be_same_name
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.execution.project.rules import add_months
from micro_projects.execution.project.size_rules import PETTY
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, NC_

SIGNERS = 3
"""How many people sign a payment (invariant 9)."""
_PAID_ON, _PAYEE, _RECEIPTS = N_("实际付款日期"), N_("收款方"), N_("发票或收据")


def _propose_payee(standing: Standing) -> dict[str, Any]:
    """With several contracts, the name follows from the one that is chosen."""
    in_force = standing.in_force
    return {} if in_force[1:] else {"party": in_force[0].payees[-1] if in_force else standing.party}


def _check_sellers(fact: ProjectFact, balance: Balance) -> Iterator[Outcome]:
    names = [fact.party, *balance.payees]
    if foreign := [
        line for line in fact.lines if not any(may_be_same_name(line.name, name) for name in names)
    ]:
        yield Outcome("other_seller", Money.sum(line.charged for line in foreign))


class Invoice(Kind):
    code = "invoice"
    label = N_("补交的票据")
    purpose = N_("没有随付款或报销一起录入的发票、收据")
    needed = ("party", "lines")
    usual = ("deal",)
    folded = ("text",)
    labels = {"day": N_("收到票据的日期"), "party": N_("收款方或报销人")}
    lines, rows = "receipts", 1
    has_signers = False
    has_deal = may_precede_approval = True

    @override
    def propose(self, standing: Standing) -> dict[str, Any]:
        payees = standing.payees
        return {"party": payees[0].party} if len(payees) == 1 else _propose_payee(standing)

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        standing.open_balance(fact).invoices.append(fact)

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        balance = case.final.balances[fact.deal]
        if (balance.contract or balance.payments) and not balance.is_claimant:
            yield from _check_sellers(fact, balance)


class _Paying(Kind):
    """Money leaves the project: three people sign, and a contract says who receives it."""

    has_deal = pays = is_repeated = True

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        if contents.signers < SIGNERS:
            yield Outcome("few_signers", fact.amount)
        if contents.has_only_outsiders:
            yield Outcome("unknown_signers", fact.amount)
        if case.setting.is_during("hold", fact.day):
            yield Outcome("during_hold", fact.amount)
        balance = case.final.balances[fact.deal]
        if balance.contract and not any(is_same_name(fact.party, name) for name in balance.payees):
            is_similar = any(may_be_same_name(fact.party, name) for name in balance.payees)
            yield Outcome("similar_payee" if is_similar else "other_payee", fact.amount)
        elif balance.contract and not may_be_same_name(fact.party, balance.party):
            yield Outcome("third_payee", fact.amount)


class _Spending(_Paying):
    """A cost of the project, matched with its contract, its receipts and the final account."""

    needed = ("party", "amount")
    enclosure = _RECEIPTS
    lines, rows = "receipts", 1

    @override
    def list_moves(self, fact: ProjectFact) -> list[Move]:
        return [("committed", "paid", fact.amount), ("committed", "retention", fact.withheld)]

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        balance = standing.open_balance(fact)
        balance.payments.append(fact)
        balance.paid += fact.amount
        balance.retained += fact.withheld

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        yield from super().check(fact, contents, case)
        above_contract = case.above_contract.get(fact.paper_id, ZERO)
        if excess := max(above_contract, case.above_account.get(fact.paper_id, ZERO)):
            yield Outcome("overpaid", excess)
        if fact.paper_id in case.unvoted:
            yield Outcome("no_vote", above_contract)
        if uninvoiced := case.uninvoiced.get(fact.paper_id):
            yield Outcome("short_receipts", uninvoiced)
        if case.setting.is_urgent:
            yield from check_award_notice(fact, case)


class Payment(_Spending):
    code = "payment"
    label = N_("付款凭证")
    purpose = N_("付给商家或承接单位，每笔一份")
    usual = ("deal", "withheld", "lines", "payer")
    folded = ("penalty", "document_number", "text")
    labels = {"day": _PAID_ON, "party": _PAYEE, "amount": N_("实际付出的金额")}
    names_supplier = True
    due_from = "settled"
    owed_label = N_("应付款")
    owed_task = (N_("有%(amount)s应付未付"), NC_("task", "办理付款"))
    printed_move, printed_reason = "付款", "支付本项目款项。"  # zh only

    @override
    def propose(self, standing: Standing) -> dict[str, Any]:
        return _propose_payee(standing)

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        super().count(fact, standing)
        standing.party = standing.party or fact.party

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        yield from super().check(fact, contents, case)
        if fact.deal is not None:
            balance = case.final.balances[fact.deal]
            yield from _check_sellers(fact, balance)
            yield from self._check_contract(fact, balance, case)
            yield from self._check_work(fact, balance, case)
            yield from self._check_retention(fact, balance, case)

    def _check_retention(self, fact: ProjectFact, balance: Balance, case: Case) -> Iterator[Outcome]:
        """Never withholding must not look cleaner than releasing early."""
        share = balance.contract.retention_share if balance.contract and balance.is_in_force else None
        if (
            not share
            or fact is not balance.payments[-1]
            or fact.day >= (find_retention_end(case.final, balance) or date.max)
        ):
            return
        price = balance.payable if balance.settled is None else balance.settled
        withheld = Money.sum(payment.withheld for payment in balance.payments)
        lacking = price * Fraction(share, 10_000) - withheld - balance.owed
        if lacking * 10 > withheld:  # offices round, or leave out a change
            yield Outcome("no_retention", lacking)

    def _check_contract(self, fact: ProjectFact, balance: Balance, case: Case) -> Iterator[Outcome]:
        is_needed = not case.setting.is_small and case.so_far.balances[fact.deal].spent > PETTY
        if balance.contract:
            if is_needed and fact.day < balance.contract.day:
                yield Outcome("no_contract", fact.amount, is_certain=True)
            if balance.ended_on and fact.day > balance.ended_on:
                yield Outcome("paid_after_ending", fact.amount)
            return
        suppliers = [row.party for row in case.final.contracts]
        # Paying a supplier beside its contract must not spare the change.
        if balance.spent > ZERO and (is_needed or any(is_same_name(fact.party, name) for name in suppliers)):
            yield Outcome("no_contract", fact.gross)
        elif any(may_be_same_name(fact.party, name) for name in suppliers):
            yield Outcome("beside_contract", fact.amount)

    def _check_work(self, fact: ProjectFact, balance: Balance, case: Case) -> Iterator[Outcome]:
        """Deliveries and acceptances name no supplier, so only a sole contract answers for a poor one."""
        so_far, final = case.so_far, case.final
        then = so_far.balances[fact.deal]
        spent = min(then.spent, balance.spent)
        # A later cut in the price makes no earlier advance too large.
        advance = max(map(case.setting.compute_advance, [balance, then] if then.contract else [balance]))
        ahead = min(spent - advance, fact.gross)
        if max(balance.agreed, balance.spent) <= PETTY or ahead <= ZERO:
            return
        is_sole = final.in_force == [balance]
        if so_far.acceptances and not so_far.accepted_on:
            if is_sole:
                yield Outcome("no_acceptance", ahead)
        elif "delivery" not in so_far.days and not so_far.accepted_on:
            yield Outcome("over_advance", ahead)
        elif is_sole and final.is_partly_delivered and spent >= balance.payable:
            yield Outcome("accepted_in_part" if final.accepted_on else "no_delivery", fact.gross)


class Reimbursement(_Spending):
    code = "reimbursement"
    label = N_("报销单")
    purpose = N_("个人先垫付，凭票报销")
    usual = ("lines", "payer")
    folded = ("document_number", "text")
    labels = {"day": N_("报销到账日期"), "party": N_("报销人"), "amount": N_("报销金额")}
    is_claim = True
    task = (N_("付款或报销后，录入凭证"), NC_("task", "采购或开展活动"))
    owed_label = N_("个人垫付")
    owed_task = (N_("个人垫付的%(amount)s尚未报销"), NC_("task", "办理报销"))
    printed_move, printed_reason = "报销", "垫付本项目费用，凭票报销。"  # zh only

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        yield from super().check(fact, contents, case)
        largest = max((line.charged for line in fact.lines), default=fact.amount)
        if not case.setting.is_small and largest > PETTY:
            yield Outcome("large_claim", largest)
        if late := [line for line in fact.lines if line.day and line.day > fact.day]:
            yield Outcome("late_receipt", Money.sum(line.charged for line in late))


class Release(_Paying):
    code = "release"
    label = N_("退还质保金")
    purpose = N_("把暂扣的质保金付给对方")
    needed = ("party", "amount")
    usual = ("deal", "payer")
    folded = ("document_number", "text")
    labels = {"day": _PAID_ON, "party": _PAYEE}
    gives_back = True
    owed_label = N_("质保金")
    owed_task = (N_("质保金%(amount)s已到期"), NC_("task", "退还质保金"))
    printed_move = "退还质保金"  # zh only

    @override
    def propose(self, standing: Standing) -> dict[str, Any]:
        holders = [balance for balance in standing.payees if balance.retained]
        if len(holders) != 1:
            return _propose_payee(standing)
        return {"party": holders[0].payees[-1], "deal": holders[0].deal}

    @override
    def list_moves(self, fact: ProjectFact) -> list[Move]:
        return [("retention", "paid", fact.amount)]

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        balance = standing.open_balance(fact)
        balance.retained -= fact.amount
        balance.paid += fact.amount

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        yield from super().check(fact, contents, case)
        balance = case.final.balances[fact.deal]
        if balance.contract and fact.day < (find_retention_end(case.final, balance) or date.min):
            earliest = add_months(balance.contract.day, balance.contract.months_held or 0)
            yield Outcome("early_release", fact.amount, is_certain=fact.day < earliest)
        if case.setting.is_during("defect", fact.day):
            yield Outcome("open_defect", fact.amount)


class Refund(Kind):
    code = "refund"
    label = N_("退款凭证")
    purpose = N_("已付出的钱又退了回来")
    needed = ("party", "amount")
    usual = ("deal", "is_bounced", "text", "finding_id")
    labels = {"day": N_("退款到账日期"), "party": N_("退款方"), "text": N_("退款原因")}
    has_deal = gives_back = True
    printed_move = "退款"  # zh only

    @override
    def propose(self, standing: Standing) -> dict[str, Any]:
        paid = [balance for balance in standing.payees if balance.spent]
        if paid[1:]:
            return {"deal": None}
        return {"party": paid[0].party, "deal": paid[0].deal} if paid else _propose_payee(standing)

    @override
    def list_moves(self, fact: ProjectFact) -> list[Move]:
        return [("paid", "committed", fact.amount)]

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        """Before the final account, only a finding lowers the price. After it, everything but a bounce does."""
        balance = standing.open_balance(fact)
        was_overpaid = max(balance.spent - balance.payable, ZERO) if balance.contract else ZERO
        balance.refunded += fact.amount
        if not fact.is_bounced and (standing.account or fact.finding_id):
            balance.recovered += fact.amount if standing.account else max(fact.amount - was_overpaid, ZERO)
