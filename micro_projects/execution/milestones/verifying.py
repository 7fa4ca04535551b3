"""The worker's turn (X5). While a milestone's price is being varied it is not verified, and its time does not run."""

from __future__ import annotations

from datetime import datetime, timedelta

from micro_projects.community.letters import actions as inbox
from micro_projects.community.people import queries as people
from micro_projects.community.places import queries as places
from micro_projects.execution.project import queries, waiting
from micro_projects.execution.project.actions import pack_of
from micro_projects.execution.project.letters import INSPECTED, url
from micro_projects.execution.project.models import Milestone, Project, Termination, Variation
from micro_projects.web.sentence import say
from micro_projects.web.show import ZONE


def holds(variation: Variation | None, milestone_id: int, ending: Termination | None) -> bool:
    """Whether the open variation holds a milestone; not once the project is to end, which pays verified work only."""
    varied = variation is not None and variation.milestone_id == milestone_id and bool(variation.amount)
    return varied and not (ending and ending.carried and ending.contract_id is None)


def is_held(project: Project, milestone_id: int) -> bool:
    """The same, read now."""
    variation = queries.open_variation(project.id)
    return variation is not None and holds(variation, milestone_id, queries.termination(project.id))


def begin(project: Project, milestone: Milestone, now: datetime) -> None:
    """It was inspected."""
    due = None if is_held(project, milestone.id) else _ask(project, milestone, now)
    waiting.begin(project, "verify", "worker", now, due=due, ref_id=milestone.id, title=milestone.title)


def hold(project: Project, milestone_id: int) -> bool:
    """Take the limit from a verification that is held; whether it is."""
    held = is_held(project, milestone_id)
    if held:
        waiting.limit(project, "verify", milestone_id, None)
    return held


def go_on(project: Project, variation: Variation, milestone: Milestone | None, now: datetime) -> None:
    """The variation is over: the worker has the whole time, and the milestone is due as much later as it was held."""
    if milestone is None or milestone.state != "inspected" or not variation.amount:
        return
    since = max(variation.proposed_at, milestone.inspected_at or now)
    if days := (now.astimezone(ZONE).date() - since.astimezone(ZONE).date()).days:
        milestone.planned_on = milestone.planned_on or milestone.due_on
        milestone.due_on += timedelta(days=days)
    waiting.limit(project, "verify", milestone.id, _ask(project, milestone, now))


def _ask(project: Project, milestone: Milestone, now: datetime) -> datetime:
    """Tell the workers until when."""
    due = places.due_after(now, pack_of(project).verify_days)
    workers = [h.person_id for h in people.holders(project.path, now, ("worker",))]
    inbox.send(
        workers, say(INSPECTED, title=project.title, milestone=milestone.title, at=due), url(project), now
    )
    return due
