"""Pages for viewing, announcing and joining forums. Staff pages are in `staff_views`."""

from __future__ import annotations

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.forums import actions, late_actions, participation_actions, queries, rules
from micro_projects.deliberation.forums.blueprint import bp
from micro_projects.deliberation.forums.forms import Call, SignUp
from micro_projects.kernel.refusal import require
from micro_projects.proposals.proposal.endings import translate_reason
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.paging import SIZE, after_id, page
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write


@bp.get("/c/<place>/forums")
@allow("forum.read")
def forums(place: str) -> str:
    community = place_queries.community(place)
    rows = queries.of_place(community.id, after_id(), SIZE + 1)
    return render_template(
        "deliberation/forums/forums.html",
        place=community,
        page=page(rows, lambda row: row.id),
        may_call=may(get_actor_or_none(), "forum.call", community.id, community.path),
        forms=rules.FORMS,
        states=rules.STATES,
    )


@bp.get("/c/<place>/forums/new")
@allow("forum.call")
def call(place: str) -> ResponseReturnValue:
    return _render_call_page(_get_permitted_community(place), Call(about=request.args.get("about", "")[:40]))


def _get_permitted_community(place: str) -> Place:
    community = place_queries.community(place)
    require(may(get_actor(), "forum.call", community.id, community.path), NOT_ALLOWED)
    return community


def _render_call_page(community: Place, form: Call, extra: list[str] | None = None) -> str:
    ruleset = cycle_queries.ruleset_of(community.id)
    own_cycle = (
        actions.open_cycle_of(queries.proposal_of(community.id, form.about.data)) if form.about.data else None
    )
    feedback = (own_cycle.pack if own_cycle else ruleset).feedback_days
    return render_template(
        "deliberation/forums/call.html",
        place=community,
        form=form,
        extra=extra,
        pack=ruleset,
        feedback=feedback,
    )


@bp.post("/c/<place>/forums/new")
@allow("forum.call")
def call_post(place: str) -> ResponseReturnValue:
    community = _get_permitted_community(place)
    form = Call()
    return handle_form(
        form,
        lambda at: actions.call(get_actor(), community, _build_plan(form), at),
        lambda refused: _render_call_page(community, form, format_refusal_lines(refused)),
        lambda forum: url_for("forums.forum", code=forum.code),
        within=publish,
    )


def _build_plan(form: Call) -> actions.Plan:
    return actions.Plan(
        form=form.form.data,
        topic=form.topic.data,
        starts_at=form.when(),
        venue=form.venue.data,
        method=form.method.data,
        chosen=form.chosen.data,
        places=form.places.data or 0,
        responsible=form.responsible.data,
        parts=form.parts(),
        online=form.online.data or "",
        about=(form.about.data or "").strip(),
        invited=form.invitations(),
        dimensions=form.dimensions.data or [],
    )


@bp.get("/forums/<code>")
@allow("forum.read")
def forum(code: str) -> ResponseReturnValue:
    return forum_page(code, SignUp())


def forum_page(code: str, form: SignUp, extra: list[str] | None = None) -> str:
    details = queries.page(code)
    forum_row = details.forum
    place = details.place
    actor = get_actor_or_none()
    rows = queries.numbered(forum_row.id)
    own_participation = next(
        (
            participant
            for participant in rows
            if actor and participant.row.person_id == actor.person_id and participant.row.state != "out"
        ),
        None,
    )
    is_on_roll = bool(actor and actor.roll_entry(place.id) is not None)
    confirmed = [participant for participant in rows if participant.row.state == "taking_part"]
    takes_sign_ups = forum_row.chosen in ("open", "affected") and forum_row.state in ("called", "open")
    takes_sign_ups = takes_sign_ups and len(confirmed) < forum_row.places
    return render_template(
        "deliberation/forums/forum.html",
        forum=forum_row,
        place=place,
        about_code=details.about_code,
        about_title=details.about_title,
        lot=details.lot,
        parts=queries.parts(forum_row.id),
        points=queries.points(forum_row.id),
        rows=rows,
        cancelled_reason=translate_reason(details.cancelled_reason),
        inside=len(confirmed),
        came=forum_row.stated_attendance or queries.count_attendees(rows),
        is_recordable=late_actions.may_be_recorded(forum_row, now()),
        mine=own_participation,
        listed=is_on_roll,
        begun=forum_row.starts_at <= now(),
        my_code=queries.my_code(forum_row.lot_id, actor.id)
        if forum_row.lot_id and actor and is_on_roll
        else None,
        may_sign_up=takes_sign_ups and is_on_roll and own_participation is None,
        at_counter=takes_sign_ups and bool(actor and actor.holds(frozenset({"worker"}), place.path)),
        runs=may(actor, "forum.open", place.id, place.path),
        owes=forum_row.state == "held"
        and bool(actor and actor.holds(frozenset({forum_row.responsible}), place.path)),
        form=form,
        extra=extra,
        late=forum_row.state == "held"
        and forum_row.feedback_due_at is not None
        and forum_row.feedback_due_at <= now(),
        words=rules,
    )


@bp.post("/forums/<code>/sign-up")
@allow("forum.sign_up")
def sign_up(code: str) -> ResponseReturnValue:
    form = SignUp()
    return handle_form(
        form,
        lambda at: participation_actions.sign_up(
            get_actor(), queries.forum(code), form.why.data or "", at, entry_code=form.entry.data or ""
        ),
        lambda refused: forum_page(code, form, format_refusal_lines(refused)),
        url_for("forums.forum", code=code),
    )


@bp.post("/forums/<code>/reply")
@allow("forum.reply")
def reply(code: str) -> ResponseReturnValue:
    """Accept or decline an invitation, or leave a forum. An assisting community worker returns to the staff page."""
    choice = request.form.get("choice", "")
    entry = request.form.get("entry", "")[:40]
    participant_id = parse_integer(request.form.get("participant", "")) or 0
    lineup = (
        participation_actions.lineup_for(get_actor(), queries.forum(code)) if choice == "decline" else None
    )
    with begin_write() as at:
        participation_actions.reply(
            get_actor(),
            queries.forum(code),
            choice,
            at,
            entry_code=entry,
            participant_id=participant_id,
            ahead=lineup,
        )
    return redirect(url_for("forums.run" if entry or participant_id else "forums.forum", code=code), 303)
