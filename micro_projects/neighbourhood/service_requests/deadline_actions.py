"""Scheduler actions on service requests: escalate, follow up and close. They never mark a request as solved."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.inbox.actions import batch_notifications
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.log.writer import batch_log_writes
from micro_projects.execution.contractors.hearing_actions import open_hearing
from micro_projects.execution.project import queries as project_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.neighbourhood.service_requests import log_entries, notifications, queries, rules
from micro_projects.neighbourhood.service_requests.dispatching import (
    add_history_entry,
    assign_all,
    build_history_entry,
    has_repair_time,
)
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import MACHINE
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def note_all_overdue(by: Actor, matters: Sequence[ServiceRequest], now: datetime) -> None:
    """Mark requests as overdue.

    Publish, escalate and notify. All the requests must share a role, duty, area and deadline.
    """
    require(matters, rules.NOT_DUE)
    first = matters[0]
    place = place_queries.by_id(first.place_id)  # keeps it in the session for the log entries below
    permit(by, "matter.note_overdue", place.id, first.path)
    require(
        all(
            service_request.state == "dispatched" and _is_due(service_request, now)
            for service_request in matters
        ),
        rules.NOT_DUE,
    )
    office = first.office
    until = first.due_at
    reporters = queries.reporters_of(matters)
    assert until is not None
    holders = queries.holders(first.path, first.firm_id, now, in_grid=first.grid_id is not None)
    if not holders.by_office.get(office) or (office == "contractor" and not has_repair_time(first)):
        # Nobody could answer, or agreed to by now, so nobody is late.
        assign_all(matters, rules.ABOVE[office], now, reporters)
        audit_trail.write_each(
            by, "matter.reassign", [(request.ref, None) for request in matters], now, was=office
        )
        return
    last_day = (until - timedelta(seconds=1)).astimezone(ZONE).date()
    db.session.add_all(
        build_history_entry(service_request, "overdue", by, now, day=last_day) for service_request in matters
    )
    for service_request in matters:
        service_request.overdue_at = service_request.overdue_at or now
    assign_all(matters, rules.ABOVE[office], now, reporters)
    with batch_log_writes(), batch_notifications():
        for service_request in matters:
            audit_trail.write_audit_entry(
                by, "matter.overdue", service_request.ref, now, was=office, office=service_request.office
            )
            notifications.notify_about_request(
                reporters[service_request.id],
                notifications.ON if service_request.office != office else notifications.STILL,
                service_request,
                now,
            )
            log_entries.overdue(service_request, office, until, now)
    if office == "contractor":  # defects are never grouped
        assert first.about_id is not None
        open_hearing(by, project_queries.by_id(first.about_id), "defect", now, known_at=first.reported_at)


def ask_again(by: Actor, matter: ServiceRequest, now: datetime) -> None:
    """Ask the reporters, four weeks after the answer, whether the problem is still solved."""
    permit(by, "matter.ask_again", matter.place_id, matter.path)
    require(matter.asked == 1 and _is_due(matter, now), rules.NOT_DUE)
    add_history_entry(matter, "ask_again", by, now)
    matter.asked = 2
    matter.due_at = now + rules.REPLY
    db.session.flush()
    audit_trail.write_audit_entry(by, "matter.ask_again", matter.ref, now)
    notifications.notify_about_request(
        queries.get_reporters_to_ask(matter), notifications.ASK_AGAIN, matter, now
    )


def close_unanswered(by: Actor, matter: ServiceRequest, now: datetime) -> None:
    """End a service request whose follow-up went unanswered: close it if confirmed earlier, otherwise let it lapse."""
    permit(by, "matter.rest", matter.place_id, matter.path)
    require(matter.asked == 2 and _is_due(matter, now), rules.NOT_DUE)
    apply_transition(matter, MACHINE, "close" if matter.state == "solved" else "lapse", by=by, at=now)
    matter.due_at = None
    db.session.flush()
    log_entries.closed(matter, now)


def _is_due(service_request: ServiceRequest, now: datetime) -> bool:
    return service_request.due_at is not None and service_request.due_at <= now
