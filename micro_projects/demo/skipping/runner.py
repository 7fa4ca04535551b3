"""Do the waiting work and advance the clock, until the visitor has something new to do."""

from __future__ import annotations

import logging
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, closing, contextmanager
from datetime import datetime, time, timedelta

from micro_projects.community.people import queries as people_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import phases
from micro_projects.demo.phases import PHASES, Position
from micro_projects.demo.skipping import (
    bank_tasks,
    council_tasks,
    notice_tasks,
    project_tasks,
    proposal_tasks,
)
from micro_projects.demo.skipping.tasks import Community, Task
from micro_projects.demo.stage import Stage
from micro_projects.demo.visitor import Stuck
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.clock import midnight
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
"""The eight phases at which skips stop. A simplified proposal is discussed during its notice, and has no ballot."""
_STEPS = ("seconding", *PHASES)
"""What the waiting page can name."""
ROUTINE: Sequence[Planner] = (
    proposal_tasks.plan_support,
    proposal_tasks.plan_comments,
    proposal_tasks.plan_answers,
    proposal_tasks.plan_top_ups,
    proposal_tasks.plan_conditions,
    proposal_tasks.plan_ballots,
    council_tasks.plan_vote_checks,
    notice_tasks.plan_draws,
    notice_tasks.plan_objections,
    notice_tasks.plan_notices,
    project_tasks.plan_concerns,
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
    project_tasks.plan_papers,
    project_tasks.plan_payments,
    bank_tasks.plan_transfers,
    project_tasks.plan_acceptance,
    project_tasks.plan_building,
    project_tasks.plan_procurement,
    proposal_tasks.plan_approvals,  # last, so that the visitor can apply to supervise before anybody else
)
"""Work that is done only in the community that is skipped."""
_ELSEWHERE = (
    *ROUTINE,
    proposal_tasks.plan_screening,
    proposal_tasks.plan_opinions,
    council_tasks.plan_adoption,
)
"""What the other communities do, so that their proposals do not become overdue."""
ATTEMPTS = 3
"""A task can fail merely because the scheduler or a visitor acted at the same moment."""
LONGEST_SKIP = timedelta(days=240)
"""Longer than any window for proposals."""
FIRST_HOUR = 9
LAST_HOUR = 16
PAUSE = timedelta(hours=2)
_SHARED_WITHIN = timedelta(minutes=90)


def skip_phase(stage: Stage, person_id: int | None = None, proposal: str | None = None) -> None:
    """Advance the community of `stage` to its next stop. Raises `Stuck`, with the reason, if it cannot get there.

    `person_id` is the signed-in visitor, and `proposal` the code of the one to follow.
    """
    with _open_skip(stage, person_id, proposal) as skip:
        skip.run(PROGRESS, skip.has_arrived)


def skip_to_meeting(stage: Stage) -> None:
    """Advance until the council has opened a meeting that leads to a notice."""

    def is_open() -> bool:
        with stage.app.app_context():
            meeting = phases.find_latest_meeting(stage.cast)
            return meeting is not None and meeting.state == "open"

    with _open_skip(stage, None, None) as skip:
        skip.steps = []  # the meeting may belong to a batch that has yet to open
        skip.run((proposal_tasks.plan_new_business, *PROGRESS), is_open)


@contextmanager
def _open_skip(stage: Stage, person_id: int | None, proposal: str | None) -> Iterator[_Skip]:
    with ExitStack() as stack:
        with stage.app.app_context():
            others = [
                Stage(stage.app, stage.clock, stage.connect, stage.password, lambda line: None, cast)
                for cast in phases.list_casts()
                if cast != stage.cast
            ]
            for each in (stage, *others):
                each.sign_ins = stage.app.extensions.setdefault("demo_sign_ins", {})
            neighbours = [Community(stack.enter_context(closing(other)), person_id) for other in others]
            start = (
                phases.locate_proposal(proposal_queries.by_code(proposal), stage.clock.at)
                if proposal
                else phases.locate_community(stage.cast, stage.clock.at, person_id)
            )
            skip = _Skip(Community(stage, person_id), neighbours, person_id, start)
        yield skip


def _find_step(position: Position) -> str:
    return "seconding" if position.proposal and position.proposal.state == "submitted" else position.phase


class _Skip:
    """One skip: what it follows, and which tasks have failed."""

    def __init__(
        self, community: Community, neighbours: Sequence[Community], person_id: int | None, start: Position
    ) -> None:
        """Note where the skip starts. Needs an application context."""
        self.community = community
        self.neighbours = neighbours
        self.stage = community.stage
        self.start = start.phase
        self.batch_id = start.batch.id
        proposal = start.proposal
        self.proposal_id = proposal.id if proposal and proposal.author_id in community.visitor_ids else None
        actor = people_queries.actor(person_id, community.now) if person_id else None
        self.is_moderator = actor is not None and actor.holds(frozenset({"moderator"}), start.batch.path)
        self.steps = self._list_steps(start)
        self.failures: Counter[tuple[Planner, str]] = Counter()
        self.last_failure = ""

    def _list_steps(self, start: Position) -> list[str]:
        """Return the steps from the start to the expected stop."""
        is_simplified = start.proposal is not None and start.proposal.simplified
        stops = STOPS - {"talking"} if is_simplified else STOPS
        steps = [_find_step(start)]
        for step in _STEPS[_STEPS.index(steps[0]) + 1 :]:
            if not (is_simplified and step in ("council", "voting")):
                steps.append(step)
                if step in stops or (step == "council" and self.is_moderator):
                    break
        return steps

    def run(self, planners: Sequence[Planner], has_arrived: Callable[[], bool]) -> None:
        """Alternate work and time until the next stop."""
        stage = self.stage
        deadline = self.community.now + LONGEST_SKIP
        while stage.clock.at < deadline:
            with stage.app.app_context():
                stirring = [neighbour for neighbour in self.neighbours if neighbour.has_news()]
            for neighbour in stirring:
                self._run_tasks(neighbour, _ELSEWHERE)  # what it does is news at the next look
            self._follow()
            done = self._run_tasks(self.community, ROUTINE)
            if has_arrived():
                sign_due(stage.app)
                return
            done += self._run_tasks(self.community, planners)
            stage.go(self._find_next_time(is_busy=done > 0), at_most=LONGEST_SKIP)
        raise Stuck(self.last_failure)

    def _find_next_time(self, *, is_busy: bool) -> datetime:
        """Return the office hour at which to look for work again: soon after work, else when some is awaited."""
        now = self.community.now.astimezone(ZONE)
        next_week = midnight(now.date(), ZONE, 7)  # for what the scheduler starts
        awaited = [at for each in (self.community, *self.neighbours) for at in each.awaited if at > now]
        at = now + PAUSE if is_busy else min([next_week, *awaited]).astimezone(ZONE)
        # Each look is dear, so times that lie close together share one.
        at = max([at, *(later for later in awaited if later <= at + _SHARED_WITHIN)]).astimezone(ZONE)
        day = at.date() + timedelta(days=at.hour > LAST_HOUR + 1)
        return max(at, datetime.combine(day, time(FIRST_HOUR), ZONE))

    def _follow(self) -> None:
        """Show the current step, and narrow the work to the followed proposal's present batch and procedure."""
        with self.stage.app.app_context():
            position = self._locate()
            proposal = position.proposal
            if (step := _find_step(position)) in self.steps:
                self.stage.show_steps(self.steps, step)
            is_own = proposal is not None and proposal.id == self.proposal_id
            focus = (proposal.cycle_id, proposal.simplified) if proposal and is_own else None
            ends_at = None
            if proposal and is_own and position.phase in ("in_use", "evaluating"):
                pack = position.batch.pack
                if since := project_queries.project(proposal.code).in_use_on:
                    opens_at = midnight(since, ZONE, pack.evaluate_after_days)
                    self.community.wait_for(opens_at)
                    ends_at = opens_at - timedelta(days=pack.convene_days + 2)
            for each in (self.community, *self.neighbours):
                each.focus = focus
                each.ends_at = ends_at
                each.wait_for(ends_at)

    def _locate(self) -> Position:
        """Return the present position of the followed proposal or batch."""
        if self.proposal_id is not None:
            return phases.locate_proposal(proposal_queries.by_id(self.proposal_id), self.community.now)
        return phases.locate_batch(cycle_queries.by_id(self.batch_id), self.community.now)

    def has_arrived(self) -> bool:
        """Return whether to stop. A moderator also stops at the session, and a supervisor on the building site."""
        with self.stage.app.app_context():
            position = self._locate()
            phase = position.phase
            if phase == "talking" and position.proposal and position.proposal.simplified:
                return False
            if PHASES.index(phase) <= PHASES.index(self.start):
                return phase == "ended"
            if phase == "building":
                return any(map(oversight_queries.supervised_by, self.community.visitor_ids))
            return phase in STOPS or (phase == "council" and self.is_moderator)

    def _run_tasks(self, community: Community, planners: Sequence[Planner]) -> int:
        """Run the tasks that are waiting, and return how many may lead to further work at once."""
        count = 0
        for planner in planners:
            with self.stage.app.app_context():
                tasks = list(planner(community))
            for task in tasks:
                if self.failures[planner, task.code] < ATTEMPTS:
                    self._run_task(planner, task)
                    count += planner not in (notice_tasks.plan_notices, project_tasks.plan_ratings)
        return count

    def _run_task(self, planner: Planner, task: Task) -> None:
        """Run a task. One that keeps failing is dropped, and ends the skip only if the followed proposal needs it."""
        try:
            task.run()
        except Stuck as error:
            log.warning("a simulated step on %s failed: %s", task.code, error)
            self.stage.sign_ins.clear()  # the visitor may have ended a session
            self.failures[planner, task.code] += 1
            if planner not in ROUTINE:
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
                return is_undecided and planner not in (
                    project_tasks.plan_findings,
                    bank_tasks.plan_transfers,
                )
            if position.phase == "proposing":  # the first notice waits for every screening
                return proposal.cycle_id == position.batch.id
            return proposal is position.proposal
