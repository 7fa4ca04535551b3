"""Commands to reverse a payment that came back, was never sent or had a wrong amount (X7). Two people must agree.

Before settlement the money returns to the contract and may be requested again. Afterwards only what is still owed
stays there; the rest returns to its sources. A replaced contractor's unearned advance stays in a running project.
"""

from __future__ import annotations

from dataclasses import replace
from datetime import date, datetime, timedelta
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import second_person
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.execution.money.bank.orders import double_payment_queries
from micro_projects.execution.money.bank.refusals import PAID_BY_BANK
from micro_projects.execution.money.bank.rules import SHOWN_WITHIN, payment_code
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts import queries as debt_queries
from micro_projects.execution.on_screen.payments import advance_actions, conditions, recovery_queries, rules
from micro_projects.execution.on_screen.payments import queries as payment_queries
from micro_projects.execution.on_screen.payments.models import AdvanceOwed, PaymentRequest, Reversal
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.on_screen.sending import rules as sending_rules
from micro_projects.execution.on_screen.settlement import claims
from micro_projects.execution.on_screen.settlement.actions import open_claim_task
from micro_projects.execution.project import (
    notifications,
    overdue_actions,
    parties,
    queries,
    refusals,
    step_days,
    task_actions,
)
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.machine import KEPT, PAYMENT
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.notifications import (
    PAYMENT_REVERSED,
    REVERSAL_ASKED,
    REVERSAL_DECLINED,
    url,
)
from micro_projects.execution.project.on_screen import permit_step
from micro_projects.execution.project.recusal import find_barred, require_unbarred
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message

REVERSED = {
    "bank": N_("项目%(code)s“%(title)s”第%(number)d号付款%(amount)s被银行退回，已冲回，钱还要付给承接单位。"),
    "mistake": N_("项目%(code)s“%(title)s”第%(number)d号付款%(amount)s付错了，对方已退回，已冲回。"),
}
REVERSED_NET = {
    "bank": N_(
        "项目%(code)s“%(title)s”第%(number)d号付款%(amount)s被银行退回，连同暂扣的质保金%(withheld)s已冲回，钱还要付给承接单位。"
    ),
    "mistake": N_(
        "项目%(code)s“%(title)s”第%(number)d号付款%(amount)s付错了，对方已退回，连同暂扣的质保金%(withheld)s已冲回。"
    ),
}
REVERSED_MENDING = REVERSED | {
    "bank": N_(
        "项目%(code)s“%(title)s”第%(number)d号付款%(amount)s被银行退回，已冲回，钱还要付给代修的单位。"
    )
}
REVERSED_KEPT = N_("项目%(code)s“%(title)s”第%(number)d号付款%(amount)s对方已退回，已冲回，钱回到质保金。")
REVERSED_UNEARNED = N_(
    "项目%(code)s“%(title)s”第%(number)d号付款%(amount)s被银行退回，已冲回；合同已经提前结束，其中没有挣得的%(unearned)s不再付。"
)
WITHDRAWN = N_("项目%(code)s“%(title)s”第%(number)d号付款%(amount)s从未付出，经两人确认撤回。")
_WRONG_AMOUNT = N_(
    "项目%(code)s“%(title)s”第%(number)d号付款%(amount)s金额有误，经两人确认冲回，将按正确金额重新登记。"
)
_CHECK_AMOUNT = N_("财务反映项目“%(title)s”第%(number)d号付款金额有误。请在%(at)s前核对凭证并确认。")
TO_PROJECT = N_("项目%(code)s“%(title)s”冲回的款里，%(amount)s不用再付，留给这个项目继续使用。")
WITHDRAWAL_ASKED = N_(
    "财务反映项目“%(title)s”第%(number)d号付款从未支付，已提出撤回。请在%(at)s前核对并确认。"
)
TO_SOURCES = N_("项目%(code)s“%(title)s”冲回的款里，%(amount)s不用再付，退回出钱的各方。")
_AMOUNT_NEEDS_RETURN = Refusal(
    "amount_needs_return",
    N_("该笔付款不能按“金额有误”冲回，否则会重复付款或抵销欠款。"),
    N_("多付的，请对方退回全款后按错付冲回，或由审计人员登记问题后追回差额；少付的，请另行申请。"),
)
_CLAIM_NEEDS_RETURN = replace(
    _AMOUNT_NEEDS_RETURN,
    why=N_("报销款已经付出，直接更正金额会使银行再付一次。"),
    next=N_("多付的，请审计人员登记问题后追回差额；少付的，不能再向本项目申请，只能用项目以外的资金补足。"),
)


def propose_reversal(
    by: Actor,
    project: Project,
    request: PaymentRequest,
    cause: str,
    reason: str,
    now: datetime,
    day: date | None = None,
) -> Reversal:
    """Finance staff propose the reversal, and a second person confirms it."""
    permit_step(by, "project.propose_reversal", project)
    require(request.state == "released", refusals.NOT_RELEASED)
    previous = payment_queries.reversal(request.id)
    require(previous is None or previous.decided_at is not None, refusals.REVERSAL_OPEN)
    require(reason.strip(), refusals.REASON_NEEDED)
    _require_reversible(project, request, cause, now)
    has_come_back = cause in REVERSED
    reversal = Reversal(
        returned_on=step_days.check_earlier_day(day, now, request.released_at) if has_come_back else None,
        request_id=request.id,
        cause=cause,
        reason=reason,
        proposed_by=by.id,
        proposed_at=now,
        decided_by=None,
        decided_at=None,
        confirmed=None,
        decided_reason=None,
    )
    db.session.add(reversal)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "project.propose_reversal", project.ref, now, number=request.number, cause=cause
    )
    due = place_queries.due_after(now, get_ruleset(project).verify_days)
    title = str(request.number)
    task_actions.open_task(
        project, "confirm_reversal", "finance", now, due=due, ref_id=request.id, title=title
    )
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)
    offices = {
        holder.person_id for holder in people_queries.holders(project.path, now, ("finance", "officer"))
    }
    text = {"unsent": WITHDRAWAL_ASKED, "amount": _CHECK_AMOUNT}.get(cause, REVERSAL_ASKED)
    message = build_message(text, title=project.title, number=request.number, at=due)
    confirmers = offices.difference(find_barred(project, "confirm_reversal", offices, now, request, reversal))
    inbox.send_notification(confirmers, message, f"{url(project)}/payments/{request.number}", now)
    return reversal


def _require_reversible(project: Project, request: PaymentRequest, cause: str, now: datetime) -> None:
    """Raise `Refused` if the payment can no longer be reversed.

    A new payment order, retention paid out or reserved, a repayment or a recovery prevents it.
    """
    if cause == "unsent":
        _require_never_sent(project, request)
    elif cause == "amount":
        _require_correctable_amount(project, request)
    codes = {request.id: payment_code(project.code, request.number)}
    resent = double_payment_queries.not_to_reverse(project.path, codes)
    require(not resent, refusals.ORDERED_ANEW, days=SHOWN_WITHIN.days)
    retention = payment_queries.retention_balance(request.contract_id)
    is_gone = request.withheld > retention
    is_confirmed = is_gone and double_payment_queries.confirmed([request.id])
    refusal = refusals.RETENTION_GONE_AND_CONFIRMED if is_confirmed else refusals.RETENTION_GONE
    require(not is_gone, refusal, withheld=request.withheld)
    # Otherwise the retention is withheld again from the next payment.
    is_permanent = cause == "mistake" and claims.is_over(project)
    if request.withheld and is_permanent and not db.session.get_one(Contract, request.contract_id).ended_at:
        unreserved = retention - warranty_queries.retention_reserved(project.id, now)
        require(request.withheld <= unreserved, refusals.RETENTION_PROMISED, withheld=request.withheld)
    repaid = _get_repaid_advance(project, request) if request.kind == "advance" else None
    require(not repaid, refusals.ADVANCE_RECLAIMED, reclaim=repaid)
    if request.mending_id is None and (recovered := recovery_queries.sum_for_contract(request.contract_id)):
        recoverable = recovery_queries.compute_recoverable(db.session.get_one(Contract, request.contract_id))
        require(request.amount - request.withheld <= recoverable, refusals.PARTLY_RECOVERED, amount=recovered)


def _require_correctable_amount(project: Project, request: PaymentRequest) -> None:
    """Raise `Refused` if entering the payment again would pay it twice or erase a debt: no money has come back."""
    if place_queries.by_id(project.place_id).uses("bank"):  # the new request goes to the bank in full
        status = sending_queries.load_statuses(project.id)[request.id]
        require(status.state != "sent", _CLAIM_NEEDS_RETURN if project.purchase else _AMOUNT_NEEDS_RETURN)
        _require_never_sent(project, request)
    contract = db.session.get_one(Contract, request.contract_id)
    is_debt = request.kind == "advance" and conditions.is_contract_over(project, contract)
    require(not is_debt, _AMOUNT_NEEDS_RETURN)


def _require_never_sent(project: Project, request: PaymentRequest) -> None:
    """Raise `Refused` if the payment was sent, or the bank may have paid it or may still do so."""
    status = sending_queries.load_statuses(project.id)[request.id]
    require(status.state != "sent", sending_rules.ALREADY_SENT)
    order_id = status.open_order_id
    require(order_id is None or not sending_queries.was_file_downloaded(order_id), sending_rules.IN_ORDER)
    code = payment_code(project.code, request.number)
    require(not double_payment_queries.may_be_paid(project.path, code, request), PAID_BY_BANK, code=code)


def _get_repaid_advance(project: Project, request: PaymentRequest) -> Money | None:
    """Return how much of the advance the contractor has repaid if the rest does not cover this payment."""
    if debt := debt_queries.find_debt(request.contract_id):
        return debt.repaid if request.amount > debt.remaining else None
    contract = db.session.get_one(Contract, request.contract_id)
    if contract.ended_at:
        replaced = db.session.get(AdvanceOwed, contract.id)
        return advance_actions.unearned(contract) if replaced and replaced.returned_at else None
    termination = queries.termination(project.id)
    return termination.reclaim if termination and termination.reclaimed_at else None


def confirm_reversal(by: Actor, project: Project, request: PaymentRequest, now: datetime) -> None:
    """Confirm a proposed payment reversal as a second person and post the payment back in full.

    If the contract is over, only what the contractor can request again stays under it; the rest returns to the
    running project or to its sources.
    """
    permit(by, "project.confirm_reversal", project.place_id, project.path)
    reversal = _require_decidable_reversal(by, project, request, now)
    second_person.require_independent(by, [reversal.proposed_by], now, refusals.REVERSAL_SAME_PERSON)
    _require_reversible(project, request, reversal.cause, now)
    contract = db.session.get_one(Contract, request.contract_id)
    from_retention = request.kind in KEPT
    asked_back = request.kind == "advance" and advance_actions.owed_back(project, contract)
    owed_before = claims.owed(contract)
    reversal.decided_by = by.id
    reversal.decided_at = now
    reversal.confirmed = True
    apply_transition(request, PAYMENT, "reverse", by=by, at=now, project=project.id, fen=request.amount.fen)
    task_actions.complete_task(project, "confirm_reversal", now, request.id)
    contract_over = not from_retention and conditions.is_contract_over(project, contract)
    spare = request.amount - (claims.owed(contract) - owed_before) if contract_over else ZERO
    message = _build_reversal_message(project, request, reversal.cause, spare)
    facts = _build_log_facts(project, request, reversal)
    project_actions.reverse(
        by,
        project.subject,
        request.amount,
        request.withheld,
        request.id,
        message,
        facts,
        now,
        kept=from_retention,
    )
    withdrawal = message if reversal.cause in ("unsent", "amount") else None
    if asked_back:
        _reduce_advance_owed(by, project, contract, request, withdrawal, now)
    elif reversal.cause != "mistake" and spare < request.amount:
        _prompt_new_request(project, request, withdrawal, now)
    elif contract_over and spare < request.amount and claims.is_over(project):
        left = conditions.unrequested_amount(project, contract, now)
        open_claim_task(project, contract, left, now, notifications.TO_ASK_LEFT)
    if spare and not claims.is_over(project):
        message = build_message(TO_PROJECT, code=project.code, title=project.title, amount=spare)
        position = queries.contracts(project.id).index(contract) + 1
        project_actions.free_for_successor(by, project.subject, spare, position, message, now)
    elif spare:
        message = build_message(TO_SOURCES, code=project.code, title=project.title, amount=spare)
        project_actions.give_back(by, project.subject, spare, message, now)
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)


def _build_reversal_message(project: Project, request: PaymentRequest, cause: str, spare: Money) -> Sentence:
    net_amount = request.amount - request.withheld
    params: dict[str, Any] = {
        "code": project.code,
        "title": project.title,
        "amount": net_amount,
        "number": request.number,
    }
    if cause in ("unsent", "amount"):
        return build_message(WITHDRAWN if cause == "unsent" else _WRONG_AMOUNT, **params)
    if request.kind in KEPT and cause == "mistake":
        return build_message(REVERSED_KEPT, **params)
    if request.withheld:
        return build_message(REVERSED_NET[cause], **params, withheld=request.withheld)
    if spare and cause == "bank":
        return build_message(REVERSED_UNEARNED, **params, unearned=spare)
    return build_message((REVERSED if request.mending_id is None else REVERSED_MENDING)[cause], **params)


def _reduce_advance_owed(
    by: Actor,
    project: Project,
    contract: Contract,
    request: PaymentRequest,
    withdrawal: Sentence | None,
    now: datetime,
) -> None:
    params: dict[str, Any] = {"title": project.title, "number": request.number, "amount": request.amount}
    if owed := advance_actions.lessen(by, project, contract, now):
        message = build_message(notifications.OWES_LESS, **params, owed=owed)
    elif left := conditions.unrequested_amount(project, contract, now):
        open_claim_task(project, contract, left, now)
        message = build_message(notifications.OWES_NOTHING_MAY_ASK, **params, left=left)
    else:
        message = build_message(notifications.OWES_NOTHING, **params)
    inbox.send_notification(
        [parties.payee(request)], withdrawal or message, f"{url(project)}/payments/{request.number}", now
    )


def decline_reversal(
    by: Actor, project: Project, request: PaymentRequest, reason: str, now: datetime
) -> None:
    """Reject a proposed payment reversal because the money has not come back; the payment remains valid."""
    permit(by, "project.confirm_reversal", project.place_id, project.path)
    reversal = _require_decidable_reversal(by, project, request, now)
    require(reason.strip(), refusals.REASON_NEEDED)
    reversal.decided_by = by.id
    reversal.decided_at = now
    reversal.confirmed = False
    reversal.decided_reason = reason
    db.session.flush()
    audit_trail.write_audit_entry(by, "project.decline_reversal", project.ref, now, number=request.number)
    task_actions.complete_task(project, "confirm_reversal", now, request.id)
    overdue_actions.recompute_deadlines(CLOCK_ACTOR, project, now)
    message = build_message(REVERSAL_DECLINED, title=project.title, number=request.number, reason=reason)
    inbox.send_notification([reversal.proposed_by], message, f"{url(project)}/payments/{request.number}", now)


def _require_decidable_reversal(
    by: Actor, project: Project, request: PaymentRequest, now: datetime
) -> Reversal:
    """Return a payment's pending reversal for `by` to decide.

    Whoever requested or released the payment, proposed this or has a conflict may not decide.
    """
    reversal = require_found(payment_queries.reversal(request.id), refusals.NO_REVERSAL)
    require(reversal.decided_at is None, refusals.NO_REVERSAL)
    require_unbarred(by, project, "confirm_reversal", request, reversal)
    return reversal


def _prompt_new_request(
    project: Project, request: PaymentRequest, withdrawal: Sentence | None, now: datetime
) -> None:
    if (
        request.mending_id is None
    ):  # Repair orders have their own deadline (`warranty.queries.repair_statuses`).
        due = now + timedelta(days=get_ruleset(project).pay_days)
        title = str(request.number)
        task_actions.open_task(
            project, "request_again", "contractor", now, due=due, ref_id=request.id, title=title
        )
    net_amount = request.amount - request.withheld
    message = build_message(PAYMENT_REVERSED, title=project.title, number=request.number, amount=net_amount)
    inbox.send_notification(
        [parties.payee(request)], withdrawal or message, f"{url(project)}/payments/{request.number}", now
    )


def _build_log_facts(project: Project, request: PaymentRequest, reversal: Reversal) -> dict[str, Any]:
    names = people_queries.names([reversal.proposed_by, reversal.decided_by or 0])
    handlers = {
        "confirmed": reversal.decided_by,
        "proposed": reversal.proposed_by,
        "released": request.released_by,
    }
    return {
        "cause": reversal.cause,
        "confirmed_by": mark_person_name(names.get(reversal.decided_by or 0, "")),
        "hands": parties.pseudonymize_actors(project, handlers),
        **rules.invoice_facts(request.invoice_issuer, request.invoice_number, request.used_before),
        "number": request.number,
        "proposed_by": mark_person_name(names.get(reversal.proposed_by, "")),
        "reason": mark_user_text(reversal.reason),
        **step_days.to_facts(reversal.returned_on),
    }
