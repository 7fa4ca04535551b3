"""What a project's facts add up to. The order in which they were entered never matters."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_

KINDS = {
    "comparison": N_("比价记录"),
    "award_notice": N_("中选公示"),
    "contract": N_("合同"),
    "change": N_("变更签证"),
    "delivery": N_("完工或送货单"),
    "inspection": N_("现场查看记录"),
    "acceptance": N_("验收单"),
    "payment": N_("付款凭证"),
    "reimbursement": N_("报销单"),
    "release": N_("退还质保金"),
    "refund": N_("退款凭证"),
    "account": N_("决算表"),
}
"""Facts of one day count in this order."""
SPENDING = ("payment", "reimbursement")
STAGES = ("funded", "procuring", "contracted", "executing", "rectifying", "accepted", "settled")
"""The states that facts can show, in the usual order."""
_REACHED = {
    "comparison": "procuring",
    "award_notice": "procuring",
    "contract": "contracted",
    "delivery": "executing",
    "inspection": "executing",
    "account": "settled",
}


@dataclass(frozen=True, slots=True)
class ProjectFact:
    """A confirmed paper, a step that was taken on screen, or an imported opening balance. See `Paper`."""

    kind: str
    day: date
    amount: Money = ZERO
    withheld: Money = ZERO
    penalty: Money = ZERO
    party: str = ""
    is_passed: bool | None = None
    changes_scope: bool = False
    until: date | None = None
    in_use_on: date | None = None
    warranty_months: int | None = None
    paper_id: int | None = None
    """None unless it is a paper."""


@dataclass(slots=True)
class Standing:
    """A project as its facts show it."""

    stage: str = "funded"
    party: str = ""
    contracted: Money = ZERO
    changes: Money = ZERO
    paid: Money = ZERO
    retention: Money = ZERO
    final: Money | None = None
    """The total of the final account."""
    due_on: date | None = None
    accepted_on: date | None = None
    in_use_on: date | None = None
    warranty_months: int | None = None
    days: dict[str, date] = field(default_factory=dict)
    """The latest day of each kind of fact."""

    @property
    def cost(self) -> Money:
        """What the project has spent or is bound to spend."""
        agreed = self.contracted + self.changes if self.final is None else self.final
        return max(agreed, self.paid + self.retention)

    def add(self, fact: ProjectFact) -> None:
        """Count the next fact, in the order of `sort_facts`."""
        for gives, receives, amount in list_moves(fact):
            self.paid += amount * ((receives == "paid") - (gives == "paid"))
            self.retention += amount * ((receives == "retention") - (gives == "retention"))
        self.days[fact.kind] = fact.day
        if fact.kind in ("comparison", "contract") or (fact.kind == "payment" and not self.party):
            self.party = fact.party or self.party
        if fact.kind in ("contract", "change"):
            self.due_on = fact.until or self.due_on
        if fact.kind == "contract":
            self.contracted += fact.amount
            self.warranty_months = fact.warranty_months
        elif fact.kind == "change":
            self.changes += fact.amount
        elif fact.kind == "account":
            self.final = fact.amount
        elif fact.kind == "acceptance":
            self.accepted_on = fact.day if fact.is_passed else None
            self.in_use_on = (fact.in_use_on or fact.day) if fact.is_passed else None
            if self.final is None:
                self.stage = "accepted" if fact.is_passed else "rectifying"
        self.stage = max(self.stage, _REACHED.get(fact.kind, self.stage), key=STAGES.index)


def sort_facts(facts: Iterable[ProjectFact]) -> list[ProjectFact]:
    """Return the facts as they happened. Ties are broken by their content, never by when they were typed."""
    kinds = list(KINDS)
    return sorted(
        facts,
        key=lambda fact: (
            fact.day,
            kinds.index(fact.kind),
            bool(fact.is_passed),
            fact.amount,
            fact.withheld,
            fact.party,
        ),
    )


def list_moves(fact: ProjectFact) -> list[tuple[str, str, Money]]:
    """Return a fact's postings as (from, to, amount). They depend on no other fact, so a withdrawal mirrors them."""
    if fact.kind in SPENDING:
        return [("committed", "paid", fact.amount), ("committed", "retention", fact.withheld)]
    if fact.kind == "release":
        return [("retention", "paid", fact.amount)]
    return [("paid", "committed", fact.amount)] if fact.kind == "refund" else []


def add_up(facts: Iterable[ProjectFact], until: date = date.max) -> Standing:
    """Return the stage and figures at the end of the day `until`."""
    standing = Standing()
    for fact in sort_facts(fact for fact in facts if fact.day <= until):
        standing.add(fact)
    return standing
