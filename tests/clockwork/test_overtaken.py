"""What somebody did between the clock's look and its act is not lapsed, called late, adjourned or erased."""

from __future__ import annotations

from dataclasses import replace
from datetime import timedelta

import pytest

from makers.council import Council
from makers.proposals import Story
from micro_projects.clockwork import TRIES, done_work, tick
from micro_projects.community.journal import actions as journal
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people
from micro_projects.cycles import queries as cycles
from micro_projects.deliberation.council.sessions import actions as session_actions
from micro_projects.deliberation.discussion.questions import actions as question_actions
from micro_projects.proposals.proposal import actions
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.web.acting import act
from support.overtaken import carry_out, job_of, overtaken

pytestmark = [pytest.mark.founded, pytest.mark.each_database]


@pytest.fixture
def story(inside, clock, founded) -> Story:
    return Story(inside, clock, founded).begin()


def test_a_draft_submitted_in_the_last_second_does_not_lapse(story):
    proposal = story.draft()
    with act() as now:
        actions.show_similar(story.as_("resident01"), proposal, now)
    ends = cycles.phases(story.cycle_id)["proposing"].ends_at
    story.clock.move_to(ends)

    def submit():
        with act():  # it had its turn a second ago, and is written only now
            actions.submit(story.as_("resident01"), proposal, ends - timedelta(seconds=1))

    overtaken(story.app, "proposal.lapse_draft", submit)
    assert proposal.state == "submitted"


def test_of_two_screenings_only_the_one_still_owed_is_called_late(story):
    proposal = story.seconded()
    story.seconded(who="resident02")
    story.clock.forward(timedelta(days=30))

    def screen():
        with act() as now:
            screening_actions.screen(story.as_("officer"), proposal, True, None, "形式要件齐备。", now)

    assert overtaken(story.app, "proposal.screening_overdue", screen) == 1


def test_an_answered_question_is_not_disclosed_as_unanswered(story):
    proposal = story.deliberating()
    with act() as now:
        question = question_actions.ask(story.as_("resident05"), proposal, "officer", "谁来管？", now)
    story.clock.move_to(question.answer_by)

    def answer():
        with act() as now:
            question_actions.answer(story.as_("officer"), question, proposal, "物业", now)

    assert overtaken(story.app, "deliberation.answer_late", answer) == 0


def test_a_session_that_was_just_opened_is_not_adjourned_as_forgotten(inside, clock, founded):
    council = Council(inside, clock, founded)
    council.convene("三号楼的路灯")
    council.begin()
    council.come(*range(1, 17))
    clock.forward(timedelta(days=1))

    def open_():
        with act() as now:
            session_actions.open_session(council.moderator, council.session, now)

    overtaken(inside, "session.forgotten", open_)
    assert council.session.state == "open"


def test_who_was_just_given_an_office_is_not_forgotten(inside, clock, founded):
    person = founded.actor("resident07", clock.now()).id
    with act() as now:
        people.account("resident07").closed_at = now
        entry = people.entry_of(person)
        entry.removed_at, entry.removed_reason = now, "搬走"
    clock.forward(timedelta(days=3 * 365))

    def appoint():
        with act() as now:
            admin = founded.actor("admin", now)
            people_actions.give_role(admin, founded.place(), person, "worker", now.date(), None, now)

    overtaken(inside, "people.forget", appoint)
    assert people.secret(person, "name")


def test_one_question_serves_all_of_a_kind(story):
    for who in ("resident01", "resident02", "resident03"):
        story.draft(who=who)
    story.clock.move_to(cycles.phases(story.cycle_id)["proposing"].ends_at)
    job, asked = job_of("proposal.lapse_draft"), []
    counted = replace(job, due=lambda at: asked.append(at) or job.due(at))
    assert carry_out(story.app, counted, list(job.due(story.now))) == 3
    assert len(asked) == 1


def test_among_acts_without_a_gap_it_is_left_for_the_next_tick(story):
    proposal = story.seconded()
    story.clock.forward(timedelta(days=30))
    job, asked = job_of("proposal.screening_overdue"), []

    def looks(at):
        asked.append(at)
        with act() as now:
            journal.write(story.as_("officer"), "proposal.show_similar", proposal.ref, now)
        return job.due(at)

    assert carry_out(story.app, replace(job, due=looks), list(job.due(story.now))) == 0
    assert len(asked) == TRIES
    tick(story.app)
    assert len(done_work(job.name)) == 1
