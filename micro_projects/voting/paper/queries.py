"""Reading paper: sheets and what became of them, what was entered, what differs, and whether all of it is done."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, and_, case, func, select
from sqlalchemy.orm import InstrumentedAttribute

from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.voting.paper.models import PaperEntry, PaperFinish, PaperPass, PaperSettlement, PaperStub
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.record_content import Content

# -- what other purposes ask ----------------------------------------------------------------------------


@dataclass(frozen=True, slots=True)
class PaperAccount:
    """Sheets: `handed_out` = `used` + `spoiled` + `returned` + `missing`; `printed` less those is still in store."""

    printed: int
    handed_out: int
    used: int
    spoiled: int
    returned: int
    missing: int
    """Handed out, and nobody has said what became of them."""


class Entered(NamedTuple):
    """Ballots out of the box. `valid` and `invalid` are settled: two readings agree, or a third settled them."""

    valid: int
    invalid: int
    differing: int
    """Read differently by two, and not settled."""
    unentered: int
    """Used stubs less ballots that two have read: negative when the box held more ballots than stubs were used."""


def account(round_id: int) -> PaperAccount:
    """The sums of all sheets of a round: one statement."""
    return PaperAccount(*map(int, db.session.execute(*_account(round_id)).one()))


@built_once
def _account(round_id: int) -> Select[*tuple[int, ...]]:
    return select(*sums()).where(PaperStub.round_id == round_id)


@cache
def sums() -> tuple[ColumnElement[int], ...]:
    """The columns of a `PaperAccount`, over whatever stubs are asked for."""
    out = PaperStub.issue_id.is_not(None)
    conditions = [PaperStub.ended == end for end in ("used", "spoiled", "returned")]
    return (func.count(), *(_number_of(c) for c in (out, *conditions, and_(out, PaperStub.ended == ""))))


def _number_of(condition: ColumnElement[bool]) -> ColumnElement[int]:
    return func.coalesce(func.sum(case((condition, 1), else_=0)), 0)


def entered(round_id: int, *, shown: bool = False) -> Entered:
    """How far entry is. As it is `shown`, without sittings that go on: their readers could adapt to the other's."""
    twice, valid, invalid = map(int, db.session.execute(*_entered(round_id, shown=shown)).one())
    return Entered(valid, invalid, twice - valid - invalid, account(round_id).used - twice)


@built_once
def _entered(round_id: int, *, shown: bool) -> Select[int, int, int]:
    query = _readings(round_id)
    if shown:
        query = query.join(PaperPass, PaperPass.id == PaperEntry.pass_id)
        query = query.where(PaperPass.finished_at.is_not(None))
    read = query.subquery()
    return select(func.count(), _number_of(read.c.content != ""), _number_of(read.c.reason != ""))


def contents(round_id: int) -> list[Content]:
    """What every valid paper ballot says, as settled. Only once entry is over."""
    return [record_content.read(one.content) for one in settled(round_id) if one.content]


def ready(round_: Round) -> bool:
    """Whether paper holds reconciling up no longer: none was handed in, or a person said that all is entered."""
    return finish(round_.id) is not None or not queries.turnout(round_.id).get("paper")


def finish(round_id: int) -> PaperFinish | None:
    """That entry is over, if it is."""
    return db.session.get(PaperFinish, round_id)


# -- entry ----------------------------------------------------------------------------------------------


class Reading(NamedTuple):
    """A ballot that two have read: what it says in the end; both empty while it is not settled."""

    serial: str
    content: str
    reason: str


def settled(round_id: int) -> list[Reading]:
    """Every ballot that two have read, by serial: one statement."""
    return [Reading(*row) for row in db.session.execute(_readings(round_id).order_by("serial"))]


def _readings(round_id: int) -> Select[str, str, str]:
    content, reason = func.min(PaperEntry.content), func.min(PaperEntry.reason)
    agree = and_(content == func.max(PaperEntry.content), reason == func.max(PaperEntry.reason))

    def third(column: InstrumentedAttribute[str]) -> ColumnElement[str]:
        query = select(column).where(
            PaperSettlement.round_id == round_id, PaperSettlement.serial == PaperEntry.serial
        )
        return func.coalesce(query.scalar_subquery(), "")

    return (
        select(
            PaperEntry.serial,
            case((agree, content), else_=third(PaperSettlement.content)).label("content"),
            case((agree, reason), else_=third(PaperSettlement.reason)).label("reason"),
        )
        .where(PaperEntry.round_id == round_id, PaperEntry.undone_at.is_(None))
        .group_by(PaperEntry.serial)
        .having(func.count() == 2)
    )
