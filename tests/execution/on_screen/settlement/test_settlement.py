"""Settlement (X9): delay penalties, the contractor's response and fault on termination."""

from __future__ import annotations

from collections.abc import Callable
from datetime import UTC, date, datetime, timedelta
from typing import Any

import pytest

from builders.markers import find_stored
from builders.projects import Works, credit
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.execution.contractors import actions as contractor_actions
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.contracts import pause_actions, variation_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement import reply_actions as settlement_reply_actions
from micro_projects.execution.on_screen.settlement import rules as settlement_rules
from micro_projects.execution.on_screen.settlement.models import SettlementPoint
from micro_projects.execution.on_screen.settlement.rules import AcceptanceAttempt, Delay
from micro_projects.execution.project import queries
from micro_projects.execution.project.termination import termination_actions
from micro_projects.execution.project.warranty import actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight.findings import actions as finding_actions
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def refused(code: str, action: Callable[[Any], Any]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def penalty(works: Works) -> settlement_queries.Penalty:
    contract = queries.contract(works.project.id)
    assert contract is not None
    return settlement_queries.penalty(contract, works.now)


# -- delay ------------------------------------------------------------------------------------------------


@pytest.mark.fast
def test_delay_penalty_is_computed_and_capped() -> None:
    first, last = date(2026, 5, 1), date(2026, 5, 8)
    assert Delay(first, last, date(2026, 5, 18), True).days == 10
    assert Delay(first, last, first, True).days == 0
    assert settlement_rules.penalty(Money.yuan(16_000), 5, 500, 10) == Money.yuan(80)
    assert settlement_rules.penalty(Money.yuan(16_000), 5, 500, 1_000) == Money.yuan(800)
    assert settlement_rules.compute_penalty_holdback(Money.yuan(16_000), 0, 500) == Money(0)


@pytest.mark.fast
def test_completion_date_is_that_of_passing_submission() -> None:
    earlier, later = (datetime(2026, 5, day, tzinfo=UTC) for day in (1, 9))
    assert settlement_rules.find_completion_time([]) is None
    assert (
        settlement_rules.find_completion_time([AcceptanceAttempt(False, earlier, True)]) is None
    )  # something is still to be mended
    assert settlement_rules.find_completion_time([AcceptanceAttempt(False, earlier, False)]) == earlier
    # an objection upheld later does not make it late
    assert (
        settlement_rules.find_completion_time(
            [AcceptanceAttempt(True, earlier, False), AcceptanceAttempt(False, later, True)]
        )
        == earlier
    )


@pytest.mark.fast
def test_days_late_exclude_extensions_and_suspensions(works: Works) -> None:
    works.to_execution()
    works.pass_days(30)
    with begin_write() as now:
        pause_actions.suspend(
            works.as_("officer"), works.project, "雨季", works.today() + timedelta(days=10), now
        )
    works.pass_days(10)
    with begin_write() as now:
        pause_actions.resume(works.as_("officer"), works.project, "天晴", now)
    with begin_write() as now:
        last = queries.milestone(works.project.id, 2)
        variation_args = (Money(0), 7, False, "管线改道")
        variation_actions.propose_variation(works.as_("worker1"), works.project, last, *variation_args, now)
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    works.pass_days(40)
    accrued = penalty(works)
    assert not accrued.delay.finished
    assert (accrued.delay.last - accrued.delay.signed).days == 7 + 10
    assert accrued.delay.days == 80 - 60 - 7 - 10
    assert accrued.stands == Money.yuan(16_000 * accrued.delay.days * 5 // 10_000)
    works.verified(1, 2).asked_to_accept().looked_at(1).failed(1)
    works.pass_days(2)
    assert penalty(works).delay.days == accrued.delay.days + 2  # it did not pass yet
    works.mended(1)
    works.pass_days(3)
    assert penalty(works).delay.days == accrued.delay.days + 2  # it is the supervisor's turn


def accept_ten_days_late(works: Works) -> Works:
    """Ten days late, accepted, on the way to the final account."""
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    works.pass_days(70)
    return works.verified(2).accepted()


@pytest.mark.fast
def test_final_payment_waits_for_acceptance_and_is_reduced_by_penalty(works: Works) -> None:
    works.to_execution().paid("advance", 4_000).verified(1).paid("milestone", 3_000, 1)
    works.pass_days(70)
    works.verified(2)
    refused("not_payable", lambda now: _request_final_payment(works, now, 7_000))
    works.requested("milestone", 6_200, 2)  # all but the most a delay can cost
    works.accepted()
    refused("not_payable", lambda now: _request_final_payment(works, now, 800))


def _request_final_payment(works: Works, now: datetime, yuan: int) -> None:
    milestone = queries.milestone(works.project.id, 2)
    payment_actions.request_payment(
        works.as_("contractor1"),
        works.project,
        "milestone",
        milestone,
        Money.yuan(yuan),
        (credit(1), "rest"),
        now,
    )


def test_settlement_returns_penalty_and_remainder_to_budget(works: Works) -> None:
    accept_ten_days_late(works)
    penalty_amount = penalty(works).stands
    assert penalty_amount == Money.yuan(80)
    works.paid("milestone", 6_920, 2)
    pool = funds_queries.balance(works.cycle_id, "pool")
    works.settled()
    settlement = queries.settlement(works.project.id)
    assert settlement is not None
    assert settlement.penalty == penalty_amount
    assert settlement.remainder == Money.yuan(16_000 - 13_920 - 80)
    assert funds_queries.balance(works.cycle_id, "pool") == pool + settlement.remainder + penalty_amount
    assert funds_queries.total(works.project.id, "penalty") == penalty_amount
    assert funds_queries.reconcile() == []


def test_penalty_waiver_requires_officer_reason_and_lower_amount(works: Works) -> None:
    accept_ten_days_late(works)
    officer, was = works.as_("officer"), Money.yuan(80)
    refused(
        "reason_needed",
        lambda now: settlement_reply_actions.waive_penalty(officer, works.project, Money(0), " ", now),
    )
    refused(
        "penalty_not_less",
        lambda now: settlement_reply_actions.waive_penalty(officer, works.project, was, "雨", now),
    )
    refused(
        "not_allowed",
        lambda now: settlement_reply_actions.waive_penalty(
            works.as_("worker1"), works.project, Money(0), "雨", now
        ),
    )
    with begin_write() as now:
        settlement_reply_actions.waive_penalty(officer, works.project, Money.yuan(10), "台风停电五天", now)
    assert penalty(works).stands == Money.yuan(10)
    refused(
        "penalty_not_less",
        lambda now: settlement_reply_actions.waive_penalty(officer, works.project, was, "反悔", now),
    )


# -- agreeing on it ---------------------------------------------------------------------------------------


def advance_to_settling(works: Works) -> Works:
    accept_ten_days_late(works).paid("milestone", 6_920, 2)
    works.pass_days(14)
    assert works.project.state == "settling"
    return works


def settle(works: Works) -> Callable[[Any], Any]:
    return lambda now: settlement_actions.settle(works.as_("finance"), works.project, "账目核对一致", now)


def test_unanswered_draft_still_needs_explicit_settlement(works: Works) -> None:
    advance_to_settling(works)
    refused("account_not_replied", settle(works))
    works.pass_days(20)
    assert works.project.state == "settling"  # the clock decided nothing
    refused(
        "account_reply_late",
        lambda now: settlement_reply_actions.agree(works.as_("contractor1"), works.project, now),
    )
    with begin_write() as now:
        settle(works)(now)
    draft = settlement_queries.draft(works.project.id)
    assert draft is not None
    assert draft.state == "unanswered"


def test_unclaimed_advance_blocks_settlement_until_paid(works: Works) -> None:
    works.to_execution().verified(1, 2).paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2)
    works.pass_days(14)
    with begin_write() as now:
        settlement_reply_actions.agree(works.as_("contractor1"), works.project, now)
    refused("work_unpaid", settle(works))
    works.paid("advance", 4_000)
    with begin_write() as now:
        settle(works)(now)


def test_escalated_account_dispute_is_decided_by_uninvolved_officer(works: Works) -> None:
    advance_to_settling(works)
    contractor, officer = works.as_("contractor1"), works.as_("officer")
    refused(
        "no_point",
        lambda now: settlement_reply_actions.dispute(contractor, works.project, {"delay": " "}, now),
    )
    refused(
        "not_allowed",
        lambda now: settlement_reply_actions.dispute(officer, works.project, {"delay": "雨"}, now),
    )
    with begin_write() as now:
        settlement_reply_actions.dispute(contractor, works.project, {"delay": "有五天停电", "work": ""}, now)
    refused(
        "wrong_state",
        lambda now: settlement_reply_actions.dispute(contractor, works.project, {"delay": "再说一次"}, now),
    )
    refused("account_disputed", settle(works))
    refused(
        "points_unanswered",
        lambda now: settlement_reply_actions.answer(officer, works.project, {}, None, now),
    )
    with begin_write() as now:
        settlement_reply_actions.answer(
            officer, works.project, {"delay": "停电只有两天"}, Money.yuan(64), now
        )
    assert penalty(works).stands == Money.yuan(64)
    with begin_write() as now:
        settlement_reply_actions.insist(contractor, works.project, "供电公司有证明", now)

    def decides(login: str, how: str = "decision") -> Callable[[Any], Any]:
        return lambda now: settlement_reply_actions.decide(
            works.as_(login), works.project, how, None, "证明属实，按五天算", Money.yuan(40), now
        )

    refused("account_took_part", decides("officer"))
    refused("no_meeting_day", decides("officer2", "meeting"))
    with begin_write() as now:
        decides("officer2")(now)
    refused("work_unpaid", settle(works))  # what was not to be kept after all is paid first
    works.paid("milestone", 40, 2, "rest")
    with begin_write() as now:
        settle(works)(now)
    settlement = queries.settlement(works.project.id)
    assert settlement is not None
    assert settlement.penalty == Money.yuan(40)


# -- an end before the end --------------------------------------------------------------------------------


def test_termination_motion_waits_for_contractor_response(works: Works) -> None:
    works.born().registered()
    worker, contractor = works.as_("worker1"), works.as_("contractor1")

    def proposes(fault: str) -> Callable[[Any], Any]:
        return lambda now: termination_actions.propose_termination(worker, works.project, "停工", fault, now)

    refused("fault_without_firm", proposes("contractor"))
    works.procuring().quoted().awarded().contracted().executing().paid("advance", 4_000)
    with begin_write() as now:
        proposes("contractor")(now)
    place = works.founded.community
    assert cycle_hookspecs.list_due_motions("project.terminate", place, works.now) == []
    with begin_write() as now:
        termination_actions.record_contractor_response(contractor, works.project, "工人生病，下周复工", now)
    refused(
        "firm_heard",
        lambda now: termination_actions.record_contractor_response(contractor, works.project, "还有", now),
    )
    [due] = cycle_hookspecs.list_due_motions("project.terminate", place, works.now)
    assert "责任在承接单位。承接单位的说明见项目页。" in due.text.chinese()
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "project.terminate", works.project.id, "carry", works.as_("moderator"), now
        )
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    ended = queries.termination(works.project.id)
    assert ended is not None
    assert (ended.fault, ended.reclaim) == ("contractor", Money.yuan(4_000))
    assert ended.reclaim_due_at == works.now + timedelta(days=30)
    assert [(w.what, w.holder) for w in queries.list_open_tasks(works.project.id)] == [
        ("reclaim", "contractor")
    ]
    refused(
        "not_running",
        lambda now: settlement_reply_actions.waive_penalty(
            works.as_("officer"), works.project, Money(0), "雨", now
        ),
    )


def test_termination_motion_proceeds_if_contractor_does_not_respond(works: Works) -> None:
    works.to_execution()
    with begin_write() as now:
        termination_actions.propose_termination(
            works.as_("worker1"), works.project, "失联", "contractor", now
        )
    works.pass_days(10)
    assert len(cycle_hookspecs.list_due_motions("project.terminate", works.founded.community, works.now)) == 1


# -- what the contractor does not mend --------------------------------------------------------------------


def test_third_party_repair_is_paid_from_retention_and_rest_is_released(works: Works) -> None:
    works.to_execution(advance=0)
    works.verified(1, 2).paid("milestone", 3_000, 1).accepted().paid("milestone", 7_000, 2).settled()
    officer, other = works.as_("officer"), queries.contractor_of(works.as_("contractor2").id)
    assert other is not None
    with begin_write() as now:
        finding = finding_actions.raise_finding(
            works.as_("affairs"), works.project.subject, "defect", "椅背断裂", now
        )
    defect = finding.id

    def order(yuan: int, contractor: Any = other) -> Callable[[Any], Any]:
        repair_args = (defect, contractor, Money.yuan(yuan), "催了三次没有修")
        return lambda now: actions.order_repair(officer, works.project, *repair_args, now)

    refused(
        "no_such_defect",
        lambda now: actions.order_repair(officer, works.project, 0, other, Money(1), "x", now),
    )
    refused("contractor_has_time", order(100))
    works.pass_days(20)
    with begin_write() as now:
        contractor_actions.register_contractor(
            works.as_("contractor3"), works.firm(3, holders=(officer.name,)), now
        )
    refused("mending_tied", order(100, queries.contractor_of(works.as_("contractor3").id)))
    refused("over_retention", order(301))
    refused("mending_own_firm", order(100, queries.contractor_of(works.as_("contractor1").id)))
    with begin_write() as now:
        row = order(100)(now)
    refused("mending_ordered", order(100))
    refused("not_your_contract", lambda now: _request_repair_payment(works, "contractor3", row, 90, now))
    refused("not_payable", lambda now: _request_repair_payment(works, "contractor2", row, 101, now))
    with begin_write() as now:
        _request_repair_payment(works, "contractor2", row, 90, now)
    number = queries.next_number(queries.PaymentRequest, works.project.id) - 1
    for login, action in (
        ("worker1", payment_actions.verify_payment),
        ("finance", payment_actions.release_payment),
    ):
        with begin_write() as now:
            action(works.as_(login), works.project, queries.payment(works.project.id, number), now)
    assert funds_queries.balance(works.project.id, "retention") == Money.yuan(210)
    works.pass_days(400)
    with pytest.raises(Refused, match="not_payable"):
        works.requested("retention", 210)
    with begin_write() as now:
        finding_actions.drop(works.as_("affairs"), finding, "别的单位已经修好。", now)
    works.paid("retention", 210)
    assert funds_queries.reconcile() == []


def _request_repair_payment(works: Works, login: str, row: Any, yuan: int, now: datetime) -> None:
    contractor = queries.contractor_of(works.as_(login).id)
    assert contractor is not None
    invoice = (contractor.credit_code, f"M{yuan}")
    payment_actions.request_payment(
        works.as_(login), works.project, "mending", None, Money.yuan(yuan), invoice, now, mending=row
    )


def test_dispute_cannot_be_decided_by_responder_or_waiver_author(works: Works) -> None:
    advance_to_settling(works)
    contractor, other = works.as_("contractor1"), works.as_("officer2")
    with begin_write() as now:
        settlement_reply_actions.dispute(contractor, works.project, {"delay": "有五天停电"}, now)
        settlement_reply_actions.answer(
            works.as_("district"), works.project, {"delay": "没有停电"}, None, now
        )
        settlement_reply_actions.insist(contractor, works.project, "供电公司有证明", now)
        settlement_reply_actions.waive_penalty(other, works.project, Money.yuan(1), "雨季", now)
    for by in (works.as_("district"), other):
        args = (by, works.project, "decision", None, "照旧", None)
        refused("account_took_part", lambda now, args=args: settlement_reply_actions.decide(*args, now))


def test_answer_to_a_hidden_point_is_hidden_and_restored_with_it(works: Works) -> None:
    advance_to_settling(works)
    officer, answer = works.as_("officer"), "王某不是无赖"
    with begin_write() as now:
        settlement_reply_actions.dispute(
            works.as_("contractor1"), works.project, {"delay": "王某是无赖"}, now
        )
        point = db.session.query(SettlementPoint).one()
        mask_actions.hide("review", point, works.project.place_id, now)
        settlement_reply_actions.answer(officer, works.project, {"delay": answer}, Money.yuan(64), now)
    assert find_stored(answer) == set()
    with begin_write():
        mask_actions.lift("review")
    assert point.answer == answer
