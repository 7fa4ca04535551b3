"""Commands for recusal (回避) from an item: self-declared, detected automatically, or voted after a challenge."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import date, datetime

from micro_projects.community.journal import actions as journal
from micro_projects.community.letters import actions as inbox
from micro_projects.cycles import queries as cycles
from micro_projects.deliberation.council import refusals
from micro_projects.deliberation.council.live.now import in_session
from micro_projects.deliberation.council.motions import vote_refusals
from micro_projects.deliberation.council.motions.vote_leaving import has_voted_now, take_back_vote
from micro_projects.deliberation.council.recusals import finding as recusal_finding
from micro_projects.deliberation.council.recusals import queries as recusal_queries
from micro_projects.deliberation.council.recusals import rules as recusal_rules
from micro_projects.deliberation.council.recusals.models import Challenge, Recusal
from micro_projects.deliberation.council.seats import member_queries
from micro_projects.deliberation.council.sessions import hall as halls
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.deliberation.council.sessions.hall import SessionState
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

CHALLENGED = N_(
    "有人提出您应当在会议%(session)s第%(item)d项回避；您可以自己登记回避，不登记的，开议时由会议先表决。"
)
SETTLED = {
    "carried": N_("您就会议%(session)s第%(item)d项提出的回避申请，会议表决同意，那位成员回避。"),
    "lost": N_("您就会议%(session)s第%(item)d项提出的回避申请，会议表决没有同意，那位成员照常参加。"),
    "moot": N_(
        "您就会议%(session)s第%(item)d项提出的回避申请不用再表决：那位成员已经回避，或者这一项没有议。"
    ),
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
    hall = halls.load_session_state(session)
    require(person_id in hall.names, refusals.NO_SUCH_MEMBER)
    require(person_id not in hall.recused(item), refusals.ALREADY_RECUSED)
    if by.id != person_id:  # the chair acts only for members the room can hear, and not after they have voted
        here = hall.here.get(person_id)
        require(here is not None and here.channel != "online", refusals.WORD_ONLY_IN_ROOM)
        about = hall.voting is not None and hall.voting.item_id == item.id
        require(not (about and has_voted_now(hall, person_id)), vote_refusals.VOTED_NOW)
    aside(by, hall, item, person_id, "declared", reason, now)
    journal.write_audit_entry(by, "session.recuse", session.ref, now, item=item.number, person=person_id)


def find_recusals(session: CouncilSession, item: AgendaItem, now: datetime) -> None:
    """Recuse the members with a detectable conflict of interest in an item. Vote results are exempt (P12)."""
    find_all_recusals(session, [item], now)


def find_all_recusals(session: CouncilSession, items: Sequence[AgendaItem], now: datetime) -> None:
    """Recuse the members with a detectable conflict of interest in any of `items`.

    Also recuses members whom the sub-district earlier ordered to be recused from the same subject.
    """
    asked = _asked(session, items)
    members = {one.person_id for one in member_queries.members_of(session)} if asked else set()
    every = recusal_finding.grounds_of(list(asked.values()), members, queries.day_of(session))
    ordered = recusal_queries.by_the_office([item.id for item in asked]) if asked else []
    if not (any(every) or ordered):
        return
    hall = halls.load_session_state(session)
    for item, found in zip(asked, every, strict=True):
        theirs = {person_id for item_id, person_id in ordered if item_id == item.id} & members
        for person_id in sorted(theirs - found.keys() - hall.recused(item)):
            aside(None, hall, item, person_id, "challenged", recusal_rules.GRANTED, now)
            for challenge in recusal_queries.still_open(item.id, person_id):
                _end(challenge, "settle", None, now)
        for person_id in sorted(found.keys() - hall.recused(item)):
            ground = found[person_id]
            aside(None, hall, item, person_id, "found", recusal_rules.GROUNDS[ground], now, ground=ground)


def interests_in_each(
    session: CouncilSession, items: Sequence[AgendaItem], people: Collection[int], on: date
) -> dict[AgendaItem, dict[int, str]]:
    """Return, for each item subject to recusal, which of `people` have a conflict of interest: {person id: ground}."""
    asked = _asked(session, items)
    return dict(zip(asked, recusal_finding.grounds_of(list(asked.values()), people, on), strict=True))


def _asked(session: CouncilSession, items: Sequence[AgendaItem]) -> dict[AgendaItem, recusal_finding.Asked]:
    """Return the conflict-of-interest search parameters for each of `items` that is subject to recusal."""
    about = {
        item: (item.subject_kind, item.subject_id)
        for item in items
        if item.subject_kind is not None
        and item.subject_id is not None
        and item.purpose not in rules.NO_RECUSAL
    }
    within = distances(session, [subject_id for _, subject_id in about.values()])
    return {
        item: recusal_finding.Asked(kind, subject_id, session.place_id, within[subject_id])
        for item, (kind, subject_id) in about.items()
    }


def distances(session: CouncilSession, subject_ids: Sequence[int]) -> dict[int, int]:
    """Return, by subject id, the distance in metres within which a member's home or property is a conflict of
    interest. It comes from the subject's cycle rules, or else the community's.
    """
    own = {one: cycle.pack.recusal_metres for one, cycle in cycles.of_subjects(subject_ids).items()}
    others = set(subject_ids) - own.keys()
    return own | (dict.fromkeys(others, cycles.pack_of(session.place_id).recusal_metres) if others else {})


def aside(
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
    """Store a member's recusal from an item and remove their vote if one is in progress on it.

    Open challenges to the member become moot, unless the recusal results from a challenge.
    """
    if hall.voting is not None and hall.voting.item_id == item.id:
        take_back_vote(hall, person_id)
    db.session.add(
        Recusal(item_id=item.id, person_id=person_id, source=source, ground=ground, reason=reason, at=now)
    )
    db.session.flush()
    if source != "challenged":
        for challenge in recusal_queries.still_open(item.id, person_id):
            _end(challenge, "settle", by, now)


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
    hall = halls.load_session_state(session)
    require(person_id in hall.names, refusals.NO_SUCH_MEMBER)
    require(person_id not in hall.recused(item), refusals.ALREADY_RECUSED)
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
    journal.write_audit_entry(
        by, "session.challenge", session.ref, now, item=item.number, person=person_id, challenge=row.id
    )
    told = build_message(CHALLENGED, session=session.code, item=item.number)
    inbox.press([person_id], told, f"/sessions/{session.code}/recusals", now)
    return row


def challenge_decided(challenge: Challenge, carried: bool, by: Actor, now: datetime) -> None:
    """Apply the vote on a recusal motion: recuse the member if it carried, and close their open challenges on the
    item.

    The caller checks the permission and updates the live state.
    """
    item = db.session.get_one(AgendaItem, challenge.item_id)
    others = recusal_queries.still_open(challenge.item_id, challenge.person_id)
    if carried and not recusal_queries.stands_aside(item.id, challenge.person_id):
        hall = halls.load_session_state(db.session.get_one(CouncilSession, item.session_id))
        aside(by, hall, item, challenge.person_id, "challenged", recusal_rules.CARRIED, now)
    for one in others:
        _end(one, "carry" if carried else "lose", by, now)


def settle(by: Actor, challenge: Challenge, now: datetime) -> None:
    """Mark a request for a member's recusal as moot because its agenda item ended without a vote on it; run by the
    scheduler.
    """
    session = db.session.get_one(CouncilSession, db.session.get_one(AgendaItem, challenge.item_id).session_id)
    permit(by, "session.settle_challenge", session.place_id, session.path)
    _end(challenge, "settle", by, now)


def _end(challenge: Challenge, act: str, by: Actor | None, now: datetime) -> None:
    """Close a request for a member's recusal with the transition `act` (``carry``, ``lose`` or ``settle``) and
    notify the person who filed it.
    """
    item = db.session.get_one(AgendaItem, challenge.item_id)
    session = db.session.get_one(CouncilSession, item.session_id)
    journal.apply_transition(
        challenge,
        recusal_rules.CHALLENGE,
        act,
        by=by or CLOCK_ACTOR,
        at=now,
        session=session.code,
        item=item.number,
    )
    told = build_message(SETTLED[challenge.state], session=session.code, item=item.number, private=True)
    inbox.send_notification([challenge.by_id], told, f"/sessions/{session.code}/recusals", now)
