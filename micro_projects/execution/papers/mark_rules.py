"""Which rules a project's papers did not keep. The day and order of entry never matter."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date
from typing import NamedTuple

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.papers.rules import (
    FILED_ONLY,
    SPENDING,
    ProjectFact,
    Standing,
    add_up,
    is_same_party,
    sort_facts,
)
from micro_projects.execution.project.rules import add_months, needs_council_approval
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_

MARKS = {
    "before_approval": N_("日期早于立项"),
    "over_money": N_("超出已批准的资金"),
    "few_quotations": N_("报价家数少于规定"),
    "dearer_winner": N_("未选最低价，也未写明理由"),
    "tied_supplier": N_("该单位与议事会成员或经办人有利害关系"),
    "suspended_supplier": N_("该单位当时被暂停承接"),
    "short_notice": N_("公示天数少于规定"),
    "no_comparison": N_("此前没有比价记录"),
    "no_award_notice": N_("此前没有期满的中选公示"),
    "during_objection": N_("当时尚有异议未办结"),
    "no_vote": N_("此前没有议事会同意变更的表决记录"),
    "no_supervisor": N_("没有居民监督员签字"),
    "no_contract": N_("此前没有合同记录"),
    "over_advance": N_("付款超过预付比例，此前没有完工或验收记录"),
    "few_signers": N_("签字的人少于三位"),
    "unknown_signers": N_("签字人中没有本站登记的人员，无法通知核实"),
    "short_receipts": N_("票据合计少于报销金额"),
    "during_hold": N_("当时付款已被暂停，或资金已被冻结"),
    "repeated": N_("与另一笔付款的票据、原件或日期和金额相同"),
    "disputed": N_("经向签字人或收款人核实，记录有误"),
    "early_release": N_("质保期未满就退还质保金"),
    "open_defect": N_("当时尚有问题未整改"),
    "no_acceptance": N_("此前没有验收合格的记录"),
    "totals_disagree": N_("决算总额与合同、付款记录不符"),
}
SIGNERS = 3
"""How many people sign a payment (invariant 9)."""
PETTY = Money.yuan(5_000)
"""Under any batch's rules, payments of up to this need no contract, and a project no acceptance."""
_PAYING = (*SPENDING, "release")


class Period(NamedTuple):
    """The day on which something began, and the first day on which it no longer applied."""

    since: date
    until: date = date.max


@dataclass(frozen=True, slots=True)
class Contents:
    """What a paper says beyond its fact."""

    signers: int = 0
    has_only_outsiders: bool = False
    receipts: Money | None = None
    """The total of its receipts, if any was typed."""
    has_supervisor: bool = False
    bidders: int = 0
    is_dearer: bool = False
    """Whether a lower quotation lost, and no reason is given."""
    found: frozenset[str] = frozenset()
    """The marks that come from other records, such as the supplier's suspension."""


@dataclass(slots=True)
class Setting:
    """The rules of a project's batch, and what went on around its papers."""

    ruleset: Ruleset
    approved: Money
    approved_on: date
    quotations: int = 1
    is_small: bool = False
    """Whether staff may buy or run it themselves, without comparison, notice or contract."""
    is_urgent: bool = False
    """Whether its payments wait for the notices, instead of its contract."""
    is_imported: bool = False
    is_terminated: bool = False
    overspent: Money = ZERO
    votes: list[date] = field(default_factory=list)
    """The days on which the council agreed to a change."""
    periods: dict[str, list[Period]] = field(default_factory=dict)
    """By `award_notice`, `objection`, `hold` and `defect`."""

    @property
    def needs_acceptance(self) -> bool:
        """Whether a record of delivery is too little to settle on."""
        return self.approved > PETTY

    def is_during(self, what: str, day: date) -> bool:
        # A paper has no hour, so one of the day on which a hold began gets the benefit of the doubt.
        return any(since < day < until for since, until in self.periods.get(what, ()))


def find_notice_end(facts: Sequence[ProjectFact], setting: Setting, day: date) -> date | None:
    """Return the first day after the award notice that was the latest on `day`, here or on the board."""
    on_board = [
        Period(fact.day, date.fromordinal(fact.until.toordinal() + 1))
        for fact in facts
        if fact.kind == "award_notice" and fact.until
    ]
    here = sorted(period for period in setting.periods.get("award_notice", ()) if period.since <= day)
    # A comparison that is typed late is announced here again, which takes nothing from the board's notice.
    latest = [*here[-1:], *sorted(period for period in on_board if period.since <= day)[-1:]]
    return min((period.until for period in latest), default=None)


def compute_advance(standing: Standing, setting: Setting) -> Money:
    """Return how much may be paid before anything is delivered."""
    agreed = standing.contracted + standing.changes if standing.contracted else setting.approved
    return setting.ruleset.share(setting.ruleset.advance, agreed)


def find_warranty_end(standing: Standing) -> date | None:
    if not standing.warranty_months:
        return None
    return add_months(standing.in_use_on, standing.warranty_months) if standing.in_use_on else date.max


def compute_marks(
    facts: Sequence[ProjectFact], contents: Mapping[int, Contents], setting: Setting
) -> dict[int, list[str]]:
    """Return the codes of each marked paper's marks, by paper id."""
    ordered = sort_facts(facts)
    final = add_up(ordered)
    money = final.cost - setting.overspent
    unvoted = _list_unvoted(ordered, setting)
    standing, marks = Standing(), {}
    for fact in ordered:
        before = standing.cost
        standing.add(fact)
        if fact.paper_id is None:
            continue
        paper = contents[fact.paper_id]
        checks = dict(_check_paper(fact, paper, standing, setting))
        checks["over_money"] = bool(setting.overspent) and standing.cost > max(before, money)
        checks["no_vote"] = fact.paper_id in unvoted
        if fact.kind == "account":
            checks["totals_disagree"] = not _do_totals_agree(fact, ordered, final)
        checks |= _check_order(fact, ordered, standing, setting)
        if setting.is_imported and fact.day <= setting.approved_on:
            checks = {"over_money": checks["over_money"]}  # it was signed under other rules
        if codes := [code for code in MARKS if checks.get(code) or code in paper.found]:
            marks[fact.paper_id] = codes
    return marks


def _check_paper(
    fact: ProjectFact, paper: Contents, standing: Standing, setting: Setting
) -> Iterator[tuple[str, bool]]:
    yield "before_approval", fact.kind not in FILED_ONLY and fact.day < setting.approved_on
    if fact.kind == "comparison":
        yield "few_quotations", paper.bidders < setting.quotations
        yield "dearer_winner", paper.is_dearer
    if fact.kind == "acceptance":
        yield "no_supervisor", not paper.has_supervisor
    if fact.kind in _PAYING:
        yield "few_signers", paper.signers < SIGNERS
        yield "unknown_signers", paper.has_only_outsiders
        yield "during_hold", setting.is_during("hold", fact.day)
    if fact.kind in SPENDING and "delivery" not in standing.days and not standing.accepted_on:
        yield "over_advance", standing.paid + standing.retention > compute_advance(standing, setting)
    if fact.kind == "reimbursement":
        yield "short_receipts", paper.receipts is not None and paper.receipts < fact.amount
    if fact.kind == "release":
        yield "early_release", fact.day < (find_warranty_end(standing) or date.min)
        yield "open_defect", setting.is_during("defect", fact.day)
    if fact.kind == "account" and not (fact.is_partial or setting.is_terminated):
        yield "no_acceptance", not (standing.accepted_on if setting.needs_acceptance else standing.done_on)


def _check_order(
    fact: ProjectFact, facts: Sequence[ProjectFact], standing: Standing, setting: Setting
) -> dict[str, bool]:
    """Check the steps before a contract or payment (invariant 2)."""
    checks = {}
    if fact.kind == "contract":
        checks["no_comparison"] = setting.quotations > 1 and "comparison" not in standing.days
    if fact.kind == "payment" and not setting.is_small and "contract" not in standing.days:
        same = (one for one in facts if one.kind == "payment" and is_same_party(one.party, fact.party))
        checks["no_contract"] = max(fact.amount, Money.sum(one.amount for one in same)) > PETTY
    if fact.kind == "ending" and standing.deals:  # a mistyped name would leave the contract counting
        dealt = (one.party for one in facts if one.kind in ("contract", "payment"))
        checks["no_contract"] = not any(is_same_party(party, fact.party) for party in dealt)
    if fact.kind in (SPENDING if setting.is_urgent else ("contract",)):
        ends_on = find_notice_end(facts, setting, fact.day)
        checks["no_award_notice"] = not setting.is_small and fact.day < (ends_on or date.max)
        checks["during_objection"] = setting.is_during("objection", fact.day)
    return checks


def _list_unvoted(ordered: Sequence[ProjectFact], setting: Setting) -> set[int | None]:
    """Return the ids of the change papers that needed a vote, and had none of their own by their day."""
    base = Money.sum(fact.amount for fact in ordered if fact.kind == "contract") or setting.approved
    votes, earlier, unvoted = sorted(setting.votes), list[Money](), set()
    for fact in (fact for fact in ordered if fact.kind == "change"):
        share = setting.ruleset.variation
        is_more_time_only = not (fact.amount or fact.changes_scope)
        if not is_more_time_only and needs_council_approval(
            earlier, fact.amount, base, share, fact.changes_scope
        ):
            if votes and votes[0] <= fact.day:
                votes.pop(0)
            else:
                unvoted.add(fact.paper_id)
        earlier.append(fact.amount)
    return unvoted


def _do_totals_agree(account: ProjectFact, facts: Sequence[ProjectFact], final: Standing) -> bool:
    """The total is what was spent or, while money is still owed, what was agreed. A later refund changes nothing."""
    kept = [fact for fact in facts if fact.kind != "refund" or fact.day <= account.day]
    spent = {standing.paid + standing.retention for standing in (final, add_up(kept))}
    if account.amount in spent:
        return True
    penalty = account.penalty or Money.sum(fact.penalty for fact in facts if fact.kind in SPENDING)
    agreed = final.contracted + final.changes - penalty
    reimbursed = Money.sum(fact.amount for fact in facts if fact.kind == "reimbursement")
    return min(spent) < account.amount and (
        not final.contracted or account.amount in (agreed, agreed + reimbursed)
    )
