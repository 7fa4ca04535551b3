"""Queries for the register of findings. A `condition` may refer to `Finding` and its own `SubjectRow`."""

from __future__ import annotations

from collections import defaultdict
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Label, func, literal, select, true, type_coerce
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.types import MoneyType
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.facts.recovery_queries import select_for_finding
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.supervision.oversight.findings.models import Finding, FindingAnswer, FindingReview
from micro_projects.supervision.oversight.findings.queries import is_late


class Entry(NamedTuple):
    finding: Finding
    place: Place
    title: str | None
    recovered: Money | None

    @property
    def outstanding(self) -> Money | None:
        """The money not recovered, also after closing; None if the finding is withdrawn or names no amount."""
        return self.finding.compute_outstanding(self.recovered or ZERO)


class Totals(NamedTuple):
    """The register's totals. `amount` leaves out withdrawn findings."""

    findings: int
    overdue: int
    amount: Money
    recovered: Money
    outstanding: Money = ZERO


def build_condition(place: Place, year: int | None, status: str, now: datetime) -> ColumnElement[bool]:
    by_status = {
        "open": Finding.state != "closed",
        "overdue": is_late(now),
        "closed": Finding.state == "closed",
        "unrecovered": _is_not_withdrawn() & (_build_outstanding_column() > ZERO),
    }
    in_year = SubjectRow.cycle_id.in_(select(Cycle.id).where(Cycle.year == year)) if year else true()
    return SubjectRow.path.startswith(place.path, autoescape=True) & in_year & by_status.get(status, true())


def list_entries(condition: ColumnElement[bool], offset: int = 0, limit: int | None = None) -> list[Entry]:
    """Return open findings by deadline, then closed ones, newest first."""
    query = (
        select(Finding, Place, Project.title, _build_recovered_column())
        .join_from(Finding, SubjectRow, SubjectRow.id == Finding.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .outerjoin(Project, Project.id == Finding.about_id)
        .options(undefer(Finding.told))
        .where(condition)
        .order_by(Finding.due_at.is_(None), Finding.due_at, Finding.id.desc())
    )
    return [Entry(*row) for row in db.session.execute(query.offset(offset).limit(limit))]


def load_totals(condition: ColumnElement[bool], now: datetime) -> Totals:
    query = select(
        func.count(),
        func.count().filter(is_late(now)),
        func.sum(Finding.amount).filter(_is_not_withdrawn()),
        func.sum(_build_recovered_column()),
        func.sum(_build_outstanding_column()).filter(_is_not_withdrawn()),
    ).join_from(Finding, SubjectRow, SubjectRow.id == Finding.id)
    findings, overdue, amount, recovered, outstanding = db.session.execute(query.where(condition)).one()
    return Totals(findings, overdue, amount or ZERO, recovered or ZERO, outstanding or ZERO)


def load_responses(condition: ColumnElement[bool]) -> defaultdict[int, dict[str, str]]:
    """Return, by finding id, each office's latest answer and under "" its review, with redactions applied."""
    responses: defaultdict[int, dict[str, str]] = defaultdict(dict)
    sources: tuple[tuple[Any, Any, ColumnElement[bool]], ...] = (
        (FindingAnswer, FindingAnswer.office, true()),
        (FindingReview, literal(""), FindingReview.number == Finding.answers),
    )
    for model, author, is_current in sources:
        redacted = redacted_columns.redact_column(
            model.text, Finding.about_kind, Finding.about_id, "finding.", "words"
        )
        query = (
            select(Finding.id, author, redacted)
            .join_from(Finding, model, model.finding_id == Finding.id)
            .join(SubjectRow, SubjectRow.id == Finding.id)
            .where(condition, is_current, model.text != "")
        )
        for finding_id, office, text in db.session.execute(query.order_by(model.number)):
            responses[finding_id][office] = text
    return responses


def find_corrected_subjects(condition: ColumnElement[bool]) -> set[int]:
    """Return the ids of the corrected records that the matching findings are about."""
    about = (
        select(Finding.about_id)
        .join(SubjectRow, SubjectRow.id == Finding.id)
        .where(condition)
        .correlate(None)
    )
    return set(
        db.session.scalars(
            select(SubjectRow.id).where(SubjectRow.id.in_(about), SubjectRow.is_corrected.is_(True))
        )
    )


def _is_not_withdrawn() -> ColumnElement[bool]:
    return (Finding.state != "closed") | (Finding.answers > 0)


def _build_outstanding_column() -> ColumnElement[Money]:
    """Return the money not yet recovered on the enclosing query's finding; NULL if it names no amount."""
    return type_coerce(Finding.amount - func.coalesce(_build_recovered_column(), 0), MoneyType())


def _build_recovered_column() -> Label[Money]:
    return type_coerce(func.nullif(select_for_finding(Finding.id), 0), MoneyType()).label("recovered")
