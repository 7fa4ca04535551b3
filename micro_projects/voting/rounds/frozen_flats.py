"""Where people lived when a round was frozen.

One worker can move anybody on the roll. If a round followed such moves, whoever used a voter's letter could send the
caller to an accomplice's door, and bar the other callers by moving them in with an author.
"""

from __future__ import annotations

from collections.abc import Collection
from itertools import batched

from sqlalchemy import delete, exists, func, insert, literal, select, union

from micro_projects.community.people.models import RollEntry
from micro_projects.extensions import db
from micro_projects.proposals.proposal.page_queries import build_author_query
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.households import match_round_community, row_of
from micro_projects.voting.rounds.models import FrozenFlat, RoundVoter

_BATCH_SIZE = 10_000


def keep_flats(place_id: int, entry_ids: Collection[int]) -> None:
    """Note for each running round where these residents live, unless they have moved since its freezing."""
    for round_ in queries.of_place(place_id, *rules.RUNNING):
        is_kept = exists().where(FrozenFlat.round_id == round_.id, FrozenFlat.entry_id == RollEntry.id)
        flats = select(literal(round_.id), RollEntry.id, RollEntry.household).where(~is_kept)
        for batch in batched(entry_ids, _BATCH_SIZE, strict=False):
            rows = flats.where(RollEntry.id.in_(batch))
            db.session.execute(insert(FrozenFlat).from_select(["round_id", "entry_id", "household"], rows))


def erase_flats(person_id: int) -> None:
    entry_ids = select(RollEntry.id).where(RollEntry.person_id == person_id)
    db.session.execute(delete(FrozenFlat).where(FrozenFlat.entry_id.in_(entry_ids)))


def map_former_flats(round_id: int, entry_ids: Collection[int]) -> dict[int, str]:
    """Return the flat at freezing of those among the entries who have been moved since."""
    query = select(FrozenFlat.entry_id, FrozenFlat.household).where(FrozenFlat.round_id == round_id)
    return dict(db.session.execute(query.where(FrozenFlat.entry_id.in_(entry_ids))).all())


def find_involved(round_id: int) -> set[int]:
    """Return the authors of the proposals on the ballot, and who lived with them when it was frozen."""
    proposal_ids = [line.proposal_id for line in queries.projects(round_id) if line.proposal_id]
    authors = select(build_author_query(proposal_ids).subquery().c.author_id)
    was_on_roll = exists().where(
        RoundVoter.round_id == round_id, RoundVoter.entry_id == row_of(round_id, RollEntry.id)
    )
    residents = (
        select(RollEntry.person_id, func.coalesce(FrozenFlat.household, RollEntry.household).label("flat"))
        .outerjoin(FrozenFlat, (FrozenFlat.round_id == round_id) & (FrozenFlat.entry_id == RollEntry.id))
        .where(match_round_community(round_id), RollEntry.removed_at.is_(None) | was_on_roll)
        .cte()
    )
    flats = select(residents.c.flat).where(residents.c.person_id.in_(authors), residents.c.flat != "")
    housemates = select(residents.c.person_id).where(residents.c.flat.in_(flats.correlate(None)))
    return set(db.session.scalars(union(authors, housemates)))
