"""Queries on site visits, their participants and outstanding reports."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from sqlalchemy import ColumnElement, Select, String, cast, exists, func, select

from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.discussion.rules import may_speak
from micro_projects.deliberation.discussion.site_visits import rules
from micro_projects.deliberation.discussion.site_visits.models import (
    SiteVisit,
    VisitCancelled,
    VisitJoin,
    VisitPhoto,
    VisitPresent,
    VisitReport,
)
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal import authorship
from micro_projects.proposals.proposal.models import Proposal


@dataclass(slots=True)
class Visit:
    plan: SiteVisit
    planner: str
    report: VisitReport | None
    cancelled: VisitCancelled | None
    coming: list[tuple[int, str]] = field(default_factory=list)
    """(person id, public name) of those signed up."""
    present: list[str] = field(default_factory=list)
    photos: list[File] = field(default_factory=list)
    led_by: str = ""
    seen: str = ""
    """The report's findings. Like `led_by` and `present`, masked where the public log was redacted."""

    def state(self, now: datetime) -> str:
        """Return `coming`, `owed` (report pending), `overdue`, `reported` or `cancelled`."""
        return rules.state_of(
            self.plan.starts_at,
            self.plan.report_due_at,
            self.report is not None,
            self.cancelled is not None,
            now,
        )

    def days_over(self, now: datetime) -> int:
        """Return how many days the visit's report is overdue, rounded up."""
        return rules.days_over(self.plan.report_due_at, now)


def of_proposal(proposal_id: int, after: int, limit: int) -> list[Visit]:
    """Return a page of a proposal's site visits, newest first, in four queries. `after` is a cursor id, or 0."""
    rows = db.session.execute(*_select_of_proposal(proposal_id, after, newest=not after, limit=limit))
    visits = [Visit(*row[:4], led_by=row[4], seen=row[5] or "") for row in rows]
    _load_visit_details({item.plan.id: item for item in visits})
    return visits


@built_once
def _select_of_proposal(
    proposal_id: int, after: int, *, newest: bool, limit: int
) -> Select[SiteVisit, str, VisitReport, VisitCancelled, str, str]:
    leader = _mask_if_redacted(SiteVisit.leader, "person-")
    findings = _mask_if_redacted(VisitReport.found, "said-")
    query = select(SiteVisit, Person.public_name, VisitReport, VisitCancelled, leader, findings).join(
        Person, Person.id == SiteVisit.by_id
    )
    query = query.outerjoin(VisitReport, VisitReport.visit_id == SiteVisit.id)
    query = query.outerjoin(VisitCancelled, VisitCancelled.visit_id == SiteVisit.id)
    query = query.where(SiteVisit.proposal_id == proposal_id)
    if not newest:
        query = query.where(SiteVisit.id < after)
    return query.order_by(SiteVisit.id.desc()).limit(limit)


def _mask_if_redacted(text: Any, part: str, *conditions: Any) -> ColumnElement[str]:
    """Return an SQL expression for a site visit's column `text`, masked if it was redacted from the published
    report. `part` is the name prefix of the redactable piece (``person-`` or ``said-``), and `own` adds conditions.
    """
    return redacted_columns.redact_column(
        text, Proposal.KIND, SiteVisit.proposal_id, "visit.reported", part, *conditions
    )


def _load_visit_details(visits: dict[int, Visit]) -> None:
    """Add sign-ups, attendees and photos to the visits in place, using three queries."""
    ids = list(visits)
    if not ids:
        return
    for visit_id, person_id, name in db.session.execute(_select_sign_ups(ids)):
        visits[visit_id].coming.append((person_id, name))
    # the first name is the leader's
    is_own_part = ContentPart.name == "person-" + cast(VisitPresent.number + 1, String)
    name_column = func.coalesce(Person.public_name, VisitPresent.name)
    attendee_query = (
        select(
            VisitPresent.visit_id,
            _mask_if_redacted(name_column, "person-", is_own_part, LogEntry.issued_at == VisitReport.at),
        )
        .join(VisitReport, VisitReport.visit_id == VisitPresent.visit_id)
        .join(SiteVisit, SiteVisit.id == VisitPresent.visit_id)
        .outerjoin(Person, Person.id == VisitPresent.person_id)
        .where(VisitPresent.visit_id.in_(ids))
    )
    for visit_id, name in db.session.execute(attendee_query.order_by(VisitPresent.number)):
        visits[visit_id].present.append(name)
    photo_query = select(VisitPhoto.visit_id, File).join(File, File.id == VisitPhoto.file_id)
    for visit_id, file in db.session.execute(
        photo_query.where(VisitPhoto.visit_id.in_(ids)).order_by(File.id)
    ):
        visits[visit_id].photos.append(file)


def _select_sign_ups(ids: Sequence[int]) -> Any:
    query = select(VisitJoin.visit_id, VisitJoin.person_id, Person.public_name)
    query = query.join(Person, Person.id == VisitJoin.person_id)
    return query.where(VisitJoin.visit_id.in_(ids), VisitJoin.left_at.is_(None)).order_by(VisitJoin.id)


def count_visits(proposal_id: int) -> int:
    return db.session.scalar(select(func.count()).where(SiteVisit.proposal_id == proposal_id)) or 0


def may_plan(by: Actor, proposal: Proposal) -> bool:
    """The author, a community worker, an officer or the moderator may manage site visits."""
    return authorship.is_author(by, proposal) or by.holds(rules.PLANNERS, proposal.path)


def may_record(by: Actor, proposal: Proposal) -> bool:
    """Staff can record a past visit at any stage, the author only while visits can be planned."""
    is_staff = by.holds(rules.PLANNERS, proposal.path)
    return proposal.number is not None and (
        is_staff or (may_speak(proposal.state) and may_plan(by, proposal))
    )


def visit(token: str) -> tuple[SiteVisit, Proposal]:
    query = select(SiteVisit, Proposal).join(Proposal, Proposal.id == SiteVisit.proposal_id)
    row = require_found(db.session.execute(query.where(SiteVisit.token == token)).first(), rules.NO_VISIT)
    return row[0], row[1]


def list_coming_visits(proposal_ids: Sequence[int], now: datetime) -> list[tuple[SiteVisit, Proposal]]:
    """Return these proposals' visits that have neither started nor been cancelled."""
    query = select(SiteVisit, Proposal).join(Proposal, Proposal.id == SiteVisit.proposal_id)
    query = query.where(SiteVisit.proposal_id.in_(proposal_ids), SiteVisit.starts_at > now, _is_open())
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(SiteVisit.id))]


def outcome(visit_id: int) -> tuple[bool, bool]:
    """Return (is reported, is cancelled) for a site visit."""
    return db.session.get(VisitReport, visit_id) is not None, db.session.get(
        VisitCancelled, visit_id
    ) is not None


def coming(visit_id: int) -> dict[int, str]:
    """Return the public names of those signed up for a site visit, keyed by person id, in sign-up order."""
    return {row[1]: row[2] for row in db.session.execute(_select_sign_ups([visit_id]))}


def joined(visit_id: int, person_id: int) -> VisitJoin | None:
    query = select(VisitJoin).where(VisitJoin.visit_id == visit_id, VisitJoin.person_id == person_id)
    return db.session.scalar(query.where(VisitJoin.left_at.is_(None)))


def _is_open() -> ColumnElement[bool]:
    reported = exists().where(VisitReport.visit_id == SiteVisit.id).correlate(SiteVisit)
    cancelled = exists().where(VisitCancelled.visit_id == SiteVisit.id).correlate(SiteVisit)
    return ~reported & ~cancelled


def open_visits() -> ColumnElement[bool]:
    return _is_open()
