"""Too few quotations, upheld objections, replacement, variations, refusals and termination."""

from __future__ import annotations

import json
from collections.abc import Callable
from datetime import timedelta
from typing import Any

import pytest
import sqlalchemy as sa
from sqlalchemy import select

from builders.projects import SUPERVISOR, Works, credit
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.on_screen.acceptance import actions as acceptance_actions
from micro_projects.execution.on_screen.contracts import actions as contract_actions
from micro_projects.execution.on_screen.contracts import pause_actions, variation_actions
from micro_projects.execution.on_screen.milestones import actions as milestone_actions
from micro_projects.execution.on_screen.payments import actions as payment_actions
from micro_projects.execution.on_screen.procurement import actions as procurement_actions
from micro_projects.execution.on_screen.procurement import award_actions
from micro_projects.execution.on_screen.procurement import opening_actions as procurement_opening_actions
from micro_projects.execution.on_screen.settlement import actions as settlement_actions
from micro_projects.execution.project import award_queries, hook_queries, queries
from micro_projects.execution.project.models import ProjectTask
from micro_projects.execution.project.termination import replacement_actions, termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.server.scheduler import tick
from micro_projects.web.transactions import begin_write
from support.task_lists import find_task_lines, list_package_tasks, list_project_tasks

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def refused(code: str, action: Callable[[Any], Any]) -> Refused:
    """`action(now)` inside an act is refused with `code`."""
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code
    return caught.value


def load_disclosure_facts(works: Works, kind: str) -> dict[str, Any]:
    """The facts of the only disclosure of `kind` about the project."""
    body = db.session.scalars(
        sa.select(ContentPart.body)
        .join(LogEntry, sa.and_(LogEntry.log_id == ContentPart.log_id, LogEntry.index == ContentPart.index))
        .where(LogEntry.kind == kind, LogEntry.subject_code == works.code, ContentPart.name == "facts")
    ).one()
    assert body is not None
    facts: dict[str, Any] = json.loads(body)
    return facts


def uphold_objection(works: Works, kind: str, outcome: str) -> None:
    with begin_write() as now:
        found = log_queries.newest(works.project.id, kind)
        assert found is not None
        by = works.as_("officer2")
        disclosure_hookspecs.apply_upheld_objection("project", works.project.id, found[0], outcome, by, now)


# -- X3 -----------------------------------------------------------------------------------------------


def test_award_from_50000_yuan_needs_three_quotations_or_second_invitation(works: Works) -> None:
    works.born(Money.yuan(50_000)).registered().procuring().quoted(contractor1=48_000, contractor2=47_000)
    contractor = queries.contractor_of(works.as_("contractor2").id)
    assert contractor is not None
    officer, project = works.as_("officer"), works.project
    refused(
        "too_few_quotations",
        lambda now: award_actions.award(officer, project, contractor.id, "最低价", now),
    )
    with begin_write() as now:
        procurement_actions.reinvite(officer, project, "再邀请", now + timedelta(days=7), now)
    works.quoted(contractor2=47_000)
    refused("already_reinvited", lambda now: _reinvite(works, now))
    refused("reason_needed", lambda now: award_actions.award(officer, project, contractor.id, "", now))
    with begin_write() as now:
        award_actions.award(officer, works.project, contractor.id, "第二次仍不足三家", now)
    award = award_queries.award(works.project.id)
    assert award is not None
    assert award.amount == Money.yuan(47_000)


def _reinvite(works: Works, now: Any) -> None:
    procurement_actions.reinvite(works.as_("officer"), works.project, "第三次", now + timedelta(days=7), now)


def test_quotations_are_hidden_until_opening_and_refused_after_deadline(works: Works, client: Any) -> None:
    works.born().registered().procuring()
    with begin_write() as now:
        procurement_actions.quote(
            works.as_("contractor1"), works.project, Money.yuan(12_345), 30, "含安装", now
        )
    assert "12,345" not in client.get(f"/projects/{works.code}/procurement").get_data(as_text=True)
    refused(
        "not_yet_open",
        lambda now: procurement_opening_actions.open_quotations(works.as_("worker1"), works.project, now),
    )
    works.pass_days(1)
    refused(
        "quoting_over",
        lambda now: procurement_actions.quote(
            works.as_("contractor2"), works.project, Money.yuan(9), 30, "", now
        ),
    )
    with begin_write() as now:
        procurement_opening_actions.open_quotations(works.as_("worker1"), works.project, now)
    assert "12,345" in client.get(f"/projects/{works.code}/procurement").get_data(as_text=True)


def test_quotations_of_terminated_project_cannot_be_opened(works: Works) -> None:
    works.born().registered().procuring().terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    works.pass_days(2)
    refused(
        "not_running",
        lambda now: procurement_opening_actions.open_quotations(works.as_("worker1"), works.project, now),
    )


def test_quotation_above_budget_cannot_be_awarded(works: Works) -> None:
    works.born().registered().procuring().quoted(contractor1=18_001)
    contractor = queries.contractor_of(works.as_("contractor1").id)
    assert contractor is not None
    refused(
        "too_dear",
        lambda now: award_actions.award(works.as_("officer"), works.project, contractor.id, "唯一", now),
    )


def test_contract_cannot_be_signed_during_award_notice(works: Works) -> None:
    works.born().registered().procuring().quoted()
    contractor = queries.contractor_of(works.as_("contractor1").id)
    assert contractor is not None
    with begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor.id, "报价合理", now)
    refused("notice_running", lambda now: _sign_contract(works, now))


def _sign_contract(works: Works, now: Any, **terms: int) -> None:
    contract_actions.contract(works.as_("officer"), works.project, works.terms(**terms), works.parts(), now)


def test_upheld_objection_cancels_award(works: Works) -> None:
    works.born().registered().procuring().quoted(contractor1=16_000, contractor2=17_000).awarded()
    uphold_objection(works, "E1", "substance")
    assert award_queries.award(works.project.id) is None
    assert works.project.state == "procuring"
    refused("no_award", lambda now: _sign_contract(works, now))
    works.awarded("contractor2")
    refused("over_approved", lambda now: _sign_contract(works, now, amount=17_001, advance=0))


# -- X4 -----------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("code", "plan", "terms"),
    [
        ("weights", ((30, 3_000), (60, 7_000)), {}),
        ("weights", ((100, 3_000), (0, 0)), {}),
        ("plan_over_contract", ((30, 3_000), (70, 9_001)), {}),
        ("advance_over", ((30, 0), (70, 0)), {"advance": 4_801}),
    ],
)
def test_contract_with_inconsistent_payment_plan_is_refused(
    works: Works, code: str, plan: tuple[tuple[int, int], ...], terms: dict[str, int]
) -> None:
    works.born().registered().procuring().quoted().awarded()
    refused(
        code,
        lambda now: contract_actions.contract(
            works.as_("officer"), works.project, works.terms(**terms), works.parts(plan), now
        ),
    )


def test_replacement_splits_funds_between_earned_pay_and_next_contract(works: Works) -> None:
    works.to_execution().verified(1).replaced()  # 30 % done, nothing asked for yet
    officer = works.as_("officer")
    assert works.project.state == "procuring"
    assert funds_queries.balance(works.project.id, "contracted") == Money.yuan(
        4_200
    )  # with 30 % of the advance
    assert funds_queries.balance(works.project.id, "committed") == Money.yuan(11_800)
    assert "ask_rest" in {row.what for row in list_project_tasks(works.as_("contractor1"))}
    with begin_write() as now:
        procurement_actions.reinvite(officer, works.project, "余下工作", now + timedelta(days=1), now)
    works.quoted(contractor2=11_800).awarded("contractor2")
    with begin_write() as now:
        contract_actions.contract(
            officer, works.project, works.terms(11_800, 0), works.parts(((100, 11_800),)), now
        )
    assert works.project.state == "contracted"
    with pytest.raises(Refused, match="not_payable"):
        works.paid("advance", 1_201)
    works.paid("advance", 1_200)
    assert funds_queries.balance(works.project.id, "contracted") == Money.yuan(3_000 + 11_800)
    assert "ask_rest" in {row.what for row in list_project_tasks(works.as_("contractor1"))}
    assert funds_queries.reconcile() == []


def test_replacement_requires_two_offices_and_contractor_hearing(works: Works) -> None:
    works.to_execution()
    officer, finance = works.as_("officer"), works.as_("finance")
    refused("no_replacement", lambda now: replacement_actions.replace(finance, works.project, now))
    with begin_write() as now:
        replacement_actions.propose_replacement(officer, works.project, "停工四十天", "nobody", now)
    refused("not_allowed", lambda now: replacement_actions.replace(officer, works.project, now))
    refused("still_hearing", lambda now: replacement_actions.replace(finance, works.project, now))
    works.pass_days(14)  # the firm says nothing
    with begin_write() as now:
        replacement_actions.keep_contractor(finance, works.project, "已经复工", now)
    assert works.project.state == "executing"
    assert queries.contract(works.project.id) is not None
    works.replaced()
    assert works.project.state == "procuring"


# -- X5 -----------------------------------------------------------------------------------------------


def test_milestone_steps_require_drawn_supervisor_and_project_contractor(works: Works) -> None:
    works.to_execution().delivered(1)
    with begin_write() as now:
        from micro_projects.community.people import actions as people_actions

        other = works.as_("resident31").id
        people_actions.add_role_holding(
            works.as_("admin"), works.founded.community, other, "supervisor", works.today(), None, now
        )

    def inspects(login: str) -> Callable[[Any], None]:
        milestone = queries.milestone(works.project.id, 1)
        return lambda now: milestone_actions.inspect(
            works.as_(login), works.project, milestone, True, "", now
        )

    refused("not_supervisor", inspects("resident31"))
    refused("not_allowed", inspects("worker1"))
    milestone = queries.milestone(works.project.id, 1)
    refused(
        "wrong_state",
        lambda now: milestone_actions.verify(works.as_("worker1"), works.project, milestone, True, "", now),
    )
    refused(
        "not_your_contract",
        lambda now: milestone_actions.deliver(
            works.as_("contractor2"), works.project, queries.milestone(works.project.id, 2), "冒领", now
        ),
    )


def test_failed_inspection_requires_reason_and_reopens_milestone(works: Works) -> None:
    works.to_execution().delivered(1)
    milestone = queries.milestone(works.project.id, 1)
    supervisor = works.as_(SUPERVISOR)
    refused(
        "reason_needed",
        lambda now: milestone_actions.inspect(supervisor, works.project, milestone, False, "", now),
    )
    with begin_write() as now:
        milestone_actions.inspect(supervisor, works.project, milestone, False, "椅背松动", now)
    assert queries.milestone(works.project.id, 1).state == "planned"
    works.verified(1)
    contract = queries.contract(works.project.id)
    assert contract is not None
    assert queries.progress(contract.id) == 30


def test_overdue_step_is_disclosed_once_with_responsible_role(works: Works) -> None:
    works.to_execution()
    works.pass_days(12)
    works.pass_days(1)
    overdue_facts = db.session.scalars(
        sa.select(LogEntry.sentence_facts).where(LogEntry.kind == "project.overdue")
    ).all()
    assert len(overdue_facts) == 1
    assert "承接单位" in overdue_facts[0]


def test_pause_requires_reason_and_blocks_delivery(works: Works) -> None:
    works.to_execution()
    officer, until = works.as_("officer"), works.today() + timedelta(days=9)
    refused("reason_needed", lambda now: pause_actions.suspend(officer, works.project, " ", until, now))
    with begin_write() as now:
        pause_actions.suspend(officer, works.project, "雨季", until, now)
    refused("not_running", lambda now: _deliver(works, now))
    with begin_write() as now:
        pause_actions.resume(officer, works.project, "天晴", now)
    assert works.project.state == "executing"


def _deliver(works: Works, now: Any) -> None:
    milestone = queries.milestone(works.project.id, 1)
    milestone_actions.deliver(works.as_("contractor1"), works.project, milestone, "完成", now)


# -- X6 -----------------------------------------------------------------------------------------------


def propose_variation(works: Works, yuan: int, *, scope: bool = False, days: int = 0) -> None:
    with begin_write() as now:
        variation_actions.propose_variation(
            works.as_("worker1"),
            works.project,
            queries.milestone(works.project.id, 2),
            Money.yuan(yuan),
            days,
            scope,
            "地基比预计深",
            now,
        )


def confirm_variation(works: Works) -> None:
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)


def test_small_variation_is_funded_from_reserve_on_confirmation(works: Works) -> None:
    works.to_execution()
    propose_variation(works, 1_600)
    confirm_variation(works)
    assert funds_queries.balance(works.project.id, "contracted") == Money.yuan(17_600)
    assert funds_queries.balance(works.cycle_id, "variation_reserve") == Money.yuan(98_400)


def test_verified_milestone_price_cannot_be_varied(works: Works) -> None:
    """More would be paid although nobody saw it (invariant 9); less would be taken from who earned it."""
    works.to_execution().verified(2)
    for yuan in (900, -900):
        with pytest.raises(Refused, match="verified_already"):
            propose_variation(works, yuan)


def test_only_contractor_can_propose_shorter_deadline(works: Works) -> None:
    """Two offices could make it late, and take a penalty, by moving its last day."""
    works.to_execution()
    with pytest.raises(Refused, match="sooner_by_firm"):
        propose_variation(works, 0, days=-50)
    with begin_write() as now:
        last = queries.milestone(works.project.id, 2)
        variation_args = (last, Money(0), -5, False, "提前完工")
        variation_actions.propose_variation(works.as_("contractor1"), works.project, *variation_args, now)


def test_price_reduction_returns_funds_to_annual_budget(works: Works) -> None:
    works.to_execution().paid("advance", 4_000)
    pool = funds_queries.balance(works.cycle_id, "pool")
    refused("over_reduced", lambda now: _vary(works, now, -7_001))
    propose_variation(works, -1_500)
    confirm_variation(works)
    assert funds_queries.balance(works.project.id, "contracted") == Money.yuan(16_000 - 4_000 - 1_500)
    assert funds_queries.balance(works.cycle_id, "pool") == pool + Money.yuan(1_500)
    assert funds_queries.balance(works.cycle_id, "variation_reserve") == Money.yuan(100_000)
    assert funds_queries.total(works.project.id, "reduce") == Money.yuan(1_500)
    facts = load_disclosure_facts(works, "money.reduce")
    assert (facts["fen"], facts["council"]) == (-150_000, False)
    assert [(p["fen"], p["from"], p["to"]) for p in facts["postings"]] == [(150_000, "contracted", "pool")]
    assert funds_queries.reconcile() == []


@pytest.mark.parametrize(
    "ask", [lambda works: propose_variation(works, 5_000), lambda works: works.put_to_terminate()]
)
def test_moderator_task_deadline_is_council_deadline_less_convening_days(works: Works, ask) -> None:
    works.to_execution()
    ask(works)
    (line,) = find_task_lines(works.as_("moderator"), works.now, "请通知开会")
    late = select(ProjectTask.overdue_at).where(ProjectTask.holder == "council")
    until = line["deadline"] + timedelta(days=Ruleset().convene_days)
    for at, overdue in ((until - timedelta(seconds=1), False), (until, True)):
        works.clock.move_to(at)
        tick(works.app)
        db.session.rollback()
        assert bool(db.session.scalar(late)) is overdue


def test_cumulative_variations_above_threshold_need_council_and_notice(works: Works) -> None:
    works.to_execution()
    propose_variation(works, 1_000)
    confirm_variation(works)
    propose_variation(works, 601)
    assert [
        d.code for d in cycle_hookspecs.list_due_motions("project.vary", works.founded.community, works.now)
    ] == [works.code]
    refused(
        "needs_council",
        lambda now: variation_actions.confirm_variation(works.as_("officer"), works.project, now),
    )
    # else another variation could take the place of what the council is voting on
    refused(
        "needs_council",
        lambda now: variation_actions.refuse_variation(works.as_("officer"), works.project, "不同意", now),
    )
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "project.vary", works.project.id, "carry", works.as_("moderator"), now
        )
    confirm_variation(works)
    assert funds_queries.balance(works.project.id, "contracted") == Money.yuan(17_000)
    works.pass_days(10)
    assert funds_queries.balance(works.project.id, "contracted") == Money.yuan(17_601)


def test_a_lost_motion_or_an_upheld_objection_ends_a_variation(works: Works) -> None:
    works.to_execution()
    propose_variation(works, 0, scope=True)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "project.vary", works.project.id, "lose", works.as_("moderator"), now
        )
    propose_variation(works, 0, scope=True)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "project.vary", works.project.id, "carry", works.as_("moderator"), now
        )
    confirm_variation(works)
    uphold_objection(works, "E6", "substance")
    assert [v.state for v in queries.variations(works.project.id)] == ["lost", "void"]


def test_variation_above_project_cap_is_refused(works: Works) -> None:
    works.born(Money.yuan(199_000)).registered().procuring()
    works.quoted(
        contractor1=16_000, contractor2=17_000, contractor3=18_000
    ).awarded().contracted().executing()
    refused("over_cap", lambda now: _vary(works, now, 1_001))


def _vary(works: Works, now: Any, yuan: int) -> None:
    milestone = queries.milestone(works.project.id, 2)
    variation_args = (Money.yuan(yuan), 0, False, "追加")
    variation_actions.propose_variation(works.as_("worker1"), works.project, milestone, *variation_args, now)


def test_time_extension_moves_milestone_due_date(works: Works) -> None:
    works.to_execution()
    before = queries.milestone(works.project.id, 2).due_on
    propose_variation(works, 0, days=7)
    confirm_variation(works)
    assert queries.milestone(works.project.id, 2).due_on == before + timedelta(days=7)


# -- X7 -----------------------------------------------------------------------------------------------


def test_payment_needs_distinct_requester_verifier_and_releaser(works: Works) -> None:
    from micro_projects.community.people import actions as people_actions

    works.to_execution().verified(1)
    number = works.requested("milestone", 3_000, 1)
    with begin_write() as now:
        worker = works.as_("worker1").id
        place = works.founded.subdistrict
        people_actions.add_role_holding(
            works.as_("admin"), place, worker, "finance", works.today(), None, now
        )
    with begin_write() as now:
        payment_actions.verify_payment(
            works.as_("worker1"), works.project, queries.payment(works.project.id, number), now
        )
    refused("own_work", lambda now: _release(works, now, number, "worker1"))
    refused("not_allowed", lambda now: _release(works, now, number, "officer"))
    with begin_write() as now:
        _release(works, now, number, "finance")
    assert funds_queries.balance(works.project.id, "paid") == Money.yuan(2_910)
    refused("wrong_state", lambda now: _release(works, now, number, "finance"))


def _release(works: Works, now: Any, number: int, login: str) -> None:
    request = queries.payment(works.project.id, number)
    payment_actions.release_payment(works.as_(login), works.project, request, now)


def test_unverified_or_unplanned_amounts_cannot_be_requested(works: Works) -> None:
    works.to_execution()
    error = refused("not_payable", lambda now: _request(works, now, "milestone", 3_000, 1))
    assert "节点“第1步”尚未核实。" in str(error.facts["conditions"])
    works.verified(1)
    refused("not_payable", lambda now: _request(works, now, "milestone", 3_001, 1))
    refused("not_payable", lambda now: _request(works, now, "advance", 4_001))
    refused("not_payable", lambda now: _request(works, now, "retention", 1))


def _request(works: Works, now: Any, kind: str, yuan: int, number: int = 0, invoice: str = "x") -> None:
    milestone = queries.milestone(works.project.id, number) if number else None
    invoice_ = (credit(1), invoice)
    payment_actions.request_payment(
        works.as_("contractor1"), works.project, kind, milestone, Money.yuan(yuan), invoice_, now
    )


def test_invoice_of_returned_request_can_be_reused(works: Works) -> None:
    works.to_execution().requested("advance", 1_000, invoice="0001")
    with begin_write() as now:
        payment_actions.return_payment(
            works.as_("worker1"), works.project, queries.payment(works.project.id, 1), "金额不符", now
        )
    works.requested("advance", 900, invoice="0001")


# -- X8 -----------------------------------------------------------------------------------------------


def test_acceptance_requires_all_milestones_and_supervisor_signature(works: Works) -> None:
    works.to_execution().verified(1)
    contractor = works.as_("contractor1")
    refused(
        "acceptance_early",
        lambda now: acceptance_actions.request_acceptance(contractor, works.project, "完成", now),
    )
    works.verified(2)
    with begin_write() as now:
        acceptance_actions.request_acceptance(contractor, works.project, "完成", now)
    refused("not_cosigned", lambda now: _accept(works, now))
    works.looked_at(1).failed(1, "第一步没有做完")
    assert works.project.state == "rectifying"
    works.accepted()
    assert works.project.state == "accepted"


def _accept(works: Works, now: Any) -> None:
    acceptance_actions.accept(works.as_("officer"), works.project, works.hand_over(), now)


@pytest.mark.parametrize(
    ("outcome", "state"), [("substance", "rectifying"), ("procedure", "acceptance"), ("fact", "accepted")]
)
def test_upheld_acceptance_objection_sets_project_state_by_outcome(
    works: Works, outcome: str, state: str
) -> None:
    works.to_execution().verified(1, 2).accepted()
    uphold_objection(works, "E3", outcome)
    assert works.project.state == state
    if state == "rectifying":
        works.accepted()
        assert works.project.state == "accepted"


# -- X9 --------------------------------------------------------------------------------------------


def test_settlement_waits_for_the_notice_and_for_every_payment(works: Works) -> None:
    works.to_execution().verified(1, 2).paid("milestone", 3_000, 1).accepted()
    finance = works.as_("finance")
    refused("notice_running", lambda now: settlement_actions.settle(finance, works.project, "决算", now))
    works.pass_days(14)
    refused("work_unpaid", lambda now: settlement_actions.settle(finance, works.project, "决算", now))
    works.requested("milestone", 7_000, 2)
    refused("payments_open", lambda now: settlement_actions.settle(finance, works.project, "决算", now))


# -- termination --------------------------------------------------------------------------------------


def test_termination_needs_council_motion_and_reclaims_unearned_advance(works: Works, client: Any) -> None:
    works.to_execution().paid("advance", 4_000).verified(1)
    officer = works.as_("officer")
    refused("no_motion", lambda now: termination_actions.terminate(officer, works.project, now))
    works.terminating()
    refused("work_unpaid", lambda now: termination_actions.terminate(officer, works.project, now))
    works.paid("milestone", 3_000, 1)
    with begin_write() as now:
        termination_actions.terminate(officer, works.project, now)
    ended = queries.termination(works.project.id)
    assert ended is not None
    assert ended.reclaim == Money.yuan(2_800)  # 70 % of the advance was not earned
    account = client.get(f"/projects/{works.code}/account").get_data(as_text=True)
    assert "按已核实的工作量应付承接单位¥4,200.00" in account  # 4,000 + 3,000 - 2,800
    assert funds_queries.balance(works.project.id, "contracted") == Money(0)
    assert cycle_hookspecs.check_cycle_unfinished.emit(works.cycle_id)[-1] is True
    with begin_write() as now:
        termination_actions.record_reclaim(works.as_("finance"), works.project, now)
    assert not hook_queries.is_unfinished(works.cycle_id)
    assert funds_queries.balance(works.cycle_id, "pool") == Money.yuan(1_800_000 - 4_000 - 3_000 + 2_800)
    assert funds_queries.reconcile() == []


def test_award_notice_of_terminated_project_is_not_shown_as_effective(works: Works, client: Any) -> None:
    works.born().registered().procuring().quoted()
    contractor = queries.contractor_of(works.as_("contractor1").id)
    assert contractor is not None
    with begin_write() as now:
        award_actions.award(works.as_("officer"), works.project, contractor.id, "报价合理", now)
    works.terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    works.pass_days(30)
    [sentence] = [
        entry.sentence
        for entry in log_queries.entries_of(works.project.ref)
        if entry.kind == "notice.released"
    ]
    assert "不因此进入下一步" in sentence
    page = client.get(f"/notices/{works.code}-E1").get_data(as_text=True)
    assert ("不涉及后续步骤" in page, "已生效" in page) == (True, False)


def test_project_continues_after_termination_motion_fails(works: Works) -> None:
    works.to_execution()
    with begin_write() as now:
        termination_actions.propose_termination(
            works.as_("worker1"), works.project, "单位失联", "nobody", now
        )
    works.pass_days(10)
    with begin_write() as now:
        cycle_hookspecs.apply_motion_decision(
            "project.terminate", works.project.id, "lose", works.as_("moderator"), now
        )
    refused("no_motion", lambda now: termination_actions.terminate(works.as_("officer"), works.project, now))
    assert works.project.state == "executing"


# -- desks ----------------------------------------------------------------------------------------------


def test_task_list_shows_only_users_own_pending_steps(works: Works) -> None:
    works.to_execution().delivered(1)

    def list_tasks(login: str) -> set[str]:
        return {row.what for row in list_project_tasks(works.as_(login))}

    assert list_tasks("contractor1") == {
        "deliver"
    }  # acceptance is asked for once every milestone is verified
    assert list_tasks("contractor2") == set()
    works.inspected(1)
    refused(
        "wrong_state",  # it is the worker's turn: the next supervisor does not send it back any more
        lambda now: milestone_actions.inspect(
            works.as_(SUPERVISOR), works.project, queries.milestone(works.project.id, 1), False, "松动", now
        ),
    )
    assert "verify" in list_tasks("worker1")
    assert list_tasks("worker9") == set()
    assert {item.endpoint for item in list_package_tasks("projects", works.as_("worker1"), works.now)} == {
        "projects.verify"
    }


def test_terminating_fully_paid_project_returns_no_funds(works: Works) -> None:
    works.born(Money.yuan(14_000)).registered().procuring().quoted(contractor1=14_000).awarded()
    works.contracted(amount=14_000).executing().paid("advance", 4_000).verified(1, 2)
    works.paid("milestone", 3_000, 1).terminating("单位注销")
    works.paid("milestone", 7_000, 2)  # nothing is kept for a delay once it is to end
    pool = funds_queries.balance(works.cycle_id, "pool")
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    assert works.project.state == "terminated"
    assert load_disclosure_facts(works, "project.terminated") == {
        "fault": "nobody",
        "reason": "单位注销",
        "reclaim": 0,
        "remainder": 0,
    }
    kinds = db.session.scalars(sa.select(LogEntry.kind).where(LogEntry.subject_code == works.code)).all()
    assert "money.terminate" not in kinds
    assert funds_queries.balance(works.cycle_id, "pool") == pool
    assert funds_queries.balance(works.project.id, "retention") == Money.yuan(300)
    assert funds_queries.reconcile() == []
