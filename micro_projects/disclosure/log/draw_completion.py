"""Complete a random draw once its public number is known.

Small draws finish at once; the scheduler writes large ones in many short transactions. Readers see no order until
it is complete and published.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import NamedTuple, cast

from sqlalchemy import Table, and_, bindparam, delete, func, select, update

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import queries as people_queries
from micro_projects.db import bulk
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.log import draw_population, writer
from micro_projects.disclosure.log.models import DrawEntrant, DrawPopulation, RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel import random_draw as kernel_random_draw
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.jobs import Due, Job
from micro_projects.kernel.random_draw import Draw
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import build_message

DRAWN = N_("%(subject)s公开抽签完成：公开号码%(number)s，共%(size)d个签号，顺序已公布，任何人可以重算。")
AT_ONCE = 1000
"""The most entrants drawn in the transaction that enters the number. The scheduler draws the rest."""
LEAST = 200
"""The minimum size a draw counts as, to allow for the fixed cost of publishing and applying it."""
RANKS = 1000
"""The number of ranks the scheduler writes per transaction."""
WAITS = and_(RandomDraw.second_entered_by.is_not(None), RandomDraw.drawn_at.is_(None))
"""The SQL condition that two people entered the number but the draw is not complete."""
_PLACE = cast(Table, DrawEntrant.__table__)
_RANK = (
    update(_PLACE)
    .where(_PLACE.c.lot_id == bindparam("lot"), _PLACE.c.code == bindparam("place"))
    .values(rank=bindparam("at"))
)


class Members(list[int]):
    """A draw's member ids in drawn order, with their draw codes in `codes`."""

    codes: Sequence[str] = ()


class DrawResult(NamedTuple):
    """A computed draw, its members in order, and whether its `DrawEntrant` rows have yet to be inserted."""

    draw: Draw
    members: Members
    unwritten: bool


def begin(by: Actor, lots: Sequence[RandomDraw], now: datetime) -> None:
    """Publish as many draws as fit in one short transaction, leaving the rest to the scheduler."""
    sizes = _count_entrants([draw.id for draw in lots])
    space = AT_ONCE
    for draw in lots:
        space -= max(LEAST, sizes.get(draw.id, AT_ONCE + 1))  # a large draw has no `DrawEntrant` rows yet
        if space >= 0:
            result = compute_order(draw)
            _store_ranks(draw, result, 0, len(result.members))
            _complete_draw(by, draw, result, now)


def compute_order(lot: RandomDraw) -> DrawResult:
    """Compute a random draw's order from its entrants, log root and public number, without storing it.

    Returns the draw, the member ids in order, and whether the entrants' rows have yet to be inserted.
    """
    assert lot.number is not None
    unwritten = draw_population.load_packed_entrants(lot.id)
    codes = unwritten or draw_population.load_entrants(lot.id)
    result = kernel_random_draw.draw(codes, lot.log_root, lot.number)
    members = Members(map(codes.__getitem__, result.order))
    members.codes = result.order
    return DrawResult(result, members, bool(unwritten))


def _count_entrants(draw_ids: Sequence[int]) -> dict[int, int]:
    query = (
        select(DrawEntrant.lot_id, func.count())
        .where(DrawEntrant.lot_id.in_(draw_ids))
        .group_by(DrawEntrant.lot_id)
    )
    return {row[0]: row[1] for row in db.session.execute(query)}


def _store_ranks(draw: RandomDraw, result: DrawResult, start: int, end: int) -> None:
    """Store the ranks of the entrants at positions `start` to `end` in the drawn order."""
    ranks = list(enumerate(result.draw.order[start:end], start + 1))
    if result.unwritten:
        rows = sorted((draw.id, code, result.members[rank - 1], rank) for rank, code in ranks)
        bulk.insert_rows(DrawEntrant, "lot_id code member_id rank", rows)
    else:
        db.session.connection().execute(
            _RANK, [{"lot": draw.id, "place": code, "at": rank} for rank, code in ranks]
        )


def _complete_draw(by: Actor, draw: RandomDraw, result: DrawResult, now: datetime) -> None:
    """Mark a fully ranked draw as complete, publish its order and emit `lot_drawn`."""
    outcome = result.draw
    draw.seed = outcome.seed
    draw.drawn_at = now
    subject = db.session.get_one(SubjectRow, draw.subject_id)
    writer.disclose(
        "lot.drawn",
        build_message(DRAWN, subject=subject.code, number=outcome.number, size=len(outcome.order)),
        place_id=draw.place_id,
        path=draw.path,
        at=now,
        ref=Subject(subject.kind, subject.id),
        code=subject.code,
        facts={
            "log_root": draw.log_root.hex(),
            "lot": draw.code,
            "number": outcome.number,
            "order": list(outcome.order),
            "population": draw.population_hash.hex(),
            "purpose": draw.purpose,
            "seed": outcome.seed.hex(),
        },
    )
    db.session.flush()
    if result.unwritten:
        db.session.execute(delete(DrawPopulation).where(DrawPopulation.lot_id == draw.id))
    disclosure_hookspecs.lot_drawn.emit(draw.purpose, draw, result.members, by, now)


# Scheduled job


def _find_unfinished_draws(now: datetime) -> Iterator[Due]:
    """Yield a job item for each unfinished draw, keyed by its id and the number of ranks written."""
    query = select(RandomDraw, func.count(DrawEntrant.rank)).outerjoin(
        DrawEntrant, DrawEntrant.lot_id == RandomDraw.id
    )
    for draw, ranked_count in db.session.execute(
        query.where(WAITS).group_by(RandomDraw.id).order_by(RandomDraw.id)
    ):
        yield Due(f"{draw.id}:{ranked_count}", draw.number_due_at)


def _load_draw_progress(due: Due) -> tuple[RandomDraw, int]:
    """Return the draw that a job item refers to and the number of ranks already written."""
    draw_id, ranked_count = map(int, due.key.split(":"))
    return db.session.get_one(RandomDraw, draw_id), ranked_count


def _precompute_order(due: Due) -> DrawResult:
    """Compute and return the order of a job item's random draw before the write lock is taken.

    Once a large draw is fully ranked, refresh the planner statistics of `DrawEntrant`: triggers query it for every row
    written afterwards.
    """
    draw, ranked_count = _load_draw_progress(due)
    result = compute_order(draw)
    if ranked_count >= len(result.members) > AT_ONCE:
        bulk.refresh_statistics(DrawEntrant)
    return result


def _continue_draw(due: Due, now: datetime, result: DrawResult) -> None:
    """Write the next batch of ranks, or complete and publish the draw if all are written."""
    draw, ranked_count = _load_draw_progress(due)
    if ranked_count < len(result.members):
        _store_ranks(draw, result, ranked_count, ranked_count + RANKS)
        return
    assert draw.second_entered_by is not None
    _complete_draw(people_queries.actor(draw.second_entered_by, now) or CLOCK_ACTOR, draw, result, now)


JOB = Job("lot.draw", _find_unfinished_draws, _continue_draw, ahead=_precompute_order, among=WAITS)
