"""One answer per person over every channel, on both databases and at once; what was said has no name."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from typing import Any

import pytest
import sqlalchemy as sa
from sqlalchemy.exc import DBAPIError

from makers.projects import Works, tied
from makers.visits import Visits
from micro_projects.community.people import queries as people
from micro_projects.community.people.actions import enrol
from micro_projects.community.people.models import RollEntry
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.community.places import queries as places
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused
from micro_projects.supervision.evaluations import answer_actions, queries, rules
from micro_projects.supervision.evaluations.answer_actions import Said
from micro_projects.supervision.evaluations.desk import desk
from micro_projects.web.transactions import begin_write
from support.crowd import at_once

pytestmark = [pytest.mark.founded, pytest.mark.each_database, pytest.mark.integration]
YES = Said(solved=True, satisfaction=5)


def refused(code: str, action: Callable[..., Any], by: Actor, project: Project, *args: Any) -> None:
    with pytest.raises(Refused) as caught, begin_write() as now:
        action(by, project, *args, now)
    assert caught.value.refusal.code == code


def sql_refused(trigger: str, statement: str) -> None:
    db.session.rollback()
    with pytest.raises(DBAPIError, match=trigger):
        db.session.execute(sa.text(statement))
    db.session.rollback()


@pytest.mark.database_specific
def test_one_answer_over_all_channels_and_at_once(works: Works) -> None:
    works.evaluating()
    project_id, worker = works.project.id, works.as_("worker1")
    evaluation = queries.newest(project_id)
    assert evaluation is not None
    line = queries.lines(evaluation.id)[0]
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
    answers = at_once(works.app, works_at_once)
    outcomes = Counter(a.refusal.code if isinstance(a, Refused) else a for a in answers)
    assert outcomes == {None: 1, "already_answered": 3}
    assert queries.counted(evaluation.id)[True].answers == 1


def test_a_call_shows_one_number_to_one_worker(works: Works) -> None:
    works.evaluating()
    project, worker1, worker2 = works.project, works.as_("worker1"), works.as_("worker2")
    with begin_write() as now:
        first = answer_actions.give_call(worker1, project, now).rank
    with begin_write() as now:
        assert answer_actions.give_call(worker2, project, now).rank != first
    with begin_write() as now:
        answer_actions.note_call(worker1, project, "answered", YES, now)
    refused("not_your_call", answer_actions.note_call, worker1, project, "answered", YES)
    with begin_write() as now:
        answer_actions.note_call(worker2, project, "declined", None, now)
    evaluation = queries.newest(project.id)
    assert evaluation is not None
    assert {line.asked.rank for line in queries.lines(evaluation.id)} - {
        line.asked.rank for line in queries.silent(evaluation.id)
    } == {1, 2}


def test_who_was_not_drawn_is_counted_apart(works: Works) -> None:
    works.evaluating()
    drawn = {who.id for who in works.drawn()}
    own = next(who for n in range(1, 61) if (who := works.as_(f"resident{n:02d}")).id not in drawn)
    with begin_write() as now:
        answer_actions.answer(own, works.project, Said(solved=False, satisfaction=1), now)
    evaluation = queries.newest(works.project.id)
    assert evaluation is not None
    assert queries.counted(evaluation.id) == {True: rules.Tally(), False: rules.Tally(1, 0, 1)}
    refused("not_on_roll", answer_actions.answer, works.as_("neighbour01"), works.project, YES)
    refused("wrong_answer", answer_actions.answer, works.drawn()[0], works.project, Said(True, 6))
    refused("not_drawn_to_answer", answer_actions.record, works.as_("worker1"), works.project, "000000", YES)


@pytest.mark.database_specific
def test_the_database_holds_it_too(works: Works) -> None:
    works.evaluating().answered(1)
    mark = (
        "INSERT INTO evaluation_mark (evaluation_id, entry_id, drawn, channel, by_id, at) "
        "SELECT evaluation_id, {entry}, {drawn}, 'web', NULL, {at} FROM evaluation_mark"
    )
    asked = "(SELECT MAX(entry_id) FROM evaluation_asked)"
    other = "(SELECT MAX(id) FROM roll_entry)"
    sql_refused("UNIQUE|pk_evaluation_mark|duplicate", mark.format(entry="entry_id", drawn="drawn", at="at"))
    sql_refused("evaluation_mark_drawn", mark.format(entry=asked, drawn="FALSE", at="at"))
    sql_refused("evaluation_mark_drawn", mark.format(entry=other, drawn="TRUE", at="at"))
    sql_refused("evaluation_mark_in_time", mark.format(entry=asked, drawn="TRUE", at="'2030-01-01 00:00:00'"))
    sql_refused(
        "evaluation_answer_marked",
        "INSERT INTO evaluation_answer (id, evaluation_id, drawn, solved, satisfaction) "
        "SELECT 7, evaluation_id, drawn, solved, satisfaction FROM evaluation_answer",
    )
    sql_refused("evaluation_answer_no_update", "UPDATE evaluation_answer SET solved = FALSE")
    sql_refused(
        "evaluation_asked_drawn",
        "INSERT INTO evaluation_asked (evaluation_id, rank, entry_id, slip, calls) "
        f"SELECT id, asked + 1, {other}, 'ABCDEF', 0 FROM evaluation",
    )
    sql_refused("evaluation_asked_fixed", f"UPDATE evaluation_asked SET entry_id = {other} WHERE rank = 1")
    works.pass_days(16)
    sql_refused("evaluation_closed", "UPDATE evaluation SET solved = TRUE")


def test_nothing_leads_from_an_answer_to_a_person(works: Works) -> None:
    columns = set(db.metadata.tables["evaluation_answer"].columns.keys())
    assert columns == {"id", "evaluation_id", "drawn", "solved", "satisfaction"}
    works.evaluating().answered(14, 14)
    ids = list(db.session.scalars(sa.text("SELECT id FROM evaluation_answer")))
    answers = db.session.scalars(sa.text("SELECT solved FROM evaluation_answer ORDER BY id")).all()
    assert len(ids) == 28
    assert list(answers) != [True] * 14 + [False] * 14  # one in forty million runs draws this very order


def put_back(works: Works, who: Actor) -> Actor:
    """Taken off the roll, and entered again."""
    with begin_write() as now:
        entry = db.session.get_one(RollEntry, who.rolls[0].entry_id)
        remove_from_roll(works.as_("worker1"), places.by_id(entry.place_id), entry, "重复登记", now)
        enrol(entry.place_id, entry.grid_id, who.id, entry.household, now)
        again = people.actor(who.id, now)
    assert again is not None
    return again


def test_who_is_put_back_on_the_roll_answers_once_and_as_drawn(works: Works) -> None:
    works.evaluating()
    first, second = works.drawn()[:2]
    with begin_write() as now:
        answer_actions.answer(first, works.project, YES, now)
    first, second = put_back(works, first), put_back(works, second)
    refused(rules.ANSWERED.code, answer_actions.answer, first, works.project, YES)
    course = queries.courses(works.project.id)[0]
    assert queries.mine(course, first.id, first.rolls[0].entry_id)[1:] == (True, True)
    assert [len(desk(who, works.now)) for who in (first, second)] == [0, 1]
    with begin_write() as now:
        answer_actions.answer(second, works.project, YES, now)
    assert course.evaluation is not None
    assert queries.counted(course.evaluation.id) == {True: rules.Tally(2, 2, 10), False: rules.Tally()}
    assert desk(second, works.now) == []


def test_who_left_the_roll_is_not_pressed_for_an_answer(works: Works) -> None:
    works.evaluating()
    who, *others = works.drawn()
    with begin_write() as now:
        entry = db.session.get_one(RollEntry, who.rolls[0].entry_id)
        remove_from_roll(works.as_("worker1"), places.by_id(entry.place_id), entry, "迁出", now)
        enrol(works.as_("neighbour01").rolls[0].place_id, None, who.id, "1栋101", now)
        moved = people.actor(who.id, now)
    assert moved is not None
    assert desk(moved, works.now) == []
    evaluation = queries.newest(works.project.id)
    assert evaluation is not None
    assert [line.person_id for line in queries.silent(evaluation.id)] == [resident.id for resident in others]
    with begin_write() as now:
        assert answer_actions.give_call(works.as_("worker1"), works.project, now).rank == 2


def test_who_is_tied_to_the_firm_writes_down_nobodys_answer(works: Works) -> None:
    tied(works.evaluating(), "worker2")
    works.pass_days(8)
    visits, at = Visits(works.app, works.clock), f"/projects/{works.code}/evaluation"
    for login, helps in (("worker1", True), ("worker2", False)):
        assert bool(desk(works.as_(login), works.now)) is helps
        assert (f"{at}/asked" in visits.opens(login, at).html) is helps
        visits.sees(login, f"{at}/enter", 200 if helps else 403)
    worker, slip = works.as_("worker2"), queries.lines(queries.newest(works.project.id).id)[0].asked.slip
    refused("has_interest", answer_actions.record, worker, works.project, slip, YES)
    refused("has_interest", answer_actions.give_call, worker, works.project)
    refused("has_interest", answer_actions.note_call, worker, works.project, "answered", YES)
    visits.sends("worker2", f"{at}/slips", 403)
