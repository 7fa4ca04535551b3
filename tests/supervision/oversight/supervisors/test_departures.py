"""A duty ends with the seat or roll entry that it came from, and the log names whoever could act."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from builders.oversight import SupervisionScenario
from micro_projects.community.next_steps.collector import list_record_steps
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import actions as leave_actions
from micro_projects.community.people.roll.actions import remove_from_roll
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.seats.member_actions import end_member
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.notices.display import sentence
from micro_projects.extensions import db
from micro_projects.supervision.oversight import queries
from micro_projects.web.transactions import begin_write

pytestmark = [pytest.mark.founded, pytest.mark.integration]


def test_member_who_resigns_no_longer_stands_in(inside, clock, founded):
    works = SupervisionScenario(inside, clock, founded)
    works.begin(Ruleset(supervisor_panel=True))
    works.born()
    works.pass_days(10)
    [member] = queries.serving(works.project.id)
    with begin_write() as now:
        end_member(works.as_("admin"), works.founded.place(), member, works.today(), now)
    works.pass_days(0.01)
    [successor] = queries.serving(works.project.id)
    assert successor != member
    assert "supervisor" not in people_queries.actor(member, works.now).roles


def test_volunteer_who_leaves_the_roll_gives_way_to_a_reserve(works):
    leaver, colleague = works.drawn().seated()
    with begin_write() as now:
        entry = people_queries.entry_of(works.person(leaver))
        remove_from_roll(works.as_("worker1"), works.founded.place(), entry, "迁出", now)
    works.pass_days(0.01)
    assert colleague in works.seated()
    assert leaver not in works.seated()
    assert len(works.seated()) == 2


def test_late_payment_check_is_put_down_to_those_who_could_make_it(works):
    works.drawn().registered().procuring().quoted().awarded().contracted().executing()
    works.requested("advance", 4_000)
    project = works.project
    with begin_write() as now:
        for worker in people_queries.holders(project.path, now, ["worker"]):
            until = works.today() + timedelta(days=60)
            leave_actions.record_leave(
                works.as_("admin"), works.founded.place(), worker.person_id, until, now
            )
    steps = list_record_steps(project.code, project.place_id, project.path, works.now)
    assert [step.roles for step in steps if step.name == "payment.verify" and step.people] == [{"supervisor"}]
    silent = set(works.seated())
    works.pass_days(14)
    entries = db.session.scalars(select(LogEntry).filter_by(kind="project.overdue"))
    [late] = [text for entry in entries if "付款申请" in (text := sentence(entry))]
    assert "由居民监督员负责" in late
    assert set(works.seated()) != silent
