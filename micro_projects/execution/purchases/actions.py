"""Commands for small purchases and self-run activities.

The community worker who paid takes the contractor's place, so recusal, rectification, the ledger and bank orders work
as for any contract. The contract is a spending limit with one milestone, which is worth the total of the receipts.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from micro_projects.community.files.exif import ExifData
from micro_projects.community.files.preparing import StoredUpload
from micro_projects.community.journal import actions as journal
from micro_projects.community.journal.actions import apply_transition
from micro_projects.community.letters import actions as inbox
from micro_projects.community.people import queries as people
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.places import queries as places
from micro_projects.disclosure.facts.own_parts import mark_person_name, mark_user_text
from micro_projects.execution.acceptance import actions as acceptances
from micro_projects.execution.acceptance.actions import HandOver
from micro_projects.execution.acceptance.rules import RECEIPTS
from micro_projects.execution.contracts import actions as contracts
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.contracts.template import PlannedMilestone
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.firms.rules import STAFF_PREFIX
from micro_projects.execution.funds import queries as ledger
from micro_projects.execution.kinds.rules import DeliveredItem, Feedback, may_purchase
from micro_projects.execution.milestones import actions as milestones
from micro_projects.execution.milestones import evidence_actions
from micro_projects.execution.milestones.models import Milestone
from micro_projects.execution.payments import actions as payments
from micro_projects.execution.payments.invoicing import normalize_number
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.procurement.actions import require_not_suspended
from micro_projects.execution.project import award_queries, parties, refusals, waiting
from micro_projects.execution.project import queries as projects
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosing import disclose, to_date_argument
from micro_projects.execution.project.machine import MACHINE, PAYMENT
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.purchases import queries, rules
from micro_projects.execution.purchases.models import PurchaseReceipt
from micro_projects.execution.purchases.rules import Receipt
from micro_projects.execution.settlement import actions as settlements
from micro_projects.execution.settlement import claims
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refused, require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

ANNOUNCED = N_("项目%(code)s“%(title)s”预计%(day)s开展或到货，请居民监督员到场。")
CLAIMED = N_("项目%(code)s“%(title)s”申请报销%(amount)s，附票据%(count)d张。")
MILESTONE_EVIDENCE = N_("票据和现场照片")


@dataclass(frozen=True, slots=True)
class Purchase:
    """What staff bought or ran. `method` is a key of `rules.METHODS`; only a service has `feedback`."""

    method: str
    text: str
    lines: Sequence[DeliveredItem]
    photos: Sequence[tuple[StoredUpload, ExifData]]
    receipts: Sequence[Receipt]
    feedback: Feedback | None = None


def can_purchase(project: Project) -> bool:
    """Return whether the project is small enough, contributions included, and no quotations have been invited."""
    return project.state == "funded" and may_purchase(
        project.paperwork, ledger.balance(project.id, "committed"), get_ruleset(project)
    )


def announce_date(by: Actor, project: Project, day: date, now: datetime) -> None:
    """Publish when the activity or delivery is planned, so that supervisors can attend."""
    permit(by, "project.announce_date", project.place_id, project.path)
    require(can_purchase(project), rules.NOT_SMALL)
    require(day >= now.astimezone(ZONE).date(), rules.DATE_PASSED)
    project.planned_on = day
    waiting.complete_task(project, "purchase", now)
    due = places.due_after(waiting.end_of(day), get_ruleset(project).procure_days)
    waiting.open_task(project, "purchase", "worker", now, due=due)
    journal.write_audit_entry(by, "project.announce_date", project.ref, now)
    message = build_message(ANNOUNCED, code=project.code, title=project.title, day=to_date_argument(day))
    inbox.send_notification(parties.supervisors(project), message, url(project), now)
    disclose(project, "date_announced", message, now, {"planned_on": day.isoformat()})


def record_purchase(by: Actor, project: Project, purchase: Purchase, now: datetime) -> None:
    """Record a finished purchase or activity, claim its receipts and ask the supervisors to check it."""
    permit(by, "project.purchase", project.place_id, project.path)
    MACHINE.target(project.state, "purchase")
    require(can_purchase(project), rules.NOT_SMALL)
    require(purchase.method in rules.METHODS, refusals.NO_SUCH_PART)
    parties.require_no_conflict_of_interest(by, project)
    parties.require_no_open_termination(project)
    require(parties.supervisors(project) - with_households([by.id]), rules.NO_SUPERVISOR)
    project.purchase = purchase.method
    waiting.complete_task(project, "procure", now)
    db.session.flush()
    milestone = _open_contract(by, project, purchase, now)
    for photo, metadata in purchase.photos:
        evidence_actions.add(by, project, milestone, photo, project.title, metadata, False, now)
    milestones.deliver(by, project, milestone, purchase.text, now, purchase.lines)
    claim_receipts(by, project, purchase.receipts, now)
    acceptances.request_acceptance(by, project, purchase.text, now, feedback=purchase.feedback)


def _open_contract(by: Actor, project: Project, purchase: Purchase, now: datetime) -> Milestone:
    """Reserve the project's money for reimbursing `by`, start the project and return its only milestone."""
    ruleset, today = get_ruleset(project), now.astimezone(ZONE).date()
    contract = Contract(
        project_id=project.id,
        contractor_id=_get_payee(by, now).id,
        number=f"{project.code}-BX",
        amount=ledger.balance(project.id, "committed"),
        advance=ZERO,
        retention=0,
        penalty=0,
        penalty_most=0,
        signed_on=today,
        starts_on=min([today, *(line.delivered_on for line in purchase.lines)]),
        ends_on=today,
        by_id=by.id,
        at=now,
    )
    check_deadline = places.due_after(now, ruleset.inspect_days + ruleset.accept_days).astimezone(ZONE).date()
    part = PlannedMilestone(RECEIPTS, MILESTONE_EVIDENCE, 100, contract.amount, check_deadline)
    contracts.store_contract(by, project, contract, [part], "purchase", now)
    apply_transition(project, MACHINE, "start", by=by, at=now)
    return projects.milestone_of(contract.id, 1)


def _get_payee(by: Actor, now: datetime) -> Contractor:
    """Return the staff member's payee record, creating it on their first purchase."""
    payee = award_queries.contractor_of(by.id)
    if payee is None:
        code = STAFF_PREFIX + people.vault().index("payee", str(by.id)).hex()[:12].upper()
        name = people.names([by.id])[by.id]
        payee = Contractor(
            person_id=by.id,
            kind="staff",
            name=name,
            credit_code=code,
            address="",
            phone="",
            owner="",
            registered_at=now,
        )
        db.session.add(payee)
        db.session.flush()
    require(payee.kind == "staff", refusals.HAS_INTEREST)
    require_not_suspended(payee, now)
    return payee


def claim_receipts(by: Actor, project: Project, receipts: Sequence[Receipt], now: datetime) -> PaymentRequest:
    """Request reimbursement of the receipts and publish them; again only if the last request came back."""
    permit(by, "project.claim_receipts", project.place_id, project.path)
    require(project.purchase, rules.NOT_SMALL)
    contract, earlier = parties.require_contractor(by, project), queries.find_claim(project.id)
    require(earlier is None or earlier.state in projects.VOID_PAYMENTS, rules.CLAIMED)
    _validate_receipts(project, receipts, now)
    number = projects.next_number(PaymentRequest, project.id)
    payee = db.session.get_one(Contractor, contract.contractor_id)
    claim = PaymentRequest(
        project_id=project.id,
        contract_id=contract.id,
        number=number,
        kind="milestone",
        milestone_id=projects.milestone_of(contract.id, 1).id,
        amount=Money.sum(receipt_entry.amount for receipt_entry in receipts),
        withheld=ZERO,
        invoice_number=f"{contract.number}{number}",
        invoice_issuer=payee.credit_code,
        requested_by=by.id,
        requested_at=now,
        due_at=places.due_after(now, get_ruleset(project).pay_days),
        state=PAYMENT.start,
        state_since=now,
    )
    db.session.add(claim)
    db.session.flush()
    for row, entered in enumerate(receipts, 1):
        receipt = entered._replace(number=normalize_number(entered.number))
        if earlier_use := queries.find_earlier_use(receipt):
            raise Refused(rules.RECEIPT_USED, row=row, code=projects.by_id(earlier_use.project_id).code)
        db.session.add(PurchaseReceipt(project_id=project.id, payment_id=claim.id, **receipt._asdict()))
        db.session.flush()
    waiting.complete_task(project, "claim_receipts", now)
    payments.forward_request(by, project, claim, now)
    _disclose_receipts(project, claim, payee, now)
    return claim


def _validate_receipts(project: Project, receipts: Sequence[Receipt], now: datetime) -> None:
    """Raise `Refused` unless the receipts date from the project's time and its money covers them."""
    require(receipts, rules.NO_RECEIPT)
    first_day, today = (at.astimezone(ZONE).date() for at in (project.born_at, now))
    for row, receipt in enumerate(receipts, 1):
        require(
            first_day <= receipt.issued_on <= today and receipt.amount > ZERO, rules.WRONG_RECEIPT, row=row
        )
    total, limit = (
        Money.sum(receipt_entry.amount for receipt_entry in receipts),
        ledger.balance(project.id, "contracted"),
    )
    require(total <= limit, rules.OVER_LIMIT, total=total, limit=limit)
    require(total == limit or not claims.is_over(project), rules.NOT_AS_SETTLED, total=total, limit=limit)


def _disclose_receipts(project: Project, claim: PaymentRequest, payee: Contractor, now: datetime) -> None:
    """Publish a reimbursement's receipts, with the hashes of their scans."""
    rows = [
        {
            "document": scan.sha256.hex(),
            "fen": receipt.amount.fen,
            "issued_on": receipt.issued_on.isoformat(),
            "receipt_number": receipt.number,
            "seller": mark_user_text(receipt.seller),
            "title": mark_user_text(receipt.title),
        }
        for receipt, scan in queries.list_receipts(claim.id)
    ]
    message = build_message(
        CLAIMED, code=project.code, title=project.title, amount=claim.amount, count=len(rows)
    )
    facts = {"claimant": mark_person_name(payee.name), "expenses": rows, "number": claim.number}
    disclose(project, "receipts", message, now, facts)


def accept_purchase(by: Actor, project: Project, hand_over: HandOver, now: datetime) -> None:
    """Verify what the supervisor passed and its receipts, then accept the project and post notice E3."""
    permit(by, "project.accept", project.place_id, project.path)
    require(project.purchase, rules.NOT_SMALL)
    milestone = projects.milestone(project.id, 1)
    if milestone.state == "inspected":
        milestones.mark_verified(by, project, milestone, "", now)
    acceptances.accept(by, project, hand_over, now)
    claim = queries.find_claim(project.id)
    if claim is not None and claim.state == "requested":
        payments.verify_payment(by, project, claim, now)


def settle_purchase(by: Actor, project: Project, text: str, now: datetime) -> None:
    """Release the verified reimbursement and close the final account."""
    permit(by, "project.settle", project.place_id, project.path)
    require(project.purchase, rules.NOT_SMALL)
    claim = queries.find_claim(project.id)
    if claim is not None and claim.state in projects.OPEN_PAYMENTS:
        payments.release_payment(by, project, claim, now)
    settlements.settle(by, project, text, now)
