"""Pages for the council's member list, and for registering the start and end of terms."""

from __future__ import annotations

from datetime import date, datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from wtforms.fields import SelectChoice

from micro_projects.community.people import directory
from micro_projects.community.people.deaths.actions import report_death
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.recusals import interest_queries, interest_rules
from micro_projects.deliberation.council.seats import member_actions, member_queries
from micro_projects.deliberation.council.seats import queries as seat_queries
from micro_projects.deliberation.council.seats import rules as seat_rules
from micro_projects.deliberation.council.seats.forms import AddMember, EndMember, Resign
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.preview import publish


def today() -> date:
    return now().astimezone(ZONE).date()


@bp.get("/c/<place>/council")
@allow("council.read")
def members(place: str) -> str:
    """Show a community's council seats, members and vacancies. A member also sees their upcoming recusals."""
    community = place_queries.community(place)
    actor = get_actor_or_none()
    sitting = queries.members(community.id, today())
    seats = seat_queries.seats(community.id, today())
    return render_template(
        "deliberation/council/seats/members.html",
        place=community,
        members=sitting,
        lines=[
            (seat, [sitting_member for sitting_member in sitting if sitting_member.number == seat.number])
            for seat in seats
        ],
        unseated=[sitting_member for sitting_member in sitting if not sitting_member.number],
        vacancies=seat_queries.vacancies(community.id),
        interests=interest_queries.register(community.id, today()),
        chosen=rules.CHOSEN,
        kinds=seat_rules.SEAT_KINDS,
        today=today(),
        may_add=may(actor, "council.add_member", community.id, community.path),
        may_record_handover=may(actor, "council.record_handover", community.id, community.path),
        is_signed_in=actor is not None,
        seated=actor
        if actor and any(sitting_member.person_id == actor.person_id for sitting_member in sitting)
        else None,
        aside=member_queries.list_upcoming_recusals(community.id, actor.id) if actor else [],
        words=interest_rules.KINDS,
    )


def _require_permission(act_name: str, place: Place) -> None:
    require(may(get_actor(), act_name, place.id, place.path), NOT_ALLOWED)


def _build_add_form(place: Place) -> AddMember:
    """Build the form for adding a member, offering the seats that are vacant or whose term ends soon."""
    form = AddMember()
    soon = today() + seat_rules.TERM_ENDING
    taken = {
        sitting_member.number
        for sitting_member in queries.members(place.id, today())
        if sitting_member.until_on is None or sitting_member.until_on > soon
    }
    form.seat.choices = [
        SelectChoice(str(seat.number), f"{seat.number} · {seat.name}")
        for seat in seat_queries.seats(place.id, today())
        if seat.number not in taken
    ]
    return form


@bp.get("/c/<place>/council/new")
@allow("council.add_member")
def add_member(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    _require_permission("council.add_member", community)
    return _render_form_page("add_member", community, _build_add_form(community))


@bp.post("/c/<place>/council/new")
@allow("council.add_member")
def add_member_post(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    _require_permission("council.add_member", community)
    form = _build_add_form(community)

    def register_member(at: datetime) -> None:
        person = directory.find_by_login_or_name(community, form.login.data)
        person_id = require_found(person, refusals.NO_ACCOUNT).id
        member_actions.add_member(
            get_actor(),
            community,
            person_id,
            seat_queries.seat(community.id, int(form.seat.data)),
            form.chosen.data,
            form.from_on.data,
            form.until_on.data,
            at,
        )

    return handle_form(
        form,
        register_member,
        lambda refused: _render_form_page("add_member", community, form, refused),
        url_for("council.members", place=place),
        within=publish,
    )


def _render_form_page(
    template: str, place: Place, form: Any, refused: Refused | None = None, **context: Any
) -> str:
    extra = format_refusal_lines(refused) if refused else None
    return render_template(
        f"deliberation/council/seats/{template}.html", place=place, form=form, extra=extra, **context
    )


@bp.route("/c/<place>/council/<token>/end", methods=["GET", "POST"])
@allow("council.end_member")
def end_member(place: str, token: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = EndMember()
    _require_permission("council.end_member", community)
    sitting = queries.members(community.id, today())
    member = require_found(
        next((sitting_member for sitting_member in sitting if sitting_member.token == token), None),
        refusals.NO_SUCH_MEMBER,
    )
    has_died = form.why.data == "deceased"

    def record_departure(at: datetime) -> None:
        if has_died:
            report_death(get_actor(), community, member.person_id, at)
        else:
            member_actions.end_member(
                get_actor(),
                community,
                member.person_id,
                form.on.data,
                at,
                why=form.why.data,
                letter_on=form.letter_on.data,
            )

    return handle_form(
        form,
        record_departure,
        lambda refused: _render_form_page("end_member", community, form, refused, member=member),
        url_for("founding.show_deaths" if has_died else "council.members", place=place),
        within=publish,
    )


@bp.route("/c/<place>/council/resign", methods=["GET", "POST"])
@allow("council.resign")
def resign(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    form = Resign()
    _require_permission("council.resign", community)
    return handle_form(
        form,
        lambda at: member_actions.resign(get_actor(), community, form.on.data, at),
        lambda refused: _render_form_page("resign", community, form, refused),
        url_for("council.members", place=place),
        within=publish,
    )
