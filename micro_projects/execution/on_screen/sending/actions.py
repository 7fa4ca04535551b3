"""Record and disclose the sending of released payments, and hold those of a contractor that has left."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import second_person
from micro_projects.community.places.queries import subjects_below
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.execution.contractors.conflict_queries import require_untied_from_payees
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.freezes.rules import FROZEN
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts import actions as debt_actions
from micro_projects.execution.on_screen.payments import advance_actions
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.sending import queries, rules
from micro_projects.execution.on_screen.sending.models import Sending
from micro_projects.execution.on_screen.sending.rules import SendingDetails
from micro_projects.execution.project import parties, refusals
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.disclosure_actions import disclose, to_date_argument
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import url
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

SENT = N_("项目%(code)s“%(title)s”第%(number)d号付款%(amount)s已于%(day)s付出（%(method)s）。")
CORRECTED = N_("更正：项目%(code)s“%(title)s”第%(number)d号付款%(amount)s是%(day)s付出的（%(method)s）。")
NOT_SENT = N_("项目%(code)s“%(title)s”第%(number)d号付款%(amount)s没有银行付出的依据了，改记为还没有付出。")
HELD = N_("项目%(code)s“%(title)s”的合同提前结束，已拨付的第%(number)d号付款%(amount)s暂缓付出。")
HELD_IF_UNSENT = N_(
    "项目%(code)s“%(title)s”的合同提前结束，已拨付的第%(number)d号付款%(amount)s付出情况未登记：还没有付的暂缓付出，已经付的由财务补登。"
)
CLEARED = N_("项目%(code)s“%(title)s”第%(number)d号付款%(amount)s解除暂缓，照常付出。")


def open_record(
    by: Actor, project: Project, payment: PaymentRequest, details: SendingDetails | None, now: datetime
) -> None:
    """Start the record of a payment that `by` is releasing; `details` if it is paid at once."""
    if details:
        _require_valid(payment, details, now)
    record = _store(payment, details)
    if project.state == "terminated" or db.session.get_one(Contract, payment.contract_id).ended_at:
        record.cleared_by = by.id
        db.session.flush()


def get_recordable_status(payment: PaymentRequest) -> queries.SendingStatus:
    """Return a payment's status. Raises `Refused` if its sending cannot be recorded by hand."""
    status = _get_status(payment)
    require(not status.is_with_bank, rules.ALREADY_SENT)
    require(status.open_order_id is None, rules.IN_ORDER)
    require(not status.is_being_withdrawn, refusals.REVERSAL_OPEN)
    return status


def record_sending(
    by: Actor, project: Project, payment: PaymentRequest, details: SendingDetails, now: datetime
) -> None:
    """Record or correct how and when finance paid without a payment order."""
    permit(by, "project.record_sending", project.place_id, project.path)
    status = get_recordable_status(payment)
    require_untied_from_payees(by.id, [payment.id], now)
    _require_valid(payment, details, now)
    require_before_freeze(project, details)
    if status.hold_start:
        ended_on = status.hold_start.astimezone(ZONE).date()
        require(details.sent_on <= ended_on, rules.ON_HOLD, day=ended_on.isoformat())
    if (status.method, status.sent_on) != tuple(details):
        _change(by, project, payment, details, CORRECTED if status.method else SENT, now)


def require_before_freeze(project: Project, details: SendingDetails) -> None:
    """Raise `Refused` if the money is frozen and would have left on a later day than the freeze began."""
    assert project.cycle_id is not None
    for freeze in freeze_queries.list_in_force(project.id, project.cycle_id):
        frozen_on = (freeze.confirmed_at or freeze.asked_at).astimezone(ZONE).date()
        require(details.sent_on <= frozen_on, FROZEN, document=freeze.document)


def disclose_bank_changes(by: Actor, path: str, now: datetime) -> None:
    """Disclose what an order or a statement has just changed about the sending of an area's payments."""
    _follow_bank(by, PaymentRequest.project_id.in_(subjects_below("project", [path])), now)


def disclose_earlier_sending(by: Actor, payment: PaymentRequest, now: datetime) -> None:
    """Disclose bank evidence from before sending was recorded, so that open data agrees with the pages."""
    project = project_queries.by_id(payment.project_id)
    permit(by, "project.disclose_sending", project.place_id, project.path)
    _follow_bank(by, PaymentRequest.id == payment.id, now)


def announce_holds(project: Project, contract: Contract, now: datetime) -> None:
    """Disclose the payments that the end of a contract has put on hold, and warn finance and the payee."""
    for payment_id, status in queries.load_statuses(project.id).items():
        payment = db.session.get_one(PaymentRequest, payment_id)
        if status.is_held and payment.contract_id == contract.id:
            text = HELD_IF_UNSENT if status.state == "unrecorded" else HELD
            message = _disclose(project, payment, text, {"on_hold": True, "sending": status.state}, now)
            _notify(project, payment, message, now)


def require_liftable(payment: PaymentRequest) -> None:
    """Raise `Refused` unless the payment is on hold and verified work has earned it."""
    status = _get_status(payment)
    require(status.is_held, rules.NOT_ON_HOLD)
    require(not status.is_being_withdrawn, refusals.REVERSAL_OPEN)
    contract = db.session.get_one(Contract, payment.contract_id)
    require(payment.kind != "advance" or not advance_actions.unearned(contract), rules.UNEARNED)


def lift_hold(by: Actor, project: Project, payment: PaymentRequest, reason: str, now: datetime) -> None:
    """Allow a held payment for verified work to be sent after all."""
    permit(by, "project.lift_payment_hold", project.place_id, project.path)
    require_liftable(payment)
    second_person.require_independent(by, [payment.released_by], now, refusals.OWN_WORK)
    require_untied_from_payees(by.id, [payment.id], now)
    require(reason.strip(), refusals.REASON_NEEDED)
    _store(payment, None).cleared_by = by.id
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.lift_payment_hold", project.ref, now, number=payment.number)
    facts = {"on_hold": False, "reason": mark_user_text(reason), "sending": "unsent"}
    _notify(project, payment, _disclose(project, payment, CLEARED, facts, now), now)


def _get_status(payment: PaymentRequest) -> queries.SendingStatus:
    return require_found(queries.load_statuses(payment.project_id).get(payment.id), refusals.NOT_RELEASED)


def _require_valid(payment: PaymentRequest, details: SendingDetails, now: datetime) -> None:
    require(details.method == "transfer" or not payment.direct_payee, rules.TRANSFER_ONLY)
    first_day = queries.find_first_request_time(payment).astimezone(ZONE).date()
    rules.require_valid(details, first_day, now.astimezone(ZONE).date())


def _follow_bank(by: Actor, condition: ColumnElement[bool], now: datetime) -> None:
    for payment, details in queries.list_undisclosed(condition):
        _change(
            by,
            project_queries.by_id(payment.project_id),
            payment,
            details,
            SENT if details else NOT_SENT,
            now,
        )


def _store(payment: PaymentRequest, details: SendingDetails | None) -> Sending:
    record = db.session.get(Sending, payment.id) or Sending(payment_id=payment.id)
    record.method, record.sent_on = details or (None, None)
    db.session.add(record)
    db.session.flush()
    return record


def _change(
    by: Actor,
    project: Project,
    payment: PaymentRequest,
    details: SendingDetails | None,
    text: str,
    now: datetime,
) -> None:
    """Store, audit and disclose a payment's new state. An unearned advance is owed only once it was sent."""
    _store(payment, details)
    facts = rules.build_facts(details)
    audit_trail.write_audit_entry(
        by, "project.record_sending", project.ref, now, number=payment.number, **facts
    )
    params: dict[str, Any] = {}
    if details:
        params = {
            "day": to_date_argument(details.sent_on),
            "method": build_message(rules.METHODS[details.method]),
        }
    _disclose(project, payment, text, facts, now, **params)
    if payment.kind == "advance" and text != CORRECTED:
        debt_actions.renew_demand(project, payment.contract_id, now)


def _disclose(
    project: Project,
    payment: PaymentRequest,
    text: str,
    facts: Mapping[str, Any],
    now: datetime,
    **params: Any,
) -> Sentence:
    amount = payment.amount - payment.withheld
    message = build_message(
        text, code=project.code, title=project.title, number=payment.number, amount=amount, **params
    )
    disclose(project, "sending", message, now, {"fen": amount.fen, "number": payment.number, **facts})
    return message


def _notify(project: Project, payment: PaymentRequest, message: Sentence, now: datetime) -> None:
    finance_ids = {holder.person_id for holder in people_queries.holders(project.path, now, ("finance",))}
    page = f"{url(project)}/payments/{payment.number}"
    inbox.send_notification({parties.payee(payment), *finance_ids}, message, page, now, at_once=True)
