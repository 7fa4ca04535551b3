"""Queries on paper records."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import exists, select

from micro_projects.community.files.models import File
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.proposal.models import Proposal

NOTICE_BEFORE = {"proposal.advance": "D1", "proposal.resolve": "D2"}
"""The notice that must have cleared before the council votes for each purpose."""


def find_record(session_id: int) -> PaperRecord | None:
    """Return a session's newest paper record, or None."""
    query = select(PaperRecord).where(PaperRecord.session_id == session_id)
    return db.session.scalar(query.order_by(PaperRecord.id.desc()).limit(1))


def became_due_after(purpose: str, subject_id: int | None, moment: datetime) -> bool:
    """Return whether a proposal reached its stage, or cleared the notice before it, only after `moment`."""
    if purpose not in NOTICE_BEFORE:
        return False
    moved = exists().where(Proposal.id == subject_id, Proposal.state_since > moment)
    cleared = exists().where(
        NoticeSubject.subject_id == subject_id,
        NoticeSubject.released_at > moment,
        NoticeSubject.notice_id == Notice.id,
        Notice.kind == NOTICE_BEFORE[purpose],
    )
    return bool(db.session.scalar(select(moved | cleared)))


def may_open_scan(actor: Actor, file: File) -> bool | None:
    """Return True if the file is the scan of a paper record of the actor's council; None leaves it to other rules."""
    if not actor.holds(frozenset({"moderator", "council_member"}), file.path):
        return None
    is_scan = exists().where(PaperRecord.session_id == file.subject_id, PaperRecord.scan_id == file.id)
    return db.session.scalar(select(is_scan)) or None
