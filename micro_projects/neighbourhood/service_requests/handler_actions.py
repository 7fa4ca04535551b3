"""Actions of a service request's handler: answer, escalate, pass on, merge and publish."""

from __future__ import annotations

from datetime import date, datetime

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people import queries as people_queries
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.execution.contractors.providers.actions import enter_statement
from micro_projects.execution.project import award_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import require, require_found
from micro_projects.neighbourhood.problem_reports import clusters
from micro_projects.neighbourhood.problem_reports.urgent_actions import close_requests
from micro_projects.neighbourhood.service_requests import log_entries, notifications, queries, rules
from micro_projects.neighbourhood.service_requests.actions import clean_public_text
from micro_projects.neighbourhood.service_requests.dispatching import (
    add_history_entry,
    assign,
    find_paper_provider,
    get_recused_ids,
    handles,
    require_somebody_left,
)
from micro_projects.neighbourhood.service_requests.merge_queries import is_joinable, is_like
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import MACHINE
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE


def answer(
    by: Actor,
    matter: ServiceRequest,
    text: str,
    now: datetime,
    *,
    photo: StoredUpload | None = None,
    alt: str = "",
    done_on: date | None = None,
) -> None:
    """Record the handler's answer and ask the reporters whether it is solved. `done_on` is the work's real day."""
    permit(by, "matter.answer", matter.place_id, matter.path)
    require(handles(by, matter), rules.NOT_YOURS)
    MACHINE.target(matter.state, "answer")
    done_on = _check_earlier_day(matter, done_on, now)
    text = clean_public_text(text)
    file = attach_file(by, photo, matter.ref, matter.place_id, matter.path, alt, now) if photo else None
    if matter.office != "contractor":  # answering counts as review, except by a contractor
        _publish_unreviewed_entries(matter, now)
    close_requests(matter, now)
    _record_step(matter, "answer", by, now, text, file.id if file else None, done_on)
    apply_transition(matter, MACHINE, "answer", by=by, at=now, office=matter.office)
    matter.answered_at = matter.answered_at or now
    matter.asked = 1
    matter.due_at = now + rules.ASK_AGAIN
    db.session.flush()
    notifications.notify_about_request(
        queries.get_reporters_to_ask(matter), notifications.ANSWERED, matter, now
    )
    log_entries.answered(matter, now, done_on)


def _check_earlier_day(matter: ServiceRequest, done_on: date | None, now: datetime) -> date | None:
    """Return the real day of the work, or None if that is today."""
    today = now.astimezone(ZONE).date()
    if done_on in (None, today):
        return None
    first = matter.reported_at.astimezone(ZONE).date()
    if matter.about_id:  # a project's report may have been typed late too, so its date is no limit
        project = db.session.get_one(Project, matter.about_id)
        in_use_on = project.in_use_on if matter.kind == "defect" else None
        first = in_use_on or project.born_at.astimezone(ZONE).date()
    return check_real_day(done_on, today, first)


def _record_step(
    matter: ServiceRequest,
    act: str,
    by: Actor,
    now: datetime,
    text: str,
    file_id: int | None = None,
    day: date | None = None,
) -> None:
    """Add a handler's step to the history. One taken for a contractor on paper is marked and published as such."""
    if provider := find_paper_provider(by, matter):
        enter_statement(by, db.session.get_one(Project, matter.about_id), provider, "repair", now)
    add_history_entry(matter, act, by, now, text, file_id=file_id, helper=by if provider else None, day=day)


def post_progress(
    by: Actor,
    matter: ServiceRequest,
    text: str,
    now: datetime,
    *,
    photo: StoredUpload | None = None,
    alt: str = "",
) -> None:
    """Publish an update and notify the reporters. The request stays open, with the same deadline."""
    permit(by, "matter.answer", matter.place_id, matter.path)
    _require_open(by, matter)
    text = clean_public_text(text)
    file = attach_file(by, photo, matter.ref, matter.place_id, matter.path, alt, now) if photo else None
    _record_step(matter, "progress", by, now, text, file.id if file else None)
    audit_trail.write_audit_entry(by, "matter.progress", matter.ref, now)
    notifications.notify_about_request(queries.reporters(matter), notifications.PROGRESS, matter, now)


def send_back(by: Actor, matter: ServiceRequest, text: str, now: datetime) -> None:
    """Send a service request one level up with a reason. Allowed once per request."""
    permit(by, "matter.return", matter.place_id, matter.path)
    _require_open(by, matter)
    require(not matter.returned and rules.ABOVE[matter.office] != matter.office, rules.RETURNED)
    _record_step(matter, "return", by, now, clean_public_text(text))
    matter.returned = True
    _reassign(by, matter, "matter.return", rules.ABOVE[matter.office], now)


def pass_on(by: Actor, matter: ServiceRequest, text: str, now: datetime) -> None:
    """Pass a warranty defect to the contractor for repair, with a reason."""
    permit(by, "matter.pass_on", matter.place_id, matter.path)
    _require_open(by, matter)
    require(matter.firm_id is not None and matter.office != "contractor", rules.NO_FIRM)
    require(not is_reported_by_contractor(matter), rules.FIRM_REPORTED)
    add_history_entry(matter, "pass_on", by, now, clean_public_text(text))
    _reassign(by, matter, "matter.pass_on", "contractor", now)


def is_reported_by_contractor(matter: ServiceRequest) -> bool:
    """If its representative is a reporter, the contractor cannot handle the request."""
    return matter.firm_id is not None and award_queries.get_representative_id(
        matter.firm_id
    ) in queries.reporters(matter)


def _require_open(by: Actor, service_request: ServiceRequest) -> None:
    require(handles(by, service_request), rules.NOT_YOURS)
    MACHINE.target(service_request.state, "answer")


def _reassign(by: Actor, service_request: ServiceRequest, act: str, office: str, now: datetime) -> None:
    previous_office = service_request.office
    assign(service_request, office, now)
    audit_trail.write_audit_entry(
        by, act, service_request.ref, now, was=previous_office, office=service_request.office
    )


def join(by: Actor, matter: ServiceRequest, other: ServiceRequest, now: datetime) -> None:
    """Merge `matter` into the duplicate request `other` and notify its reporters, who become reporters of `other`."""
    permit(by, "matter.join", matter.place_id, matter.path)
    _require_open(by, matter)
    require(is_like(matter, other), rules.NOT_SAME)
    require(is_joinable(matter, other), rules.JOINED_LATER)
    reporter_ids = queries.reporters(matter)
    names = queries.holders(matter.path, None, now).names
    require_somebody_left(other, get_recused_ids(matter, names, reporter_ids), now)
    _record_step(matter, "join", by, now, other.code)
    # Repoint earlier merges so that chains never form.
    db.session.execute(
        update(ServiceRequest).where(ServiceRequest.joined_id == matter.id).values(joined_id=other.id)
    )
    matter.joined_id = other.id
    apply_transition(matter, MACHINE, "join", by=by, at=now, other=other.code)
    matter.due_at = None
    db.session.flush()
    notifications.notify_about_request(reporter_ids, notifications.JOINED, matter, now)
    log_entries.closed(matter, now, other.code)
    clusters.cluster_similar_requests(other, now)


def show(by: Actor, matter: ServiceRequest, now: datetime) -> None:
    """Make the unreviewed text and photos of a reporter without an account public."""
    permit(by, "matter.show", matter.place_id, matter.path)
    require(may_show(by, matter), rules.NOT_YOURS)
    require(_publish_unreviewed_entries(matter, now), rules.SEEN)
    audit_trail.write_audit_entry(by, "matter.show", matter.ref, now)


def may_show(by: Actor | None, matter: ServiceRequest) -> bool:
    """The assigned role, the moderator or (bar integrity complaints) a worker may publish the text."""
    if by is None or by.person_id is None:
        return False
    offices = {
        "moderator",
        *({matter.office} - {"contractor"}),
        *({"worker"} if matter.topic != "honesty" else ()),
    }
    return by.holds(frozenset(offices), matter.path) and by.id not in get_recused_ids(
        matter, {by.id: by.name}
    )


def _publish_unreviewed_entries(service_request: ServiceRequest, now: datetime) -> int:
    """Publish the request's unreviewed history entries and their unhidden photos; return the number of entries."""
    unreviewed = [entry for entry in queries.load_history(service_request) if entry.shown_at is None]
    hidden = moderation_queries.hidden("matter", [entry.id for entry in unreviewed]) if unreviewed else {}
    pictures = file_queries.by_ids(entry.file_id for entry in unreviewed if entry.id not in hidden)
    for entry in unreviewed:
        entry.shown_at = now
    for picture in pictures.values():
        picture.public = True
    db.session.flush()
    return len(unreviewed)


def reveal(by: Actor, matter: ServiceRequest, now: datetime) -> tuple[str, str]:
    """Return the reporter's (name, contact details) to the handler, and record the access in the audit trail."""
    permit(by, "matter.reveal", matter.place_id, matter.path)
    require(matter.office != "contractor" and handles(by, matter), rules.NOT_YOURS)
    contact = require_found(people_queries.secret(matter.reporter_id, "contact"), rules.NO_CONTACT)
    audit_trail.write_audit_entry(by, "matter.reveal", matter.ref, now)
    return people_queries.secret(matter.reporter_id, "name") or "", contact
