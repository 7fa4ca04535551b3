"""Load how far each proposal on an agenda has come through the notice before its vote."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import UTC, datetime

from sqlalchemy import Select, case, exists, func, select

from micro_projects.deliberation.council.paper_records.queries import NOTICE_BEFORE
from micro_projects.deliberation.council.paper_records.timing_rules import Readiness
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.rules import gate_at
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.proposals.conditions.queries import load_conditions
from micro_projects.proposals.conditions.rules import ConditionStatus
from micro_projects.proposals.proposal.models import Proposal

_NOT_YET = datetime.max.replace(tzinfo=UTC)
_STAGES = {"proposal.advance": ("screened_in", "deliberating"), "proposal.resolve": ("advanced", "on_ballot")}
"""A proposal's state during the notice, and when the vote is due."""


def load_readiness(items: Iterable[AgendaItem], state: str = "waiting") -> dict[AgendaItem, Readiness]:
    """Return the readiness of the items in `state` whose proposals are on notice or due for their vote."""
    item_ids = [item.id for item in items if item.purpose in _STAGES and item.state == state]
    rows = db.session.execute(_select_notices(item_ids)).all() if item_ids else []
    conditions = load_conditions({row[1] for row in rows if row[0].purpose == "proposal.resolve"})
    readiness = {}
    for item, proposal, notice, released_at, is_objected, objected_until in rows:
        on_notice, due = _STAGES[item.purpose]
        is_checked = notice.letter_box_at is not None
        effective_at = released_at or gate_at(
            notice.gate_confirmed_at, notice.gate_unconfirmed_at, is_checked
        )
        if proposal.state in (on_notice, due) and notice.ends_at and effective_at:
            readiness[item] = Readiness(
                notice=notice.code,
                ends_at=min(notice.ends_at, effective_at),  # it can be extended for other proposals
                effective_at=effective_at,
                is_released=released_at is not None,
                is_box_unchecked=notice.has_box and not is_checked,
                objected_until=_NOT_YET if is_objected else objected_until,
                complete_at=_find_completion(conditions.get(proposal.id, ())),
                listed_at=proposal.state_since if proposal.state == due else None,
            )
    return readiness


def _select_notices(
    item_ids: Sequence[int],
) -> Select[AgendaItem, Proposal, Notice, datetime | None, bool, datetime]:
    """Select each item's binding notices, the newest last."""
    of_notice = Objection.notice_id == Notice.id
    last_closed = select(func.max(Objection.state_since)).where(of_notice, Objection.concerns(Proposal.id))
    return (
        select(
            AgendaItem,
            Proposal,
            Notice,
            NoticeSubject.released_at,
            exists().where(of_notice, Objection.holds(Proposal.id)),
            last_closed.scalar_subquery(),
        )
        .join_from(AgendaItem, Proposal, Proposal.id == AgendaItem.subject_id)
        .join(NoticeSubject, NoticeSubject.subject_id == Proposal.id)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(AgendaItem.id.in_(item_ids), NoticeSubject.gated)
        .where(Notice.kind == case(NOTICE_BEFORE, value=AgendaItem.purpose))
        .order_by(Notice.id)
    )


def _find_completion(statuses: Sequence[ConditionStatus]) -> datetime | None:
    if not all(status.met for status in statuses):
        return _NOT_YET
    return max((status.standing.at for status in statuses if status.standing), default=None)


def find_recordable_time(starts_at: datetime, agenda: Iterable[Readiness]) -> datetime:
    """Return from when a meeting's votes can be entered: once the unopposed notices before it are in effect."""
    effective_times = [
        readiness.effective_at
        for readiness in agenda
        if readiness.ends_at <= starts_at and not readiness.objected_until
    ]
    return max([starts_at, *effective_times])


def list_unchecked_notices(items: Iterable[AgendaItem], starts_at: datetime) -> list[str]:
    """Return the codes of the notices that ended before a meeting and whose box its chair may check."""
    codes = {
        readiness.notice
        for readiness in load_readiness(items).values()
        if readiness.ends_at <= starts_at and readiness.is_box_unchecked and not readiness.is_released
    }
    return sorted(codes)
