"""Do the waiting work and advance the clock, until the visitor has something new to do."""

from __future__ import annotations

import logging
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing
from datetime import timedelta

from micro_projects.community.people import queries as people_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import phases
from micro_projects.demo.phases import PHASES, Position
from micro_projects.demo.skipping import council_tasks, notice_tasks, project_tasks, proposal_tasks
from micro_projects.demo.skipping.tasks import Community, Task
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Stuck
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.web.formatting import ZONE

log = logging.getLogger(__name__)
Planner = Callable[[Community], Iterator[Task]]

STOPS = frozenset(
    (
        "proposals_notice",
        "talking",
        "council_notice",
        "voting",
        "result_notice",
        "decided",
        "evaluating",
        "ended",
    )
)
"""The eight phases at which every skip stops."""
ROUTINE: Sequence[Planner] = (
    proposal_tasks.plan_support,
    proposal_tasks.plan_answers,
    proposal_tasks.plan_top_ups,
    proposal_tasks.plan_conditions,
    proposal_tasks.plan_ballots,
    notice_tasks.plan_draws,
    notice_tasks.plan_objections,
    notice_tasks.plan_notices,
    project_tasks.plan_ratings,
)
"""Work that cannot be made up later. All communities share the clock, so it is done in all of them."""
PROGRESS: Sequence[Planner] = (
    council_tasks.plan_sessions,
    proposal_tasks.plan_batches,
    proposal_tasks.plan_screening,
    proposal_tasks.plan_prior_reviews,
    proposal_tasks.plan_opinions,
    council_tasks.plan_summaries,
    council_tasks.plan_convening,
    project_tasks.plan_descriptions,
    project_tasks.plan_supervisors,
    project_tasks.plan_findings,
    project_tasks.plan_payments,
    project_tasks.plan_acceptance,
    project_tasks.plan_building,
    project_tasks.plan_procurement,
    proposal_tasks.plan_approvals,  # last, so that the visitor can apply to supervise before anybody else
)
"""Work that is done only in the community that is skipped."""
ATTEMPTS = 3
"""A task can fail merely because the scheduler or a visitor acted at the same moment."""
LONGEST_SKIP = timedelta(days=240)
"""Longer than any window for proposals."""
FIRST_HOUR = 9
LAST_HOUR = 16
PAUSE = timedelta(hours=2)


def skip_phase(stage: Stage, person_id: int | None = None) -> None:
    """Advance the community of `stage` to its next stop. Raises `Stuck`, with the reason, if it cannot get there.

    `person_id` is the signed-in visitor.
    """
    with ExitStack() as stack:
        with stage.app.app_context():
            others = [
                Stage(stage.app, stage.clock, stage.connect, stage.password, lambda line: None, cast)
                for cast in phases.list_casts()
                if cast != stage.cast
            ]
            neighbours = [Community(stack.enter_context(closing(other)), person_id) for other in others]
            skip = _Skip(Community(stage, person_id), neighbours, person_id)
        skip.run()


class _Skip:
    """One skip: what it follows, and which tasks have failed."""

    def __init__(self, community: Community, neighbours: Sequence[Community], person_id: int | None) -> None:
        """Note where the skip starts. Needs an application context."""
        self.community = community
        self.neighbours = neighbours
        self.stage = community.stage
        start = phases.locate_community(self.stage.cast, community.now, person_id)
        self.start = start.phase
        self.batch_id = start.batch.id
        proposal = start.proposal
        self.proposal_id = proposal.id if proposal and proposal.author_id in community.visitor_ids else None
        actor = people_queries.actor(person_id, community.now) if person_id else None
        self.is_moderator = actor is not None and actor.holds(frozenset({"moderator"}), start.batch.path)
        self.failures: Counter[tuple[Planner, str]] = Counter()
        self.last_failure = ""

    def run(self) -> None:
        """Alternate work and time until the next stop."""
        stage = self.stage
        deadline = self.community.now + LONGEST_SKIP
        while stage.clock.at < deadline:
            for neighbour in self.neighbours:
                self._run_tasks(neighbour, ROUTINE)
            done = self._run_tasks(self.community, ROUTINE)
            if self._has_arrived():
                stage.go(stage.clock.at)  # sign the last entries
                return
            done += self._run_tasks(self.community, PROGRESS)
            if done and stage.clock.at.astimezone(ZONE).hour < LAST_HOUR:
                stage.go(stage.clock.at + PAUSE)
            else:
                stage.to_hour(FIRST_HOUR)
        raise Stuck(self.last_failure)

    def _locate(self) -> Position:
        """Return the present position of the followed proposal or batch."""
        if self.proposal_id is not None:
            return phases.locate_proposal(proposal_queries.by_id(self.proposal_id), self.community.now)
        return phases.locate_batch(cycle_queries.by_id(self.batch_id), self.community.now)

    def _has_arrived(self) -> bool:
        """Return whether to stop. A moderator also stops at the session, and a supervisor on the building site."""
        with self.stage.app.app_context():
            phase = self._locate().phase
            if PHASES.index(phase) <= PHASES.index(self.start):
                return phase == "ended"
            if phase == "building":
                return any(map(oversight_queries.supervised_by, self.community.visitor_ids))
            return phase in STOPS or (phase == "council" and self.is_moderator)

    def _run_tasks(self, community: Community, planners: Sequence[Planner]) -> int:
        """Run the tasks that are waiting, and return how many there were."""
        count = 0
        for planner in planners:
            with self.stage.app.app_context():
                tasks = list(planner(community))
            for task in tasks:
                if self.failures[planner, task.code] < ATTEMPTS:
                    self._run_task(planner, task)
                    count += 1
        return count

    def _run_task(self, planner: Planner, task: Task) -> None:
        """Run a task. One that keeps failing is dropped, and ends the skip only if the followed proposal needs it."""
        try:
            task.run()
        except Stuck as error:
            log.warning("a simulated step on %s failed: %s", task.code, error)
            self.failures[planner, task.code] += 1
            if planner in PROGRESS:
                self.last_failure = str(error)
                if self.failures[planner, task.code] == ATTEMPTS and self._is_needed(planner, task):
                    raise

    def _is_needed(self, planner: Planner, task: Task) -> bool:
        """Return whether the skip cannot go on without a task."""
        with self.stage.app.app_context():
            position = self._locate()
            proposal = proposal_queries.find(task.code)
            if proposal is None:  # a session or a batch, which delivery does not wait for
                is_undecided = PHASES.index(position.phase) < PHASES.index("decided")
                return is_undecided and planner is not project_tasks.plan_findings
            if position.phase == "proposing":  # the first notice waits for every screening
                return proposal.cycle_id == position.batch.id
            return proposal is position.proposal
