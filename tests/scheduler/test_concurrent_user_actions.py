"""The scheduler respects user actions made between finding a due job and running it."""

from __future__ import annotations

from dataclasses import replace
from datetime import datetime, timedelta
from io import BytesIO

import pytest

from builders.council import Council
from builders.pictures import picture
from builders.proposals import Story
from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import prepare
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council.paper_records.actions import enter_record
from micro_projects.deliberation.council.paper_records.rules import Proceedings
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.proposals.proposal import actions, queries
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.server.scheduler import MOST_ROUNDS, tick
from micro_projects.web.transactions import begin_write
from support.lookups import list_done_work
from support.scheduler_races import job_of, run_job_after_change, run_job_items

pytestmark = [
    pytest.mark.founded,
    pytest.mark.each_database,
    pytest.mark.integration,
]


@pytest.fixture
def story(inside, clock, founded) -> Story:
    return Story(inside, clock, founded).begin()


def test_a_draft_submitted_in_the_last_second_does_not_lapse(story):
    proposal = story.draft()
    with begin_write() as now:
        actions.show_similar(story.as_("resident01"), proposal, now)
    ends = cycle_queries.phases(story.cycle_id)["proposing"].ends_at + timedelta(days=30)
    story.clock.move_to(ends)

    def submit():
        with begin_write():  # it had its turn a second ago, and is written only now
            actions.submit(story.as_("resident01"), proposal, ends - timedelta(seconds=1), may_wait=True)

    run_job_after_change(story.app, "proposal.lapse_draft", submit)
    assert proposal.state == "pooled"


def test_only_pending_screening_is_marked_overdue(story):
    proposal = story.seconded()
    story.seconded(who="resident02")
    story.clock.forward(timedelta(days=30))

    def screen():
        with begin_write() as now:
            screening_actions.screen(story.as_("officer"), proposal, True, None, "形式要件齐备。", now)

    assert run_job_after_change(story.app, "proposal.screening_overdue", screen) == 1


def test_an_answered_question_is_not_disclosed_as_unanswered(story):
    proposal = story.deliberating()
    with begin_write() as now:
        question = question_actions.ask(story.as_("resident05"), proposal, "officer", "谁来管？", now)
    story.clock.move_to(question.answer_by)

    def answer():
        with begin_write() as now:
            question_actions.answer(story.as_("officer"), question, proposal, "物业", now)

    assert run_job_after_change(story.app, "deliberation.answer_late", answer) == 0


def test_just_withdrawn_proposal_gets_no_overdue_opinions(story):
    proposal = story.deliberating()
    story.clock.forward(timedelta(days=30))

    def withdraw():
        with begin_write() as now:
            actions.withdraw(story.as_("resident01"), proposal, now)

    assert run_job_after_change(story.app, "deliberation.opinion_overdue", withdraw) == 0


@pytest.mark.not_posted
def test_appeal_deadline_follows_notice_extended_in_same_tick(story):
    story.pass_days(10)  # the notice of the rules hangs nowhere either
    story.screened()
    story.clock.move_to(cycle_queries.phases(story.cycle_id)["proposing"].ends_at)
    tick(story.app)
    db.session.rollback()
    notice = queries.first_notice(story.cycle_id, "D1")
    at_first = notice.ends_at
    db.session.rollback()
    story.clock.forward(timedelta(days=60))
    tick(story.app)
    db.session.rollback()
    (closed,) = list_done_work("proposal.close_appeals")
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

    run_job_after_change(inside, "session.forgotten", enter)
    assert council.session.state == "convened"


def leave_the_roll(founded, login: str, at: datetime) -> int:
    person = founded.actor(login, at).id
    with begin_write() as now:
        people_queries.account(login).closed_at = now
        entry = people_queries.entry_of(person)
        entry.removed_at, entry.removed_reason = now, "搬走"
    return person


def test_newly_appointed_person_is_not_anonymized(inside, clock, founded):
    person = leave_the_roll(founded, "resident07", clock.now())
    clock.forward(timedelta(days=3 * 365 + 1))

    def appoint():
        with begin_write() as now:
            admin = founded.actor("admin", now)
            people_actions.give_role(admin, founded.place(), person, "worker", now.date(), None, now)

    run_job_after_change(inside, "people.forget", appoint)
    assert people_queries.secret(person, "name")


class AdvancingClock:
    """A clock that is further each time it is read."""

    def __init__(self, clock: ManualClock) -> None:
        self.clock = clock

    def now(self) -> datetime:
        self.clock.forward(timedelta(milliseconds=1))
        return self.clock.now()


def test_jobs_complete_despite_continuous_user_writes(story):
    for who in ("resident01", "resident02", "resident03"):
        story.seconded(who=who)
    story.clock.forward(timedelta(days=30))
    job, officer, asked = job_of("proposal.screening_overdue"), story.as_("officer"), []

    def looks(at):
        asked.append(at)
        with begin_write() as now:
            audit_trail.write_audit_entry(officer, "people.sign_in", None, now)
        return job.due(at)

    assert run_job_items(story.app, replace(job, due=looks), list(job.due(story.now))) == 3
    assert not asked, "all that is due is read once, not for each thing"


def test_tick_finishes_all_jobs_with_running_clock(story):
    story.seconded()
    draft = story.draft(who="resident02")
    leave_the_roll(story.founded, "resident07", story.now)
    story.clock.forward(timedelta(days=3 * 365 + 1))
    began = story.now
    story.app.extensions["clock"] = AdvancingClock(story.clock)
    tick(story.app)
    assert story.now - began < timedelta(milliseconds=MOST_ROUNDS), "each round reads the clock"
    assert tick(story.app) == 0
    db.session.rollback()
    assert draft.state == "lapsed"
    assert list_done_work("proposal.screening_overdue")
    assert list_done_work("people.forget")
