"""Reconstruct a project's history by replaying its log entries in order."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime

from micro_projects.disclosure.open_data.tables import old_advances
from micro_projects.disclosure.open_data.tables.disclosed import Disclosure
from micro_projects.disclosure.open_data.tables.life_parts import (
    READ_LATER,
    STAGES,
    Award,
    Change,
    Contract,
    Contribution,
    Invitation,
    Milestone,
    Payment,
    Transaction,
    Variation,
    voids_acceptance,
)


@dataclass
class ProjectHistory:
    """The state of one project, built up from its log entries."""

    code: str
    title: str = ""
    kind: str = ""
    location: str = ""
    stage: str = ""
    approved: Disclosure | None = None
    approved_fen: int | None = None
    added_fen: int = 0
    """Public money added before there was a contract."""
    contributions: dict[int, Contribution] = field(default_factory=dict)
    menders: dict[str, str] = field(default_factory=dict)
    """Companies that made repairs in the contractor's place: names by credit code."""
    invitations: list[Invitation] = field(default_factory=list)
    awards: list[Award] = field(default_factory=list)
    contracts: list[Contract] = field(default_factory=list)
    payments: list[Payment] = field(default_factory=list)
    transactions: list[Transaction] = field(default_factory=list)
    variations: list[Variation] = field(default_factory=list)
    acceptance: Disclosure | None = None
    settlement: Disclosure | None = None
    terminated: Disclosure | None = None
    evaluations: list[Disclosure] = field(default_factory=list)
    percent: int | None = None
    overdue: int = 0
    penalty_fen: int = 0
    seen: list[Disclosure] = field(default_factory=list)
    signed: int = field(default=0, kw_only=True)
    """The number of contracts signed, including those whose facts are redacted."""
    paid_before_fen: int = field(default=0, kw_only=True)
    """What an imported project had paid before it came here."""
    owed_back_fen: int = field(default=0, kw_only=True)
    """The advances that replaced contractors still owed at the final account."""
    earlier: bool = field(default=False, kw_only=True)
    """See `Dataset.earlier`."""
    firms_mixed: bool = field(default=False, kw_only=True)
    """See `Dataset.firms_mixed`."""
    exact: bool = field(default=True, kw_only=True)
    """See `Dataset.exact`."""
    undoes: bool = field(default=True, kw_only=True)
    """See `Dataset.undoes`."""
    money_left: frozenset[tuple[str, datetime]] = field(default=frozenset(), kw_only=True)
    """The (project, time) of each `money.replace` entry. A replacement that leaves no money has no such entry."""

    @property
    def award(self) -> Award | None:
        """Return the latest award that was not cancelled, or None."""
        return next((a for a in reversed(self.awards) if a.cancelled is None), None)

    @property
    def contract(self) -> Contract | None:
        """Return the latest contract, even if ended; None if there is none or it is redacted."""
        return self.contracts[-1] if self.contracts and self.contracts[-1].number == self.signed else None

    @property
    def running(self) -> Contract | None:
        """Return the contract currently in force, or None."""
        return self.contract if self.contract is not None and self.contract.ended is None else None

    @property
    def public_fen(self) -> int:
        """Return the public money committed to the project, in fen."""
        return (self.approved_fen or 0) + self.added_fen

    @property
    def contributed_fen(self) -> int:
        """Return the total contributed by partners and residents, in fen."""
        return sum(one.fen for one in self.contributions.values())

    @property
    def paid_fen(self) -> int:
        """Return the total paid to contractors, net of refunds, in fen."""
        return self.paid_before_fen + sum(one.fen for one in self.transactions)

    @property
    def retention_fen(self) -> int:
        """Return the retention money still held, in fen."""
        standing = [p for p in self.payments if p.reversed is None]
        return sum(p.withheld for p in standing) - sum(
            p.paid for p in standing if p.seen.kind == "money.release_retention"
        )

    def take(self, told: Disclosure) -> None:
        """Replay one public log entry onto the project's history, updating its stage, contracts and payments.

        Every entry is also appended to `seen`.
        """
        self.seen.append(told)
        if self.earlier and told.kind in READ_LATER:
            return
        if told.kind == "notice.E3" and self.acceptance is not None and not self.earlier:
            return  # a correction reposts the same acceptance
        if step := STEPS.get(told.kind):
            step(self, told)
        became = (
            told.facts.get("became")
            if told.kind in ("project.moved", "money.opening")
            else STAGES.get(told.kind)
        )
        self.stage = became or self.stage


def _funded(life: ProjectHistory, told: Disclosure) -> None:
    """Record a project's approval and the amount committed to it."""
    life.approved = told
    life.approved_fen = _moved(told, to="committed") if "postings" in told.facts else None


def _imported(life: ProjectHistory, told: Disclosure) -> None:
    """Start the history of a project that began elsewhere. Earlier payments count as paid but are no transactions."""
    _funded(life, told)
    for line in told.facts.get("imported", ()):
        life.kind, life.paid_before_fen = line["ledger_kind"], line.get("paid", 0)
        life.approved_fen = max(line["budget"], line.get("contracted", 0))
    if "amount" in told.facts:
        _contracted(life, told)


def _moved(told: Disclosure, *, to: str) -> int:
    """Return the total of a log entry's ledger postings into the account `to`, in fen."""
    return sum(p["fen"] for p in told.facts.get("postings", ()) if p["to"] == to)


def _contributed(life: ProjectHistory, told: Disclosure) -> None:
    """Add a payment by a partner or residents to the project's contributions."""
    facts = told.facts
    if "number" in facts:
        number, name = facts["number"], facts.get("name", "")
        one = life.contributions.setdefault(number, Contribution(number, name))
        one.fen += _moved(told, to="committed")


def _invited(life: ProjectHistory, told: Disclosure) -> None:
    """Record a new invitation to quote."""
    life.invitations.append(Invitation(len(life.invitations) + 1, told))


def _opened(life: ProjectHistory, told: Disclosure) -> None:
    """Record in a project's history that the log entry `told` opened the quotations of its latest invitation to
    quote.
    """
    if life.invitations:
        life.invitations[-1].opened = told


def _awarded(life: ProjectHistory, told: Disclosure) -> None:
    """Add the contract award announced in the log entry `told` to a project's history, or correct the current
    award.
    """
    if "fen" not in told.facts:
        return
    firm = dict(told.facts["contractor"])
    corrected = life.award  # an upheld factual objection reposts the same award
    if corrected is not None:
        corrected.seen, corrected.fen, corrected.firm = told, told.facts["fen"], firm
        corrected.corrected = True
    else:
        number = len(life.awards) + 1
        life.awards.append(Award(number, told, told.facts["fen"], firm, invitation=len(life.invitations)))


def _award_fell(life: ProjectHistory, told: Disclosure) -> None:
    """Mark the current contract award in a project's history, if any, as cancelled by the log entry `told`."""
    if life.award is not None:
        life.award.cancelled = told


def _contracted(life: ProjectHistory, told: Disclosure) -> None:
    """Record a newly signed contract and its milestones."""
    if "amount" in told.facts or life.exact:
        life.signed += 1
        if not (life.earlier or life.firms_mixed):  # verified progress belonged to the previous contractor
            life.percent = None
    if "amount" not in told.facts:
        return
    facts = told.facts
    plan = [Milestone(n, dict(part)) for n, part in enumerate(facts["milestones"], 1)]
    if "method" in facts:  # a small purchase has no award notice
        life.awards.append(Award(len(life.awards) + 1, told, facts["amount"], dict(facts["contractor"])))
    award = life.award.number if life.award else 0
    firm = dict(facts["contractor"])
    life.contracts.append(Contract(life.signed, told, award, firm, facts["amount"], plan))


def _replaced(life: ProjectHistory, told: Disclosure) -> None:
    """End the running contract and cancel its award, because the contractor was replaced."""
    _ended(life, told)
    _award_fell(life, told)


def _ended(life: ProjectHistory, told: Disclosure) -> None:
    """Mark the running contract in a project's history as ended by the log entry `told`, dropping its unfinished
    milestones if it ended early.
    """
    if (contract := life.running) is not None:
        contract.ended = told
        known = all(one.facts for one in life.seen if one.kind == "project.milestone")
        for milestone in _to_do(life, contract):
            milestone.dropped = life.undoes and known and told.kind != "notice.E4"


def _mending(life: ProjectHistory, told: Disclosure) -> None:
    """Record the company engaged to make repairs in the contractor's place."""
    if firm := told.facts.get("contractor"):
        life.menders[firm["credit_code"]] = firm["name"]


def _named(life: ProjectHistory, told: Disclosure) -> Contract | None:
    """Return the project's contract whose number the log entry `told` states, or None."""
    return next((one for one in life.contracts if one.number == told.facts["contract"]), None)


def _paid(life: ProjectHistory, told: Disclosure) -> None:
    """Record a payment and its transaction, working out which contract and company it belongs to."""
    paid, withheld = _moved(told, to="paid"), _moved(told, to="retention")
    issuer, contract = told.facts.get("invoice", {}).get("issuer"), life.contract
    if "contract" in told.facts:
        contract = _named(life, told)
    elif told.facts.get("kind") != "mending" and not life.earlier:  # a replaced contractor can still be paid
        other = contract if life.signed == len(life.contracts) else None
        contract = next((c for c in reversed(life.contracts) if c.firm["credit_code"] == issuer), other)
    firm = dict(contract.firm) if contract else {"credit_code": issuer} if issuer and life.signed else {}
    if issuer in life.menders:
        firm = {"credit_code": issuer, "name": life.menders[issuer]}
    life.payments.append(Payment(told, contract, firm, told.facts.get("kind", ""), paid, withheld))
    _transact(life, told, contract, firm, paid)


def _transact(
    life: ProjectHistory, told: Disclosure, contract: Contract | None, firm: dict[str, str], fen: int
) -> None:
    """Record a transfer of `fen` to a company, unless it is zero or the payee is unknown."""
    if fen and (contract is not None or (firm and life.exact)):
        life.transactions.append(Transaction(told, contract, firm, fen))


def _reversed(life: ProjectHistory, told: Disclosure) -> None:
    """Mark the payment that the log entry `told` names as reversed in a project's history, and record the refund."""
    number = told.facts.get("number")
    for payment in life.payments:
        if payment.seen.facts.get("number") == number and payment.reversed is None:
            payment.reversed = told
            _transact(life, told, payment.contract, payment.firm, -payment.paid)


def _milestone(life: ProjectHistory, number: int | None) -> Milestone | None:
    """Return the latest contract's milestone with this number, or None."""
    contract = life.contract
    return next((m for m in contract.milestones if m.number == number), None) if contract else None


def _verified(life: ProjectHistory, told: Disclosure) -> None:
    """Record a milestone as verified and update the project's progress."""
    life.percent = told.facts.get("percent", life.percent)
    if (milestone := _milestone(life, told.facts.get("milestone"))) is not None:
        milestone.verified = told


def _sent_back(life: ProjectHistory, told: Disclosure) -> None:
    """Count one more rejection, in a project's history, of the contract milestone that the log entry `told` names."""
    if (milestone := _milestone(life, told.facts.get("milestone"))) is not None:
        milestone.returned += 1


def _variation(life: ProjectHistory, told: Disclosure) -> Variation | None:
    """Return the project's contract variation whose number the log entry `told` states, or None."""
    number = told.facts.get("number")
    return next((v for v in life.variations if v.number == number), None)


def _vary(life: ProjectHistory, told: Disclosure) -> None:
    """Add the contract variation proposed in the log entry `told` to a project's history, unless it is already
    there.
    """
    if "number" in told.facts and _variation(life, told) is None:
        life.variations.append(Variation(told.facts["number"], told))


def _vary_noticed(life: ProjectHistory, told: Disclosure) -> None:
    """Mark the contract variation that the log entry `told` names as being on public notice, in a project's
    history.
    """
    if (variation := _variation(life, told)) is not None:
        variation.state = "noticed"


def _varied(life: ProjectHistory, told: Disclosure) -> None:
    """Apply a variation that took effect to the running contract, or to the budget if there is none."""
    variation = _variation(life, told)
    if variation is not None:
        variation.state, variation.effective = "effective", told
    fen, days, scope = (told.facts.get(name, 0) for name in ("fen", "days", "scope"))
    if life.running is None:
        life.added_fen += fen
    elif "number" in told.facts:
        why = variation.seen.text if variation else ""
        change = Change(f"V{told.facts['number']}", told, why, fen, days, bool(scope))
        life.running.changes.append(change)
        left = [
            one for one in _to_do(life, life.running) if told.facts.get("milestone") in (None, one.number)
        ]
        if len(left) == 1:  # older entries do not name the milestone
            left[0].moved += days


def _to_do(life: ProjectHistory, contract: Contract) -> list[Milestone]:
    """Return a contract's unverified milestones; empty when reproducing the open data of older releases, which
    ignored them.
    """
    return [one for one in contract.milestones if one.verified is None and life.exact]


def _resumed(life: ProjectHistory, told: Disclosure) -> None:
    """Extend the running contract and its unfinished milestones by the days of a suspension."""
    days = told.facts.get("days", 0)
    if life.running is not None and days:
        number = 1 + sum(one.id.startswith("S") for one in life.running.changes)
        change = Change(f"S{number}", told, told.facts.get("reason", ""), days=days)
        life.running.changes.append(change)
        for milestone in _to_do(life, life.running):
            milestone.moved += days


def _vary_ended(life: ProjectHistory, told: Disclosure) -> None:
    """Record the final state of a variation that did not take effect."""
    if (variation := _variation(life, told)) is not None:
        variation.state = told.facts.get("state", "ended")


def _accepted(life: ProjectHistory, told: Disclosure) -> None:
    """Record the project's acceptance notice."""
    life.acceptance = told


def _sent_on(life: ProjectHistory, told: Disclosure) -> None:
    """Apply a stage change that voids the acceptance or returns the project to procurement."""
    if voids_acceptance(told) and not life.earlier:
        life.acceptance = None
    if told.facts.get("became") == "procuring" and life.exact and (life.code, told.at) not in life.money_left:
        _replaced(life, told)


def _settled(life: ProjectHistory, told: Disclosure) -> None:
    """Record the final account and the advances still owed, and end the contract."""
    life.settlement, life.owed_back_fen = told, old_advances.owed_back(life)
    _ended(life, told)


def _evaluated(life: ProjectHistory, told: Disclosure) -> None:
    """Record an evaluation result and close the project, with reservations if it was unfavourable."""
    life.evaluations.append(told)
    if life.stage in ("settled", "evaluating") and (told.facts or not life.exact):
        life.stage = "closed" if told.facts.get("good") else "closed_with_reservations"


def _terminated(life: ProjectHistory, told: Disclosure) -> None:
    """Record the project's termination, ending its contract or else cancelling its award."""
    life.terminated = told
    if life.running is None:
        _award_fell(life, told)
    _ended(life, told)


def _reclaimed(life: ProjectHistory, told: Disclosure) -> None:
    """Record money reclaimed from a contractor as a negative transaction."""
    back = sum(p["fen"] for p in told.facts.get("postings", ()) if p["from"] == "paid")
    contract = _named(life, told) if "contract" in told.facts else old_advances.owing(life, told, back)
    unknown = (p.firm for p in reversed(life.payments) if p.contract is None and p.kind == "advance")
    _transact(life, told, contract, contract.firm if contract else next(unknown, {}), -back)


def _struck(life: ProjectHistory, told: Disclosure) -> None:
    """Undo the contributions and transactions in a project's history whose ledger postings the log entry `told`
    reverses.
    """
    numbers = told.facts.get("struck", ())
    for made in life.seen:
        if not any(p["number"] in numbers for p in made.facts.get("postings", ())):
            continue
        if made.kind == "money.contribute":
            life.contributions[made.facts["number"]].fen -= _moved(made, to="committed")
        for one in [one for one in life.transactions if one.seen is made]:
            _transact(life, told, one.contract, one.firm, -one.fen)


def _penalized(life: ProjectHistory, told: Disclosure) -> None:
    """Add a late penalty to the project's total."""
    life.penalty_fen += _moved(told, to="pool")


def _late(life: ProjectHistory, told: Disclosure) -> None:
    """Count one more overdue step for the project."""
    life.overdue += 1


STEPS: dict[str, Callable[[ProjectHistory, Disclosure], None]] = {
    "money.commit": _funded,
    "money.opening": _imported,
    "money.contribute": _contributed,
    "project.invite": _invited,
    "project.opened": _opened,
    "notice.E1": _awarded,
    "project.award_cancelled": _award_fell,
    "money.contract": _contracted,
    "money.replace": _replaced,
    "money.pay": _paid,
    "money.release_retention": _paid,
    "project.mending": _mending,
    "money.reverse": _reversed,
    "project.milestone": _verified,
    "project.milestone_returned": _sent_back,
    "project.variation_proposed": _vary,
    "notice.E6": _vary_noticed,
    "money.supplement": _varied,
    "money.reduce": _varied,
    "project.variation": _varied,
    "project.variation_ended": _vary_ended,
    "project.resume": _resumed,
    "notice.E3": _accepted,
    "project.moved": _sent_on,
    "notice.E4": _settled,
    "notice.E5": _evaluated,
    "money.terminate": _terminated,
    "project.terminated": _terminated,
    "money.reclaim": _reclaimed,
    "money.strike": _struck,
    "money.penalty": _penalized,
    "project.overdue": _late,
}
