"""A round's result as its notices have it: what is withheld of their files is given out nowhere else."""

from __future__ import annotations

from typing import NamedTuple

from sqlalchemy import Nullable, Select, and_, select

from micro_projects.community.files.rules import WITHHELD
from micro_projects.compat.tuples import unpacks_until
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import ContentPart, Notice, NoticeSubject
from micro_projects.disclosure.periods.queries import unaccounted
from micro_projects.disclosure.periods.uptime_models import Outage
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require
from micro_projects.voting.rounds.models import Round


@unpacks_until("withheld")
class Noticed(NamedTuple):
    """The newest D3 of a round, and the names of the parts that are withheld of it or of one before it."""

    notice: Notice | None
    withheld: set[str]
    outages: frozenset[Outage] = frozenset()
    """Those that are not accounted for."""


def of(round_: Round) -> Noticed:
    """One statement; none unless the result is adopted."""
    rows = db.session.execute(*_of(round_.id)).all() if round_.state == "adopted" else []
    withheld = {name for _notice, name, _outage in rows if name}
    outages = frozenset(outage for _notice, _name, outage in rows if outage)
    return Noticed(rows[0][0] if rows else None, withheld, outages)


@built_once
def _of(round_id: int) -> Select[Notice, str | None, Outage | None]:
    of_entry = and_(ContentPart.log_id == Notice.log_id, ContentPart.index == Notice.log_index)
    return (
        select(Notice, Nullable(ContentPart.name), Nullable(Outage))
        .select_from(Notice)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .outerjoin(ContentPart, and_(of_entry, ContentPart.body.is_(None)))
        .outerjoin(Outage, unaccounted())
        .where(NoticeSubject.subject_id == round_id, Notice.kind == "D3")
        .order_by(NoticeSubject.notice_id.desc())
    )


def require_public(round_: Round, part: str) -> None:
    """Refused (410) while that part of its notice is withheld."""
    require(part not in of(round_).withheld, WITHHELD)
