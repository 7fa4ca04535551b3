"""Queries on which subjects objections concern and who has a conflict of interest, batched per notice."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Select,
    and_,
    case,
    exists,
    false,
    func,
    or_,
    select,
    tuple_,
)

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.queries import is_release_pending
from micro_projects.disclosure.objections.hold_messages import holds_nothing
from micro_projects.disclosure.objections.models import Objection, ObjectionDecision
from micro_projects.disclosure.objections.rules import AT_ONCE, OPEN
from micro_projects.extensions import db

_UNDECIDED = Objection.state.in_(("received", "acknowledged"))


def subjects(objections: Sequence[Objection]) -> Sequence[SubjectRow]:
    """Return the subjects of these objections to one notice; all its subjects if any is against the procedure."""
    subject_ids = [objection.subject_id for objection in objections]
    return db.session.scalars(
        *_select_subjects(objections[0].notice_id, subject_ids, whole=None in subject_ids)
    ).all()


@built_once
def _select_subjects(notice_id: int, named: Sequence[int | None], *, whole: bool) -> Select[SubjectRow]:
    return (
        select(SubjectRow)
        .where(SubjectRow.id.in_(_select_subject_ids(notice_id, named, whole)))
        .order_by(SubjectRow.id)
    )


def took_part(objections: Sequence[Objection], people: Sequence[int]) -> set[int]:
    """Return those of `people` who acted on these objections' subjects or decided one at an earlier level."""
    ids = [objection.id for objection in objections]
    subject_ids = [objection.subject_id for objection in objections]
    statement = _select_took_part(
        objections[0].notice_id, ids, subject_ids, list(people), whole=None in subject_ids
    )
    return {person_id for person_id in db.session.scalars(*statement) if person_id is not None}


@built_once
def _select_took_part(
    notice_id: int, ids: Sequence[int], named: Sequence[int | None], people: Sequence[int], *, whole: bool
) -> CompoundSelect[int | None]:
    """Build the query for those of `people` who cannot impartially handle the objections `ids`: they decided one
    before, or acted on the notice's subjects in `named` (any of its subjects if `whole`).
    """
    acted = (
        select(AuditEntry.person_id)
        .join(
            SubjectRow,
            and_(SubjectRow.id == AuditEntry.subject_id, SubjectRow.kind == AuditEntry.subject_kind),
        )
        .where(
            SubjectRow.id.in_(_select_subject_ids(notice_id, named, whole)), AuditEntry.person_id.in_(people)
        )
        .where(~_follows_from_upholding(notice_id))
    )
    decided = select(ObjectionDecision.by_id).where(
        ObjectionDecision.objection_id.in_(ids),
        ObjectionDecision.by_id.in_(people),
    )
    return acted.union(decided)


def has_conflict(person_id: int) -> ColumnElement[bool]:
    """Return the SQL condition that a person has a conflict of interest in an `Objection`.

    This means an interest in its subject or, unless a panel has it, being the handler and having acted on the
    subject.
    """
    subject_id = NoticeSubject.subject_id
    is_procedural = Objection.subject_id.is_(None)
    interests = [
        disclosure_hookspecs.select_has_interest(kind, person_id, subject_id)
        for kind in disclosure_hookspecs.select_has_interest.kinds()
    ]
    interest = exists().where(
        NoticeSubject.notice_id == Objection.notice_id,
        or_(is_procedural, Objection.subject_id == subject_id),
        or_(false(), *interests),
    )
    acted = _select_subjects_acted_on(person_id)
    has_acted = case(
        (is_procedural, Objection.notice_id.in_(acted.with_only_columns(NoticeSubject.notice_id))),
        else_=tuple_(Objection.notice_id, Objection.subject_id).in_(acted),
    )
    return or_(interest.correlate(Objection), and_(Objection.office != "panel", has_acted))


def find_conflicted_codes(person_id: int, codes: Collection[str]) -> set[str]:
    """Return the codes of those of these objections in which their handler or panel member has a conflict."""
    return set(db.session.scalars(*_select_conflicted_codes(person_id, list(codes))))


@built_once
def _select_conflicted_codes(person_id: int, codes: Sequence[str]) -> Select[str]:
    return select(Objection.code).where(Objection.code.in_(codes), has_conflict(person_id))


def handlers() -> list[int]:
    """Return the ids of everyone assigned an undecided objection."""
    query = select(Objection.handler_id).where(_UNDECIDED).distinct()
    return [handler_id for handler_id in db.session.scalars(query) if handler_id is not None]


def list_conflicted_objections(person_id: int) -> Sequence[Objection]:
    """Return the undecided objections assigned to a person in which they now have a conflict of interest."""
    return db.session.scalars(*_select_conflicted_objections(person_id)).all()


@built_once
def _select_conflicted_objections(person_id: Any) -> Select[Objection]:
    return select(Objection).where(Objection.handler_id == person_id, _UNDECIDED, has_conflict(person_id))


def _select_subjects_acted_on(person_id: int) -> Select[int, int]:
    """Return a query for the (notice, subject) pairs a person acted on, in notices whose objections they handle."""
    handled = get_alias(Objection, "held")
    notices = select(handled.notice_id).where(handled.handler_id == person_id, handled.state.in_(OPEN))
    acted = exists().where(
        AuditEntry.subject_id == NoticeSubject.subject_id,
        AuditEntry.subject_kind == SubjectRow.kind,
        AuditEntry.person_id == person_id,
        ~_follows_from_upholding(NoticeSubject.notice_id),
    )
    return select(NoticeSubject.notice_id, NoticeSubject.subject_id).where(
        NoticeSubject.notice_id.in_(notices), SubjectRow.id == NoticeSubject.subject_id, acted
    )


def is_moot(notice: Notice, at: datetime) -> bool:
    """Return whether, by `at`, upholding an objection to the notice could no longer change anything.

    That is so once a variation, suspension or emergency notice (E6–E8) has taken effect, once the round behind a
    result notice (D3) is voided, and for a proposal notice (D1) with no eligible proposals.
    """
    of_notice = NoticeSubject.notice_id == notice.id
    if notice.kind == "D1":
        return not db.session.scalar(select(exists().where(of_notice)))
    if notice.kind in AT_ONCE:
        return bool(db.session.scalar(select(exists().where(of_notice, NoticeSubject.released_at <= at))))
    if notice.kind != "D3":
        return False
    rounds = select(SubjectRow.id).where(SubjectRow.cycle_id == notice.cycle_id, SubjectRow.kind == "round")
    void = select(AuditEntry.id).where(AuditEntry.subject_id.in_(rounds), AuditEntry.act == "round.void")
    void = void.where(AuditEntry.at >= notice.posted_at, AuditEntry.at < at)
    return db.session.scalar(void.limit(1)) is not None


def is_overtaken(notice: Notice, at: datetime) -> bool:
    """Return whether an upheld objection lacks its usual consequence: it is moot, or the project is on paper."""
    return holds_nothing(notice) if notice.kind in ("E1", "E3") else is_moot(notice, at)


def effective_release_time() -> ColumnElement[datetime | None]:
    """Give when the notice, or a later one replacing it, released the subject; NULL if neither has."""
    later = get_alias(Notice, "later")
    later_subject = get_alias(NoticeSubject, "of_later")
    later_release = (
        select(func.min(later_subject.released_at))
        .join(later, later.id == later_subject.notice_id)
        .where(
            later_subject.subject_id == NoticeSubject.subject_id,
            later.kind == Notice.kind,
            later.id > Notice.id,
        )
        .where(~is_release_pending())  # a second suspension does not replace the first
        .correlate(Notice, NoticeSubject)
    )
    return func.coalesce(NoticeSubject.released_at, later_release.scalar_subquery())


def _follows_from_upholding(notice_id: Any) -> ColumnElement[bool]:
    """Return the SQL condition that an audit entry only follows from upholding an objection.

    Posting this notice as a correction does not count: whoever corrected it is its author.
    """
    upheld = get_alias(AuditEntry, "upheld")
    posted = select(Notice.posted_at).where(Notice.id == notice_id).correlate(NoticeSubject).scalar_subquery()
    return (
        exists()
        .where(
            upheld.at == AuditEntry.at,
            upheld.person_id == AuditEntry.person_id,
            upheld.id < AuditEntry.id,
        )
        .where(upheld.act == "objection.uphold", Objection.id == upheld.subject_id)
        .where(or_(Objection.notice_id >= notice_id, upheld.at != posted))
        .correlate(AuditEntry, NoticeSubject)
    )


def _select_subject_ids(notice_id: int, subject_ids: Sequence[int | None], all_subjects: bool) -> Select[int]:
    """Return a query for the ids of a notice's subjects in `subject_ids`, or all of them if `all_subjects`."""
    query = select(NoticeSubject.subject_id).where(NoticeSubject.notice_id == notice_id)
    return query if all_subjects else query.where(NoticeSubject.subject_id.in_(subject_ids))
