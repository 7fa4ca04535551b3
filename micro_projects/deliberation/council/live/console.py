"""The open item and its running vote, as both the chair's console and the projector show them."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass

from sqlalchemy import Nullable, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.deliberation.council.motions.vote_actions import get_required_majority
from micro_projects.deliberation.council.sessions import rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.outcomes import Outcome
from micro_projects.deliberation.council.sessions.queries import Member
from micro_projects.deliberation.council.sessions.state import SessionState, load_state_with
from micro_projects.extensions import db
from micro_projects.proposals.photos import queries as photo_queries


@dataclass(frozen=True, slots=True)
class Tile:
    """A member's part in the running vote."""

    member: Member
    channel: str
    state: str
    """A choice, ``waiting``, ``cast`` (secretly), ``recused`` or ``left``."""
    is_recordable: bool
    """Whether the chair may enter or change this vote now."""


@dataclass(frozen=True, slots=True)
class RunningVote:
    """The tiles and figures of a vote in progress."""

    tiles: list[Tile]
    voted: int
    entitled: int
    needed: int
    tally: dict[str, int]
    """Votes by choice; empty in a secret vote."""
    called: Member | None
    """Whose turn it is in a roll call."""


@dataclass(frozen=True, slots=True)
class OpenItem:
    summary: Outcome
    photo: str | None
    """The file token of its proposal's first photo."""
    vote: RunningVote | None


def load_open_item(code: str, hall: SessionState | None = None) -> OpenItem | None:
    """Return a session's open agenda item, if any. Its state `hall` is loaded only for a vote, unless it is given."""
    # Its author could open a hidden photo, and may be the one signed in on the projector.
    first_photo = photo_queries.first(AgendaItem.subject_id).where(File.sealed_alt.is_(None))
    query = (
        select(AgendaItem, first_photo, Nullable(Motion))
        .select_from(AgendaItem)
        .outerjoin(Motion, (Motion.item_id == AgendaItem.id) & (Motion.state == "voting"))
        .join(SubjectRow, SubjectRow.id == AgendaItem.session_id)
        .where(SubjectRow.kind == "session", SubjectRow.code == code, AgendaItem.state == "open")
    )
    row = db.session.execute(query).first()
    if row is None:
        return None
    item, photo, motion = row
    if motion is None:
        return OpenItem(Outcome(item, None), photo, None)
    hall = hall or load_state_with(db.session.get_one(CouncilSession, item.session_id), [item], [motion])
    return OpenItem(Outcome(item, motion if motion.reduced_to else None), photo, _load_vote(hall, motion))


def _load_vote(hall: SessionState, motion: Motion) -> RunningVote:
    called = hall.turn(motion) if motion.form == "roll_call" else None
    # Those who leave during the vote keep their tile, so that the others stay where the chair last saw them.
    attendees = {
        row.person_id for row in hall.attendance if row.left_at is None or row.left_at >= motion.state_since
    }
    tiles = [
        _build_tile(hall, motion, member, called) for member in hall.members if member.person_id in attendees
    ]
    states = Counter(tile.state for tile in tiles)
    entitled = len(hall.voters(motion))
    return RunningVote(
        tiles=tiles,
        voted=entitled - states["waiting"],
        entitled=entitled,
        needed=rules.yes_needed(entitled, get_required_majority(hall.session, hall.item_of(motion))),
        tally={} if motion.form == "secret" else {choice: states[choice] for choice in rules.VOTES},
        called=called,
    )


def _build_tile(hall: SessionState, motion: Motion, member: Member, called: Member | None) -> Tile:
    person_id = member.person_id
    channel = hall.came[person_id].channel
    if person_id not in hall.here:
        return Tile(member, channel, "left", is_recordable=False)
    if person_id in hall.aside(hall.item_of(motion), motion):
        return Tile(member, channel, "recused", is_recordable=False)
    if motion.form == "secret":
        return Tile(
            member, channel, "cast" if person_id in hall.voted(motion) else "waiting", is_recordable=False
        )
    vote = next((cast for cast in hall.votes.get(motion.id, ()) if cast.person_id == person_id), None)
    is_own = channel == "online" or (vote is not None and vote.entered_by == person_id)
    has_turn = motion.form == "open" or member == called
    return Tile(member, channel, vote.choice if vote else "waiting", is_recordable=has_turn and not is_own)
