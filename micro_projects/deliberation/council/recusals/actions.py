"""Commands for recusal (回避) from an item: self-declared, detected automatically, or voted after a challenge."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import date, datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import actions as inbox
from micro_projects.cycles import queries as cycle_queries
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.motions import vote_refusals
from micro_projects.deliberation.council.motions.vote_removal import has_voted_now, take_back_vote
from micro_projects.deliberation.council.recusals import conflict_detection
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.recusals import rules as recusal_rules
from micro_projects.deliberation.council.recusals.models import Challenge, Recusal
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import queries, rules, state
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.council.sessions.state import SessionState
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

CHALLENGED = N_(
    "有人提出申请，要求您回避会议%(session)s第%(item)d项议题。"
    "您可主动登记回避；如未登记，会议审议该项时将先就您是否须回避进行表决。"
)
SETTLED = {
    "carried": N_("您就会议%(session)s第%(item)d项提出的回避申请已表决通过，该成员须回避。"),
    "lost": N_("您就会议%(session)s第%(item)d项提出的回避申请经表决未获通过，该成员照常参加。"),
    "moot": N_("因该成员已回避或议题未审议，您就会议%(session)s第%(item)d项提出的回避申请无需再表决。"),
}
"""Notifications to the challenger, by the challenge's final state."""


@in_session
def recuse(
    by: Actor, session: CouncilSession, item: AgendaItem, person_id: int, reason: str, now: datetime
) -> None:
    """Recuse a member from an undecided item, at their own request, removing their vote if one is in progress.

    The chair may record it for a member who attends in person or by phone and has not voted.
    """
    permit(by, "session.recuse", session.place_id, session.path)
    require(session.state in queries.LIVE, refusals.NOT_OPEN)
    require(item.state in ("waiting", "open"), refusals.ITEM_OVER)
    require(item.purpose not in rules.NO_RECUSAL, refusals.NOBODY_RECUSED)
    require(
        queries.chairs(by, session) or by.id == person_id,
        refusals.FOR_ANOTHER,
    )
    session_state = state.load_session_state(session)
    require(person_id in session_state.names, refusals.NO_SUCH_MEMBER)
    require(person_id not in session_state.recused(item), refusals.ALREADY_RECUSED)
    if by.id != person_id:  # the chair acts only for members the room can hear, and not after they have voted
        attendance = session_state.here.get(person_id)
        require(attendance is not None and attendance.channel != "online", refusals.WORD_ONLY_IN_ROOM)
        is_being_voted = session_state.voting is not None and session_state.voting.item_id == item.id
        require(not (is_being_voted and has_voted_now(session_state, person_id)), vote_refusals.VOTED_NOW)
    record_recusal(by, session_state, item, person_id, source="declared", reason=reason, now=now)
    audit_trail.write_audit_entry(by, "session.recuse", session.ref, now, item=item.number, person=person_id)


def find_recusals(session: CouncilSession, item: AgendaItem, now: datetime) -> None:
    """Recuse the members with a detectable conflict of interest in an item. Vote results are exempt (P12)."""
    find_all_recusals(session, [item], now)


def find_all_recusals(session: CouncilSession, items: Sequence[AgendaItem], now: datetime) -> None:
    """Recuse members with a detectable conflict, or an earlier sub-district order on the subject."""
    subjects = _build_conflict_subjects(session, items)
    members = {member.person_id for member in member_queries.members_of(session)} if subjects else set()
    grounds_per_item = conflict_detection.grounds_of(
        list(subjects.values()), members, queries.day_of(session)
    )
    ordered = recusal_queries.list_ordered_recusals([item.id for item in subjects]) if subjects else []
    if not (any(grounds_per_item) or ordered):
        return
    session_state = state.load_session_state(session)
    for item, grounds in zip(subjects, grounds_per_item, strict=True):
        ordered_ids = {person_id for item_id, person_id in ordered if item_id == item.id} & members
        for person_id in sorted(ordered_ids - grounds.keys() - session_state.recused(item)):
            record_recusal(
                by=None,
                hall=session_state,
                item=item,
                person_id=person_id,
                source="challenged",
                reason=recusal_rules.GRANTED,
                now=now,
            )
            for challenge in recusal_queries.still_open(item.id, person_id):
                _close_challenge(challenge, "settle", None, now)
        for person_id in sorted(grounds.keys() - session_state.recused(item)):
            ground = grounds[person_id]
            record_recusal(
                by=None,
                hall=session_state,
                item=item,
                person_id=person_id,
                source="found",
                reason=recusal_rules.GROUNDS[ground],
                now=now,
                ground=ground,
            )


def interests_in_each(
    session: CouncilSession, items: Sequence[AgendaItem], people: Collection[int], on: date
) -> dict[AgendaItem, dict[int, str]]:
    """Return, for each item subject to recusal, which of `people` have a conflict of interest: {person id: ground}."""
    subjects = _build_conflict_subjects(session, items)
    return dict(
        zip(subjects, conflict_detection.grounds_of(list(subjects.values()), people, on), strict=True)
    )


def find_interests_across(
    place_ids: Mapping[AgendaItem, int], people: Collection[int], on: date
) -> dict[AgendaItem, dict[int, str]]:
    """Return `interests_in_each` for items of several communities, given each item's community."""
    cycles = cycle_queries.of_subjects([item.subject_id for item in place_ids if item.subject_id])
    subjects = {}
    for item, place_id in place_ids.items():
        if item.subject_kind and item.subject_id and item.purpose not in rules.NO_RECUSAL:
            cycle = cycles.get(item.subject_id)
            ruleset = cycle.pack if cycle else cycle_queries.ruleset_of(place_id)
            subjects[item] = conflict_detection.ConflictSubject(
                item.subject_kind, item.subject_id, place_id, ruleset.recusal_metres
            )
    return dict(
        zip(subjects, conflict_detection.grounds_of(list(subjects.values()), people, on), strict=True)
    )


def _build_conflict_subjects(
    session: CouncilSession, items: Sequence[AgendaItem]
) -> dict[AgendaItem, conflict_detection.ConflictSubject]:
    """Return the conflict-of-interest search parameters for each of `items` that is subject to recusal."""
    subject_by_item = {
        item: (item.subject_kind, item.subject_id)
        for item in items
        if item.subject_kind is not None
        and item.subject_id is not None
        and item.purpose not in rules.NO_RECUSAL
    }
    metres = distances(session, [subject_id for _, subject_id in subject_by_item.values()])
    return {
        item: conflict_detection.ConflictSubject(kind, subject_id, session.place_id, metres[subject_id])
        for item, (kind, subject_id) in subject_by_item.items()
    }


def distances(session: CouncilSession, subject_ids: Sequence[int]) -> dict[int, int]:
    """Return, by subject id, the metres within which a member's home or property is a conflict."""
    metres = {
        subject_id: cycle.pack.recusal_metres
        for subject_id, cycle in cycle_queries.of_subjects(subject_ids).items()
    }
    others = set(subject_ids) - metres.keys()
    return metres | (
        dict.fromkeys(others, cycle_queries.ruleset_of(session.place_id).recusal_metres) if others else {}
    )


def record_recusal(
    by: Actor | None,
    hall: SessionState,
    item: AgendaItem,
    person_id: int,
    source: str,
    reason: str,
    now: datetime,
    *,
    ground: str = "",
) -> None:
    """Store a member's recusal from an item.

    Also remove a vote in progress, and moot open challenges unless the recusal results from one.
    """
    if hall.voting is not None and hall.voting.item_id == item.id:
        take_back_vote(hall, person_id, now)
    db.session.add(
        Recusal(item_id=item.id, person_id=person_id, source=source, ground=ground, reason=reason, at=now)
    )
    db.session.flush()
    if source != "challenged":
        for challenge in recusal_queries.still_open(item.id, person_id):
            _close_challenge(challenge, "settle", by, now)


@in_session
def challenge(
    by: Actor, session: CouncilSession, item: AgendaItem, person_id: int, reason: str, now: datetime
) -> Challenge:
    """File and return a written challenge that a member has a conflict of interest in an item, and notify the
    member.

    Raises `Refused` once the item has been opened, or if `by` has already challenged that member on it.
    """
    permit(by, "session.challenge", session.place_id, session.path)
    require(session.state in queries.LIVE, refusals.NOT_OPEN)
    require(item.state in ("waiting", "open"), refusals.ITEM_OVER)
    require(item.purpose not in rules.NO_RECUSAL, refusals.NOBODY_RECUSED)
    require(item.state == "waiting", recusal_rules.ITEM_BEGUN)
    require(reason, recusal_rules.NO_REASON)
    require(person_id != by.id, recusal_rules.NOT_YOURSELF)
    session_state = state.load_session_state(session)
    require(person_id in session_state.names, refusals.NO_SUCH_MEMBER)
    require(person_id not in session_state.recused(item), refusals.ALREADY_RECUSED)
    require(not recusal_queries.has_challenged(item.id, person_id, by.id), recusal_rules.CHALLENGED_ALREADY)
    row = Challenge(
        item_id=item.id,
        person_id=person_id,
        by_id=by.id,
        reason=reason,
        at=now,
        state=recusal_rules.CHALLENGE.start,
        state_since=now,
    )
    db.session.add(row)
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "session.challenge", session.ref, now, item=item.number, person=person_id, challenge=row.id
    )
    message = build_message(CHALLENGED, session=session.code, item=item.number)
    inbox.send_urgent_throttled([person_id], message, f"/sessions/{session.code}/recusals", now)
    return row


def challenge_decided(challenge: Challenge, carried: bool, by: Actor, now: datetime) -> None:
    """Apply a recusal vote. The caller checks the permission and updates the live state."""
    item = db.session.get_one(AgendaItem, challenge.item_id)
    open_challenges = recusal_queries.still_open(challenge.item_id, challenge.person_id)
    if carried and not recusal_queries.is_recused(item.id, challenge.person_id):
        session_state = state.load_session_state(db.session.get_one(CouncilSession, item.session_id))
        record_recusal(
            by,
            session_state,
            item,
            challenge.person_id,
            source="challenged",
            reason=recusal_rules.CARRIED,
            now=now,
        )
    for open_challenge in open_challenges:
        _close_challenge(open_challenge, "carry" if carried else "lose", by, now)


def settle(by: Actor, challenge: Challenge, now: datetime) -> None:
    """Mark a recusal request as moot because its agenda item ended without a vote on it."""
    session = db.session.get_one(CouncilSession, db.session.get_one(AgendaItem, challenge.item_id).session_id)
    permit(by, "session.settle_challenge", session.place_id, session.path)
    _close_challenge(challenge, "settle", by, now)


def _close_challenge(challenge: Challenge, act: str, by: Actor | None, now: datetime) -> None:
    """Close a request for a member's recusal.

    `act` is `carry`, `lose` or `settle`; the person who filed the request is notified.
    """
    item = db.session.get_one(AgendaItem, challenge.item_id)
    session = db.session.get_one(CouncilSession, item.session_id)
    audit_trail.apply_transition(
        challenge,
        recusal_rules.CHALLENGE,
        act,
        by=by or CLOCK_ACTOR,
        at=now,
        session=session.code,
        item=item.number,
    )
    message = build_message(SETTLED[challenge.state], session=session.code, item=item.number, private=True)
    inbox.send_notification([challenge.by_id], message, f"/sessions/{session.code}/recusals", now)
