"""What somebody did between the clock's look and its act is not lapsed, called late, adjourned or erased."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from io import BytesIO

import pytest

from makers.council import Council
from makers.pictures import picture
from makers.proposals import Story
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.preparing import prepare
from micro_projects.community.journal import actions as journal
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people
from micro_projects.cycles import queries as cycles
from micro_projects.deliberation.council.paper.actions import enter_record
from micro_projects.deliberation.council.paper.rules import Proceedings
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.proposals.proposal import actions, queries
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.server.scheduler import MOST_ROUNDS, done_work, tick
from micro_projects.web.transactions import begin_write
from support.overtaken import carry_out, job_of, overtaken

pytestmark = [
    pytest.mark.founded,
    pytest.mark.each_database,
    pytest.mark.integration,
    pytest.mark.database_specific,
]


@pytest.fixture
def story(inside, clock, founded) -> Story:
    return Story(inside, clock, founded).begin()


def test_a_draft_submitted_in_the_last_second_does_not_lapse(story):
    proposal = story.draft()
    with begin_write() as now:
        actions.show_similar(story.as_("resident01"), proposal, now)
    ends = cycles.phases(story.cycle_id)["proposing"].ends_at + timedelta(days=30)
    story.clock.move_to(ends)

    def submit():
        with begin_write():  # it had its turn a second ago, and is written only now
            actions.submit(story.as_("resident01"), proposal, ends - timedelta(seconds=1), may_wait=True)

    overtaken(story.app, "proposal.lapse_draft", submit)
    assert proposal.state == "pooled"


def test_of_two_screenings_only_the_one_still_owed_is_called_late(story):
    proposal = story.seconded()
    story.seconded(who="resident02")
    story.clock.forward(timedelta(days=30))

    def screen():
        with begin_write() as now:
            screening_actions.screen(story.as_("officer"), proposal, True, None, "形式要件齐备。", now)

    assert overtaken(story.app, "proposal.screening_overdue", screen) == 1


def test_an_answered_question_is_not_disclosed_as_unanswered(story):
    proposal = story.deliberating()
    with begin_write() as now:
        question = question_actions.ask(story.as_("resident05"), proposal, "officer", "谁来管？", now)
    story.clock.move_to(question.answer_by)

    def answer():
        with begin_write() as now:
            question_actions.answer(story.as_("officer"), question, proposal, "物业", now)

    assert overtaken(story.app, "deliberation.answer_late", answer) == 0


def test_opinions_are_not_called_late_on_what_was_just_withdrawn(story):
    proposal = story.deliberating()
    story.clock.forward(timedelta(days=30))

    def withdraw():
        with begin_write() as now:
            actions.withdraw(story.as_("resident01"), proposal, now)

    assert overtaken(story.app, "deliberation.opinion_overdue", withdraw) == 0


@pytest.mark.unhung
def test_appeals_close_with_a_notice_that_the_same_tick_made_longer(story):
    story.pass_days(10)  # the notice of the rules hangs nowhere either
    story.screened()
    story.clock.move_to(cycles.phases(story.cycle_id)["proposing"].ends_at)
    tick(story.app)
    db.session.rollback()
    notice = queries.first_notice(story.cycle_id, "D1")
    at_first = notice.ends_at
    db.session.rollback()
    story.clock.forward(timedelta(days=60))
    tick(story.app)
    db.session.rollback()
    (closed,) = done_work("proposal.close_appeals")
    assert closed.due_at == notice.ends_at > at_first


def test_a_session_whose_record_was_just_entered_is_not_adjourned_as_forgotten(inside, clock, founded):
    council = Council(inside, clock, founded)
    start = council.convene("三号楼的路灯").starts_at
    clock.move_to(start + timedelta(days=10))

    def enter():
        by, session, scan = council.moderator, council.session, prepare(BytesIO(picture()))
        proceedings = Proceedings(dict.fromkeys(council.hall.names, "in_person"), [])
        with begin_write() as now:
            file = attach_file(by, scan, session.ref, session.place_id, session.path, "记录", now)
            enter_record(by, session, start, start + timedelta(hours=1), proceedings, file.id, now)

    overtaken(inside, "session.forgotten", enter)
    assert council.session.state == "convened"


def leave_the_roll(founded, login: str, at: datetime) -> int:
    person = founded.actor(login, at).id
    with begin_write() as now:
        people.account(login).closed_at = now
        entry = people.entry_of(person)
        entry.removed_at, entry.removed_reason = now, "搬走"
    return person


def test_who_was_just_given_an_office_is_not_forgotten(inside, clock, founded):
    person = leave_the_roll(founded, "resident07", clock.now())
    clock.forward(timedelta(days=3 * 365 + 1))

    def appoint():
        with begin_write() as now:
            admin = founded.actor("admin", now)
            people_actions.give_role(admin, founded.place(), person, "worker", now.date(), None, now)

    overtaken(inside, "people.forget", appoint)
    assert people.secret(person, "name")


class Running:
    """A clock that is further each time it is read."""

    def __init__(self, clock: ManualClock) -> None:
        self.clock = clock

    def now(self) -> datetime:
        self.clock.forward(timedelta(milliseconds=1))
        return self.clock.now()


def test_work_is_done_though_others_act_without_a_gap(story):
    for who in ("resident01", "resident02", "resident03"):
        story.seconded(who=who)
    story.clock.forward(timedelta(days=30))
    job, officer, asked = job_of("proposal.screening_overdue"), story.as_("officer"), []

    def looks(at):
        asked.append(at)
        with begin_write() as now:
            journal.write_audit_entry(officer, "people.sign_in", None, now)
        return job.due(at)

    assert carry_out(story.app, replace(job, due=looks), list(job.due(story.now))) == 3
    assert not asked, "all that is due is read once, not for each thing"


def test_by_a_running_clock_one_tick_does_it_all_and_ends(story):
    story.seconded()
    draft = story.draft(who="resident02")
    leave_the_roll(story.founded, "resident07", story.now)
    story.clock.forward(timedelta(days=3 * 365 + 1))
    began = story.now
    story.app.extensions["clock"] = Running(story.clock)
    tick(story.app)
    assert story.now - began < timedelta(milliseconds=MOST_ROUNDS), "each round reads the clock"
    assert tick(story.app) == 0
    db.session.rollback()
    assert draft.state == "lapsed"
    assert done_work("proposal.screening_overdue")
    assert done_work("people.forget")
