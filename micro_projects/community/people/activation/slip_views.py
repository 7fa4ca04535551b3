"""Staff views for printing activation slips and sending codes."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from flask import Response, redirect, render_template, request, url_for

from micro_projects.community.people import queries, rules
from micro_projects.community.people.activation import actions, message_actions, printing
from micro_projects.community.people.activation import queries as codes
from micro_projects.community.people.activation import rules as code_rules
from micro_projects.community.people.activation.forms import PrintSlips
from micro_projects.community.people.blueprint import bp
from micro_projects.community.places import queries as places
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.transactions import begin_form_write, begin_write


@bp.get("/people/<place>/slips")
@allow("people.print_slips")
def slips(place: str) -> Any:
    """Show who has no account yet: role holders by name, residents as counts."""
    return _page(_mine(place))


@bp.post("/people/<place>/slips")
@allow("people.print_slips")
def print_slips(place: str) -> Any:
    """Issue codes for the next batch of role holders or residents, and return their slips as a PDF that is not
    stored.
    """
    where, form = _mine(place), PrintSlips()
    try:
        require(form.seen.data == str(codes.newest(where.id)), code_rules.SLIPS_AGAIN)
        if form.who.data == "office":
            waiting = [
                one for one in codes.own_officials(get_actor(), where.path, now()) if not one.slip_until
            ]
        else:
            waiting = codes.residents(where.id, now(), code_rules.MOST)
        return printed(where, [one.person_id for one in waiting[: code_rules.MOST]])
    except Refused as refused:
        return _page(where, format_refusal_lines(refused)), refused.refusal.status


@bp.post("/people/<place>/slips/<token>")
@allow("people.print_slips")
def print_slip(place: str, token: str) -> Any:
    """Issue a code to one person at the service counter, cancelling any earlier one, and return the slip as a PDF."""
    return printed(_mine(place), [queries.by_token(token).id])


@bp.post("/people/<place>/codes")
@allow("people.print_slips")
def send_codes(place: str) -> Any:
    """Send activation codes to all reachable residents or role holders without an account, in several short
    transactions.
    """
    where, form = _mine(place), PrintSlips()
    sent = 0
    try:
        require(form.seen.data == str(codes.newest(where.id)), code_rules.SLIPS_AGAIN)
        if form.who.data == "office":
            for some in message_actions.officials_in_turns(get_actor(), where, now()):
                with begin_write() as at:
                    sent += message_actions.send_to_officials(get_actor(), where, some, at)
        else:
            for some in message_actions.in_turns(where, now()):
                with begin_write() as at:
                    sent += message_actions.send_to_waiting(get_actor(), where, some, at)
        require(sent, code_rules.NOT_REACHED)
    except Refused as refused:
        return _page(where, format_refusal_lines(refused)), refused.refusal.status
    return redirect(url_for("people.slips", place=where.code, sent=sent), 303)


@bp.post("/people/<place>/codes/<token>")
@allow("people.print_slips")
def send_code(place: str, token: str) -> Any:
    """Send an activation code immediately to one person at the service counter, cancelling any earlier one."""
    where, person = _mine(place), queries.by_token(token)
    with begin_form_write() as at:
        message_actions.send(get_actor(), where, [person.id], at, waited_for=True)
    return redirect(url_for("people.sent_code", place=where.code, token=token), 303)


@bp.get("/people/<place>/codes/<token>")
@allow("people.print_slips")
def sent_code(place: str, token: str) -> Any:
    """Show the delivery status of a person's latest activation code, and offer a printed slip if it failed."""
    where, person = _mine(place), queries.by_token(token)
    actions.require_help(get_actor(), where, [person.id], now())
    return render_template(
        "community/people/activation/sent.html",
        place=where,
        person=person,
        code=codes.last_code(person.id),
        reached=person.id in codes.reached_by([person.id]),
    )


def printed(place: Place, person_ids: Sequence[int]) -> Response:
    """Issue codes for these people and return their slips as a PDF response, rendered before the write lock is
    taken.
    """
    require(person_ids, code_rules.NO_SLIPS)
    drawn = actions.draw(person_ids)
    actions.require_help(get_actor(), place, drawn, now())
    made = printing.slips(place, drawn, now())
    with begin_write() as at:
        actions.issue(get_actor(), place, drawn, at)
    answer = Response(made, mimetype="application/pdf")
    save_as(answer, f"{place.code}-slips.pdf")
    answer.headers["Cache-Control"] = "no-store"
    return answer


def _page(place: Place, extra: Sequence[str] = ()) -> str:
    """Render the activation slips page with the error lines `extra`."""
    administers = may(get_actor(), "people.give_role", place.id, place.path)
    officials = codes.own_officials(get_actor(), place.path, now()) if administers else []
    waiting = [one.person_id for one in officials if not (one.slip_until or one.undelivered)]
    return render_template(
        "community/people/activation/slips.html",
        place=place,
        officials=officials,
        named=code_rules.NAMED,
        reachable=len(codes.reached_by(waiting)),
        sent=request.args.get("sent", 0, int),
        residents=codes.resident_count(place.id, now()),
        seen=codes.newest(place.id),
        most=code_rules.MOST,
        roles=rules.ROLES,
        extra=extra,
    )


def _mine(code: str) -> Place:
    """Return the area with this code. Raises `Refused` (403) unless the user may issue activation codes there."""
    place = places.place(code)
    require(may(get_actor(), "people.print_slips", place.id, place.path), NOT_ALLOWED)
    return place
