"""Pages for secret voting without a phone: one-time codes issued by the chair, and the shared tablet."""

from __future__ import annotations

from typing import Any

from flask import Response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.live.views import read_choice, read_selected_members
from micro_projects.deliberation.council.motions import vote_refusals
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.secret_votes import actions
from micro_projects.deliberation.council.secret_votes import queries as secret_vote_queries
from micro_projects.deliberation.council.sessions import queries, rules, stored_messages
from micro_projects.kernel import base32
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.secret_flash import read_secret, store_secret
from micro_projects.web.transactions import begin_attempt, begin_write


@bp.post("/sessions/<code>/motions/<int:number>/slips")
@allow("motion.give_slip")
def give_slip(code: str, number: int) -> ResponseReturnValue:
    """Issue a one-time voting code for each selected member and redirect to the page that displays them."""
    session = queries.session(code)
    people = read_selected_members()
    require(people, refusals.NOBODY_CHOSEN)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        names = member_queries.names_in(session)
        issued = [
            (names.get(person_id, ""), actions.give_slip(get_actor(), session, motion, person_id, at))
            for person_id in dict.fromkeys(people)
        ]
    slips_url = url_for("council.slips", code=code, number=number)
    store_secret(slips_url, issued, at)
    return _prevent_caching(redirect(slips_url, 303))


@bp.get("/sessions/<code>/motions/<int:number>/slips")
@allow("motion.give_slip")
def slips(code: str, number: int) -> ResponseReturnValue:
    """Display the voting codes just issued, which can be reloaded for 15 minutes."""
    issued = read_secret(url_for("council.slips", code=code, number=number), now())
    if issued is None:
        return redirect(url_for("council.chair", code=code), 303)
    session = queries.session(code)
    motion = queries.motion(session.id, number)
    page = render_template(
        "deliberation/council/vote_slips.html",
        session=session,
        motion=motion,
        slips=issued,
        format_message=stored_messages.format_stored_message,
    )
    return _prevent_caching(Response(page))


@bp.get("/sessions/<code>/secret")
@allow("motion.vote_by_slip")
def tablet(code: str) -> ResponseReturnValue:
    return _render_tablet_page(code)


def _render_tablet_page(code: str, errors: list[str] | None = None, status: int = 200) -> Response:
    session, place = queries.session_and_place(code)
    page = render_template(
        "deliberation/council/vote_tablet.html",
        session=session,
        place=place,
        motion=secret_vote_queries.running(session.id),
        format_message=stored_messages.format_stored_message,
        start=url_for("council.tablet", code=code),
        done="done" in request.args,
        errors=errors or [],
    )
    return _prevent_caching(Response(page, status))


@bp.post("/sessions/<code>/secret")
@allow("motion.vote_by_slip")
def tablet_vote(code: str) -> ResponseReturnValue:
    """Cast a secret ballot with a one-time code, then redirect to an empty form."""
    session = queries.session(code)
    try:
        choice = read_choice("choice", rules.VOTES)
        slip_code = base32.normalize_code(request.form.get("code", "")[:40])
        require(base32.is_valid_code(slip_code, actions.SLIP_LENGTH), vote_refusals.SLIP_MISTYPED)
        motion = secret_vote_queries.running(session.id)
        require(motion is not None, vote_refusals.NOTHING_SECRET)
        assert motion is not None
        if secret_vote_queries.slip(motion.id, slip_code) is None:
            raise _record_wrong_code(code)
        with begin_write() as at:
            actions.vote_by_slip(actions.VISITOR, session, motion, slip_code, choice, at)
    except Refused as refused:
        return _render_tablet_page(code, format_refusal_lines(refused), refused.refusal.status)
    return _prevent_caching(redirect(url_for("council.tablet", code=code, done=1), 303))


def _record_wrong_code(code: str) -> Refused:
    """Return the error to raise for an unknown voting code, counting the attempt unless already rate-limited."""
    minutes = secret_vote_queries.minutes_to_wait(code, now())
    if minutes:
        return Refused(vote_refusals.SLIP_WAIT, minutes=minutes)
    with begin_attempt() as at:
        actions.note_wrong(actions.VISITOR, code, at)
    return Refused(vote_refusals.NO_SLIP)


def _prevent_caching(result: Any) -> Response:
    response: Response = result
    response.headers["Cache-Control"] = "no-store"
    response.headers["Referrer-Policy"] = "no-referrer"
    return response
