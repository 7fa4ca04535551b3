"""Putting a picture beside a proposal, and taking it away."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.preparing import Prepared, prepare_copy
from micro_projects.community.journal import actions as journal
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.proposals.photos import queries, rules
from micro_projects.proposals.photos.models import ProposalPhoto
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.moving import require_author
from micro_projects.web.access import permit


def add_photo(by: Actor, proposal: Proposal, photo: Prepared, alt: str, now: datetime) -> ProposalPhoto:
    """One more; a draft's is the author's alone until it is submitted."""
    permit(by, "proposal.add_photo", proposal.place_id, proposal.path)
    require_author(by, proposal)
    require(proposal.state in rules.STATES, rules.TOO_LATE)
    require(len(queries.of(proposal.id)) < rules.MOST, rules.TOO_MANY, most=rules.MOST)
    public = proposal.state != "draft"
    file = attach_file(by, photo, proposal.ref, proposal.place_id, proposal.path, alt, now, public=public)
    row = ProposalPhoto(proposal_id=proposal.id, file_id=file.id)
    db.session.add(row)
    db.session.flush()
    return row


def remove_photo(by: Actor, proposal: Proposal, photo_id: int, now: datetime) -> None:
    """It is shown no more."""
    permit(by, "proposal.remove_photo", proposal.place_id, proposal.path)
    behalf = require_author(by, proposal)
    require(proposal.state in rules.STATES, rules.TOO_LATE)
    row = require_found(db.session.get(ProposalPhoto, photo_id), rules.NO_PHOTO)
    require(row.proposal_id == proposal.id and row.removed_at is None, rules.NO_PHOTO)
    row.removed_at = now
    journal.write_audit_entry(
        by, "proposal.remove_photo", proposal.ref, now, on_behalf_of=behalf, file=row.file_id
    )


def publish_photos(proposal: Proposal) -> None:
    """With the text that is submitted; the caller's act says so."""
    for _number, file in queries.of(proposal.id):
        db.session.get_one(File, file.id).public = True


def copies(by: Actor, proposal: Proposal) -> list[tuple[Prepared, str]]:
    """Its pictures and what they show, for the proposal that carries it on. Slow: before the act."""
    permit(by, "proposal.carry", proposal.place_id, proposal.path)
    require_author(by, proposal)
    made = []
    for _number, file in queries.of(proposal.id):
        with suppress(FileNotFoundError):  # a lost picture holds no proposal back
            if not file.is_withheld:
                made.append((prepare_copy(file), file.alt))
    return made
