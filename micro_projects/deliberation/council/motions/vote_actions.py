"""Commands to call a vote, cast votes and declare the computed result (P8, invariant 7)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from datetime import datetime
from fractions import Fraction

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.committee import limits as committee_limits
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.motions import vote_effects, vote_refusals, vote_rules
from micro_projects.deliberation.council.motions.vote_removal import stop_secret_vote
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.secret_votes import actions as secret_vote_actions
from micro_projects.deliberation.council.sessions import actions, queries, rules, state
from micro_projects.deliberation.council.sessions.models import (
    AgendaItem,
    CouncilSession,
    CouncilVote,
    Motion,
    RollPass,
)
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require, require_found
from micro_projects.web.access import permit


@in_session
def call_vote(
    by: Actor,
    session: CouncilSession,
    motion: Motion,
    now: datetime,
    form: str = "open",
    *,
    ends: bool = True,
) -> str:
    """Start the council's vote (open, roll call or secret) on a seconded motion, and return ``voting`` or what
    happened instead.

    Other results: ``adjourned`` (the session lost its quorum), ``put_off`` (the subject changed or ended), and
    ``to_residents``, ``to_office`` or ``to_council`` (fewer than five members may decide). Raises `Refused` if only
    this item lacks a quorum, and in place of adjourning if `ends` is false.
    """
    permit(by, "motion.call", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    committee_limits.require_runs(session, queries.day_of(session))
    require(form in vote_rules.FORMS, refusals.WRONG_CHOICE)
    item = db.session.get_one(AgendaItem, motion.item_id)
    require(item.state == "open", refusals.ITEM_NOT_OPEN)
    recusal_actions.find_recusals(session, item, now)
    session_state = actions.without_former_members(state.load_session_state(session), now)
    require(session_state.voting is None, refusals.VOTE_RUNNING)
    require(not session_state.is_moot(motion), refusals.ALREADY_RECUSED)
    require(not session_state.before(motion), refusals.FIRST_OTHERS)
    if not session_state.count().met:
        require(ends, refusals.WOULD_ADJOURN, **session_state.count()._asdict())
        actions.end_without_quorum(by, session, session_state, now)
        return "adjourned"
    if vote_effects.postpone_if_outdated(by, session_state, item, now):
        return "put_off"
    count = session_state.count(item, motion)
    if count.base < rules.SMALLEST_BASE:
        return vote_effects.refer_item(by, session_state, item, motion, now)
    require(count.met, refusals.NO_QUORUM_FOR_ITEM, **count._asdict())
    if form == "secret":
        require(vote_rules.may_be_secret(motion.kind, item.purpose), vote_refusals.NOT_SECRET)
        too_few = count.present < vote_rules.SMALLEST_SECRET
        require(not too_few, vote_refusals.TOO_FEW_FOR_SECRET, present=count.present)
    motion.form = form
    actions.note_count(session, "call", count, now, motion.id)
    facts = {"session": session.code, "form": form, **count._asdict()}
    audit_trail.apply_transition(motion, rules.MOTION, "call", by=by, at=now, **facts)
    if form == "secret":
        secret_vote_actions.begin(motion)
    return "voting"


@in_session
def vote(by: Actor, session: CouncilSession, motion: Motion, choice: str, now: datetime) -> None:
    permit(by, "motion.vote", session.place_id, session.path)
    _cast_vote(by, state.load_session_state(session), motion, by.id, choice, now)


@in_session
def record_votes(
    by: Actor, session: CouncilSession, motion: Motion, people: Sequence[int], choice: str, now: datetime
) -> None:
    """Record `choice` as the vote of each member in `people`, as the moderator.

    Only for members attending in person or by phone, and never in a secret vote or over a member's own vote.
    """
    permit(by, "motion.record_vote", session.place_id, session.path)
    require(motion.form != "secret", vote_refusals.SECRET_IS_OWN)
    session_state = state.load_session_state(session)
    for person_id in dict.fromkeys(people):
        require(person_id in session_state.here, refusals.NOT_HERE)
        require(session_state.here[person_id].channel != "online", refusals.VOTES_ONLINE)
        own_votes = [
            cast_vote
            for cast_vote in session_state.votes[motion.id]
            if cast_vote.person_id == person_id == cast_vote.entered_by
        ]
        require(not own_votes or motion.form == "roll_call", refusals.OWN_VOTE)
        _cast_vote(by, session_state, motion, person_id, choice, now)


@in_session
def record_others(
    by: Actor, session: CouncilSession, motion: Motion, people: Sequence[int], now: datetime
) -> None:
    """Record a yes in an open vote for each of `people` who attends in person or by phone and has not voted yet."""
    permit(by, "motion.record_vote", session.place_id, session.path)
    require(motion.form == "open", vote_refusals.SECRET_IS_OWN)
    session_state = state.load_session_state(session)
    voted = session_state.voted(motion)
    for person_id in people:
        if (
            person_id in session_state.here
            and session_state.here[person_id].channel != "online"
            and person_id not in voted
        ):
            _cast_vote(by, session_state, motion, person_id, "yes", now)


def take_recorded_vote(
    by: Actor, session: CouncilSession, motion: Motion, choices: Mapping[int, str], now: datetime
) -> None:
    """Call and declare a vote whose `choices`, by person id, were already given: on paper or in a joint vote."""
    if call_vote(by, session, motion, now, ends=False) == "voting":
        session_state = state.load_session_state(session)
        for person_id, choice in choices.items():
            _cast_vote(by, session_state, motion, person_id, choice, now)
        db.session.flush()
        declare(by, session, motion, now, ends=False)


def _cast_vote(
    by: Actor, session_state: SessionState, motion: Motion, person_id: int, choice: str, now: datetime
) -> None:
    session = session_state.session
    require(motion.state == "voting" and session.state == "open", refusals.NOT_VOTING)
    require(choice in rules.VOTES, refusals.WRONG_CHOICE)
    require(person_id in session_state.here, refusals.NOT_HERE)
    require(person_id not in session_state.aside(session_state.item_of(motion), motion), refusals.RECUSED)
    if motion.form == "secret":
        secret_vote_actions.cast(session_state, motion, person_id, choice)
    else:
        if motion.form == "roll_call":
            _require_turn(session_state, motion, person_id)
        _store_named_vote(by, session_state, motion, person_id, choice, now)
    audit_trail.write_audit_entry(by, "motion.vote", session.ref, now, motion=motion.number, person=person_id)


def _require_turn(session_state: SessionState, motion: Motion, person_id: int) -> None:
    require(person_id not in session_state.voted(motion), vote_refusals.ROLL_FINAL)
    called_member = require_found(session_state.turn(motion), vote_refusals.ROLL_ENDED)
    require(called_member.person_id == person_id, vote_refusals.NOT_YOUR_TURN, name=called_member.name)


def _store_named_vote(
    by: Actor, session_state: SessionState, motion: Motion, person_id: int, choice: str, now: datetime
) -> None:
    """Store a member's named vote, replacing their earlier vote on the motion."""
    if any(cast_vote.person_id == person_id for cast_vote in session_state.votes[motion.id]):
        db.session.execute(
            update(CouncilVote)
            .where(CouncilVote.motion_id == motion.id, CouncilVote.person_id == person_id)
            .values(choice=choice, at=now, entered_by=by.id)
        )
        return
    db.session.add(
        CouncilVote(motion_id=motion.id, person_id=person_id, choice=choice, at=now, entered_by=by.id)
    )
    session_state.votes[motion.id].append(
        state.Vote(person_id, session_state.names[person_id], choice, by.id)
    )


@in_session
def pass_over(by: Actor, session: CouncilSession, motion: Motion, person_id: int, now: datetime) -> None:
    """Skip a member who does not answer in a roll call. They are called once more at the end."""
    permit(by, "motion.pass_over", session.place_id, session.path)
    require(motion.state == "voting" and motion.form == "roll_call", refusals.NOT_VOTING)
    session_state = state.load_session_state(session)
    _require_turn(session_state, motion, person_id)
    times = 1 + session_state.passes.get(motion.id, {}).get(person_id, 0)
    db.session.add(RollPass(motion_id=motion.id, person_id=person_id, round=times, at=now))
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "motion.pass_over", session.ref, now, motion=motion.number, person=person_id
    )


@in_session
def call_off(by: Actor, session: CouncilSession, motion: Motion, now: datetime) -> None:
    """Abort a secret vote that has fewer than five ballots or has lost its key, so that it can be called again.

    The ballots are discarded unopened. A named vote can never be aborted, so nobody can stop a vote that they see
    going badly.
    """
    permit(by, "motion.call_off", session.place_id, session.path)
    require(motion.state == "voting" and motion.form == "secret", refusals.NOT_VOTING)
    session_state = state.load_session_state(session)
    too_few = len(session_state.voted(motion)) < vote_rules.SMALLEST_SECRET
    require(too_few or not secret_vote_actions.can_open(motion), vote_refusals.NOT_CALLED_OFF)
    stop_secret_vote(by, session_state, motion, now)


@in_session
def declare(by: Actor, session: CouncilSession, motion: Motion, now: datetime, *, ends: bool = True) -> str:
    """Count the votes, record the result and apply its effects; return ``carried`` or ``lost``.

    Returns ``put_off`` if the item has lost its quorum, its subject has changed or ended, or the voting committee
    was replaced. Returns ``adjourned`` if the session has lost its quorum, or raises `Refused` instead if `ends` is
    false.
    """
    permit(by, "motion.declare", session.place_id, session.path)
    require(motion.state == "voting" and session.state == "open", refusals.NOT_VOTING)
    item = db.session.get_one(AgendaItem, motion.item_id)
    recusal_actions.find_recusals(session, item, now)
    session_state = actions.without_former_members(state.load_session_state(session), now)
    if not session_state.count().met:
        require(ends, refusals.WOULD_ADJOURN, **session_state.count()._asdict())
        actions.end_without_quorum(by, session, session_state, now)
        return "adjourned"
    if motion.state != "voting":  # the box held the ballot of a member who has just lost their vote
        return "called_off"
    if vote_effects.postpone_if_outdated(by, session_state, item, now):
        return "put_off"
    count = session_state.count(item, motion)
    replaced = committee_limits.was_replaced(session)
    if replaced:
        motion.reason = rules.REPLACED
    if replaced or not count.met or count.base < rules.SMALLEST_BASE:
        actions.postpone_item(by, session_state, item, now)
        return "put_off"
    majority = get_required_majority(session, item)
    _require_voting_complete(session_state, motion, majority, now)
    cast = _count_votes(session_state, motion)
    actions.note_count(session, "declaration", count, now, motion.id)
    motion.base = count.base
    motion.quorum = count.needed
    motion.entitled = count.present
    motion.needed = rules.yes_needed(count.present, majority)
    motion.ayes = cast["yes"]
    motion.noes = cast["no"]
    motion.abstentions = cast["abstain"]
    motion.declared_at = now
    motion.declared_by = by.id
    carried = rules.carried(cast["yes"], count.present, majority)
    figures = {"yes": cast["yes"], "no": cast["no"], "abstain": cast["abstain"], "entitled": count.present}
    act = "carry" if carried else "lose"
    audit_trail.apply_transition(motion, rules.MOTION, act, by=by, at=now, session=session.code, **figures)
    vote_effects.take_effect(by, session_state, item, motion, now)
    return "carried" if carried else "lost"


def get_required_majority(session: CouncilSession, item: AgendaItem) -> Fraction:
    """Return the majority required by the cycle of the item's subject, or by the session if there is no such cycle."""
    cycle = cycle_queries.of_subjects([item.subject_id]).get(item.subject_id) if item.subject_id else None
    return rules.share(cycle.pack.majority) if cycle else session.majority_share


def _require_voting_complete(
    session_state: SessionState, motion: Motion, majority: Fraction, now: datetime
) -> None:
    """Missing votes block until the wait is over or they cannot matter; a roll call is exempt."""
    if motion.form == "roll_call":
        return
    voters = {member.person_id for member in session_state.voters(motion)}
    silent = voters - session_state.voted(motion)
    until = motion.state_since + vote_rules.PATIENCE
    if not silent or now >= until:
        return
    yes = sum(cast_vote.choice == "yes" for cast_vote in session_state.votes[motion.id])
    needed = rules.yes_needed(len(voters), majority)
    settled = motion.form != "secret" and vote_rules.is_settled(
        yes, len(voters) - len(silent), len(voters), needed
    )
    require(settled, vote_refusals.TOO_SOON, left=len(silent), until=until)


def _count_votes(session_state: SessionState, motion: Motion) -> Counter[str]:
    """Return the number of votes for each choice. For a secret vote, this irreversibly opens the ballots."""
    if motion.form == "secret":
        return secret_vote_actions.open_ballots(session_state, motion)
    if motion.form == "roll_call":
        called_member = session_state.turn(motion)
        require(
            called_member is None,
            vote_refusals.ROLL_NOT_ENDED,
            name=called_member.name if called_member else "",
        )
    return Counter(cast_vote.choice for cast_vote in session_state.votes[motion.id])
