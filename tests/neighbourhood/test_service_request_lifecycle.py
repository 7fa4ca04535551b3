"""A service request from report to confirmation: permissions and scheduled jobs."""

from __future__ import annotations

from contextlib import contextmanager

import pytest

from builders.service_requests import ServiceRequestScenario
from builders.visitors import Visits
from micro_projects.community.inbox.models import Notification
from micro_projects.community.people import queries as people_queries
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Hearing, Suspension
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.warranty import actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.neighbourhood.integrity import solved_by_reporter
from micro_projects.neighbourhood.service_requests import (
    defect_queries,
    handler_actions,
    queries,
    reply_actions,
)
from micro_projects.neighbourhood.service_requests.actions import FOLLOW_CODE, GuestReporter
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.supervision.evaluations import hookspecs as evaluation_hookspecs
from micro_projects.web.transactions import begin_write

pytestmark = pytest.mark.integration


@contextmanager
def refused(code: str):
    with pytest.raises(Refused) as caught:
        yield
    assert caught.value.refusal.code == code
    db.session.rollback()


def history_actions(service_request: ServiceRequest) -> list[str]:
    return [turn.act for turn in queries.list_history_entries(service_request.id)]


def was_notified(works: ServiceRequestScenario, login: str, text: str) -> bool:
    query = db.select(Notification.msgid).where(Notification.person_id == works.as_(login).id)
    return any(text in msgid for msgid in db.session.scalars(query))


@pytest.mark.fast
def test_defect_is_assigned_to_contractor_and_closed_only_by_reporter(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.report()
    assert (service_request.kind, service_request.office, service_request.state) == (
        "defect",
        "contractor",
        "dispatched",
    )
    assert was_notified(in_use, "contractor1", "由您办理")
    assert was_notified(in_use, "worker1", "请您予以关注")
    for login in ("worker1", "contractor2", "officer"):
        with refused("matter_not_yours"), begin_write() as now:
            handler_actions.answer(in_use.as_(login), service_request, "好了", now)
    service_request = in_use.answer(service_request, "contractor1")
    for login in ("contractor1", "worker1", "resident06"):
        with refused("matter_not_reporter"), begin_write() as now:
            reply_actions.confirm(in_use.as_(login), service_request, now)
    service_request = in_use.solved(service_request)
    assert service_request.state == "solved"
    with refused("wrong_state"):  # it was said; the next question comes in four weeks
        in_use.solved(service_request)
    in_use.pass_days(28)
    assert was_notified(in_use, "resident05", "答复已满四周")
    service_request = in_use.solved(in_use.read(service_request))
    assert (service_request.state, service_request.due_at) == ("closed", None)
    assert history_actions(service_request) == ["report", "answer", "confirm", "ask_again", "confirm"]
    assert execution_hookspecs.count_contractor_defects(service_request.firm_id) == (1, 1, 0)


@pytest.mark.fast
def test_request_without_reporter_reply_ends_neither_solved_nor_failed(
    in_use: ServiceRequestScenario,
) -> None:
    service_request = in_use.answer(in_use.report(), "contractor1")
    in_use.pass_days(90)  # down for three months: asked once, and given its time to reply
    service_request = in_use.read(service_request)
    assert (service_request.state, service_request.asked) == ("answered", 2)
    in_use.pass_days(90)
    assert in_use.read(service_request).state == "silent"
    assert history_actions(service_request) == ["report", "answer", "ask_again"]


def test_request_reopens_twice_then_ends_as_unsolved(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.not_solved(in_use.answer(in_use.report(), "contractor1"))
    assert (service_request.state, service_request.office, service_request.reopened) == (
        "dispatched",
        "contractor",
        1,
    )
    service_request = in_use.answer(service_request, "contractor1")
    in_use.solved(service_request)
    in_use.pass_days(28)
    service_request = in_use.not_solved(in_use.read(service_request))
    assert (service_request.state, service_request.office, service_request.reopened) == (
        "dispatched",
        "worker",
        2,
    )
    service_request = in_use.not_solved(in_use.answer(service_request, "worker1"))
    assert (service_request.state, service_request.due_at) == ("failed", None)


def test_overdue_request_escalates_one_level_per_scheduler_run(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.report()
    in_use.pass_days(40)
    service_request = in_use.read(service_request)
    assert service_request.office == "worker"
    assert service_request.due_at is not None
    assert service_request.due_at > in_use.now
    assert history_actions(service_request) == ["report", "overdue"]
    assert execution_hookspecs.count_contractor_defects(service_request.firm_id) == (1, 0, 1)
    assert db.session.scalars(db.select(Suspension.ground)).all() == []
    assert db.session.scalars(db.select(Hearing.ground)).all() == ["defect"]
    for office in ("officer", "district", "district"):
        in_use.pass_days(40)
        assert in_use.read(service_request).office == office
    assert in_use.answer(in_use.read(service_request), "district").state == "answered"


@pytest.mark.fast
def test_integrity_complaint_is_never_assigned_to_person_named(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.report("honesty", "座椅的价钱比市场上贵一倍")
    assert (service_request.kind, service_request.office) == ("concern", "affairs")
    member = in_use.as_("affairs")
    named = in_use.report("honesty", f"{member.name}收了承接单位的礼", who="resident06")
    assert named.office == "officer"
    with refused("matter_not_yours"), begin_write() as now:
        handler_actions.answer(member, named, "没有这回事", now)


def test_hazard_goes_to_worker_then_contractor_who_may_return_it_once(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.report("danger", "扶手断了，老人会摔")
    assert (service_request.kind, service_request.office) == ("defect", "worker")
    assert service_request.due_at is not None
    assert (service_request.due_at - in_use.now).days <= 4  # one working day
    with begin_write() as now:
        handler_actions.pass_on(in_use.as_("worker1"), service_request, "已经围起来，请承接单位修", now)
    service_request = in_use.read(service_request)
    assert service_request.office == "contractor"
    with begin_write() as now:
        handler_actions.send_back(in_use.as_("contractor1"), service_request, "是车撞的，不在质保内", now)
    service_request = in_use.read(service_request)
    assert (service_request.office, service_request.returned) == ("worker", True)
    with begin_write() as now:
        handler_actions.pass_on(in_use.as_("worker1"), service_request, "看过监控，不是撞的", now)
    with refused("matter_returned"), begin_write() as now:
        handler_actions.send_back(in_use.as_("contractor1"), in_use.read(service_request), "还是不修", now)


def test_duplicate_requests_can_be_merged(in_use: ServiceRequestScenario) -> None:
    first, second = in_use.report(), in_use.report(text="椅子坏了", who="resident06")
    with begin_write() as now:
        handler_actions.join(in_use.as_("contractor1"), second, first, now)
    assert in_use.read(second).state == "joined"
    assert was_notified(in_use, "resident06", "也有其他居民反映")
    with refused("matter_not_same"), begin_write() as now:
        handler_actions.join(in_use.as_("contractor1"), first, in_use.read(second), now)
    concern = in_use.report(topic="other", who="resident07")
    with refused("matter_not_same"), begin_write() as now:  # it would no longer keep the firm's retention
        handler_actions.join(in_use.as_("contractor1"), in_use.read(first), concern, now)
    first = in_use.not_solved(in_use.answer(in_use.read(first), "contractor1"), "resident06")
    assert (first.state, first.reopened) == ("dispatched", 1)


@pytest.mark.parametrize("other_is", ["newer", "a_danger", "answered"])
def test_contractor_cannot_evade_deadline_by_merging_requests(
    in_use: ServiceRequestScenario, other_is: str
) -> None:
    old = in_use.report()
    in_use.pass_days(2)
    other = in_use.report("danger" if other_is == "a_danger" else "work", "扶手断了", who="resident06")
    if other_is == "answered":
        in_use.answer(other, "contractor1")
    with refused("matter_joined_later"), begin_write() as now:
        handler_actions.join(in_use.as_("contractor1"), in_use.read(old), in_use.read(other), now)
    in_use.pass_days(40)
    assert history_actions(old) == ["report", "overdue"]


def test_staff_can_merge_only_newer_request_into_older(in_use: ServiceRequestScenario) -> None:
    old = in_use.report("other")
    in_use.pass_days(2)
    new = in_use.report("other", who="resident06")
    with refused("matter_joined_later"), begin_write() as now:
        handler_actions.join(in_use.as_("worker1"), in_use.read(old), in_use.read(new), now)
    with begin_write() as now:
        handler_actions.join(in_use.as_("worker1"), in_use.read(new), in_use.read(old), now)


@pytest.mark.parametrize("answered", [False, True])
def test_complaint_cannot_be_merged_into_request_handled_by_person_named(
    in_use: ServiceRequestScenario, answered: bool
) -> None:
    held = in_use.report("honesty", "座椅的价钱比市场上贵一倍")
    if answered:
        in_use.answer(held, "affairs")
    named = in_use.report("honesty", f"{in_use.as_('affairs').name}收了礼", who="resident06")
    assert queries.others_open(named) == []
    with refused("matter_not_same"), begin_write() as now:
        handler_actions.join(in_use.as_("officer"), in_use.read(named), in_use.read(held), now)


def test_person_named_in_merged_complaint_cannot_answer_after_escalation(
    in_use: ServiceRequestScenario,
) -> None:
    first = in_use.report("honesty", "座椅的价钱比市场上贵一倍")
    named = in_use.report("honesty", f"{in_use.as_('officer').name}收了礼", who="resident06")
    with begin_write() as now:
        handler_actions.join(in_use.as_("affairs"), named, first, now)
    in_use.pass_days(40)
    with refused("matter_not_yours"):
        in_use.answer(in_use.read(first), "officer")
    assert in_use.answer(in_use.read(first), "officer2").state == "answered"


def test_merging_complaints_is_refused_if_no_eligible_handler_remains(in_use: ServiceRequestScenario) -> None:
    member, officer, other = (in_use.as_(login).name for login in ("affairs", "officer", "officer2"))
    first = in_use.report("honesty", f"{member}和{officer}收了礼")
    second = in_use.report("honesty", f"{member}和{other}收了礼", who="resident06")
    with refused("matter_nobody_left"), begin_write() as now:
        handler_actions.join(in_use.as_("officer"), second, first, now)


def test_open_defect_blocks_retention_payment(in_use: ServiceRequestScenario) -> None:
    in_use.settled()
    service_request = in_use.report()
    project = in_use.project
    assert project.retention_until is not None
    in_use.pass_days(370)
    held = in_use.read(service_request)
    assert held.state == "dispatched"
    with refused("not_payable"):
        in_use.requested("retention", 300)
    in_use.solved(in_use.answer(held, "worker1"))
    in_use.paid("retention", 300)


def test_defect_reported_as_fixed_cannot_be_given_to_other_contractor(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.answer(in_use.report(), "contractor1")
    in_use.pass_days(20)
    other = project_queries.contractor_of(in_use.as_("contractor2").id)
    assert other is not None

    def order_repair() -> None:
        with begin_write() as now:
            args = (service_request.id, other, Money.yuan(50), "换一家来修")
            actions.order_repair(in_use.as_("officer"), in_use.project, *args, now)

    with refused("said_to_be_mended"):
        order_repair()
    in_use.not_solved(in_use.read(service_request))
    with refused("contractor_has_time"):  # all of it again
        order_repair()


@pytest.mark.each_database
def test_hazard_repair_period_starts_when_passed_to_contractor(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.report("danger", "扶手断了，老人会摔")
    in_use.pass_days(20)
    other = project_queries.contractor_of(in_use.as_("contractor2").id)
    assert other is not None

    def order_repair() -> None:
        with begin_write() as now:
            args = (service_request.id, other, Money.yuan(50), "换一家来修")
            actions.order_repair(in_use.as_("officer"), in_use.project, *args, now)

    with refused("no_such_defect"):  # the firm never heard of it
        order_repair()
    with begin_write() as now:
        holder = in_use.as_(in_use.read(service_request).office)
        handler_actions.pass_on(holder, in_use.read(service_request), "已经围起来，请承接单位修", now)
    with refused("contractor_has_time"):
        order_repair()
    in_use.pass_days(20)
    order_repair()


@pytest.mark.each_database
@pytest.mark.parametrize("joined", [False, True])
def test_hazard_repair_period_starts_when_contractor_reports_it(
    in_use: ServiceRequestScenario, joined: bool
) -> None:
    first = in_use.report("danger", "扶手断了，老人会摔") if joined else None
    in_use.pass_days(20)
    own = in_use.report("danger", "扶手断了", who="contractor1")
    if first:
        with begin_write() as now:
            handler_actions.join(in_use.as_("worker1"), in_use.read(own), in_use.read(first), now)
    other = project_queries.contractor_of(in_use.as_("contractor2").id)
    assert other is not None

    def order_repair() -> None:
        with begin_write() as now:
            args = ((first or own).id, other, Money.yuan(50), "换一家来修")
            actions.order_repair(in_use.as_("officer"), in_use.project, *args, now)

    with refused("contractor_has_time"):
        order_repair()
    in_use.pass_days(20)
    order_repair()


def test_report_after_warranty_is_assigned_to_community_worker(in_use: ServiceRequestScenario) -> None:
    in_use.pass_days(400)
    service_request = in_use.report()
    assert (service_request.kind, service_request.office, service_request.firm_id) == (
        "concern",
        "worker",
        None,
    )


def test_report_without_account_gets_tracking_code_and_awaits_moderation(
    in_use: ServiceRequestScenario,
) -> None:
    service_request = in_use.report(who="", stranger=GuestReporter("王小明", "13800138000"))
    person = service_request.reporter_id
    assert people_queries.secret(person, "contact") == "13800138000"
    assert len(people_queries.secret(person, FOLLOW_CODE) or "") == 12
    assert (
        people_queries.person_with("phone", "13800138000") is None
    )  # nobody is found by what a stranger typed
    assert queries.list_history_entries(service_request.id)[0].shown_at is None
    with refused("not_allowed"), begin_write() as now:
        handler_actions.show(in_use.as_("resident01"), service_request, now)
    with begin_write() as now:
        handler_actions.show(in_use.as_("worker1"), service_request, now)
    assert queries.list_history_entries(service_request.id)[0].shown_at is not None


def test_worker_who_answered_cannot_confirm_for_reporter(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.report("other", "灯不亮", who="worker1", stranger=GuestReporter("王小明"))
    assert service_request.helper_id == in_use.as_("worker1").id
    service_request = in_use.answer(service_request, "worker1")
    by = people_queries.actor(service_request.reporter_id, in_use.now)
    assert by is not None
    with refused("matter_own_answer"), begin_write() as now:
        reply_actions.confirm(by, service_request, now, helper=in_use.as_("worker1"))
    with begin_write() as now:
        reply_actions.confirm(by, in_use.read(service_request), now, helper=in_use.as_("worker2"))
    assert in_use.read(service_request).state == "solved"


def test_worker_of_other_community_cannot_answer_or_publish_request(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.report("other", "灯不亮")
    with refused("not_allowed"), begin_write() as now:
        handler_actions.answer(in_use.as_("worker9"), service_request, "好了", now)
    with refused("not_allowed"), begin_write() as now:
        handler_actions.show(in_use.as_("worker9"), service_request, now)


def test_project_evaluated_as_unsolved_opens_one_service_request(in_use: ServiceRequestScenario) -> None:
    for _again in range(2):
        with begin_write() as now:
            evaluation_hookspecs.project_judged_unsolved.emit(in_use.project, CLOCK_ACTOR, now)
    service_requests = db.session.scalars(db.select(ServiceRequest)).all()
    assert [(m.kind, m.office, m.reporter_id) for m in service_requests] == [
        ("unsolved", "worker", in_use.as_("resident01").id)
    ]
    assert was_notified(in_use, "officer", "请您予以关注")
    service_request = in_use.solved(in_use.answer(service_requests[0], "worker1"), "resident01")
    assert service_request.state == "solved"
    assert defect_queries.open_defects(in_use.project.id) == []


def test_signed_in_reports_are_rate_limited(in_use: ServiceRequestScenario) -> None:
    for n in range(10):
        in_use.report("other", f"第{n}件")
    with refused("too_many_said"):
        in_use.report("other", "第11件")


def test_doctor_accepts_confirmed_request_after_another_is_answered(in_use: ServiceRequestScenario) -> None:
    in_use.solved(in_use.answer(in_use.report(), "contractor1"))
    in_use.answer(in_use.report("other", "另一件"), "worker1")
    assert list(solved_by_reporter()) == []


def test_doctor_reports_solved_request_not_confirmed_by_reporter(in_use: ServiceRequestScenario) -> None:
    service_request = in_use.solved(in_use.answer(in_use.report(), "contractor1"))
    assert list(solved_by_reporter()) == []
    db.session.execute(db.text("DROP TRIGGER matter_turn_fixed"))
    db.session.execute(db.text("UPDATE matter_turn SET by_id = 1 WHERE act = 'confirm'"))
    assert [service_request.code in finding.what for finding in solved_by_reporter()] == [True]


def test_oldest_of_many_open_requests_is_available_for_merging(in_use: ServiceRequestScenario) -> None:
    old, *_, new = [
        in_use.report("other", f"第{n}处松了", who=f"resident{5 + n % 20:02d}") for n in range(52)
    ]
    assert old.code in dict(queries.others_open(in_use.read(new)))
    with begin_write() as now:
        handler_actions.join(in_use.as_("worker1"), in_use.read(new), in_use.read(old), now)


def test_request_page_says_when_merge_candidates_are_truncated(
    in_use: ServiceRequestScenario, monkeypatch: pytest.MonkeyPatch
) -> None:
    *_, new = [in_use.report("other", f"第{n}处松了", who=f"resident{5 + n:02d}") for n in range(3)]
    visits = Visits(in_use.app, in_use.clock)
    assert "仅列出最新的" not in visits.sees("worker1", f"/matters/{new.code}")
    monkeypatch.setattr(queries, "MOST_ALIKE", 1)
    assert "仅列出最新的1件" in visits.sees("worker1", f"/matters/{new.code}")
