"""Pages for viewing and creating council seats and for running by-elections."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from wtforms.fields import SelectChoice

from micro_projects.community.files.models import File
from micro_projects.community.files.rules import READERS, WIDTHS
from micro_projects.community.people import directory
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.seats import actions, election_actions, queries
from micro_projects.deliberation.council.seats import rules as seat_rules
from micro_projects.deliberation.council.seats.forms import AddSeat, Announce, Count, Void
from micro_projects.deliberation.council.seats.member_views import today
from micro_projects.deliberation.council.seats.models import ByElection
from micro_projects.deliberation.council.sessions import rules
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.converters import parse_integer, parse_typed_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import get_place_name
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import publish


@bp.get("/c/<place>/council/seats/<int:number>")
@allow("council.read")
def council_seat(place: str, number: int) -> ResponseReturnValue:
    return _render_seat_page(place_queries.community(place), number)


def _render_seat_page(place: Place, number: int, **overrides: Any) -> str:
    seat = queries.seat(place.id, number)
    actor = get_actor_or_none()
    elections = queries.by_elections(place.id, seat.id)
    latest = elections[0] if elections else None
    record_version(latest.id if latest else 0)
    scan_id = latest.notice_scan_id if latest and actor and actor.holds(READERS, place.path) else None
    return render_template(
        "deliberation/council/seats/council_seat.html",
        place=place,
        seat=seat,
        subject=queries.find_seat_subject(place, seat),
        terms=queries.terms(seat.id),
        vacancy=queries.open_vacancy(seat.id),
        latest=latest,
        earlier=elections[1:],
        notice_scan=db.session.get(File, scan_id) if scan_id else None,
        photo_width=max(WIDTHS),
        candidates=queries.candidates(latest.id) if latest else [],
        today=today(),
        kinds=seat_rules.SEAT_KINDS,
        chosen=rules.CHOSEN,
        left=seat_rules.LEFT,
        states=seat_rules.BY_ELECTION_STATES,
        may_announce=may(actor, "seat.announce", place.id, place.path),
        may_certify=may(actor, "seat.certify", place.id, place.path)
        and latest is not None
        and (actor is not None and actor.person_id not in (latest.counted_by, latest.winner_id)),
        **{
            "count": Count(None, data={"happened_on": latest.held_on if latest else None}),
            "void": Void(None),
            "extra": None,
        }
        | overrides,
    )


@bp.route("/c/<place>/council/seats/new", methods=["GET", "POST"])
@allow("council.add_seat")
def add_seat(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = AddSeat()
    require(may(get_actor(), "council.add_seat", community.id, community.path), NOT_ALLOWED)
    grids = {grid.code: grid for grid in place_queries.grids(community.id)}
    form.grid.choices = [
        SelectChoice("", ""),
        *(SelectChoice(code, get_place_name(area)) for code, area in grids.items()),
    ]
    grid = grids.get(form.grid.data or "") if form.kind.data == "grid" else None
    values = (form.number.data, form.kind.data, form.name.data, grid, form.from_on.data)
    return handle_form(
        form,
        lambda at: actions.add_seat(get_actor(), community, *values, at),
        lambda refused: render_template(
            "deliberation/council/seats/add_seat.html",
            place=community,
            form=form,
            extra=format_refusal_lines(refused),
        ),
        url_for("council.members", place=place),
        within=publish,
    )


@bp.route("/c/<place>/council/seats/<int:number>/by-election", methods=["GET", "POST"])
@allow("seat.announce")
def announce(place: str, number: int) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = Announce()
    require(may(get_actor(), "seat.announce", community.id, community.path), NOT_ALLOWED)
    seat = queries.seat(community.id, number)
    sitting = queries.in_office(community.id, today(), None)
    people = {
        person.token: person
        for person in directory.list_choices(community)
        if seat.kind == "group" and person.login and person.id not in sitting
    }
    form.nominees.choices = [SelectChoice(token, person.label) for token, person in people.items()]

    def announce_election(at: datetime) -> None:
        logins = [_find_login(community, typed) for typed in form.logins()]
        logins += [people[token].login for token in form.nominees.data or ()]
        values = (form.how.data, form.held_on.data, form.venue.data, form.until_on.data, logins)
        election_actions.announce(
            get_actor(),
            community,
            seat,
            *values,
            at,
            announced_on=form.announced_on.data,
            scan=form.scan.prepared,
        )

    def render_page(refused: Refused | None) -> str:
        return render_template(
            "deliberation/council/seats/by_election.html",
            place=community,
            seat=seat,
            form=form,
            extra=format_refusal_lines(refused),
        )

    return handle_form(
        form, announce_election, render_page, lambda _done: _redirect_to_seat(place, number), within=publish
    )


def _find_login(place: Place, typed: str) -> str:
    """Return the login of the candidate who was typed by login or by name."""
    person = directory.find_by_login_or_name(place, typed)
    if person is None:
        return typed
    require(person.login, seat_rules.CANDIDATE_WITHOUT_ACCOUNT, name=person.name)
    return person.login


def _redirect_to_seat(place: str, number: int) -> ResponseReturnValue:
    return redirect(url_for("council.council_seat", place=place, number=number), 303)


def _get_latest_by_election(place: Place, number: int) -> ByElection:
    """The by-election must be the one that the page showed."""
    seat = queries.seat(place.id, number)
    elections = queries.by_elections(place.id, seat.id)
    row = queries.by_election(place.id, elections[0].id if elections else 0)
    require_unchanged(row.id)
    return row


def _read_votes() -> dict[int, int]:
    """Parse the submitted votes, by candidate number.

    Refuse an unreadable value: treating it as zero could elect the wrong candidate.
    """
    return {
        candidate: require_found(parse_typed_integer(value), seat_rules.VOTES_UNREAD, number=candidate)
        for name, value in request.form.items()
        if name.startswith("votes-") and (candidate := parse_integer(name[6:])) is not None
    }


@bp.post("/c/<place>/council/seats/<int:number>/count")
@allow("seat.count")
def count(place: str, number: int) -> ResponseReturnValue:
    """Submit the vote counts, or the draw's public number, for a seat's by-election."""
    community = place_queries.community(place)
    form = Count()
    return handle_form(
        form,
        lambda at: election_actions.enter_result(
            get_actor(),
            community,
            _get_latest_by_election(community, number),
            form.entitled.data or 0,
            form.took_part.data or 0,
            _read_votes(),
            form.lot_number.data or "",
            at,
            happened_on=form.happened_on.data if form.happened_on.raw_data else None,
        ),
        lambda refused: _render_seat_page(community, number, count=form, extra=format_refusal_lines(refused)),
        lambda _: _redirect_to_seat(place, number),
        within=publish,
    )


@bp.post("/c/<place>/council/seats/<int:number>/certify")
@allow("seat.certify")
def certify(place: str, number: int) -> ResponseReturnValue:
    """Certify a seat's counted by-election, which seats the winner."""
    community = place_queries.community(place)
    return handle_form(
        None,
        lambda at: election_actions.certify(
            get_actor(), community, _get_latest_by_election(community, number), at
        ),
        lambda refused: _render_seat_page(community, number, extra=format_refusal_lines(refused)),
        lambda _: _redirect_to_seat(place, number),
        within=publish,
    )


@bp.post("/c/<place>/council/seats/<int:number>/void")
@allow("seat.count")
def void_before(place: str, number: int) -> ResponseReturnValue:
    """Void an announced by-election that could not be held."""
    return _handle_void_form(place, number)


@bp.post("/c/<place>/council/seats/<int:number>/not-certified")
@allow("seat.certify")
def not_certified(place: str, number: int) -> ResponseReturnValue:
    """Void a counted by-election that the supervisors decline to certify."""
    return _handle_void_form(place, number)


def _handle_void_form(place: str, number: int) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = Void()

    def void_election(at: datetime) -> Any:
        row = _get_latest_by_election(community, number)
        election_actions.void(get_actor(), community, row, form.reason.data, at)

    return handle_form(
        form,
        void_election,
        lambda refused: _render_seat_page(community, number, void=form, extra=format_refusal_lines(refused)),
        lambda _: _redirect_to_seat(place, number),
        within=publish,
    )
