"""Queries on merge offers and the committee's agenda opinion."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.people.models import Person
from micro_projects.db.expressions import inline_literal
from micro_projects.deliberation.discussion import rules
from micro_projects.deliberation.discussion.models import AgendaOpinion, Merge, MergePart
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal import authorship
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion


def merge(token: str) -> Merge:
    return require_found(db.session.scalar(select(Merge).where(Merge.token == token)), rules.NO_MERGE)


def merge_by_id(merge_id: int) -> Merge:
    return db.session.get_one(Merge, merge_id)


def merge_parts(merge_id: int) -> list[tuple[MergePart, Proposal, str]]:
    """Return (entry with the author's answer, proposal, author's name), the surviving proposal first."""
    query = (
        select(MergePart, Proposal, authorship.PUBLIC_NAME)
        .join(Proposal, Proposal.id == MergePart.proposal_id)
        .join(Person, Person.id == Proposal.author_id)
        .join(Merge, Merge.id == MergePart.merge_id)
        .where(MergePart.merge_id == merge_id)
        .order_by(Merge.survivor_id != Proposal.id, Proposal.number)
    )
    return [(row[0], row[1], row[2]) for row in db.session.execute(query)]


def merged_texts(merge_id: int) -> dict[int, ProposalVersion]:
    """Return the version of each proposal that a merge offer refers to, keyed by proposal id."""
    query = select(ProposalVersion).join(
        MergePart,
        (MergePart.proposal_id == ProposalVersion.proposal_id)
        & (MergePart.version == ProposalVersion.number),
    )
    return {
        version.proposal_id: version
        for version in db.session.scalars(query.where(MergePart.merge_id == merge_id))
    }


def open_merges(ids: Sequence[int]) -> list[Merge]:
    query = select(Merge).join(MergePart, MergePart.merge_id == Merge.id)
    query = query.where(MergePart.proposal_id.in_(ids), Merge.outcome == inline_literal("open"))
    return list(db.session.scalars(query.distinct().order_by(Merge.id)))


def agenda_opinion(cycle_id: int) -> AgendaOpinion | None:
    """Return the committee's opinion, or the record that it gave none; None if neither exists yet."""
    return db.session.get(AgendaOpinion, cycle_id)


def agenda_since(cycle_id: int) -> datetime | None:
    """Return when the cycle's first proposal entered discussion, or None if none has."""
    query = (
        select(func.min(AuditEntry.at))
        .join(SubjectRow, SubjectRow.id == AuditEntry.subject_id)
        .where(SubjectRow.cycle_id == cycle_id, AuditEntry.act == "proposal.begin")
    )
    return db.session.scalar(query)
