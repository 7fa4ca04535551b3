"""Take the twenty scenarios from opening the cycle to approval, with one vote for all.

Preparation calls actions directly; sessions, ballots and decisions go through the pages.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from datetime import datetime, time, timedelta
from typing import TYPE_CHECKING

from builders import conditions
from builders.proposals import TEXT, Story
from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import meeting, resolving
from micro_projects.demo.batches import store_plan_without
from micro_projects.demo.checking import confirm_voters
from micro_projects.demo.founding import COMMUNITY, again
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.grounds import LEGAL_GROUNDS
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.screening import actions as screening_actions
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write
from support.project_scenarios import Scenario, SimulatedProject, SimulatedProjects

if TYPE_CHECKING:
    from micro_projects.demo.stage import Stage

PHASES = {
    "proposing_from": 20,
    "proposing_to": 21,
    "deliberating_from": 30,
    "voting_from": 44,
    "executing_from": 56,
}
RULESET = {
    "procedure": "standard",
    "pool": "800000",
    "carry_over": "20",
    "seconders": "1",
    "days_d1": "1",
    "days_d2": "1",
    "days_d3": "1",
    "ballot_choices": "20",
    "round_days": "3",
}
VOTERS = 16
"""The minimum turnout."""


def simulate_to_approval(stage: Stage, lives: Sequence[Scenario]) -> SimulatedProjects:
    """Simulate the cycle up to the approval or refusal of every scenario, and return the projects."""
    _open_cycle(stage)
    cast = _submit_proposals(stage, lives)
    _advance_to_state(stage, cast, "deliberating")
    _apply_to_proposals(stage, cast, _price)
    meeting.hold(stage, COMMUNITY, lambda text: (15, 0, 1))
    _advance_to_state(stage, cast, "advanced")
    _apply_to_proposals(stage, cast, _meet_conditions)
    _vote(stage, f"{COMMUNITY}-2026-R1", [project.code for project in cast])
    meeting.hold(stage, COMMUNITY, lambda text: (15, 0, 1))
    stage.until(lambda: all(_is_released(stage, project) for project in cast), 20, "D3 lets go")
    for number, project in enumerate(cast, 1):
        refused = project.life.has("refused")
        resolving.approve(
            stage,
            project.code,
            number,
            ground=next(iter(LEGAL_GROUNDS)) if refused else "",
            reason="所在地块已列入市政改造，另行安排。" if refused else "",
        )
    return cast


def _open_cycle(stage: Stage) -> None:
    """Plan and open the cycle (C1) and advance to its proposal period."""
    begins = [_day(stage.clock.at, days) for days in PHASES.values()]
    dates = {name: f"{day:%Y-%m-%d}" for name, day in zip(PHASES, begins, strict=True)}
    moderator = stage.by("moderator")
    page = moderator.submit(
        f"/c/{COMMUNITY}/cycles/new", year="2026", channels=["web"], preview="1", **RULESET, **dates
    )
    moderator.send(page, confirm="1")
    store_plan_without(stage, COMMUNITY, ("supervisor_panel", "evaluation_by_roll", "by_kind"))
    meeting.hold(stage, COMMUNITY, lambda text: (14, 1, 1))
    stage.by("officer").submit(f"/c/{COMMUNITY}/2026/open")
    stage.go(begins[0])


def _day(begun: datetime, days: int) -> datetime:
    """Return 10:00 local time, `days` days after `begun`."""
    return datetime.combine((begun + timedelta(days=days)).astimezone(ZONE).date(), time(10), ZONE)


def _submit_proposals(stage: Stage, scenarios: Sequence[Scenario]) -> SimulatedProjects:
    """Submit, second and screen one proposal per scenario, and return them."""
    cast = []
    with stage.app.app_context():
        story = _story(stage)
        for n, scenario in enumerate(scenarios, 1):
            text = replace(TEXT, title=scenario.title, kind=scenario.kind, estimate=Money.yuan(scenario.cost))
            proposal = story.seconded(text, f"resident{n:02d}", by=n + 1)
            with begin_write() as now:
                screening_actions.screen(story.as_("officer"), proposal, True, None, "形式要件齐备。", now)
            cast.append(SimulatedProject(scenario, proposal.code))
        db.session.remove()
    return cast


def _story(stage: Stage) -> Story:
    """Return a proposal test `Story` for the stage's 2026 cycle."""
    return Story(stage.app, stage.clock, again(), cycle_queries.cycle(COMMUNITY, 2026).id)


def _apply_to_proposals(
    stage: Stage, cast: SimulatedProjects, action: Callable[[Actor, Proposal, datetime], None]
) -> None:
    """Call `action` as the officer on each proposal, one transaction each."""
    with stage.app.app_context():
        officer = _story(stage).as_("officer")
        for project in cast:
            with begin_write() as now:
                action(officer, proposal_queries.by_code(project.code), now)
        db.session.remove()


def _price(officer: Actor, proposal: Proposal, now: datetime) -> None:
    """Record the expert opinions on a proposal, priced at its estimate."""
    conditions.give_opinions(officer, proposal, proposal.estimate, now)


def _meet_conditions(officer: Actor, proposal: Proposal, now: datetime) -> None:
    """Record all ballot conditions of a proposal."""
    conditions.meet(officer, proposal, now)


def _advance_to_state(stage: Stage, cast: SimulatedProjects, state: str) -> None:
    """Advance until all proposals are in `state`."""

    def is_reached() -> bool:
        """Return whether all proposals have reached the state."""
        with stage.app.app_context():
            return all(proposal_queries.by_code(project.code).state == state for project in cast)

    stage.until(is_reached, 40, state)


def _is_released(stage: Stage, project: SimulatedProject) -> bool:
    """Return whether the result notice (D3) has released the proposal."""
    with stage.app.app_context():
        found = log_queries.newest(proposal_queries.by_code(project.code).id, "D3")
        return found is not None and found[1].released_at is not None


def _vote(stage: Stage, code: str, chosen: list[str]) -> None:
    """Have `VOTERS` residents vote for all `chosen` proposals and wait for the count (P11)."""
    stage.until(lambda: resolving.state_of(stage, code) == "open", 40, f"round {code} opens")
    for login in resolving.VOTERS[:VOTERS]:
        resolving.cast(stage, code, login, chosen)
    stage.go(resolving.closing(stage, code) + timedelta(minutes=1))
    stage.until(lambda: resolving.state_of(stage, code) == "counted", 6, f"round {code} is counted")
    confirm_voters(stage.app, code)
