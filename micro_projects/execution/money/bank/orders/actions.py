"""Commands for payment orders (X7). A payment is in at most one active order."""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from sqlalchemy import select, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.execution.contractors.conflict_queries import require_untied_from_payees
from micro_projects.execution.money.bank import notifications, queries, refusals, rules
from micro_projects.execution.money.bank.models import OrderedPayment, PayingAccount, PaymentOrder
from micro_projects.execution.money.bank.orders.files import Order, Party, Transfer
from micro_projects.execution.money.bank.rules import ORDER
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.optimistic_lock import CHANGED, hash_version
lazy from micro_projects.execution.money.bank.accounts import encryption
lazy from micro_projects.execution.money.bank.orders import double_payment_queries
lazy from micro_projects.execution.on_screen.sending import actions as sending_actions


def make_order(
    by: Actor, place: Place, chosen: Collection[str], now: datetime, shown: Collection[str] | None = None
) -> PaymentOrder:
    """Create and return an order for the payments and refunds with the `chosen` codes, to their confirmed accounts.

    `shown` holds version hashes of the accounts the form displayed. Raises `Refused` if an account has changed
    since, or an item is not payable or may already have been paid.
    """
    permit(by, "bank.order", place.id, place.path)
    account = require_found(queries.paying_account(place.id), refusals.NO_PAYING_ACCOUNT)
    require(chosen, refusals.NOTHING_CHOSEN)
    lines = [line for line in queries.to_order(account.path) if line.is_ready and line.code in chosen]
    require(len(lines) == len(set(chosen)), refusals.NOT_TO_ORDER)
    require(shown is None or all(hash_version(line.account_id or 0) in shown for line in lines), CHANGED)
    possibly_paid = double_payment_queries.not_to_order(place, lines)
    require(not possibly_paid, refusals.PAID_BY_BANK, code=min(possibly_paid, default=""))
    order = PaymentOrder(
        account_id=account.id,
        place_id=place.id,
        number=queries.next_number(PaymentOrder, place.id),
        total=Money.sum(line.amount for line in lines),
        made_by=by.id,
        made_at=now,
        state=ORDER.start,
        state_since=now,
    )
    db.session.add(order)
    db.session.flush()
    rows = [
        (
            order.id,
            *((None, line.id) if line.is_refund else (line.id, None)),
            line.account_id,
            line.amount.fen,
        )
        for line in lines
    ]
    bulk.insert_rows(OrderedPayment, "order_id payment_id refund_id account_id amount", rows)
    ref = Subject(ORDER.kind, order.id)
    audit_trail.write_audit_entry(
        by, "bank.order", ref, now, payments=[line.code for line in lines], fen=order.total.fen
    )
    return order


def take_file(by: Actor, place: Place, order: PaymentOrder, form: str, now: datetime) -> Order:
    """Return the data for an order's bank file, with decrypted account numbers, and audit the export.

    The result is never stored. For a sent order it holds only the payments not yet on a statement.
    """
    permit(by, "bank.take_file", place.id, place.path)
    require(order.state in ("made", "sent"), WRONG_STATE)
    lines = _require_payable_lines(order)
    require(lines, refusals.ALL_SHOWN)
    paying_account = db.session.get_one(PayingAccount, order.account_id)
    payer = encryption.details(paying_account.wrapped, encryption.OWN, paying_account.sealed)
    require(payer.number, refusals.NUMBER_LOST, tail=paying_account.tail)
    transfers = []
    for line in lines:
        assert line.wrapped is not None
        payee = encryption.details(line.wrapped, encryption.PAYEE, line.account.sealed)
        require(payee.number, refusals.NUMBER_LOST, tail=line.account.tail)
        party = Party(payee.holder or line.account.holder, payee.number, payee.bank, payee.bank_code)
        transfers.append(Transfer(party, line.ordered.amount, line.code, line.title))
    audit_trail.write_audit_entry(by, "bank.take_file", Subject(ORDER.kind, order.id), now, form=form)
    return Order(
        rules.order_code(place.code, order.number),
        Party(paying_account.holder, payer.number, payer.bank, payer.bank_code),
        transfers,
        order.made_at.astimezone(ZONE),
        now.astimezone(ZONE).date(),
    )


def _require_payable_lines(order: PaymentOrder) -> list[queries.OrderLine]:
    """Return the payments still to be paid, refusing if any can no longer be paid as ordered."""
    require(not queries.is_closed(order.account_id), refusals.ACCOUNT_CLOSED)
    rows = {number: line for number, line in enumerate(queries.in_order(order.id), 1) if line.is_out}
    if order.state == "sent":
        rows = {number: line for number, line in rows.items() if not line.is_shown}
    received_codes = double_payment_queries.confirmed_in(list(rows.values()))
    changed = next(
        (number for number, line in rows.items() if not line.still_holds or line.code in received_codes), 0
    )
    require(not changed, refusals.NOT_AS_ORDERED, number=changed)
    return list(rows.values())


def send_order(by: Actor, place: Place, order: PaymentOrder, now: datetime) -> None:
    """Mark an order as handed to the bank, after which it cannot be cancelled."""
    permit(by, "bank.send_order", place.id, place.path)
    require(order.state == "made", WRONG_STATE)
    _require_payable_lines(order)
    apply_transition(order, ORDER, "send", by=by, at=now)
    sending_actions.disclose_bank_changes(by, place.path, now)


def not_paid(
    by: Actor, place: Place, order: PaymentOrder, chosen: Collection[str], reason: str, now: datetime
) -> None:
    """Record that the bank did not make the `chosen` payments of a sent order, so they can be ordered again.

    A false report would cause double payment, so the other finance staff and the officers are notified of each.
    """
    permit(by, "bank.not_paid", place.id, place.path)
    require(order.state == "sent", WRONG_STATE)
    require(reason.strip(), refusals.REASON_NEEDED)
    require(chosen, refusals.NOTHING_CHOSEN)
    active_lines = [line for line in queries.in_order(order.id) if line.is_out]
    lines = [line for line in active_lines if line.code in chosen and not line.is_shown]
    require(len(lines) == len(set(chosen)), refusals.SHOWN_OR_GONE)
    require_untied_from_payees(by.id, [line.ordered.payment_id for line in lines], now)
    if len(lines) == len(active_lines):
        order.reason = reason
        apply_transition(order, ORDER, "turn_down", by=by, at=now)
    for line in lines:
        line.ordered.dropped_at = now
        line.ordered.unpaid = reason
    db.session.flush()
    ref = Subject(ORDER.kind, order.id)
    audit_trail.write_audit_entry(by, "bank.not_paid", ref, now, payments=[line.code for line in lines])
    sending_actions.disclose_bank_changes(by, place.path, now)
    recipients = {
        holder.person_id for holder in people_queries.holders(place.path, now, ("finance", "officer"))
    } - {by.id}
    for line in lines:
        facts = {"title": line.title, "amount": line.ordered.amount, "name": line.account.holder}
        page = "sources" if line.ordered.refund_id else f"payments/{line.number}"
        message = build_message(notifications.NOT_PAID, **facts, reason=reason)
        inbox.send_notification(recipients, message, f"/projects/{line.project}/{page}", now, at_once=True)


def call_off(by: Actor, place: Place, order: PaymentOrder, reason: str, now: datetime) -> None:
    """Cancel an order that never reached the bank, so that its payments can be ordered again."""
    permit(by, "bank.call_off_order", place.id, place.path)
    require(reason.strip(), refusals.REASON_NEEDED)
    if order.state == "made" and sending_queries.was_file_downloaded(order.id):
        require_untied_from_payees(
            by.id, [line.ordered.payment_id for line in queries.in_order(order.id)], now
        )
    order.reason = reason
    apply_transition(order, ORDER, "call_off", by=by, at=now)
    db.session.execute(
        update(OrderedPayment)
        .where(OrderedPayment.order_id == order.id, OrderedPayment.dropped_at.is_(None))
        .values(dropped_at=now)
        .execution_options(synchronize_session=False)
    )


def warn_of_restore(since: datetime, now: datetime) -> None:
    """Warn finance staff that payments after the restored backup's time, `since`, may be missing."""
    paying = select(Place).join(PayingAccount, PayingAccount.place_id == Place.id)
    message = build_message(notifications.RESTORED, since={"moment": since.isoformat()})
    for place in db.session.scalars(paying.where(PayingAccount.closed_at.is_(None))).all():
        finance = {holder.person_id for holder in people_queries.holders(place.path, now, ("finance",))}
        inbox.send_notification(finance, message, f"/c/{place.code}/bank", now, at_once=True)
