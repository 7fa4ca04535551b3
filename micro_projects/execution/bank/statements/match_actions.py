"""Commands that match bank lines to ledger postings: automatically where unambiguous, otherwise by hand with a
reason.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import insert

from micro_projects.community.journal import actions as journal
from micro_projects.community.letters import actions as inbox
from micro_projects.community.places.models import Place
from micro_projects.execution.bank import notifications, queries, refusals, rules
from micro_projects.execution.bank.models import BankLine, BankMatch, PayingAccount, PaymentOrder
from micro_projects.execution.bank.orders import attempt_queries, payment_queries
from micro_projects.execution.bank.rules import Movement
from micro_projects.execution.bank.statements import (
    back_queries,
    explain_actions,
    firm_queries,
    ledger_queries,
    review_actions,
)
from micro_projects.execution.bank.statements import queries as statement_queries
from micro_projects.execution.funds.pledges.models import Pledge
from micro_projects.execution.procurement.tie_queries import require_untied_from_payees, tied_firms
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
    """Match the area's unambiguous bank lines, apply its saved rules, and return how many lines were reconciled.

    Matches that a person has undone are not made again.
    """
    permit(by, "bank.match", place.id, place.path)
    accounts = [one.id for one in queries.accounts(place.id)]
    single = ledger_queries.movements(account.path)
    whole = [order for one in accounts for order in ledger_queries.whole_orders(one, single, sure=True)]
    of = {movement.amount for movement in single + whole}
    rows = {row.line.id: row.line for row in statement_queries.undecided_of(accounts, of=of)}
    lines = [statement_queries.compared(line) for line in rows.values()]
    sure = rules.pairs(lines, single + whole, statement_queries.told_apart(accounts))
    _match(by, [(line.id, movement) for line, movement in sure], "", now)
    if sure:
        review_actions.supersede_pending(by, [line.id for line, _ in sure], now)
        journal.write_audit_entry(
            by, "bank.match", None, now, place=place.id, lines=[line.id for line, _ in sure]
        )
    return len(sure) + explain_actions.explain_remembered(by, place, now)


def open_movements(account: PayingAccount) -> list[Movement]:
    """Return the unmatched ledger movements and lump-sum orders to which a line of the account could be matched."""
    single = ledger_queries.movements(account.path)
    # a closed account may have been registered again
    those = queries.accounts(account.place_id) if account.closed_at else [account]
    return single + [order for one in those for order in ledger_queries.whole_orders(one.id, single)]


def _match(by: Actor, lines: Sequence[tuple[int, Movement]], reason: str, now: datetime) -> None:
    """Store matches of bank lines to ledger movements, given as (line id, movement), and notify the payees.

    A non-empty `reason` marks them as manual.
    """
    said = {"by_id": by.id, "by_hand": bool(reason), "reason": reason, "at": now}
    rows = [
        {"line_id": line, "posting_id": posting, **said} for line, one in lines for posting in one.postings
    ]
    if not rows:
        return
    db.session.execute(insert(BankMatch), rows)
    told = statement_queries.matched_before([line for line, _ in lines]) if reason else set()
    parts = [part for _line, one in lines for part in one.parts or (one,) if told.isdisjoint(part.postings)]
    payees = statement_queries.payees({part.payment_id for part in parts if part.payment_id})
    with inbox.batch_notifications():
        for part in parts:
            if part.refund_id is not None:
                _tell_back(part, now)
            elif part.payment_id in payees and part.amount < ZERO:
                _tell(part, payees[part.payment_id], notifications.SENT, now)
            elif part.payment_id and part.amount < ZERO and (payee := _confirmed_before(part.payment_id)):
                _tell(part, payee, notifications.SENT_AGAIN, now)


def _confirmed_before(payment_id: int) -> int | None:
    """Return the contractor representative's id if receipt was confirmed before this payment's line was imported,
    otherwise None. Such a confirmation refers to another attempt.
    """
    way = payment_queries.way(payment_id)
    if way is None or way.is_reversed or way.came_back_on or not (way.received_at and way.imported_at):
        return None
    return way.firm_person if way.received_at < way.imported_at else None


def _tell(movement: Movement, payee: int, words: str, now: datetime) -> None:
    """Send the contractor the notification `words` about a payment that the bank has made."""
    code, _, number = movement.code.rpartition("-P")
    sentence = build_message(words, title=movement.title, number=int(number), amount=-movement.amount)
    inbox.send_notification([payee], sentence, f"/projects/{code}/payments/{number}", now)


def _tell_back(movement: Movement, now: datetime) -> None:
    """Notify the staff member who agreed the pledge that the bank has paid its refund."""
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
    own = tied_firms(by.id, now)
    require(not (own and firm_queries.is_named(own, line, account.path)), TIED_TO_FIRM)
    review_actions.supersede_pending(by, [line.id], now)
    if choice in rules.GROUNDS:
        explain_actions.explain_or_propose(by, place, line, choice, reason, now)
    elif choice == EARLIER_ATTEMPT:
        match, out = require_found(back_queries.went_out_with(line), refusals.NOT_EQUAL)
        _out_and_back(by, [match], out, line, reason, now)
    elif choice.startswith(RETURN_OF):
        those = attempt_queries.may_have_come_back(place.path, line)
        went = require_found(those.get(choice.removeprefix(RETURN_OF)), refusals.NOT_EQUAL)
        require_untied_from_payees(by.id, went.payments, now)
        _out_and_back(by, went.matches, went.line, line, reason, now)
        with inbox.batch_notifications():
            for refund in back_queries.refunds_waiting(went.matches):
                _tell_came_back(*refund, now)
    elif choice.startswith(CAME_BACK):
        _take_back(by, place, line, choice.removeprefix(CAME_BACK), reason, now)
    else:
        equal = (m for m in open_movements(account) if m.key == choice and m.amount == line.amount)
        movement = require_found(next(equal, None), refusals.NOT_EQUAL)
        require_untied_from_payees(by.id, [one.payment_id for one in movement.parts or (movement,)], now)
        require(not (own and firm_queries.paid_back(own, movement.postings)), TIED_TO_FIRM)
        _match(by, [(line.id, movement)], reason, now)
    journal.write_audit_entry(by, "bank.settle", None, now, place=place.id, line=line.id, choice=choice)


def _out_and_back(
    by: Actor, matches: Sequence[BankMatch], out: BankLine, back: BankLine, reason: str, now: datetime
) -> None:
    """Record that the incoming bank line `back` returns the outgoing line `out`, undoing `matches` so that their
    ledger postings await a new payment.

    A line that paid a whole order as one sum keeps its other matches.
    """
    for match in matches:
        match.undone_at, match.undone_by, match.undone_reason = now, by.id, reason
        match.sent_back = out.amount != -back.amount
    db.session.flush()
    for which in (back,) if statement_queries.matches([out.id]) else (out, back):
        explain_actions.explain(by, which, "bank_error", reason, now, sent_back=True)


def _take_back(by: Actor, place: Place, line: BankLine, code: str, reason: str, now: datetime) -> None:
    """Record that a bank line returns the contributor's refund `code`.

    Unless it was already ordered again, the refund is released for a new payment order and the staff member who
    agreed the pledge is notified.
    """
    back = {one.code: one for one in back_queries.refunds_out(place.path, line.amount)}
    one = require_found(back.get(code), refusals.NOT_EQUAL)
    _out_and_back(by, [one.match], one.line, line, reason, now)
    if one.ordered is not None:
        order = db.session.get_one(PaymentOrder, one.ordered.order_id)
        if not back_queries.went_by(order, one):
            return  # already ordered again and possibly in transit
        if order.state == "made":  # the bank evidently received it
            journal.apply_transition(order, rules.ORDER, "send", by=by, at=now)
        one.ordered.dropped_at, one.ordered.unpaid = now, reason
        db.session.flush()
    _tell_came_back(one.pledge, one.project, one.title, line.amount, now)


def _tell_came_back(pledge: Pledge, project: str, title: str, amount: Money, now: datetime) -> None:
    """Notify the staff member who agreed the pledge that its refund came back."""
    words = build_message(notifications.REFUND_CAME_BACK, title=title, name=pledge.name, amount=amount)
    inbox.send_notification([pledge.agreed_by], words, f"/projects/{project}/sources", now)


def undo_match(by: Actor, place: Place, line: BankLine, reason: str, now: datetime) -> None:
    """Undo a bank line's match or explanation, and those tied to it, so that it is unreconciled again."""
    permit(by, "bank.undo_match", place.id, place.path)
    require(reason.strip(), refusals.REASON_NEEDED)
    matched = require_found(statement_queries.matches([line.id]).get(line.id), refusals.NO_SUCH)
    said = back_queries.undone_together([one.match for one in matched])
    require_untied_from_payees(by.id, back_queries.paid_by(said), now)
    own = tied_firms(by.id, now)
    require(not (own and firm_queries.paid_back(own, [one.posting_id for one in said])), TIED_TO_FIRM)
    for match in said:
        match.undone_at, match.undone_by, match.undone_reason = now, by.id, reason
    db.session.flush()
    journal.write_audit_entry(by, "bank.undo_match", None, now, place=place.id, line=line.id)
