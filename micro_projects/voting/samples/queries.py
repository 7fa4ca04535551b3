"""Queries for audit samples: mark hashes, drawn voters and their answers."""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import func, select

from micro_projects.community.people.models import Person, RollEntry
from micro_projects.community.places.models import Place
from micro_projects.db.query_cache import get_alias
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import require_found
from micro_projects.voting.rounds.households import row_of
from micro_projects.voting.rounds.models import RollMark, RoundMember
from micro_projects.voting.samples.models import MarkAsked, MarkSample
from micro_projects.voting.samples.rules import NO_SAMPLE


def fingerprints(round_id: int) -> dict[str, int]:
    """Map each who-voted hash, a leaf of the Merkle root published at closing, to its roll entry id."""
    query = select(RollEntry.code, RollMark.channel, RollMark.salt, RollMark.entry_id)
    query = query.join(RollEntry, RollEntry.id == RollMark.entry_id).where(RollMark.round_id == round_id)
    return {fingerprint(row[0], row[1], row[2]): row[3] for row in db.session.execute(query)}


def fingerprint(entry: str, channel: str, salt: bytes) -> str:
    """Return the salted hex SHA-256 of the record that roll entry `entry` voted through `channel`."""
    return hashlib.sha256(salt + canonical.dump({"channel": channel, "entry": entry})).hexdigest()


class SampleTotals(NamedTuple):
    sample: MarkSample
    lot: RandomDraw
    answers: dict[str | None, int]
    """Answer → count; None counts those not yet asked."""


def samples(round_id: int) -> list[SampleTotals]:
    query = select(MarkSample, RandomDraw).join(RandomDraw, RandomDraw.id == MarkSample.lot_id)
    rows = db.session.execute(query.where(MarkSample.round_id == round_id).order_by(MarkSample.number)).all()
    counts: dict[int, dict[str | None, int]] = {}
    grouped = select(MarkAsked.sample_id, MarkAsked.answer, func.count())
    grouped = grouped.where(MarkAsked.sample_id.in_([row[0].id for row in rows]))
    for sample, answer, count in db.session.execute(grouped.group_by(MarkAsked.sample_id, MarkAsked.answer)):
        counts.setdefault(sample, {})[answer] = count
    return [SampleTotals(sample, draw, counts.get(sample.id, {})) for sample, draw in rows]


def sample(round_id: int, number: int) -> MarkSample:
    query = select(MarkSample).where(MarkSample.round_id == round_id, MarkSample.number == number)
    return require_found(db.session.scalar(query.where(MarkSample.lot_id.is_not(None))), NO_SAMPLE)


def count_answers(rows: Sequence[MarkAsked]) -> dict[str, int]:
    """Return a sample's totals as they are published. Nobody of that name living there is a denial."""
    counts = Counter(row.answer for row in rows)
    denied = counts["no"] + counts["nobody"]
    totals = {
        "asked": len(rows),
        "confirmed": counts["yes"],
        "denied": denied,
        "unreached": counts["unreached"],
    }
    return totals | ({"no_such_adult": counts["nobody"]} if counts["nobody"] else {})


def of_lot(lot_id: int) -> MarkSample:
    return db.session.scalars(select(MarkSample).where(MarkSample.lot_id == lot_id)).one()


def asked(sample_id: int) -> Sequence[MarkAsked]:
    query = select(MarkAsked).where(MarkAsked.sample_id == sample_id)
    return db.session.scalars(query.order_by(MarkAsked.rank)).all()


class SampledVoter(NamedTuple):
    """A sampled voter as the auditor sees them: masked name, grid, household, marked channel and answer."""

    rank: int
    name: str
    grid: str | None
    household: str
    channel: str
    answer: str | None
    is_online: bool = False


def drawn(sample: MarkSample) -> list[SampledVoter]:
    """Return the sample's voters with the details needed to find them, in draw order. One query."""
    grid = get_alias(Place, "grid")
    query = (
        select(
            MarkAsked.rank,
            Person.public_name,
            grid.name,
            RollEntry.household,
            RollMark.channel,
            MarkAsked.answer,
            MarkAsked.is_online,
        )
        .join(RollEntry, RollEntry.id == MarkAsked.entry_id)
        .join(Person, Person.id == RollEntry.person_id)
        .outerjoin(grid, grid.id == RollEntry.grid_id)
        .join(RollMark, (RollMark.entry_id == MarkAsked.entry_id) & (RollMark.round_id == sample.round_id))
        .where(MarkAsked.sample_id == sample.id)
        .order_by(MarkAsked.rank)
    )
    return [SampledVoter(*row) for row in db.session.execute(query)]


def living_apart(sample: MarkSample) -> dict[int, list[tuple[str, str]]]:
    """Return, by rank, the (name, household) of those who share a sampled ballot but have moved out."""
    sampled_entry = get_alias(RollEntry, "listed")
    shares_ballot = (RoundMember.round_id == sample.round_id) & (RoundMember.voter_id == MarkAsked.entry_id)
    query = (
        select(MarkAsked.rank, Person.public_name, RollEntry.household)
        .join(sampled_entry, sampled_entry.id == MarkAsked.entry_id)
        .join(RoundMember, shares_ballot)
        .join(RollEntry, RollEntry.id == RoundMember.entry_id)
        .join(Person, Person.id == RollEntry.person_id)
        .where(MarkAsked.sample_id == sample.id, RollEntry.household != sampled_entry.household)
        .order_by(RollEntry.id)
    )
    members_by_rank: dict[int, list[tuple[str, str]]] = {}
    for rank, name, household in db.session.execute(query):
        members_by_rank.setdefault(rank, []).append((name, household))
    return members_by_rank


def can_answer(sample: MarkSample, asked: MarkAsked) -> bool:
    """Return whether the voter can still answer: the sample is unreported and they have not said yes or no."""
    return sample.reported_at is None and asked.answer in (None, "unreached")


def asked_of(round_id: int, person_id: int) -> Sequence[tuple[MarkSample, MarkAsked, str]]:
    """Return (sample, row, marked channel) for them or their household: unanswered first, then newest."""
    query = (
        select(MarkSample, MarkAsked, RollMark.channel)
        .join(MarkAsked, MarkAsked.sample_id == MarkSample.id)
        .join(RollEntry, row_of(MarkSample.round_id, RollEntry.id) == MarkAsked.entry_id)
        .join(
            RollMark, (RollMark.entry_id == MarkAsked.entry_id) & (RollMark.round_id == MarkSample.round_id)
        )
        .where(
            MarkSample.round_id == round_id, MarkSample.lot_id.is_not(None), RollEntry.person_id == person_id
        )
        .order_by(MarkSample.number.desc())
    )
    rows = [(row[0], row[1], row[2]) for row in db.session.execute(query)]
    return sorted(rows, key=lambda row: not can_answer(row[0], row[1]))
