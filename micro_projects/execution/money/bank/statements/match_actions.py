"""Commands that match bank lines to ledger postings: automatically where unambiguous, otherwise by hand with a
reason.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import insert

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places.models import Place
from micro_projects.execution.contractors.conflict_queries import (
    find_tied_contractor_ids,
    require_untied_from_payees,
)
from micro_projects.execution.money.bank import notifications, queries, refusals, rules
from micro_projects.execution.money.bank.models import BankLine, BankMatch, PayingAccount, PaymentOrder
from micro_projects.execution.money.bank.orders import double_payment_queries, payment_queries
from micro_projects.execution.money.bank.rules import Movement
from micro_projects.execution.money.bank.statements import (
    contractor_queries,
    explain_actions,
    ledger_queries,
    returned_payment_queries,
    review_actions,
)
from micro_projects.execution.money.bank.statements import queries as statement_queries
from micro_projects.execution.money.funds.pledges.models import Pledge
from micro_projects.execution.on_screen.sending import actions as sending_actions
from micro_projects.execution.project.refusals import TIED_TO_FIRM
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

CAME_BACK = "back:"
"""The choice prefix, followed by a refund code, for a line that returns that refund."""
EARLIER_ATTEMPT = "earlier"
"""The choice for a line that returns a payment reported unpaid."""
RETURN_OF = "return:"
"""The choice prefix, followed by a payment or order code, for a return that the bank did not identify."""


def match_lines(by: Actor, place: Place, account: PayingAccount, now: datetime) -> int:
    """Return how many lines matches and saved rules reconciled. An undone match is not made again."""
    permit(by, "bank.match", place.id, place.path)
    accounts = [paying.id for paying in queries.accounts(place.id)]
    movements = ledger_queries.movements(account.path)
    lump_sums = [
        order
        for account_id in accounts
        for order in ledger_queries.lump_sum_orders(account_id, movements, sure=True)
    ]
    amounts = {movement.amount for movement in movements + lump_sums}
    rows = {row.line.id: row.line for row in statement_queries.undecided_of(accounts, of=amounts)}
    lines = [statement_queries.to_matchable(line) for line in rows.values()]
    unique_matches = rules.find_unique_matches(
        lines, movements + lump_sums, statement_queries.undone_pairs(accounts)
    )
    _store_matches(by, [(line.id, movement) for line, movement in unique_matches], "", now)
    if unique_matches:
        review_actions.supersede_pending(by, [line.id for line, _ in unique_matches], now)
        audit_trail.write_audit_entry(
            by, "bank.match", None, now, place=place.id, lines=[line.id for line, _ in unique_matches]
        )
        sending_actions.disclose_bank_changes(by, place.path, now)
    return len(unique_matches) + explain_actions.apply_saved_rules(by, place, now)


def open_movements(account: PayingAccount) -> list[Movement]:
    """Return the unmatched ledger movements and lump-sum orders to which a line of the account could be matched."""
    movements = ledger_queries.movements(account.path)
    # a closed account may have been registered again
    accounts = queries.accounts(account.place_id) if account.closed_at else [account]
    return movements + [
        order for paying in accounts for order in ledger_queries.lump_sum_orders(paying.id, movements)
    ]


def _store_matches(by: Actor, lines: Sequence[tuple[int, Movement]], reason: str, now: datetime) -> None:
    """Store (line id, movement) matches and notify the payees; a `reason` marks them as manual."""
    common = {"by_id": by.id, "by_hand": bool(reason), "reason": reason, "at": now}
    rows = [
        {"line_id": line, "posting_id": posting, **common}
        for line, movement in lines
        for posting in movement.postings
    ]
    if not rows:
        return
    db.session.execute(insert(BankMatch), rows)
    already_notified = statement_queries.matched_before([line for line, _ in lines]) if reason else set()
    parts = [
        part
        for _line, movement in lines
        for part in movement.parts or (movement,)
        if already_notified.isdisjoint(part.postings)
    ]
    payees = statement_queries.payees({part.payment_id for part in parts if part.payment_id})
    with inbox.batch_notifications():
        for part in parts:
            if part.refund_id is not None:
                _notify_refund_paid(part, now)
            elif part.payment_id in payees and part.amount < ZERO:
                _notify_payment_made(part, payees[part.payment_id], notifications.SENT, now)
            elif (
                part.payment_id
                and part.amount < ZERO
                and (payee := _find_payee_confirmed_early(part.payment_id))
            ):
                _notify_payment_made(part, payee, notifications.SENT_AGAIN, now)


def _find_payee_confirmed_early(payment_id: int) -> int | None:
    """A receipt confirmed before the line was imported refers to another attempt; return who gave it."""
    status = payment_queries.bank_status(payment_id)
    if (
        status is None
        or status.is_reversed
        or status.came_back_on
        or not (status.received_at and status.imported_at)
    ):
        return None
    return status.firm_person if status.received_at < status.imported_at else None


def _notify_payment_made(movement: Movement, payee: int, msgid: str, now: datetime) -> None:
    code, _, number = movement.code.rpartition("-P")
    sentence = build_message(msgid, title=movement.title, number=int(number), amount=-movement.amount)
    inbox.send_notification([payee], sentence, f"/projects/{code}/payments/{number}", now)


def _notify_refund_paid(movement: Movement, now: datetime) -> None:
    pledge = queries.pledge_of(movement.refund_id)
    code, _, _ = movement.code.rpartition("-R")
    sentence = build_message(
        notifications.SENT_BACK, title=movement.title, name=pledge.name, amount=-movement.amount
    )
    inbox.send_notification([pledge.agreed_by], sentence, f"/projects/{code}/sources", now)


def settle(
    by: Actor, place: Place, account: PayingAccount, line: BankLine, choice: str, reason: str, now: datetime
) -> None:
    """Reconcile a bank line by hand. `choice` names a ledger movement, a kind of return, or a reason why the line
    has no posting (such as a bank fee).

    Above the monthly limit, such an explanation takes effect only when a second person confirms it. Raises
    `Refused` if the line is already reconciled, the amounts differ or the actor has a conflict of interest.
    """
    permit(by, "bank.settle", place.id, place.path)
    require(reason.strip(), refusals.REASON_NEEDED)
    require(not statement_queries.matches([line.id]), refusals.DECIDED_ALREADY)
    tied_contractor_ids = find_tied_contractor_ids(by.id, now)
    require(
        not (tied_contractor_ids and contractor_queries.is_named(tied_contractor_ids, line, account.path)),
        TIED_TO_FIRM,
    )
    review_actions.supersede_pending(by, [line.id], now)
    if choice in rules.GROUNDS:
        explain_actions.explain_or_propose(by, place, line, ground=choice, reason=reason, now=now)
    elif choice == EARLIER_ATTEMPT:
        match, outgoing_line = require_found(returned_payment_queries.went_out_with(line), refusals.NOT_EQUAL)
        _record_return(by, [match], outgoing=outgoing_line, incoming=line, reason=reason, now=now)
    elif choice.startswith(RETURN_OF):
        candidates = double_payment_queries.may_have_come_back(place.path, line)
        outgoing = require_found(candidates.get(choice.removeprefix(RETURN_OF)), refusals.NOT_EQUAL)
        require_untied_from_payees(by.id, outgoing.payments, now)
        _record_return(by, outgoing.matches, outgoing=outgoing.line, incoming=line, reason=reason, now=now)
        with inbox.batch_notifications():
            for refund in returned_payment_queries.refunds_waiting(outgoing.matches):
                _notify_refund_returned(*refund, now)
    elif choice.startswith(CAME_BACK):
        _record_refund_return(by, place, line, code=choice.removeprefix(CAME_BACK), reason=reason, now=now)
    else:
        equal = (
            candidate
            for candidate in open_movements(account)
            if candidate.key == choice and candidate.amount == line.amount
        )
        movement = require_found(next(equal, None), refusals.NOT_EQUAL)
        require_untied_from_payees(by.id, [part.payment_id for part in movement.parts or (movement,)], now)
        require(
            not (
                tied_contractor_ids and contractor_queries.paid_back(tied_contractor_ids, movement.postings)
            ),
            TIED_TO_FIRM,
        )
        _store_matches(by, [(line.id, movement)], reason, now)
    audit_trail.write_audit_entry(by, "bank.settle", None, now, place=place.id, line=line.id, choice=choice)
    sending_actions.disclose_bank_changes(by, place.path, now)


def _record_return(
    by: Actor,
    matches: Sequence[BankMatch],
    outgoing: BankLine,
    incoming: BankLine,
    reason: str,
    now: datetime,
) -> None:
    """Record that the incoming bank line `incoming` returns the outgoing line `outgoing`, undoing `matches` so that
    their ledger postings await a new payment.

    A line that paid a whole order as one sum keeps its other matches.
    """
    for match in matches:
        match.undone_at = now
        match.undone_by = by.id
        match.undone_reason = reason
        match.sent_back = outgoing.amount != -incoming.amount
    db.session.flush()
    for line in (incoming,) if statement_queries.matches([outgoing.id]) else (outgoing, incoming):
        explain_actions.explain(by, line, "bank_error", reason, now, sent_back=True)


def _record_refund_return(
    by: Actor, place: Place, line: BankLine, code: str, reason: str, now: datetime
) -> None:
    """Record that a bank line returns the contributor's refund `code`.

    Unless it was already ordered again, the refund is released for a new payment order and the staff member who
    agreed the pledge is notified.
    """
    refunds = {
        refund.code: refund for refund in returned_payment_queries.refunds_out(place.path, line.amount)
    }
    refund = require_found(refunds.get(code), refusals.NOT_EQUAL)
    _record_return(by, [refund.match], outgoing=refund.line, incoming=line, reason=reason, now=now)
    if refund.ordered is not None:
        order = db.session.get_one(PaymentOrder, refund.ordered.order_id)
        if not returned_payment_queries.was_paid_by_order(order, refund):
            return  # already ordered again and possibly in transit
        if order.state == "made":  # the bank evidently received it
            audit_trail.apply_transition(order, rules.ORDER, "send", by=by, at=now)
        refund.ordered.dropped_at = now
        refund.ordered.unpaid = reason
        db.session.flush()
    _notify_refund_returned(refund.pledge, refund.project, refund.title, line.amount, now)


def _notify_refund_returned(pledge: Pledge, project: str, title: str, amount: Money, now: datetime) -> None:
    message = build_message(notifications.REFUND_CAME_BACK, title=title, name=pledge.name, amount=amount)
    inbox.send_notification([pledge.agreed_by], message, f"/projects/{project}/sources", now)


def undo_match(by: Actor, place: Place, line: BankLine, reason: str, now: datetime) -> None:
    """Undo a bank line's match or explanation, and those tied to it, so that it is unreconciled again."""
    permit(by, "bank.undo_match", place.id, place.path)
    require(reason.strip(), refusals.REASON_NEEDED)
    matched = require_found(statement_queries.matches([line.id]).get(line.id), refusals.NO_SUCH)
    matches = returned_payment_queries.undone_together([item.match for item in matched])
    require_untied_from_payees(by.id, returned_payment_queries.paid_by(matches), now)
    tied_contractor_ids = find_tied_contractor_ids(by.id, now)
    require(
        not (
            tied_contractor_ids
            and contractor_queries.paid_back(tied_contractor_ids, [item.posting_id for item in matches])
        ),
        TIED_TO_FIRM,
    )
    for match in matches:
        match.undone_at = now
        match.undone_by = by.id
        match.undone_reason = reason
    db.session.flush()
    audit_trail.write_audit_entry(by, "bank.undo_match", None, now, place=place.id, line=line.id)
    sending_actions.disclose_bank_changes(by, place.path, now)
