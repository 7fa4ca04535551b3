"""A paper record entered after the scheduler has ended its meeting as unrecorded. Callers check permissions."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta

from sqlalchemy import exists, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.deliberation.council.live.state_updates import in_session
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.rules import TIME_TO_RECORD
from micro_projects.deliberation.council.sessions import queries, rules
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession, Motion
from micro_projects.deliberation.council.sessions.state import load_session_state
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_GRACE = timedelta(days=60)
_ENTERED_LATE = N_("会议%(session)s于%(at)s召开，纸面记录逾期补录；相关公示在补录确认后发布。")
_MEET_AGAIN = N_("请重新通知开会，再行表决。")
_TOO_LATE = Refusal(
    "paper_too_late", N_("纸面记录逾期已超过60天，或本批次实施细则不允许逾期补录。"), _MEET_AGAIN
)
_HELD_TOO_LATE = Refusal("paper_held_after_lapse", N_("开会时，原会议通知已因逾期失效。"), _MEET_AGAIN, 422)
_OTHER_COUNCIL = Refusal("paper_other_council", N_("会后议事会成员已有变动，不能逾期补录。"), _MEET_AGAIN)
_REASON_NEEDED = Refusal(
    "paper_late_reason_needed", N_("已超过补录期限。"), N_("请保留真实时间，并填写“逾期补录的原因”。"), 422
)
_MONEY_TAKEN = Refusal(
    "paper_money_taken",
    N_("此后的会议已安排资金，该提案无法按原表决入选。"),
    N_("请选择“未进行表决”，将该议题留待下次会议。"),
)


def list_entry_times(session: CouncilSession, kind: str) -> Sequence[datetime]:
    """Return when the meeting's log entries of a kind were written."""
    query = select(LogEntry.issued_at).where(
        LogEntry.subject_kind == session.KIND, LogEntry.subject_id == session.id, LogEntry.kind == kind
    )
    return db.session.scalars(query).all()


def is_in_grace(session: CouncilSession, now: datetime) -> bool:
    """Return whether the date allows a late record."""
    return now <= session.starts_at + TIME_TO_RECORD + _GRACE


def has_lapsed(session: CouncilSession) -> bool:
    """Return whether the meeting stands ended for want of a record."""
    return session.state == "adjourned" and bool(list_entry_times(session, "session.unrecorded"))


@in_session
def resume(by: Actor, session: CouncilSession, now: datetime) -> None:
    """Let a lapsed meeting and its items wait for their record again."""
    require(is_in_grace(session, now), _TOO_LATE)
    session.ended_at = None
    audit_trail.apply_transition(session, rules.SESSION, "resume", by=by, at=now)
    audit_trail.transition_each(load_session_state(session).items, rules.ITEM, "resume", by=by, at=now)


def accept_delay(chair: Actor, session: CouncilSession, record: PaperRecord, now: datetime) -> None:
    """Check and disclose a late record. The replay refuses any item whose text has changed since."""
    lapsed_at = min(list_entry_times(session, "session.unrecorded"), default=None)
    if lapsed_at is None:
        return
    require(record.started_at < lapsed_at, _HELD_TOO_LATE)
    require_same_council(session.place_id, record.started_at, now)
    reason = record.proceedings.late_reason
    require(reason.strip(), _REASON_NEEDED)
    started_at = record.started_at.isoformat()
    summary = build_message(_ENTERED_LATE, session=session.code, at={"moment": started_at})
    disclose_departure(
        chair, session, "late_record", summary, now, reason=reason, facts={"started_at": started_at}
    )


def require_same_council(place_id: int, started_at: datetime, now: datetime) -> None:
    at_meeting, today = (
        {member.person_id for member in queries.members(place_id, moment.astimezone(ZONE).date())}
        for moment in (started_at, now)
    )
    require(at_meeting == today, _OTHER_COUNCIL)


def require_money_free(session: CouncilSession, item: AgendaItem, motion: Motion) -> None:
    """Refuse a carried vote that funds nothing, if a later meeting may have taken its money or its place."""
    if (item.purpose, motion.state) != ("proposal.resolve", "carried"):
        return
    funded_later = exists().where(
        SubjectRow.id == CouncilSession.id,
        SubjectRow.place_id == session.place_id,
        CouncilSession.opened_at > session.opened_at,
        AgendaItem.session_id == CouncilSession.id,
        AgendaItem.purpose == item.purpose,
        AgendaItem.state == "decided",
    )
    is_selected = db.session.get_one(Proposal, item.subject_id).state == "selected"
    require(is_selected or not db.session.scalar(select(funded_later)), _MONEY_TAKEN)
