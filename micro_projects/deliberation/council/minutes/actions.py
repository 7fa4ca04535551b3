"""Commands for minutes: draft, correct, sign (the chair and two members) and finalise."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Sequence
from datetime import datetime, timedelta
from typing import Any

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people.actions import require_own_password
from micro_projects.community.people.queries import actor
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council import notifications, refusals
from micro_projects.deliberation.council.minutes import rotation
from micro_projects.deliberation.council.minutes import rules as minutes_rules
from micro_projects.deliberation.council.minutes.member_records import notify_members
from micro_projects.deliberation.council.minutes.models import Minutes, Signature, Signer, Suggestion
from micro_projects.deliberation.council.minutes.notice_facts import describe_decision
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import queries, rules, state
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.previews import build_minutes_page
from micro_projects.deliberation.council.sessions.stored_messages import chinese, without_chair
from micro_projects.deliberation.discussion import hookspecs as discussion_hookspecs
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log import random_draws
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.log.writer import disclose_about
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.queries import read_original
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import rounded_up
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import may, permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.preview import show_page
lazy from micro_projects.deliberation.council.minutes import drafting, drafting_record

LOT_PURPOSE = "signers"
DICE = "会场当众掷六次骰子，依次记下点数"  # zh only
STOOD = N_(
    "居民议事会会议%(session)s的纪要公开：议决%(decided)d项，其中通过%(carried)d项；由召集人和抽签成员签署。"
)
RESERVED = N_(
    "居民议事会会议%(session)s的纪要公开：议决%(decided)d项，其中通过%(carried)d项；两次期限内签署不全，"
    "附此保留意见。"
)
WITHOUT_CHAIR = N_(
    "居民议事会会议%(session)s的纪要公开：议决%(decided)d项，其中通过%(carried)d项；抽签成员已经签署，"
    "主持会议的召集人已经离任，没有签署，附此保留意见。"
)
FROM_PAPER = N_(
    "居民议事会会议%(session)s的纪要公开：议决%(decided)d项，其中通过%(carried)d项；"
    "由召集人按纸面记录补录，另一位到会成员确认。"
)
_IN_TURN = {
    STOOD: N_(
        "居民议事会会议%(session)s的纪要公开：议决%(decided)d项，其中通过%(carried)d项；由召集人和轮值成员签署。"
    ),
    WITHOUT_CHAIR: N_(
        "居民议事会会议%(session)s的纪要公开：议决%(decided)d项，其中通过%(carried)d项；轮值成员已经签署，"
        "主持会议的召集人已经离任，没有签署，附此保留意见。"
    ),
}
SOON = timedelta(minutes=5)


def draft(by: Actor, session: CouncilSession, now: datetime) -> Minutes:
    """Generate and return the draft minutes of a session that has ended, and notify those who attended.

    The chair becomes a signer; so do the members whose turn it is, or all attendees if too few for a draw.
    """
    session_state = state.load_session_state(session)
    minutes = _store_draft(by, session_state, now)
    assert session.chair_id is not None
    people = [*session_state.came, session.chair_id]
    message = build_message(notifications.DRAFTED, session=session.code, until=minutes.due_at)
    inbox.send_notification(people, message, f"/sessions/{session.code}/minutes", now)
    minutes.by_rotation = queries.rotates_signers(session)
    if minutes.by_rotation:
        _appoint_signers(session, minutes, rotation.choose_signers(session_state, now), now)
    elif len(_list_eligible_signers(session_state, minutes)) <= rules.SIGNERS:
        _appoint_signers(session, minutes, _list_eligible_signers(session_state, minutes), now)
    return minutes


def publish_paper_minutes(by: Actor, chair: Actor, session: CouncilSession, now: datetime) -> None:
    """Draft and finalise the minutes of a confirmed paper record.

    The paper is already signed, so `chair` and its confirmer `by` stand in for the drawn signers.
    """
    minutes = _store_draft(chair, state.load_session_state(session), now)
    _add_signer(minutes, by.id, "member")
    text_hash = hash_minutes(minutes, [])
    for signer in (chair, by):
        db.session.add(Signature(session_id=session.id, person_id=signer.id, text_hash=text_hash, at=now))
    _finalize_minutes(by, session, minutes, "sign", now)


def _store_draft(by: Actor, session_state: state.SessionState, now: datetime) -> Minutes:
    """Generate, store and return a session's draft minutes, with the chair as their first signer."""
    session = session_state.session
    paragraphs: list[Any] = [*drafting.draft(drafting_record.read(session, session_state))]
    minutes = Minutes(
        session_id=session.id,
        paragraphs=canonical.dump(paragraphs).decode(),
        drafted_at=now,
        round=1,
        due_at=_compute_signing_deadline(session, now),
        reservation=False,
    )
    db.session.add(minutes)
    db.session.flush()
    assert session.chair_id is not None
    _add_signer(minutes, session.chair_id, "chair")
    audit_trail.apply_transition(session, rules.SESSION, "draft", by=by, at=now)
    return minutes


def _compute_signing_deadline(session: CouncilSession, now: datetime) -> datetime:
    return place_queries.due_after(now, session.minutes_days)


def _list_eligible_signers(session_state: state.SessionState, minutes: Minutes) -> list[int]:
    """Any attendee but the chair is eligible; a redraw skips earlier signers if enough others remain."""
    attendee_ids = session_state.there - {session_state.session.chair_id}
    attendees = [person_id for person_id in session_state.came if person_id in attendee_ids]
    earlier = {
        line.person_id for line in queries.sign_lines(session_state.session.id) if line.round < minutes.round
    }
    fresh = [person_id for person_id in attendees if person_id not in earlier]
    return fresh if len(fresh) >= rules.SIGNERS else attendees


def announce_signer_draw(
    by: Actor, session: CouncilSession, source: str, due_at: datetime | None, now: datetime
) -> RandomDraw:
    """Announce the future public number that will seed the random draw of the two signers, and return the draw.

    `source` defaults to dice thrown in the room and `due_at` to about five minutes from now. Raises `Refused` if a
    draw already exists or is not needed, or `due_at` is not in the future.
    """
    permit(by, "minutes.name_lot", session.place_id, session.path)
    minutes = minutes_of(session)
    require(session.state == "minutes_drafted" and minutes.lot_id is None, refusals.LOT_NAMED)
    require(not minutes.by_rotation, refusals.LOT_NAMED)
    require(due_at is None or due_at > now, refusals.NUMBER_PAST)
    people = _list_eligible_signers(state.load_session_state(session), minutes)
    require(len(people) > rules.SIGNERS, refusals.LOT_NAMED)
    return _prepare_signer_draw(
        by, session, minutes, people, source or DICE, due_at=due_at or rounded_up(now + SOON), now=now
    )


def _prepare_signer_draw(
    by: Actor,
    session: CouncilSession,
    minutes: Minutes,
    people: Sequence[int],
    source: str,
    due_at: datetime,
    now: datetime,
) -> RandomDraw:
    """Create and return the random draw of members who will sign the minutes, from `people` (only those still in
    office, if enough are). `source` and `due_at` say where and when its public seed number appears.
    """
    sitting = {member.person_id for member in queries.members(session.place_id, now.astimezone(ZONE).date())}
    in_office = [person_id for person_id in people if person_id in sitting]
    candidates = in_office if len(in_office) >= rules.SIGNERS else people
    draw = random_draws.prepare(
        by, LOT_PURPOSE, session.subject, candidates, number_source=source, number_due_at=due_at, now=now
    )
    minutes.lot_id = draw.id
    return draw


def enter_number(by: Actor, session: CouncilSession, number: str, now: datetime) -> bool:
    """Enter the public number for drawing the signers.

    Return whether the signers were drawn, which happens once a second person enters the same seed.
    """
    permit(by, "minutes.enter_number", session.place_id, session.path)
    minutes = minutes_of(session)
    draw = require_found(
        db.session.get(RandomDraw, minutes.lot_id) if minutes.lot_id else None, refusals.NO_LOT
    )
    return random_draws.enter_number(by, draw, number, now)


def signers_drawn(lot: RandomDraw, member_ids: Sequence[int], by: Actor, now: datetime) -> None:
    """Make the first two people of a completed random draw the signers of the minutes, unless the draw is obsolete."""
    session = db.session.get_one(CouncilSession, lot.subject_id)
    minutes = minutes_of(session)
    if minutes.lot_id == lot.id and session.state == "minutes_drafted":
        _appoint_signers(session, minutes, list(member_ids)[: rules.SIGNERS], now)


def _appoint_signers(session: CouncilSession, minutes: Minutes, people: Sequence[int], now: datetime) -> None:
    """Add members as signers of the minutes, and notify those who have yet to sign."""
    for person in people:
        _add_signer(minutes, person, "member")
    text_hash = hash_minutes(minutes, queries.suggestions(session.id))
    signed = {line.person_id for line in queries.sign_lines(session.id) if line.text_hash == text_hash}
    msgid = notifications.SIGN_IN_TURN if minutes.by_rotation else notifications.SIGN
    message = build_message(msgid, session=session.code, until=minutes.due_at)
    inbox.send_notification(set(people) - signed, message, f"/sessions/{session.code}/minutes", now)


def _add_signer(minutes: Minutes, person_id: int, part: str) -> None:
    """Add a signer to the current signing round; `part` is "chair" or "member"."""
    db.session.add(Signer(session_id=minutes.session_id, round=minutes.round, person_id=person_id, part=part))
    db.session.flush()


def minutes_of(session: CouncilSession) -> Minutes:
    return require_found(queries.minutes(session.id), refusals.NO_SESSION)


def suggest(by: Actor, session: CouncilSession, paragraph: int, text: str, now: datetime) -> Suggestion:
    """Propose a correction to draft minutes.

    `text` is the whole corrected paragraph, in Chinese. Members need not have attended.
    """
    permit(by, "minutes.suggest", session.place_id, session.path)
    minutes = minutes_of(session)
    require(session.state == "minutes_drafted", refusals.ALREADY_DECIDED)
    require(may_suggest(by, session), refusals.NOT_ATTENDEE)
    drafts = drafts_of(minutes)
    suggestions = [correction.row for correction in queries.suggestions(session.id)]
    require(1 <= paragraph <= len(drafts), refusals.NO_PARAGRAPH)
    require(text, refusals.EMPTY_TEXT)
    current_text = minutes_rules.paragraph_text_at(
        drafts[paragraph - 1], [earlier for earlier in suggestions if earlier.paragraph == paragraph]
    )
    require(text != current_text, minutes_rules.UNCHANGED)
    suggestion = Suggestion(
        session_id=session.id,
        number=1 + len(suggestions),
        paragraph=paragraph,
        text=text,
        by_id=by.id,
        by_name=member_queries.names_in(session).get(by.id) or queries.name(by.id),
        at=now,
        state="open",
        note="",
    )
    db.session.add(suggestion)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "minutes.suggest", session.ref, now, number=suggestion.number, paragraph=paragraph
    )
    return suggestion


def may_suggest(who: Actor, session: CouncilSession) -> bool:
    """Return whether `who` may propose corrections to the minutes: any council member or moderator."""
    return who.holds(frozenset({"council_member", "moderator"}), session.path)


def decide_suggestion(
    by: Actor, session: CouncilSession, number: int, accept: bool, note: str, now: datetime
) -> None:
    """Accept or reject a proposed correction. A rejection requires a note; the draft is never altered."""
    permit(by, "minutes.decide_suggestion", session.place_id, session.path)
    require(session.state == "minutes_drafted", refusals.ALREADY_DECIDED)
    row = next(
        (correction.row for correction in queries.suggestions(session.id) if correction.row.number == number),
        None,
    )
    suggestion = require_found(row, refusals.NO_ITEM)
    require(suggestion.state == "open", refusals.ALREADY_DECIDED)
    require(accept or note, refusals.EMPTY_REASON)
    suggestion.state = "accepted" if accept else "rejected"
    suggestion.decided_by = by.id
    suggestion.decided_at = now
    suggestion.note = note
    mask_actions.reapply(Record.of(suggestion))  # the note is hidden with its correction
    audit_trail.write_audit_entry(
        by, "minutes.decide_suggestion", session.ref, now, number=number, accepted=accept
    )


def drafts_of(minutes: Minutes) -> list[str]:
    """Return the paragraphs of the draft minutes in Chinese, the binding language."""
    return [chinese(paragraph) for paragraph in json.loads(minutes.paragraphs)]


def text_of(minutes: Minutes, corrections: Sequence[queries.Correction]) -> str:
    """Return the binding text: the numbered paragraphs, each followed by its accepted corrections."""
    return _compose_text(minutes, corrections, getattr)


def hash_minutes(minutes: Minutes, corrections: Sequence[queries.Correction]) -> bytes:
    """Return the hash that signatures refer to. It covers masked text as written, so masking voids no signature."""
    return hash_of(_compose_text(minutes, corrections, read_original))


def _compose_text(
    minutes: Minutes, corrections: Sequence[queries.Correction], read: Callable[[Any, str], str]
) -> str:
    lines = []
    for number, paragraph in enumerate(json.loads(read(minutes, "paragraphs")), 1):
        lines.append(f"{number}. {chinese(paragraph)}")
        lines += [
            drafting.correction(read(correction.row, "text"), correction.name).chinese()
            for correction in corrections
            if correction.row.paragraph == number and correction.row.state == "accepted"
        ]
    return "\n".join(lines)


def hash_of(text: str) -> bytes:
    return hashlib.sha256(text.encode()).digest()


def sign(by: Actor, session: CouncilSession, now: datetime) -> bool:
    """Sign the minutes as currently corrected; return whether this signature made them final."""
    permit(by, "minutes.sign", session.place_id, session.path)
    require(session.state == "minutes_drafted", refusals.MINUTES_STAND)
    minutes = minutes_of(session)
    corrections = queries.suggestions(session.id)
    open_count = sum(correction.row.state == "open" for correction in corrections)
    require(open_count == 0, refusals.OPEN_SUGGESTIONS, open=open_count)
    text_hash = hash_minutes(minutes, corrections)
    own_lines = [
        signer
        for signer in queries.sign_lines(session.id)
        if signer.round == minutes.round and signer.person_id == by.id
    ]
    require(own_lines, refusals.NOT_SIGNER)
    if by.id != session.chair_id:
        require_own_password(by, now)
    require(all(line.text_hash != text_hash for line in own_lines), refusals.ALREADY_SIGNED)
    db.session.add(Signature(session_id=session.id, person_id=by.id, text_hash=text_hash, at=now))
    db.session.flush()
    audit_trail.write_audit_entry(by, "minutes.sign", session.ref, now, text=text_hash.hex())
    return _finalize_if_signed(by, session, minutes, text_hash, "sign", now)


def _finalize_if_signed(
    by: Actor, session: CouncilSession, minutes: Minutes, text_hash: bytes, act: str, now: datetime
) -> bool:
    """Finalise the minutes with the state transition `act` if all signers have signed `text_hash`, and return
    whether they were finalised.

    If only a chair who has left office is missing, they are finalised with a reservation.
    """
    lines = [signer for signer in queries.sign_lines(session.id) if signer.round == minutes.round]
    drawn = sum(signer.part == "member" for signer in lines)
    missing = [signer for signer in lines if signer.text_hash != text_hash]
    if any(signer.part == "member" for signer in missing):
        return False
    if drawn < rules.SIGNERS and drawn < len(
        _list_eligible_signers(state.load_session_state(session), minutes)
    ):
        return False
    for chair in missing:
        if not drawn or may(actor(chair.person_id, now), "minutes.sign", session.place_id, session.path):
            return False
    minutes.reservation = bool(missing)
    _finalize_minutes(by, session, minutes, act, now)
    return True


def handle_missed_deadline(by: Actor, session: CouncilSession, now: datetime) -> None:
    """Handle minutes that are not fully signed at their deadline; run by the scheduler.

    The first time, new signers are chosen and a new deadline is set. The second time, the minutes become final with
    a reservation.
    """
    permit(by, "minutes.deadline", session.place_id, session.path)
    minutes = minutes_of(session)
    if minutes.round > 1:
        minutes.reservation = True
        _finalize_minutes(by, session, minutes, "stand", now)
        return
    corrections = queries.suggestions(session.id)
    settled = all(correction.row.state != "open" for correction in corrections)
    text_hash = hash_minutes(minutes, corrections)
    if settled and _finalize_if_signed(by, session, minutes, text_hash, "stand", now):
        return
    minutes.due_at = _compute_signing_deadline(session, now)
    minutes.round = 2
    minutes.lot_id = None
    db.session.flush()
    assert session.chair_id is not None
    _add_signer(minutes, session.chair_id, "chair")
    session_state = state.load_session_state(session)
    people = _list_eligible_signers(session_state, minutes)
    if minutes.by_rotation:
        _appoint_signers(session, minutes, rotation.choose_signers(session_state, now), now)
    elif len(people) <= rules.SIGNERS:
        _appoint_signers(session, minutes, people, now)
    else:
        # The first draw's number is public by now, so a new one is needed.
        _prepare_signer_draw(
            by, session, minutes, people, DICE, due_at=place_queries.due_after(now, 1), now=now
        )
    audit_trail.write_audit_entry(by, "minutes.redraw", session.ref, now)


def _finalize_minutes(by: Actor, session: CouncilSession, minutes: Minutes, act: str, now: datetime) -> None:
    """Publish the minutes and emit `minutes_finalized`, which the deliberation's notice waits for."""
    minutes.stood_at = now
    session_state = state.load_session_state(session)
    decided = [describe_decision(*decision) for decision in session_state.decisive()]
    corrections = queries.suggestions(session.id)
    audit_trail.apply_transition(session, rules.SESSION, act, by=by, at=now, reservation=minutes.reservation)
    counts = {
        "session": session.code,
        "decided": len(decided),
        "carried": sum(motion.choice == "carry" for motion in decided),
    }
    scan_hash = minutes_rules.find_scan_hash(json.loads(minutes.paragraphs))
    signed_msgid = FROM_PAPER if minutes.on_paper else STOOD
    msgid = WITHOUT_CHAIR if without_chair(minutes) else RESERVED if minutes.reservation else signed_msgid
    disclose_about(
        session,
        "session.minutes",
        build_message(_IN_TURN.get(msgid, msgid) if minutes.by_rotation else msgid, **counts),
        at=now,
        facts={
            "corrections": [_build_correction_facts(correction) for correction in corrections],
            "decided": [
                _build_motion_facts(session_state, *decision) for decision in session_state.decisive()
            ],
            "reservation": minutes.reservation,
            "session": session.code,
            **({"document": scan_hash} if scan_hash else {}),
            **(_build_rotation_facts(session_state, minutes, corrections) if minutes.by_rotation else {}),
        },
        attachments={"minutes": ("text/plain", text_of(minutes, corrections).encode())},
    )
    accepted = [correction.row.text_told for correction in corrections if correction.row.state == "accepted"]
    show_page("session.minutes", lambda: build_minutes_page(session, minutes, accepted))
    notify_members(session_state, now)
    discussion_hookspecs.minutes_finalized.emit(session, decided, by, now)


def _build_rotation_facts(
    session_state: state.SessionState, minutes: Minutes, corrections: Sequence[queries.Correction]
) -> dict[str, list[str]]:
    """Return the public log facts on whose turn it was to sign, who did and who did not."""
    session = session_state.session
    in_turn = rotation.sort_by_turn(session.place_id, session_state.members, before=session)
    text_hash = hash_minutes(minutes, corrections)
    has_signed = {
        session_state.named.get(line.person_id, line.name): line.text_hash == text_hash
        for line in queries.sign_lines(session.id)
        if line.part == "member"
    }
    return {
        "signer_rotation": [mark_person_name(member.name) for member in in_turn],
        "signers": [mark_person_name(name) for name, signed in has_signed.items() if signed],
        "unsigned_by": [mark_person_name(name) for name, signed in has_signed.items() if not signed],
    }


def _build_correction_facts(correction: queries.Correction) -> dict[str, Any]:
    row = correction.row
    return {
        "note": mark_user_text(row.note),
        "paragraph": row.paragraph,
        "state": row.state,
        "text": mark_user_text(row.text),
    }


def _build_motion_facts(
    session_state: state.SessionState, item: Any, motion: Any, choice: str
) -> dict[str, Any]:
    return {
        "abstain": motion.abstentions,
        "base": motion.base,
        "choice": choice,
        "code": item.subject_code,
        "entitled": motion.entitled,
        "item": item.number,
        "needed": motion.needed,
        "no": motion.noes,
        "purpose": item.purpose,
        "quorum": motion.quorum,
        "recused": len(session_state.recused(item)),
        "text": mark_user_text(state.typed_text(motion) if motion.reduced_to else item.text_zh),
        "yes": motion.ayes,
    } | ({"reduced_to": motion.reduced_to.fen} if motion.reduced_to else {})
