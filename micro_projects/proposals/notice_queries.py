"""Queries for whether the vote on a proposal was published and when its D3 notice released it."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from sqlalchemy import (
    ColumnElement,
    ScalarSelect,
    Select,
    Text,
    case,
    cast,
    exists,
    false,
    func,
    null,
    select,
)

from micro_projects.community.audit_trail.models import AuditEntry, DueWork, SubjectRow
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.queries import select_full_notice_times
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.extensions import db
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal.models import Proposal


def has_full_notice(kind: str) -> ColumnElement[bool]:
    """Match a `Proposal` with a full notice of `kind` since it entered its current state."""
    return (
        select_full_notice_times(kind, Proposal.id).where(Notice.posted_at >= Proposal.state_since).exists()
    )


def was_notice_posted(proposal_id: int, kind: str) -> bool:
    return bool(db.session.scalar(*_select_notice_posted(proposal_id, kind=kind)))


@built_once
def _select_notice_posted(proposal_id: int, *, kind: str) -> Select[bool]:
    return select(has_full_notice(kind)).select_from(Proposal).filter_by(id=proposal_id)


def is_vote_disputed() -> ColumnElement[bool]:
    """Return the SQL condition that a member's dispute of a meeting holds a `Proposal`'s approval."""
    disputes = proposal_hookspecs.select_dispute_ends()
    return disputes.where(disputes.selected_columns[0].is_(None)).exists()


def is_provisional() -> ColumnElement[bool]:
    """Return the SQL condition that a `Proposal` won, but its result is not yet adopted or that vote is in doubt."""
    return case((Proposal.state == "selected", ~has_full_notice("D3") | is_vote_disputed()), else_=false())


def find_provisional(states: Iterable[str]) -> set[str]:
    """Return the codes of all provisional winners. It costs no query unless a winner is among these `states`."""
    return set(db.session.scalars(_select_provisional())) if "selected" in states else set()


def count_provisional(cycle_id: int) -> int:
    return len(db.session.scalars(_select_provisional().where(SubjectRow.cycle_id == cycle_id)).all())


def _select_provisional() -> Select[str]:
    query = select(SubjectRow.code).join(Proposal, Proposal.id == SubjectRow.id)
    return query.where(Proposal.state == "selected", is_provisional())


def select_result_release_time() -> ScalarSelect[datetime | None]:
    """Build a subquery for when the result notice (D3) ended for a `Proposal`, which starts the approval deadline
    (P14); NULL until then.

    A late-found objection to any of its three notices blocks it again and restarts the deadline, unless that was
    already published as overdue. A dispute of its meeting also blocks and restarts it.
    """
    objected = get_alias(Notice, "objected D3")
    listed = get_alias(NoticeSubject, "objected D3")
    objections = (
        select(Objection.state_since)
        .join(objected, objected.id == Objection.notice_id)
        .join(listed, listed.notice_id == objected.id)
        .where(listed.subject_id == Proposal.id, Objection.concerns(Proposal.id))
        .where(objected.kind.in_(("D1", "D2", "D3")))
        .correlate(Proposal)
    )
    late_before = exists().where(
        DueWork.job == "proposal.approval_overdue",
        DueWork.key == approval_key(),
        DueWork.due_at <= Objection.entered_at,
    )
    last = objections.where(~late_before.correlate(Proposal, Objection))
    ended = last.order_by(Objection.state_since.desc()).limit(1).scalar_subquery()
    disputes = proposal_hookspecs.select_dispute_ends()
    examined = disputes.order_by(disputes.selected_columns[0].desc()).limit(1).scalar_subquery()
    since = case(
        (objections.where(Objection.state.in_(OPEN_STATES)).exists() | is_vote_disputed(), null()),
        ((examined > NoticeSubject.released_at) & (examined >= func.coalesce(ended, examined)), examined),
        (ended > NoticeSubject.released_at, ended),
        else_=NoticeSubject.released_at,
    )
    return (
        select(since)
        .select_from(NoticeSubject)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(NoticeSubject.subject_id == Proposal.id, Notice.kind == "D3")
        .where(has_full_notice("D3"))  # not that of a void round
        .order_by(Notice.id.desc())
        .limit(1)
        .correlate(Proposal)
        .scalar_subquery()
    )


def get_result_release_time(proposal_id: int) -> datetime | None:
    """The end of notice D3 starts the approval deadline; return None if it has not ended."""
    return db.session.scalar(*_select_release_time_by_id(proposal_id))


@built_once
def _select_release_time_by_id(proposal_id: int) -> Select[datetime | None]:
    return select(select_result_release_time()).select_from(Proposal).filter_by(id=proposal_id)


def list_ends_of_holds(proposal_id: int, until: datetime) -> list[datetime]:
    """Return when a proposal's result notices (D3), its objections and disputes of its meetings ended, by `until`."""
    listing = select(NoticeSubject.notice_id).where(NoticeSubject.subject_id == proposal_id)
    notices = select(Notice.ends_at).where(Notice.id.in_(listing), Notice.kind == "D3")
    objections = select(Objection.state_since).where(
        Objection.notice_id.in_(listing), Objection.concerns(proposal_id)
    )
    disputes = proposal_hookspecs.select_dispute_ends()
    examined = disputes.order_by(disputes.selected_columns[0].desc()).limit(1).scalar_subquery()
    last_dispute = select(examined).select_from(Proposal).filter_by(id=proposal_id)
    ends = (at for query in (notices, objections, last_dispute) for at in db.session.scalars(query))
    return [at for at in ends if at and at <= until]


def approval_key() -> ColumnElement[str]:
    """Build a SQL expression for a `Proposal`'s overdue-approval job key, which changes after each voided vote."""
    void = select(func.max(AuditEntry.id)).correlate(Proposal)
    void = void.where(AuditEntry.subject_id == Proposal.id, AuditEntry.act == "proposal.void")
    return cast(Proposal.id, Text) + func.coalesce(":" + cast(void.scalar_subquery(), Text), "")
