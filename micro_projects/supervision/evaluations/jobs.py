"""Scheduled jobs that prepare, open, remind and close evaluations."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from micro_projects.community.audit_trail.time_placeholders import NOW, any_of
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.log.queries import last_entry_position
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.evaluation_actions import ASKED_OF
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.jobs import Due, Job, require_due
from micro_projects.supervision.evaluations import actions, due_queries, queries, rules
from micro_projects.supervision.evaluations.models import EvaluationDraw


def draws(now: datetime) -> Iterator[Due]:
    for project_id, number, asks_at in due_queries.to_draw(now):
        lead = rules.LEAD if actions.needs_public_draw(project_queries.by_id(project_id)) else timedelta()
        yield Due(f"{project_id}:{number}:{asks_at.isoformat()}", asks_at - lead)


def _snapshot_population(due: Due) -> actions.PopulationSnapshot:
    """Snapshot the due project's eligible residents before the write lock is taken."""
    return actions.snapshot_population(project_queries.by_id(int(due.key.partition(":")[0])))


def prepare_draw(due: Due, now: datetime, ahead: actions.PopulationSnapshot | None = None) -> None:
    """Freeze the population and prepare the due evaluation's draw or, if it needs none, open it."""
    project_id, number, asks_at = due.key.split(":", 2)
    project = project_queries.by_id(int(project_id))
    require_due(project.state in (due_queries.ACCEPTED if number == "1" else due_queries.OVER))
    if not actions.needs_public_draw(project):
        require_due(project.state in ASKED_OF)
        actions.begin_without_draw(CLOCK_ACTOR, project, int(number), now)
        return
    actions.prepare_draw(CLOCK_ACTOR, project, int(number), datetime.fromisoformat(asks_at), now, ahead)


def without_number(now: datetime) -> Iterator[Due]:
    for draw in due_queries.without_number(now):
        yield Due(f"{draw.project_id}:{draw.number}", draw.asks_at)


def await_number(due: Due, now: datetime) -> None:
    project, draw = _load_project_and_draw(due)
    random_draw = db.session.get_one(RandomDraw, draw.lot_id)
    require_due(random_draw.drawn_at is None and random_draw.second_entered_by is None)
    actions.await_number(CLOCK_ACTOR, project, draw, now)


def openings(now: datetime) -> Iterator[Due]:
    for draw, since in due_queries.to_begin(now):
        yield Due(f"{draw.project_id}:{draw.number}", since)


def begin(due: Due, now: datetime) -> None:
    actions.begin(CLOCK_ACTOR, *_load_project_and_draw(due), now)


def _load_project_and_draw(due: Due) -> tuple[Project, EvaluationDraw]:
    project_id, number = (int(part) for part in due.key.split(":"))
    project = project_queries.by_id(project_id)
    require_due(project.state in ASKED_OF)
    return project, db.session.get_one(EvaluationDraw, (project_id, number))


def reminders(now: datetime) -> Iterator[Due]:
    for evaluation in due_queries.to_remind(now):
        yield Due(str(evaluation.id), evaluation.opens_at + timedelta(days=rules.REMIND_AFTER))


def remind(due: Due, now: datetime) -> None:
    actions.remind(CLOCK_ACTOR, *_load_project_and_evaluation(due), now)


def closings(now: datetime) -> Iterator[Due]:
    for evaluation in due_queries.to_close(now):
        is_waiting = db.session.execute(queries.select_unconfirmed([evaluation.id]).limit(1)).first()
        if not is_waiting or due_queries.compute_confirming_deadline(evaluation.closes_at) <= now:
            yield Due(str(evaluation.id), evaluation.closes_at)


def close(due: Due, now: datetime) -> None:
    actions.close(CLOCK_ACTOR, *_load_project_and_evaluation(due), now)


def _load_project_and_evaluation(due: Due) -> tuple[Project, Evaluation]:
    evaluation = db.session.get_one(Evaluation, int(due.key))
    return project_queries.by_id(evaluation.project_id), evaluation


JOBS = (
    Job(
        "evaluation.draw",
        draws,
        prepare_draw,
        ahead=_snapshot_population,
        among=Project.in_use_on.is_not(None),
        turns_on=last_entry_position,
    ),
    Job(
        "evaluation.await_number",
        without_number,
        await_number,
        among=RandomDraw.drawn_at.is_(None) & (RandomDraw.number_due_at <= NOW),
    ),
    Job(
        "evaluation.begin", openings, begin, among=EvaluationDraw.asks_at <= NOW, turns_on=last_entry_position
    ),
    Job("evaluation.remind", reminders, remind, among=any_of(due_queries.select_to_remind(NOW))),
    Job(
        "evaluation.close",
        closings,
        close,
        among=Evaluation.closed_at.is_(None) & (Evaluation.closes_at <= NOW),
    ),
)
