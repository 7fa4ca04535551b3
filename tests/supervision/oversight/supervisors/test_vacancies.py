"""Vacancies are always reported, and supervisors are not removed for inactivity beyond their control."""

from __future__ import annotations

import pytest
from supervision.oversight.supervisors.test_draw import disclosed_kinds

from builders.oversight import VOLUNTEERS, SupervisionScenario
from builders.visitors import Visits
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.roll import actions as roll_actions
from micro_projects.community.people.roll import batched_import, import_actions
from micro_projects.community.people.roll.import_encryption import Newcomer
from micro_projects.community.people.roll.rules import RollLine
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.seats import member_actions
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.project.termination import termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.oversight import queries
from micro_projects.supervision.oversight.supervisors import seat_actions, supervision_actions
from micro_projects.web.transactions import begin_write
from support import integrity_checks
from support.task_lists import find_task_lines

pytestmark = [pytest.mark.founded, pytest.mark.integration]
FOUR = VOLUNTEERS[:4]


def is_draw_due(works: SupervisionScenario) -> bool:
    return bool(find_task_lines(works.as_("worker1"), works.now, "supervision.prepare_lot"))


def resigns(works: SupervisionScenario, login: str) -> None:
    with begin_write() as now:
        seat_actions.leave(works.as_(login), works.project, now)


def becomes_worker(works: SupervisionScenario, *logins: str) -> None:
    with begin_write() as now:
        for person in map(works.person, logins):
            since, place = works.today(), works.founded.community
            people_actions.add_role_holding(works.as_("admin"), place, person, "worker", since, None, now)


def leaves_roll(works: SupervisionScenario, reason: str, *logins: str) -> None:
    with begin_write() as now:
        for entry in [people_queries.entry_of(works.person(login)) for login in logins]:
            roll_actions.remove_from_roll(works.as_("worker1"), works.founded.place(), entry, reason, now)


def terminated(works: SupervisionScenario) -> None:
    works.terminating()
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)


def test_draw_that_leaves_a_seat_empty_requires_another(works: SupervisionScenario) -> None:
    draw = works.called(FOUR).prepared()
    becomes_worker(works, *FOUR)
    works.numbered(draw)
    assert works.seated() == []
    assert is_draw_due(works)
    works.numbered(works.prepared())
    assert len(works.seated()) == 2
    assert not is_draw_due(works)


def test_no_further_draw_is_due_when_pending_draw_fills_seats(works: SupervisionScenario) -> None:
    works.drawn(FOUR)
    for _ in range(3):
        resigns(works, works.seated()[0])
    draw = works.prepared()
    resigns(works, works.seated()[0])
    assert not is_draw_due(works)
    works.numbered(draw).pass_days(20)
    assert "supervision.overdue" not in disclosed_kinds(works)


def test_reserves_who_became_available_again_do_not_block_new_draw(works: SupervisionScenario) -> None:
    works.drawn(FOUR)
    first, waiting = works.code, works.standing_by()
    works.drawn(tuple(waiting))
    with begin_write():
        db.session.execute(db.text("UPDATE supervision SET load = 1"))
    second, works.code = works.code, first
    for login in works.seated():
        resigns(works, login)
    works.code = second
    terminated(works)
    works.code = first
    works.numbered(works.prepared())
    assert works.seated() == waiting


def test_overdue_draw_without_candidates_blames_nobody(works: SupervisionScenario) -> None:
    works.called(())
    with begin_write():
        db.session.execute(
            db.text("UPDATE role_holding SET until_on = from_on WHERE role = 'council_member'")
        )
    with pytest.raises(Refused, match="nobody"):
        works.prepared()
    works.pass_days(20)
    sentences = {
        entry.kind: entry.sentence
        for entry in sorted(log_queries.entries_of(works.project.ref), key=lambda entry: entry.index)
    }
    assert "supervision.overdue" not in sentences
    sentence = sentences["supervision.open"]
    assert ("没有可以抽签的人" in sentence, "召集人" in sentence) == (True, False)


def test_terminated_project_needs_no_supervisor_draw(works: SupervisionScenario) -> None:
    terminated(works.called())
    works.pass_days(20)
    assert "supervision.overdue" not in disclosed_kinds(works)
    page = Visits(works.app, works.clock).sees("worker1", f"/projects/{works.code}/oversight")
    assert "准备监督员抽签" not in page


def test_reserve_who_became_staff_is_not_seated(works: SupervisionScenario) -> None:
    following, other = works.drawn(FOUR).standing_by()
    becomes_worker(works, following)
    resigns(works, works.seated()[0])
    assert works.seated()[1:] == [other]


@pytest.mark.each_database
def test_deceased_reserve_is_not_seated(works: SupervisionScenario) -> None:
    following, other = works.drawn(FOUR).standing_by()
    stays, next_ = map(works.person, (works.seated()[1], other))
    leaves_roll(works, "去世", following)
    resigns(works, works.seated()[0])
    assert queries.serving(works.project.id) == {stays, next_}
    assert integrity_checks.findings() == []


@pytest.mark.each_database
def test_reserve_who_left_council_is_not_seated(works: SupervisionScenario) -> None:
    works.drawn(("resident11",))
    *former, member = [login for login in works.standing_by() if login.startswith("council")]
    with begin_write() as now:
        for login in former:
            member_actions.resign(works.as_(login), works.founded.place(), works.today(), now)
    resigns(works, "resident11")
    assert member in works.seated()
    assert integrity_checks.findings() == []


def test_unapplied_roll_import_elsewhere_does_not_disqualify_reserve(works: SupervisionScenario) -> None:
    following = works.drawn(FOUR).standing_by()[0]
    works.pass_days(1)
    with begin_write() as now:
        line = RollLine(2, "杨军", "", "", "7-707", None)
        ahead = [Newcomer(line, "written-ahead", works.person(following))]
        import_actions.insert_entries(
            works.as_("admin"), place_queries.place("FT-XM").id, ahead, now, batched_import.LEFT
        )
    resigns(works, works.seated()[0])
    assert following in works.seated()


def test_inactive_supervisors_stay_when_reserves_have_moved_away(works: SupervisionScenario) -> None:
    works.drawn(FOUR).registered().procuring().quoted().awarded().contracted().executing()
    silent = works.seated()
    leaves_roll(works, "迁出", *works.standing_by())
    works.delivered(1).pass_days(12)
    assert works.seated() == silent


def test_two_overdue_inspections_replace_supervisors_only_once(works: SupervisionScenario) -> None:
    works.drawn(()).registered().procuring().quoted().awarded().contracted().executing()
    silent = works.seated()
    works.delivered(1).delivered(2).pass_days(12)
    assert not set(silent) & set(works.seated())
    assert disclosed_kinds(works).count("supervision.seats") == 2


def test_inactive_supervisors_stay_when_reserves_became_staff(works: SupervisionScenario) -> None:
    works.drawn(FOUR).registered().procuring().quoted().awarded().contracted().executing()
    silent = works.seated()
    becomes_worker(works, *works.standing_by())
    works.delivered(1).pass_days(12)
    assert works.seated() == silent


def test_integrity_checks_pass_after_resignation_skips_a_reserve(works: SupervisionScenario) -> None:
    becomes_worker(works, works.drawn(FOUR).standing_by()[0])
    resigns(works, works.seated()[0])
    assert integrity_checks.findings() == []


def test_call_reopens_when_nobody_can_be_drawn(works: SupervisionScenario) -> None:
    works.called(()).pass_days(0.1)
    assert is_draw_due(works)
    becomes_worker(works, *(login for login in works.logins() if login.startswith("council")))
    works.pass_days(30)
    assert not is_draw_due(works)
    assert queries.supervision(works.project.id).overdue_at is None
    assert find_task_lines(works.as_("worker1"), works.now, "supervision.recruit")
    assert find_task_lines(works.as_(FOUR[0]), works.now, "supervision.volunteer")
    with begin_write() as now:
        supervision_actions.consent(works.as_(FOUR[0]), works.project, now)
    works.pass_days(0.001)
    assert is_draw_due(works)
    assert works.numbered(works.prepared()).seated() == [FOUR[0]]


def test_reserve_takes_the_empty_seat_once_another_project_ends(works: SupervisionScenario) -> None:
    becomes_worker(works, *(login for login in works.logins() if login.startswith("council")))
    codes, draws = [], []
    for _ in range(4):
        codes.append(works.called(FOUR[:1]).code)
        works.pass_days(2)
        draws.append(works.prepared())
    for draw in draws:
        works.numbered(draw)
    assert (works.seated(), works.standing_by()) == ([], [FOUR[0]])
    works.code = codes[0]
    terminated(works)
    works.code = codes[-1]
    works.pass_days(0.001)
    assert works.seated() == [FOUR[0]]
    assert integrity_checks.findings() == []


def test_silent_supervisors_without_reserves_are_replaced_by_a_further_draw(
    works: SupervisionScenario,
) -> None:
    works.born().seat(*FOUR[:2])
    works.registered().procuring().quoted().awarded().contracted().executing().delivered(1).pass_days(14)
    assert is_draw_due(works)
    works.numbered(works.prepared()).pass_days(0.1)
    assert len(works.seated()) == 2
    assert not set(works.seated()) & set(FOUR)
    (task,) = find_task_lines(works.as_(works.seated()[0]), works.now, "project.inspect")
    assert task["url"].endswith("/milestones/1/inspect")


def test_project_without_any_volunteer_goes_back_to_the_council(works: SupervisionScenario) -> None:
    def list_remedies():
        return find_task_lines(works.as_("officer"), works.now, "supervision.fill_vacancy")

    becomes_worker(works, *(login for login in works.logins() if login.startswith("council")))
    works.called(()).pass_days(1)
    for carried in (False, True):
        assert not list_remedies()
        works.pass_days(31)
        assert list_remedies()
        with begin_write() as now:
            termination_actions.propose_termination(
                works.as_("officer"), works.project, "无人监督", "nobody", now
            )
            termination_actions.termination_decided(works.project, carried, works.as_("moderator"), now)
    with begin_write() as now:
        termination_actions.terminate(works.as_("officer"), works.project, now)
    assert works.project.state == "terminated"


def test_resignation_offers_no_draw_when_nobody_can_be_drawn(works: SupervisionScenario) -> None:
    becomes_worker(works, *(login for login in works.logins() if login.startswith("council")))
    resigns(works, works.drawn(FOUR[:2]).seated()[0])
    assert not is_draw_due(works)
    assert find_task_lines(works.as_(FOUR[2]), works.now, "supervision.volunteer")
