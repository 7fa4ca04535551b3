"""Store the photo attached to a comment or question."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.deliberation.discussion.photos.models import ContributionPhoto
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.proposal.models import Proposal

ALT = "照片"  # zh only


def attach_photo(
    by: Actor, proposal: Proposal, kind: str, said_id: int, photo: StoredUpload | None, now: datetime
) -> None:
    """Attach a photo, if given, to a comment or question.

    The alt text is generic, so that no copy of the post's text survives if it is hidden.
    """
    if photo is None:
        return
    file = attach_file(by, photo, proposal.ref, proposal.place_id, proposal.path, ALT, now, public=False)
    db.session.add(ContributionPhoto(kind=kind, said_id=said_id, file_id=file.id))
    db.session.flush()
