"""Run a paper record through the ordinary session actions.

Only the session's own start and end are in the past. Decisions take effect, and are audited, at `now`.
"""

from __future__ import annotations

import json
from dataclasses import replace
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.committee import limits as committee_limits
from micro_projects.deliberation.council.live.state_updates import batch_commands
from micro_projects.deliberation.council.minutes.sentence_templates import ENDED
from micro_projects.deliberation.council.motions import actions as motion_actions
from micro_projects.deliberation.council.motions import reductions, vote_actions
from micro_projects.deliberation.council.paper_notices.confirming import accept_paper_notice
from micro_projects.deliberation.council.paper_records import departures, late_entry
from micro_projects.deliberation.council.paper_records import rules as paper_record_rules
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.rules import PaperVote, Proceedings
from micro_projects.deliberation.council.paper_records.timing_rules import MeetingTimes
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.sessions import actions, queries, rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.state import SessionState, load_session_state
from micro_projects.deliberation.council.sessions.stored_messages import facts_of
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.i18n.messages import build_message

RESULT_COLUMNS = "item_id kind target_id state base quorum entitled needed ayes noes abstentions".split()


def compute_results(chair: Actor, session: CouncilSession, record: PaperRecord, now: datetime) -> str:
    """Do a dry run of `replay_record`; `ItemsRefused` lists every item that it would refuse."""
    trial = PaperRecord(
        started_at=record.started_at, ended_at=record.ended_at, proceedings_json=record.proceedings_json
    )
    refused_items = []
    while True:
        try:
            results = _try_record(chair, session, trial, now)
        except Refused as refused:
            if "agenda_item" not in refused.facts:
                raise
            refused_items.append(refused)
            votes = [vote for vote in trial.proceedings.votes if vote.item != refused.facts["agenda_item"]]
            trial.proceedings_json = replace(trial.proceedings, votes=votes).to_json()
        else:
            if refused_items:
                raise paper_record_rules.ItemsRefused(refused_items)
            return results


def _try_record(chair: Actor, session: CouncilSession, record: PaperRecord, now: datetime) -> str:
    """Replay a record and roll it back."""
    savepoint = db.session.begin_nested()
    try:
        return replay_record(chair, session, record, now)
    finally:
        savepoint.rollback()
        db.session.expire_all()  # state transitions bypass the ORM's change tracking


def replay_record(chair: Actor, session: CouncilSession, record: PaperRecord, now: datetime) -> str:
    """Hold and close the session as recorded, or adjourn it if it had no quorum; return the results as JSON."""
    times = MeetingTimes(
        announced_at=session.recordable_from, started_at=record.started_at, ended_at=record.ended_at
    )
    overtaken = _find_overtaken_items(session, record).values()
    votes = [vote for vote in record.proceedings.votes if vote.item not in overtaken]
    proceedings = replace(record.proceedings, votes=votes)
    late_entry.accept_delay(chair, session, record, now)
    if session.announced_on:
        accept_paper_notice(chair, session, record, now)
    else:
        departures.apply_real_start(chair, session, record, now)
    with batch_commands(chair, session, now):
        session_state = _check_in(chair, session, record, now)
        count = session_state.count()
        if count.met:
            departures.accept_vote_times(chair, session_state, proceedings, times, now)
            _hold_session(chair, session_state, record, proceedings, now)
        else:
            actions.end_without_quorum(chair, session, session_state, now)
        session.ended_at = record.ended_at
    session_state = load_session_state(session)
    motions = [
        {name: getattr(motion, name) for name in RESULT_COLUMNS}
        | {"recused": sorted(session_state.aside(item, motion))}
        for item in session_state.items
        for motion in session_state.motions_on(item)
        if motion.state != "lapsed"
    ]
    return json.dumps({"count": count._asdict(), "quorate": count.met, "motions": motions})


def _find_overtaken_items(session: CouncilSession, record: PaperRecord) -> dict[int, int]:
    """Return the numbers, by id, of the items whose proposal has ended since the meeting, so that no vote applies."""
    query = select(AgendaItem.id, AgendaItem.number).join(Proposal, Proposal.id == AgendaItem.subject_id)
    query = query.where(AgendaItem.session_id == session.id, Proposal.state.in_(list(ENDED)))
    return dict(db.session.execute(query.where(Proposal.state_since > record.ended_at)).all())


def read_standing_results(session: CouncilSession, record: PaperRecord) -> str:
    """Return the results as entered, without the votes on proposals that have ended since the meeting."""
    overtaken = _find_overtaken_items(session, record)
    results = json.loads(record.results_json)
    motions = [motion for motion in results["motions"] if motion["item_id"] not in overtaken]
    return json.dumps(results | {"motions": motions})


def _check_in(chair: Actor, session: CouncilSession, record: PaperRecord, now: datetime) -> SessionState:
    """Check in the attendees as of the session's real start, and return the session state."""
    committee_limits.require_runs(session, queries.day_of(session))
    if session.state == "convened":
        audit_trail.apply_transition(session, rules.SESSION, "check_in", by=chair, at=now)
    session_state = load_session_state(session)
    attendance = record.proceedings.attendance
    for person_id in session_state.here:
        require(person_id in attendance, paper_record_rules.CHECKED_IN, name=session_state.names[person_id])
    for person_id, channel in attendance.items():
        if person_id not in session_state.here:
            actions.record_presence(chair, session_state, person_id, channel, now, came_at=record.started_at)
    db.session.flush()
    return load_session_state(session)


def _hold_session(
    chair: Actor, session_state: SessionState, record: PaperRecord, proceedings: Proceedings, now: datetime
) -> None:
    """Open the session, take the recorded votes in agenda order and close it."""
    session = session_state.session
    actions.mark_opened(chair, session_state, record.started_at, now)
    for item in session_state.items:
        if vote := proceedings.find_vote(item.number):
            with refusals.name_item(item.number):
                _decide_item(chair, session, item, vote, proceedings, now)
    actions.mark_closed(chair, load_session_state(session), record.ended_at, now)


def _decide_item(
    chair: Actor,
    session: CouncilSession,
    item: AgendaItem,
    vote: PaperVote,
    proceedings: Proceedings,
    now: datetime,
) -> None:
    """Record an item's recusals, the votes on any challenges, and then the vote on the item itself."""
    session_state = load_session_state(session)
    paper_record_rules.check_vote(vote, proceedings.attendance, session_state.names)
    for person_id in sorted(set(vote.recused) - session_state.recused(item)):
        require(item.purpose not in rules.NO_RECUSAL, refusals.NOBODY_RECUSED)
        recusal_actions.record_recusal(
            chair, session_state, item, person_id, "declared", vote.recusal_reason, now
        )
        audit_trail.write_audit_entry(
            chair, "session.recuse", session.ref, now, item=item.number, person=person_id
        )
    motion_actions.open_item(chair, session, item, now)
    session_state = load_session_state(session)
    for motion in session_state.pending(item):
        if motion.kind == "recuse" and item.state == "open" and not session_state.is_moot(motion):
            recusal_vote = proceedings.find_vote(item.number, motion.target_id)
            recusal_vote = require_found(recusal_vote, paper_record_rules.CHALLENGE_FIRST)
            paper_record_rules.check_vote(recusal_vote, proceedings.attendance, session_state.names)
            _take_vote(chair, session, motion, recusal_vote, proceedings, now)
    if item.state == "open":
        main_motion = _put_motion(chair, session_state, item, vote, now)
        _take_vote(chair, session, main_motion, vote, proceedings, now)
        if proceedings.late_reason or session.announced_on:
            late_entry.require_money_free(session, item, main_motion)
    if item.state == "open":  # a procedural motion or a reduction was lost
        actions.put_off(chair, session, item, now)


def _put_motion(
    chair: Actor, session_state: SessionState, item: AgendaItem, vote: PaperVote, now: datetime
) -> Motion:
    """Return the motion that was voted on, creating it unless it is the item's prescribed one."""
    if vote.reduction:
        return reductions.put_funding_motion(chair, session_state.session, item, vote.reduction, now)
    if vote.kind != "main":
        require(vote.kind in rules.PROCEDURAL.get(item.purpose, ()), refusals.NOT_THIS_KIND)
        text = build_message(motion_actions.PROCEDURAL_TEXTS[vote.kind])
    elif prescribed := session_state.main_motion(item):
        return prescribed
    else:
        require(vote.text, refusals.EMPTY_TEXT)
        text = build_message(actions.AS_TYPED, text=vote.text)
    motion = motion_actions.new_motion(
        session_state.session, session_state, item, vote.kind, text.msgid, facts_of(text), now
    )
    audit_trail.apply_transition(
        motion, rules.MOTION, "put", by=chair, at=now, session=session_state.session.code
    )
    return motion


def _take_vote(
    chair: Actor,
    session: CouncilSession,
    motion: Motion,
    vote: PaperVote,
    proceedings: Proceedings,
    now: datetime,
) -> None:
    """Call the vote among those in the room, cast their votes and declare the result."""
    session_state = _update_presence(chair, session, vote, proceedings, now)
    item = session_state.item_of(motion)
    recused = session_state.aside(item, motion)
    session_count = session_state.count()
    count = session_state.count(item, motion)
    for person_id in (*vote.no, *vote.abstain):
        require(
            person_id not in recused, paper_record_rules.MUST_BE_RECUSED, name=session_state.names[person_id]
        )
    require(session_count.met, paper_record_rules.NO_QUORUM_FOR_VOTE, **session_count._asdict())
    require(
        count.met or count.base < rules.SMALLEST_BASE,
        paper_record_rules.NO_QUORUM_FOR_VOTE,
        **count._asdict(),
    )
    choices = {member.person_id: vote.get_choice(member.person_id) for member in session_state.voters(motion)}
    vote_actions.take_recorded_vote(chair, session, motion, choices, now)


def _update_presence(
    chair: Actor, session: CouncilSession, vote: PaperVote, proceedings: Proceedings, now: datetime
) -> SessionState:
    """Check members out and back in, so that exactly those in the room for this vote are present."""
    session_state = load_session_state(session)
    present = session_state.here
    if present.keys() == proceedings.attendance.keys() - set(vote.away):
        return session_state
    for person_id, channel in proceedings.attendance.items():
        if person_id in vote.away and person_id in present:
            actions.leave(chair, session, person_id, now)
        elif person_id not in vote.away and person_id not in present:
            actions.record_presence(chair, session_state, person_id, channel, now)
    db.session.flush()
    return load_session_state(session)
