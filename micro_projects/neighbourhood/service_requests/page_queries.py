"""Queries for service request pages and lists, each in a fixed number of statements."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, and_, case, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import select_paying, select_year_ids
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.neighbourhood.service_requests.defect_queries import was_overdue
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.neighbourhood.service_requests.queries import OPEN, has_unreviewed_text, is_not_hidden
from micro_projects.neighbourhood.service_requests.rules import HOLDING

SHOWN = {
    "open": ServiceRequest.state.in_((*HOLDING, "costly", "proposed")),
    "solved": ServiceRequest.state.in_(("solved", "closed")),
}
"""List filters by name; any other name shows everything."""

PROJECTS = 100
"""Number of recent projects offered for reporting."""


class Figures(NamedTuple):
    """Counts of service requests of one kind. Merged requests count once and hidden ones not at all."""

    kind: str
    reported: int
    in_time: int
    solved: int
    reopened: int
    silent: int
    failed: int
    open: int
    unseen: int
    """Requests with text awaiting review."""


def reportable(place_id: int, limit: int = PROJECTS) -> Sequence[Project]:
    return db.session.scalars(*_select_reportable_projects(place_id, limit)).all()


@built_once
def _select_reportable_projects(place_id: int, limit: int) -> Select[Project]:
    query = select(Project).join(SubjectRow, SubjectRow.id == Project.id)
    return query.where(SubjectRow.place_id == place_id).order_by(Project.id.desc()).limit(limit)


def figures(place_id: int) -> list[Figures]:
    return [
        Figures(row[0], *(int(value or 0) for value in row[1:]))
        for row in db.session.execute(*_select_figures(place_id))
    ]


@built_once
def _select_figures(place_id: int) -> Select[str, int, int, int, int, int, int, int, int]:
    def count_matching(condition: ColumnElement[bool]) -> ColumnElement[int]:
        return func.sum(case((condition, 1), else_=0))

    return (
        select(
            ServiceRequest.kind,
            func.count(),
            count_matching(and_(ServiceRequest.answered_at.is_not(None), ~was_overdue())),
            count_matching(SHOWN["solved"]),
            count_matching(ServiceRequest.reopened > 0),
            count_matching(ServiceRequest.state == "silent"),
            count_matching(ServiceRequest.state == "failed"),
            count_matching(SHOWN["open"]),
            count_matching(has_unreviewed_text()),
        )
        .join(SubjectRow, SubjectRow.id == ServiceRequest.id)
        .where(SubjectRow.place_id == place_id, ServiceRequest.joined_id.is_(None), is_not_hidden())
        .group_by(ServiceRequest.kind)
        .order_by(ServiceRequest.kind)
    )


def total(of: Sequence[Figures]) -> Figures:
    return (
        Figures("", *(sum(column) for column in zip(*(row[1:] for row in of), strict=True))) if of else NONE
    )


NONE = Figures("", 0, 0, 0, 0, 0, 0, 0, 0)


class RequestRow(NamedTuple):
    """A service request in a list, with its report text if readable."""

    matter: ServiceRequest
    words: str


def of_place(place_id: int, part: str, before: int, limit: int) -> Sequence[RequestRow]:
    """Return a page of a community's service requests, newest first, filtered by `part` (a key of `SHOWN`)."""
    return _list_request_rows(SubjectRow.place_id == place_id, part, before, limit)


def list_open_problem_reports(place_id: int, limit: int) -> Sequence[RequestRow]:
    return _list_request_rows(
        and_(SubjectRow.place_id == place_id, ServiceRequest.about_id.is_(None)), "open", 0, limit
    )


def of_subject(about_id: int, part: str, before: int, limit: int) -> Sequence[RequestRow]:
    return _list_request_rows(ServiceRequest.about_id == about_id, part, before, limit)


def of_reporter(person_id: int, before: int, limit: int) -> Sequence[RequestRow]:
    """Return a page of a person's own service requests, newest first, including non-public text."""
    return _list_request_rows(
        ServiceRequest.reporter_id == person_id, "", before, limit, include_private=True
    )


def at_counter(person_id: int, place_id: int, worker_id: int) -> Sequence[ServiceRequest]:
    """Return a resident's open service requests that the worker may see at the counter, answered ones first.

    These are requests entered at the counter and those opened when the resident's project was judged unsolved.
    Self-submitted ones are excluded, and integrity complaints are visible only to the worker who entered them.
    """
    return db.session.scalars(*_select_counter_requests(person_id, place_id, worker_id)).all()


def confided_to(turn_id: int) -> set[int | None] | None:
    """Return the workers who may know the entry's author; None unless it is an integrity complaint."""
    query = select(ServiceRequestEvent.helper_id).join(
        ServiceRequest, ServiceRequest.id == ServiceRequestEvent.matter_id
    )
    return (
        set(
            db.session.scalars(
                query.where(ServiceRequestEvent.id == turn_id, ServiceRequest.topic == "honesty")
            )
        )
        or None
    )


def knows_reporter(worker_id: int, matter: ServiceRequest) -> bool:
    """Return whether the worker may know who reported this open service request."""
    return matter in at_counter(matter.reporter_id, matter.place_id, worker_id)


@built_once
def _select_counter_requests(person_id: int, place_id: int, worker_id: int) -> Select[ServiceRequest]:
    """Build the query for a resident's open service requests that a worker may see."""
    own_request = get_alias(ServiceRequest, "own")
    authored = (
        select(Project.id).where(Project.id == own_request.about_id, Project.author_id == person_id).exists()
    )
    request_ids = select(func.coalesce(own_request.joined_id, own_request.id)).where(
        own_request.reporter_id == person_id,
        or_(own_request.helper_id.is_not(None), and_(own_request.kind == "unsolved", authored)),
        or_(own_request.topic != "honesty", own_request.helper_id == worker_id),
    )
    query = select(ServiceRequest).join(SubjectRow, SubjectRow.id == ServiceRequest.id)
    query = query.where(ServiceRequest.id.in_(request_ids), SubjectRow.place_id == place_id, OPEN)
    return query.order_by(ServiceRequest.state != "answered", ServiceRequest.id.desc())


def _list_request_rows(
    condition: ColumnElement[bool], status_filter: str, before: int, limit: int, include_private: bool = False
) -> Sequence[RequestRow]:
    """Return a page of the requests that match `condition`.

    Non-public report text is blanked unless `include_private`.
    """
    is_report = and_(ServiceRequestEvent.matter_id == ServiceRequest.id, ServiceRequestEvent.act == "report")
    query = (
        select(ServiceRequest, ServiceRequestEvent)
        .join(SubjectRow, SubjectRow.id == ServiceRequest.id)
        .join(ServiceRequestEvent, is_report)
        .where(
            condition,
            *((SHOWN[status_filter],) if status_filter in SHOWN else ()),
            *((ServiceRequest.id < before,) if before else ()),
        )
        .order_by(ServiceRequest.id.desc())
        .limit(limit)
    )
    rows = [(row[0], row[1]) for row in db.session.execute(query)]
    hidden = moderation_queries.hidden("matter", [entry.id for _, entry in rows]) if rows else {}
    return [
        RequestRow(
            service_request,
            entry.text if include_private or (entry.shown_at and entry.id not in hidden) else "",
        )
        for service_request, entry in rows
    ]


def get_merge_count_and_reserve(trouble: ServiceRequest, year: int) -> tuple[int, bool]:
    """Return (requests merged into `trouble`, whether the cycle paying in `year` has urgent reserve)."""
    paying = select_paying(trouble.place_id, year).with_only_columns(Cycle.id).correlate(None)
    reserves = select(Cycle.id).join(LedgerAccount, LedgerAccount.owner_id.in_(select_year_ids(Cycle.id)))
    is_open = reserves.where(
        Cycle.id == paying.scalar_subquery(),
        Cycle.state == "open",
        LedgerAccount.kind == "urgent_reserve",
        LedgerAccount.balance > inline_literal(0),
    ).exists()
    row = db.session.execute(
        select(func.count(ServiceRequest.id), is_open).where(ServiceRequest.joined_id == trouble.id)
    ).one()
    return row[0], row[1]
