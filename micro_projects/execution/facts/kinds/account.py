"""The final account, and each contract's part of it."""

from collections.abc import Iterator
from typing import override

from micro_projects.execution.facts.balances import Balance, Standing
from micro_projects.execution.facts.case import Case, Contents
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.kinds.base import Kind
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, NC_


def _sum_charged(balance: Balance) -> Money:
    """Return what was spent, with what came back only after the account."""
    return balance.spent + balance.recovered


def settle(standing: Standing) -> None:
    """Share the final account among the balances, once all facts are counted.

    Those that it does not list get what they were paid, and the contracts still unpaid the rest. A saving is not
    divided among several of them: nothing says whose it is.
    """
    assert standing.account is not None
    listed = {line.deal: line.amount for line in standing.account.lines}
    contracts = [balance for balance in standing.in_force if balance.deal not in listed]
    unpaid = [balance for balance in contracts if _sum_charged(balance) < balance.payable]
    for balance in standing.balances.values():
        paid = min(_sum_charged(balance), balance.payable) if balance.is_in_force else _sum_charged(balance)
        balance.settled = listed.get(balance.deal, paid)
    rest = standing.account.amount - standing.sum("settled")
    if rest < ZERO and len(contracts) == 1:
        contracts[0].settled = max((contracts[0].settled or ZERO) + rest, ZERO)
    is_enough = rest >= Money.sum(balance.payable - _sum_charged(balance) for balance in unpaid)
    if unpaid[1:] and rest > ZERO and not is_enough:
        for balance in unpaid:
            balance.settled = None
        return
    others = [row for row in standing.balances.values() if not row.is_in_force and row.deal not in listed]
    for balance in (*unpaid, *others) if rest > ZERO else ():
        part = min(rest, max(_find_most(balance) - _sum_charged(balance), ZERO))
        balance.settled, rest = _sum_charged(balance) + part, rest - part


def _find_most(balance: Balance) -> Money:
    """Return the most that a balance's own papers justify."""
    return balance.payable if balance.is_in_force else balance.invoiced


class Account(Kind):
    code = "account"
    label = N_("决算表")
    purpose = N_("项目做完、停止或取消后，总共花了多少；结余随之退回")
    needed = ("amount",)
    usual = ("lines", "is_partial", "text")
    folded = ("penalty",)
    labels = {
        "day": N_("决算日期"),
        "amount": N_("决算总额（含质保金）"),
        "text": N_("说明（停止或取消的，请写原因）"),
        "lines": N_("其中各合同的结算金额"),
        "is_partial": N_("项目已停止，未完成（含未开工就取消的）"),
    }
    lines = "settlements"
    may_be_zero = True
    stage, notice, due_from = "settled", "E4", "settled"
    task = (N_("算清总共花了多少，录入决算表"), NC_("task", "办理决算"))

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        standing.account = fact
        for balance in standing.balances.values():
            balance.recovered = ZERO  # the total is net of it

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        """A total below the contracts is a saving."""
        final, so_far = case.final, case.so_far
        if fact is not final.account:
            return
        if fact.is_stopped or case.setting.is_terminated:
            advanced = Money.sum(balance.spent for balance in final.in_force)
            if advanced > ZERO and not final.days.keys() & {"delivery", "inspection", "acceptance"}:
                yield Outcome("unearned", advanced)
        elif case.setting.needs_acceptance and not so_far.accepted_on:
            yield Outcome("no_acceptance", fact.amount, is_certain=bool(final.accepted_on))
        elif not so_far.done_on:
            yield Outcome("no_delivery", fact.amount)
        if excess := case.above_account[fact.paper_id]:
            yield Outcome("totals_disagree", excess)
        if fact.amount > final.spent:
            explained = Money.sum(max(_sum_charged(row), _find_most(row)) for row in final.balances.values())
            if fact.amount > explained:
                yield Outcome("unexplained_total", fact.amount - explained)
