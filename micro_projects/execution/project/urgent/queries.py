"""Whether notices still hold an urgent project's payments."""

from __future__ import annotations

from datetime import datetime

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, exists, or_, select

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.urgent import rules
from micro_projects.extensions import db
from micro_projects.web import context


def is_payment_held(now: datetime | ColumnElement[datetime]) -> ColumnElement[bool]:
    """Return the SQL condition that notice E8 or E1, or an objection to one, holds a `Project`'s payments."""
    # An upheld objection ends a notice's hold, but others can object until its last day.
    is_running = exists().where(
        NoticeSubject.subject_id.in_((Project.id, Project.proposal_id)),
        Notice.id == NoticeSubject.notice_id,
        Notice.kind.in_(("E1", "E8")),
        Notice.ends_at > now,
    )
    return Project.urgent_start & or_(
        log_queries.holding("E8", Project.proposal_id),
        log_queries.holding("E1", Project.id),
        is_running.correlate(Project),
    )


def list_payment_holds(project_id: int) -> list[str]:
    """Return the reason, if any, for which an urgent project cannot be paid yet."""
    if not db.session.get_one(Project, project_id).urgent_start:
        return []
    query = select(Project.id).where(Project.id == project_id, is_payment_held(context.now()))
    return [_(rules.PAYMENT_HELD)] if db.session.scalar(query) else []
