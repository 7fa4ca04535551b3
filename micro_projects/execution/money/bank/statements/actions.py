"""Atomic import of bank statements. Lines imported earlier are skipped."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from operator import itemgetter
from typing import Any, NamedTuple

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.places.models import Place
from micro_projects.db import bulk
from micro_projects.execution.money.bank import notifications, queries, refusals, rules
from micro_projects.execution.money.bank.models import BankLine, BankStatement, PayingAccount
from micro_projects.execution.money.bank.statements import (
    known_queries,
    ledger_queries,
    match_actions,
    returned_payment_queries,
)
from micro_projects.execution.money.bank.statements.upload_parsing import PreparedStatement
from micro_projects.execution.project import parties
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

_VERBATIM_COLUMNS = ("number", "mark", "sealed", "codes", "name_index", "number_index")
_COLUMNS = " ".join(
    ("id", "statement_id", "account_id", "returned_id", "amount", "booked_on", *_VERBATIM_COLUMNS)
)
_get_verbatim_values = itemgetter(*_VERBATIM_COLUMNS)
Columns = dict[str, Any]


class _InsertedStatement(NamedTuple):
    """A statement not yet marked complete: its id, number of new lines and deferred return lines by reserved id."""

    id: int
    lines: int
    sent_back: Mapping[int, Columns]


def import_statement(
    by: Actor, place: Place, account: PayingAccount, ready: Sequence[PreparedStatement], now: datetime
) -> BankStatement:
    """Store one file's statements, match their lines automatically and return the last statement."""
    permit(by, "bank.import_statement", place.id, place.path)
    inserted = write_lines(by, place, account, ready, now)
    for statement in inserted:
        returned_payments = _identify_returned_payments(place, [*statement.sent_back.values()], now)
        parent_ids = (statement.id, account.id)
        rows = [
            _build_line_row(key, line, parent_ids, returned_payments.get(line["mark"]))
            for key, line in statement.sent_back.items()
        ]
        # insert now: the next statement checks which payments are still outstanding
        bulk.insert_rows(BankLine, _COLUMNS, rows)
        audit_trail.write_audit_entry(
            by,
            "bank.import_statement",
            None,
            now,
            place=place.id,
            statement=statement.id,
            lines=statement.lines,
        )
    is_inserted = BankStatement.id.in_([statement.id for statement in inserted])
    db.session.execute(update(BankStatement).where(is_inserted).values(whole=True, at=now))
    match_actions.match_lines(by, place, account, now)
    return db.session.get_one(BankStatement, inserted[-1].id)


def write_lines(
    by: Actor, place: Place, account: PayingAccount, ready: Sequence[PreparedStatement], now: datetime
) -> list[_InsertedStatement]:
    """Insert a file's bank statements and their new lines; return each statement's id, new-line count and
    returned-payment lines, which the caller inserts.

    Raises `Refused` if a statement, or every line, was imported before.
    """
    first_number = queries.next_number(BankStatement, place.id)
    imported_numbers = known_queries.statements(account.id, [prepared.digest for prepared in ready])
    days = [line["booked_on"] for prepared in ready for line in prepared.lines]
    seen_marks = known_queries.line_fingerprints(account.id, min(days), max(days)) if days else set()
    statements: list[tuple[BankStatement, list[Columns]]] = []
    for prepared in ready:
        require(
            prepared.digest not in imported_numbers,
            refusals.KNOWN_STATEMENT,
            number=imported_numbers.get(prepared.digest),
        )
        new_lines = [line for line in prepared.lines if line["mark"] not in seen_marks]
        if prepared.lines and not new_lines and not prepared.corrects:
            continue
        repeated = Money.sum(line["amount"] for line in prepared.lines if line["mark"] in seen_marks)
        seen_marks.update(line["mark"] for line in new_lines)
        statements.append(
            (
                _build_statement(by, place, account, prepared, first_number + len(statements), repeated, now),
                new_lines,
            )
        )
    has_new = any(new_lines for _stored, new_lines in statements) or any(
        prepared.corrects for prepared in ready
    )
    require(not days or has_new, refusals.NOTHING_NEW, count=len(days))
    return _insert_statements(statements)


def _build_statement(
    by: Actor,
    place: Place,
    account: PayingAccount,
    prepared: PreparedStatement,
    number: int,
    repeated: Money,
    now: datetime,
) -> BankStatement:
    """Build an unsaved `BankStatement`; `repeated` is the sum of its previously imported lines."""
    parsed = prepared.statement
    return BankStatement(
        account_id=account.id,
        place_id=place.id,
        number=number,
        since=parsed.since,
        until=parsed.until,
        opening=parsed.opening,
        closing=parsed.closing,
        repeated=repeated,
        digest=prepared.digest,
        wrapped=prepared.wrapped,
        by_id=by.id,
        at=now,
    )


def _insert_statements(
    statements: Sequence[tuple[BankStatement, Sequence[Columns]]],
) -> list[_InsertedStatement]:
    """Insert statements and their new lines.

    Hold back returned payments; return each statement's id, new line count and held lines by id.
    """
    db.session.add_all(statement for statement, _lines in statements)
    db.session.flush()
    keys = iter(bulk.reserve_ids(BankLine, sum(len(new_lines) for _stored, new_lines in statements)))
    rows = []
    inserted = []
    for statement, new_lines in statements:
        lines = list(zip(new_lines, keys, strict=False))
        parent_ids = (statement.id, statement.account_id)
        rows += [_build_line_row(key, line, parent_ids, None) for line, key in lines if not line["sent_back"]]
        inserted.append(
            _InsertedStatement(
                statement.id, len(new_lines), {key: line for line, key in lines if line["sent_back"]}
            )
        )
    bulk.insert_rows(BankLine, _COLUMNS, rows)
    return inserted


def _build_line_row(
    line_id: int, line: Columns, parent_ids: tuple[int, int], returned_id: int | None
) -> tuple[Any, ...]:
    """Return a tuple for bulk insertion; `parent_ids` is (statement id, account id)."""
    return (
        line_id,
        *parent_ids,
        returned_id,
        line["amount"].fen,
        line["booked_on"].isoformat(),
        *_get_verbatim_values(line),
    )


def _identify_returned_payments(
    place: Place, return_lines: Sequence[Columns], now: datetime
) -> dict[bytes, int]:
    """Identify the payment that each return line (退汇) refers to, notify its payee, and return line fingerprint ->
    payment id.

    A line is linked by its reference code, or by amount and name if only one payment, reversed ones included, fits.
    """
    if not return_lines:
        return {}
    sent = returned_payment_queries.sent_out(place.path, {line["amount"] for line in return_lines})
    names = ledger_queries.load_contractor_indexes({payment.project_id for payment in sent})
    reversals = ledger_queries.reversals(place.path, {payment.amount for payment in sent})
    payment_ids = {}
    for line in return_lines:
        same_amount = [payment for payment in sent if payment.amount == line["amount"]]
        codes = [code for code in line["codes"].split() if not rules.is_order_code(code)]
        indexes = {line["name_index"], line["number_index"]} - {None}
        later_reversals = [
            reversal
            for reversal in reversals
            if reversal.amount == line["amount"] and reversal.on >= line["booked_on"]
        ]
        if codes or any(indexes & reversal.names for reversal in later_reversals):
            candidates = [payment for payment in same_amount if payment.code in codes]
        else:
            candidates = [
                payment for payment in same_amount if indexes & names.get(payment.project_id, frozenset())
            ]
        if len(candidates) == 1:
            payment_ids[line["mark"]] = candidates[0].id
            _notify_payment_returned(candidates[0], now)
    return payment_ids


def _notify_payment_returned(payment: returned_payment_queries.ReleasedPayment, now: datetime) -> None:
    project = project_queries.by_id(payment.project_id)
    request = project_queries.payment(project.id, payment.number)
    sentence = build_message(
        notifications.CAME_BACK, title=project.title, number=payment.number, amount=payment.amount
    )
    inbox.send_notification(
        [parties.payee(request)], sentence, f"/projects/{payment.project}/payments/{payment.number}", now
    )
