"""Actions for joint handling: classify a service request, ask another level to assist, and report assistance."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.duty_lists.rules import LEVELS, NO_LINE
from micro_projects.neighbourhood.problem_reports import clusters, rules
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests import rules as service_request_rules
from micro_projects.neighbourhood.service_requests.actions import clean_public_text
from micro_projects.neighbourhood.service_requests.dispatching import (
    add_history_entry,
    answers_as,
    assign,
    get_recused_ids,
    handles,
    invite,
)
from micro_projects.neighbourhood.service_requests.models import ServiceRequest, ServiceRequestEvent
from micro_projects.neighbourhood.service_requests.rules import MACHINE
from micro_projects.web.access import permit


def classify(by: Actor, matter: ServiceRequest, duty: str, now: datetime) -> None:
    permit(by, "matter.sort", matter.place_id, matter.path)
    _require_handler(by, matter)
    require(matter.about_id is None and matter.line_id is None, rules.SORTED)
    line = require_found(
        next(
            (candidate for candidate in duty_list_queries.duties(matter.home) if candidate.code == duty), None
        ),
        NO_LINE,
    )
    add_history_entry(matter, "sort", by, now, line.name)
    matter.line_id = line.id
    matter.about_title = rules.title(line.name, place_queries.at(matter.path).name)
    previous_office = matter.office
    assign(matter, line.level, now, anew=False)
    audit_trail.write_audit_entry(
        by, "matter.sort", matter.ref, now, was=previous_office, office=matter.office, line=line.code
    )
    if line.helper and line.helper != matter.office:
        invite(matter, line.helper, by, now)
    clusters.cluster_similar_requests(matter, now)


def may_change_category(
    by: Actor | None, matter: ServiceRequest, turns: Sequence[ServiceRequestEvent]
) -> bool:
    """Return whether the actor reported this problem and nothing has happened to it since."""
    is_reporter = by is not None and by.person_id == matter.reporter_id
    untouched = all(entry.act == "report" or (entry.act == "invite" and not entry.by_id) for entry in turns)
    return (
        is_reporter
        and untouched
        and (matter.kind, matter.state, matter.topic) == ("trouble", "dispatched", "other")
    )


def change_category(by: Actor, matter: ServiceRequest, duty: str, now: datetime) -> None:
    permit(by, "matter.reply", matter.place_id, matter.path)
    require(may_change_category(by, matter, queries.list_history_entries(matter.id)), rules.CATEGORY_FIXED)
    line = next(
        (candidate for candidate in duty_list_queries.duties(matter.home) if candidate.code == duty), None
    )
    require(line or duty == rules.DANGER, NO_LINE)
    # Without an author: the history is public, and reporters are anonymous.
    add_history_entry(
        matter, "sort", CLOCK_ACTOR, now, line.name if line else service_request_rules.TOPICS["danger"]
    )
    matter.line_id, matter.topic = (line.id, "other") if line else (None, "danger")
    matter.about_title = rules.title(line.name if line else "", place_queries.at(matter.path).name)
    previous_office = matter.office
    assign(matter, line.level if line else "worker", now, anew=False)
    audit_trail.write_audit_entry(
        by, "matter.sort", matter.ref, now, was=previous_office, office=matter.office, line=duty
    )
    if line and line.helper:
        invite(matter, line.helper, CLOCK_ACTOR, now)
    clusters.cluster_similar_requests(matter, now)


def ask_help(by: Actor, matter: ServiceRequest, office: str, now: datetime) -> None:
    """Ask the level `office` to assist with a service request (联合办理); the handler still gives the answer."""
    permit(by, "matter.ask_help", matter.place_id, matter.path)
    _require_handler(by, matter)
    invited = {entry.office for entry in queries.list_history_entries(matter.id) if entry.act == "invite"}
    require(office in LEVELS and office != matter.office and office not in invited, rules.INVITED)
    require(office != "grid" or matter.grid_id is not None, rules.INVITED)
    require(invite(matter, office, by, now), rules.NOBODY_THERE)
    audit_trail.write_audit_entry(by, "matter.ask_help", matter.ref, now, office=office)


def report_assistance(by: Actor, matter: ServiceRequest, text: str, now: datetime) -> None:
    permit(by, "matter.do_part", matter.place_id, matter.path)
    MACHINE.target(matter.state, "answer")
    office = next(
        (
            candidate
            for candidate in rules.list_pending_assistance(queries.list_history_entries(matter.id))
            if answers_as(by, candidate, matter)
        ),
        "",
    )
    require(office and by.id not in get_recused_ids(matter, {by.id: by.name}), rules.NOT_INVITED)
    add_history_entry(matter, "part", by, now, clean_public_text(text), office=office)
    audit_trail.write_audit_entry(by, "matter.do_part", matter.ref, now, office=office)


def _require_handler(by: Actor, service_request: ServiceRequest) -> None:
    require(handles(by, service_request), service_request_rules.NOT_YOURS)
    MACHINE.target(service_request.state, "answer")
