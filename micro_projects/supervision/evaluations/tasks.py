"""Task-list items for evaluations."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Executable, Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.hook_queries import has_interest
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import MOST, TaskItem
from micro_projects.supervision.evaluations.models import EvaluationInvitation
from micro_projects.supervision.evaluations.queries import is_silent

ANSWER = N_("抽签抽到了您：项目“%(project)s”把问题解决了吗？")
HELP = N_("项目“%(project)s”的评价：还有%(silent)d人没回答，可以打电话、送问卷")
HELPERS = frozenset({"worker", "affairs"})


class OpenEvaluation(NamedTuple):
    """An open evaluation; `silent` is the number of invitees yet to answer."""

    code: str
    project: str
    closes_at: datetime
    silent: int


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's evaluation tasks: those to answer as an invited resident, and those to collect answers for
    as staff.
    """
    items = []
    if actor.rolls:
        items += [
            TaskItem(
                ANSWER,
                "evaluations.evaluate",
                {"code": evaluation.code},
                evaluation.closes_at,
                {"project": evaluation.project},
            )
            for evaluation in _list_to_answer(actor, now)
        ]
    if actor.roles & HELPERS:
        items += [
            TaskItem(
                HELP,
                "evaluations.asked",
                {"code": evaluation.code},
                evaluation.closes_at,
                {"project": evaluation.project, "silent": evaluation.silent},
            )
            for evaluation in _list_needing_help(actor, now)
        ]
    return items


def _select_awaiting_answers(now: datetime) -> Select[str, str, datetime, int]:
    """Build the query for open project evaluations: project code, title, closing time and number of invited
    residents yet to answer.
    """
    return (
        select(SubjectRow.code, Project.title, Evaluation.closes_at, func.count())
        .select_from(EvaluationInvitation)
        .join(Evaluation, Evaluation.id == EvaluationInvitation.evaluation_id)
        .join(Project, Project.id == Evaluation.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(Evaluation.closed_at.is_(None), Evaluation.closes_at > now, is_silent())
        .group_by(SubjectRow.code, Project.title, Evaluation.closes_at)
        .order_by(Evaluation.closes_at, SubjectRow.code)
        .limit(MOST)
    )


def _list_to_answer(actor: Actor, now: datetime) -> Sequence[OpenEvaluation]:
    """Return the open evaluations that the actor was invited to and has not answered."""
    return [OpenEvaluation(*row) for row in db.session.execute(*_select_own_invitations(actor, now))]


@built_once
def _select_own_invitations(actor: Actor, now: datetime) -> Executable:
    """Build the query for open evaluations that the actor was invited to and has not answered."""
    own_entries = select(RollEntry.id).where(RollEntry.person_id == actor.id)
    return _select_awaiting_answers(now).where(EvaluationInvitation.entry_id.in_(own_entries))


def _list_needing_help(actor: Actor, now: datetime) -> Sequence[OpenEvaluation]:
    """Return the open evaluations in the actor's areas that still lack answers after the reminder."""
    return [OpenEvaluation(*row) for row in db.session.execute(*_select_reminded(actor, now))]


@built_once
def _select_reminded(actor: Actor, now: datetime) -> Executable:
    """Build the query for already reminded evaluations in the actor's areas, excluding their conflicts of interest."""
    in_area = in_or_below(SubjectRow.path, actor.paths(*HELPERS))
    return _select_awaiting_answers(now).where(
        in_area, Evaluation.reminded_at.is_not(None), ~has_interest(actor.id)
    )
