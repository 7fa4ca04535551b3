"""Rule-based assignment of service requests to staff roles, recusal, and history entries."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime

from micro_projects.community.audit_trail import hookspecs as audit_trail_hookspecs
from micro_projects.community.places.queries import due_after
from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.project import award_queries
from micro_projects.execution.project.parties import CLERKS
from micro_projects.execution.project.queries import by_id
from micro_projects.execution.project.warranty.queries import find_warranty
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.mentions import accuses_office, names_person
from micro_projects.kernel.refusal import require
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.service_requests import notifications, queries, rules
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent

pack_of = cycle_queries.ruleset_for


def assign(matter: ServiceRequest, office: str, now: datetime, *, anew: bool = True) -> None:
    """Assign a service request to the role `office`, set its deadline and notify the handlers.

    It goes up a level while nobody in the role is free of a conflict of interest. With `anew` false, the deadline
    does not restart if the role is unchanged.
    """
    assign_all([matter], office, now, {matter.id: queries.reporters(matter)}, anew=anew)


def assign_all(
    matters: Sequence[ServiceRequest],
    office: str,
    now: datetime,
    reporters: Mapping[int, set[int]],
    *,
    anew: bool = True,
) -> None:
    """Assign service requests of one area and duty to the role `office`, or above it if all its holders are
    recused; set their deadlines and notify the handlers.

    `reporters` holds person ids by request id. With `anew` false, the deadline does not restart if the role is
    unchanged. Large batches send one summary notification.
    """
    first = matters[0]
    deadlines = dict[str, datetime]()
    holders = queries.holders(first.path, first.firm_id, now, in_grid=first.grid_id is not None)
    counts_by_person: dict[int, int] = {}
    complaints = queries.load_complaint_texts([service_request.id for service_request in matters])
    for service_request in matters:
        complaint = complaints[service_request.id]
        recused = get_recused_ids(service_request, holders.names, reporters[service_request.id], complaint)
        previous_office = service_request.office
        until = service_request.due_at
        is_accused = office != "contractor" and accuses_office(complaint, rules.OFFICES[office])
        service_request.office = rules.first_free(
            rules.ABOVE[office] if is_accused else office, holders.by_office, recused
        )
        if service_request.office not in deadlines:
            deadlines[service_request.office] = due_after(now, _get_answer_days(service_request))
        service_request.due_at = deadlines[service_request.office]
        if not anew and service_request.office == previous_office and until is not None:
            service_request.due_at = min(
                service_request.due_at,
                max(until, due_after(service_request.state_since, _get_answer_days(service_request))),
            )
        handlers = holders.by_office.get(service_request.office, frozenset()) - recused
        if len(matters) > rules.ONE_BY_ONE:
            counts_by_person |= {person: counts_by_person.get(person, 0) + 1 for person in handlers}
        else:
            notifications.notify_about_request(handlers, notifications.TO_ANSWER, service_request, now)
            copied = holders.by_office.get(
                rules.copied(service_request.office, service_request.kind), frozenset()
            )
            notifications.notify_about_request(
                copied - recused - handlers, notifications.TO_KNOW, service_request, now
            )
    for person, number in counts_by_person.items():
        notifications.notify_overdue_summary(person, number, now)
    db.session.flush()


def invite(matter: ServiceRequest, office: str, by: Actor, now: datetime) -> bool:
    """Ask the level `office` to assist; return False if that falls to the role already handling it."""
    holders = queries.holders(matter.path, matter.firm_id, now, in_grid=matter.grid_id is not None)
    recused = get_recused_ids(matter, holders.names)
    office = rules.first_free(office, holders.by_office, recused)
    if office != matter.office:  # otherwise the current handler does everything
        add_history_entry(matter, "invite", by, now, office=office)
        notifications.notify_about_request(
            holders.by_office.get(office, frozenset()) - recused, notifications.TO_HELP, matter, now
        )
    return office != matter.office


def _get_answer_days(service_request: ServiceRequest) -> int:
    """Return working days: from the duty list unless dangerous, otherwise from the cycle's rules."""
    duty = duty_list_queries.line(service_request.line_id) if service_request.topic != "danger" else None
    if duty is not None and duty.days is not None:
        return duty.days
    ruleset = pack_of(service_request)
    agreed = _find_repair_days(service_request) if service_request.office == "contractor" else 0
    return rules.days(
        service_request.office, service_request.topic, ruleset.matter_days, agreed or ruleset.defect_days
    )


def _find_repair_days(defect: ServiceRequest) -> int:
    return find_warranty(by_id(defect.about_id or 0), pack_of(defect).defect_days).repair_days


def has_repair_time(defect: ServiceRequest) -> bool:
    """Return whether the contractor agreed to a deadline. Otherwise the defect's date only says when staff step in."""
    return _find_repair_days(defect) > 0


def get_recused_ids(
    matter: ServiceRequest,
    names: Mapping[int, str],
    reporters: set[int] | None = None,
    complaint: str | None = None,
) -> set[int]:
    """Recuse the reporters, anyone named and, for integrity complaints, anyone interested."""
    recused = set(queries.reporters(matter) if reporters is None else reporters)
    complaint = queries.get_complaint_text(matter) if complaint is None else complaint
    recused |= {person for person, name in names.items() if names_person(complaint, name)}
    if matter.topic == "honesty":
        recused |= (
            audit_trail_hookspecs.find_interested_people(matter.about_kind, matter.about_id)
            if matter.about_id
            else set()
        )
    return recused


def require_somebody_left(matter: ServiceRequest, joining: set[int], now: datetime) -> None:
    """Raise `Refused` if recusing the people in `joining` would leave nobody in the assigned role to answer."""
    if matter.state == "dispatched":
        holders = queries.holders(matter.path, matter.firm_id, now, in_grid=matter.grid_id is not None)
        free = holders.by_office.get(matter.office, frozenset()) - get_recused_ids(matter, holders.names)
        require(not free or free - joining, rules.NOBODY_LEFT)


def handles(by: Actor | None, matter: ServiceRequest) -> bool:
    """Return whether the actor holds the role assigned to the service request and is not recused."""
    if by is None or by.person_id is None:
        return False
    if matter.office == "contractor":
        assert matter.firm_id is not None
        # A contractor repairs its own defects, whoever the report names.
        if award_queries.get_representative_id(matter.firm_id) == by.id:
            return by.id not in queries.reporters(matter)
        return bool(find_paper_provider(by, matter)) and by.id not in get_recused_ids(
            matter, {by.id: by.name}
        )
    return answers_as(by, matter.office, matter) and by.id not in get_recused_ids(matter, {by.id: by.name})


def find_paper_provider(by: Actor | None, matter: ServiceRequest) -> Contractor | None:
    """Return the contractor that holds a defect, if it works on paper and the actor may enter its answer."""
    if by is None or matter.office != "contractor" or not by.holds(CLERKS, matter.path):
        return None
    contractor = db.session.get_one(Contractor, matter.firm_id)
    return contractor if contractor.on_paper else None


def answers_as(by: Actor, office: str, matter: ServiceRequest) -> bool:
    """Return whether the actor holds `office` for the area; `grid` means a worker of that exact grid."""
    if office == "grid":
        return any(holding.role == "worker" and holding.path == matter.path for holding in by.holdings)
    return by.holds(frozenset({office}), matter.home)


def add_history_entry(
    matter: ServiceRequest,
    act: str,
    by: Actor,
    now: datetime,
    text: str = "",
    *,
    file_id: int | None = None,
    helper: Actor | None = None,
    shown: bool = True,
    office: str = "",
    day: date | None = None,
) -> ServiceRequestEvent:
    """Add an entry to a request's history.

    Call this before the transition, as triggers check the history; `office` is an assisting role.
    """
    entry = build_history_entry(
        matter, act, by, now, text, file_id=file_id, helper=helper, shown=shown, office=office, day=day
    )
    db.session.add(entry)
    db.session.flush()
    return entry


def build_history_entry(
    matter: ServiceRequest,
    act: str,
    by: Actor,
    now: datetime,
    text: str = "",
    *,
    file_id: int | None = None,
    helper: Actor | None = None,
    shown: bool = True,
    office: str = "",
    day: date | None = None,
) -> ServiceRequestEvent:
    """Build a history entry of a service request without adding it to the session."""
    return ServiceRequestEvent(
        matter_id=matter.id,
        act=act,
        office=office or matter.office,
        by_id=by.person_id,
        helper_id=helper.id if helper else None,
        day=day,
        text=text,
        file_id=file_id,
        at=now,
        shown_at=now if shown else None,
    )
