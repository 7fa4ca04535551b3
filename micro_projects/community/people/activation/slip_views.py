"""Staff views for printing activation slips and sending codes."""

from __future__ import annotations

from collections.abc import Sequence

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import queries, rules
from micro_projects.community.people.activation import actions, message_actions, slip_pdf
from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.people.activation import rules as activation_rules
from micro_projects.community.people.activation.forms import PrintSlips
from micro_projects.community.people.blueprint import bp
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.transactions import begin_form_write, begin_write


@bp.get("/people/<place>/slips")
@allow("people.print_slips")
def slips(place: str) -> ResponseReturnValue:
    return _render_slips_page(_get_permitted_place(place))


@bp.post("/people/<place>/slips")
@allow("people.print_slips")
def print_slips(place: str) -> ResponseReturnValue:
    """Issue codes for the next batch, and return their slips as a PDF that is not stored."""
    area = _get_permitted_place(place)
    form = PrintSlips()
    try:
        require(form.seen.data == str(activation_queries.newest(area.id)), activation_rules.SLIPS_AGAIN)
        if form.who.data == "office":
            waiting = [
                person
                for person in activation_queries.own_officials(get_actor(), area.path, now())
                if not person.slip_until
            ]
        elif form.who.data == "households":
            return issue_slips_pdf(area, _list_next_households(area), by_household=True)
        else:
            waiting = activation_queries.residents(area.id, now(), activation_rules.MOST)
        return issue_slips_pdf(area, [person.person_id for person in waiting[: activation_rules.MOST]])
    except Refused as refused:
        return _render_slips_page(area, format_refusal_lines(refused)), refused.refusal.status


def _list_next_households(community: Place) -> list[int]:
    """Return the ids of the residents for the next file of slips, which does not end within a household."""
    waiting = activation_queries.residents(community.id, now(), activation_rules.MOST + 1)
    if len(waiting) > activation_rules.MOST:
        next_household = waiting.pop().role  # a resident's `role` holds their household
        waiting = [resident for resident in waiting if resident.role != next_household] or waiting
    return [resident.person_id for resident in waiting]


@bp.post("/people/<place>/slips/<token>")
@allow("people.print_slips")
def print_slip(place: str, token: str) -> ResponseReturnValue:
    """Issue a code to one person at the service counter, cancelling any earlier one, and return the slip as a PDF."""
    return issue_slips_pdf(_get_permitted_place(place), [queries.by_token(token).id])


@bp.post("/people/<place>/codes")
@allow("people.print_slips")
def send_codes(place: str) -> ResponseReturnValue:
    """Send codes to everyone reachable without an account, in several short transactions."""
    area = _get_permitted_place(place)
    form = PrintSlips()
    sent_count = 0
    try:
        require(form.seen.data == str(activation_queries.newest(area.id)), activation_rules.SLIPS_AGAIN)
        if form.who.data == "office":
            for batch in message_actions.batch_waiting_officials(get_actor(), area, now()):
                with begin_write() as at:
                    sent_count += message_actions.send_to_officials(get_actor(), area, batch, at)
        else:
            for batch in message_actions.batch_waiting_residents(area, now()):
                with begin_write() as at:
                    sent_count += message_actions.send_to_waiting(get_actor(), area, batch, at)
        require(sent_count, activation_rules.NOT_REACHED)
    except Refused as refused:
        return _render_slips_page(area, format_refusal_lines(refused)), refused.refusal.status
    return redirect(url_for("people.slips", place=area.code, sent=sent_count), 303)


@bp.post("/people/<place>/codes/<token>")
@allow("people.print_slips")
def send_code(place: str, token: str) -> ResponseReturnValue:
    """Send an activation code immediately to one person at the service counter, cancelling any earlier one."""
    area = _get_permitted_place(place)
    person = queries.by_token(token)
    with begin_form_write() as at:
        message_actions.send(get_actor(), area, [person.id], at, waited_for=True)
    return redirect(url_for("people.sent_code", place=area.code, token=token), 303)


@bp.get("/people/<place>/codes/<token>")
@allow("people.print_slips")
def sent_code(place: str, token: str) -> str:
    """Show the delivery status of a person's latest activation code, and offer a printed slip if it failed."""
    area = _get_permitted_place(place)
    person = queries.by_token(token)
    actions.require_help(get_actor(), area, [person.id], now())
    return render_template(
        "community/people/activation/sent.html",
        place=area,
        person=person,
        code=activation_queries.last_code(person.id),
        is_reachable=person.id in activation_queries.reached_by([person.id]),
    )


def issue_slips_pdf(place: Place, person_ids: Sequence[int], *, by_household: bool = False) -> Response:
    """The PDF is rendered before the write lock is taken."""
    require(person_ids, activation_rules.NO_SLIPS)
    new_codes = actions.generate_codes(person_ids)
    actions.require_help(get_actor(), place, new_codes, now())
    pdf = slip_pdf.slips(place, new_codes, now(), by_household=by_household)
    with begin_write() as at:
        actions.issue(get_actor(), place, new_codes, at)
    response = Response(pdf, mimetype="application/pdf")
    save_as(response, f"{place.code}-slips.pdf")
    response.headers["Cache-Control"] = "no-store"
    return response


def _render_slips_page(place: Place, extra: Sequence[str] = ()) -> str:
    administers = may(get_actor(), "people.give_role", place.id, place.path)
    officials = activation_queries.own_officials(get_actor(), place.path, now()) if administers else []
    waiting = [
        official.person_id for official in officials if not (official.slip_until or official.undelivered)
    ]
    return render_template(
        "community/people/activation/slips.html",
        place=place,
        officials=officials,
        max_rows=activation_rules.NAMED,
        reachable=len(activation_queries.reached_by(waiting)),
        sent=request.args.get("sent", 0, int),
        residents=activation_queries.resident_count(place.id, now()),
        version=activation_queries.newest(place.id),
        max_slips=activation_rules.MOST,
        roles=rules.ROLES,
        extra=extra,
    )


def _get_permitted_place(code: str) -> Place:
    place = place_queries.place(code)
    require(may(get_actor(), "people.print_slips", place.id, place.path), NOT_ALLOWED)
    return place
