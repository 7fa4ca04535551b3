"""A round's result notices. A file redacted there without a replacement is not served anywhere else."""

from __future__ import annotations

from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy import Nullable, Select, and_, select

from micro_projects.community.files.rules import WITHHELD
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.extensions.queries import unaccounted
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.log.models import ContentPart, Notice, NoticeSubject
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require
from micro_projects.voting.rounds.models import Round


class ResultNotice(NamedTuple):
    """A round's latest D3 notice, and the names of the parts redacted in it or an earlier one."""

    notice: Notice | None
    withheld: set[str]
    outages: frozenset[Outage] = frozenset()
    """The outages not yet accounted for."""


def load_result_notice(round_: Round) -> ResultNotice:
    """Return the latest D3, its redacted attachments and outages owed; empty unless it is adopted."""
    rows = db.session.execute(*_select_result_notices(round_.id)).all() if round_.state == "adopted" else []
    withheld = {name for _notice, name, _outage in rows if name}
    outages = frozenset(outage for _notice, _name, outage in rows if outage)
    return ResultNotice(rows[0][0] if rows else None, withheld, outages)


@built_once
def _select_result_notices(round_id: int) -> Select[Notice, str | None, Outage | None]:
    """Select the D3 notices, newest first, with redacted attachments and outages not yet made up for."""
    on_entry = and_(ContentPart.log_id == Notice.log_id, ContentPart.index == Notice.log_index)
    return (
        select(Notice, Nullable(ContentPart.name), Nullable(Outage))
        .select_from(Notice)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .outerjoin(
            ContentPart, and_(on_entry, ContentPart.body.is_(None), ContentPart.shown_instead.is_(None))
        )
        .outerjoin(Outage, unaccounted())
        .where(NoticeSubject.subject_id == round_id, Notice.kind == "D3")
        .order_by(NoticeSubject.notice_id.desc())
    )


def require_public(round_: Round, part: str) -> None:
    """Raise `Refused` (410) if the attachment named `part` is redacted in the round's result notice."""
    require(part not in load_result_notice(round_).withheld, WITHHELD)


def find_void_round(notice: Notice, subject_ids: Sequence[int]) -> dict[int, bool]:
    """Return the round of a result notice if it is void, which no vote takes back."""
    query = select(Round.id).where(Round.id.in_(subject_ids), Round.state == "void")
    return dict.fromkeys(db.session.scalars(query), False)
