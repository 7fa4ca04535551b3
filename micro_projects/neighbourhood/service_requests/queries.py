"""Service request queries for actions, scheduled jobs and other packages."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, String, and_, cast, exists, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.models import Account
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.models import ModerationReview
from micro_projects.deliberation.moderation.rules import ContributionText
from micro_projects.disclosure.masks.queries import select_original
from micro_projects.execution.contractors.models import Contractor
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor, Holding
from micro_projects.kernel.refusal import require_found
from micro_projects.neighbourhood.service_requests.merge_queries import joinable
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.neighbourhood.service_requests.rules import MACHINE, NO_MATTER, OFFICES

OPEN = ServiceRequest.state.not_in(MACHINE.finals)
MOST_ALIKE = 500
"""Maximum number of merge candidates offered on a page."""


def by_code(code: str) -> ServiceRequest:
    return require_found(db.session.scalar(*_select_by_code(code)), NO_MATTER)


@built_once
def _select_by_code(code: str) -> Select[ServiceRequest]:
    query = select(ServiceRequest).join(SubjectRow, SubjectRow.id == ServiceRequest.id)
    return query.where(SubjectRow.kind == "matter", SubjectRow.code == code)


def by_id(matter_id: int) -> ServiceRequest:
    return db.session.get_one(ServiceRequest, matter_id)


def of_turn(turn_id: int) -> ServiceRequest:
    query = select(ServiceRequest).join(
        ServiceRequestEvent, ServiceRequestEvent.matter_id == ServiceRequest.id
    )
    return db.session.scalars(query.where(ServiceRequestEvent.id == turn_id)).one()


def next_code(place: Place) -> str:
    """Return the code for a community's next neighbourhood service request, such as ``FT-LH-M7``."""
    query = select(SubjectRow.code).join(ServiceRequest, ServiceRequest.id == SubjectRow.id)
    query = query.where(SubjectRow.place_id == place.id, ServiceRequest.about_id.is_(None))
    last = db.session.scalar(query.order_by(SubjectRow.id.desc()).limit(1)) or "-M0"
    return f"{place.code}-M{int(last.rpartition('-M')[2]) + 1}"


def next_number(about_id: int) -> int:
    return 1 + (db.session.scalar(select(func.count()).where(ServiceRequest.about_id == about_id)) or 0)


def list_history_entries(matter_id: int) -> Sequence[ServiceRequestEvent]:
    return db.session.scalars(*_select_history_entries(matter_id)).all()


@built_once
def _select_history_entries(matter_id: int) -> Select[ServiceRequestEvent]:
    query = select(ServiceRequestEvent).where(ServiceRequestEvent.matter_id == matter_id)
    return query.order_by(ServiceRequestEvent.id)


def load_history(matter: ServiceRequest) -> Sequence[ServiceRequestEvent]:
    """Return a service request's history, oldest first; for a cluster (signal), include its member reports."""
    if matter.kind != "signal":
        return list_history_entries(matter.id)
    member_ids = select(ServiceRequest.id).where(ServiceRequest.signal_id == matter.id)
    reports = ServiceRequestEvent.matter_id.in_(member_ids) & (ServiceRequestEvent.act == "report")
    query = select(ServiceRequestEvent).where((ServiceRequestEvent.matter_id == matter.id) | reports)
    return db.session.scalars(query.order_by(ServiceRequestEvent.id)).all()


def get_complaint_text(matter: ServiceRequest) -> str:
    """Return all the reporters' text in a service request and those merged into it, joined by newlines."""
    return load_complaint_texts([matter.id])[matter.id]


def load_complaint_texts(ids: Sequence[int]) -> dict[int, str]:
    """Return the reporters' text of each request, by id.

    Held and hidden text is included, since whoever it names is still recused.
    """
    written = select_original(ServiceRequestEvent.text, cast(ServiceRequestEvent.id, String))
    query = (
        select(ServiceRequest.id, ServiceRequest.joined_id, written)
        .join(ServiceRequestEvent, ServiceRequest.id == ServiceRequestEvent.matter_id)
        .where(
            ServiceRequest.id.in_(ids) | ServiceRequest.joined_id.in_(ids),
            ServiceRequestEvent.act.in_(("report", "deny")),
        )
    )
    texts: dict[int, list[str]] = {request_id: [] for request_id in ids}
    for own_id, joined_id, text in db.session.execute(query):
        for request_id in (own_id, joined_id):
            if request_id in texts:
                texts[request_id].append(text)
    return {request_id: "\n".join(lines) for request_id, lines in texts.items()}


def get_history_version(course: Sequence[ServiceRequestEvent]) -> int:
    """Return the id of the latest report or denial with content, or 0, for optimistic locking."""
    entry_ids = (
        entry.id for entry in course if entry.act in ("report", "deny") and (entry.text or entry.file_id)
    )
    return max(entry_ids, default=0)


def reporters(matter: ServiceRequest) -> set[int]:
    """Return the person ids of a request's reporter and the reporters of requests merged or clustered into it."""
    joined = select(ServiceRequest.reporter_id).where(
        or_(ServiceRequest.joined_id == matter.id, ServiceRequest.signal_id == matter.id)
    )
    return {matter.reporter_id, *db.session.scalars(joined)}


def reporters_of(matters: Sequence[ServiceRequest]) -> dict[int, set[int]]:
    reporter_ids = {service_request.id: {service_request.reporter_id} for service_request in matters}
    for joined_id, signal_id, person in db.session.execute(*_select_reporters_of(list(reporter_ids))):
        for target_id in (joined_id, signal_id):
            if target_id in reporter_ids:
                reporter_ids[target_id].add(person)
    return reporter_ids


@built_once
def _select_reporters_of(ids: Sequence[int]) -> Select[int | None, int | None, int]:
    """Select (merged-into id, cluster id, reporter id) of requests merged or clustered into these."""
    query = select(ServiceRequest.joined_id, ServiceRequest.signal_id, ServiceRequest.reporter_id)
    return query.where(or_(ServiceRequest.joined_id.in_(ids), ServiceRequest.signal_id.in_(ids)))


def reported_by(person_id: int) -> Select[int]:
    """Build a subquery for the ids of a person's service requests, following merges."""
    own_request = get_alias(ServiceRequest, "own")
    return select(func.coalesce(own_request.joined_id, own_request.id)).where(
        own_request.reporter_id == person_id
    )


def get_reporters_to_ask(matter: ServiceRequest) -> set[int]:
    """Return the ids of the reporters to ask whether the problem is solved, excluding anyone who answered it."""
    return reporters(matter) - answerers(list_history_entries(matter.id))


def answerers(turns_: Sequence[ServiceRequestEvent]) -> set[int | None]:
    return {entry.by_id for entry in turns_ if entry.act == "answer"}


def find_replaceable_reply(
    by: Actor | None, matter: ServiceRequest, history: Sequence[ServiceRequestEvent]
) -> ServiceRequestEvent | None:
    """Return the reply that staff entered for the actor, unless a later answer or reply has overtaken it."""
    last = next((entry for entry in reversed(history) if entry.act in ("answer", "confirm", "deny")), None)
    is_open = matter.state == "solved" or MACHINE.can(matter.state, "replace_reply")
    return last if by and last and is_open and last.helper_id and last.by_id == by.person_id else None


def has_account(person_id: int) -> bool:
    """Return whether the person has an account, which implies a verified identity."""
    return db.session.get(Account, person_id) is not None


class Holders(NamedTuple):
    """Potential handlers of a service request by role, with their public names."""

    by_office: Mapping[str, frozenset[int]]
    names: Mapping[int, str]


def holders(path: str, firm_id: int | None, now: datetime, *, in_grid: bool = False) -> Holders:
    """Return who can act today in each role, and for the contractor; `in_grid` means it is a grid."""
    rows = people_queries.holders(path, now, ("worker", "affairs", "officer", "district"))
    by_office: dict[str, set[int]] = {}
    available = leave_queries.find_available((holder.person_id for holder in rows), now)
    for holder in (row for row in rows if row.person_id in available):
        of_grid = in_grid and holder.path == path and holder.role == "worker"
        by_office.setdefault("grid" if of_grid else holder.role, set()).add(holder.person_id)
    if firm_id is not None:
        contractor = db.session.get_one(Contractor, firm_id)
        if contractor.on_paper:
            by_office["contractor"] = by_office.get("worker") or by_office.get("officer", set())
        elif contractor.kind != "staff" and has_account(contractor.person_id):
            by_office["contractor"] = {contractor.person_id}
    holders_by_office = {office: frozenset(people_) for office, people_ in by_office.items()}
    return Holders(holders_by_office, {holder.person_id: holder.name for holder in rows})


def others_open(matter: ServiceRequest, limit: int = MOST_ALIKE) -> Sequence[tuple[str, str]]:
    """Return (code, report text) of the requests that `by_code` can be merged into, newest first."""
    query = joinable(matter).order_by(ServiceRequest.id.desc()).limit(limit)
    return [(row[0].code, row[1]) for row in db.session.execute(query)]


# Queries for other packages


def has_open(about_id: int, kind: str) -> bool:
    query = select(ServiceRequest.id).where(
        ServiceRequest.about_id == about_id, ServiceRequest.kind == kind, OPEN
    )
    return db.session.scalar(query.limit(1)) is not None


def load_contribution_texts(ids: Sequence[int]) -> dict[int, ContributionText]:
    """Return the author, text, URL and area by entry id, for moderation."""
    query = (
        select(ServiceRequestEvent, SubjectRow)
        .join(SubjectRow, SubjectRow.id == ServiceRequestEvent.matter_id)
        .where(ServiceRequestEvent.id.in_(ids), ServiceRequestEvent.act.in_(("report", "confirm", "deny")))
    )
    return {
        entry.id: ContributionText(
            entry.by_id or 0, entry.text, f"/matters/{row.code}", row.place_id, row.path
        )
        for entry, row in db.session.execute(query)
    }


def photo_of(turn_id: int) -> File | None:
    query = select(File).join(ServiceRequestEvent, ServiceRequestEvent.file_id == File.id)
    return db.session.scalar(query.where(ServiceRequestEvent.id == turn_id))


def photo_only_for() -> ColumnElement[int]:
    """Give the author's id if moderation hid the report, as only they may open its photo; else NULL."""
    beside = (ServiceRequestEvent.matter_id == File.subject_id, ServiceRequestEvent.file_id == File.id)
    return moderation_queries.author_if_hidden("matter", ServiceRequestEvent.id, *beside)


# Queries for the scheduler


def late(now: datetime) -> Sequence[ServiceRequest]:
    return _list_past_deadline("dispatched", now)


TOGETHER = ("line_id", "grid_id", "office", "topic", "due_at")
"""Columns that overdue requests must share to be escalated together."""


def get_escalation_key(matter: ServiceRequest) -> tuple[Any, ...]:
    """Return the key that groups overdue requests.

    Only neighbourhood problems escalate together; other kinds need their handlers found singly.
    """
    if matter.kind != "trouble":
        return (matter.id,)
    return (0, matter.place_id, *(getattr(matter, name) for name in TOGETHER))


def late_like(matter: ServiceRequest, most: int) -> Sequence[ServiceRequest]:
    """Return up to `most` service requests, starting with `by_code`, that can be escalated together with it."""
    if matter.kind != "trouble":
        return [matter]
    same = [getattr(ServiceRequest, name) == getattr(matter, name) for name in TOGETHER]
    query = select(ServiceRequest).join(SubjectRow, SubjectRow.id == ServiceRequest.id)
    query = query.where(ServiceRequest.state == "dispatched", ServiceRequest.kind == "trouble", *same)
    query = query.where(SubjectRow.place_id == matter.place_id, ServiceRequest.id >= matter.id)
    return db.session.scalars(query.order_by(ServiceRequest.id).limit(most)).all()


def to_ask(now: datetime) -> Sequence[ServiceRequest]:
    """Return the answered service requests that are due their four-week follow-up question."""
    return [candidate for candidate in _list_past_deadline("answered", now, "solved") if candidate.asked < 2]


def list_unanswered_follow_ups(now: datetime) -> Sequence[ServiceRequest]:
    return [candidate for candidate in _list_past_deadline("answered", now, "solved") if candidate.asked >= 2]


def to_expire(now: datetime) -> Sequence[ServiceRequest]:
    """Return the service requests needing funding that nobody made into a proposal in time."""
    return _list_past_deadline("costly", now)


def proposed(proposal_id: int) -> Sequence[ServiceRequest]:
    return db.session.scalars(*_select_awaiting_proposal(proposal_id)).all()


@built_once
def _select_awaiting_proposal(proposal_id: int) -> Select[ServiceRequest]:
    return (
        select(ServiceRequest)
        .where(ServiceRequest.proposal_id == proposal_id, ServiceRequest.state == "proposed")
        .order_by(ServiceRequest.id)
    )


def _list_past_deadline(state: str, now: datetime, *other_states: str) -> Sequence[ServiceRequest]:
    query = select(ServiceRequest).where(
        ServiceRequest.state.in_((state, *other_states)), ServiceRequest.due_at <= now
    )
    return db.session.scalars(query.order_by(ServiceRequest.due_at, ServiceRequest.id)).all()


# Queries for the task list


def to_answer(actor_id: int, offices: Sequence[tuple[str, str]], limit: int) -> Sequence[ServiceRequest]:
    """Return the requests awaiting an answer or assistance; `offices` are (role, area path) pairs."""
    holdings = tuple(
        Holding(role, 0, path) for role, path in offices if role in OFFICES or role == "contractor"
    )
    return (
        db.session.scalars(*_select_awaiting_answer(Actor(actor_id, "", holdings), limit)).all()
        if holdings
        else []
    )


@built_once
def _select_awaiting_answer(actor: Actor, limit: int) -> Select[ServiceRequest]:
    """Build the query for service requests awaiting the actor's answer, excluding their own reports."""
    conditions = [
        condition
        for holding in actor.holdings
        if holding.role != "contractor"
        for condition in _iter_role_conditions(holding.role, holding.path)
    ]
    if "contractor" in actor.roles:
        conditions.append(
            and_(
                ServiceRequest.office == "contractor",
                ServiceRequest.firm_id.in_(_select_represented_contractors(actor.id)),
            )
        )
    query = select(ServiceRequest).join(SubjectRow, SubjectRow.id == ServiceRequest.id)
    query = query.where(
        ServiceRequest.state == "dispatched",
        ServiceRequest.id.not_in(reported_by(actor.id)),
        or_(*conditions),
    )
    return query.order_by(ServiceRequest.due_at, ServiceRequest.id).limit(limit)


def _iter_role_conditions(role: str, path: str) -> Iterator[ColumnElement[bool]]:
    """Match the requests that `role` at `path` handles or was asked to assist with."""
    in_area = starts_with(SubjectRow.path, path)
    if role == "worker":
        in_grid = and_(ServiceRequest.grid_id.is_not(None), SubjectRow.path == path)
        yield and_(in_grid, or_(ServiceRequest.office == "grid", asked_to_help("grid")))
        in_area = and_(in_area, ~in_grid)
    yield and_(in_area, or_(ServiceRequest.office == role, asked_to_help(role)))


def asked_to_help(office: str) -> ColumnElement[bool]:
    """Build the SQL condition that the role `office` was asked to assist with a request and has not yet replied."""
    invitation = aliased(ServiceRequestEvent)
    reply = aliased(ServiceRequestEvent)
    has_replied = exists().where(
        reply.matter_id == ServiceRequest.id,
        reply.act == "part",
        reply.office == office,
        reply.id > invitation.id,
    )
    return exists().where(
        invitation.matter_id == ServiceRequest.id,
        invitation.act == "invite",
        invitation.office == office,
        ~has_replied,
    )


def _select_represented_contractors(person_id: int) -> Select[int]:
    return select(Contractor.id).where(Contractor.person_id == person_id)


def has_unreviewed_text() -> ColumnElement[bool]:
    """Build the SQL condition that a service request has text that is neither reviewed nor hidden."""
    request_ids = select(ServiceRequestEvent.matter_id).where(
        ServiceRequestEvent.shown_at.is_(None),
        ServiceRequestEvent.id.not_in(moderation_queries.hidden_ids("matter")),
    )
    return ServiceRequest.id.in_(request_ids)  # uncorrelated, so it is evaluated once


def is_not_hidden() -> ColumnElement[bool]:
    """Match a request whose report, or that of some request merged into it, is not hidden."""
    hidden = select(ServiceRequestEvent.matter_id).where(
        ServiceRequestEvent.id.in_(
            moderation_queries.hidden_ids("matter").where(ModerationReview.state != "held")
        ),
        ServiceRequestEvent.act == "report",
    )
    neighbour = get_alias(ServiceRequest, "neighbour")
    joined = select(neighbour.id).where(neighbour.joined_id == ServiceRequest.id, neighbour.id.not_in(hidden))
    return ServiceRequest.id.not_in(hidden) | joined.correlate(ServiceRequest).exists()
