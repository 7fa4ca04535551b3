"""Atomic import of bank statements. Lines imported earlier are skipped."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from operator import itemgetter
from typing import Any, NamedTuple

from sqlalchemy import update

from micro_projects.community.journal import actions as journal
from micro_projects.community.letters import actions as inbox
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.execution.bank import notifications, queries, refusals, rules
from micro_projects.execution.bank.models import BankLine, BankStatement, PayingAccount
from micro_projects.execution.bank.statements import known_queries, ledger_queries, match_actions
from micro_projects.execution.bank.statements import queries as statement_queries
from micro_projects.execution.bank.statements.file import Ready
from micro_projects.execution.project import parties
from micro_projects.execution.project import queries as projects
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_AS_IT_IS = ("number", "mark", "sealed", "codes", "name_index", "number_index")
_COLUMNS = " ".join(("id", "statement_id", "account_id", "returned_id", "amount", "booked_on", *_AS_IT_IS))
_as_it_is = itemgetter(*_AS_IT_IS)
Columns = dict[str, Any]


class _Written(NamedTuple):
    """A statement not yet marked complete: its id, number of new lines and deferred return lines by reserved id."""

    id: int
    lines: int
    sent_back: Mapping[int, Columns]


def import_statement(
    by: Actor, place: Place, account: PayingAccount, ready: Sequence[Ready], now: datetime
) -> BankStatement:
    """Store the bank statements parsed from one file, match their lines to the ledger automatically and return the
    last statement.
    """
    permit(by, "bank.import_statement", place.id, place.path)
    kept = write_lines(by, place, account, ready, now)
    for one in kept:
        came_back, of = _came_back(place, [*one.sent_back.values()], now), (one.id, account.id)
        rows = [_row(key, line, of, came_back.get(line["mark"])) for key, line in one.sent_back.items()]
        # insert now: the next statement checks which payments are still outstanding
        bulk.insert_rows(BankLine, _COLUMNS, rows)
        journal.write_audit_entry(
            by, "bank.import_statement", None, now, place=place.id, statement=one.id, lines=one.lines
        )
    these = BankStatement.id.in_([one.id for one in kept])
    db.session.execute(update(BankStatement).where(these).values(whole=True, at=now))
    match_actions.match_lines(by, place, account, now)
    return db.session.get_one(BankStatement, kept[-1].id)


def write_lines(
    by: Actor, place: Place, account: PayingAccount, ready: Sequence[Ready], now: datetime
) -> list[_Written]:
    """Insert a file's bank statements and their new lines; return each statement's id, new-line count and
    returned-payment lines, which the caller inserts.

    Raises `Refused` if a statement, or every line, was imported before.
    """
    first = queries.next_number(BankStatement, place.id)
    known = known_queries.statements(account.id, [one.digest for one in ready])
    days = [line["booked_on"] for one in ready for line in one.lines]
    there = known_queries.marks(account.id, min(days), max(days)) if days else set()
    kept: list[tuple[BankStatement, list[Columns]]] = []
    for one in ready:
        require(one.digest not in known, refusals.KNOWN_STATEMENT, number=known.get(one.digest))
        fresh = [line for line in one.lines if line["mark"] not in there]
        if one.lines and not fresh and not one.corrects:
            continue
        repeated = Money.sum(line["amount"] for line in one.lines if line["mark"] in there)
        there.update(line["mark"] for line in fresh)
        kept.append((_statement(by, place, account, one, first + len(kept), repeated, now), fresh))
    new = any(fresh for _one, fresh in kept) or any(one.corrects for one in ready)
    require(not days or new, refusals.NOTHING_NEW, count=len(days))
    return _keep(kept)


def _statement(
    by: Actor, place: Place, account: PayingAccount, ready: Ready, number: int, repeated: Money, now: datetime
) -> BankStatement:
    """Build an unsaved `BankStatement`; `repeated` is the sum of its previously imported lines."""
    one = ready.statement
    return BankStatement(
        account_id=account.id,
        place_id=place.id,
        number=number,
        since=one.since,
        until=one.until,
        opening=one.opening,
        closing=one.closing,
        repeated=repeated,
        digest=ready.digest,
        wrapped=ready.wrapped,
        by_id=by.id,
        at=now,
    )


def _keep(kept: Sequence[tuple[BankStatement, Sequence[Columns]]]) -> list[_Written]:
    """Insert bank statements and their new lines, except lines marked as returned payments.

    Returns each statement's id, its number of new lines and those held-back lines by reserved id.
    """
    db.session.add_all(statement for statement, _fresh in kept)
    db.session.flush()
    keys = iter(bulk.reserve_ids(BankLine, sum(len(fresh) for _one, fresh in kept)))
    rows, written = [], []
    for statement, fresh in kept:
        lines, of = list(zip(fresh, keys, strict=False)), (statement.id, statement.account_id)
        rows += [_row(key, line, of, None) for line, key in lines if not line["sent_back"]]
        written.append(
            _Written(statement.id, len(fresh), {key: line for line, key in lines if line["sent_back"]})
        )
    bulk.insert_rows(BankLine, _COLUMNS, rows)
    return written


def _row(key: int, line: Columns, of: tuple[int, int], returned_id: int | None) -> tuple[Any, ...]:
    """Return a parsed bank statement line as a tuple for bulk insertion; `key` is its id and `of` is (statement id,
    account id).
    """
    return (key, *of, returned_id, line["amount"].fen, line["booked_on"].isoformat(), *_as_it_is(line))


def _came_back(place: Place, back: Sequence[Columns], now: datetime) -> dict[bytes, int]:
    """Identify the payment that each return line (退汇) refers to, notify its payee, and return line fingerprint ->
    payment id.

    A line is linked by its reference code, or by amount and name if only one payment, reversed ones included, fits.
    """
    if not back:
        return {}
    sent = statement_queries.sent_out(place.path, {line["amount"] for line in back})
    names = ledger_queries.names({payment.project_id for payment in sent})
    reversals = ledger_queries.reversals(place.path, {payment.amount for payment in sent})
    found = {}
    for line in back:
        same = [payment for payment in sent if payment.amount == line["amount"]]
        codes = [code for code in line["codes"].split() if not rules.is_order_code(code)]
        indexes = {line["name_index"], line["number_index"]} - {None}
        since = [one for one in reversals if one.amount == line["amount"] and one.on >= line["booked_on"]]
        if codes or any(indexes & one.names for one in since):
            choice = [payment for payment in same if payment.code in codes]
        else:
            choice = [payment for payment in same if indexes & names.get(payment.project_id, frozenset())]
        if len(choice) == 1:
            found[line["mark"]] = choice[0].id
            _tell(choice[0], now)
    return found


def _tell(payment: statement_queries.SentOut, now: datetime) -> None:
    """Notify the contractor that its payment was returned to the paying account."""
    project = projects.by_id(payment.project_id)
    request = projects.payment(project.id, payment.number)
    sentence = build_message(
        notifications.CAME_BACK, title=project.title, number=payment.number, amount=payment.amount
    )
    inbox.send_notification(
        [parties.payee(request)], sentence, f"/projects/{payment.project}/payments/{payment.number}", now
    )
