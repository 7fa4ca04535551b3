"""Actions for reporting a neighbourhood problem or joining a neighbour's report."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.actions import apply_transition
from micro_projects.community.files.uploads import StoredUpload
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import map_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.duty_lists.models import ListLine
from micro_projects.neighbourhood.duty_lists.rules import NO_LINE, find_best_match
from micro_projects.neighbourhood.problem_reports import clusters, rules
from micro_projects.neighbourhood.problem_reports.rules import Spot
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.actions import (
    GuestReporter,
    clean_public_text,
    dispatch,
    record_report,
    register,
    resolve_reporter,
)
from micro_projects.neighbourhood.service_requests.dispatching import handles, invite, require_somebody_left
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.rules import HOLDING, MACHINE, OWN_ANSWER
from micro_projects.web.access import permit

COMMUNITY = Spot()
"""The default location: somewhere in the community."""


def report(
    by: Actor,
    place: Place,
    text: str,
    now: datetime,
    *,
    duty: str = "",
    spot: Spot = COMMUNITY,
    photo: StoredUpload | None = None,
    stranger: GuestReporter | None = None,
    resident: RollEntry | None = None,
) -> ServiceRequest:
    """Create and dispatch a service request. `duty` is a duty list code, `rules.DANGER`, or empty to match by text."""
    permit(by, "matter.report", place.id, place.path)
    text = clean_public_text(text)
    position, grid = _resolve_location(place, spot)
    reporting = resolve_reporter(
        by, place.id, place.path, cycle_queries.ruleset_of(place.id), now, stranger, resident
    )
    line = _find_duty_line(place, text, duty)
    area = grid or place
    service_request = register(
        audit_trail.new_subject("matter", queries.next_code(place), place.id, area.path),
        now,
        about_kind="place",
        about_code=place.code,
        about_title=rules.title(line.name if line else "", area.name),
        kind="trouble",
        topic="danger" if duty == rules.DANGER else "other",
        reporter_id=reporting.reporter.id,
        line_id=line.id if line else None,
        grid_id=grid.id if grid else None,
        lon=position[0] if position else None,
        lat=position[1] if position else None,
    )
    record_report(service_request, reporting, text, photo, now)
    dispatch(service_request, line.level if line else "worker", now)
    if line and line.helper:
        invite(service_request, line.helper, CLOCK_ACTOR, now)
    clusters.cluster_similar_requests(service_request, now)
    return service_request


def _find_duty_line(place: Place, text: str, duty: str) -> ListLine | None:
    """Return the duty list line with code `duty`, or the one matching `text`; None for a danger or no match."""
    if duty == rules.DANGER:
        return None
    duties = duty_list_queries.duties(place.path)
    if not duty:
        return find_best_match(text, duties)
    return require_found(next((line for line in duties if line.code == duty), None), NO_LINE)


def _resolve_location(place: Place, spot: Spot) -> tuple[tuple[int, int] | None, Place | None]:
    """Return (coordinates, grid); either may be None, but neither may be outside the community."""
    grids = {grid.code: grid for grid in place_queries.grids(place.id)}
    if spot.at is not None:
        map_ = map_queries.in_force(place.id)
        if map_ is not None:
            require(map_.map.extent.holds(*spot.at), rules.NO_SPOT)
            return spot.at, grids.get(map_.map.grid_at(*spot.at) or spot.grid)
    require(not spot.grid or spot.grid in grids, rules.NO_GRID)
    return spot.at, grids.get(spot.grid)


def join_in(
    by: Actor, other: ServiceRequest, now: datetime, *, stranger: GuestReporter | None = None
) -> ServiceRequest:
    """Add the actor as a reporter of `other` ("me too"), by creating and returning a request merged into it."""
    permit(by, "matter.report", other.place_id, other.path)
    require(other.about_id is None and other.state in (*HOLDING, "costly"), rules.NOT_OPEN)
    require(by.person_id not in queries.reporters(other), rules.YOURS_ALREADY)
    require(by.person_id not in queries.answerers(queries.list_history_entries(other.id)), OWN_ANSWER)
    if stranger is None and handles(by, other):
        require_somebody_left(other, {by.id}, now)
    place = place_queries.by_id(other.place_id)
    reporting = resolve_reporter(by, place.id, other.path, cycle_queries.ruleset_of(place.id), now, stranger)
    service_request = register(
        audit_trail.new_subject("matter", queries.next_code(place), place.id, other.path),
        now,
        about_kind="place",
        about_code=place.code,
        about_title=other.about_title,
        kind="trouble",
        topic=other.topic,
        reporter_id=reporting.reporter.id,
        line_id=other.line_id,
        grid_id=other.grid_id,
    )
    record_report(service_request, reporting._replace(shown=True), rules.ME_TOO, None, now)
    service_request.joined_id = other.id
    apply_transition(service_request, MACHINE, "join", by=reporting.reporter, at=now, other=other.code)
    service_request.due_at = None
    db.session.flush()
    clusters.cluster_similar_requests(other, now)
    return service_request
