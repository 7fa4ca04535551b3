"""Money left at the closing is unspent until finance records its return."""

from dataclasses import replace
from datetime import timedelta

import pytest
from execution.money.funds.test_cashbook import read_book
from execution.money.funds.test_closing import load_latest_facts
from execution.money.funds.test_year_account import YEAR, add_batch, end_batches, leave_debt, read
from sqlalchemy import select

from builders.batches import close_year
from builders.money_checks import assert_records_are_sound, list_steps, take_step
from builders.project_pages import ProjectPages
from builders.projects import Works
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.execution.money.bank.statements import ledger_queries
from micro_projects.execution.money.funds.income_reversals import queries as reversal_queries
from micro_projects.execution.money.funds.year.queries import load_year_totals
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money

pytestmark = [pytest.mark.founded, pytest.mark.integration]
RULESET = replace(Ruleset(), pool=200_000_00, caps=dict.fromkeys(Ruleset().caps, 90_000_00))
FORM = f"{YEAR}/batches/return"


@pytest.fixture
def works(inside, clock, founded):
    builder = Works(inside, clock, founded).begin(RULESET)
    builder.oversee()
    return builder


def load_totals(works):
    return load_year_totals(works.cycle.place_id, 2026)


def record_return(works, **typed):
    take_step(
        works, "finance", "funds.record_return", sent_on=str(works.today()), voucher="回单17号", **typed
    )


def reverse(works, act):
    """Reverse the newest entry of a kind, and return its page."""
    entry = [row for row in reversal_queries.of_cycle(works.cycle_id) if row.first.posting.act == act][-1]
    path = f"{YEAR}/money/strikes/{entry.first.posting.number}"
    Visits(works.app, works.clock).presses("finance", f"{path}/new", "/new", reason="登记有误")
    return path


@pytest.mark.each_database
def test_one_record_returns_what_all_batches_left(works, tmp_path):
    add_batch(works, 50_000_00)
    end_batches(works)
    close_year(works)
    for page in ("batches", "money", "money/statement"):
        assert "退回财政" not in read(works, f"{YEAR}/{page}")
    assert "未使用结余¥200,000" in read(works, f"{YEAR}/money/statement")
    assert [row for row in ledger_queries.movements(works.cycle.path) if row.amount < ZERO] == []

    visits = Visits(works.app, works.clock)
    valid = {"amount": "200000", "sent_on": str(works.today()), "voucher": "回单17号"}
    visits.sends("officer", FORM, 403, **valid)
    for wrong in (
        {"amount": "200000.01"},
        {"sent_on": "2027-12-31"},
        {"sent_on": "2025-12-31"},
        {"voucher": ""},
    ):
        visits.sends("finance", FORM, 422, **valid | wrong)
    works.pass_days(1)
    record_return(works)

    assert (load_totals(works).unspent, load_totals(works).returned) == (ZERO, Money.yuan(200_000))
    assert load_latest_facts("money.remit")["sent_on"] == str(works.today())
    assert "财务已登记退回财政¥200,000" in read(works, f"{YEAR}/money/statement")
    assert "未使用结余" not in read(works, f"{YEAR}/batches")
    assert list_steps(works, "finance", "funds.") == []
    outgoing = [row.amount for row in ledger_queries.movements(works.cycle.path) if row.amount < ZERO]
    assert outgoing == [Money.yuan(-200_000)]
    assert read_book(works)[1:] == [(f"{works.today():%m-%d}", "remit", -200_000)]
    works.pass_days(35)
    assert_records_are_sound(works, tmp_path)


@pytest.mark.each_database
def test_late_money_and_a_reversed_return_are_unspent_again(works, tmp_path):
    end_batches(leave_debt(works))
    close_year(works)
    works.pass_days(1)
    record_return(works, amount="183000")
    assert load_totals(works).unspent == Money.yuan(500)
    ProjectPages(works).press("finance", "/reclaim", amount="700")
    assert load_totals(works).unspent == Money.yuan(1_200)
    assert [row[1:] for row in read_book(works)[1:]] == [
        ("payment", -16_500),
        ("refund", 700),
        ("remit", -183_000),
    ]

    visits = Visits(works.app, works.clock)
    visits.presses("officer", f"{reverse(works, 'reclaim')}/confirm", "/confirm")
    assert load_totals(works).unspent == Money.yuan(500)
    path = reverse(works, "remit")
    assert list_steps(works, "district", "funds.") == ["funds.confirm_strike"]
    visits.presses("district", f"{path}/confirm", "/confirm")
    assert (load_totals(works).unspent, load_totals(works).returned) == (Money.yuan(183_500), ZERO)
    assert list_steps(works, "finance", "funds.") == ["funds.record_return"]
    assert [kind for _day, kind, _yuan in read_book(works)] == ["open", "payment"]
    works.pass_days(0.01)
    assert_records_are_sound(works, tmp_path)


def test_staff_are_reminded_once_in_december(works):
    def count_reminders():
        notifications = db.session.scalars(select(Notification).filter_by(person_id=works.as_("finance").id))
        return sum(row.url == f"{YEAR}/batches" for row in notifications)

    works.clock.forward(works.now.replace(month=12, day=8) - works.now - timedelta(days=1))
    works.pass_days(1)
    assert count_reminders() == 0
    works.pass_days(3)
    works.pass_days(3)
    assert count_reminders() == 1
