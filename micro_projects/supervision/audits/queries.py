"""Queries for audits and their samples, papers, responses and follow-ups."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ScalarSelect, func, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people import independence
from micro_projects.community.people.models import Person, RoleHolding
from micro_projects.community.people.queries import in_force
from micro_projects.community.places.models import Place
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor, Holding
from micro_projects.kernel.refusal import require_found
from micro_projects.supervision.audits import rules
from micro_projects.supervision.audits.flags.scope import overlapping, within
from micro_projects.supervision.audits.flags.unmask_models import Unmasking
from micro_projects.supervision.audits.models import (
    Audit,
    AuditFinding,
    AuditItem,
    AuditPaper,
    AuditResponse,
    AuditSample,
    FollowUp,
)
from micro_projects.supervision.oversight.models import Finding

RUNNING = ("open", "hearing")


def audit(code: str) -> Audit:
    query = select(Audit).join(SubjectRow, SubjectRow.id == Audit.id)
    return require_found(
        db.session.scalar(query.where(SubjectRow.kind == "audit", SubjectRow.code == code)), rules.NO_AUDIT
    )


def place_of(audit: Audit) -> Place:
    return db.session.get_one(Place, audit.place_id)


def next_number(place_id: int, year: int) -> int:
    prefix = select(func.count()).select_from(SubjectRow)
    query = prefix.where(
        SubjectRow.kind == "audit",
        SubjectRow.place_id == place_id,
        SubjectRow.code.contains(f"-A{year}-", autoescape=True),
    )
    return (db.session.scalar(query) or 0) + 1


def covering(by: Actor, path: str, now: datetime) -> Audit | None:
    """Return the newest running, unexpired audit that covers `path` and in whose area `by` is an auditor, or None."""
    query = (
        select(Audit)
        .join(SubjectRow, SubjectRow.id == Audit.id)
        .where(Audit.state.in_(RUNNING), Audit.ends_at > now)
        .order_by(Audit.id.desc())
    )
    for candidate in db.session.scalars(query):
        if path.startswith(candidate.path) and by.holds(frozenset({"auditor"}), candidate.path):
            return candidate
    return None


class AuditWithPlace(NamedTuple):
    audit: Audit
    place: Place


def listed(path: str, after: int, limit: int, *, running: bool = False) -> list[AuditWithPlace]:
    """Return a page of audits in and below an area, newest first, with ids below `after` (0 for the start)."""
    query = (
        select(Audit, Place)
        .join(SubjectRow, SubjectRow.id == Audit.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .where(SubjectRow.path.startswith(path, autoescape=True))
    )
    if after:
        query = query.where(Audit.id < after)
    if running:
        query = query.where(Audit.state.in_(RUNNING))
    rows = db.session.execute(query.order_by(Audit.id.desc()).limit(limit))
    return [AuditWithPlace(row[0], row[1]) for row in rows]


def places_below(paths: Sequence[str]) -> Sequence[Place]:
    """Return the areas in and below `paths` as choices for an audit's scope, in hierarchy order with grids last."""
    query = select(Place).where(within(Place.path, paths))
    return db.session.scalars(query.order_by(Place.level == "grid", Place.path)).all()


def get_auditee_ids(audit: Audit, today: date) -> set[int]:
    """The staff in, above and below the audit's area may comment on its draft report."""
    place_ids = select(Place.id).where(overlapping(Place.path, [audit.path]))
    query = select(RoleHolding.person_id).where(RoleHolding.place_id.in_(place_ids), in_force(today))
    return set(db.session.scalars(query.where(RoleHolding.role.in_(rules.HEARD_ARE))))


def find_auditee_role(by: Actor, audit: Audit) -> Holding | None:
    """Return the role holding that makes the actor one of the audited staff, or None."""
    offices = (holding for holding in by.holdings if holding.role in rules.HEARD_ARE)
    return next((holding for holding in offices if independence.overlap(audit.path, holding.path)), None)


def is_independent_auditor(by: Actor | None, audit: Audit) -> bool:
    """An independent auditor of the audit's area may read its samples and papers."""
    return independence.audits(by, audit.path)


def samples(audit_id: int) -> Sequence[AuditSample]:
    query = select(AuditSample).where(AuditSample.audit_id == audit_id)
    return db.session.scalars(query.order_by(AuditSample.number)).all()


def items(audit_id: int, number: int | None = None) -> Sequence[AuditItem]:
    query = select(AuditItem).where(AuditItem.audit_id == audit_id)
    if number is not None:
        query = query.where(AuditItem.sample == number)
    return db.session.scalars(query.order_by(AuditItem.sample, AuditItem.rank)).all()


def attachment_only_for() -> ScalarSelect[int]:
    """Select the author of the file's working paper. Others can open it only by unmasking."""
    attached = (AuditPaper.audit_id == File.subject_id, AuditPaper.file_id == File.id)
    return select(AuditPaper.by_id).where(*attached).scalar_subquery()


def papers(audit_id: int) -> Sequence[AuditPaper]:
    query = select(AuditPaper).where(AuditPaper.audit_id == audit_id)
    return db.session.scalars(query.order_by(AuditPaper.number)).all()


def outcomes(written: Sequence[AuditPaper]) -> dict[tuple[int, int], str]:
    """Return the outcomes by (sample number, rank), from the papers that have not been replaced."""
    replaced = {paper.replaces for paper in written}
    return {
        (paper.sample, paper.rank): paper.outcome
        for paper in written
        if paper.sample is not None
        and paper.rank is not None
        and paper.outcome is not None
        and paper.number not in replaced
    }


class ResponseWithAuthor(NamedTuple):
    response: AuditResponse
    by: str


def responses(audit_id: int) -> list[ResponseWithAuthor]:
    """Return the responses to the audit's latest draft, in order."""
    sent = select(func.max(AuditEntry.at)).where(
        AuditEntry.subject_id == audit_id, AuditEntry.act == "audit.hear"
    )
    query = (
        select(AuditResponse, Person.public_name)
        .join(Person, Person.id == AuditResponse.by_id)
        .where(AuditResponse.audit_id == audit_id, AuditResponse.at >= sent.scalar_subquery())
        .order_by(AuditResponse.id)
    )
    return [ResponseWithAuthor(row[0], row[1]) for row in db.session.execute(query)]


def findings(audit_id: int) -> Sequence[Finding]:
    query = select(Finding).join(AuditFinding, AuditFinding.finding_id == Finding.id)
    return db.session.scalars(query.where(AuditFinding.audit_id == audit_id).order_by(Finding.id)).all()


def finding_of(audit_id: int, code: str) -> Finding:
    query = (
        select(Finding)
        .join(AuditFinding, AuditFinding.finding_id == Finding.id)
        .join(SubjectRow, SubjectRow.id == Finding.id)
        .where(AuditFinding.audit_id == audit_id, SubjectRow.code == code)
    )
    return require_found(db.session.scalar(query), rules.NO_FINDING)


def follow_ups(audit_id: int) -> Sequence[FollowUp]:
    query = select(FollowUp).where(FollowUp.audit_id == audit_id)
    return db.session.scalars(query.order_by(FollowUp.due_on, FollowUp.id)).all()


def unmaskings(audit_id: int) -> int:
    query = select(func.count()).select_from(Unmasking).where(Unmasking.audit_id == audit_id)
    return db.session.scalar(query) or 0


def why_ended(audit: Audit) -> str:
    """Return the published reason for ending an audit; empty if there is none or it is redacted."""
    entry = next(
        (log_entry for log_entry in log_queries.entries_of(audit.ref) if log_entry.kind == "audit.ended"),
        None,
    )
    reason = (
        next((part.shown_body for part in log_queries.parts(entry) if part.name == "reason"), None)
        if entry
        else None
    )
    return reason.decode() if reason else ""


def list_ended_hearings(now: datetime) -> Sequence[Audit]:
    query = select(Audit).where(
        Audit.state == "hearing", Audit.hear_until <= now, Audit.reminded_at.is_(None)
    )
    return db.session.scalars(query.order_by(Audit.hear_until, Audit.id)).all()


def list_due_follow_ups(today: date) -> Sequence[FollowUp]:
    query = select(FollowUp).where(
        FollowUp.done_at.is_(None), FollowUp.reminded_at.is_(None), FollowUp.due_on <= today
    )
    return db.session.scalars(query.order_by(FollowUp.due_on, FollowUp.id)).all()
