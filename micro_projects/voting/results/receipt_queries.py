"""Queries for a cast-vote record by receipt, and for the rounds a person voted in. Never for how a person voted."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import select

from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.voting.rounds.households import channel_of, row_of
from micro_projects.voting.rounds.models import CastVoteRecord, Round, RoundVoter


def record(round_id: int, receipt: str) -> tuple[str, str] | None:
    """Return (id, content) of the round's cast-vote record with this receipt hash, or None."""
    query = select(CastVoteRecord.id, CastVoteRecord.content).where(
        CastVoteRecord.round_id == round_id, CastVoteRecord.content.contains(f'"receipt":"{receipt}"')
    )
    row = db.session.execute(query.limit(1)).first()
    return (row[0], row[1]) if row else None


class Participation(NamedTuple):
    """A round in which a person may vote, with the channel of their recorded ballot, or None."""

    round: Round
    place: str
    channel: str | None


def list_participation(person_id: int) -> Sequence[Participation]:
    """Return (round, community name, ballot channel or None) for their latest 100 eligible rounds."""
    query = (
        select(Round, Place.name, channel_of(Round.id, RoundVoter.entry_id))
        .join(RoundVoter, RoundVoter.round_id == Round.id)
        .join(RollEntry, row_of(Round.id, RollEntry.id) == RoundVoter.entry_id)
        .join(Place, Place.id == RollEntry.place_id)
        .where(RollEntry.person_id == person_id, Round.public_key.is_not(None))
        .order_by(Round.id.desc())
        .limit(100)
    )
    return [Participation(*row) for row in db.session.execute(query)]
