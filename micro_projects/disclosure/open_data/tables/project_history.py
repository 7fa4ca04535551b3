"""Reconstruct a project's history by replaying its log entries in order."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import datetime

from micro_projects.disclosure.open_data.tables import old_advances
from micro_projects.disclosure.open_data.tables.history_records import (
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
    follows_replacement,
    voids_acceptance,
)
from micro_projects.disclosure.open_data.tables.input_types import Disclosure
from micro_projects.disclosure.open_data.tables.paper_records import PaperRecord, Register, make_local_code
from micro_projects.disclosure.open_data.tables.versions import NEWEST, Version


@dataclass
class ProjectHistory:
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
    papers: Register = field(default_factory=Register, kw_only=True)
    on_paper: bool = field(default=False, kw_only=True)
    signed: int = field(default=0, kw_only=True)
    """The number of contracts signed, including those whose facts are redacted."""
    contracted_before_fen: int = field(default=0, kw_only=True)
    paid_before_fen: int = field(default=0, kw_only=True)
    """What an imported project had paid before it came here."""
    owed_back_fen: int = field(default=0, kw_only=True)
    """The advances that replaced contractors still owed at the final account."""
    version: Version = field(default=NEWEST, kw_only=True)
    money_left: frozenset[tuple[str, datetime]] = field(default=frozenset(), kw_only=True)
    """The (project, time) of each `money.replace` entry. A replacement that leaves no money has no such entry."""

    @property
    def award(self) -> Award | None:
        """Return the latest award that was not cancelled, or None."""
        return next((award for award in reversed(self.awards) if award.cancelled is None), None)

    @property
    def contract(self) -> Contract | None:
        """Return the latest contract, even if ended; None if there is none or it is redacted."""
        return self.contracts[-1] if self.contracts and self.contracts[-1].number == self.signed else None

    @property
    def running(self) -> Contract | None:
        return self.contract if self.contract is not None and self.contract.ended is None else None

    @property
    def public_fen(self) -> int:
        """Return the public money committed to the project, in fen."""
        return (self.approved_fen or 0) + self.added_fen

    @property
    def contributed_fen(self) -> int:
        """Return the total contributed by partners and residents, in fen."""
        return sum(contribution.fen for contribution in self.contributions.values())

    @property
    def paid_fen(self) -> int:
        """Return the total paid to contractors, net of refunds, in fen."""
        return self.paid_before_fen + sum(transaction.fen for transaction in self.transactions)

    @property
    def retention_fen(self) -> int:
        """Return the retention money still held, in fen."""
        unreversed = [payment for payment in self.payments if payment.reversed is None]
        released = (payment.paid for payment in unreversed if payment.seen.kind == "money.release_retention")
        withheld = sum(payment.withheld for payment in unreversed)
        return withheld - sum(released) - self.sum_paper_postings("paper", "retention")

    @property
    def is_replaced(self) -> bool:
        """Whether the latest contract made on screen ended because its contractor was replaced."""
        ended = self.contract.ended if self.contract else None
        return ended is not None and ended.kind in ("money.replace", "project.moved")

    def sum_contracts(self) -> tuple[int, int]:
        """Return the amount signed and its changes, on screen and on paper, in fen."""
        signed, varied = self.papers.sum_contracts(self.version)
        if self.contract is None or self.is_replaced:
            return signed, varied
        return signed + self.contract.signed_fen, varied + self.contract.fen - self.contract.signed_fen

    def sum_paper_postings(self, act: str, account: str) -> int:
        """Return what an account gave, less what it received, in one kind of posting caused by papers."""
        return sum(
            posting["fen"] * ((posting["from"] == account) - (posting["to"] == account))
            for entry in self.seen
            if entry.kind == f"money.{act}" and "happened_on" in entry.facts
            for posting in entry.facts["postings"]
        )

    def sum_payments(self, sending: str) -> int:
        """Return the total of the unreversed payments in this state of sending, in fen."""
        return sum(
            payment.paid for payment in self.payments if not payment.reversed and payment.sending == sending
        )

    def list_repayments(self) -> list[tuple[Transaction, Disclosure | None]]:
        """Return the recoveries and repaid advances, each with the entry that reversed it, if any."""
        reversals = {
            number: entry
            for entry in self.seen
            if entry.kind == "money.strike"
            for number in entry.facts.get("struck", ())
        }
        return [
            (transaction, reversals.get(transaction.seen.facts["postings"][0]["number"]))
            for transaction in self.transactions
            if transaction.seen.kind == "money.reclaim"
        ]

    def sum_recovered(self, finding: str | None = None) -> int:
        """Return the money recovered on one finding, or on all, in fen."""
        on_paper = sum(
            paper.fen
            for paper in self.papers.list_standing("refund")
            if (code := paper.facts.get("finding")) and finding in (None, code)
        )
        return on_paper - sum(
            transaction.fen
            for transaction, reversal in self.list_repayments()
            if not reversal and (code := transaction.seen.facts.get("finding")) and finding in (None, code)
        )

    def take(self, told: Disclosure) -> None:
        """Replay one log entry onto the project's history; every entry is also appended to `seen`."""
        self.seen.append(told)
        self.on_paper |= told.kind == "project.paper"
        if self.on_paper and (step := PAPER_STEPS.get(told.kind)):
            step(self, told)
            return
        if (self.version == Version.V0_1 and told.kind in READ_LATER) or follows_replacement(told):
            return
        if told.kind == "notice.E3" and self.acceptance is not None and self.version >= Version.V0_2:
            return  # a correction reposts the same acceptance
        if step := STEPS.get(told.kind):
            step(self, told)
        new_stage = (
            told.facts.get("became")
            if told.kind in ("project.moved", "money.opening")
            else STAGES.get(told.kind)
        )
        self.stage = new_stage or self.stage


def _apply_funding(history: ProjectHistory, entry: Disclosure) -> None:
    history.approved = entry
    history.approved_fen = _sum_postings(entry, to="committed") if "postings" in entry.facts else None


def _apply_import(history: ProjectHistory, entry: Disclosure) -> None:
    """Start the history of a project that began elsewhere. Earlier payments count as paid but are no transactions."""
    _apply_funding(history, entry)
    for line in entry.facts.get("imported", ()):
        history.kind = line["ledger_kind"]
        history.paid_before_fen = line.get("paid", 0)
        history.approved_fen = max(line["budget"], line.get("contracted", 0))
        if "amount" not in entry.facts:
            history.contracted_before_fen = line.get("contracted", 0)
    history.on_paper |= bool(history.contracted_before_fen)
    if "amount" in entry.facts:
        _apply_contract(history, entry)


def _sum_postings(entry: Disclosure, *, to: str) -> int:
    """Return the total of a log entry's ledger postings into the account `to`, in fen."""
    return sum(posting["fen"] for posting in entry.facts.get("postings", ()) if posting["to"] == to)


def _apply_contribution(history: ProjectHistory, entry: Disclosure) -> None:
    facts = entry.facts
    if "number" in facts:
        number = facts["number"]
        name = facts.get("name", "")
        contribution = history.contributions.setdefault(number, Contribution(number, name))
        contribution.fen += _sum_postings(entry, to="committed")


def _apply_invitation(history: ProjectHistory, entry: Disclosure) -> None:
    history.invitations.append(Invitation(len(history.invitations) + 1, entry))


def _apply_bid_opening(history: ProjectHistory, entry: Disclosure) -> None:
    if history.invitations:
        history.invitations[-1].opened = entry


def _apply_external_bids(history: ProjectHistory, entry: Disclosure) -> None:
    """Record a procurement held elsewhere, whose one entry stands for both the invitation and the opening."""
    history.invitations.append(Invitation(len(history.invitations) + 1, entry, entry))


def _apply_award(history: ProjectHistory, entry: Disclosure) -> None:
    """Add the announced award, or correct the current one."""
    if "fen" not in entry.facts:
        return
    contractor = dict(entry.facts["contractor"])
    corrected = history.award  # an upheld factual objection reposts the same award
    if corrected is not None:
        corrected.seen = entry
        corrected.fen = entry.facts["fen"]
        corrected.firm = contractor
        corrected.corrected = True
    else:
        number = len(history.awards) + 1
        history.awards.append(
            Award(number, entry, entry.facts["fen"], contractor, invitation=len(history.invitations))
        )


def _cancel_award(history: ProjectHistory, entry: Disclosure) -> None:
    if history.award is not None:
        history.award.cancelled = entry


def _apply_contract(history: ProjectHistory, entry: Disclosure) -> None:
    if history.version >= Version.V0_2:
        history.signed += 1
        history.percent = None  # verified progress belonged to the previous contractor
    elif "amount" in entry.facts:
        history.signed += 1
    if "amount" not in entry.facts:
        return
    facts = entry.facts
    plan = [Milestone(n, dict(part)) for n, part in enumerate(facts["milestones"], 1)]
    if "method" in facts:  # a small purchase has no award notice
        history.awards.append(
            Award(len(history.awards) + 1, entry, facts["amount"], dict(facts["contractor"]))
        )
    award = history.award.number if history.award else 0
    contractor = dict(facts["contractor"])
    history.contracts.append(Contract(history.signed, entry, award, contractor, facts["amount"], plan))


def _apply_contractor_replacement(history: ProjectHistory, entry: Disclosure) -> None:
    _end_contract(history, entry)
    _cancel_award(history, entry)


def _end_contract(history: ProjectHistory, entry: Disclosure) -> None:
    """Mark the running contract as ended. A contract that ended early loses its unfinished milestones."""
    if (contract := history.running) is not None:
        contract.ended = entry
        is_unredacted = all(earlier.facts for earlier in history.seen if earlier.kind == "project.milestone")
        for milestone in _list_unverified_milestones(history, contract):
            milestone.dropped = is_unredacted and entry.kind != "notice.E4"


def _record_repairer(history: ProjectHistory, entry: Disclosure) -> None:
    if contractor := entry.facts.get("contractor"):
        history.menders[contractor["credit_code"]] = contractor["name"]


def _find_named_contract(history: ProjectHistory, entry: Disclosure) -> Contract | None:
    return next(
        (contract for contract in history.contracts if contract.number == entry.facts["contract"]), None
    )


def _apply_payment(history: ProjectHistory, entry: Disclosure) -> None:
    """Record a payment and its transaction, working out which contract and company it belongs to."""
    paid = _sum_postings(entry, to="paid")
    withheld = _sum_postings(entry, to="retention")
    issuer = entry.facts.get("invoice", {}).get("issuer")
    contract = history.contract
    if "contract" in entry.facts:
        contract = _find_named_contract(history, entry)
    elif (
        entry.facts.get("kind") != "mending" and history.version >= Version.V0_2
    ):  # a replaced contractor can still be paid
        fallback = contract if history.signed == len(history.contracts) else None
        contract = next(
            (
                candidate
                for candidate in reversed(history.contracts)
                if candidate.firm["credit_code"] == issuer
            ),
            fallback,
        )
    contractor = (
        dict(contract.firm) if contract else {"credit_code": issuer} if issuer and history.signed else {}
    )
    if issuer in history.menders:
        contractor = {"credit_code": issuer, "name": history.menders[issuer]}
    history.payments.append(Payment(entry, contract, contractor, entry.facts.get("kind", ""), paid, withheld))
    _record_transaction(history, entry, contract, contractor, paid)


def _record_transaction(
    history: ProjectHistory,
    entry: Disclosure,
    contract: Contract | None,
    contractor: dict[str, str],
    fen: int,
) -> None:
    """Record a transfer of `fen` to a company, unless it is zero or the payee is unknown."""
    if fen and (contract is not None or (contractor and history.version >= Version.V0_2)):
        history.transactions.append(Transaction(entry, contract, contractor, fen))


def _apply_payment_reversal(history: ProjectHistory, entry: Disclosure) -> None:
    number = entry.facts.get("number")
    for payment in history.payments:
        if payment.seen.facts.get("number") == number and payment.reversed is None:
            payment.reversed = entry
            _record_transaction(history, entry, payment.contract, payment.firm, -payment.paid)


def _apply_sending(history: ProjectHistory, entry: Disclosure) -> None:
    """Record that a payment was sent, held or not sent after all."""
    for payment in history.payments:
        if entry.facts and payment.seen.facts.get("number") == entry.facts["number"]:
            payment.sending_entry = entry


def _find_milestone(history: ProjectHistory, number: int | None) -> Milestone | None:
    contract = history.contract
    return (
        next((milestone for milestone in contract.milestones if milestone.number == number), None)
        if contract
        else None
    )


def _apply_milestone_verification(history: ProjectHistory, entry: Disclosure) -> None:
    history.percent = entry.facts.get("percent", history.percent)
    if (milestone := _find_milestone(history, entry.facts.get("milestone"))) is not None:
        milestone.verified = entry


def _apply_milestone_rejection(history: ProjectHistory, entry: Disclosure) -> None:
    if (milestone := _find_milestone(history, entry.facts.get("milestone"))) is not None:
        milestone.returned += 1
        milestone.submitted = None


def _apply_milestone_submission(history: ProjectHistory, entry: Disclosure) -> None:
    if (milestone := _find_milestone(history, entry.facts.get("milestone"))) is not None:
        milestone.submitted = entry


def _find_variation(history: ProjectHistory, entry: Disclosure) -> Variation | None:
    number = entry.facts.get("number")
    return next((variation for variation in history.variations if variation.number == number), None)


def _apply_variation_proposal(history: ProjectHistory, entry: Disclosure) -> None:
    if "number" in entry.facts and _find_variation(history, entry) is None:
        history.variations.append(Variation(entry.facts["number"], entry))


def _apply_variation_notice(history: ProjectHistory, entry: Disclosure) -> None:
    if (variation := _find_variation(history, entry)) is not None:
        variation.state = "noticed"


def _apply_effective_variation(history: ProjectHistory, entry: Disclosure) -> None:
    """Apply a variation that took effect to the running contract, or to the budget if there is none."""
    variation = _find_variation(history, entry)
    if variation is not None:
        variation.state = "effective"
        variation.effective = entry
    fen, days, scope = (entry.facts.get(name, 0) for name in ("fen", "days", "scope"))
    if history.running is None:
        history.added_fen += fen
    elif "number" in entry.facts:
        reason = variation.seen.text if variation else ""
        change = Change(f"V{entry.facts['number']}", entry, reason, fen, days, bool(scope))
        history.running.changes.append(change)
        affected = [
            milestone
            for milestone in _list_unverified_milestones(history, history.running)
            if entry.facts.get("milestone") in (None, milestone.number)
        ]
        if len(affected) == 1:  # older entries do not name the milestone
            affected[0].moved += days


def _list_unverified_milestones(history: ProjectHistory, contract: Contract) -> list[Milestone]:
    if history.version == Version.V0_1:  # it neither moved nor dropped them
        return []
    return [milestone for milestone in contract.milestones if milestone.verified is None]


def _apply_resumption(history: ProjectHistory, entry: Disclosure) -> None:
    """Extend the running contract and its unfinished milestones by the days of a suspension."""
    days = entry.facts.get("days", 0)
    if history.running is not None and days:
        number = 1 + sum(earlier.id.startswith("S") for earlier in history.running.changes)
        change = Change(f"S{number}", entry, entry.facts.get("reason", ""), days=days)
        history.running.changes.append(change)
        for milestone in _list_unverified_milestones(history, history.running):
            milestone.moved += days


def _apply_variation_end(history: ProjectHistory, entry: Disclosure) -> None:
    if (variation := _find_variation(history, entry)) is not None:
        variation.state = entry.facts.get("state", "ended")


def _apply_acceptance(history: ProjectHistory, entry: Disclosure) -> None:
    history.acceptance = entry


def _apply_stage_change(history: ProjectHistory, entry: Disclosure) -> None:
    """Apply a stage change that voids the acceptance or returns the project to procurement."""
    if voids_acceptance(entry) and history.version >= Version.V0_2:
        history.acceptance = None
    if (
        entry.facts.get("became") == "procuring"
        and history.version >= Version.V0_2
        and (history.code, entry.at) not in history.money_left
    ):
        _apply_contractor_replacement(history, entry)


def _apply_settlement(history: ProjectHistory, entry: Disclosure) -> None:
    """Record the final account and the advances still owed, and end the contract."""
    history.settlement = entry
    history.owed_back_fen = old_advances.owed_back(history)
    _end_contract(history, entry)


def _apply_evaluation(history: ProjectHistory, entry: Disclosure) -> None:
    """Record an evaluation result and close the project, with reservations if it was unfavourable."""
    history.evaluations.append(entry)
    if history.stage in ("settled", "evaluating") and (entry.facts or history.version == Version.V0_1):
        history.stage = "closed" if entry.facts.get("good") else "closed_with_reservations"


def _apply_termination(history: ProjectHistory, entry: Disclosure) -> None:
    """Record the project's termination, ending its contract or else cancelling its award."""
    history.terminated = entry
    if history.running is None:
        _cancel_award(history, entry)
    _end_contract(history, entry)


def _apply_reclaim(history: ProjectHistory, entry: Disclosure) -> None:
    """Record money reclaimed from a contractor as a negative transaction."""
    reclaimed_fen = sum(
        posting["fen"] for posting in entry.facts.get("postings", ()) if posting["from"] == "paid"
    )
    contract = (
        _find_named_contract(history, entry)
        if "contract" in entry.facts
        else old_advances.owing(history, entry, reclaimed_fen)
    )
    advance_payees = (
        payment.firm
        for payment in reversed(history.payments)
        if payment.contract is None and payment.kind == "advance"
    )
    _record_transaction(
        history, entry, contract, contract.firm if contract else next(advance_payees, {}), -reclaimed_fen
    )


def _apply_income_reversal(history: ProjectHistory, entry: Disclosure) -> None:
    """Undo the contributions and transactions whose ledger postings `entry` reverses."""
    numbers = entry.facts.get("struck", ())
    for original in history.seen:
        if not any(posting["number"] in numbers for posting in original.facts.get("postings", ())):
            continue
        if original.kind == "money.contribute":
            history.contributions[original.facts["number"]].fen -= _sum_postings(original, to="committed")
        for transaction in [
            transaction for transaction in history.transactions if transaction.seen is original
        ]:
            _record_transaction(history, entry, transaction.contract, transaction.firm, -transaction.fen)


def _apply_penalty(history: ProjectHistory, entry: Disclosure) -> None:
    history.penalty_fen += _sum_postings(entry, to="pool")


def _count_overdue_step(history: ProjectHistory, entry: Disclosure) -> None:
    history.overdue += 1


def _apply_paper(history: ProjectHistory, entry: Disclosure) -> None:
    if entry.facts:
        history.papers.by_number[entry.facts["number"]] = PaperRecord(entry)


def _withdraw_paper(history: ProjectHistory, entry: Disclosure) -> None:
    """Let a paper stop counting, and with it the notice that it caused."""
    number = entry.facts.get("withdraws_number", 0)
    if paper := history.papers.by_number.get(number):
        paper.withdrawn = entry
        history.papers.by_number[entry.facts["number"]] = paper
    if history.acceptance and history.acceptance.facts.get("paper_number") == number:
        history.acceptance = None
    if history.settlement and history.settlement.facts.get("paper_number") == number:
        history.settlement = None


def _apply_marks(history: ProjectHistory, entry: Disclosure) -> None:
    if paper := history.papers.by_number.get(entry.facts.get("number", 0)):
        paper.marks = list(entry.facts["paper_marks"])


def _book_paper(history: ProjectHistory, entry: Disclosure) -> None:
    """Record what a paper or its withdrawal moved. The amount counts even if the paper's facts are redacted."""
    postings = entry.facts.get("postings", ())
    fen = sum(each["fen"] * ((each["to"] == "paid") - (each["from"] == "paid")) for each in postings)
    firm, day = {"credit_code": make_local_code(""), "name": ""}, entry.facts.get("happened_on", "")
    if paper := history.papers.by_number.get(entry.facts.get("paper_number", 0)):
        paper.postings += [each["number"] for each in postings]
        firm, day = history.papers.find_firm(paper), paper.day
    if fen:
        history.transactions.append(Transaction(entry, None, firm, fen, day))


def _follow_papers(history: ProjectHistory, entry: Disclosure) -> None:
    history.stage = entry.facts.get("became", history.stage)
    if voids_acceptance(entry):
        history.acceptance = None


def _apply_account_paper(history: ProjectHistory, entry: Disclosure) -> None:
    history.settlement = entry


PAPER_STEPS: dict[str, Callable[[ProjectHistory, Disclosure], None]] = {
    "project.paper": _apply_paper,
    "project.paper_withdrawn": _withdraw_paper,
    "project.paper_marks": _apply_marks,
    "money.paper": _book_paper,
    "project.moved": _follow_papers,
    "notice.E1": lambda history, entry: None,  # the comparison says more
    "notice.E3": _apply_acceptance,
    "notice.E4": _apply_account_paper,
}
"""These replace `STEPS` once a project is on paper, when notices no longer show its stage."""
STEPS: dict[str, Callable[[ProjectHistory, Disclosure], None]] = {
    "money.commit": _apply_funding,
    "money.opening": _apply_import,
    "money.contribute": _apply_contribution,
    "project.invite": _apply_invitation,
    "project.opened": _apply_bid_opening,
    "project.awarded_elsewhere": _apply_external_bids,
    "notice.E1": _apply_award,
    "project.award_cancelled": _cancel_award,
    "money.contract": _apply_contract,
    "money.replace": _apply_contractor_replacement,
    "money.pay": _apply_payment,
    "money.release_retention": _apply_payment,
    "project.mending": _record_repairer,
    "project.sending": _apply_sending,
    "money.reverse": _apply_payment_reversal,
    "project.milestone": _apply_milestone_verification,
    "project.milestone_submitted": _apply_milestone_submission,
    "project.milestone_returned": _apply_milestone_rejection,
    "project.variation_proposed": _apply_variation_proposal,
    "notice.E6": _apply_variation_notice,
    "money.supplement": _apply_effective_variation,
    "money.reduce": _apply_effective_variation,
    "project.variation": _apply_effective_variation,
    "project.variation_ended": _apply_variation_end,
    "project.resume": _apply_resumption,
    "notice.E3": _apply_acceptance,
    "project.moved": _apply_stage_change,
    "notice.E4": _apply_settlement,
    "notice.E5": _apply_evaluation,
    "money.terminate": _apply_termination,
    "project.terminated": _apply_termination,
    "money.reclaim": _apply_reclaim,
    "money.strike": _apply_income_reversal,
    "money.penalty": _apply_penalty,
    "project.overdue": _count_overdue_step,
}
