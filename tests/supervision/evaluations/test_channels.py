"""Each person gives one anonymous answer across all channels, even concurrently, on both databases."""

from __future__ import annotations

import shutil
from collections import Counter
from collections.abc import Callable
from typing import Any

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DBAPIError

from builders.projects import Works, link_to_bidder
from builders.visitors import Visits
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.actions import enrol
from micro_projects.community.people.data_retention.actions import close_account
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused
from micro_projects.ops import migrations, startup
from micro_projects.supervision.evaluations import answer_actions, answer_box, integrity, queries, rules
from micro_projects.supervision.evaluations.answer_actions import Answers
from micro_projects.supervision.evaluations.models import EvaluationAnswer, EvaluationBox, EvaluationMark
from micro_projects.web.transactions import begin_write
from support.concurrency import run_concurrently
from support.one_migration import downgrade_alone, find_revision
from support.task_lists import list_package_tasks

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
YES = Answers(solved=True, satisfaction=5)


def assert_refused(code: str, action: Callable[..., Any], by: Actor, project: Project, *args: Any) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(by, project, *args, now)
    assert caught.value.refusal.code == code


def assert_sql_rejected(trigger: str, statement: str) -> None:
    db.session.rollback()
    with pytest.raises(DBAPIError, match=trigger):
        db.session.execute(sa.text(statement))
    db.session.rollback()


def test_concurrent_answers_over_different_channels_count_once(works: Works) -> None:
    works.evaluating()
    project_id, worker = works.project.id, works.as_("worker1")
    evaluation = queries.newest(project_id)
    assert evaluation is not None
    line = queries.list_invitees(evaluation.id)[0]
    resident, slip = works.drawn()[0], line.asked.slip
    entry = db.session.get_one(RollEntry, line.asked.entry_id).code

    def make_task(action: Callable[..., Any], by: Actor, *args: Any) -> Callable[[], Any]:
        def work() -> Any:
            project = db.session.get_one(Project, project_id)
            with begin_write() as now:
                return action(by, project, *args, now)

        return work

    works_at_once = [
        make_task(answer_actions.answer, resident, YES),
        make_task(answer_actions.record, worker, slip, YES),
        make_task(answer_actions.record, works.as_("worker2"), entry, YES),
        make_task(answer_actions.answer, resident, YES),
    ]
    db.session.rollback()
    answers = run_concurrently(works.app, works_at_once)
    outcomes = Counter(a.refusal.code if isinstance(a, Refused) else a for a in answers)
    # If staff come first, the resident's own answer replaces theirs.
    assert outcomes in ({None: 1, "already_answered": 3}, {None: 2, "already_answered": 2})
    assert queries.list_invitees(evaluation.id)[0].channel == "web"
    assert len(answer_box.read_box(evaluation.id).answers) == 1


def test_each_phone_call_is_assigned_to_one_worker(works: Works) -> None:
    works.evaluating()
    project, worker1, worker2 = works.project, works.as_("worker1"), works.as_("worker2")
    with begin_write() as now:
        first = answer_actions.give_call(worker1, project, now).rank
    with begin_write() as now:
        assert answer_actions.give_call(worker2, project, now).rank != first
    with begin_write() as now:
        answer_actions.note_call(worker1, project, "answered", YES, now)
    assert_refused("not_your_call", answer_actions.note_call, worker1, project, "answered", YES)
    with begin_write() as now:
        answer_actions.note_call(worker2, project, "declined", None, now)
    evaluation = queries.newest(project.id)
    assert evaluation is not None
    assert {line.asked.rank for line in queries.list_invitees(evaluation.id)} - {
        line.asked.rank for line in queries.list_pending_invitees(evaluation.id)
    } == {1, 2}


def test_answers_from_unsampled_residents_are_counted_separately(works: Works) -> None:
    works.evaluating()
    drawn = {who.id for who in works.drawn()}
    own = next(who for n in range(1, 61) if (who := works.as_(f"resident{n:02d}")).id not in drawn)
    with begin_write() as now:
        answer_actions.answer(own, works.project, Answers(solved=False, satisfaction=1), now)
    evaluation = queries.newest(works.project.id)
    assert evaluation is not None
    assert answer_box.read_box(evaluation.id).answers == [
        answer_box.Answer(drawn=0, solved=0, satisfaction=1)
    ]
    assert_refused("not_on_roll", answer_actions.answer, works.as_("neighbour01"), works.project, YES)
    assert_refused("wrong_answer", answer_actions.answer, works.drawn()[0], works.project, Answers(True, 6))
    assert_refused(
        "not_drawn_to_answer", answer_actions.record, works.as_("worker1"), works.project, "000000", YES
    )


def test_database_rejects_duplicate_late_or_altered_evaluation_rows(works: Works) -> None:
    works.evaluating().answered(1)
    mark = (
        "INSERT INTO evaluation_mark (evaluation_id, entry_id, drawn, channel, by_id, at) "
        "SELECT evaluation_id, {entry}, {drawn}, 'web', NULL, {at} FROM evaluation_mark"
    )
    asked = "(SELECT MAX(entry_id) FROM evaluation_asked)"
    other = "(SELECT MAX(id) FROM roll_entry)"
    assert_sql_rejected(
        "UNIQUE|pk_evaluation_mark|duplicate", mark.format(entry="entry_id", drawn="drawn", at="at")
    )
    assert_sql_rejected("evaluation_mark_drawn", mark.format(entry=asked, drawn="FALSE", at="at"))
    assert_sql_rejected("evaluation_mark_drawn", mark.format(entry=other, drawn="TRUE", at="at"))
    assert_sql_rejected(
        "evaluation_mark_in_time", mark.format(entry=asked, drawn="TRUE", at="'2030-01-01 00:00:00'")
    )
    assert_sql_rejected("evaluation_mark_no_delete", "DELETE FROM evaluation_mark")
    assert_sql_rejected(
        "evaluation_asked_drawn",
        "INSERT INTO evaluation_asked (evaluation_id, rank, entry_id, slip, calls) "
        f"SELECT id, asked + 1, {other}, 'ABCDEF', 0 FROM evaluation",
    )
    assert_sql_rejected(
        "evaluation_asked_fixed", f"UPDATE evaluation_asked SET entry_id = {other} WHERE rank = 1"
    )
    works.pass_days(16)
    assert_sql_rejected(
        "evaluation_answer_marked",
        "INSERT INTO evaluation_answer (id, evaluation_id, drawn, solved, satisfaction) "
        "SELECT 7, evaluation_id, drawn, solved, satisfaction FROM evaluation_answer",
    )
    assert_sql_rejected("evaluation_answer_no_update", "UPDATE evaluation_answer SET solved = FALSE")
    assert_sql_rejected("evaluation_mark_no_delete", "DELETE FROM evaluation_mark")
    assert_sql_rejected("evaluation_closed", "UPDATE evaluation SET solved = TRUE")


def test_stored_answers_cannot_be_linked_to_respondents(works: Works) -> None:
    columns = set(db.metadata.tables["evaluation_answer"].columns.keys())
    assert columns == {"id", "evaluation_id", "drawn", "solved", "satisfaction"}
    works.evaluating().answered(14, 14)
    assert db.session.scalar(sa.text("SELECT count(*) FROM evaluation_answer")) == 0
    keys = works.app.extensions["settings"].keys / "ratings"
    assert len(list(keys.iterdir())) == 1
    works.pass_days(16)
    assert not list(keys.iterdir())
    ids = list(db.session.scalars(sa.text("SELECT id FROM evaluation_answer")))
    answers = db.session.scalars(sa.text("SELECT solved FROM evaluation_answer")).all()
    assert len(ids) == 28
    assert ids == sorted(ids)  # the order of a dump
    assert list(answers) != [True] * 14 + [False] * 14  # one in forty million runs draws this very order


def test_everybody_can_answer_again_on_a_server_without_the_key(works: Works) -> None:
    works.evaluating().answered(2)
    shutil.rmtree(works.app.extensions["settings"].keys / "ratings")
    startup.seal_with_server_keys()
    with begin_write() as now:
        answer_actions.answer(works.drawn()[0], works.project, YES, now)
    assert len(answer_box.read_box(queries.newest(works.project.id).id).answers) == 1
    assert not list(integrity.answers())


def test_upgrade_boxes_open_answers_and_keeps_them_replaceable(works: Works) -> None:
    works.evaluating()
    helped, other = works.drawn()[:2]
    evaluation_id, vault = queries.newest(works.project.id).id, people_queries.vault()
    worker_id, key = works.as_("worker1").id, vault.new_key()
    with begin_write() as now:
        for who, channel, by_id in ((helped, "phone", worker_id), (other, "web", None)):
            mark = {"entry_id": who.rolls[0].entry_id, "channel": channel, "by_id": by_id, "at": now}
            db.session.add(EvaluationMark(evaluation_id=evaluation_id, drawn=True, **mark))
    revision = find_revision("seal_answers")
    downgrade_alone(revision)
    with begin_write():
        answers = [
            {"id": n, "evaluation_id": evaluation_id, "drawn": True, "solved": True, "satisfaction": n}
            for n in (4, 5)
        ]
        db.session.execute(sa.insert(EvaluationAnswer), answers)
        db.session.execute(
            sa.text(
                "INSERT INTO evaluation_replaceable (evaluation_id, entry_id, key, sealed_id) "
                "VALUES (:id, :entry, :key, :link)"
            ),
            {
                "id": evaluation_id,
                "entry": helped.rolls[0].entry_id,
                "key": key,
                "link": vault.seal(key, "evaluation answer", f"{5:020}"),
            },
        )
    migrations.upgrade(db.engine, revision)
    startup.seal_with_server_keys()
    assert b"[1, 1, 4]" not in db.session.get_one(EvaluationBox, evaluation_id).sealed
    with begin_write() as now:
        answer_actions.answer(helped, works.project, Answers(False, 1), now)
    assert answer_box.read_box(evaluation_id) == ([(1, 0, 1), (1, 1, 4)], {})


def reenrol(works: Works, who: Actor) -> Actor:
    """Taken off the roll, and entered again."""
    with begin_write() as now:
        entry = db.session.get_one(RollEntry, who.rolls[0].entry_id)
        remove_from_roll(works.as_("worker1"), place_queries.by_id(entry.place_id), entry, "重复登记", now)
        enrol(entry.place_id, entry.grid_id, who.id, entry.household, now)
        again = people_queries.actor(who.id, now)
    assert again is not None
    return again


def test_reenrolled_resident_stays_in_sample_and_answers_once(works: Works) -> None:
    works.evaluating()
    first, second = works.drawn()[:2]
    with begin_write() as now:
        answer_actions.answer(first, works.project, YES, now)
    first, second = reenrol(works, first), reenrol(works, second)
    assert_refused(rules.ANSWERED.code, answer_actions.answer, first, works.project, YES)
    course = queries.list_rounds(works.project.id)[0]
    assert queries.get_resident_status(course, first.id, first.rolls[0].entry_id)[1:] == (True, True)
    assert [len(list_package_tasks("evaluations", who, works.now)) for who in (first, second)] == [0, 1]
    with begin_write() as now:
        answer_actions.answer(second, works.project, YES, now)
    assert course.evaluation is not None
    assert answer_box.read_box(course.evaluation.id).answers == [(1, 1, 5)] * 2
    assert list_package_tasks("evaluations", second, works.now) == []


def test_resident_removed_from_roll_gets_no_evaluation_task_or_call(works: Works) -> None:
    works.evaluating()
    who, *others = works.drawn()
    with begin_write() as now:
        entry = db.session.get_one(RollEntry, who.rolls[0].entry_id)
        remove_from_roll(works.as_("worker1"), place_queries.by_id(entry.place_id), entry, "迁出", now)
        enrol(works.as_("neighbour01").rolls[0].place_id, None, who.id, "1栋101", now)
        moved = people_queries.actor(who.id, now)
    assert moved is not None
    assert list_package_tasks("evaluations", moved, works.now) == []
    evaluation = queries.newest(works.project.id)
    assert evaluation is not None
    assert [line.person_id for line in queries.list_pending_invitees(evaluation.id)] == [
        resident.id for resident in others
    ]
    with begin_write() as now:
        assert answer_actions.give_call(works.as_("worker1"), works.project, now).rank == 2


def test_worker_linked_to_contractor_cannot_record_answers(works: Works) -> None:
    link_to_bidder(works.evaluating(), "worker2")
    works.pass_days(8)
    visits, at = Visits(works.app, works.clock), f"/projects/{works.code}/evaluation"
    for login, helps in (("worker1", True), ("worker2", False)):
        assert bool(list_package_tasks("evaluations", works.as_(login), works.now)) is helps
        assert (f"{at}/asked" in visits.opens(login, at).html) is helps
        visits.sees(login, f"{at}/enter", 200 if helps else 403)
    worker, slip = (
        works.as_("worker2"),
        queries.list_invitees(queries.newest(works.project.id).id)[0].asked.slip,
    )
    assert_refused("has_interest", answer_actions.record, worker, works.project, slip, YES)
    assert_refused("has_interest", answer_actions.give_call, worker, works.project)
    assert_refused("has_interest", answer_actions.note_call, worker, works.project, "answered", YES)
    visits.sends("worker2", f"{at}/slips", 403)


def test_resident_replaces_an_answer_entered_by_staff_once(works: Works) -> None:
    works.evaluating()
    resident, evaluation = works.drawn()[0], queries.newest(works.project.id)
    slip = queries.find_invitation(evaluation.id, resident.rolls[0].entry_id).slip
    with begin_write() as now:
        answer_actions.record(works.as_("worker1"), works.project, slip, YES, now)
    with begin_write() as now:
        answer_actions.answer(resident, works.project, Answers(False, 1), now)
    assert answer_box.read_box(evaluation.id) == ([(1, 0, 1)], {})
    assert_refused(rules.ANSWERED.code, answer_actions.answer, resident, works.project, YES)


def test_closing_an_account_unlinks_the_answer_entered_by_staff(works: Works) -> None:
    works.evaluating()
    resident = next(person for person in works.drawn() if not person.bound_by)
    evaluation = queries.newest(works.project.id)
    slip = queries.find_invitation(evaluation.id, resident.rolls[0].entry_id).slip
    with begin_write() as now:
        answer_actions.record(works.as_("worker1"), works.project, slip, YES, now)
        checker = works.as_("affairs")
        codes = [entry.code for _mark, entry in answer_actions.list_to_confirm(checker, works.project)]
        answer_actions.confirm(checker, works.project, codes, now)
        close_account(resident, now)
    assert answer_box.read_box(evaluation.id) == ([(1, 1, 5)], {})
