"""Queries for findings, answers and payment holds."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from datetime import date, datetime
from typing import Any

from sqlalchemy import (
    ColumnElement,
    Executable,
    Row,
    ScalarSelect,
    Select,
    SQLColumnExpression,
    func,
    select,
    tuple_,
)
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.findings.models import (
    FindingAnswer,
    FindingAttachment,
    FindingReview,
    PaymentHold,
)
from micro_projects.supervision.oversight.machine import FINDING
from micro_projects.supervision.oversight.models import Finding
from micro_projects.web.formatting import ZONE

FindingWithRaiser = tuple[Finding, str]
Reply = tuple[FindingAnswer | FindingReview, str]
"""With its text as redacted."""


def get_subject(kind: str, code: str) -> SubjectRow:
    query = select(SubjectRow).where(SubjectRow.kind == kind, SubjectRow.code == code)
    return require_found(db.session.scalar(query), rules.NOTHING_THERE)


def finding(code: str) -> Finding:
    row: Finding | None = db.session.scalar(*_select_finding(code))
    return require_found(row, rules.NO_FINDING)


@built_once
def _select_finding(code: str) -> Select[Finding]:
    query = select(Finding).options(undefer(Finding.told)).join(SubjectRow, SubjectRow.id == Finding.id)
    return query.where(SubjectRow.kind == "finding", SubjectRow.code == code)


def next_number(about_id: int) -> int:
    return (db.session.scalar(select(func.count()).where(Finding.about_id == about_id)) or 0) + 1


def of_subject(about_id: int) -> Sequence[FindingWithRaiser]:
    return [(row[0], row[1]) for row in db.session.execute(*_select_for_subject(about_id))]


@built_once
def _select_for_subject(about_id: int) -> Select[Finding, str]:
    return _join_raiser(select(Finding, Person.public_name).where(Finding.about_id == about_id).limit(100))


def of_payment(project_id: int, number: int) -> Sequence[FindingWithRaiser]:
    return [(row[0], row[1]) for row in db.session.execute(*_select_for_payment(project_id, number))]


@built_once
def _select_for_payment(project_id: int, number: int) -> Executable:
    query = select(Finding, Person.public_name).where(Finding.about_id == project_id)
    return _join_raiser(query.where(Finding.payment == number))


def open_of(about_id: int) -> list[int]:
    """Return the ids of a subject's open findings, excluding questions."""
    return [finding.id for finding in open_rows(about_id)]


def open_rows(about_id: int) -> Sequence[Finding]:
    """Return a subject's open findings, excluding questions."""
    query = select(Finding).where(
        Finding.about_id == about_id, Finding.state != "closed", Finding.severity != "question"
    )
    return db.session.scalars(query.order_by(Finding.id)).all()


def last_chances(findings: Sequence[Finding]) -> dict[int, datetime]:
    """Return when each second answer was rejected; the rectification period then no longer restarts."""
    keys = [(row.id, rules.MEND_ANEW * len(row.offices)) for row in findings if row.rounds >= rules.MEND_ANEW]
    query = select(FindingReview.finding_id, FindingReview.at).where(
        tuple_(FindingReview.finding_id, FindingReview.number).in_(keys), ~FindingReview.settled
    )
    return {row[0]: row[1] for row in db.session.execute(query)} if keys else {}


def count_about(
    project_id: SQLColumnExpression[int], during: Callable[[Any], ColumnElement[bool]] | None = None
) -> ScalarSelect[int]:
    """Return a subquery counting a project's defect findings, optionally only those whose time satisfies `during`."""
    # An outside notice is addressed to the community, so it is no part of a contractor's record.
    query = select(func.count()).where(Finding.about_id == project_id, Finding.outside_id.is_(None))
    if during is not None:
        query = query.where(during(Finding.raised_at))
    query = query.where((Finding.state != "closed") | (Finding.answers > 0))  # exclude withdrawn findings
    return query.where(Finding.severity.in_(rules.DEFECTS)).scalar_subquery()


def below(path: str, limit: int, *, after: int = 0, open_only: bool = False) -> Sequence[FindingWithRaiser]:
    """Return (finding, raiser's name) newest first, with ids below `after` (0 for the start)."""
    query = (
        select(Finding, Person.public_name)
        .join(SubjectRow, SubjectRow.id == Finding.id)
        .where(SubjectRow.path.startswith(path, autoescape=True))
    )
    if after:
        query = query.where(Finding.id < after)
    if open_only:
        query = query.where(Finding.state != "closed")
    return _fetch_with_raisers(query.limit(limit))


def _fetch_with_raisers(query: Select[Finding, str]) -> Sequence[FindingWithRaiser]:
    return [(row[0], row[1]) for row in db.session.execute(_join_raiser(query))]


def _join_raiser(query: Select[Finding, str]) -> Select[Finding, str]:
    joined = query.join(Person, Person.id == Finding.raised_by)
    return joined.options(undefer(Finding.told)).order_by(Finding.id.desc())


@built_once
def _select_responses(finding_ids: Sequence[int], *, model: Any) -> Select[Any, str, str]:
    redacted_text = redacted_columns.redact_column(
        model.text, Finding.about_kind, Finding.about_id, "finding.", "words"
    )
    return (
        select(model, Person.public_name, redacted_text)
        .join(Finding, Finding.id == model.finding_id)
        .join(Person, Person.id == model.by_id)
        .where(model.finding_id.in_(finding_ids))
    )


def list_answers(finding_id: int) -> Sequence[Row[FindingAnswer, str, str]]:
    return db.session.execute(*_select_responses([finding_id], model=FindingAnswer)).all()


def list_reviews(finding_id: int) -> Sequence[Row[FindingReview, str, str]]:
    return db.session.execute(*_select_responses([finding_id], model=FindingReview)).all()


def load_replies(finding_ids: Sequence[int]) -> dict[int, list[Reply]]:
    """Return each finding's answers and reviews, in order."""
    rows = [
        (row, text)
        for model in ((FindingAnswer, FindingReview) if finding_ids else ())
        for row, _name, text in db.session.execute(*_select_responses(finding_ids, model=model))
    ]
    replies: dict[int, list[Reply]] = {key: [] for key in finding_ids}
    for row, text in sorted(rows, key=lambda reply: reply[0].number):
        replies[row.finding_id].append((row, text))
    return replies


def get_last_answerer_id(finding: Finding) -> int:
    return db.session.get_one(FindingAnswer, (finding.id, finding.answers)).by_id


def find_last_step_day(finding: Finding) -> date:
    """Return the real day of what the pending step follows: the answers, the last review or the finding itself."""
    model = FindingAnswer if finding.state == "answered" else FindingReview
    steps = db.session.execute(select(model.given_on, model.at).filter_by(finding_id=finding.id))
    return max((given_on or at.astimezone(ZONE).date() for given_on, at in steps), default=finding.raised_on)


def list_attachments(finding_id: int) -> Sequence[Row[int, File]]:
    """Return (answer number or 0, file) for a finding's documents, oldest first."""
    query = select(FindingAttachment.answer, File).join_from(FindingAttachment, File).order_by(File.id)
    return db.session.execute(query.where(FindingAttachment.finding_id == finding_id)).all()


def hold_of(finding_id: int) -> PaymentHold | None:
    return db.session.get(PaymentHold, finding_id)


def holds(project_id: int) -> Sequence[Finding]:
    return db.session.scalars(*_select_holding_findings(project_id)).all()


@built_once
def _select_holding_findings(project_id: int) -> Select[Finding]:
    return (
        select(Finding)
        .options(undefer(Finding.told))
        .join(PaymentHold, PaymentHold.finding_id == Finding.id)
        .where(PaymentHold.project_id == project_id, PaymentHold.lifted_at.is_(None))
        .order_by(Finding.id)
    )


def holds_of(person_id: int, project_id: int) -> int:
    """Return how many holds a person has placed on a project, including lifted ones."""
    query = select(func.count()).where(PaymentHold.project_id == project_id, PaymentHold.by_id == person_id)
    return db.session.scalar(query) or 0


def overdue(now: datetime) -> Sequence[Finding]:
    return db.session.scalars(select_overdue(now)).all()


def is_late(now: Moment) -> ColumnElement[bool]:
    """The SQL form of `Finding.is_late`."""
    return (Finding.due_at <= now) & (Finding.grace_until.is_(None) | (Finding.grace_until <= now))


def select_overdue(now: Moment) -> Select[Finding]:
    query = select(Finding).where(
        Finding.state.in_(sorted(FINDING.states - {"closed"})),
        is_late(now),
        Finding.overdue_at.is_(None),
    )
    return query.order_by(Finding.due_at, Finding.id)


def select_to_escalate(now: Moment) -> Select[Finding]:
    """Select the overdue findings whose escalation is due. One left overdue by an earlier release is due at once."""
    query = select(Finding).where(
        Finding.state.in_(sorted(FINDING.states - {"closed"})),
        Finding.overdue_at.is_not(None),
        Finding.escalate_at.is_(None) | (Finding.escalate_at <= now),
    )
    return query.order_by(Finding.id)


def contracts_for(person_id: int, project_id: int) -> bool:
    query = (
        select(Contract.id)
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .where(
            Contract.project_id == project_id,
            Contract.ended_at.is_(None),
            Contractor.person_id == person_id,
        )
    )
    return db.session.scalar(query.limit(1)) is not None


def contractor_person(project_id: int) -> int | None:
    query = (
        select(Contractor.person_id)
        .join(Contract, Contract.contractor_id == Contractor.id)
        .where(Contract.project_id == project_id, Contract.ended_at.is_(None))
    )
    return db.session.scalar(query.limit(1))
