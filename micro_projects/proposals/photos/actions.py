"""Actions for adding and removing a proposal's photos."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.models import File
from micro_projects.community.files.uploads import StoredUpload, prepare_copy
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.photos import queries, rules
from micro_projects.proposals.photos.models import ProposalPhoto
from micro_projects.proposals.proposal import notifications
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import require_author
from micro_projects.web.access import permit


def add_photo(by: Actor, proposal: Proposal, photo: StoredUpload, alt: str, now: datetime) -> ProposalPhoto:
    """Attach a photo to the actor's proposal and return its row. A draft's photos stay private until submission."""
    permit(by, "proposal.add_photo", proposal.place_id, proposal.path)
    require_author(by, proposal)
    require(proposal.state in rules.STATES, rules.TOO_LATE)
    require(len(queries.list_photos(proposal.id)) < rules.MOST, rules.TOO_MANY, most=rules.MOST)
    public = proposal.state != "draft"
    file = attach_file(by, photo, proposal.ref, proposal.place_id, proposal.path, alt, now, public=public)
    row = ProposalPhoto(proposal_id=proposal.id, file_id=file.id)
    db.session.add(row)
    db.session.flush()
    if public:
        proposal_hookspecs.review_attachment(proposal, "file", file.id, now)
    notifications.tell_supporters(proposal, notifications.PHOTOS_CHANGED, now)
    return row


def remove_photo(by: Actor, proposal: Proposal, photo_id: int, now: datetime) -> None:
    permit(by, "proposal.remove_photo", proposal.place_id, proposal.path)
    behalf = require_author(by, proposal)
    require(proposal.state in rules.STATES, rules.TOO_LATE)
    row = require_found(db.session.get(ProposalPhoto, photo_id), rules.NO_PHOTO)
    require(row.proposal_id == proposal.id and row.removed_at is None, rules.NO_PHOTO)
    row.removed_at = now
    audit_trail.write_audit_entry(
        by, "proposal.remove_photo", proposal.ref, now, on_behalf_of=behalf, file=row.file_id
    )
    notifications.tell_supporters(proposal, notifications.PHOTOS_CHANGED, now)


def publish_photos(proposal: Proposal) -> None:
    """Make a proposal's photos public, as part of the caller's submission transaction."""
    for _number, file in queries.list_photos(proposal.id):
        db.session.get_one(File, file.id).public = True


def copies(by: Actor, proposal: Proposal) -> list[tuple[StoredUpload, str]]:
    """Return (prepared copy, alt text) pairs. This is slow, so call it before taking the write lock."""
    permit(by, "proposal.carry", proposal.place_id, proposal.path)
    require_author(by, proposal)
    prepared_copies = []
    for _number, file in queries.list_photos(proposal.id):
        with suppress(FileNotFoundError):  # a missing file must not block the proposal
            if not file.is_withheld:
                prepared_copies.append((prepare_copy(file), file.alt))
    return prepared_copies
