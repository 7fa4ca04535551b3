"""Early warning (监测预警): similar reports in one community within days are merged into a cluster, the ``signal``
kind.
"""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import Select, func, select, update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places import queries as place_queries
from micro_projects.db.query_cache import get_alias
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.problem_reports import rules
from micro_projects.neighbourhood.service_requests import log_entries, notifications, queries
from micro_projects.neighbourhood.service_requests.actions import dispatch, register
from micro_projects.neighbourhood.service_requests.dispatching import add_history_entry, invite
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import ABOVE, MACHINE, first_free
from micro_projects.web.access import permit


def cluster_similar_requests(matter: ServiceRequest, now: datetime) -> ServiceRequest | None:
    """Merge recent requests about the same duty into a new cluster, if enough people reported it."""
    line = duty_list_queries.line(matter.line_id)
    if line is None:
        return None
    similar = _list_similar_requests(matter, now)
    if _count_recent_reporters(similar, now) < rules.SIGNAL_FROM:
        return None
    place = place_queries.by_id(matter.place_id)
    cluster = register(
        audit_trail.new_subject("matter", queries.next_code(place), place.id, place.path),
        now,
        about_kind="place",
        about_code=place.code,
        about_title=rules.title(line.name, place.name),
        kind="signal",
        topic="danger",
        reporter_id=similar[0].reporter_id,
        line_id=line.id,
    )
    add_history_entry(cluster, "report", CLOCK_ACTOR, now)
    audit_trail.write_audit_entry(CLOCK_ACTOR, "matter.report", cluster.ref, now, kind=cluster.kind)
    reporters = {person for reporter_ids in queries.reporters_of(similar).values() for person in reporter_ids}
    dispatch(
        cluster, first_free(line.level, queries.holders(place.path, None, now).by_office, reporters), now
    )
    for member in similar:
        _merge_into_cluster(member, cluster, now)
    invite(
        cluster, ABOVE[cluster.office], CLOCK_ACTOR, now
    )  # after merging, so that all reporters are recused
    return cluster


def _list_similar_requests(service_request: ServiceRequest, now: datetime) -> Sequence[ServiceRequest]:
    """Return the community's unanswered requests on the same duty, recently reported or joined."""
    since = now - rules.SIGNAL_WITHIN
    neighbour = get_alias(ServiceRequest, "neighbour")
    joined = select(neighbour.id).where(
        neighbour.joined_id == ServiceRequest.id, neighbour.reported_at > since
    )
    query = select(ServiceRequest).join(SubjectRow, SubjectRow.id == ServiceRequest.id)
    query = query.where(
        SubjectRow.place_id == service_request.place_id,
        ServiceRequest.line_id.in_(duty_list_queries.same_lines(service_request.line_id)),
        ServiceRequest.kind == "trouble",
        ServiceRequest.state == "dispatched",
        (ServiceRequest.reported_at > since) | joined.exists(),
    )
    return db.session.scalars(query.order_by(ServiceRequest.id).limit(rules.SIGNAL_MOST)).all()


def _count_recent_reporters(similar: Sequence[ServiceRequest], now: datetime) -> int:
    ids = [member.id for member in similar]
    query = select(func.count(ServiceRequest.reporter_id.distinct())).where(
        ServiceRequest.id.in_(ids) | ServiceRequest.joined_id.in_(ids),
        ServiceRequest.reported_at > now - rules.SIGNAL_WITHIN,
    )
    return db.session.scalars(query).one()


def _merge_into_cluster(service_request: ServiceRequest, cluster: ServiceRequest, now: datetime) -> None:
    reporter_ids = queries.reporters(service_request)
    add_history_entry(service_request, "join", CLOCK_ACTOR, now, cluster.code)
    service_request.joined_id = service_request.signal_id = cluster.id
    apply_transition(service_request, MACHINE, "join", by=CLOCK_ACTOR, at=now, other=cluster.code)
    service_request.due_at = None
    db.session.flush()
    _repoint_merged_requests(service_request)
    notifications.notify_about_request(reporter_ids, notifications.JOINED, service_request, now)
    log_entries.closed(service_request, now, cluster.code)


def _repoint_merged_requests(service_request: ServiceRequest) -> None:
    """Repoint the service requests merged into `service_request` at its own merge target, so that no chain forms."""
    db.session.execute(
        update(ServiceRequest)
        .where(ServiceRequest.joined_id == service_request.id)
        .values(joined_id=service_request.joined_id)
    )


def select_left_behind() -> Select[int]:
    """Select the ids of clustered requests that still have others merged into them."""
    neighbour = get_alias(ServiceRequest, "neighbour")
    behind = select(neighbour.id).where(neighbour.joined_id == ServiceRequest.id).exists()
    return select(ServiceRequest.id).where(ServiceRequest.signal_id > 0, behind)


def gather(by: Actor, matter: ServiceRequest, now: datetime) -> None:
    """Move the requests merged into `matter` to the cluster that it joined."""
    permit(by, "matter.gather", matter.place_id, matter.path)
    _repoint_merged_requests(matter)
    audit_trail.write_audit_entry(by, "matter.gather", matter.ref, now)


def in_charge(signal: ServiceRequest, now: datetime) -> list[str]:
    """Return the names of the holders of the cluster's assigned role and of the level above."""
    holders = queries.holders(signal.path, None, now)
    offices = (signal.office, ABOVE[signal.office])
    return [
        holders.names[person] for office in offices for person in sorted(holders.by_office.get(office, ()))
    ]
