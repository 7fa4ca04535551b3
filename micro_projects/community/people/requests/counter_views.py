"""Staff views for confirming or rejecting residents' requests."""

from __future__ import annotations

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.requests import actions, rules
from micro_projects.community.people.requests import queries as request_queries
from micro_projects.community.people.requests.forms import RefuseRequest
from micro_projects.community.people.requests.models import PersonRequest
from micro_projects.community.people.roll import households
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form


@bp.get("/c/<place>/requests")
@allow("people.decide_request")
def person_requests(place: str) -> str:
    """List the residents' registration and correction requests that await a decision in a community, oldest first."""
    community = _get_permitted_community(place)
    waiting = [
        (pending, request_queries.decrypt_form_data(pending))
        for pending in request_queries.waiting(community.id)
    ]
    names = queries.names([pending.person_id for pending, _ in waiting if pending.person_id])
    return render_template(
        "community/people/requests/waiting.html",
        place=community,
        waiting=waiting,
        names=names,
        kinds=rules.KINDS,
    )


@bp.get("/c/<place>/requests/<token>")
@allow("people.decide_request")
def person_request(place: str, token: str) -> ResponseReturnValue:
    """Show one request beside the person's current roll entry."""
    community = _get_permitted_community(place)
    return _render_request_page(community, request_queries.request_(token, community.id), RefuseRequest())


def _render_request_page(
    place: Place, pending_request: PersonRequest, form: RefuseRequest, extra: list[str] | None = None
) -> str:
    """Render the page for deciding a request, with the error lines `extra`."""
    form_data = request_queries.decrypt_form_data(pending_request)
    person_id = request_queries.find_requester(pending_request)
    entry = queries.entry_of(person_id) if person_id else None
    obstacles = _list_confirmation_obstacles(place, pending_request)
    local_entry = entry if entry and entry.place_id == place.id else None
    moves_in = (
        "household" in form_data
        and (pending_request.kind == "household" or local_entry is None)
        and not obstacles
    )
    home = (
        households.match_household(place.id, form_data["household"], but=local_entry.id if local_entry else 0)
        if moves_in
        else None
    )
    return render_template(
        "community/people/requests/decide.html",
        place=place,
        application=pending_request,
        submitted=form_data,
        kind_label=rules.KINDS[pending_request.kind],
        on_record=request_queries.load_requester_details(local_entry.person_id) if local_entry else None,
        phone_changed_at=request_queries.find_recent_phone_change(person_id, pending_request.asked_at)
        if person_id
        else None,
        home=home,
        other_grids=households.other_grids(local_entry, home[0]) if local_entry and home and home[1] else [],
        registered=person_id is not None,
        obstacles=obstacles,
        form=form,
        extra=[] if extra == obstacles else extra or [],
    )


def _list_confirmation_obstacles(place: Place, pending_request: PersonRequest) -> list[str]:
    """Return the reason why the current user cannot confirm the request, as display lines; empty if they can."""
    try:
        actions.require_confirmable(get_actor(), place, pending_request, now())
    except Refused as refused:
        return format_refusal_lines(refused)
    return []


@bp.post("/c/<place>/requests/<token>/confirm")
@allow("people.decide_request")
def confirm_request(place: str, token: str) -> ResponseReturnValue:
    """Confirm a resident's request and return to the list."""
    community = _get_permitted_community(place)
    return handle_form(
        None,
        lambda at: actions.confirm(get_actor(), community, request_queries.request_(token, community.id), at),
        lambda refused: _render_request_page(
            community,
            request_queries.request_(token, community.id),
            RefuseRequest(None),
            format_refusal_lines(refused),
        ),
        url_for("people.person_requests", place=community.code),
    )


@bp.post("/c/<place>/requests/<token>/refuse")
@allow("people.decide_request")
def refuse_request(place: str, token: str) -> ResponseReturnValue:
    """Reject a resident's request with a reason and return to the list."""
    community = _get_permitted_community(place)
    form = RefuseRequest()
    return handle_form(
        form,
        lambda at: actions.refuse(
            get_actor(), community, request_queries.request_(token, community.id), form.reason.data, at
        ),
        lambda refused: _render_request_page(
            community, request_queries.request_(token, community.id), form, format_refusal_lines(refused)
        ),
        url_for("people.person_requests", place=community.code),
    )


def _get_permitted_community(code: str) -> Place:
    """Return the community with this code.

    Raises `Refused` (403) unless the user may decide its residents' account and correction requests.
    """
    community = place_queries.community(code)
    require(may(get_actor(), "people.decide_request", community.id, community.path), NOT_ALLOWED)
    return community
