"""Commands for payments (X7, X11): three different people request, verify and release each one."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.budget_codes import actions as budget_code_actions
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.money.funds.rules import NOTHING_TO_MOVE
from micro_projects.execution.money.invoices import actions as invoice_actions
from micro_projects.execution.money.invoices.rules import InvoiceDetails
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Milestone
from micro_projects.execution.on_screen.payments import conditions as payment_conditions
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments import rules as payment_rules
from micro_projects.execution.on_screen.payments.invoice_numbers import invoice_of
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.rules import NOT_FOR_PURCHASE
from micro_projects.execution.on_screen.sending import actions as sending_actions
from micro_projects.execution.on_screen.sending import rules as sending_rules
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.execution.on_screen.settlement import claims
from micro_projects.execution.on_screen.settlement.models import RepairOrder
from micro_projects.execution.project import overdue_actions, parties, queries, refusals, rules, task_actions
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.machine import KEPT, PAYMENT
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import (
    PAYMENT_RELEASED,
    PAYMENT_RELEASED_NET,
    PAYMENT_RETURNED,
    url,
)
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import require_unbarred
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.i18n.messages import build_message

VERIFIERS = frozenset({"worker"})
"""The staff who verify payments, besides the project's supervisors."""
PAID = N_("项目%(code)s“%(title)s”拨付%(amount)s（第%(number)d号请款），其中质保金%(withheld)s暂扣。")
PAID_WHOLE = N_("项目%(code)s“%(title)s”拨付%(amount)s（第%(number)d号付款申请）。")
RETENTION = N_("项目%(code)s“%(title)s”质保期满，退还质保金%(amount)s（第%(number)d号请款）。")

MENDED = N_("项目%(code)s“%(title)s”代修缺陷的费用%(amount)s，从质保金支付（第%(number)d号请款）。")


def request_payment(
    by: Actor,
    project: Project,
    kind: str,
    milestone: Milestone | None,
    amount: Money,
    invoice: tuple[str, str],
    now: datetime,
    file_id: int | None = None,
    mending: RepairOrder | None = None,
    details: InvoiceDetails | None = None,
    under: Contract | None = None,
) -> PaymentRequest:
    """Create and return a payment request for an advance, milestone, retention or repair order.

    `invoice` is (issuer, number) and covers exactly one request; retention needs no new invoice. `details`
    describes a new invoice, `mending` is the repair order (X11), and `under` selects an earlier contract of the
    same company. Raises `Refused` if a condition is unmet or the invoice was used before.
    """
    permit_step(by, "project.request_payment", project)
    contractor = parties.get_represented_contractor(by)
    contract = _resolve_request_contract(project, contractor, under, mending)
    require(milestone is None or milestone.contract_id == contract.id, refusals.NO_SUCH_PART)
    require(amount > ZERO, NOTHING_TO_MOVE)
    conditions = payment_conditions.to_request(project, contract, kind, milestone, amount, now, mending)
    payment_conditions.refuse(refusals.NOT_PAYABLE, conditions)
    invoice_data = invoice_of(contractor, contract, kind, *invoice)
    request = PaymentRequest(
        project_id=project.id,
        contract_id=contract.id,
        number=queries.next_number(PaymentRequest, project.id),
        kind=kind,
        milestone_id=milestone.id if milestone else None,
        mending_id=mending.id if mending else None,
        amount=amount,
        withheld=_compute_withheld(contract, amount) if kind == "milestone" else ZERO,
        invoice_number=invoice_data.number,
        used_before=invoice_data.used_before,
        invoice_issuer=contractor.credit_code,
        file_id=file_id,
        requested_by=by.id,
        requested_at=now,
        due_at=_compute_payment_deadline(project, milestone, now),
        verified_by=None,
        verified_at=None,
        released_by=None,
        released_at=None,
        returned_reason=None,
        state=PAYMENT.start,
        state_since=now,
    )
    db.session.add(request)
    db.session.flush()
    if not invoice_data.used_before:
        invoice_actions.register_invoice(project, request, contractor, details, now)
    forward_request(by, project, request, now)
    return request


def _compute_withheld(contract: Contract, amount: Money) -> Money:
    """Return the retention on a milestone's payment, with whatever the advance still owes to it."""
    if not contract.retains_advance:
        return rules.withheld(amount, contract.retention)
    earlier = [
        row
        for row in queries.payments(contract.project_id)
        if (row.contract_id, row.kind) == (contract.id, "milestone")
        and row.state not in queries.VOID_PAYMENTS
    ]
    total = contract.advance + Money.sum(row.amount for row in earlier) + amount
    due = rules.withheld(total, contract.retention) - Money.sum(row.withheld for row in earlier)
    return max(ZERO, min(due, amount - Money(1)))  # a payment pays something


def _resolve_request_contract(
    project: Project, contractor: Contractor, chosen_contract: Contract | None, repair: RepairOrder | None
) -> Contract:
    """Return the contract a request falls under: the company's own, or for a repair the one whose retention pays."""
    if repair is not None:
        require(repair.contractor_id == contractor.id, refusals.NOT_YOUR_CONTRACT)
        return require_found(queries.newest_contract(project.id), refusals.NOT_RUNNING)
    contract = require_found(
        chosen_contract or queries.contract_of(project.id, contractor.id), refusals.NOT_YOUR_CONTRACT
    )
    require(
        contract.project_id == project.id and contract.contractor_id == contractor.id,
        refusals.NOT_YOUR_CONTRACT,
    )
    return contract


def forward_request(by: Actor, project: Project, request: PaymentRequest, now: datetime) -> None:
    details = (request.number, request.amount.fen, request.kind)
    audit_trail.write_audit_entry(
        by, "project.request_payment", project.ref, now, number=details[0], fen=details[1], kind=details[2]
    )
    if request.mending_id is not None:
        task_actions.complete_task(project, "mend", now, request.mending_id)
    contract = db.session.get_one(Contract, request.contract_id)
    if payment_conditions.is_contract_over(project, contract) and not payment_conditions.unrequested_amount(
        project, contract, now
    ):
        settlement_actions.close_claim_tasks(project, contract, now)
    for reversed_id in payment_queries.reversed_before(request):
        task_actions.complete_task(project, "request_again", now, reversed_id)
    due = place_queries.due_after(now, get_ruleset(project).verify_days)
    title = str(request.number)
    task_actions.open_task(project, "verify_payment", "worker", now, due=due, ref_id=request.id, title=title)
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)


def _compute_payment_deadline(project: Project, milestone: Milestone | None, now: datetime) -> datetime:
    """Return the payment deadline: `pay_days` calendar days after delivery, or after the request if there is none.

    If that has already passed, allow twice `verify_days` working days from now.
    """
    ruleset = get_ruleset(project)
    since = milestone.delivered_at if milestone and milestone.delivered_at else now
    due = since + timedelta(days=ruleset.pay_days)
    return due if due > now else place_queries.due_after(now, 2 * ruleset.verify_days)


def verify_payment(by: Actor, project: Project, request: PaymentRequest, now: datetime) -> None:
    permit(by, "project.verify_payment", project.place_id, project.path)
    require(not project.purchase, NOT_FOR_PURCHASE)
    if not by.holds(VERIFIERS, project.path):
        require("supervisor" in by.roles, NOT_ALLOWED)
        parties.require_supervisor(by, project)
    require_unbarred(by, project, "verify_payment", request)
    people_actions.require_independent_signer(by, now)
    PAYMENT.target(request.state, "verify")
    payment_conditions.refuse(refusals.PAYMENT_BLOCKED, payment_conditions.check_advance(request))
    request.verified_by = by.id
    request.verified_at = now
    apply_transition(request, PAYMENT, "verify", by=by, at=now, project=project.id)
    task_actions.complete_task(project, "verify_payment", now, request.id)
    due = max(request.due_at, place_queries.due_after(now, get_ruleset(project).verify_days))
    title = str(request.number)
    task_actions.open_task(
        project, "release_payment", "finance", now, due=due, ref_id=request.id, title=title
    )
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)


def release_payment(
    by: Actor,
    project: Project,
    request: PaymentRequest,
    now: datetime,
    sending: sending_rules.SendingDetails | None = None,
) -> None:
    """Release a verified payment as finance staff, post it to the ledger and notify the payee.

    Raises `Refused` if `by` requested or verified it, has a conflict of interest, or any payment condition is unmet
    (invariants 8, 9). `sending` says how it was paid at once; without it the payment is still to be sent.
    """
    permit(by, "project.release_payment", project.place_id, project.path)
    require(not project.purchase, NOT_FOR_PURCHASE)
    require(request.state in queries.OPEN_PAYMENTS, WRONG_STATE, state=request.state, act="release")
    require_unbarred(by, project, "release_payment", request)
    people_actions.require_independent_signer(by, now)
    conditions = payment_conditions.to_release(project, request, by, now)
    payment_conditions.refuse(refusals.PAYMENT_BLOCKED, conditions)
    budget_code_actions.store_inherited_codes(by, project, request, now)
    request.released_by = by.id
    request.released_at = now
    apply_transition(request, PAYMENT, "release", by=by, at=now, project=project.id, fen=request.amount.fen)
    task_actions.complete_task(project, "release_payment", now, request.id)
    params = {"title": project.title, "number": request.number, "amount": request.amount - request.withheld}
    message = (
        build_message(PAYMENT_RELEASED_NET, **params, withheld=request.withheld)
        if request.withheld
        else build_message(PAYMENT_RELEASED, **params)
    )
    inbox.send_notification(
        [parties.payee(request)], message, f"{url(project)}/payments/{request.number}", now
    )
    sending_actions.open_record(by, project, request, sending, now)
    _post_payment(by, project, request, sending, now)
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)


def _post_payment(
    by: Actor,
    project: Project,
    request: PaymentRequest,
    sending: sending_rules.SendingDetails | None,
    now: datetime,
) -> None:
    names = people_queries.names([request.verified_by or 0, by.id])
    handlers = {"requested": request.requested_by, "verified": request.verified_by, "released": by.id}
    facts = {
        "hands": parties.pseudonymize_actors(project, handlers),
        **payment_rules.invoice_facts(request.invoice_issuer, request.invoice_number, request.used_before),
        **sending_rules.build_facts(sending),
        "kind": request.kind,
        "number": request.number,
        "released_by": mark_person_name(names.get(by.id, "")),
        "verified_by": mark_person_name(names.get(request.verified_by or 0, "")),
    }
    contract = db.session.get_one(Contract, request.contract_id)
    if contract.ended_at and request.mending_id is None:  # The same company may have signed a later contract.
        facts["contract"] = queries.contracts(project.id).index(contract) + 1
    params = {
        "code": project.code,
        "title": project.title,
        "amount": request.amount,
        "number": request.number,
    }
    if request.kind in KEPT:
        message = build_message(RETENTION if request.kind == "retention" else MENDED, **params)
        project_actions.release_retention(
            by, project.subject, request.amount, request.id, message, facts, now
        )
        return
    message = (
        build_message(PAID, **params, withheld=request.withheld)
        if request.withheld
        else build_message(PAID_WHOLE, **params)
    )
    project_actions.pay(
        by, project.subject, request.amount, request.withheld, request.id, message, facts, now
    )


def return_payment(by: Actor, project: Project, request: PaymentRequest, reason: str, now: datetime) -> None:
    """Return a payment request to the contractor with a reason; its invoice can then be used again."""
    permit(by, "project.return_payment", project.place_id, project.path)
    if not by.holds(frozenset({"finance"}), project.path):
        require(request.state != "verified", refusals.WITH_FINANCE)
        if not by.holds(VERIFIERS, project.path):
            require("supervisor" in by.roles, NOT_ALLOWED)
            parties.require_supervisor(by, project)
    require(reason.strip(), refusals.REASON_NEEDED)
    request.returned_reason = reason
    apply_transition(request, PAYMENT, "return", by=by, at=now, project=project.id)
    task_actions.complete_task(project, "verify_payment", now, request.id)
    task_actions.complete_task(project, "release_payment", now, request.id)
    message = build_message(PAYMENT_RETURNED, title=project.title, number=request.number, reason=reason)
    inbox.send_notification(
        [parties.payee(request)], message, f"{url(project)}/payments/{request.number}", now
    )
    contract = db.session.get_one(Contract, request.contract_id)
    if payment_conditions.is_contract_over(project, contract) and request.kind not in KEPT:
        settlement_actions.open_claim_task(project, contract, claims.claim(project, contract, now), now)
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)
