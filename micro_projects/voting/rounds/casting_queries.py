"""Lightweight queries for casting a ballot: the round, its terms and the voter's status.

They use the connection directly and build no ORM objects, because thousands of ballots can arrive in an hour.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime
from functools import lru_cache
from types import MappingProxyType
from typing import Any, NamedTuple

from sqlalchemy import Executable, bindparam, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.money import Money
from micro_projects.kernel.subject import Subject
from micro_projects.voting.rounds.ballot_rules import Terms
from micro_projects.voting.rounds.households import VOTES, channel_of, row_of
from micro_projects.voting.rounds.models import Round, RoundVoter

HALF_IMPORTED = Round.imported & (Round.state == "frozen")
"""Condition: the round's import is incomplete, so it is hidden."""


class CastingRound(NamedTuple):
    """The columns of a round that casting needs: its state, dates and frozen ballot terms."""

    id: int
    code: str
    place_id: int
    path: str
    state: str
    opens_at: datetime
    closes_at: datetime
    form: str
    most: int
    points: int
    budget: Money
    receipts: bool
    public_key: bytes | None
    frozen_hash: bytes
    ballot_size: int
    channels: str
    has_lost_box: bool

    @property
    def ref(self) -> Subject:
        return Subject(Round.KIND, self.id)


def casting_of(code: str) -> CastingRound | None:
    row = db.session.connection().execute(_CASTING, {"code": code}).first()
    return CastingRound(*row) if row else None


_SUBJECT_COLUMNS = ("code", "place_id", "path")
_CASTING = (
    select(
        *(getattr(SubjectRow if name in _SUBJECT_COLUMNS else Round, name) for name in CastingRound._fields)
    )
    .join(SubjectRow, SubjectRow.id == Round.id)
    .where(SubjectRow.kind == "round", SubjectRow.code == bindparam("code"), ~HALF_IMPORTED)
)


def terms(round_: Round | CastingRound) -> Terms:
    """Return the round's frozen ballot terms. Project costs are read from the frozen JSON once per process."""
    costs = _load_frozen_costs(round_.id, round_.frozen_hash)
    return Terms(round_.form, costs, round_.most, round_.points, round_.budget.fen)


@lru_cache(maxsize=64)
def _load_frozen_costs(round_id: int, frozen_hash: bytes) -> Mapping[str, int]:
    """Return costs by project code. The hash in the cache key prevents stale hits across databases."""
    frozen_json = db.session.scalars(select(Round.frozen_json).where(Round.id == round_id)).one()
    frozen: Any = canonical.load(frozen_json.encode())
    return MappingProxyType({project["code"]: project["cost"] for project in frozen["projects"]})


class VoterStatus(NamedTuple):
    """A person's status in a round: whether they are on its roll, and the channel of their recorded ballot, if any."""

    voter: bool
    channel: str | None
    entry_id: int | None = None
    """The roll entry under which they vote; the household's, in a household round."""


NOBODY = VoterStatus(False, None)
"""The status of a person who is not on the round's roll."""


def get_entry_status(round_id: int, entry_id: int) -> VoterStatus:
    """Return whether the entry may vote, and the channel of its recorded ballot, if any."""
    return _fetch_voter_status(_STATUS_BY_ENTRY, {"round_id": round_id, "entry_id": entry_id})


def get_voter_status(round_id: int, person_id: int | None) -> VoterStatus:
    """Return whether a person may vote in the round, the channel of their recorded ballot, if any, and the roll
    entry they vote under.

    It uses the roll as frozen for the round, so later removals do not apply.
    """
    if person_id is None:
        return NOBODY
    return _fetch_voter_status(_STATUS_BY_PERSON, {"round_id": round_id, "person_id": person_id})


def get_voter_statuses(round_id: int, person_ids: Iterable[int]) -> dict[int, VoterStatus]:
    """Return the voting status of several people by person id, omitting those not on the round's roll."""
    params = {"round_id": round_id, "person_ids": list(person_ids)}
    rows = db.session.connection().execute(_STATUS_BY_PEOPLE, params)
    return {person_id: VoterStatus(True, channel, entry_id) for entry_id, channel, person_id in rows}


def voter_of(round_id: int, person_id: int) -> int | None:
    """Return the entry id under which the person votes (their household's, in such a round), or None."""
    return get_voter_status(round_id, person_id).entry_id


def _fetch_voter_status(query: Executable, params: Mapping[str, int]) -> VoterStatus:
    row = db.session.connection().execute(query, params).first()
    return VoterStatus(True, row[1], row[0]) if row else NOBODY


_VOTER_STATUS = select(RoundVoter.entry_id, channel_of(RoundVoter.round_id, RoundVoter.entry_id)).where(
    RoundVoter.round_id == bindparam("round_id"), VOTES
)
_STATUS_BY_ENTRY = _VOTER_STATUS.where(RoundVoter.entry_id == bindparam("entry_id"))
_STATUS_WITH_ROLL = _VOTER_STATUS.join(
    RollEntry, row_of(bindparam("round_id"), RollEntry.id) == RoundVoter.entry_id
)
_STATUS_BY_PERSON = _STATUS_WITH_ROLL.where(RollEntry.person_id == bindparam("person_id"))
_STATUS_BY_PEOPLE = _STATUS_WITH_ROLL.add_columns(RollEntry.person_id).where(
    RollEntry.person_id.in_(bindparam("person_ids", expanding=True))
)
