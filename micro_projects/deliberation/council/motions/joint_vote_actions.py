"""Commands to take uncontested agenda items together (合并表决).

Members vote once, in the usual way, on the first item. If it carries and nobody votes no, each of the others gets its
own motion with the same votes. Otherwise the vote decides only the first item.
"""

from __future__ import annotations

from collections.abc import Collection
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.live.state_updates import batch_commands, in_session
from micro_projects.deliberation.council.motions import actions, vote_actions, vote_refusals, vote_rules
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.state import load_session_state
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.web.access import permit

TOO_FEW = Refusal("joint_too_few", N_("合并表决须至少选择两项议题。"), N_("请勾选没有争议的议题。"), 422)
CONTESTED = Refusal(
    "joint_contested",
    N_("本项无法合并表决，可能的原因：有成员回避，有人申请回避或要求单独表决，或本项并非待表决议题。"),
    N_("请取消勾选该项，单独审议。"),
)


def call_joint_vote(by: Actor, session: CouncilSession, numbers: Collection[int], now: datetime) -> None:
    """Open the first of the items with these `numbers`, and call one vote that covers them all."""
    permit(by, "motion.call", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    items = [item for item in load_session_state(session).items if item.number in numbers]
    require(len(items) > 1, TOO_FEW)
    with batch_commands(by, session, now):
        uncontested = _find_uncontested(session, items, now)
        for item in items:
            with refusals.name_item(item.number):
                require(item in uncontested and item.state == "waiting", CONTESTED)
                require(actions.papers_fresh(item, session.place_id, now), refusals.NOT_DUE_ANY_MORE)
        first, *others = items
        motion = _open_main_motion(by, session, first, now)
        for item in others:
            item.taken_with = first.number
        audit_trail.write_audit_entry(
            by, "session.join_items", session.ref, now, items=[joined_item.number for joined_item in items]
        )
        vote_actions.call_vote(by, session, motion, now, ends=False)


@in_session
def request_separate_vote(by: Actor, session: CouncilSession, item: AgendaItem, now: datetime) -> None:
    """Object to taking an item together with others. The moderator enters an objection made aloud."""
    permit(by, "session.separate_item", session.place_id, session.path)
    require(session.state in queries.LIVE, refusals.NOT_OPEN)
    require(item.state in ("waiting", "open"), refusals.ITEM_OVER)
    require(
        queries.chairs(by, session) or by.id in load_session_state(session).names, refusals.NO_SUCH_MEMBER
    )
    item.separate = True
    audit_trail.write_audit_entry(by, "session.separate_item", session.ref, now, item=item.number)


def declare_results(by: Actor, session: CouncilSession, motion: Motion, now: datetime) -> None:
    """Declare the result of a vote, also for the items taken with it that are still uncontested."""
    permit(by, "motion.declare", session.place_id, session.path)
    session_state = load_session_state(session)
    joined = session_state.joined_items if session_state.voting is motion else []
    if joined:
        # Even a settled majority waits for the others, because any one of them may object.
        silent = {member.person_id for member in session_state.voters(motion)} - session_state.voted(motion)
        until = motion.state_since + vote_rules.PATIENCE
        require(not silent or now >= until, vote_refusals.TOO_SOON, left=len(silent), until=until)
    with batch_commands(by, session, now):
        outcome = vote_actions.declare(by, session, motion, now, ends=False)
        if joined and outcome == "carried" and not motion.noes:
            _apply_votes(by, session, motion, joined, now)


def _apply_votes(
    by: Actor, session: CouncilSession, motion: Motion, items: list[AgendaItem], now: datetime
) -> None:
    """Decide the items after the first with the votes cast on `motion`; contested or changed ones keep waiting."""
    first, *others = items
    uncontested = _find_uncontested(session, items, now)
    if first not in uncontested:
        return
    choices = {vote.person_id: vote.choice for vote in load_session_state(session).votes[motion.id]}
    for item in others:
        if item in uncontested and actions.papers_fresh(item, session.place_id, now):
            item_motion = _open_main_motion(by, session, item, now)
            item.taken_with = first.number
            vote_actions.take_recorded_vote(by, session, item_motion, choices, now)


def _find_uncontested(session: CouncilSession, items: list[AgendaItem], now: datetime) -> list[AgendaItem]:
    """Return those of `items` without an objection, recusal or challenge, after looking for new conflicts."""
    recusal_actions.find_all_recusals(session, items, now)
    session_state = load_session_state(session)
    challenged = {
        challenge.item_id
        for challenge in recusal_queries.challenges_in(session.id)
        if challenge.state == "open"
    }
    return [item for item in items if session_state.may_be_joined(item) and item.id not in challenged]


def _open_main_motion(by: Actor, session: CouncilSession, item: AgendaItem, now: datetime) -> Motion:
    actions.open_item(by, session, item, now)
    return require_found(load_session_state(session).main_motion(item), refusals.NO_MAIN)
