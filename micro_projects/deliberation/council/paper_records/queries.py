"""Queries on paper records."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.rules import SCAN_USED
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal.models import Proposal

NOTICE_BEFORE = {"proposal.advance": "D1", "proposal.resolve": "D2"}
"""The notice that must have cleared before the council votes for each purpose."""


def find_record(session_id: int) -> PaperRecord | None:
    query = select(PaperRecord).where(PaperRecord.session_id == session_id)
    return db.session.scalar(query.order_by(PaperRecord.id.desc()).limit(1))


def require_unused_scan(session_id: int, scan_id: int) -> None:
    """Refuse a file that is the scan of another session's record, unless that was returned or replaced."""
    newest = select(func.max(PaperRecord.id)).group_by(PaperRecord.session_id)
    query = (
        select(SubjectRow.code)
        .join(PaperRecord, PaperRecord.session_id == SubjectRow.id)
        .join(File, File.id == PaperRecord.scan_id)
        .where(File.sha256 == db.session.get_one(File, scan_id).sha256, SubjectRow.id != session_id)
        .where(PaperRecord.id.in_(newest), PaperRecord.confirmed | PaperRecord.reviewed_by.is_(None))
    )
    other = db.session.scalar(query.order_by(PaperRecord.id).limit(1))
    require(other is None, SCAN_USED, session=other)


def became_due_after(purpose: str, subject_id: int | None, moment: datetime) -> bool:
    """Return whether a proposal reached its stage, or cleared the notice before it, only after `moment`."""
    return bool(filter_due_after(purpose, [subject_id], moment))


def filter_due_after(purpose: str, subject_ids: Sequence[int | None], moment: datetime) -> Sequence[int]:
    """Return those of the proposals that the council could not yet decide at `moment`."""
    if purpose not in NOTICE_BEFORE:
        return []
    cleared = exists().where(
        NoticeSubject.subject_id == Proposal.id,
        NoticeSubject.released_at > moment,
        NoticeSubject.notice_id == Notice.id,
        Notice.kind == NOTICE_BEFORE[purpose],
    )
    return db.session.scalars(
        select(Proposal.id).where(Proposal.id.in_(subject_ids), (Proposal.state_since > moment) | cleared)
    ).all()


def may_open_scan(actor: Actor, file: File) -> bool | None:
    """Return True for the scan of a paper record or notice of the actor's council; None leaves it to other rules."""
    if not actor.holds(frozenset({"moderator", "council_member"}), file.path):
        return None
    is_scan = exists().where(PaperRecord.session_id == file.subject_id, PaperRecord.scan_id == file.id)
    is_notice = exists().where(CouncilSession.id == file.subject_id, CouncilSession.notice_scan_id == file.id)
    if db.session.scalar(select(is_scan | is_notice)):
        return True
    replacements = select(Correction.changes).filter_by(subject_id=file.subject_id, kind="scan")
    return (
        any(file.id in json.loads(changes).get("scan", ()) for changes in db.session.scalars(replacements))
        or None
    )
