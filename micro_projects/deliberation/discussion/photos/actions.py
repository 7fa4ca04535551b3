"""Keeping the photo that came with what somebody said."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.preparing import Prepared
from micro_projects.deliberation.discussion.photos.models import SaidPhoto
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.proposal.models import Proposal

ALT = "照片"  # zh only


def put_beside(
    by: Actor, proposal: Proposal, kind: str, said_id: int, photo: Prepared | None, now: datetime
) -> None:
    """Within the act that says it. The words beside it are read for it, as long as they are shown: no copy is kept."""
    if photo is None:
        return
    file = attach_file(by, photo, proposal.ref, proposal.place_id, proposal.path, ALT, now, public=False)
    db.session.add(SaidPhoto(kind=kind, said_id=said_id, file_id=file.id))
    db.session.flush()
