"""The pictures beside proposals."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import ColumnElement, ScalarSelect, select
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.community.files.models import File
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.photos.models import ProposalPhoto
from micro_projects.proposals.proposal.models import Proposal


def of(proposal_id: int) -> Sequence[tuple[int, File]]:
    """One proposal's, with the number by which each is taken away."""
    query = (
        select(ProposalPhoto.id, File)
        .join(File, File.id == ProposalPhoto.file_id)
        .where(ProposalPhoto.proposal_id == proposal_id, ProposalPhoto.removed_at.is_(None))
        .order_by(ProposalPhoto.id)
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def is_authors(by: Actor, file: File) -> bool | None:
    """Whether a picture stands beside a proposal of theirs; None of any other file (call ``owns_file``)."""
    beside = (ProposalPhoto.proposal_id == Proposal.id, ProposalPhoto.file_id == file.id)
    return db.session.scalar(select(Proposal.author_id == by.person_id).where(*beside))


def only_for() -> ScalarSelect[int]:
    """A picture that was taken away is the author's alone (call ``file_only_for``)."""
    query = select(Proposal.author_id).join(ProposalPhoto, ProposalPhoto.proposal_id == Proposal.id)
    return query.where(
        ProposalPhoto.file_id == File.id, ProposalPhoto.removed_at.is_not(None)
    ).scalar_subquery()


def first(
    proposal_id: ColumnElement[int] | InstrumentedAttribute[int] | InstrumentedAttribute[int | None],
) -> ScalarSelect[str]:
    """Within a statement about many: the token of each one's first picture, or nothing."""
    return (
        select(File.token)
        .join(ProposalPhoto, ProposalPhoto.file_id == File.id)
        .where(ProposalPhoto.proposal_id == proposal_id, ProposalPhoto.removed_at.is_(None))
        .order_by(ProposalPhoto.id)
        .limit(1)
        .scalar_subquery()
    )
