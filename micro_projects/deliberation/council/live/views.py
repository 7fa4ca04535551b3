"""The chair's page and a member's seat page for a running session, with their form handlers."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping
from datetime import datetime

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.committee import limits as committee_limits
from micro_projects.deliberation.council.convening import actions as convening_actions
from micro_projects.deliberation.council.convening.obstacles import (
    INCOMPLETE,
    find_item_obstacles,
    list_incomplete,
)
from micro_projects.deliberation.council.convening.pages import read_schedule, session_page
from micro_projects.deliberation.council.live import state_updates
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import reductions
from micro_projects.deliberation.council.motions.vote_rules import REDUCIBLE
from micro_projects.deliberation.council.observers.queries import observers
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import (
    actions,
    outcomes,
    queries,
    rules,
    state,
    stored_messages,
)
from micro_projects.deliberation.council.sessions.forms import (
    EarlyOpening,
    Move,
    MoveSession,
    Reason,
    Recuse,
    ReductionForm,
)
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import Page, handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.forms import Form, format_errors
from micro_projects.web.optimistic_lock import guard_edit, hash_version
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write
lazy from micro_projects.deliberation.council.apologies import queries as apology_queries
lazy from micro_projects.deliberation.council.convening import rescheduling
lazy from micro_projects.deliberation.council.live import console, state_cache
lazy from micro_projects.deliberation.council.minutes.progress import load_progress


@bp.get("/sessions/<code>/chair")
@allow("session.chair")
def chair(code: str) -> ResponseReturnValue:
    return chair_page(code)


def chair_page(code: str, move: Move | None = None, extra: list[str] | None = None) -> str:
    session, place = queries.session_and_place(code)
    require(may(get_actor(), "session.chair", place.id, place.path), NOT_ALLOWED)
    session_state = state.load_session_state(session)
    decisions = outcomes.list_outcomes(session_state.items, session_state.motions)
    is_between_items = session.state == "open" and session_state.current is None
    waiting = [item for item in session_state.items if item.state == "waiting"]
    obstacles = find_item_obstacles(session, waiting, now()) if is_between_items else {}
    obstacles = {number: reason for number, reason in obstacles.items() if reason != INCOMPLETE}
    offline_ids = {person_id for person_id, row in session_state.here.items() if row.channel != "online"}
    may_depart = now() < session.starts_at
    may_open_early = (
        may_depart and session.state == "checking_in" and session.starts_at - now() <= rules.OPEN_EARLY
    )
    may_reduce = (
        session_state.current and session_state.current.purpose == REDUCIBLE and not session_state.voting
    )
    return render_template(
        "deliberation/council/live/chair.html",
        early=EarlyOpening() if may_open_early else None,
        has_observers=may_open_early and bool(observers(session)),
        reduction=ReductionForm() if may_reduce else None,
        decisions=decisions,
        summarise_outcomes=outcomes.summarise_outcomes,
        open_item=console.load_open_item(code, session_state) if session_state.current else None,
        obstacles=obstacles,
        cautions=dict.fromkeys(list_incomplete(session_state.items), INCOMPLETE),
        ready_items=[item for item in waiting if item.number not in obstacles],
        offline_members=[member for member in session_state.members if member.person_id in offline_ids],
        signing=load_progress(session, decisions),
        session=session,
        place=place,
        session_state=session_state,
        **state_cache.build_template_context(code),
        count=session_state.count(),
        format_message=stored_messages.format_stored_message,
        mark_of=hash_version,
        takes_topics=committee_limits.takes_topics(session),
        move=move or Move(None),
        extra=extra,
        ready=rules.may_check_in(now(), session.starts_at),
        past=now().astimezone(ZONE).date() > queries.day_of(session),
        may_depart=may_depart,
        started=now() >= session.starts_at,
        expected=apology_queries.expected(session_state),
        rules=rules,
    )


@bp.get("/sessions/<code>/seat")
@allow("session.seat")
def seat(code: str) -> ResponseReturnValue:
    return seat_page(code)


def seat_page(code: str, move: Move | None = None, extra: list[str] | None = None) -> str:
    session, place = queries.session_and_place(code)
    session_state = state.load_session_state(session)
    require(get_actor().id in session_state.names, refusals.NO_SUCH_MEMBER)
    return render_template(
        "deliberation/council/live/seat.html",
        session=session,
        place=place,
        session_state=session_state,
        **state_cache.build_template_context(code),
        count=session_state.count(),
        format_message=stored_messages.format_stored_message,
        mark_of=hash_version,
        takes_topics=committee_limits.takes_topics(session),
        member_id=get_actor().id,
        excused=get_actor().id in session_state.excused,
        move=move or Move(None),
        extra=extra,
        rules=rules,
    )


def build_error_renderer(code: str, own: bool, form: Form) -> Page:
    """The callback shows the errors on the member's own page if `own`, otherwise on the chair's."""
    page = seat_page if own else chair_page
    return lambda refused: page(code, extra=format_refusal_lines(refused) or format_errors(form))


def redirect_to_session(code: str, own: bool) -> ResponseReturnValue:
    return redirect(url_for("council.seat" if own else "council.chair", code=code), 303)


def read_choice(name: str, among: Collection[str]) -> str:
    value = request.form.get(name, "")
    require(value in among, refusals.WRONG_CHOICE)
    return value


def read_selected_members() -> list[int]:
    """Return the person ids of the members selected in the submitted form; empty if none were.

    The page refreshes itself, so it submits the name displayed with each token. Raises `Refused` if a token is
    unknown or does not match its name.
    """
    tokens = [token for token in request.form.getlist("member")[:200] if token]
    by_token = queries.find_people_by_tokens(tokens)
    require(by_token.keys() >= set(tokens), refusals.NO_SUCH_MEMBER)
    _require_same_members([line.partition(" ")[::2] for line in request.form.getlist("seen")[:200]], by_token)
    return [by_token[token][0] for token in tokens]


def read_unselected_members() -> list[int]:
    """Return the person ids of the members that the submitted form lists but that were not selected."""
    displayed = dict(line.partition(" ")[::2] for line in request.form.getlist("listed")[:200])
    by_token = queries.find_people_by_tokens(list(displayed))
    selected = set(read_selected_members())
    _require_same_members(displayed.items(), by_token)
    return [person for token in displayed if (person := by_token[token][0]) not in selected]


def _require_same_members(
    displayed: Iterable[tuple[str, ...]], by_token: Mapping[str, tuple[int, str]]
) -> None:
    """Raise `Refused` (409) unless each submitted (token, displayed name) pair identifies the same member."""
    mismatches = {
        (token, name) for token, name in displayed if token not in by_token or by_token[token][1] != name
    }
    if mismatches:
        members = member_queries.members_of(queries.session((request.view_args or {})["code"]))
        current_names = {(member.token, member.name) for member in members if member.token in by_token}
        require(mismatches <= current_names, refusals.SEEN_ANOTHER)


def ticked_or_me(session: CouncilSession) -> tuple[list[int], bool]:
    """Return (person ids of the council members selected in the form, False), or ([the current user's id], True) if
    a member submits a form without a member picker.

    Any other empty selection raises `Refused` (422).
    """
    people = read_selected_members()
    for_self = "picks" not in request.form and get_actor().holds(frozenset({"council_member"}), session.path)
    require(people or for_self, refusals.NOBODY_CHOSEN)
    return people or [get_actor().id], not people


@bp.post("/sessions/<code>/begin")
@allow("session.begin")
def begin(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    with begin_write() as at:
        actions.begin(get_actor(), session, at)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/attendance")
@allow("session.check_in")
def check_in(code: str) -> ResponseReturnValue:
    """Check in the members the chair selected (or all but those), or the current member as attending online."""
    session = queries.session(code)
    if request.form.get("channel") == "others":
        with begin_write() as at:
            actions.check_in_others(get_actor(), session, read_unselected_members(), at)
        return redirect_to_session(code, False)
    people, for_self = ticked_or_me(session)
    channel = read_choice("channel", rules.CHANNELS) if "channel" in request.form else "online"
    with begin_write() as at:
        actions.check_in_all(get_actor(), session, people, channel, at)
    return redirect_to_session(code, for_self)


@bp.post("/sessions/<code>/leave")
@allow("session.leave")
def leave(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    people, for_self = ticked_or_me(session)
    with begin_write() as at, state_updates.batch_commands(get_actor(), session, at):
        for person in people:
            actions.leave(get_actor(), session, person, at)
    return redirect_to_session(code, for_self)


@bp.post("/sessions/<code>/recusals")
@allow("session.recuse")
def recuse(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    form = Recuse()
    people, for_self = ticked_or_me(session)
    item = queries.item(session.id, require_found(parse_integer(form.item.data or ""), refusals.WRONG_CHOICE))

    def recuse_members(at: datetime) -> None:
        for person in people:
            recusal_actions.recuse(get_actor(), session, item, person, form.reason.data or "", at)

    return handle_form(
        form,
        recuse_members,
        build_error_renderer(code, for_self, form),
        lambda _: redirect_to_session(code, for_self),
        within=begin_write,
    )


@bp.post("/sessions/<code>/open")
@allow("session.open")
def open_session(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    if "reason" not in request.form:  # the plain button, whose refusal the console shows in place
        with begin_write() as at:
            actions.open_session(get_actor(), session, at)
        return redirect_to_session(code, False)
    form = EarlyOpening()
    return handle_form(
        form,
        lambda at: actions.open_session(
            get_actor(),
            session,
            at,
            early_reason=form.reason.data or "",
            observers_here=form.observers_here.data,
        ),
        build_error_renderer(code, False, form),
        lambda _: redirect_to_session(code, False),
    )


@bp.post("/sessions/<code>/items/<int:number>/reduce")
@allow("motion.call")
def reduce_funding(code: str, number: int) -> ResponseReturnValue:
    """Put a motion to fund fewer things, or the prescribed motion again if the form is empty."""
    session = queries.session(code)
    item = queries.item(session.id, number)
    form = ReductionForm()
    return handle_form(
        form,
        lambda at: reductions.put_funding_motion(get_actor(), session, item, form.read_reduction(), at),
        build_error_renderer(code, False, form),
        lambda _: redirect_to_session(code, False),
    )


@bp.post("/sessions/<code>/items/<int:number>/open")
@allow("item.open")
def open_item(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    item = queries.item(session.id, number)
    with begin_write() as at:
        motion_actions.open_item(get_actor(), session, item, at)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/items/<int:number>/put-off")
@allow("item.put_off")
def put_off(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    item = queries.item(session.id, number)
    with begin_write() as at:
        actions.put_off(get_actor(), session, item, at)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/close")
@allow("session.close")
def close(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    with begin_write() as at:
        actions.close(get_actor(), session, at)
    return redirect(url_for("council.minutes", code=code), 303)


@bp.post("/sessions/<code>/adjourn")
@allow("session.adjourn")
def adjourn(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    with begin_write() as at:
        actions.adjourn(get_actor(), session, at)
    return redirect(url_for("council.session", code=code), 303)


@bp.post("/sessions/<code>/move")
@allow("session.move")
def move_session(code: str) -> ResponseReturnValue:
    """Change a session's time or venue, keeping its agenda and papers."""
    session = queries.session(code)
    form = MoveSession()

    @guard_edit(form, lambda: read_schedule(session))
    def move(at: datetime) -> None:
        rescheduling.move(
            get_actor(), session, form.when(), form.venue.data, form.online.data or "", form.reason.data, at
        )

    return handle_form(
        form,
        move,
        lambda refused: session_page(code, moving=form, extra=format_refusal_lines(refused)),
        url_for("council.session", code=code),
        within=publish,
    )


@bp.post("/sessions/<code>/cancel")
@allow("session.cancel")
def cancel(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    form = Reason()
    return handle_form(
        form,
        lambda at: convening_actions.cancel(get_actor(), session, form.reason.data, at),
        lambda refused: session_page(code, cancel=form, extra=format_refusal_lines(refused)),
        url_for("council.session", code=code),
        within=publish,
    )
