"""A released payment is not yet sent: it can be held, withdrawn, or recorded as paid by hand."""

from __future__ import annotations

from datetime import timedelta

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DatabaseError

from builders.bank import refused
from builders.money_checks import assert_records_are_sound, list_steps, read_figures, take_step
from builders.project_pages import ProjectPages
from builders.visitors import Visits
from micro_projects.execution.money.bank.differences.rules import UnpostedLine, compare
from micro_projects.execution.money.bank.orders import actions as order_actions
from micro_projects.execution.money.bank.rules import Movement
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.freezes import actions as freeze_actions
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.on_screen.sending.integrity import check_sending
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write
from support.upgrades import run_upgrade_steps

pytestmark = [pytest.mark.founded, pytest.mark.integration]
NEW_ORDER = "/c/FT-LH/bank/orders/new"


def test_unsent_advance_is_held_and_withdrawn_into_the_project(bank, tmp_path):
    bank.paid_advance().replaced("contractor")
    pages, visits = ProjectPages(bank), Visits(bank.app, bank.clock)
    assert read_figures(bank) == {"paid": 400_000, "unsent": 400_000}
    assert "暂缓支付" in visits.sees("finance", NEW_ORDER)
    assert "暂缓支付" in pages.read("finance", "/payments/1")
    assert "撤回尚未支付的第1号付款" in pages.read("")
    assert list_steps(bank, "finance", "bank.") == list_steps(bank, "contractor1", "debt.") == []
    with refused("not_to_order"):
        bank.ordered(1)
    assert (
        visits.sees("officer", f"/projects/{bank.code}/payments/1/lift-hold", 409).refusal
        == "advance_unearned"
    )
    bank.pass_days(1)
    assert "自当日起暂缓" in pages.press(
        "finance", "/payments/1/sent", 422, sent_via="cash", sent_on=str(bank.today())
    )

    take_step(bank, "finance", "payment.withdraw", reason="没有列过付款单")
    pages.press("finance", "/payments/1/reverse/confirm", 403)
    assert list_steps(bank, "officer", "payment.") == ["payment.confirm_reversal"]
    assert "从未支付" in pages.press("officer", "/payments/1/reverse/confirm")
    assert funds_queries.balance(bank.project.id, "committed") == Money.yuan(16_000)
    assert read_figures(bank) == {}
    assert "reclaim" not in pages.waits()
    assert_records_are_sound(bank, tmp_path)


def test_payment_with_the_bank_is_sent_and_cannot_be_withdrawn(bank):
    order = bank.paid_advance().ordered(1)
    pages, visits = ProjectPages(bank), Visits(bank.app, bank.clock)
    assert list_steps(bank, "finance", "bank.") == ["bank.send_order"]
    visits.sends("finance", "/c/FT-LH/bank/orders/1/file", 200, form="xml")
    assert pages.press("finance", "/payments/1/reverse", 409, reason="没有付").refusal == "payment_in_order"
    visits.sends("finance", "/c/FT-LH/bank/orders/1/sent")
    assert read_figures(bank) == {"paid": 400_000, "sent": 400_000}
    assert (
        pages.press("finance", "/payments/1/reverse", 409, cause="unsent", reason="没有付").refusal
        == "payment_sent"
    )
    with begin_write() as now:
        order_actions.not_paid(bank.as_("finance"), bank.place, order, [f"{bank.code}-P1"], "户名不符", now)
    assert read_figures(bank) == {"paid": 400_000, "unsent": 400_000}


def test_termination_holds_earned_payment_and_warns_of_the_debt(bank):
    bank.paid_advance().verified(1).paid("milestone", 3_000, 1).ordered(2)
    pages = ProjectPages(bank.terminating())
    pages.press("officer", "/terminate")
    visits = Visits(bank.app, bank.clock)
    visits.sends("finance", "/c/FT-LH/bank/orders/1/file", 409, form="csv")
    take_step(bank, "finance", "bank.call_off_order", reason="项目终止")
    pages.press("finance", "/payments/1/sent", sent_via="transfer")
    assert read_figures(bank) == {"paid": 691_000, "sent": 400_000, "unsent": 291_000, "owed": 280_000}
    assert "尚欠¥2,800.00" in pages.read("officer", "/payments/2/lift-hold")
    take_step(bank, "officer", "payment.lift_hold", reason="第一步已经核实")
    page = visits.opens("finance", NEW_ORDER)
    assert "尚欠¥2,800.00" in page.text
    assert not page.form("/new").values.get("payments")
    assert bank.ordered(2).total == Money.yuan(2_910)


def test_without_banking_the_release_form_records_sending(bank):
    bank.to_execution().paid("advance", 1_000, invoice="A1").requested("advance", 3_000)
    with begin_write():
        bank.place.unused_features = "bank"
    visits, path = Visits(bank.app, bank.clock), f"/projects/{bank.code}/payments/2"
    visits.sends("worker1", f"{path}/verify")
    tomorrow = str(bank.today() + timedelta(days=1))
    page = visits.presses("finance", path, "/release", 422, sent_via="wechat", sent_on=tomorrow)
    assert "微信支付" in visits.presses("finance", page, "/release", sent_on=str(bank.today())).text
    assert read_figures(bank) == {"paid": 400_000, "sent": 300_000, "unsent": 100_000}
    assert "¥1,000.00" in ProjectPages(bank).read("", "/payments")
    take_step(bank, "finance", "payment.record_sending", sent_via="cash")
    assert read_figures(bank) == {"paid": 400_000, "sent": 400_000}
    assert list_steps(bank, "finance", ".") == list_steps(bank, "contractor1", "bank.") == []
    with pytest.raises(DatabaseError, match="payment_sending_fixed"):
        db.session.execute(text("UPDATE payment_sending SET method = NULL, sent_on = NULL"))


def test_older_payments_are_unrecorded_unless_the_bank_has_them(bank):
    bank.paid_advance().verified(1).paid("milestone", 3_000, 1).ordered(2)
    with begin_write():
        db.session.execute(text("UPDATE payment_order SET state = 'sent'"))
        assert len(list(check_sending())) == 1
        db.session.execute(
            text(
                "DROP TRIGGER payment_sending_no_delete"
                + (" ON payment_sending" if db.engine.name == "postgresql" else "")
            )
        )
        db.session.execute(text("DELETE FROM payment_sending"))
    assert "支付情况未登记" in ProjectPages(bank).read("", "/payments/1")
    (outstanding,) = sending_queries.load_outstanding([bank.project.id], bank.now).values()
    assert outstanding.compute_sent(Money.yuan(6_910)) == Money.yuan(2_910)
    assert sending_queries.list_undisclosed()
    run_upgrade_steps()
    assert not sending_queries.list_undisclosed()


def test_unmatched_grant_on_both_sides_is_one_difference(clock):
    grant, day = Money.yuan(200_000), clock.now().date()
    lines = [UnpostedLine(day, grant), UnpostedLine(day, -grant)]
    comparison = compare([], [Movement("FT-LH-2026:1", (1,), "open", grant, day)], lines[:1])
    assert (comparison.count, comparison.sum) == (1, grant)
    assert compare([], comparison.not_in_bank, lines).count == 2


def test_the_board_says_who_must_enter_the_account_that_a_payment_waits_for(bank):
    bank.to_execution().paid("advance", 4_000)
    visits = Visits(bank.app, bank.clock)
    assert "填写本单位收款账户" in visits.sees("worker1", "/board/FT-LH")
    assert "填写本单位收款账户" not in visits.sees("resident01", "/c/FT-LH/2026")


def test_advance_can_be_repaid_only_once_it_was_sent(bank):
    pages = ProjectPages(bank.paid_advance().replaced())
    for amount in ("", "1000"):
        assert pages.press("finance", "/reclaim", 409, amount=amount).refusal == "advance_never_sent"
    assert read_figures(bank) == {"paid": 400_000, "unsent": 400_000}
    pages.press("finance", "/payments/1/sent", sent_via="transfer")
    pages.press("finance", "/reclaim", amount="1000")
    assert read_figures(bank) == {"paid": 300_000, "sent": 300_000, "owed": 300_000}


def test_frozen_money_cannot_be_sent_by_hand(bank):
    frozen_on = bank.paid_advance().today()
    with begin_write() as now:
        freeze_actions.ask(bank.as_("district"), bank.cycle, bank.project.subject, "court", "裁定1号", now)
        freeze_actions.confirm(
            bank.as_("finance"), bank.cycle, freeze_queries.of_cycle(bank.cycle_id)[0].freeze, now
        )
    bank.pass_days(1)
    assert "裁定1号" in ProjectPages(bank).press("finance", "/payments/1/sent", 409, sent_via="cash")
    ProjectPages(bank).press("finance", "/payments/1/sent", sent_via="cash", sent_on=str(frozen_on))
