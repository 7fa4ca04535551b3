"""Form handlers for motions, posted from the chair and seat pages in `live.views`."""

from __future__ import annotations

from datetime import datetime

from flask import request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.convening.pages import session_page
from micro_projects.deliberation.council.live.views import (
    build_error_renderer,
    chair_page,
    read_choice,
    read_selected_members,
    redirect_to_session,
    seat_page,
)
from micro_projects.deliberation.council.motions import actions, vote_effects, vote_rules
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.deliberation.council.sessions import state as session_state
from micro_projects.deliberation.council.sessions.forms import Move, OfficeDecision
from micro_projects.deliberation.council.sessions.stored_messages import format_stored_message
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import guard_edit, require_unchanged
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write


@bp.post("/sessions/<code>/items/<int:number>/motions")
@allow("motion.move")
def move(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    people = read_selected_members()
    item = queries.item(session.id, number)
    kind = read_choice("kind", rules.MOTION_KINDS)
    form = Move()
    for_self = not people
    page = seat_page if for_self else chair_page
    if kind in ("main", "amendment") and not form.validate():
        return page(code, form), 422
    mover = people[0] if people else None
    amends = parse_integer(request.form.get("amends", ""))
    return handle_form(
        None,
        lambda at: actions.move_motion(
            get_actor(), session, item, kind, form.text.data or "", at, mover_id=mover, amends=amends
        ),
        lambda refused: page(code, form, format_refusal_lines(refused)),
        lambda _: redirect_to_session(code, for_self),
    )


@bp.post("/sessions/<code>/items/new")
@allow("motion.move")
def move_new(code: str) -> ResponseReturnValue:
    """Handle the form that appends a new topic and its motion to an open council session's agenda.

    The mover is the current user, or the member selected in the form when the chair acts on their behalf.
    """
    session = queries.session(code)
    people = read_selected_members()
    form = Move()
    for_self = not people
    return handle_form(
        form,
        lambda at: actions.move_new_item(
            get_actor(), session, form.text.data, at, mover_id=people[0] if people else None
        ),
        build_error_renderer(code, for_self, form),
        lambda _: redirect_to_session(code, for_self),
    )


@bp.post("/sessions/<code>/motions/<int:number>/second")
@allow("motion.second")
def second(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    people = read_selected_members()
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        require_unchanged(motion.text_facts)
        actions.second(get_actor(), session, motion, at, seconder_id=people[0] if people else None)
    return redirect_to_session(code, not people)


@bp.post("/sessions/<code>/motions/<int:number>/reword")
@allow("motion.reword")
def reword(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    form = Move()
    for_self = "own" in request.form
    motion = queries.motion(session.id, number)

    @guard_edit(form, lambda: {"text": format_stored_message(motion.text, motion.text_facts)})
    def save_text(at: datetime) -> None:
        actions.reword(get_actor(), session, motion, form.text.data, at)

    return handle_form(
        form,
        save_text,
        build_error_renderer(code, for_self, form),
        lambda _: redirect_to_session(code, for_self),
    )


@bp.post("/sessions/<code>/motions/<int:number>/withdraw")
@allow("motion.withdraw")
def withdraw(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    people = read_selected_members()
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        actions.withdraw(get_actor(), session, motion, at, mover_id=people[0] if people else None)
    return redirect_to_session(code, not people)


@bp.post("/sessions/<code>/motions/<int:number>/fall")
@allow("motion.let_fall")
def let_fall(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        actions.let_fall(get_actor(), session, motion, at)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/motions/<int:number>/split")
@allow("motion.divide")
def divide(code: str, number: int) -> ResponseReturnValue:
    """Split a motion at the selected text positions into parts that are voted on separately."""
    session = queries.session(code)
    motion = queries.motion(session.id, number)
    for_self = "own" in request.form
    places = request.form.getlist("cut")[:100]
    numbers = [
        int(position)
        for position in places
        if position.isascii() and position.isdigit() and len(position) < 6
    ]
    with begin_write() as at:
        parts = vote_rules.cut(session_state.typed_text(motion), numbers)
        actions.divide(get_actor(), session, motion, parts, at)
    return redirect_to_session(code, for_self)


@bp.post("/sessions/<code>/motions/<int:number>/ask-secret")
@allow("motion.ask_secret")
def ask_secret(code: str, number: int) -> ResponseReturnValue:
    """Record the current member's request for a secret vote on a motion."""
    session = queries.session(code)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        actions.ask_secret(get_actor(), session, motion, at)
    return redirect_to_session(code, True)


@bp.post("/sessions/<code>/motions/<int:number>/office")
@allow("motion.decide_in_office")
def decide_in_office(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    form = OfficeDecision()
    motion = queries.motion(session.id, number)
    choice = read_choice("choice", ("grant", "deny"))
    return handle_form(
        form,
        lambda at: vote_effects.decide_in_office(
            get_actor(), session, motion, choice == "grant", form.reason.data, at
        ),
        lambda refused: session_page(code, office=form, deciding=number, extra=format_refusal_lines(refused)),
        url_for("council.session", code=code),
        within=publish,
    )
