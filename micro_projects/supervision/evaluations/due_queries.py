"""Queries for the evaluation work that is due for the scheduler."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime, time, timedelta

from sqlalchemy import ColumnElement, Executable, Select, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.execution.project.evaluation_actions import ASKED_OF
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.supervision.evaluations import rules
from micro_projects.supervision.evaluations.models import EvaluationDraw
from micro_projects.web.formatting import ZONE

ACCEPTED = ("accepted", "settling", "settled")
OVER = ("closed", "closed_with_reservations")


def to_draw(now: datetime) -> Sequence[tuple[int, int, datetime]]:
    """Return (project id, evaluation number, opening time) for evaluations whose population is due to be frozen."""
    candidates = []
    for project_id, second, in_use_on, pack_json, simplified, state in db.session.execute(*_select_to_draw()):
        number = 2 if second else 1
        asks_at = compute_opening_time(in_use_on, pack_json, number)
        ruleset = Ruleset.thawed(pack_json.encode())
        if rules.needs_public_draw(
            simplified=simplified,
            streamlined=ruleset.streamlined,
            small_council=ruleset.small_council,
            for_all=ruleset.evaluation_for_all,
        ):
            is_due = asks_at - rules.LEAD <= now
        else:
            is_due = asks_at <= now and state in ASKED_OF
        if is_due:
            candidates.append((project_id, number, asks_at))
    return candidates


@built_once
def _select_to_draw() -> Executable:
    """Build the query for projects in use whose next residents' evaluation has not been prepared.

    Selects project id, whether it is the second evaluation, first day of use, cycle rules, procedure and state.
    """
    is_second = Project.state.in_(OVER)
    return (
        select(Project.id, is_second, Project.in_use_on, Cycle.pack_json, Project.simplified, Project.state)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(
            Project.in_use_on.is_not(None),
            (Project.state.in_(ACCEPTED) & ~_is_prepared(1)) | (is_second & ~_is_prepared(2)),
        )
        .order_by(Project.id)
    )


def compute_opening_time(in_use_on: date | None, pack_json: str, number: int) -> datetime:
    """Return when evaluation `number` opens.

    It opens at 09:00 local time, the cycle's number of days after the project came into use.
    """
    assert in_use_on is not None
    ruleset = Ruleset.thawed(pack_json.encode())
    days = ruleset.evaluate_after_days if number == 1 else ruleset.evaluate_again_days
    return datetime.combine(in_use_on + timedelta(days=days), time(9), ZONE)


def compute_min_answers(ruleset: Ruleset, invited: int) -> int:
    """Return the answers that a verdict needs under a batch's rules. Inviting more than a sample does not raise it."""
    if ruleset.evaluation_by_roll:
        return rules.scale_min_answers(ruleset.evaluation_least, invited, ruleset.evaluation_asked)
    return ruleset.evaluation_least


def _is_prepared(number: int) -> ColumnElement[bool]:
    """Match an evaluation that has a draw, or already exists from before draws were used."""
    draw = EvaluationDraw
    evaluation = Evaluation
    drawn = select(draw.lot_id).where(draw.project_id == Project.id, draw.number == number)
    started = select(evaluation.id).where(evaluation.project_id == Project.id, evaluation.number == number)
    return or_(drawn.correlate(Project).exists(), started.correlate(Project).exists())


def _has_begun() -> ColumnElement[bool]:
    query = select(Evaluation.id).where(
        Evaluation.project_id == EvaluationDraw.project_id, Evaluation.number == EvaluationDraw.number
    )
    return query.correlate(EvaluationDraw).exists()


def to_begin(now: datetime) -> Sequence[tuple[EvaluationDraw, datetime]]:
    """Return (draw, due time) for evaluations whose opening time has come and whose draw is complete."""
    candidates = [  # an upheld objection may have moved the in-use date
        (draw, max(compute_opening_time(in_use_on, pack_json, draw.number), at or now))
        for draw, at, in_use_on, pack_json in db.session.execute(*_select_to_begin(now))
        if in_use_on  # a corrected final account can say that the project stopped
    ]
    return [(draw, since) for draw, since in candidates if since <= now]


@built_once
def _select_to_begin(now: datetime) -> Executable:
    """Select (draw, its time, first day of use, cycle rules) where a due evaluation has not started."""
    waiting = select(EvaluationDraw.project_id).where(~_has_begun()).correlate(None)
    return (
        select(EvaluationDraw, RandomDraw.drawn_at, Project.in_use_on, Cycle.pack_json)
        .join(RandomDraw, RandomDraw.id == EvaluationDraw.lot_id)
        .join(Project, Project.id == EvaluationDraw.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(
            EvaluationDraw.asks_at <= now,
            RandomDraw.drawn_at.is_not(None),
            Project.state.in_(ASKED_OF),
            Project.id.in_(waiting),  # filter before scanning all finished projects
            ~_has_begun(),
        )
        .order_by(EvaluationDraw.asks_at, EvaluationDraw.project_id)
    )


def without_number(now: datetime) -> Sequence[EvaluationDraw]:
    """Return due draws whose lottery number is available but not entered, and that have no task yet."""
    return db.session.scalars(*_select_without_number(now)).all()


@built_once
def _select_without_number(now: datetime) -> Executable:
    task = select(ProjectTask.id).where(
        ProjectTask.project_id == EvaluationDraw.project_id,
        ProjectTask.what == "draw_evaluation",
        ProjectTask.ref_id == EvaluationDraw.number,
    )
    query = (
        select(EvaluationDraw)
        .join(RandomDraw, RandomDraw.id == EvaluationDraw.lot_id)
        .join(Project, Project.id == EvaluationDraw.project_id)
        .where(
            EvaluationDraw.asks_at <= now,
            RandomDraw.number_due_at <= now,
            RandomDraw.drawn_at.is_(None),
            RandomDraw.second_entered_by.is_(None),
            Project.state.in_(ASKED_OF),
            ~task.correlate(EvaluationDraw).exists(),
        )
    )
    return query.order_by(EvaluationDraw.asks_at)


def to_remind(now: datetime) -> Sequence[Evaluation]:
    return db.session.scalars(select_to_remind(now)).all()


def select_to_remind(now: Moment) -> Select[Evaluation]:
    query = select(Evaluation).where(
        Evaluation.closed_at.is_(None),
        Evaluation.reminded_at.is_(None),
        Evaluation.opens_at <= now - timedelta(days=rules.REMIND_AFTER),
        Evaluation.closes_at > now,
    )
    return query.order_by(Evaluation.id)


def to_close(now: datetime) -> Sequence[Evaluation]:
    query = select(Evaluation).where(Evaluation.closed_at.is_(None), Evaluation.closes_at <= now)
    return db.session.scalars(query.order_by(Evaluation.closes_at, Evaluation.id)).all()


def compute_confirming_deadline(closes_at: datetime) -> datetime:
    """Return until when the answers that staff entered can be confirmed."""
    return place_queries.due_after(closes_at - timedelta.resolution, rules.CONFIRM_DAYS)
