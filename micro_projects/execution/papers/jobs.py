"""A daily job that logs the outcomes which other records changed, such as a council vote or a suspension."""

from __future__ import annotations

from collections.abc import Iterator
from datetime import datetime, timedelta

from sqlalchemy import Exists, exists, select

from micro_projects.community.audit_trail.models import DueWork
from micro_projects.community.audit_trail.time_placeholders import NOW, Moment
from micro_projects.execution.papers import matching, outcome_actions
from micro_projects.execution.papers.models import Paper, PaperDoubt
from micro_projects.execution.project import queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.jobs import Due, Job
from micro_projects.web.formatting import ZONE

_JOB = "project.paper_outcomes"


def _is_due(now: Moment) -> Exists:
    is_today = (DueWork.due_at > now - timedelta(days=1)) & (DueWork.due_at <= now)
    return exists().where(Project.on_paper, ~exists().where(DueWork.job == _JOB, is_today))


def list_days(now: datetime) -> Iterator[Due]:
    today = now.astimezone(ZONE).date()
    if db.session.scalar(select(_is_due(now))):
        yield Due(today.isoformat(), midnight(today, ZONE))


def find_outdated(due: Due) -> set[int]:
    """Return the ids of the projects whose outcomes differ from the log's. It runs before the write lock is taken."""
    rows = db.session.execute(select(Paper.project_id, Paper.id).where(Paper.confirmed_at.is_not(None))).all()
    current, logged = matching.match_papers({row.project_id for row in rows}), outcome_actions.load_logged()
    stored = db.session.execute(select(PaperDoubt.paper_id, PaperDoubt.code, PaperDoubt.amount))
    changed = {
        paper_id for paper_id, *_rest in outcome_actions.list_doubts(current) ^ set(map(tuple, stored))
    }
    return {
        row.project_id
        for row in rows
        if row.id in changed or not outcome_actions.is_logged(current.get(row.id, ()), logged[row.id])
    }


def disclose_outdated(due: Due, now: datetime, project_ids: set[int]) -> None:
    for project_id in sorted(project_ids):
        outcome_actions.disclose_outcomes(queries.by_id(project_id), now)


OUTCOMES_JOB = Job(_JOB, list_days, disclose_outdated, ahead=find_outdated, among=_is_due(NOW))
