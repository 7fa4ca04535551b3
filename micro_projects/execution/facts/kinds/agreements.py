"""Papers that choose a supplier and agree what it is paid."""

from collections.abc import Iterator
from datetime import date, timedelta
from typing import Any, override

from micro_projects.execution.facts.balances import Standing
from micro_projects.execution.facts.case import Case, Contents, find_notice_end
from micro_projects.execution.facts.fact import ProjectFact
from micro_projects.execution.facts.kinds.base import Kind
from micro_projects.execution.facts.names import is_same_name, may_be_same_name
from micro_projects.execution.facts.outcomes import Outcome
from micro_projects.execution.money.invoices.identity import normalize_name
from micro_projects.execution.project.size_rules import PETTY
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, NC_

_TOGETHER = timedelta(days=30)
_ORAL = N_("口头商定的，聊天截图或事后补写的说明也可以。原件不公开。")


def check_award_notice(fact: ProjectFact, case: Case) -> Iterator[Outcome]:
    """Check the step that waits for the award notice (invariant 2)."""
    setting = case.setting
    is_minor = fact.amount <= PETTY and not setting.is_urgent
    if not (setting.is_small or is_minor) and fact.day < (
        find_notice_end(case.facts, setting, fact.day) or date.max
    ):
        yield Outcome("no_award_notice", fact.amount)
    if setting.is_during("objection", fact.day):
        yield Outcome("during_objection")


class Comparison(Kind):
    code = "comparison"
    label = N_("比价记录")
    purpose = N_("几家报价，选了哪家")
    needed = ("party", "amount")
    usual = ("lines", "text")
    labels = {
        "day": N_("确定中选的日期"),
        "party": N_("中选单位"),
        "amount": N_("中选金额"),
        "lines": N_("其他报价"),
        "text": N_("未选最低价或报价家数不足的理由"),
    }
    lines, rows = "quotations", 2
    names_supplier = True
    stage, notice, due_from = "procuring", "E1", "contracted"
    task = (N_("选定承接单位后，录入比价记录"), NC_("task", "比价"))

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        standing.party = fact.party or standing.party

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        rivals = [line for line in fact.lines if not is_same_name(line.name, fact.party)]
        if 1 + len({normalize_name(line.name) for line in rivals}) < case.setting.count_quotations(
            fact.amount
        ):
            yield Outcome("few_quotations")
        lowest = min((line.amount for line in rivals), default=fact.amount)
        if lowest < fact.amount and not fact.text.strip():
            yield Outcome("dearer_winner", fact.amount - lowest)


class AwardNotice(Kind):
    code = "award_notice"
    label = N_("中选公示")
    purpose = N_("已在公告栏张贴过的")
    needed = ("until",)
    labels = {"day": N_("张贴日期"), "until": N_("公示的最后一天")}
    has_signers = False
    stage = "procuring"


class Contract(Kind):
    code = "contract"
    label = N_("合同")
    purpose = N_("合同、协议或订单")
    needed = ("party", "amount")
    usual = ("deal", "until")
    folded = (
        *("retention_share", "warranty_months", "retention_months", "daily_penalty_share", "repair_days"),
        *("agreed_payee", "document_number"),
    )
    labels = {
        "day": N_("签订日期"),
        "party": N_("承接单位"),
        "amount": N_("合同金额"),
        "until": N_("约定的完成日期"),
        "deal": N_("是否就是已登记的收款方"),
    }
    fold_label = N_("质保金和违约条款（合同未约定的不填）")
    has_deal = names_supplier = is_repeated = True
    stage, due_from = "contracted", "executing"
    task = (N_("签订合同后，录入合同"), NC_("task", "签订合同"))

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        balance = standing.open_balance(fact)
        balance.contract, balance.party = fact, fact.party
        standing.party = fact.party or standing.party
        standing.due_on = fact.until or standing.due_on

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        same = [row for row in case.so_far.in_force if is_same_name(row.party, fact.party)]
        total = fact._replace(
            amount=max(Money.sum(row.signed for row in same), fact.amount)
        )  # or splitting would pay
        yield from self._check_comparison(fact, total.amount, case)
        if not case.setting.is_urgent:
            yield from check_award_notice(total, case)
        earlier = (row.contract for row in same if row.contract and row.deal != fact.deal)
        if any(other.amount == fact.amount or fact.day - other.day <= _TOGETHER for other in earlier):
            yield Outcome("repeated_contract", fact.amount)

    def _check_comparison(self, fact: ProjectFact, total: Money, case: Case) -> Iterator[Outcome]:
        """A loser may take over from a winner who left, so only that supplier's own quotation is asked for."""
        comparisons = case.list_facts("comparison")
        bids = [
            (comparison, name, price)
            for comparison in comparisons
            for name, price in [
                (comparison.party, comparison.amount),
                *((row.name, row.amount) for row in comparison.lines),
            ]
            if may_be_same_name(name, fact.party)
        ]
        if case.setting.quotations > 1 and total > PETTY:
            is_main = case.setting.count_quotations(total) > 1
            days = (
                [comparison.day for comparison, *_ in bids] if is_main else [row.day for row in comparisons]
            )
            if fact.day < min(days, default=date.max):
                yield Outcome("no_comparison", fact.amount, is_certain=is_main and bool(bids))
        has_won = any(name == comparison.party for comparison, name, _price in bids)
        has_taken_over = any(row.ended_on for row in case.final.balances.values())
        if bids and (fact.amount > max(price for *_, price in bids) or not (has_won or has_taken_over)):
            yield Outcome("unlike_bid", fact.amount)


class Change(Kind):
    code = "change"
    label = N_("变更签证")
    purpose = N_("增减金额、调整内容、延期或改由他人收款")
    needed = ("text",)
    usual = ("deal", "amount", "is_reduction", "changes_scope", "until")
    folded = ("party", "agreed_payee")
    labels = {
        "day": N_("商定变更的日期"),
        "text": N_("变更内容"),
        "amount": N_("增加或减少的金额"),
        "until": N_("新的完成日期"),
        "party": N_("承接单位（合同尚未录入时填写）"),
    }
    scan_hint = _ORAL
    has_deal = is_repeated = True

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        is_unnamed = not (fact.party or fact.deal in standing.balances)  # it was typed before any contract
        sole = standing.in_force if is_unnamed else []
        (sole[0] if len(sole) == 1 else standing.open_balance(fact)).amendments.append(fact)
        standing.due_on = fact.until or standing.due_on

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        if fact.paper_id in case.unvoted:
            yield Outcome("no_vote", Money(abs(fact.amount.fen)))


class Ending(Kind):
    code = "ending"
    label = N_("合同提前终止")
    purpose = N_("对方中途退出或被更换；该合同只按已付的金额计")
    needed = ("party",)
    usual = ("deal", "text")
    labels = {"day": N_("合同终止日期"), "party": N_("原承接单位"), "text": N_("终止原因")}
    scan_hint = _ORAL
    has_deal = True

    @override
    def propose(self, standing: Standing) -> dict[str, Any]:
        return {"party": standing.in_force[0].party} if len(standing.in_force) == 1 else {}

    @override
    def count(self, fact: ProjectFact, standing: Standing) -> None:
        if fact.deal is not None:
            standing.open_balance(fact).ended_on = fact.day
            if not standing.in_force:
                standing.due_on = None
                if standing.stage == "contracted":
                    standing.stage = "procuring"

    @override
    def check(self, fact: ProjectFact, contents: Contents, case: Case) -> Iterator[Outcome]:
        if fact.deal is None:
            return
        balance = case.final.balances[fact.deal]
        if case.final.contracts and not (balance.contract or balance.payments):
            yield Outcome("no_contract")  # or a mistyped name would leave the real contract counting
        if balance.spent > ZERO and not case.so_far.days.keys() & {"delivery", "inspection", "acceptance"}:
            yield Outcome("unearned", balance.spent)
