"""Actions for reporting a service request, with or without an account, and dispatching it."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any, NamedTuple

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.actions import attach_file
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people import actions as people_actions
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.activation.queries import logins
from micro_projects.community.people.models import RollEntry
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.moderation import actions as moderation_actions
from micro_projects.deliberation.moderation import holding
from micro_projects.execution.imported import queries as imported_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel import base32
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import require
from micro_projects.kernel.text import clean_paragraphs
from micro_projects.neighbourhood.problem_reports.rules import ME_TOO
from micro_projects.neighbourhood.service_requests import log_entries, notifications, queries, rules
from micro_projects.neighbourhood.service_requests.dispatching import add_history_entry, assign, pack_of
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import MACHINE
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.access import may, permit
from micro_projects.web.formatting import ZONE

VISITOR = Actor(None, "没有账号的居民")  # zh only
"""The actor for a reporter who is not signed in, until a person record is created for them."""
FOLLOW_CODE = "follow_code"
"""The encrypted person field that holds a reporter's tracking code."""


class GuestReporter(NamedTuple):
    name: str = ""
    contact: str = ""


def report(
    by: Actor,
    about: Project,
    topic: str,
    text: str,
    now: datetime,
    *,
    photo: StoredUpload | None = None,
    stranger: GuestReporter | None = None,
    resident: RollEntry | None = None,
    found_on: date | None = None,
) -> ServiceRequest:
    """`stranger` is a reporter without an account; `resident` is a roll entry a worker reports for.

    Every deadline runs from now, however early `found_on` is.
    """
    found_on = check_real_day(found_on, now.astimezone(ZONE).date(), about.born_at.astimezone(ZONE).date())
    require(topic in rules.TOPICS, rules.NO_TOPIC)
    text = clean_public_text(text)
    is_own = stranger is None and resident is None
    if is_own and topic == "work" and may(by, "matter.help", about.place_id, about.path):
        stranger = GuestReporter()  # as its reporter, a worker would be barred from recording the repair
    reporting = resolve_reporter(by, about.place_id, about.path, pack_of(about), now, stranger, resident)
    contractor_id = _find_warranty_contractor_id(about, now)
    service_request = _register_project_request(
        about,
        kind=rules.kind_of(topic, contractor_id is not None),
        topic=topic,
        reporter_id=reporting.reporter.id,
        contractor_id=contractor_id,
        now=now,
    )
    record_report(service_request, reporting, text, photo, now, found_on)
    dispatch(service_request, rules.get_initial_office(service_request.kind, topic), now, found_on)
    return service_request


class ReporterContext(NamedTuple):
    """The reporter, the assisting worker if any, and whether the text is public immediately."""

    reporter: Actor
    helper: Actor | None
    shown: bool


def resolve_reporter(
    by: Actor,
    place_id: int,
    path: str,
    pack: Ruleset,
    now: datetime,
    stranger: GuestReporter | None = None,
    resident: RollEntry | None = None,
) -> ReporterContext:
    """Check the permission and posting limit for reporting a problem; return (reporter, assisting worker, whether
    the text is public at once). A `stranger`, who has no account, gets a person record and tracking code.
    """
    permit(by, "matter.report", place_id, path)
    is_assisted = resident is not None or stranger is not None
    helper = by if is_assisted and by.person_id is not None else None
    if helper is not None:
        permit(by, "matter.help", place_id, path)
    reporter = (
        _create_guest_reporter(by, stranger, now)
        if stranger is not None
        else _build_resident_actor(resident) or by
    )
    if stranger is None:
        moderation_actions.require_below_hourly_limit(reporter.id, pack, now)
    return ReporterContext(reporter, helper, stranger is None or helper is not None)


def record_report(
    made: ServiceRequest,
    who: ReporterContext,
    text: str,
    photo: StoredUpload | None,
    now: datetime,
    found_on: date | None = None,
) -> None:
    """Store the text and photo as the first history entry, register it for moderation and audit it."""
    reporter, helper, is_public = who
    is_held = (text != ME_TOO or photo is not None) and holding.covers_text(text, made.place_id)
    is_public |= is_held  # one review is enough for a visitor's text
    made.helper_id = helper.id if helper else None
    alt = " ".join(text.split())  # the report doubles as the photo's alt text
    file = (
        attach_file(reporter, photo, made.ref, made.place_id, made.path, alt, now, public=is_public)
        if photo
        else None
    )
    entry = add_history_entry(
        made,
        "report",
        reporter,
        now,
        text,
        file_id=file.id if file else None,
        helper=helper,
        shown=is_public,
        day=found_on,
    )
    moderation_actions.register_contribution(
        "matter", entry.id, reporter.id, made.place_id, now, may_hold=is_held
    )
    on_behalf_of = reporter.id if helper else None
    audit_trail.write_audit_entry(
        helper or reporter, "matter.report", made.ref, now, on_behalf_of=on_behalf_of, kind=made.kind
    )


def open_unsolved(project: Project, by: Actor, now: datetime) -> None:
    """Open one request for a project that residents judged ineffective, and notify whoever wanted it."""
    if queries.has_open(project.id, "unsolved"):
        return
    service_request = _register_project_request(
        project,
        kind="unsolved",
        topic="other",
        reporter_id=_find_initiator_id(project, now),
        contractor_id=None,
        now=now,
    )
    add_history_entry(service_request, "report", CLOCK_ACTOR, now)
    audit_trail.write_audit_entry(by, "matter.report", service_request.ref, now, kind=service_request.kind)
    dispatch(service_request, rules.get_initial_office(service_request.kind, service_request.topic), now)
    notifications.notify_about_request(
        [service_request.reporter_id], notifications.UNSOLVED, service_request, now
    )


def _find_initiator_id(project: Project, now: datetime) -> int:
    """Return the author or, if urgent, the first reporter with a login, failing that a worker."""
    if (
        project.proposal_id is None or project.author_id is None
    ):  # imported: whoever took it over follows it up
        confirmed_by = imported_queries.get_by_code(project.code).confirmed_by
        assert confirmed_by is not None
        return confirmed_by
    proposal = proposal_queries.by_id(project.proposal_id)
    if proposal.state == "approved" or proposal.copied_from_id is None:
        return project.author_id
    origin = db.session.get_one(ServiceRequest, proposal.copied_from_id)
    workers = [holder.person_id for holder in people_queries.holders(project.path, now, ("worker",))]
    reporters = (origin.reporter_id, *sorted(queries.reporters(origin)), *workers)
    with_login = logins(reporters)
    return next((reporter_id for reporter_id in reporters if reporter_id in with_login), project.author_id)


def clean_public_text(text: str) -> str:
    """Normalise public text and return it. Raises `Refused` if it is empty, too long or contains contact details."""
    text = clean_paragraphs(text)
    require(text, rules.SAYS_NOTHING)
    require(len(text) <= rules.LONGEST, rules.TOO_LONG, most=rules.LONGEST)
    require(not rules.tells_contact(text), rules.HAS_CONTACT)
    return text


def _create_guest_reporter(by: Actor, guest: GuestReporter, now: datetime) -> Actor:
    code = base32.generate_code(rules.CODE_LENGTH)
    person = people_actions.add_person(by, guest.name, now, contact=guest.contact, follow_code=code)
    return Actor(person.id, person.public_name)


def _build_resident_actor(resident: RollEntry | None) -> Actor | None:
    if resident is None:
        return None
    return Actor(resident.person_id, people_queries.names([resident.person_id])[resident.person_id])


def _find_warranty_contractor_id(project: Project, now: datetime) -> int | None:
    covered = rules.in_warranty(project.in_use_on, project.retention_until, now.astimezone(ZONE).date())
    contract = project_queries.newest_contract(project.id) if covered else None
    return contract.contractor_id if contract else None


def _register_project_request(
    project: Project, kind: str, topic: str, reporter_id: int, contractor_id: int | None, now: datetime
) -> ServiceRequest:
    code = f"{project.code}-M{queries.next_number(project.id)}"
    subject = audit_trail.new_subject("matter", code, project.place_id, project.path, project.cycle_id)
    return register(
        subject,
        now,
        about_id=project.id,
        about_kind="project",
        about_code=project.code,
        about_title=project.title,
        kind=kind,
        topic=topic,
        firm_id=contractor_id if kind == "defect" else None,
        reporter_id=reporter_id,
    )


def register(subject: SubjectRow, now: datetime, **known: Any) -> ServiceRequest:
    service_request = ServiceRequest(
        id=subject.id,
        subject=subject,
        office="worker",  # until it is dispatched
        reported_at=now,
        due_at=now,
        asked=0,
        reopened=0,
        returned=False,
        state=MACHINE.start,
        state_since=now,
        **known,
    )
    db.session.add(service_request)
    db.session.flush()
    return service_request


def dispatch(matter: ServiceRequest, office: str, now: datetime, found_on: date | None = None) -> None:
    """Assign a new service request to the role `office`, mark it dispatched (派遣) and publish its opening."""
    assign(matter, office, now)
    apply_transition(matter, MACHINE, "dispatch", by=CLOCK_ACTOR, at=now, office=matter.office)
    log_entries.opened(matter, now, found_on)
