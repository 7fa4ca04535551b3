"""The bank's statement comes in: all of it or nothing; what is known already is not written twice."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from operator import itemgetter
from typing import Any

from micro_projects import bulk
from micro_projects.community.journal import actions as journal
from micro_projects.community.letters import actions as inbox
from micro_projects.community.places.models import Place
from micro_projects.execution.bank import letters, queries, refusals
from micro_projects.execution.bank.models import BankLine, BankStatement, PayingAccount
from micro_projects.execution.bank.statements import known_queries, match_actions
from micro_projects.execution.bank.statements import queries as statement_queries
from micro_projects.execution.bank.statements.file import Ready
from micro_projects.execution.project import queries as projects
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.sentence import say

_AS_IT_IS = ("number", "mark", "sealed", "codes", "name_index", "number_index")
_COLUMNS = " ".join(("statement_id", "account_id", "returned_id", "amount", "booked_on", *_AS_IT_IS))
_as_it_is = itemgetter(*_AS_IT_IS)
Columns = dict[str, Any]


def import_statement(
    by: Actor, place: Place, account: PayingAccount, ready: Sequence[Ready], now: datetime
) -> BankStatement:
    """Keep the statements of one file and match their lines; the last of them."""
    permit(by, "bank.import_statement", place.id, place.path)
    known = known_queries.statements(account.id, [one.digest for one in ready])
    days = [line["booked_on"] for one in ready for line in one.lines]
    there = known_queries.marks(account.id, min(days), max(days)) if days else set()
    first = queries.next_number(BankStatement, place.id)
    kept: list[tuple[BankStatement, list[Columns]]] = []
    for number, one in enumerate(ready, first):
        require(one.digest not in known, refusals.KNOWN_STATEMENT, number=known.get(one.digest))
        fresh = [line for line in one.lines if line["mark"] not in there]
        require(fresh or not one.lines, refusals.NOTHING_NEW, count=len(one.lines))
        repeated = Money.sum(line["amount"] for line in one.lines if line["mark"] in there)
        there.update(line["mark"] for line in fresh)
        kept.append((_statement(by, place, account, one, number, repeated, now), fresh))
    _keep(by, place, kept, now)
    match_actions.match_lines(by, place, account, now)
    return kept[-1][0]


def _statement(
    by: Actor, place: Place, account: PayingAccount, ready: Ready, number: int, repeated: Money, now: datetime
) -> BankStatement:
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


def _keep(
    by: Actor, place: Place, kept: Sequence[tuple[BankStatement, Sequence[Columns]]], now: datetime
) -> None:
    """Statements with their new lines; a file of the bank's may have one for each day of a year."""
    db.session.add_all(statement for statement, _fresh in kept)
    db.session.flush()
    rows = []
    for statement, fresh in kept:
        came_back, of = _came_back(place, fresh, now), (statement.id, statement.account_id)
        rows += [_row(line, of, came_back.get(line["mark"])) for line in fresh]
        if came_back:  # the next statement asks which payments are still out
            bulk.put(BankLine, _COLUMNS, rows)
            rows = []
    bulk.put(BankLine, _COLUMNS, rows)
    for statement, fresh in kept:
        statement.whole = True
        journal.write(
            by, "bank.import_statement", None, now, place=place.id, statement=statement.id, lines=len(fresh)
        )
    db.session.flush()


def _row(line: Columns, of: tuple[int, int], returned_id: int | None) -> tuple[Any, ...]:
    return (*of, returned_id, line["amount"].fen, line["booked_on"].isoformat(), *_as_it_is(line))


def _came_back(place: Place, lines: Sequence[Columns], now: datetime) -> dict[bytes, int]:
    """Which payment the bank sent back with which line (退汇): the one it names, else the only one that it can be."""
    back = [line for line in lines if line["sent_back"]]
    if not back:
        return {}
    sent = statement_queries.sent_out(place.path, {line["amount"] for line in back})
    names = statement_queries.names({payment.project_id for payment in sent})
    found = {}
    for line in back:
        same = [payment for payment in sent if payment.amount == line["amount"]]
        named = [payment for payment in same if payment.code in line["codes"].split()]
        indexes = {line["name_index"], line["number_index"]} - {None}
        near = [payment for payment in same if indexes & names.get(payment.project_id, frozenset())]
        choice = named or near
        if len(choice) == 1:
            found[line["mark"]] = choice[0].id
            _tell(choice[0], now)
    return found


def _tell(payment: statement_queries.SentOut, now: datetime) -> None:
    project = projects.by_id(payment.project_id)
    request = projects.payment(project.id, payment.number)
    sentence = say(letters.CAME_BACK, title=project.title, number=payment.number, amount=payment.amount)
    inbox.send(
        [request.requested_by], sentence, f"/projects/{payment.project}/payments/{payment.number}", now
    )
