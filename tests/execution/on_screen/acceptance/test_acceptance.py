"""Acceptance (X8): only failed checklist items are rectified and rechecked, each with its own deadline."""

from __future__ import annotations

from collections.abc import Callable
from datetime import timedelta
from io import BytesIO
from typing import TYPE_CHECKING, Any

import pytest
import sqlalchemy as sa

from builders.pictures import picture
from builders.project_pages import ProjectPages
from builders.projects import SUPERVISOR, Works
from micro_projects.community.files import actions as file_actions
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation import review_actions, review_queries
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.notices.display import sentence
from micro_projects.execution.on_screen.acceptance import actions as acceptance_actions
from micro_projects.execution.on_screen.acceptance import checklist_actions
from micro_projects.execution.on_screen.acceptance import feedback_actions as acceptance_feedback_actions
from micro_projects.execution.on_screen.acceptance import queries as acceptance_queries
from micro_projects.execution.on_screen.acceptance import rules as acceptance_rules
from micro_projects.execution.on_screen.acceptance.actions import HandOver
from micro_projects.execution.on_screen.acceptance.checklist_actions import Fault
from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.project import queries
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import Refused
from micro_projects.web.transactions import begin_write
from support.task_lists import list_project_tasks

if TYPE_CHECKING:
    from support.client import Client

pytestmark = [pytest.mark.integration, pytest.mark.founded]


def refused(code: str, action: Callable[[Any], Any]) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(now)
    assert caught.value.refusal.code == code


def advance_to_acceptance(works: Works) -> Works:
    """All milestones verified, acceptance asked for."""
    return works.to_execution().verified(1, 2).asked_to_accept()


def waits(works: Works) -> set[tuple[str, str]]:
    return {(w.what, w.title) for w in queries.list_open_tasks(works.project.id)}


# -- the list -------------------------------------------------------------------------------------------


@pytest.mark.fast
@pytest.mark.parametrize("kind", ["service", "goods", "works"])
def test_checklist_starts_with_milestones_and_includes_accessibility(kind: str) -> None:
    listed = acceptance_rules.build_checklist(kind, ["第1步", "第2步"])
    texts = [look.text for look in listed]
    assert texts[:2] == ["第1步", "第2步"]
    assert any("轮椅" in text for text in texts)
    assert any("安全" in text for text in texts)
    assert any("立项的内容" in text for text in texts)
    assert len(texts) == len(set(texts))
    assert acceptance_rules.checklist_status(["passed", "waiting", "failed"]) == "looking"
    assert acceptance_rules.checklist_status(["passed", "answered"]) == "open"
    assert acceptance_rules.checklist_status(["passed", "not_applicable"]) == "good"


@pytest.mark.fast
def test_only_failed_items_are_reinspected_each_with_own_deadline(works: Works) -> None:
    advance_to_acceptance(works).looked_at(1, 4)
    assert works.project.state == "acceptance"  # two items were not looked at yet
    works.failed(1, "第一步没有做完", days=2).failed(4, "坡道太陡")
    assert works.project.state == "rectifying"
    soon, late = (acceptance_queries.item(_get_acceptance_id(works), n).due_at for n in (1, 4))
    assert soon is not None
    assert late is not None
    assert soon < late
    assert {what for what, _ in waits(works)} >= {"rectify"}
    works.mended(1)
    assert ("reinspect", "第1步") in waits(works)
    works.failed(1, "还是松")
    assert waits(works) >= {("rectify", "第1步")}
    works.rectified()
    assert works.project.state == "acceptance"
    acceptance = queries.acceptance(works.project.id)
    assert acceptance is not None
    assert acceptance.cosigned_by == works.as_(SUPERVISOR).id
    assert {what for what, _ in waits(works)} >= {"accept"}
    turns = [t.turn.kind for t in acceptance_queries.history(acceptance_queries.item(acceptance.id, 1).id)]
    assert turns == ["failed", "answered", "failed", "answered", "passed"]
    kinds = db.session.scalars(sa.select(LogEntry.kind).where(LogEntry.subject_code == works.code)).all()
    assert {"project.rectify", "project.rectified"} <= set(kinds)


def _get_acceptance_id(works: Works) -> int:
    acceptance = queries.acceptance(works.project.id)
    assert acceptance is not None
    return acceptance.id


def test_failing_item_requires_reason_photo_and_allowed_deadline(works: Works) -> None:
    advance_to_acceptance(works)
    supervisor, photo = works.as_(SUPERVISOR), works.photo(SUPERVISOR)

    def fails(fault: Fault) -> Callable[[Any], Any]:
        return lambda now: checklist_actions.fail(supervisor, works.project, 1, fault, now)

    refused("reason_needed", fails(Fault(" ", photo)))
    refused("photo_needed", fails(Fault("松动")))
    refused("rectify_days_over", fails(Fault("松动", photo, 11)))
    refused("nothing_ticked", lambda now: checklist_actions.tick(supervisor, works.project, {}, now))
    refused("no_such_part", lambda now: checklist_actions.tick(supervisor, works.project, {1: "failed"}, now))
    papers = len(
        acceptance_rules.build_checklist("goods", ["", ""])
    )  # no photo shows that a paper is missing
    with begin_write() as now:
        checklist_actions.fail(supervisor, works.project, papers, Fault("没有保修卡"), now)
    assert works.items("failed") == [papers]


def test_only_project_contractor_can_rectify_and_delay_is_disclosed(works: Works) -> None:
    advance_to_acceptance(works).looked_at(1).failed(1)
    photo = works.photo("contractor1")
    refused(
        "not_allowed",
        lambda now: checklist_actions.report_rectified(
            works.as_(SUPERVISOR), works.project, 1, "好", photo, now
        ),
    )
    refused(
        "no_contractor",
        lambda now: checklist_actions.report_rectified(
            works.as_("contractor4"), works.project, 1, "好", photo, now
        ),
    )
    refused(
        "wrong_state",
        lambda now: checklist_actions.pass_again(works.as_(SUPERVISOR), works.project, 1, "", None, now),
    )
    refused(
        "photo_needed",
        lambda now: checklist_actions.report_rectified(
            works.as_("contractor1"), works.project, 1, "好", None, now
        ),
    )
    assert ("rectify", "第1步") in {(r.what, r.title) for r in list_project_tasks(works.as_("contractor1"))}
    works.pass_days(20)
    late = db.session.scalars(sa.select(LogEntry).where(LogEntry.kind == "project.overdue")).all()
    assert any("整改“第1步”" in sentence(entry) for entry in late)


def test_officer_can_reject_work_that_supervisor_passed(works: Works) -> None:
    advance_to_acceptance(works).looked_at()
    officer, photo = works.as_("officer"), works.photo("officer")
    refused(
        "reason_needed",
        lambda now: checklist_actions.reject(officer, works.project, 2, Fault("", photo), now),
    )
    with begin_write() as now:
        checklist_actions.reject(officer, works.project, 0, Fault("门口少一块砖", photo), now)
    assert works.project.state == "rectifying"
    refused(
        "not_cosigned",
        lambda now: acceptance_actions.accept(officer, works.project, works.hand_over(), now),
    )
    works.accepted()
    assert works.project.state == "accepted"


def test_in_use_date_cannot_precede_acceptance_request_or_be_in_future(works: Works) -> None:
    """Whoever confirms could otherwise release the retention at once, or never."""
    advance_to_acceptance(works).looked_at()
    for days in (-1, 1):
        day = works.today() + timedelta(days=days)
        refused("in_use_when", _accept(works, HandOver("莲花物业", "陈主任", day, day)))


def _accept(works: Works, hand_over: HandOver) -> Callable[[Any], Any]:
    return lambda now: acceptance_actions.accept(works.as_("officer"), works.project, hand_over, now)


def test_project_approved_for_termination_cannot_be_accepted(works: Works) -> None:
    """No penalty is kept once a project is to end: its firm would be paid whole, however late."""
    advance_to_acceptance(works).terminating().looked_at()
    refused("termination_open", _accept(works, works.hand_over()))


def test_open_variation_blocks_acceptance(works: Works) -> None:
    advance_to_acceptance(works).looked_at(1).failed(1)
    with begin_write() as now:
        variation_args = (queries.milestone(works.project.id, 1), Money(0), 5, False, "等配件")
        variation_actions.propose_variation(works.as_("worker1"), works.project, *variation_args, now)
    works.rectified()
    refused("variation_open", _accept(works, works.hand_over()))
    with begin_write() as now:
        variation_actions.confirm_variation(works.as_("officer"), works.project, now)
    works.accepted()


@pytest.mark.parametrize(
    ("outcome", "state", "listed"), [("substance", "rectifying", 1), ("procedure", "acceptance", 9)]
)
def test_upheld_objection_reopens_acceptance_according_to_outcome(
    works: Works, outcome: str, state: str, listed: int
) -> None:
    advance_to_acceptance(works).accepted()
    with begin_write() as now:
        found = log_queries.newest(works.project.id, "E3")
        assert found is not None
        disclosure_hookspecs.apply_upheld_objection(
            "project", works.project.id, found[0], outcome, works.as_("officer2"), now
        )
    assert works.project.state == state
    assert len(works.items("waiting", "failed")) == listed
    works.accepted()
    assert [round_.acceptance.number for round_ in acceptance_queries.rounds(works.project.id)] == [2, 1]


# -- what residents say -------------------------------------------------------------------------------------


def test_resident_feedback_reporting_fault_creates_answer_task(works: Works) -> None:
    works.to_execution()
    resident = works.as_("resident10")
    refused(
        "impressions_over",
        lambda now: acceptance_feedback_actions.say_impression(
            resident, works.project, "很好", False, None, now
        ),
    )
    works.verified(1, 2).asked_to_accept()
    with begin_write() as now:
        impression = acceptance_feedback_actions.say_impression(
            resident, works.project, "晚上看不清台阶", True, None, now
        )
    refused(
        "not_listed",
        lambda now: acceptance_feedback_actions.say_impression(
            works.as_("worker1"), works.project, "好", False, None, now
        ),
    )
    refused(
        "text_too_long",
        lambda now: acceptance_feedback_actions.say_impression(
            resident, works.project, "好" * 201, False, None, now
        ),
    )
    assert "answer_impression" in {what for what, _ in waits(works)}
    with begin_write() as now:
        acceptance_feedback_actions.answer_impression(
            works.as_("worker1"), works.project, impression, "本周贴反光条", now
        )
    assert "answer_impression" not in {what for what, _ in waits(works)}
    refused(
        "impression_answered",
        lambda now: acceptance_feedback_actions.answer_impression(
            works.as_("officer"), works.project, impression, "已办", now
        ),
    )
    assert acceptance_queries.count_reported_faults(works.project.id) == (1, 0)
    works.accepted()  # never a vote: what is said stops nothing
    works.pass_days(14)
    assert works.project.state == "settling"


def test_moderated_feedback_text_and_photo_are_hidden(works: Works, client: Client) -> None:
    advance_to_acceptance(works)
    taken, resident, project = (
        file_actions.prepare(BytesIO(picture())),
        works.as_("resident10"),
        works.project,
    )
    with begin_write() as now:
        photo = file_actions.attach_file(
            resident, taken, project.ref, project.place_id, project.path, "某某", now
        )
        acceptance_feedback_actions.say_impression(resident, project, "某某是骗子", True, photo.id, now)
        token = acceptance_queries.impressions(works.project.id, 0, 1)[0].standing.token
    path = f"/projects/{works.code}/acceptance"
    assert "某某是骗子" in client.get(path).get_data(as_text=True)
    assert client.get(f"/files/{taken.token}/480").status_code == 200
    judged = review_queries.photo("impression", acceptance_queries.impressions(project.id, 0, 1)[0][0].id)
    assert judged is not None
    assert judged.token == taken.token
    with begin_write() as now:
        contribution = moderation_queries.find_contribution(token)
        assert contribution is not None
        review_actions.report(works.as_("resident11"), contribution, "insult", "骂人", now)
    with begin_write() as now:
        review = review_queries.find_latest_review("impression", contribution.said_id)
        assert review is not None
        review_actions.decide(works.as_("moderator"), review, True, "insult", "骂人", now)
    page = client.get(path).get_data(as_text=True)
    assert "某某是骗子" not in page
    assert "这条发言已隐藏" in page
    assert client.get(f"/files/{taken.token}/480").status_code == 404
    worker, answering = ProjectPages(works), f"/impressions/{token}/answer"
    assert answering in worker.opens("worker1", "/acceptance").html  # its fault is still waited for
    assert "某某是骗子" not in worker.read("worker1", answering)


def test_checklist_cannot_be_entirely_not_applicable(works: Works) -> None:
    advance_to_acceptance(works)
    supervisor, nothing = works.as_(SUPERVISOR), dict.fromkeys(works.items("waiting"), "not_applicable")
    refused("always_applies", lambda now: checklist_actions.tick(supervisor, works.project, nothing, now))
    assert works.items("waiting") == list(nothing)
    with begin_write() as now:
        checklist_actions.tick(supervisor, works.project, nothing | {3: "passed"}, now)
    assert "accept" in {what for what, _title in waits(works)}
