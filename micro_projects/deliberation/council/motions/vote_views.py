"""Form handlers for votes, posted from the chair and seat pages in `live.views`."""

from __future__ import annotations

from flask import request
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.live.views import (
    chair_page,
    read_choice,
    read_selected_members,
    read_unselected_members,
    redirect_to_session,
)
from micro_projects.deliberation.council.motions import vote_rules
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.deliberation.council.sessions.stored_messages import format_item_refusal
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_write
lazy from micro_projects.deliberation.council.motions import joint_vote_actions, vote_actions


@bp.post("/sessions/<code>/motions/<int:number>/call")
@allow("motion.call")
def call_vote(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    form = read_choice("form", vote_rules.FORMS)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        vote_actions.call_vote(get_actor(), session, motion, at, form, ends=False)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/motions/<int:number>/vote")
@allow("motion.vote")
def vote(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    choice = read_choice("choice", rules.VOTES)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        vote_actions.vote(get_actor(), session, motion, choice, at)
    return redirect_to_session(code, True)


@bp.post("/sessions/<code>/motions/<int:number>/votes")
@allow("motion.record_vote")
def record_votes(code: str, number: int) -> ResponseReturnValue:
    """Record, as the chair, the votes that members gave by show of hands or by voice."""
    session = queries.session(code)
    if request.form.get("choice") == "others":
        motion = queries.motion(session.id, number)
        with begin_write() as at:
            vote_actions.record_others(get_actor(), session, motion, read_unselected_members(), at)
        return redirect_to_session(code, False)
    people = read_selected_members()
    choice = read_choice("choice", rules.VOTES)
    require(people, refusals.NOBODY_CHOSEN)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        vote_actions.record_votes(get_actor(), session, motion, people, choice, at)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/motions/<int:number>/pass-over")
@allow("motion.pass_over")
def pass_over(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    people = read_selected_members()
    require(people, refusals.NOBODY_CHOSEN)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        vote_actions.pass_over(get_actor(), session, motion, people[0], at)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/motions/<int:number>/call-off")
@allow("motion.call_off")
def call_off(code: str, number: int) -> ResponseReturnValue:
    """Abort a secret vote that has too few ballots or has lost its key."""
    session = queries.session(code)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        vote_actions.call_off(get_actor(), session, motion, at)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/motions/<int:number>/declare")
@allow("motion.declare")
def declare(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    motion = queries.motion(session.id, number)
    with begin_write() as at:
        joint_vote_actions.declare_results(get_actor(), session, motion, at)
    return redirect_to_session(code, False)


@bp.post("/sessions/<code>/joint-vote")
@allow("motion.call")
def call_joint_vote(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    numbers = set(request.form.getlist("item", type=int))
    return handle_form(
        None,
        lambda at: joint_vote_actions.call_joint_vote(get_actor(), session, numbers, at),
        lambda refused: chair_page(code, extra=format_item_refusal(refused)),
        lambda _: redirect_to_session(code, False),
        within=begin_write,
    )


@bp.post("/sessions/<code>/items/<int:number>/separate")
@allow("session.separate_item")
def request_separate_vote(code: str, number: int) -> ResponseReturnValue:
    session = queries.session(code)
    item = queries.item(session.id, number)
    with begin_write() as at:
        joint_vote_actions.request_separate_vote(get_actor(), session, item, at)
    return redirect_to_session(code, own="chair" not in request.form)
