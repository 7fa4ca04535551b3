"""Commands to open agenda items and to move, second, amend, divide and withdraw motions (P8, invariant 7)."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.convening import upcoming_motions
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.motions import vote_refusals, vote_rules
from micro_projects.deliberation.council.motions.vote_removal import lapse
from micro_projects.deliberation.council.paper_records.timing_queries import list_unchecked_notices
from micro_projects.deliberation.council.recusals import actions as recusal_actions
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.recusals.queries import OpenChallenge
from micro_projects.deliberation.council.sessions import actions, queries, rules, state
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.deliberation.council.sessions.stored_messages import facts_of
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import AgendaDue, Sentence, build_message, format_message

DEFER = N_("本件顺延到下次会议再议。")
REFER = N_("本件不作为提案表决，转为诉求交有关单位办理。")
TABLE = N_("本项搁置，留待下次会议。")
PROCEDURAL_TEXTS = {"defer": DEFER, "refer": REFER, "table": TABLE}
RECUSE = N_("%(name)s回避第%(item)d项，不参加这一项的讨论和表决。")
AS_TYPED = actions.AS_TYPED
REWORDED_MOTIONS = {
    "同意项目“%(title)s”第%(number)d号变更：金额变化%(amount)s，工期变化%(days)d天。理由：%(reason)s": (  # zh only
        "同意项目“%(title)s”第%(number)d号变更：金额变化%(amount)s，期限变化%(days)d天。理由：%(reason)s"
    ),
    "同意按公布的规则包和日程，启动%(year)d年民生微实事周期。": (  # zh only
        "同意按公布的实施细则和日程，启动%(year)d年度民生微实事。"
    ),
}
"""Former motion text → current text, so that an agenda item called before an upgrade can still be opened."""
_REWORDED_SILENCE = ("承接单位没有按期说明情况。", "期限内未登记承接单位的说明。")  # zh only


@in_session
def open_item(by: Actor, session: CouncilSession, item: AgendaItem, now: datetime) -> None:
    """Open an agenda item, creating its automatic recusals, recusal motions and prescribed main motion (P8).

    Raises `Refused` if another item is open or the subject has changed since the papers were circulated.
    """
    permit(by, "item.open", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    session_state = state.load_session_state(session)
    require(session_state.current is None, refusals.OTHER_ITEM_OPEN)
    if not papers_fresh(item, session.place_id, now):
        require(not list_unchecked_notices([item], session.starts_at), upcoming_motions.BOX_UNCHECKED)
        early = (item.purpose, item.subject_id) in upcoming_motions.find_earliest_times(session.place_id)
        raise Refused(upcoming_motions.NOT_READY if early else refusals.NOT_DUE_ANY_MORE)
    item.taken_with = None  # it may have dropped out of a joint vote
    audit_trail.apply_transition(item, rules.ITEM, "open", by=by, at=now, session=session.code)
    recusal_actions.find_recusals(session, item, now)
    for challenge in recusal_queries.open_challenges(item.id):
        put_recusal(by, session, session_state, item, challenge, now)
    if item.purpose != rules.FREE:
        motion = new_motion(
            session, session_state, item, kind="main", text=item.text, facts=item.text_facts, now=now
        )
        audit_trail.apply_transition(motion, rules.MOTION, "put", by=by, at=now, session=session.code)


def put_recusal(
    by: Actor,
    session: CouncilSession,
    hall: SessionState,
    item: AgendaItem,
    challenge: OpenChallenge,
    now: datetime,
) -> None:
    """Create the motion on whether a member must be recused.

    The motion on a challenged member's recusal is voted on before the item's other motions.
    """
    text = build_message(RECUSE, name=hall.names.get(challenge.person_id, challenge.name), item=item.number)
    motion = new_motion(
        session,
        hall,
        item,
        kind="recuse",
        text=text.msgid,
        facts=facts_of(text),
        now=now,
        target_id=challenge.person_id,
    )
    audit_trail.apply_transition(motion, rules.MOTION, "put", by=by, at=now, session=session.code)


def papers_fresh(item: AgendaItem, place_id: int, now: datetime) -> bool:
    """Return whether the item's subject still awaits this motion, with the text and papers that were circulated."""
    if item.purpose == rules.FREE:
        return True
    if cycle_hookspecs.list_due_motions_for_subject.is_implemented(item.purpose):
        assert item.subject_id is not None
        waiting = cycle_hookspecs.list_due_motions_for_subject(item.purpose, place_id, now, item.subject_id)
    else:
        waiting = cycle_hookspecs.list_due_motions(item.purpose, place_id, now)
    return is_among(item, waiting)


def is_among(item: AgendaItem, waiting: Sequence[AgendaDue]) -> bool:
    """Return whether the due motions `waiting` include the item's subject with unchanged motion text and papers."""
    for due in waiting:
        if due.subject.id == item.subject_id:
            return _has_same_text(item, due.text) and due.text_hash == item.paper_hash
    return False


def _has_same_text(item: AgendaItem, text: Sentence) -> bool:
    """Return whether `text` matches the item's motion text, ignoring redaction of its reason and known rewordings."""
    circulated_reason = json.loads(item.text_facts).get("reason")
    if circulated_reason is not None and WITHHELD in (circulated_reason, text.facts.get("reason")):
        text = Sentence(text.msgid, {**text.facts, "reason": circulated_reason})
    if REWORDED_MOTIONS.get(item.text) == text.msgid:
        text = Sentence(item.text, text.facts)
    return text.chinese() == item.text_zh.replace(*_REWORDED_SILENCE) or (
        text.msgid == item.text
        and _omit_programme(json.dumps(text.kept())) == _omit_programme(item.text_facts)
    )


def _omit_programme(stored: str) -> object:
    """Return stored message arguments without the programme's name, whose change leaves a motion the same."""
    return json.loads(
        stored,
        object_hook=lambda facts: {key: facts[key] for key in facts if not key.startswith("programme_")},
    )


@in_session
def move_motion(
    by: Actor,
    session: CouncilSession,
    item: AgendaItem,
    kind: str,
    text: str,
    now: datetime,
    *,
    mover_id: int | None = None,
    amends: int | None = None,
) -> Motion:
    """Create and return a member's motion on an open item: main, amendment, table, defer or refer.

    `mover_id` names a member, present in person or by phone, for whom the moderator records it. `amends` is the
    number of the motion to amend, by default the next one to be voted on.
    """
    permit(by, "motion.move", session.place_id, session.path)
    session_state, mover = _require_participant(by, session, item, mover_id)
    require(item.state == "open", refusals.ITEM_NOT_OPEN)
    amended = None
    if kind == "amendment":
        amended = _get_amendable_motion_id(session_state, item, amends)
    elif kind == "main":
        require(item.purpose == rules.FREE, refusals.NOT_THIS_KIND)
        require(session_state.main_motion(item) is None, refusals.HAS_MAIN)
    else:
        require(kind in rules.PROCEDURAL.get(item.purpose, ()), refusals.NOT_THIS_KIND)
        require(session_state.voting is None, refusals.VOTE_RUNNING)
    sentence = (
        build_message(PROCEDURAL_TEXTS[kind])
        if kind in PROCEDURAL_TEXTS
        else build_message(AS_TYPED, text=text)
    )
    require(text or sentence.msgid != AS_TYPED, refusals.EMPTY_TEXT)
    facts = facts_of(sentence)
    motion = new_motion(
        session,
        session_state,
        item,
        kind,
        text=sentence.msgid,
        facts=facts,
        now=now,
        mover_id=mover,
        amends_id=amended,
    )
    audit_trail.write_audit_entry(
        by, "motion.move", session.ref, now, motion=motion.number, item=item.number, kind=kind, mover=mover
    )
    return motion


def _get_amendable_motion_id(session_state: SessionState, item: AgendaItem, number: int | None) -> int:
    """Return the id of the motion to amend. Raises `Refused` unless it is a seconded main motion on a free topic."""
    require(item.purpose == rules.FREE, refusals.NO_AMENDMENT)
    target = session_state.main_motion(item)
    if number is not None:
        target = next((motion for motion in session_state.pending(item) if motion.number == number), None)
    require(target is None or target.kind != "amendment", vote_refusals.NO_SECOND_AMENDMENT)
    target = require_found(target, refusals.NO_MAIN)
    require(target.kind == "main" and target.state == "seconded", refusals.NO_MAIN)
    return target.id


@in_session
def move_new_item(
    by: Actor, session: CouncilSession, text: str, now: datetime, *, mover_id: int | None = None
) -> AgendaItem:
    """Append a member's own topic to the open session's agenda, with `text` as its main motion; return the item."""
    permit(by, "motion.move", session.place_id, session.path)
    session_state = state.load_session_state(session)
    mover = _get_acting_member_id(by, session_state, mover_id)
    require(session.state == "open", refusals.NOT_OPEN)
    require(text, refusals.EMPTY_TEXT)
    item = actions.add_free_item(session, text, now)
    motion = new_motion(
        session,
        session_state,
        item,
        kind="main",
        text=AS_TYPED,
        facts=facts_of(build_message(AS_TYPED, text=text)),
        now=now,
        mover_id=mover,
    )
    audit_trail.write_audit_entry(
        by, "motion.move", session.ref, now, motion=motion.number, item=item.number, kind="main", mover=mover
    )
    return item


def new_motion(
    session: CouncilSession,
    hall: SessionState,
    item: AgendaItem,
    kind: str,
    text: str,
    facts: str,
    now: datetime,
    *,
    mover_id: int | None = None,
    seconder_id: int | None = None,
    amends_id: int | None = None,
    target_id: int | None = None,
    part: str = "",
) -> Motion:
    """Insert and return a council motion with the next number and a hash of its Chinese text, also adding it to the
    loaded session state `hall`. `text` is a message id and `facts` its JSON arguments.
    """
    zh = format_message(text, json.loads(facts), "zh")
    motion = Motion(
        session_id=session.id,
        item_id=item.id,
        number=1 + max((other.number for other in hall.motions), default=0),
        kind=kind,
        amends_id=amends_id,
        target_id=target_id,
        part=part,
        text=text,
        text_facts=facts,
        text_hash=hashlib.sha256(zh.encode()).digest(),
        moved_by=mover_id,
        seconded_by=seconder_id,
        form="open",
        reason="",
        state=rules.MOTION.start,
        state_since=now,
    )
    db.session.add(motion)
    db.session.flush()
    hall.motions.append(motion)
    return motion


def _require_participant(
    by: Actor, session: CouncilSession, item: AgendaItem, on_behalf_of: int | None
) -> tuple[SessionState, int]:
    """Return the session state and the acting member's id. Raises `Refused` if that member is absent or recused."""
    require(session.state == "open", refusals.NOT_OPEN)
    session_state = state.load_session_state(session)
    person = _get_acting_member_id(by, session_state, on_behalf_of)
    require(person not in session_state.recused(item), refusals.RECUSED)
    return session_state, person


def _get_acting_member_id(by: Actor, session_state: SessionState, on_behalf_of: int | None) -> int:
    """Return the id of `by`, or of the member for whom the chair acts.

    The chair may act for a member who is present, but not for one who attends online.
    """
    person = by.id if on_behalf_of is None else on_behalf_of
    require(person in session_state.here, refusals.NOT_HERE)
    if person != by.id:
        require(queries.chairs(by, session_state.session), refusals.WORD_ONLY_IN_ROOM)
        require(session_state.here[person].channel != "online", refusals.WORD_ONLY_IN_ROOM)
    return person


def _require_mover(by: Actor, session_state: SessionState, motion: Motion) -> None:
    """Raise `Refused` unless `by` is the mover, or the chair acting for a mover who attends in person or by phone."""
    is_mover = motion.moved_by == by.id
    require(
        is_mover or (queries.chairs(by, session_state.session) and motion.moved_by is not None),
        refusals.NOT_MOVER,
    )
    _get_acting_member_id(by, session_state, motion.moved_by)


@in_session
def reword(by: Actor, session: CouncilSession, motion: Motion, text: str, now: datetime) -> None:
    """Replace the text of a member's motion that has not been seconded. Done by the mover, or the chair for them."""
    permit(by, "motion.reword", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    session_state = state.load_session_state(session)
    _require_mover(by, session_state, motion)
    require(motion.state == "moved" and motion.text == AS_TYPED, vote_refusals.SECONDED_MEANWHILE)
    require(text, refusals.EMPTY_TEXT)
    motion.text_facts = facts_of(build_message(AS_TYPED, text=text))
    motion.text_hash = hashlib.sha256(state.typed_text(motion).encode()).digest()
    db.session.flush()
    audit_trail.write_audit_entry(by, "motion.reword", session.ref, now, motion=motion.number)


@in_session
def second(
    by: Actor, session: CouncilSession, motion: Motion, now: datetime, *, seconder_id: int | None = None
) -> None:
    """Second a motion, as `by` or on behalf of `seconder_id`. The mover cannot second their own motion."""
    permit(by, "motion.second", session.place_id, session.path)
    item = db.session.get_one(AgendaItem, motion.item_id)
    _, person = _require_participant(by, session, item, seconder_id)
    require(motion.moved_by != person, refusals.SAME_PERSON)
    motion.seconded_by = person
    audit_trail.apply_transition(
        motion, rules.MOTION, "second", by=by, at=now, session=session.code, seconder=person
    )


@in_session
def withdraw(
    by: Actor, session: CouncilSession, motion: Motion, now: datetime, *, mover_id: int | None = None
) -> None:
    """Withdraw a motion for its mover.

    Pending amendments lapse, but the chair cannot use this to stop a visible vote on one of them.
    """
    permit(by, "motion.withdraw", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    session_state = state.load_session_state(session)
    require(motion.moved_by == _get_acting_member_id(by, session_state, mover_id), refusals.NOT_MOVER)
    open_vote_running = (
        session_state.voting is not None
        and session_state.voting.amends_id == motion.id
        and session_state.voting.form != "secret"
    )
    require(not (open_vote_running and queries.chairs(by, session)), refusals.VOTE_RUNNING)
    audit_trail.apply_transition(motion, rules.MOTION, "withdraw", by=by, at=now, session=session.code)
    lapse(
        by,
        [
            other
            for other in session_state.pending(session_state.item_of(motion))
            if other.amends_id == motion.id
        ],
        now,
    )


@in_session
def let_fall(by: Actor, session: CouncilSession, motion: Motion, now: datetime) -> None:
    """Record that a motion fails because nobody seconded it."""
    permit(by, "motion.let_fall", session.place_id, session.path)
    audit_trail.apply_transition(motion, rules.MOTION, "fall", by=by, at=now, session=session.code)


@in_session
def divide(
    by: Actor, session: CouncilSession, motion: Motion, parts: Sequence[str], now: datetime
) -> list[Motion]:
    """Split a seconded main motion on a free topic into `parts` that are voted on separately; return the new
    motions.

    Done by the mover, or the chair for them. The parts must add up to the original text.
    """
    permit(by, "motion.divide", session.place_id, session.path)
    require(session.state == "open", refusals.NOT_OPEN)
    session_state = state.load_session_state(session)
    _require_mover(by, session_state, motion)
    item = session_state.item_of(motion)
    is_free_motion = motion.kind == "main" and motion.state == "seconded" and item.purpose == rules.FREE
    amended = any(other.amends_id == motion.id for other in session_state.pending(item))
    require(is_free_motion and not amended, vote_refusals.NOT_DIVISIBLE)
    require(vote_rules.divides(state.typed_text(motion), parts), vote_refusals.WRONG_PARTS)
    audit_trail.apply_transition(
        motion, rules.MOTION, "split", by=by, at=now, session=session.code, parts=len(parts)
    )
    new_motions = []
    for number, part in enumerate(parts, 1):
        part_motion = new_motion(
            session,
            session_state,
            item,
            kind="main",
            text=AS_TYPED,
            facts=facts_of(build_message(AS_TYPED, text=part.strip())),
            now=now,
            mover_id=motion.moved_by,
            seconder_id=motion.seconded_by,
            part=f"{motion.part}.{number}".lstrip("."),
        )
        audit_trail.apply_transition(part_motion, rules.MOTION, "put", by=by, at=now, session=session.code)
        new_motions.append(part_motion)
    return new_motions


@in_session
def ask_secret(by: Actor, session: CouncilSession, motion: Motion, now: datetime) -> None:
    """Record a member's request for a secret vote.

    Ask before the vote is called; the chair sees who asked and decides.
    """
    permit(by, "motion.ask_secret", session.place_id, session.path)
    item = db.session.get_one(AgendaItem, motion.item_id)
    _require_participant(by, session, item, None)
    require(motion.state in ("moved", "seconded"), refusals.TOO_LATE_FOR_SECRET)
    require(vote_rules.may_be_secret(motion.kind, item.purpose), vote_refusals.NOT_SECRET)
    motion.secret_asked_by = motion.secret_asked_by or by.id
    audit_trail.write_audit_entry(by, "motion.ask_secret", session.ref, now, motion=motion.number)
