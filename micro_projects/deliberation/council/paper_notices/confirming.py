"""What confirming or correcting a record does about its paper notice. Callers check permissions."""

from datetime import datetime

from micro_projects.community.inbox.actions import send_notification
from micro_projects.deliberation.council.paper_notices import rules
from micro_projects.deliberation.council.paper_records import late_entry
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.paper_records.rules import TIME_TO_RECORD
from micro_projects.deliberation.council.seats.member_queries import names_in
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.queries import day_of
from micro_projects.disclosure.departures.actions import disclose_departure
from micro_projects.disclosure.departures.rules import is_short_notice
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

_SHORT_NOTICE = N_("会议%(session)s于%(at)s召开，纸面通知于%(noticed)s发出，提前不足%(days)d天。")
_TELL_ABSENT = N_(
    "会议%(session)s已于%(at)s召开，会议记录称纸面通知于%(noticed)s发出。"
    "如与事实不符，请及时反映，核查期间相关提案将暂停审定。"
)


def accept_paper_notice(chair: Actor, session: CouncilSession, record: PaperRecord, now: datetime) -> None:
    """Check a record against its paper notice, mark a short one and ask the absent members whether it is true."""
    require(record.started_at.astimezone(ZONE).date() == day_of(session), rules.OTHER_DAY)
    require_same_council(session, now)
    disclose_short_notice(chair, session, record.started_at, now)
    absent_ids = names_in(session).keys() - record.proceedings.attendance.keys()
    message = build_message(_TELL_ABSENT, **describe_days(session, record.started_at), alert=True)
    send_notification(absent_ids, message, f"/sessions/{session.code}/disputes", now)


def require_same_council(session: CouncilSession, now: datetime) -> None:
    """Hold a session that was typed late to the rule for any late record."""
    if session.convened_at > session.starts_at + TIME_TO_RECORD:
        late_entry.require_same_council(session.place_id, session.starts_at, now)


def describe_days(session: CouncilSession, started_at: datetime) -> dict[str, object]:
    """Return the message arguments that give the days of a session and of its paper notice."""
    assert session.announced_on is not None
    return {
        "session": session.code,
        "at": {"moment": started_at.isoformat()},
        "noticed": {"day": session.announced_on.isoformat()},
    }


def describe_short_notice(session: CouncilSession, started_at: datetime) -> Sentence | None:
    """Return the mark of a session whose paper notice was too short."""
    if session.announced_on is None or session.notice_days is None:
        return None
    if not is_short_notice(session.announced_on, started_at, session.notice_days, ZONE):
        return None
    return build_message(_SHORT_NOTICE, **describe_days(session, started_at), days=session.notice_days)


def disclose_short_notice(by: Actor, session: CouncilSession, started_at: datetime, now: datetime) -> None:
    if summary := describe_short_notice(session, started_at):
        facts = {"announced_on": str(session.announced_on), "started_at": started_at.isoformat()}
        disclose_departure(by, session, "short_notice", summary, now, reason="", facts=facts)
