"""Former definitions of `micro_projects.voting`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import datetime
from pathlib import Path

from sqlalchemy import select

from micro_projects.community.people.models import RollEntry
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.tables.rows import Fault, Row
from micro_projects.voting.counting.file_count import FileCount
from micro_projects.voting.decryption import actions as decryption_actions
from micro_projects.voting.double_entry.table import BALLOTS, table
from micro_projects.voting.paper.models import PaperEntry, PaperSerial, PaperStub
from micro_projects.voting.round_import.actions import (
    PreparedImport,
    begin,
    prepare_import,
    publish_import,
    read,
)
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.queries import select_to_vote
from micro_projects.voting.rounds.record_content import Content
from micro_projects.web.access import permit

# From voting.codes.queries


def person_of(entry_id: int) -> int:
    """Return the person id of a roll entry."""
    return db.session.get_one(RollEntry, entry_id).person_id


# From voting.entry.queries


def entered_by(round_id: int, serials: Sequence[str]) -> Mapping[str, list[int]]:
    """Return the ids of the people who entered each paper ballot, by serial; one query per 500 serials."""
    found: dict[str, list[int]] = {}
    for start in range(0, len(serials), 500):
        query = select(PaperEntry.serial, PaperEntry.by_id).where(
            PaperEntry.round_id == round_id,
            PaperEntry.serial.in_(serials[start : start + 500]),
            PaperEntry.undone_at.is_(None),
        )
        for one, by_id in db.session.execute(query):
            found.setdefault(one, []).append(by_id)
    return found


def known(round_id: int, serials: Sequence[str]) -> dict[str, bool]:
    """Return whether each of these serials was cancelled, omitting those not in the round; one query per 500
    serials.
    """
    found: dict[str, bool] = {}
    for start in range(0, len(serials), 500):
        query = select(PaperSerial.serial, PaperSerial.cancelled).where(
            PaperSerial.round_id == round_id,
            PaperSerial.serial.in_(serials[start : start + 500]),
            PaperSerial.run_id.is_(None),
        )
        found |= {row[0]: row[1] for row in db.session.execute(query)}
    return found


# From voting.entry.table

COLUMNS = BALLOTS.headings

COLUMNS_READ = len(COLUMNS)


def rows(data: bytes) -> tuple[list[Row], list[Fault]]:
    """Parse a paper ballot table and return its rows and its unreadable lines."""
    found = table(data)
    return found.rows, found.faults


# From voting.keepers.pages

KEEPER_COLUMNS = 3


# From voting.opening.import_actions


def import_round(path: str | Path, community: str, by: Actor, now: datetime) -> Round:
    """Count a ``.pb`` or JSON round file and store it as a counted round of `community`. Call inside a write
    transaction.

    Raises `Refused` if the file cannot be read or counted, or has an amount with fractions of a fen.
    """
    return bring_in(by, place_queries.place(community), read(path), now)


def bring_in(
    by: Actor, place: Place, counted: FileCount, now: datetime, found: PreparedImport | None = None
) -> Round:
    """Store a counted file as a round, with its ballots, result and explanations.

    `found` is a precomputed result of `prepare_import`.
    """
    permit(by, "round.import", place.id, place.path)
    found = found or prepare_import(counted)
    round_ = begin(place, counted, now)
    ballots = [Content(ballot) for ballot, times in counted.file.ballots for _ in range(times)]
    decryption_actions.keep_records(round_, ballots)
    decryption_actions.keep_result(round_, found.counted, found.explanations)
    decryption_actions.check(round_)
    publish_import(by, round_, counted, now)
    return round_


# From voting.paper.sheet_queries


def stubs(round_id: int, first: int, last: int) -> Sequence[PaperStub]:
    """Return a round's paper ballot stubs numbered `first` to `last`, in order."""
    query = select(PaperStub).where(PaperStub.round_id == round_id, PaperStub.number.between(first, last))
    return db.session.scalars(query.order_by(PaperStub.number)).all()


# From voting.rounds.queries


def to_vote(entry_ids: Sequence[int], now: datetime) -> Sequence[Round]:
    """Return the open rounds in which one of these roll entries may still vote, earliest closing first."""
    return db.session.scalars(select_to_vote(entry_ids, now)).all()


# From voting.rounds.telling

LAST_BEFORE = N_("%(place)s的居民投票到%(closes)s截止，您还没有投票。")
"""Former wording, retained for stored notifications. It must not be printed: it reveals who has not voted."""


# From voting.samples.queries


def samples_person_of(entry_ids: Sequence[int]) -> dict[int, int]:
    """Map roll entry ids to person ids."""
    query = select(RollEntry.id, RollEntry.person_id).where(RollEntry.id.in_(entry_ids))
    return {row[0]: row[1] for row in db.session.execute(query)}
