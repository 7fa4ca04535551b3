"""Say that a batch's dates moved after the notice of its rules (C1) announced them."""

from __future__ import annotations

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.web.formatting import last_minute


def is_postponed(cycle_id: int) -> bool:
    query = select(Notice.id).where(Notice.cycle_id == cycle_id, Notice.postponed_at.is_not(None))
    return db.session.scalar(query.limit(1)) is not None


def describe_postponement(cycle_id: int) -> str:
    ends_at = cycle_queries.phases(cycle_id)["proposing"].ends_at
    assert ends_at is not None
    return str(_("本批次的日程已顺延，提案征集于%(end)s截止，以后各阶段相应顺延。", end=last_minute(ends_at)))
