"""Apply the effects of motions: decide, postpone or refer an item, amend a text, recuse a member, or void results."""

from __future__ import annotations

import json
from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.convening.actions import APPEAL
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.motions import officer_conflicts, reductions, vote_refusals
from micro_projects.deliberation.council.motions.actions import new_motion, papers_fresh
from micro_projects.deliberation.council.motions.vote_removal import lapse
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.sessions import actions, queries, rules, state
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.disclosure.facts.redactable_parts import mark_user_text
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.proposals.proposal import notifications
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message, format_message

TO_RESIDENTS = N_(
    "会议%(session)s第%(item)d项：扣除回避后应到人数只有%(base)d人，不足五人，不经议事会表决，直接进入商议公开。"
)
TO_OFFICE = N_(
    "会议%(session)s第%(item)d项：扣除回避后应到人数只有%(base)d人，不足五人，交街道在%(until)s前决定。"
)
GRANTED = N_("会议%(session)s第%(item)d项，街道决定：同意。理由：%(reason)s")
DENIED = N_("会议%(session)s第%(item)d项，街道决定：不同意。理由：%(reason)s")


def refer_item(by: Actor, hall: SessionState, item: AgendaItem, called: Motion, now: datetime) -> str:
    """Hand an item on because fewer than five members may decide it, and return where it went.

    A proposal advances without a vote (``to_residents``), other motions go to the sub-district (``to_office``), and
    a committee returns the item to the full council (``to_council``). The item's main motions are handed on,
    whichever motion was `called`; a recusal motion goes alone, and the item is postponed.
    """
    session = hall.session
    base = hall.count(item, called).base
    if session.form == "committee":
        actions.postpone_item(by, hall, item, now)
        return "to_council"
    about_item = called.kind != "recuse"
    to_residents = about_item and item.purpose in rules.TO_RESIDENTS
    act = "to_residents" if to_residents else "to_office"
    until = None
    if not to_residents:
        until = place_queries.due_after(now, rules.OFFICE_WORKING_DAYS)
    mains = (
        [candidate for candidate in hall.mains(item) if candidate.state == "seconded"] if about_item else []
    )
    for motion in mains or [called]:
        motion.base = base
        motion.due_at = until
        audit_trail.apply_transition(
            motion, rules.MOTION, act, by=by, at=now, session=session.code, base=base
        )
        facts = {"session": session.code, "item": item.number, "base": base}
        text = (
            build_message(TO_OFFICE, **facts, until=until) if until else build_message(TO_RESIDENTS, **facts)
        )
        _disclose_motion(session, item, motion, f"motion.{act}", text, now)
    if not about_item:
        actions.postpone_item(by, hall, item, now)
        return act
    audit_trail.apply_transition(item, rules.ITEM, "decide", by=by, at=now, choice=act)
    lapse(by, hall.pending(item), now)
    if to_residents:
        assert item.subject_id is not None
        cycle_hookspecs.apply_motion_decision(item.purpose, item.subject_id, "to_residents", by, now)
    elif item.purpose == APPEAL:
        appealed = db.session.get_one(Proposal, item.subject_id)
        notifications.send([appealed.author_id], notifications.APPEAL_PASSED_ON, appealed, now, until=until)
    return act


def postpone_if_outdated(by: Actor, hall: SessionState, item: AgendaItem, now: datetime) -> bool:
    """Postpone an item if its subject has changed or ended since it was opened; return whether it was postponed."""
    if papers_fresh(item, hall.session.place_id, now):
        return False
    for motion in hall.pending(item):
        motion.reason = rules.OVERTAKEN
    actions.postpone_item(by, hall, item, now)
    return True


def take_effect(by: Actor, hall: SessionState, item: AgendaItem, motion: Motion, now: datetime) -> None:
    """Apply a motion's declared result: settle a recusal, amend the text or postpone the agenda item.

    Once the item is decided, its other motions lapse and the decision is applied to its subject, such as a
    proposal.
    """
    carried = motion.state == "carried"
    if motion.kind == "recuse":
        _settle_challenges(by, motion, carried, now)
    elif motion.kind == "amendment" and carried:
        _apply_amendment(by, hall, item, motion, now)
    elif motion.kind == "table" and carried:
        actions.postpone_item(by, hall, item, now)
    elif motion.reduced_to is not None and not carried:
        reductions.put_funding_motion(by, hall.session, item, None, now)
    choice = state.choice_of(motion)
    if choice is None or (hall.mains(item) and motion.kind == "main"):
        return  # the item continues with the underlying motion or the next part
    would_fund = choice == "carry" and item.purpose == "proposal.resolve"
    proposal = db.session.get(Proposal, item.subject_id) if would_fund else None
    if proposal is not None and proposal.state == "advanced":
        actions.postpone_item(by, hall, item, now)  # it lacks a condition, which blocks a yes
        return
    parts = {state.choice_of(candidate) for candidate in hall.motions_on(item)} - {None}
    outcome = choice if len(parts) == 1 else "in_parts"
    audit_trail.apply_transition(item, rules.ITEM, "decide", by=by, at=now, choice=outcome)
    lapse(by, hall.pending(item), now)
    if motion.reduced_to is not None:
        reductions.disclose_reduction(by, hall, motion, now)
    if item.purpose != rules.FREE:
        assert item.subject_id is not None
        cycle_hookspecs.apply_motion_decision(item.purpose, item.subject_id, choice, by, now)


def _settle_challenges(by: Actor, motion: Motion, carried: bool, now: datetime) -> None:
    """Settle the first open challenge against the recusal motion's target according to the vote."""
    assert motion.target_id is not None
    for challenge in recusal_queries.still_open(motion.item_id, motion.target_id)[:1]:
        recusal_actions.challenge_decided(challenge, carried, by, now)


def _apply_amendment(
    by: Actor, session_state: SessionState, item: AgendaItem, amendment: Motion, now: datetime
) -> None:
    """Apply a carried amendment: replace the amended motion by a new one with the amendment's text."""
    original = next(candidate for candidate in session_state.motions if candidate.id == amendment.amends_id)
    audit_trail.apply_transition(original, rules.MOTION, "amend", by=by, at=now)
    amended = new_motion(
        session_state.session,
        session_state,
        item,
        "main",
        amendment.text,
        amendment.text_facts,
        now,
        mover_id=original.moved_by,
        seconder_id=original.seconded_by,
        part=original.part,
    )
    audit_trail.apply_transition(amended, rules.MOTION, "put", by=by, at=now)
    for other in session_state.pending(item):
        if other.amends_id == original.id:
            other.amends_id = amended.id


@in_session
def decide_in_office(
    by: Actor, session: CouncilSession, motion: Motion, grant: bool, reason: str, now: datetime
) -> None:
    """Grant or deny, as the sub-district, a motion that too few members could decide, and publish the decision.

    If its subject has since changed or ended it can only be denied, with no further effect. Raises `Refused` (403)
    on a conflict of interest.
    """
    permit(by, "motion.decide_in_office", session.place_id, session.path)
    item = db.session.get_one(AgendaItem, motion.item_id)
    require(reason, refusals.EMPTY_REASON)
    barred = officer_conflicts.barred_choices(by, [motion.id], now).get(motion.id)
    require(barred != officer_conflicts.EITHER, refusals.OFFICE_INTERESTED)
    decides = item.purpose != rules.FREE and motion.kind != "recuse" and motion.state == "to_office"
    overtaken = decides and not papers_fresh(item, session.place_id, now)
    require(not (overtaken and grant), vote_refusals.NOT_GRANTED_ANY_MORE)
    own_decision_refusal = vote_refusals.OWN_ORDER if grant else vote_refusals.OWN_DECISION
    require(barred != ("grant" if grant else "deny"), own_decision_refusal)
    motion.reason = reason
    audit_trail.apply_transition(
        motion, rules.MOTION, "grant" if grant else "deny", by=by, at=now, session=session.code
    )
    facts = {"session": session.code, "item": item.number, "reason": reason}
    text = build_message(GRANTED if grant else DENIED, **facts)
    _disclose_motion(session, item, motion, "motion.decided_in_office", text, now)
    if decides and not overtaken:
        assert item.subject_id is not None
        cycle_hookspecs.apply_motion_decision(
            item.purpose, item.subject_id, "carry" if grant else "lose", by, now
        )


def void(by: Actor, motions: list[Motion], now: datetime) -> None:
    """Void these motions' results after an upheld objection, so that their subjects await the council again."""
    audit_trail.transition_each(motions, rules.MOTION, "void", by=by, at=now)


def void_session(by: Actor, session_id: int, now: datetime) -> None:
    """Void all of a session's results after an upheld objection to its procedure."""
    session_state = state.load_session_state(db.session.get_one(CouncilSession, session_id))
    void(
        by,
        [candidate for candidate in session_state.motions if rules.MOTION.can(candidate.state, "void")],
        now,
    )


def void_about_each(by: Actor, subject_ids: Sequence[int], now: datetime) -> None:
    """Void the latest council decision on advancing each of these proposals."""
    decided = queries.decided_about_each(subject_ids, "proposal.advance")
    void(by, [newest for newest, *_ in decided.values()], now)


def _disclose_motion(
    session: CouncilSession, item: AgendaItem, motion: Motion, kind: str, sentence: Sentence, now: datetime
) -> None:
    disclose_about(
        session,
        kind,
        sentence,
        at=now,
        facts={
            "code": item.subject_code,
            "item": item.number,
            "purpose": item.purpose,
            "session": session.code,
            "text": mark_user_text(format_message(motion.text, json.loads(motion.text_facts), "zh")),
        },
    )
