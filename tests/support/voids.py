"""Test helpers for voiding rounds, by council motion or upheld objection."""

from __future__ import annotations

from datetime import timedelta

from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import actions as objection_actions
from micro_projects.disclosure.objections import decision_actions as objection_decision_actions
from micro_projects.disclosure.objections.models import Objection
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.screening import decision_actions
from micro_projects.voting import hooks
from micro_projects.voting.results import actions as result_actions
from micro_projects.web.transactions import begin_write
from support.lookups import find_result_notice
from support.voting import VotingScenario


def void(story: VotingScenario, ground: str = "channel") -> None:
    """Void the story's round through a carried council motion."""
    with begin_write() as now:
        result_actions.ask_void(story.actor("council01"), story.round, ground, "有问题。", now)
        hooks.void_decided(story.round.id, "carry", story.actor("moderator"), now)


def adopted(story: VotingScenario, ballots: list[list[str]]) -> Notice:
    """Cast `ballots` in the newest round, count and adopt it, and return its result notice (D3)."""
    story.to(max(story.round.opens_at, story.clock.now()))
    story.cast_many(ballots)
    story.close()
    notice = find_result_notice(story.adopt().id)
    assert notice is not None
    return notice


def object_to(story: VotingScenario, notice: Notice, code: str = "", who: str = "resident02") -> Objection:
    """File and return an objection against the proposal `code`, or against the procedure if it is empty."""
    content = objection_actions.ObjectionInput(
        proposal_queries.by_code(code).ref if code else None, "不合规定"
    )
    with begin_write() as now:
        return objection_actions.file_objection(story.actor(who), notice, content, now)


def _handler(story: VotingScenario, objection: Objection) -> Actor:
    """Return the actor assigned to handle an objection."""
    officers = map(story.actor, ("officer", "officer2", "district"))
    return next(officer for officer in officers if officer.id == objection.handler_id)


def acknowledge_at_deadline(story: VotingScenario, made: Objection) -> None:
    """Acknowledge an objection in its last hour, so that it stays open as long as possible."""
    assert made.due_at is not None
    story.to(made.due_at - timedelta(hours=1))
    with begin_write() as now:
        objection_decision_actions.acknowledge(_handler(story, made), made, now)


def uphold(story: VotingScenario, made: Objection, outcome: str = "procedure") -> None:
    """Uphold an objection, acknowledging it first if needed, without running the scheduler."""
    by = _handler(story, made)
    with begin_write() as now:
        if made.state == "received":
            objection_decision_actions.acknowledge(by, made, now)
        objection_decision_actions.decide(by, made, outcome, "属实。", now)


def approve(story: VotingScenario, code: str) -> None:
    """Approve the selected proposal `code` as the officer and run the scheduler."""
    with begin_write() as now:
        ruling = decision_actions.Ruling(True, "街办〔2026〕1号", None, "同意")
        decision_actions.decide(story.actor("officer"), proposal_queries.by_code(code), ruling, now)
    story.to(story.clock.now())
