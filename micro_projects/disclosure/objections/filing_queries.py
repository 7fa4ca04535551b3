"""Queries used when an objection is filed: its number, its subject and the objector's earlier objections."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import NoticeSubject
from micro_projects.disclosure.objections.models import (
    Objection,
)
from micro_projects.disclosure.objections.rules import OPEN
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject


def next_number(notice_id: int) -> int:
    return (db.session.scalar(*_select_next_number(notice_id)) or 0) + 1


@built_once
def _select_next_number(notice_id: int) -> Select[int]:
    return select(func.max(Objection.number)).where(Objection.notice_id == notice_id)


def open_of_person(
    notice_id: int, person_id: int, subject_id: int | None, *, only_named: bool = False
) -> Objection | None:
    """Return the person's open objection to this subject of the notice (None: the procedure), or None."""
    query = select(Objection).where(
        Objection.notice_id == notice_id, Objection.person_id == person_id, Objection.state.in_(OPEN)
    )
    same_subject = (
        Objection.subject_id.is_(None) if subject_id is None else Objection.subject_id == subject_id
    )
    if only_named:
        query = query.where(~Objection.shielded)
    return db.session.scalar(query.where(same_subject).limit(1))


def in_notice(notice_id: int, subject_id: int) -> Subject | None:
    row = db.session.execute(*_select_in_notice(notice_id, subject_id)).first()
    return Subject(row[0], row[1]) if row else None


@built_once
def _select_in_notice(notice_id: int, subject_id: int) -> Select[str, int]:
    return (
        select(SubjectRow.kind, SubjectRow.id)
        .join(NoticeSubject, NoticeSubject.subject_id == SubjectRow.id)
        .where(NoticeSubject.notice_id == notice_id, SubjectRow.id == subject_id)
    )


def by_code_in_notice(notice_id: int, code: str) -> Subject | None:
    query = (
        select(SubjectRow.kind, SubjectRow.id)
        .join(NoticeSubject, NoticeSubject.subject_id == SubjectRow.id)
        .where(NoticeSubject.notice_id == notice_id, SubjectRow.code == code)
    )
    row = db.session.execute(query).first()
    return Subject(row[0], row[1]) if row else None


def filed_since(notice_id: int, person_id: int, since: datetime) -> int:
    return db.session.scalar(*_select_filed_since(notice_id, person_id, since)) or 0


@built_once
def _select_filed_since(notice_id: int, person_id: int, since: datetime) -> Select[int]:
    return select(func.count()).where(
        Objection.notice_id == notice_id,
        Objection.person_id == person_id,
        Objection.channel == "web",
        Objection.entered_at >= since,
    )


def has_successor(objection: Objection) -> bool:
    """Return whether the objector has since filed the same objection online."""
    query = select(Objection.id).filter_by(
        notice_id=objection.notice_id,
        person_id=objection.person_id,
        subject_id=objection.subject_id,
        channel="web",
    )
    return db.session.scalar(query.where(Objection.id > objection.id).limit(1)) is not None
