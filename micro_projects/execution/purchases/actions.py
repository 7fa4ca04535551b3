"""Commands for small purchases, repairs and self-run activities.

The community worker who paid takes the contractor's place, so recusal, rectification, the ledger and bank orders work
as for any contract. The contract is a spending limit with one milestone, which is worth the amount claimed.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.files.exif import ExifData
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.acceptance import actions as acceptance_actions
from micro_projects.execution.acceptance.actions import HandOver
from micro_projects.execution.acceptance.rules import RECEIPTS
from micro_projects.execution.activities.queries import list_scheduled
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contracts import actions as contract_actions
from micro_projects.execution.contracts import variation_actions
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.contracts.template import PlannedMilestone
from micro_projects.execution.funds import queries as funds_queries
from micro_projects.execution.milestones import actions as milestone_actions
from micro_projects.execution.milestones import evidence_actions
from micro_projects.execution.milestones.models import Milestone
from micro_projects.execution.payments import actions as payment_actions
from micro_projects.execution.payments import queries as payment_queries
from micro_projects.execution.payments.invoice_numbers import normalize_number
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project import award_queries, interest_queries, parties, refusals, task_actions
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.disclosure_actions import disclose, to_date_argument
from micro_projects.execution.project.machine import MACHINE, PAYMENT
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.execution.project.obstacle_queries import require_unblocked
from micro_projects.execution.project.real_days import validate_day
from micro_projects.execution.project.rules import needs_council_approval
from micro_projects.execution.purchases import (
    early_spending,
    overrun_actions,
    payer_actions,
    queries,
    receipt_actions,
    rules,
    seller_actions,
)
from micro_projects.execution.purchases.models import PurchaseReceipt
from micro_projects.execution.purchases.payee_queries import build_payee_facts
from micro_projects.execution.purchases.rules import Receipt
from micro_projects.execution.sending.rules import SendingDetails
from micro_projects.execution.services_and_goods.rules import DeliveredItem, Feedback, may_purchase
from micro_projects.execution.settlement import actions as settlement_actions
from micro_projects.execution.settlement import claims
from micro_projects.execution.urgent import rules as urgent_rules
from micro_projects.execution.urgent.actions import close_termination
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

ANNOUNCED = N_("项目%(code)s“%(title)s”预计%(day)s开展或到货，请居民监督员到场。")
REPAIR_ANNOUNCED = N_("项目%(code)s“%(title)s”预计%(day)s维修，请居民监督员到场。")
HAS_SCHEDULE = N_("已安排的活动不会随之改期。如需改期并通知居民，请打开相应活动，点击“修改或改期”。")
CLAIMED = N_("项目%(code)s“%(title)s”申请报销%(amount)s，附票据%(count)d张。")
OVERRUN = N_("票据合计%(total)s，最多可报销%(limit)s。如为小额超支，经街道在验收时同意，可从预备金中补足。")
LARGE_OVERRUN = N_("票据合计%(total)s，最多可报销%(limit)s。超支金额过大，不得从预备金中补足，请核对金额。")
READ = N_("请核对第%(row)d张票据：%(seller)s，%(title)s，%(amount)s，%(day)s开票，号码%(number)s。")
MILESTONE_EVIDENCE = N_("票据和现场照片")


@dataclass(frozen=True, slots=True)
class Purchase:
    """What staff bought or ran. `method` is a key of `rules.METHODS`; only a service has `feedback`.

    A repair has no `lines`, and its two `photos` show the place before and after.
    """

    method: str
    text: str
    lines: Sequence[DeliveredItem]
    photos: Sequence[tuple[StoredUpload, ExifData]]
    receipts: Sequence[Receipt]
    feedback: Feedback | None = None
    payee: rules.Payee | None = None
    done_on: date | None = None
    """The real day of a repair."""


def can_purchase(project: Project) -> bool:
    """Return whether the project is small enough, contributions included, and no quotations have been invited."""
    if project.state != "funded":
        return False
    amount = max(funds_queries.balance(project.id, "committed"), project.asked or ZERO)
    return may_purchase(project.paperwork, amount, get_ruleset(project))


def uses_receipts(project: Project) -> bool:
    """Return whether the project has taken the receipt route, or still can."""
    return bool(project.purchase) or can_purchase(project)


def announce_date(by: Actor, project: Project, day: date, now: datetime) -> None:
    """Publish when the activity or delivery is planned, so that supervisors can attend."""
    permit(by, "project.announce_date", project.place_id, project.path)
    require(can_purchase(project), rules.NOT_SMALL)
    require(day >= now.astimezone(ZONE).date(), rules.DATE_PASSED)
    require(project.stopped_at is None, urgent_rules.STOPPED)
    set_planned_days(project, day, day, now)
    if list_scheduled(project):
        slips.warn(build_message(HAS_SCHEDULE))
    audit_trail.write_audit_entry(by, "project.announce_date", project.ref, now)
    text = REPAIR_ANNOUNCED if project.small_repair else ANNOUNCED
    message = build_message(text, code=project.code, title=project.title, day=to_date_argument(day))
    inbox.send_notification(parties.supervisors(project), message, url(project), now)
    disclose(project, "date_announced", message, now, {"planned_on": day.isoformat()})


def set_planned_days(project: Project, first: date, last: date, now: datetime) -> None:
    """Note the first planned day, and count the deadline for recording the purchase from the last."""
    project.planned_on = first
    due = place_queries.due_after(task_actions.end_of(last), get_ruleset(project).procure_days)
    if task := next(
        (task for task in project_queries.list_open_tasks(project.id) if task.what == "purchase"), None
    ):
        task_actions.extend_deadline(task, due)
    else:
        task_actions.open_task(project, "purchase", "worker", now, due=due)


def record_purchase(
    by: Actor, project: Project, purchase: Purchase, now: datetime, *, early_reason: str = ""
) -> None:
    """Record a finished purchase or activity, claim its receipts and ask the supervisors to check it."""
    permit(by, "project.purchase", project.place_id, project.path)
    MACHINE.target(project.state, "purchase")
    require(can_purchase(project), rules.NOT_SMALL)
    require(purchase.method in rules.METHODS, refusals.NO_SUCH_PART)
    require((purchase.method == "repair") == (project.kind == "works"), refusals.NO_SUCH_PART)
    barred = interest_queries.find_people(project.id, interest_queries.BARRED_FROM_PURCHASE)
    require(by.id not in barred, refusals.HAS_INTEREST)
    if project.stopped_at:  # the work was finished before the stop, as its receipts must show
        close_termination(project, now)
    require_unblocked(project, "purchase")
    require(parties.supervisors(project) - with_households([by.id]), rules.NO_SUPERVISOR)
    project.purchase = purchase.method
    if purchase.done_on and not early_spending.allows_early(project, purchase.done_on, project.title):
        validate_day(purchase.done_on, project.born_at.astimezone(ZONE).date(), now)
    task_actions.complete_task(project, "procure", now)
    db.session.flush()
    milestone = _open_contract(by, project, purchase, now)
    before_id = after_id = None
    if purchase.method == "repair":
        before_id, after_id = _add_repair_photos(by, project, milestone, purchase, now)
    else:
        for photo, metadata in purchase.photos:
            evidence_actions.add(
                by, project, milestone, photo, project.title, metadata, show_spot=False, now=now
            )
    milestone_actions.deliver(
        by, project, milestone, purchase.text, now, purchase.lines, done_on=purchase.done_on
    )
    claim_receipts(by, project, purchase.receipts, now, payee=purchase.payee, early_reason=early_reason)
    acceptance_actions.request_acceptance(
        by,
        project,
        purchase.text,
        now,
        before_file_id=before_id,
        after_file_id=after_id,
        feedback=purchase.feedback,
    )


def _add_repair_photos(
    by: Actor, project: Project, milestone: Milestone, purchase: Purchase, now: datetime
) -> tuple[int, int]:
    """Add the photos before and after a repair to its evidence, and return their file ids."""
    captions = (rules.BEFORE_REPAIR, rules.AFTER_REPAIR)
    require(len(purchase.photos) == len(captions), rules.REPAIR_PHOTOS_NEEDED)
    rows = [
        evidence_actions.add(by, project, milestone, photo, caption, metadata, show_spot=False, now=now)
        for (photo, metadata), caption in zip(purchase.photos, captions, strict=True)
    ]
    before, after = (db.session.get_one(File, row.file_id) for row in rows)
    require(before.is_photo and after.is_photo and before.sha256 != after.sha256, rules.REPAIR_PHOTOS_NEEDED)
    return before.id, after.id


def _open_contract(by: Actor, project: Project, purchase: Purchase, now: datetime) -> Milestone:
    """Reserve the project's money for reimbursing `by`, start the project and return its only milestone."""
    ruleset = get_ruleset(project)
    today = now.astimezone(ZONE).date()
    contract = Contract(
        project_id=project.id,
        contractor_id=payer_actions.get_personal_payee(by.id, now).id,
        number=f"{project.code}-BX",
        amount=funds_queries.balance(project.id, "committed"),
        advance=ZERO,
        retention=0,
        penalty=0,
        penalty_most=0,
        signed_on=today,
        starts_on=min([purchase.done_on or today, *(line.delivered_on for line in purchase.lines)]),
        ends_on=today,
        by_id=by.id,
        at=now,
    )
    check_deadline = (
        place_queries.due_after(now, ruleset.inspect_days + ruleset.accept_days).astimezone(ZONE).date()
    )
    part = PlannedMilestone(RECEIPTS, MILESTONE_EVIDENCE, 100, contract.amount, check_deadline)
    contract_actions.store_contract(by, project, contract, [part], "purchase", now)
    apply_transition(project, MACHINE, "start", by=by, at=now)
    return project_queries.milestone_of(contract.id, 1)


def claim_receipts(
    by: Actor,
    project: Project,
    receipts: Sequence[Receipt],
    now: datetime,
    *,
    payee: rules.Payee | None = None,
    early_reason: str = "",
) -> PaymentRequest:
    """Request reimbursement of the receipts and publish them; again only if the last request came back."""
    permit(by, "project.claim_receipts", project.place_id, project.path)
    require(project.purchase, rules.NOT_SMALL)
    contract = parties.require_contractor(by, project)
    earlier = queries.find_claim(project.id)
    require(earlier is None or earlier.state in project_queries.VOID_PAYMENTS, rules.CLAIMED)
    validate_receipts(project, receipts, now)
    early_spending.explain_claim(by, project, [receipt.issued_on for receipt in receipts], early_reason, now)
    amount = validate_total(project, receipts)
    number = project_queries.next_number(PaymentRequest, project.id)
    claimant = db.session.get_one(Contractor, contract.contractor_id)
    claim = PaymentRequest(
        project_id=project.id,
        contract_id=contract.id,
        number=number,
        kind="milestone",
        milestone_id=project_queries.milestone_of(contract.id, 1).id,
        amount=amount,
        withheld=ZERO,
        invoice_number=f"{contract.number}{number}",
        invoice_issuer=claimant.credit_code,
        direct_payee=seller_actions.resolve_payee(by, project, receipts, payee, now),
        requested_by=by.id,
        requested_at=now,
        due_at=place_queries.due_after(now, get_ruleset(project).pay_days),
        state=PAYMENT.start,
        state_since=now,
    )
    db.session.add(claim)
    db.session.flush()
    _store_receipts(project, claim, receipts)
    task_actions.complete_task(project, "claim_receipts", now)
    payment_actions.forward_request(by, project, claim, now)
    disclose_receipts(project, claim, claimant, now, receipts)
    if payee and payee.payer:
        payer_actions.announce_payer(by, project, claim, payee.reason, now)
    return claim


def validate_receipts(project: Project, receipts: Sequence[Receipt], now: datetime) -> None:
    """Raise `Refused` unless the receipts date from the project's time."""
    require(receipts, rules.NO_RECEIPT)
    seller_actions.require_same_seller(project, receipts)
    first_day, today = (at.astimezone(ZONE).date() for at in (project.born_at, now))
    for row, receipt in enumerate(receipts, 1):
        require(
            first_day <= receipt.issued_on <= today
            or early_spending.allows_early(project, receipt.issued_on, receipt.title),
            rules.WRONG_DATE,
            row=row,
            day=receipt.issued_on.isoformat(),
            first_day=first_day.isoformat(),
        )
        require(min(receipt.amount, receipt.charged) > ZERO, rules.WRONG_RECEIPT, row=row)
        require(
            urgent_rules.is_before_stop(receipt.issued_on, project.stopped_at, ZONE), urgent_rules.STOPPED
        )


def _store_receipts(project: Project, claim: PaymentRequest, receipts: Sequence[Receipt]) -> None:
    """Store a claim's receipts with what their invoices say. Raises `Refused` if one is in use."""
    parts = rules.split_reimbursement([receipt.charged for receipt in receipts], claim.amount)
    for row, (entered, part) in enumerate(zip(receipts, parts, strict=True), 1):
        receipt = entered._replace(number=normalize_number(entered.number))
        receipt_actions.require_unused(project, receipt, row, part)
        columns = receipt._asdict() | receipt_actions.compare_with_invoice(project, receipt)
        db.session.add(PurchaseReceipt(project_id=project.id, payment_id=claim.id, **columns))
        db.session.flush()
        if columns["source"] != "typed":
            shown = {name: columns[name] for name in ("seller", "title", "number", "amount")}
            slips.warn(build_message(READ, row=row, day=to_date_argument(receipt.issued_on), **shown))


def validate_total(project: Project, receipts: Sequence[Receipt]) -> Money:
    """Return how much of the receipts the project's money covers. Only a corrected amount changes a settlement."""
    total = Money.sum(receipt.charged for receipt in receipts)
    limit = funds_queries.balance(project.id, "contracted")
    require(limit, rules.OVER_LIMIT, total=total, limit=limit)
    if claims.is_over(project) and payment_queries.had_wrong_amount(project.id):
        milestone = project_queries.milestone(project.id, 1)
        amount = min(total, max(limit, milestone.amount))
        if amount > limit:
            variation_actions.require_within(project, milestone, amount - limit)
        if amount < total:
            slips.warn(build_message(LARGE_OVERRUN, total=total, limit=amount))
        return amount
    slips.check_amount(project.code, total, limit, slips.BUDGET)
    require(total >= limit or not claims.is_over(project), rules.NOT_AS_SETTLED, total=total, limit=limit)
    if total > limit:
        ruleset = get_ruleset(project)
        is_minor = not needs_council_approval((), total - limit, limit, ruleset.variation, False)
        text = OVERRUN if is_minor and may_purchase(project.paperwork, total, ruleset) else LARGE_OVERRUN
        slips.warn(build_message(text, total=total, limit=limit))
    return min(total, limit)


def disclose_receipts(
    project: Project,
    claim: PaymentRequest,
    payee: Contractor,
    now: datetime,
    wording: Sequence[rules.Receipt],
) -> None:
    """Publish a reimbursement's receipts, with the hashes of their scans.

    Sellers and titles come from `wording`, because the stored ones may have been redacted since.
    """
    stored = queries.list_receipts(claim.id)
    parts = rules.split_reimbursement([receipt.charged for receipt, _scan in stored], claim.amount)
    rows = [
        {
            "document": scan.sha256.hex(),
            "fen": receipt.amount.fen,
            "issued_on": receipt.issued_on.isoformat(),
            "read_from": "typed" if receipt.differences else receipt.source,
            "receipt_number": receipt.number,
            "reimbursed": part.fen,
            "seller": mark_user_text(shown.seller),
            "title": mark_user_text(shown.title),
            **_build_share_facts(receipt),
        }
        for (receipt, scan), part, shown in zip(stored, parts, wording, strict=True)
    ]
    message = build_message(
        CLAIMED, code=project.code, title=project.title, amount=claim.amount, count=len(rows)
    )
    facts = {"claimant": mark_person_name(payee.name), "expenses": rows, "number": claim.number}
    disclose(project, "receipts", message, now, {**facts, **build_payee_facts(claim)})


def _build_share_facts(receipt: PurchaseReceipt) -> dict[str, object]:
    """Return the project's share of a receipt and the other projects that use it, where there are any."""
    others = receipt_actions.list_sharing_projects(queries.to_receipt(receipt), receipt.id)
    facts = {"project_share": (receipt.share or ZERO).fen, "shared_with": " ".join(others)}
    return {key: value for key, value in facts.items() if value}


def accept_purchase(
    by: Actor, project: Project, hand_over: HandOver, now: datetime, *, cover_overrun: bool = False
) -> None:
    """Verify what the supervisor passed and its receipts, then accept the project and post notice E3.

    `cover_overrun` is the officer's consent to pay from the reserve what the receipts exceed the approval by.
    """
    permit(by, "project.accept", project.place_id, project.path)
    require(project.purchase, rules.NOT_SMALL)
    milestone = project_queries.milestone(project.id, 1)
    claim = queries.find_claim(project.id)
    if claim is not None and claim.state == "requested":
        receipt_actions.check_before_acceptance(project, claim.id)
    if cover_overrun and claim is not None and queries.compute_overrun(claim):
        overrun_actions.cover_overrun(by, project, claim, now)
        payee = award_queries.contractor(claim.invoice_issuer)
        disclose_receipts(project, claim, payee, now, queries.list_redacted_receipts(claim.id))
    if milestone.state == "inspected":
        milestone_actions.mark_verified(by, project, milestone, "", now)
    acceptance_actions.accept(by, project, hand_over, now)
    if claim is not None and claim.state == "requested":
        payment_actions.verify_payment(by, project, claim, now)


def settle_purchase(
    by: Actor, project: Project, text: str, now: datetime, sending: SendingDetails | None = None
) -> None:
    """Release the verified reimbursement and close the final account."""
    permit(by, "project.settle", project.place_id, project.path)
    require(project.purchase, rules.NOT_SMALL)
    claim = queries.find_claim(project.id)
    if claim is not None and claim.state in project_queries.OPEN_PAYMENTS:
        payment_actions.release_payment(by, project, claim, now, sending)
    settlement_actions.settle(by, project, text, now)
