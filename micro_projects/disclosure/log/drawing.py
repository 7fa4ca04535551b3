"""A public lot's order once its number is known: a small lot's at once, a large one's by many short acts of the clock.

Whoever reads sees no order before all of it is written and disclosed.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime
from typing import NamedTuple, cast

from sqlalchemy import Table, and_, bindparam, delete, func, select, update

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.people import queries as people
from micro_projects.db import bulk
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.log import disclosing, population
from micro_projects.disclosure.log.models import Lot, LotPlace, LotPopulation
from micro_projects.extensions import db
from micro_projects.kernel import lot as draws
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.jobs import Due, Job
from micro_projects.kernel.lot import Draw
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import build_message

DRAWN = N_("%(subject)s公开抽签完成：公开号码%(number)s，共%(size)d个签号，顺序已公布，任何人可以重算。")
AT_ONCE = 1000
"""So many places are drawn in the act that enters the number; more by the clock."""
LEAST = 200
"""A smaller lot counts as so many: disclosing it, and what follows from it, take as long."""
RANKS = 1000
"""So many ranks are written in one act of the clock."""
WAITS = and_(Lot.second_entered_by.is_not(None), Lot.drawn_at.is_(None))
"""Two people entered the number, and the order is not known yet."""
_PLACE = cast(Table, LotPlace.__table__)
_RANK = (
    update(_PLACE)
    .where(_PLACE.c.lot_id == bindparam("lot"), _PLACE.c.code == bindparam("place"))
    .values(rank=bindparam("at"))
)


class Members(list[int]):
    """A lot's members, first drawn first; `codes` are theirs."""

    codes: Sequence[str] = ()


class Ordered(NamedTuple):
    """A draw, whose its codes are, and whether their places are still to be written."""

    draw: Draw
    members: Members
    unwritten: bool


def begin(by: Actor, lots: Sequence[Lot], now: datetime) -> None:
    """Draw as many of these lots as others can wait for; the clock draws the rest."""
    sizes = _sizes([lot.id for lot in lots])
    space = AT_ONCE
    for lot in lots:
        space -= max(LEAST, sizes.get(lot.id, AT_ONCE + 1))  # a large one has no places yet
        if space >= 0:
            drawn = ordered(lot)
            _rank(lot, drawn, 0, len(drawn.members))
            _finish(by, lot, drawn, now)


def ordered(lot: Lot) -> Ordered:
    """The same, with whose the codes are."""
    assert lot.number is not None
    unwritten = population.waiting(lot.id)
    codes = unwritten or population.of_lot(lot.id)
    drawn = draws.draw(codes, lot.log_root, lot.number)
    members = Members(map(codes.__getitem__, drawn.order))
    members.codes = drawn.order
    return Ordered(drawn, members, bool(unwritten))


def _sizes(ids: Sequence[int]) -> dict[int, int]:
    query = select(LotPlace.lot_id, func.count()).where(LotPlace.lot_id.in_(ids)).group_by(LotPlace.lot_id)
    return {row[0]: row[1] for row in db.session.execute(query)}


def _rank(lot: Lot, drawn: Ordered, start: int, end: int) -> None:
    ranks = list(enumerate(drawn.draw.order[start:end], start + 1))
    if drawn.unwritten:
        rows = sorted((lot.id, code, drawn.members[at - 1], at) for at, code in ranks)
        bulk.insert_rows(LotPlace, "lot_id code member_id rank", rows)
    else:
        db.session.connection().execute(
            _RANK, [{"lot": lot.id, "place": code, "at": at} for at, code in ranks]
        )


def _finish(by: Actor, lot: Lot, whole: Ordered, now: datetime) -> None:
    """All ranks are written: the order is disclosed, and whoever waits for it goes on."""
    drawn = whole.draw
    lot.seed, lot.drawn_at = drawn.seed, now
    subject = db.session.get_one(SubjectRow, lot.subject_id)
    disclosing.disclose(
        "lot.drawn",
        build_message(DRAWN, subject=subject.code, number=drawn.number, size=len(drawn.order)),
        place_id=lot.place_id,
        path=lot.path,
        at=now,
        ref=Subject(subject.kind, subject.id),
        code=subject.code,
        facts={
            "log_root": lot.log_root.hex(),
            "lot": lot.code,
            "number": drawn.number,
            "order": list(drawn.order),
            "population": lot.population_hash.hex(),
            "purpose": lot.purpose,
            "seed": drawn.seed.hex(),
        },
    )
    db.session.flush()
    if whole.unwritten:
        db.session.execute(delete(LotPopulation).where(LotPopulation.lot_id == lot.id))
    disclosure_hooks.lot_drawn.emit(lot.purpose, lot, whole.members, by, now)


# -- by the clock ------------------------------------------------------------------------------------------


def _waiting(now: datetime) -> Iterator[Due]:
    """Each lot that waits, with how many ranks are written."""
    query = select(Lot, func.count(LotPlace.rank)).outerjoin(LotPlace, LotPlace.lot_id == Lot.id)
    for lot, ranked in db.session.execute(query.where(WAITS).group_by(Lot.id).order_by(Lot.id)):
        yield Due(f"{lot.id}:{ranked}", lot.number_due_at)


def _of(due: Due) -> tuple[Lot, int]:
    lot_id, ranked = map(int, due.key.split(":"))
    return db.session.get_one(Lot, lot_id), ranked


def _ahead(due: Due) -> Ordered:
    """Guards of what follows a lot look into its places for each row they write: by a plan for so many."""
    lot, ranked = _of(due)
    drawn = ordered(lot)
    if ranked >= len(drawn.members) > AT_ONCE:
        bulk.grown(LotPlace)
    return drawn


def _go_on(due: Due, now: datetime, drawn: Ordered) -> None:
    lot, ranked = _of(due)
    if ranked < len(drawn.members):
        _rank(lot, drawn, ranked, ranked + RANKS)
        return
    assert lot.second_entered_by is not None
    _finish(people.actor(lot.second_entered_by, now) or CLOCK_ACTOR, lot, drawn, now)


JOB = Job("lot.draw", _waiting, _go_on, ahead=_ahead, among=WAITS)
