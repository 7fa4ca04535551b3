"""What offices owe on proposals, as the home page says it; and which authors owe a text before they carry one on."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, exists, or_, select

from micro_projects.community.journal.models import DueWork, SubjectRow
from micro_projects.extensions import db
from micro_projects.proposals.due_queries import approval_key
from micro_projects.proposals.proposal.models import Proposal, Rerun
from micro_projects.statements import another, built_once, starts_with


class Owed(NamedTuple):
    """What the home page says every day until it is made good."""

    approvals: list[tuple[Proposal, datetime]]
    """Selected proposals whose approval was disclosed as overdue, and since when."""
    not_ratified: list[Proposal]
    """Urgent projects that the council did not ratify."""


def owed(path: str, now: datetime) -> Owed:
    """Below a path: one statement."""
    rows = [(row[0], row[1]) for row in db.session.execute(*_owed(path, now))]
    return Owed(
        [(proposal, at) for proposal, at in rows if proposal.state == "selected"],
        [proposal for proposal, _ in rows if proposal.state == "not_ratified"],
    )


@built_once
def _owed(path: str, now: datetime) -> Select[Proposal, datetime]:
    due = (DueWork.job == "proposal.approval_overdue") & (DueWork.key == approval_key())
    late = (Proposal.state == "selected") & (DueWork.due_at <= now)
    return (
        select(Proposal, DueWork.due_at)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .outerjoin(DueWork, due)
        .where(or_(late, Proposal.state == "not_ratified"), starts_with(SubjectRow.path, path))
        .order_by(DueWork.due_at, Proposal.id)
    )


def stays_unrewritten() -> ColumnElement[bool]:
    """That a `Proposal` is deferred, and can be carried on only once it has the text that an objection asked for."""
    asked, later = another(Rerun, "unrewritten"), another(Proposal, "carried on")
    owes = exists().where(asked.proposal_id == Proposal.id, asked.settled_at.is_(None)).correlate(Proposal)
    carried = exists().where(later.carried_from_id == Proposal.id).correlate(Proposal)
    return (Proposal.state == "deferred") & owes & ~carried


def unrewritten(proposals: Sequence[Proposal]) -> list[Proposal]:
    """Those of these: one statement, and none unless some are deferred."""
    ids = [one.id for one in proposals if one.state == "deferred"]
    owing = set(db.session.scalars(*_unrewritten(ids))) if ids else set()
    return [one for one in proposals if one.id in owing]


@built_once
def _unrewritten(ids: Sequence[int]) -> Select[int]:
    return select(Proposal.id).where(Proposal.id.in_(ids), stays_unrewritten())
