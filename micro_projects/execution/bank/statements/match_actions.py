"""Which line of the bank is which posting: the program says where it is sure, finance says the rest with a reason."""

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
"""Before the code of a refund, for whoever says that a line is that refund on its way back."""
EARLIER_ATTEMPT = "earlier"
"""For whoever says that a line is the return of a payment which they called not paid."""
RETURN_OF = "return:"
"""Before the code of such a payment, where the bank's line does not say that it is its return; or of a whole order."""


def match_lines(by: Actor, place: Place, account: PayingAccount, now: datetime) -> int:
    """Match every undecided line of the place's accounts that can be only one thing; how many.

    What somebody undid with a reason stays undone.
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
    """What a line of the account may be: single movements, and orders that the bank booked as one sum."""
    single = ledger_queries.movements(account.path)
    those = queries.accounts(account.place_id) if account.closed_at else [account]  # it may be entered again
    return single + [order for one in those for order in ledger_queries.whole_orders(one.id, single)]


def _match(by: Actor, lines: Sequence[tuple[int, Movement]], reason: str, now: datetime) -> None:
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
    """Who speaks for a firm that confirmed the payment before its line came in: that was another attempt."""
    way = payment_queries.way(payment_id)
    if way is None or way.is_reversed or way.came_back_on or not (way.received_at and way.imported_at):
        return None
    return way.firm_person if way.received_at < way.imported_at else None


def _tell(movement: Movement, payee: int, words: str, now: datetime) -> None:
    code, _, number = movement.code.rpartition("-P")
    sentence = build_message(words, title=movement.title, number=int(number), amount=-movement.amount)
    inbox.send_notification([payee], sentence, f"/projects/{code}/payments/{number}", now)


def _tell_back(movement: Movement, now: datetime) -> None:
    pledge = queries.pledge_of(movement.refund_id)
    code, _, _ = movement.code.rpartition("-R")
    sentence = build_message(
        notifications.SENT_BACK, title=movement.title, name=pledge.name, amount=-movement.amount
    )
    inbox.send_notification([pledge.agreed_by], sentence, f"/projects/{code}/sources", now)


def settle(
    by: Actor, place: Place, account: PayingAccount, line: BankLine, choice: str, reason: str, now: datetime
) -> None:
    """Finance says what a line is: a movement of the ledger by its key, or why the ledger has nothing of it.

    Above the limit, the latter takes effect only when a second person confirms it.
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
    """Together two lines paid nothing: the posting waits for another. An order's one sum stays what else it paid."""
    for match in matches:
        match.undone_at, match.undone_by, match.undone_reason = now, by.id, reason
        match.sent_back = out.amount != -back.amount
    db.session.flush()
    for which in (back,) if statement_queries.matches([out.id]) else (out, back):
        explain_actions.explain(by, which, "bank_error", reason, now, sent_back=True)


def _take_back(by: Actor, place: Place, line: BankLine, code: str, reason: str, now: datetime) -> None:
    """What went back to a contributor came back from the bank: both lines are this, and it can be ordered anew."""
    back = {one.code: one for one in back_queries.refunds_out(place.path, line.amount)}
    one = require_found(back.get(code), refusals.NOT_EQUAL)
    _out_and_back(by, [one.match], one.line, line, reason, now)
    if one.ordered is not None:
        order = db.session.get_one(PaymentOrder, one.ordered.order_id)
        if not back_queries.went_by(order, one):
            return  # it was ordered anew already, and may be on its way
        if order.state == "made":  # nobody said so, but the bank had it
            journal.apply_transition(order, rules.ORDER, "send", by=by, at=now)
        one.ordered.dropped_at, one.ordered.unpaid = now, reason
        db.session.flush()
    _tell_came_back(one.pledge, one.project, one.title, line.amount, now)


def _tell_came_back(pledge: Pledge, project: str, title: str, amount: Money, now: datetime) -> None:
    words = build_message(notifications.REFUND_CAME_BACK, title=title, name=pledge.name, amount=amount)
    inbox.send_notification([pledge.agreed_by], words, f"/projects/{project}/sources", now)


def undo_match(by: Actor, place: Place, line: BankLine, reason: str, now: datetime) -> None:
    """A line was taken for the wrong thing: it waits for a decision again."""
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
