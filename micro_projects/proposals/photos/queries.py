"""Queries for proposal photos."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, ScalarSelect, select
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.community.files.models import File
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.photos.models import ProposalPhoto
from micro_projects.proposals.proposal.models import Proposal


def list_photos(proposal_id: int) -> Sequence[tuple[int, File]]:
    query = (
        select(ProposalPhoto.id, File)
        .join(File, File.id == ProposalPhoto.file_id)
        .where(ProposalPhoto.proposal_id == proposal_id, ProposalPhoto.removed_at.is_(None))
        .order_by(ProposalPhoto.id)
    )
    return [(row[0], row[1]) for row in db.session.execute(query)]


def has_changed_since(proposal_id: int, since: datetime) -> bool:
    """Return whether a photo was added or removed after this time."""
    query = select(ProposalPhoto.id).join(File, File.id == ProposalPhoto.file_id)
    is_later = (File.uploaded_at > since) | (ProposalPhoto.removed_at > since)
    return (
        db.session.scalar(query.where(ProposalPhoto.proposal_id == proposal_id, is_later).limit(1))
        is not None
    )


def is_authors(by: Actor, file: File) -> bool | None:
    """Return whether the actor wrote the photo's proposal; None if it is not a proposal photo."""
    conditions = (ProposalPhoto.proposal_id == Proposal.id, ProposalPhoto.file_id == file.id)
    return db.session.scalar(select(Proposal.author_id == by.person_id).where(*conditions))


def select_sole_viewer() -> ScalarSelect[int]:
    """Build a subquery for the only person who may open a `File`: the author, if it is a removed proposal photo."""
    query = select(Proposal.author_id).join(ProposalPhoto, ProposalPhoto.proposal_id == Proposal.id)
    return query.where(
        ProposalPhoto.file_id == File.id, ProposalPhoto.removed_at.is_not(None)
    ).scalar_subquery()


def first(
    proposal_id: ColumnElement[int] | InstrumentedAttribute[int] | InstrumentedAttribute[int | None],
) -> ScalarSelect[str]:
    return (
        select(File.token)
        .join(ProposalPhoto, ProposalPhoto.file_id == File.id)
        .where(ProposalPhoto.proposal_id == proposal_id, ProposalPhoto.removed_at.is_(None))
        .order_by(ProposalPhoto.id)
        .limit(1)
        .scalar_subquery()
    )
