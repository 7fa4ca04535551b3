"""Load how far each proposal on an agenda has come through the notice before its vote."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import UTC, date, datetime

from sqlalchemy import Select, case, exists, func, literal, select, union_all

from micro_projects.deliberation.council.paper_records.queries import NOTICE_BEFORE
from micro_projects.deliberation.council.paper_records.timing_rules import Readiness
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.deliberation.discussion.opinions.models import Opinion
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.rules import gate_at
from micro_projects.disclosure.objections.models import Objection
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.proposals.conditions.models import RiskAssessment, WrittenPromise
from micro_projects.proposals.conditions.queries import load_conditions
from micro_projects.proposals.conditions.rules import ConditionStatus
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import ZONE

_NOT_YET = datetime.max.replace(tzinfo=UTC)
_STAGES = {"proposal.advance": ("screened_in", "deliberating"), "proposal.resolve": ("advanced", "on_ballot")}
"""A proposal's state during the notice, and when the vote is due."""


def load_readiness(items: Iterable[AgendaItem], state: str = "waiting") -> dict[AgendaItem, Readiness]:
    """Return the readiness of the items in `state` whose proposals are on notice or due for their vote."""
    item_ids = [item.id for item in items if item.purpose in _STAGES and item.state == state]
    rows = db.session.execute(_select_notices(item_ids)).all() if item_ids else []
    conditions = load_conditions({row[1] for row in rows if row[0].purpose == "proposal.resolve"})
    real_days = _load_real_days([row[1].id for row in rows if row.announced_on and row[1].id in conditions])
    readiness = {}
    for item, proposal, notice, released_at, is_objected, objected_until, _announced_on in rows:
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
                complete_at=_find_completion(conditions.get(proposal.id, ()), real_days[proposal.id]),
                listed_at=proposal.state_since if proposal.state == due else None,
            )
    return readiness


def _select_notices(
    item_ids: Sequence[int],
) -> Select[AgendaItem, Proposal, Notice, datetime | None, bool, datetime, date | None]:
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
            CouncilSession.announced_on,
        )
        .join_from(AgendaItem, Proposal, Proposal.id == AgendaItem.subject_id)
        .join(CouncilSession, CouncilSession.id == AgendaItem.session_id)
        .join(NoticeSubject, NoticeSubject.subject_id == Proposal.id)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(AgendaItem.id.in_(item_ids), NoticeSubject.gated)
        .where(Notice.kind == case(NOTICE_BEFORE, value=AgendaItem.purpose))
        .order_by(Notice.id)
    )


def _load_real_days(proposal_ids: Sequence[int]) -> dict[int, dict[tuple[str, datetime], datetime]]:
    """Return the start of each condition's own day, by proposal id and by the condition's kind and time of typing.

    A meeting that was announced on paper had these papers before it, although they were typed as late as it was.
    """
    query = union_all(
        *(
            select(table.proposal_id, kind, table.at, day).where(
                table.proposal_id.in_(proposal_ids), day.is_not(None)
            )
            for table, kind, day in (
                (WrittenPromise, WrittenPromise.kind, WrittenPromise.signed_on),
                (RiskAssessment, literal("risk"), RiskAssessment.assessed_on),
                (Opinion, Opinion.kind, Opinion.happened_on),
            )
        )
    )
    real_days: dict[int, dict[tuple[str, datetime], datetime]] = defaultdict(dict)
    for proposal_id, kind, typed_at, day in db.session.execute(query) if proposal_ids else ():
        assert day is not None
        real_days[proposal_id][kind, typed_at] = midnight(day, ZONE)
    return real_days


def _find_completion(
    statuses: Sequence[ConditionStatus], real_days: Mapping[tuple[str, datetime], datetime]
) -> datetime | None:
    if not all(status.met for status in statuses):
        return _NOT_YET
    records = (status.standing for status in statuses if status.standing)
    return max((real_days.get((record.kind, record.at), record.at) for record in records), default=None)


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
