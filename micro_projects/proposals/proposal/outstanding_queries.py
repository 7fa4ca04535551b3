"""Overdue approvals and unratified urgent projects, for the home page."""

from __future__ import annotations

from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Select, or_, select

from micro_projects.community.audit_trail.models import DueWork, SubjectRow
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.proposals.notice_queries import approval_key
from micro_projects.proposals.proposal.models import Proposal


class OutstandingIssues(NamedTuple):
    """Outstanding issues with proposals that the home page shows until resolved."""

    approvals: list[tuple[Proposal, datetime]]
    """Selected proposals whose approval was disclosed as overdue, and since when."""
    not_ratified: list[Proposal]
    """Urgent projects that the council did not ratify."""


def load_outstanding(path: str, now: datetime) -> OutstandingIssues:
    """Return the overdue approvals and unratified urgent projects in the area at `path` and below."""
    rows = [(row[0], row[1]) for row in db.session.execute(*_select_outstanding(path, now))]
    return OutstandingIssues(
        [(proposal, at) for proposal, at in rows if proposal.state == "selected"],
        [proposal for proposal, _ in rows if proposal.state == "not_ratified"],
    )


@built_once
def _select_outstanding(path: str, now: datetime) -> Select[Proposal, datetime]:
    due = (DueWork.job == "proposal.approval_overdue") & (DueWork.key == approval_key())
    late = (Proposal.state == "selected") & (DueWork.due_at <= now)
    return (
        select(Proposal, DueWork.due_at)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .outerjoin(DueWork, due)
        .where(or_(late, Proposal.state == "not_ratified"), starts_with(SubjectRow.path, path))
        .order_by(DueWork.due_at, Proposal.id)
    )
