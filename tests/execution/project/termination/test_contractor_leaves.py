"""A project is finished after its contractor leaves with an advance."""

from __future__ import annotations

import pytest
from execution.money.funds.test_shared_budget import verify
from sqlalchemy import text
from sqlalchemy.exc import DatabaseError

from builders.bank import refused
from builders.money_checks import assert_records_are_sound, list_steps, read_figures, take_step
from builders.projects import credit
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.execution import integrity as execution_integrity
from micro_projects.execution.money.bank.vouchers import queries as voucher_queries
from micro_projects.execution.money.funds import actions as funds_actions
from micro_projects.execution.money.funds import project_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.money.funds.income_reversals import actions as income_reversal_actions
from micro_projects.execution.on_screen.acceptance import actions as acceptance_actions
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.debts import actions as debt_actions
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.settlement import reply_actions
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


@pytest.fixture
def abandoned(works):
    works.born().registered().procuring().quoted(contractor1=16_000, contractor2=17_000)
    return works.awarded().contracted().paid("advance", 4_000).replaced("contractor")


def deliver_as_runner_up(works):
    officer, firm, worker = (works.as_(login) for login in ("officer", "contractor2", "worker1"))
    with begin_write() as now:
        contract_actions.contract(
            officer, works.project, works.terms(17_000, 0), works.parts(((100, 17_000),)), now
        )
    milestone = queries.milestone(works.executing().project.id, 1)
    with begin_write() as now:
        milestone_actions.deliver(firm, works.project, milestone, "已完成", now)
    works.inspected(1)
    with begin_write() as now:
        milestone_actions.verify(worker, works.project, queries.milestone(works.project.id, 1), True, "", now)
        acceptance_actions.request_acceptance(firm, works.project, "全部完成", now)
    works.accepted().pass_days(14)
    with begin_write() as now:
        project, milestone = works.project, queries.milestone(works.project.id, 1)
        payment = payment_actions.request_payment(
            firm, project, "milestone", milestone, milestone.amount, (credit(2), "B1"), now
        )
        payment_actions.verify_payment(worker, project, payment, now)
        payment_actions.release_payment(works.as_("finance"), project, payment, now, works.describe_sending())
        reply_actions.agree(firm, project, now)


@pytest.mark.each_database
def test_runner_up_finishes_with_repayments_top_up_and_write_off(abandoned, pages, tmp_path):
    works, before = abandoned, funds_queries.balances(abandoned.cycle_id)
    assert "仅为¥4,000.00" in take_step(works, "finance", "debt.record_repayment", 422, amount="4000.01")
    take_step(works, "finance", "debt.record_repayment", amount="1500.01")
    assert funds_queries.balance(works.project.id, "committed") == Money(1_350_001)
    assert read_figures(works) == {"paid": 249_999, "sent": 249_999, "owed": 249_999}

    take_step(works, "worker1", "project.rescope", reason="原单位带走了预付款")
    pages.carried()
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    works.pass_days(14)
    assert funds_queries.balances(works.cycle_id) == before | {"pool": before["pool"] - Money(349_999)}
    deliver_as_runner_up(works.awarded("contractor2"))

    take_step(works, "finance", "debt.record_repayment", amount="499.90")
    pages.press("finance", "/write-off", reason="单位已经注销")
    take_step(works, "officer", "debt.decide_write_off", write_off="yes")
    take_step(works, "finance", "project.settle", text="账目核对一致")
    settlement = queries.settlement(works.project.id)
    assert (settlement.paid.fen, settlement.retention.fen, settlement.remainder.fen) == (
        1_849_009,
        51_000,
        49_990,
    )
    assert read_figures(works) == {"paid": 1_849_009, "sent": 1_849_009, "written_off": 200_009}
    assert "¥2,000.09无法收回" in pages.read("", "/account")
    assert list_steps(works, "finance", "debt.") == []
    vouchers = voucher_queries.paid(works.project.path, works.project.born_at, works.now)
    assert sorted(voucher.paid.fen for voucher in vouchers) == [-150_001, -49_990, 400_000, 1_649_000]
    assert_records_are_sound(works, tmp_path)


def test_reversing_an_earlier_part_reopens_only_that_much(abandoned, pages):
    works, number = abandoned, funds_queries.next_number(abandoned.cycle_id)
    pages.press("finance", "/reclaim", amount="1000")
    works.pass_days(1)
    pages.press("finance", "/reclaim")
    with begin_write() as now:
        income_reversal_actions.propose(works.as_("finance"), works.cycle, number, "没有到账", now)
    assert list_steps(works, "officer", "funds.") == ["funds.confirm_strike"]
    with begin_write() as now:
        income_reversal_actions.confirm(works.as_("officer"), works.cycle, number, now)
    assert read_figures(works) == {"paid": 100_000, "sent": 100_000, "owed": 100_000}
    assert "reclaim" in pages.waits()


def test_write_off_needs_a_second_person_and_later_money_still_counts(abandoned, pages):
    works = abandoned
    pages.press("finance", "/write-off", reason="联系不上")
    with refused("own_work"), begin_write() as now:
        people_actions.add_role_holding(
            works.as_("admin"),
            works.project.place_id,
            works.as_("finance").id,
            "officer",
            works.today(),
            None,
            now,
        )
        debt_actions.confirm_write_off(
            works.as_("finance"), works.project, queries.newest_contract(works.project.id).id, now
        )
    take_step(works, "officer", "debt.decide_write_off", write_off="no", reason="先发律师函")
    assert "先发律师函" in pages.letters("finance")
    pages.press("finance", "/write-off", reason="律师函被退回")
    take_step(works, "officer", "debt.decide_write_off", write_off="yes")
    assert "reclaim" not in pages.waits()
    pages.press("finance", "/reclaim", amount="100")
    assert read_figures(works) == {"paid": 390_000, "sent": 390_000, "written_off": 390_000}


def test_termination_can_name_the_replaced_contractor(abandoned, pages):
    assert "承接单位的责任（青禾1号工程有限公司）" in pages.read("worker1", "/termination")
    abandoned.terminating(fault="contractor")
    assert "承接单位的责任" in pages.press("officer", "/terminate")
    pages.press("finance", "/reclaim")
    assert set(funds_queries.balances(abandoned.project.id).values()) == {ZERO}


def test_finance_is_warned_before_releasing_retention_to_a_debtor(works, pages):
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1).terminating()
    pages.press("officer", "/terminate")
    works.pass_days(370)
    path = f"/projects/{works.code}/payments/{works.requested('retention', 90)}"
    visits, warning = Visits(works.app, works.clock), "尚欠¥2,800.00，已逾期"
    visits.sends("worker1", f"{path}/verify")
    assert warning in visits.sees("finance", path)
    visits.browser("finance").confirms = False
    assert warning in visits.sends("finance", f"{path}/release", 200)


def test_used_repayment_cannot_be_reversed_beyond_the_approval(abandoned, pages, tmp_path):
    """¥18,000 were approved. The advance of ¥4,000 and the successor's ¥15,000 would exceed that."""
    works, number = abandoned, funds_queries.next_number(abandoned.cycle_id)
    pages.press("finance", "/reclaim")
    pages.next_firm("contractor2", 15_000)
    with refused("repayment_reused"), begin_write() as now:
        income_reversal_actions.propose(works.as_("finance"), works.cycle, number, "没有到账", now)

    def take_from_pool(*dropped_triggers):
        with begin_write() as now:
            for name in dropped_triggers:
                db.session.execute(
                    text(f"DROP TRIGGER {name}" + (" ON posting" if db.engine.name == "postgresql" else ""))
                )
            moves, facts = (
                [("pool", "paid", Money.yuan(4_000))],
                {"struck": [number], "proposed_by": "甲", "confirmed_by": "乙", "reason": "没有到账"},
            )
            funds_actions.post(
                works.as_("finance"),
                "strike",
                works.project.subject,
                moves,
                build_message("批次"),
                now,
                facts=facts,
            )

    with pytest.raises(DatabaseError, match="posting_within_approval"):
        take_from_pool("posting_struck")
    take_from_pool("posting_struck", "posting_within_approval")
    assert ["public money exceeds" in finding.what for finding in execution_integrity.money()] == [True]
    assert [finding["code"] for finding in verify(works, "FT-LH/2026", tmp_path)["findings"]] == [
        "over_resolved"
    ]


@pytest.mark.each_database
def test_used_repayment_is_reversed_from_savings_which_are_then_gone(abandoned, pages, tmp_path):
    works, number = abandoned, funds_queries.next_number(abandoned.cycle_id)
    pages.press("finance", "/reclaim")
    pages.next_firm("contractor2", 14_000)
    with begin_write() as now:
        income_reversal_actions.propose(works.as_("finance"), works.cycle, number, "没有到账", now)
        income_reversal_actions.confirm(works.as_("officer"), works.cycle, number, now)
    assert Money.sum(funds_queries.balances(works.project.id).values()) == works.project.approved
    assert project_actions.sum_contract_savings(works.project.subject) == ZERO
    assert_records_are_sound(works, tmp_path)


def test_no_contract_is_signed_on_a_repayment_that_is_in_doubt(abandoned, pages):
    works, number = abandoned, funds_queries.next_number(abandoned.cycle_id)
    pages.press("finance", "/reclaim")
    with begin_write() as now:
        income_reversal_actions.propose(works.as_("finance"), works.cycle, number, "没有到账", now)
    with refused("strike_open"):
        pages.next_firm("contractor2", 15_000)


def test_database_adds_unallocated_money_only_after_a_replacement(works):
    subject, amount = works.born().project.subject, Money.yuan(100)
    with pytest.raises(DatabaseError, match="posting_refill"), begin_write() as now:
        project_actions.add(works.as_("officer"), subject, amount, build_message("批次"), None, now, amount)
