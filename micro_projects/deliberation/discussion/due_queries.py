"""Queries for due discussion work, used by scheduled jobs and task lists."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import Select, exists, func, or_, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import inline_literal
from micro_projects.deliberation.discussion.models import AgendaOpinion, Merge, MergePart
from micro_projects.deliberation.discussion.rules import MERGEABLE
from micro_projects.disclosure.log.models import Notice
from micro_projects.extensions import db
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal.models import Proposal


def merges_over(now: datetime) -> list[tuple[int, datetime]]:
    """Return (id, due time) of open offers that expired, or whose proposals changed or moved on."""
    changed = or_(Proposal.state.not_in(MERGEABLE), Proposal.version != MergePart.version)
    broken = (
        select(MergePart.merge_id)
        .join(Proposal, Proposal.id == MergePart.proposal_id)
        .where(MergePart.merge_id == Merge.id, changed)
        .correlate(Merge)
    )
    query = select(Merge.id, Merge.due_at, Merge.at).where(
        Merge.outcome == inline_literal("open"), or_(Merge.due_at <= now, broken.exists())
    )
    rows = db.session.execute(query.order_by(Merge.id))
    return [(row[0], row[1] if row[1] <= now else row[2]) for row in rows]


def without_agenda_opinion() -> list[tuple[int, datetime]]:
    """Return (cycle id, start of discussion) where neither an opinion nor silence is recorded."""
    return [(row[0], row[1]) for row in db.session.execute(select_without_agenda_opinion())]


def select_without_agenda_opinion() -> Select[int, datetime]:
    """Build the query for (cycle id, start of discussion) of open cycles that await the community committee's
    opinion on the agenda.

    Discussion cannot begin before the public notice of proposals (D1), so cycles without one are excluded to avoid
    reading their audit trail. A prior review takes the place of the opinion.
    """
    noted = select(AgendaOpinion.cycle_id)
    disclosed = exists().where(Notice.cycle_id == Cycle.id, Notice.kind == "D1")
    return (
        select(Cycle.id, func.min(AuditEntry.at))
        .select_from(AuditEntry)
        .join(SubjectRow, SubjectRow.id == AuditEntry.subject_id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(AuditEntry.act == "proposal.begin", Cycle.state == "open", Cycle.id.not_in(noted))
        .where(disclosed, ~exists().where(PriorReview.proposal_id == SubjectRow.id))
        .group_by(Cycle.id)
    )
