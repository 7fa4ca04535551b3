"""Released payments go to the bank once, to the account that was confirmed."""

from __future__ import annotations

import pytest
from execution.money.funds.test_freezes import freeze_funds, lift_freeze
from execution.project.test_overdue_exemptions import get_pending_step, verify_payment
from sqlalchemy import select

from builders.bank import NUMBERS, OWN, Bank, Entry, csv_of, refused
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.execution.money.bank import integrity, queries
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.statements import match_actions
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.errors import translate_refusal
from micro_projects.web.transactions import begin_write
from support.concurrency import run_concurrently
from support.task_lists import list_named_steps

pytestmark = [pytest.mark.integration, pytest.mark.founded]


@pytest.mark.fast
def test_order_total_equals_released_payments_less_retention(bank: Bank) -> None:
    bank.paid_advance().verified(1).paid("milestone", 3_000, 1)
    order = bank.ordered(1, 2)
    retention = Money.yuan(90)
    assert order.total == Money.yuan(7_000) - retention
    assert queries.to_order(bank.place.path) == []
    with begin_write() as now:
        order_file = order_actions.take_file(bank.as_("finance"), bank.place, order, "csv", now)
    assert (order_file.code, order_file.payer.number, order_file.total) == ("FT-LH-F1", OWN, order.total)
    assert [transfer.code for transfer in order_file.transfers] == [f"{bank.code}-P1", f"{bank.code}-P2"]
    assert {transfer.to.number for transfer in order_file.transfers} == {NUMBERS[1]}


@pytest.mark.each_database
def test_concurrent_orders_include_payment_only_once(bank: Bank) -> None:
    bank.paid_advance()

    def press() -> str:
        try:
            bank.ordered(1)
        except Refused as refusal:
            return refusal.refusal.code
        return "ordered"

    answers = run_concurrently(bank.app, [press] * 6)
    assert sorted(answers) == ["not_to_order"] * 5 + ["ordered"]


def test_order_requires_paying_account_and_confirmed_payee_account(bank: Bank) -> None:
    bank.to_execution().paid("advance", 4_000)
    with refused("no_paying_account"):
        bank.ordered(1)
    bank.with_account().entered()
    (line,) = queries.to_order(bank.place.path)
    assert (line.account_id, line.changing) == (None, True)
    with refused("not_to_order"):
        bank.ordered(1)
    with refused("nothing_chosen"):
        bank.ordered()


def test_cancelling_unsent_order_frees_its_payments(bank: Bank) -> None:
    order, finance = bank.paid_advance().ordered(1), bank.as_("finance")
    with refused("bank_reason_needed"), begin_write() as now:
        order_actions.call_off(finance, bank.place, order, " ", now)
    with begin_write() as now:
        order_actions.call_off(finance, bank.place, order, "选错了账户", now)
    again = bank.ordered(1)
    with begin_write() as now:
        order_actions.send_order(finance, bank.place, again, now)
    with refused("wrong_state"), begin_write() as now:
        order_actions.call_off(finance, bank.place, again, "晚了", now)
    with begin_write() as now:  # whoever said so too early still gets the file
        assert order_actions.take_file(finance, bank.place, again, "csv", now).total == Money.yuan(4_000)


def test_payment_marked_unpaid_can_be_reordered(bank: Bank) -> None:
    """One of two is refused by the bank, then the other as well; what it paid cannot be said to be unpaid."""
    bank.to_execution()
    bank.advanced(1_000, 2_000, 500).with_account().confirmed()
    order, finance = bank.ordered(1, 2, 3), bank.as_("finance")
    with begin_write() as now:
        order_actions.send_order(finance, bank.place, order, now)
    bank.imported(csv_of([Entry(bank.today(), Money.yuan(-500), text=f"{bank.code}-P3")], Money.yuan(9_000)))

    def not_paid(number: int, reason: str = "户名不符") -> None:
        with begin_write() as now:
            order_actions.not_paid(finance, bank.place, order, [f"{bank.code}-P{number}"], reason, now)

    with refused("bank_reason_needed"):
        not_paid(1, " ")
    with refused("shown_or_gone"):
        not_paid(3)
    not_paid(1)
    with refused("shown_or_gone"):
        not_paid(1)
    assert order.state == "sent"
    officer = bank.as_("officer").id
    notifications = db.session.scalars(
        select(Notification).where(Notification.person_id == officer).order_by(Notification.id.desc())
    )
    assert "户名不符" in (newest := notifications.first()).facts  # type: ignore[union-attr]
    assert newest.url == f"/projects/{bank.code}/payments/1"  # type: ignore[union-attr]
    with begin_write() as now:
        left = order_actions.take_file(finance, bank.place, order, "csv", now)
    assert [transfer.code for transfer in left.transfers] == [f"{bank.code}-P2"]
    assert bank.ordered(1).total == Money.yuan(1_000)
    assert list(integrity.orders()) == []


def test_fully_rejected_order_is_closed(bank: Bank) -> None:
    order, finance = bank.paid_advance().ordered(1), bank.as_("finance")
    with refused("wrong_state"), begin_write() as now:
        order_actions.not_paid(finance, bank.place, order, [f"{bank.code}-P1"], "文件格式不对", now)
    with begin_write() as now:
        order_actions.send_order(finance, bank.place, order, now)
    with begin_write() as now:
        order_actions.not_paid(finance, bank.place, order, [f"{bank.code}-P1"], "文件格式不对", now)
    assert (order.state, order.reason) == ("turned_down", "文件格式不对")
    with refused("wrong_state"), begin_write() as now:
        order_actions.take_file(finance, bank.place, order, "csv", now)
    assert bank.ordered(1).number == 2


def test_order_file_is_refused_after_paying_account_is_replaced(bank: Bank) -> None:
    order, finance = bank.paid_advance().ordered(1), bank.as_("finance")
    bank.with_account()
    with refused("order_account_closed"), begin_write() as now:
        order_actions.take_file(finance, bank.place, order, "csv", now)
    with begin_write() as now:
        order_actions.call_off(finance, bank.place, order, "换了账户", now)
    assert bank.ordered(1).account_id == bank.account.id


def test_order_file_is_refused_after_payee_account_changes(bank: Bank) -> None:
    order = bank.paid_advance().ordered(1)
    bank.confirmed(number="755900000000099999")
    with refused("not_as_ordered"), begin_write() as now:
        order_actions.take_file(bank.as_("finance"), bank.place, order, "xml", now)


def test_order_with_reversed_payment_cannot_be_sent(bank: Bank) -> None:
    order = bank.paid_advance().ordered(1)
    bank.taken_back()
    with refused("not_as_ordered"), begin_write() as now:
        order_actions.send_order(bank.as_("finance"), bank.place, order, now)
    with begin_write() as now:
        order_actions.call_off(bank.as_("finance"), bank.place, order, "已冲回", now)
    assert queries.to_order(bank.place.path) == []


def test_freeze_blocks_existing_and_new_orders(bank: Bank) -> None:
    """Released before a court stopped it, it is still here: neither an order made already nor a new one takes it."""
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    order, cycle = bank.ordered(1), bank.cycle
    with begin_write() as now:
        row = freeze_actions.ask(bank.as_("district"), cycle, bank.project.subject, "court", "执保58号", now)
    with begin_write() as now:
        freeze_actions.confirm(bank.as_("finance"), cycle, row, now)
    with refused("not_as_ordered"), begin_write() as now:
        order_actions.take_file(bank.as_("finance"), bank.place, order, "csv", now)
    with refused("not_to_order"):
        bank.ordered(2)


def test_sent_order_with_changed_account_error_names_row_and_remedy(bank: Bank) -> None:
    """It cannot be called off any more; the row is that of its page, where what was not paid still stands."""
    bank.to_execution()
    bank.advanced(1_000, 2_000).with_account().confirmed()
    order, finance = bank.ordered(1, 2), bank.as_("finance")
    with begin_write() as now:
        order_actions.send_order(finance, bank.place, order, now)
    with begin_write() as now:
        order_actions.not_paid(finance, bank.place, order, [f"{bank.code}-P1"], "余额不足", now)
    bank.confirmed(number="755900000000099999")
    with pytest.raises(Refused, match="not_as_ordered") as error, begin_write() as now:
        order_actions.take_file(finance, bank.place, order, "csv", now)
    what, next_ = translate_refusal(error.value.refusal, error.value.facts)
    assert ("第2行" in what, "请登记“银行未支付”" in next_) == (True, True)
    with begin_write() as now:
        order_actions.not_paid(finance, bank.place, order, [f"{bank.code}-P2"], "账户已经注销", now)
    assert bank.ordered(1, 2).total == Money.yuan(3_000)


def test_order_file_is_refused_once_bank_has_paid(bank: Bank) -> None:
    order = bank.paid_advance().ordered(1)
    entry = Entry(bank.today(), Money.yuan(-4_000), text=f"{bank.code}-P1")
    bank.imported(csv_of([entry], Money.yuan(9_000)))
    with refused("not_as_ordered"), begin_write() as now:
        order_actions.take_file(bank.as_("finance"), bank.place, order, "csv", now)


def test_account_numbers_are_never_stored_in_plaintext(bank: Bank) -> None:
    """Not in any table: only sealed, and as a keyed hash."""
    bank.paid_advance().ordered(1)
    db.session.rollback()
    for table in db.metadata.sorted_tables:
        for row in db.session.execute(table.select()):
            for value in row:
                text = value if isinstance(value, bytes) else str(value).encode()
                assert NUMBERS[1].encode() not in text, table.name
                assert OWN.encode() not in text, table.name


@pytest.mark.each_database
def test_order_task_inherits_release_deadline(bank: Bank) -> None:
    bank.to_execution().requested("advance", 4_000)
    verify_payment(bank)
    number = freeze_funds(bank)
    bank.pass_days(40)
    lift_freeze(bank, number)
    due = get_pending_step(bank, "release_payment").due_at
    Visits(bank.app, bank.clock).sends("finance", f"/projects/{bank.code}/payments/1/release")
    steps = list_named_steps("bank", bank.as_("finance"), "bank.order", "bank.open_account")
    assert [step.due for step in steps] == [due]


@pytest.mark.each_database
def test_frozen_payment_has_no_order_task(bank: Bank) -> None:
    number = freeze_funds(bank.paid_advance())
    assert list_named_steps("bank", bank.as_("finance"), "bank.order") == []
    lift_freeze(bank, number)
    assert [task.facts["count"] for task in list_named_steps("bank", bank.as_("finance"), "bank.order")] == [
        1
    ]


@pytest.mark.each_database
@pytest.mark.parametrize(("before", "during", "kept"), [(0, 40, False), (0, 1, True), (40, 1, True)])
def test_order_deadline_expiring_during_freeze_is_dropped(
    bank: Bank, before: int, during: int, kept: bool
) -> None:
    (first,) = list_named_steps("bank", bank.paid_advance().as_("finance"), "bank.order")
    bank.pass_days(before)
    number = freeze_funds(bank)
    bank.pass_days(during)
    lift_freeze(bank, number)
    (again,) = list_named_steps("bank", bank.as_("finance"), "bank.order")
    assert first.due is not None
    assert again.due == (first.due if kept else None)


def test_order_form_is_rejected_if_payee_account_changed(bank: Bank) -> None:
    visits = Visits(bank.paid_advance().app, bank.clock)
    tab = visits.opens("finance", "/c/FT-LH/bank/orders/new")
    bank.confirmed(1, NUMBERS[3])
    again = visits.presses("finance", tab, "/new", 409)
    assert ("内容已发生变化" in again.text, "尾号3333" in again.text) == (True, True)
    assert queries.orders(bank.place.id) == []
    bank.verified(1).paid("milestone", 3_000, 1)  # what was not chosen changes nothing
    visits.presses("finance", again, "/new")
    assert [payment.number for payment in queries.to_order(bank.place.path)] == [2]


def test_payment_on_statement_before_release_cannot_be_ordered(bank: Bank) -> None:
    """As after a restore: the bank has paid it, and the ledger learns of it a second time."""
    bank.paid_advance().verified(1)
    gone = Entry(bank.today(), -Money.yuan(2_910), text=f"{bank.code}-P2")
    bank.imported(csv_of([gone], Money.yuan(90_000)))
    bank.paid("milestone", 3_000, 1)
    with refused("paid_by_bank"):
        bank.ordered(1, 2)
    with begin_write() as now:
        assert match_actions.match_lines(bank.as_("finance"), bank.place, bank.account, now) == 1
    assert [payment.number for payment in queries.to_order(bank.place.path)] == [1]
    bank.ordered(1)
