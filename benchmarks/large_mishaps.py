"""What goes wrong, or is left lying, in a community ten times as large: for `large_acts.py`."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta

from acts import LockTimer
from large_plays import (
    BALLOTS,
    PROJECTS,
    PROPOSALS,
    cast,
    community,
    open_round_and_cast,
    skip_blind_indexing,
)
from sqlalchemy import select

from builders.oversight import SupervisionScenario
from builders.problem_reports import Neighbourhood, insert_request_copies
from micro_projects.community.people.models import RollEntry
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.oversight.models import Consent
from micro_projects.voting.results import actions as result_actions
from micro_projects.voting.rounds import queries
from micro_projects.web.transactions import begin_write
from support import boards
from support.lookups import find_result_notice
from support.voting import VotingScenario

# Troubles that one office lets lie until the same moment; residents who would supervise one project.
LATE = 1000
VOLUNTEERS = 200


def file_and_uphold_objection(
    story: VotingScenario, notice: Notice, against: Subject | None, outcome: str
) -> None:
    """Somebody objects to one thing of a notice, or to its procedure, and is right."""
    with begin_write() as now:
        objection = objection_actions.file_objection(
            story.actor("resident02"), notice, objection_actions.ObjectionInput(against, "没有按规定办"), now
        )
    by = next(
        officer
        for officer in map(story.actor, ("officer", "officer2", "district"))
        if officer.id == objection.handler_id
    )
    with begin_write() as now:
        decision_actions.acknowledge(by, objection, now)
    with begin_write() as now:
        decision_actions.decide(by, objection, outcome, "属实。", now)
    story.to(story.clock.now())


def newest(proposals: Sequence[Proposal], kind: str) -> Notice:
    """The notice of that kind about them."""
    found = log_queries.newest(proposals[0].id, kind)
    assert found is not None
    return found[0]


def play_upheld(watch: LockTimer) -> None:
    """An objection to the procedure is upheld: against the notice of all proposals, and that of an agenda's."""
    for outcome in ("fact", "substance", "procedure"):
        with community(watch, 0) as story, boards.auto_posting():
            with watch.away():
                story.open_cycle()
                proposals = [story.propose(f"项目{n}", 10_000) for n in range(PROPOSALS)]
                notice = story.disclose("D1", proposals)
            file_and_uphold_objection(story, notice, None, outcome)
        with community(watch, 0) as story, boards.auto_posting():
            with watch.away():
                story.open_cycle()
                proposals = story.advance({f"项目{n}": 10_000 for n in range(PROJECTS)})
            file_and_uphold_objection(story, newest(proposals, "D2"), None, outcome)


def play_result(watch: LockTimer) -> None:
    """A published result is corrected, then falls."""
    with community(watch) as story:
        open_round_and_cast(watch, story)
        story.close()
        round_ = story.adopt()
        file_and_uphold_objection(story, find_result_notice(round_.id), round_.ref, "fact")
        file_and_uphold_objection(story, find_result_notice(round_.id), None, "procedure")
        assert queries.by_id(round_.id).state == "void"


def play_tie(watch: LockTimer) -> None:
    """Two projects have the same votes and cost, and money is there for one; by equal shares."""
    with community(watch, BALLOTS) as story, boards.auto_posting():
        with watch.away():
            skip_blind_indexing()
            story.open_cycle(pool=500_000_00, rule="mes_add1+greedy")
            story.advance({"一": 300_000, "二": 300_000})
            story.freeze()
            story.to(story.round.opens_at)
            cast(story.round, alike=True)
        draw = queries.tie_lot(story.close().id)
        story.to(draw.number_due_at)
        for by in map(story.actor, ("moderator", "affairs")):
            with begin_write() as now:
                random_draws.enter_number(by, draw, "042", now)
        story.to(story.clock.now())
        assert story.round.state == "counted"


def play_few(watch: LockTimer) -> None:
    """Too few voted: the council resolves in their place."""
    with community(watch, BALLOTS) as story, boards.auto_posting():
        with watch.away():
            skip_blind_indexing()
            story.open_cycle(min_turnout=10_000)
            proposals = story.advance({f"项目{n}": 10_000 + 700 * n for n in range(PROJECTS)})
            story.freeze()
            story.to(story.round.opens_at)
            cast(story.round)
        story.close()
        story.close()  # it was extended once
        for proposal in proposals:
            with begin_write() as now:
                result_actions.resolve_one(story.actor("moderator"), proposal.id, True, now)
        story.to(story.clock.now())
        assert story.round.state == "adopted"


def play_volunteers(watch: LockTimer) -> None:
    """Many put themselves forward to supervise one project."""
    with community(watch, VOLUNTEERS) as story, boards.auto_posting():
        watched = SupervisionScenario(story.app, story.clock, story.founded)
        with watch.away():
            watched.begin().born()
            newest = select(RollEntry.person_id).order_by(RollEntry.id.desc()).limit(VOLUNTEERS)
            there = db.session.scalars(newest).all()
            project = watched.project.id
            with begin_write() as now:
                db.session.add_all(
                    Consent(project_id=project, person_id=person_id, at=now) for person_id in there
                )
        watched.pass_days(5)
        watched.numbered(watched.prepared())
        watched.pass_days(30)


def play_late(watch: LockTimer) -> None:
    """Many troubles are not answered in time, by one office after the other."""
    with community(watch, 0) as story:
        here = Neighbourhood(story.app, story.clock, story.founded)
        with watch.away():
            insert_request_copies(here.listed().trouble(), LATE - 1)
        for _ in range(3):
            story.to(story.clock.now() + timedelta(days=7))
