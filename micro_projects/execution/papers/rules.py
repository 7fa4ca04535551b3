"""What a project's facts add up to. The order in which they were entered never matters."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from datetime import date

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_

KINDS = {
    "application": N_("项目申报表"),
    "comparison": N_("比价记录"),
    "award_notice": N_("中选公示"),
    "contract": N_("合同"),
    "change": N_("变更签证"),
    "ending": N_("合同提前终止"),
    "delivery": N_("完工或送货单"),
    "inspection": N_("现场查看记录"),
    "acceptance": N_("验收单"),
    "payment": N_("付款凭证"),
    "reimbursement": N_("报销单"),
    "release": N_("退还质保金"),
    "refund": N_("退款凭证"),
    "account": N_("决算表"),
    "note": N_("其他记录"),
}
"""Facts of one day count in this order."""
SPENDING = ("payment", "reimbursement")
FILED_ONLY = ("application", "note")
"""These change no money and no stage, and may precede approval."""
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
    is_partial: bool = False
    until: date | None = None
    in_use_on: date | None = None
    warranty_months: int | None = None
    paper_id: int | None = None
    """None unless it is a paper."""


def is_same_party(one: str, other: str) -> bool:
    """Return whether two names agree. A voucher often shortens the name in the contract."""
    short, long = sorted(("".join(name.casefold().split()) for name in (one, other)), key=len)
    return bool(short) and short in long


@dataclass(slots=True)
class Deal:
    """One contract, with the changes and payments that belong to it."""

    party: str
    signed: Money
    changes: Money = ZERO
    spent: Money = ZERO
    has_ended: bool = False


@dataclass(slots=True)
class Standing:
    """A project as its facts show it."""

    stage: str = "funded"
    party: str = ""
    deals: list[Deal] = field(default_factory=list)
    loose: list[ProjectFact] = field(default_factory=list, compare=False)
    """Changes, payments and refunds that belong to no contract so far."""
    is_partly_delivered: bool = False
    is_stopped: bool = False
    """Whether the final account says that the project stopped unfinished."""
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
    def contracted(self) -> Money:
        """The contracts as signed. One that ended early counts at what was paid under it."""
        return Money.sum(deal.spent if deal.has_ended else deal.signed for deal in self.deals)

    @property
    def changes(self) -> Money:
        loose = Money.sum(fact.amount for fact in self.loose if fact.kind == "change")
        return loose + Money.sum(deal.changes for deal in self.deals if not deal.has_ended)

    @property
    def parties(self) -> list[str]:
        """Everybody who had a contract or, failing that, the chosen or paid supplier."""
        return list(dict.fromkeys(filter(None, [deal.party for deal in self.deals] or [self.party])))

    @property
    def has_provider(self) -> bool:
        """Whether somebody was chosen or contracted. A shop that was only paid does not do the project."""
        return bool(self.deals or (self.party and "comparison" in self.days))

    @property
    def done_on(self) -> date | None:
        """The day of the full delivery, or else of the passed acceptance. None if nothing shows completion."""
        if self.is_stopped or ("acceptance" in self.days and not self.accepted_on):
            return None
        return (None if self.is_partly_delivered else self.days.get("delivery")) or self.accepted_on

    @property
    def delivered_on(self) -> date | None:
        """The day of completion, if a delivery gives it and not only an acceptance."""
        return self.days.get("delivery") if self.done_on and not self.is_partly_delivered else None

    @property
    def cost(self) -> Money:
        """What the project has spent or is bound to spend."""
        agreed = self.contracted + self.changes if self.final is None else self.final
        return max(agreed, self.paid + self.retention)

    def add(self, fact: ProjectFact) -> None:
        """Count the next fact, in the order of `sort_facts`."""
        if fact.kind in FILED_ONLY:
            return
        for gives, receives, amount in list_moves(fact):
            self.paid += amount * ((receives == "paid") - (gives == "paid"))
            self.retention += amount * ((receives == "retention") - (gives == "retention"))
        self.days[fact.kind] = fact.day
        if fact.kind in ("comparison", "contract") or (fact.kind == "payment" and not self.party):
            self.party = fact.party or self.party
        if fact.kind in ("contract", "change"):
            self.due_on = fact.until or self.due_on
        if fact.kind == "contract":
            self.warranty_months = fact.warranty_months
            self.deals.append(Deal(fact.party, fact.amount))
            earlier, self.loose = self.loose, []
            for other in earlier:
                self._assign(other)
        elif fact.kind in ("change", "ending", "payment", "refund"):
            self._assign(fact)
        elif fact.kind == "delivery":
            self.is_partly_delivered = fact.is_partial
        elif fact.kind == "account":
            self.final, self.is_stopped = fact.amount, fact.is_partial
        elif fact.kind == "acceptance":
            self.accepted_on = fact.day if fact.is_passed else None
            self.in_use_on = (fact.in_use_on or fact.day) if fact.is_passed else None
            if self.final is None:
                self.stage = "accepted" if fact.is_passed else "rectifying"
        self.stage = max(self.stage, _REACHED.get(fact.kind, self.stage), key=STAGES.index)

    def _assign(self, fact: ProjectFact) -> None:
        """Count a fact under the latest contract of its party. A change that names none alters the latest in force."""
        deals = [deal for deal in self.deals if is_same_party(deal.party, fact.party)]
        if fact.kind == "change" and not deals:
            deals = [deal for deal in self.deals if not deal.has_ended]
        if fact.kind == "ending":  # a new contract of the same day already counts, so take the oldest
            if deal := next((deal for deal in deals if not deal.has_ended), None):
                deal.has_ended = True
            if all(deal.has_ended for deal in self.deals):
                self.due_on = None
        elif not deals:
            self.loose.append(fact)
        elif fact.kind == "change":
            deals[-1].changes += fact.amount
        else:
            spent = fact.amount + fact.withheld if fact.kind == "payment" else -fact.amount
            deals[-1].spent = max(deals[-1].spent + spent, ZERO)


def sort_facts(facts: Iterable[ProjectFact]) -> list[ProjectFact]:
    """Return the facts as they happened. Ties are broken by their content, never by when they were typed."""
    kinds = list(KINDS)
    return sorted(
        facts,
        key=lambda fact: (
            fact.day,
            kinds.index(fact.kind),
            bool(fact.is_passed),
            not fact.is_partial,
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
