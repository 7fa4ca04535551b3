"""December is reconciled as of its last day, regardless of January's data."""

from __future__ import annotations

import json
from datetime import date, datetime, timedelta

import pytest
from sqlalchemy import select

from builders.bank import Bank, Entry, csv_of
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.money.bank.differences.queries import comparison
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.formatting import ZONE

pytestmark = [pytest.mark.founded, pytest.mark.integration]
ADVANCE = Money.yuan(4_000)
NEW_YEAR, FEBRUARY = datetime(2027, 1, 1, tzinfo=ZONE), datetime(2027, 2, 1, tzinfo=ZONE)


@pytest.fixture
def clock() -> ManualClock:
    return ManualClock(datetime(2026, 11, 2, 9, tzinfo=ZONE))


def advance_clock_to(bank: Bank, at: datetime) -> None:
    bank.pass_days((at - bank.now) / timedelta(days=1))


def pay_and_import_advance(bank: Bank, released: datetime, booked: date) -> None:
    """The advance, and on 4 January the statement that shows it."""
    bank.to_execution().with_account()
    advance_clock_to(bank, released)
    bank.paid("advance", 4_000)
    advance_clock_to(bank, datetime(2027, 1, 4, 9, tzinfo=ZONE))
    bank.imported(csv_of([Entry(booked, -ADVANCE, text=f"{bank.code}-P1")], Money.yuan(90_000)))
    assert comparison(bank.cycle).bank.paid == ADVANCE


@pytest.mark.each_database
def test_december_payment_booked_in_january_is_december_difference(bank: Bank) -> None:
    pay_and_import_advance(bank, NEW_YEAR - timedelta(hours=8), date(2027, 1, 2))
    december, january = comparison(bank.cycle, NEW_YEAR), comparison(bank.cycle, FEBRUARY)
    assert (december.ledger.paid, december.bank.paid) == (ADVANCE, ZERO)
    assert [movement.amount for movement in december.not_in_bank if movement.payment_id] == [-ADVANCE]
    assert (january.ledger.paid, january.bank.paid) == (ADVANCE, ADVANCE)
    assert january.count == december.count - 1
    bank.pass_days(7)
    query = select(LogEntry.sentence_facts).where(LogEntry.kind == "bank.reconciled")
    [facts] = map(json.loads, db.session.scalars(query))
    assert (facts["year"], facts["month"], facts["count"]) == (2026, 12, december.count)


def test_january_payment_booked_in_december_is_december_difference(bank: Bank) -> None:
    pay_and_import_advance(bank, NEW_YEAR + timedelta(hours=1), date(2026, 12, 31))
    december = comparison(bank.cycle, NEW_YEAR)
    assert (december.ledger.paid, december.bank.paid) == (ZERO, ADVANCE)
    assert [(difference.on, difference.amount) for difference in december.not_in_ledger] == [
        (date(2026, 12, 31), -ADVANCE)
    ]
    assert comparison(bank.cycle, FEBRUARY).not_in_ledger == []
