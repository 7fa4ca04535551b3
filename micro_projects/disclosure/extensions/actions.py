"""Extend a notice's period for an outage, new holidays or late posting. Periods are never shortened."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.boards import rules as board_rules
from micro_projects.disclosure.extensions import queries, rules
from micro_projects.disclosure.extensions.models import NoticeExtension
from micro_projects.disclosure.extensions.rules import ExtendedPeriod
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.log import notifications
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.writer import disclose
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message

WHY = {
    "corrected": N_("公示%(notice)s的内容有实质更正，截止时间由%(before)s顺延到%(ends)s。"),
    "outage": N_("公示%(notice)s期间系统曾无法访问，截止时间由%(before)s顺延到%(ends)s。"),
    "unposted": N_(
        "公示%(notice)s到期时没有登记在张贴，截止时间由%(before)s顺延到%(ends)s，由社区工作者补办张贴。"
    ),
    "posted_late": N_(
        "公示%(notice)s的张贴登记晚于规定时间，截止时间由%(before)s顺延到%(ends)s，从张贴之日起公示期仍然足额。"
    ),
    "taken_down": N_(
        "公示%(notice)s有整整一个工作日以上没有贴着，截止时间由%(before)s顺延到%(ends)s，从重新张贴之日起公示期仍然足额。"
    ),
    "calendar": N_("公示%(notice)s期间有工作日改为放假，截止时间由%(before)s顺延到%(ends)s。"),
}


def after_outage(by: Actor, notice: Notice, outage: Outage, now: datetime) -> None:
    """Extend a notice by each working day that an outage touched. Raises `Refused` if the outage is too short."""
    permit(by, "notice.extend", notice.place_id, notice.path)
    calendar = place_queries.edition(notice.calendar_version)
    assert notice.ends_at is not None
    assert outage.ends_at is not None
    bounds = (outage.starts_at, outage.ends_at, notice.posted_at, notice.ends_at)
    require(rules.outage_qualifies(*bounds), rules.NOT_LONGER)
    _extend_period(by, notice, "outage", rules.after_outage(*bounds, calendar), now, outage)


def after_holidays(by: Actor, notice: Notice, now: datetime) -> None:
    """Extend a notice for working days that a new calendar version made holidays, and switch it to that version."""
    permit(by, "notice.extend", notice.place_id, notice.path)
    assert notice.ends_at is not None
    calendar = place_queries.calendar()
    period_args = (notice.posted_at, notice.ends_at, place_queries.edition(notice.calendar_version), calendar)
    require(rules.days_off(*period_args), rules.NOT_LONGER)
    notice.calendar_version = calendar.version
    _extend_period(by, notice, "calendar", rules.after_holidays(*period_args, now), now)


def never_posted(by: Actor, notice: Notice, now: datetime) -> None:
    """Rerun the period of a notice that ended after at least a full working day on no board.

    This happens only once, so that the wait is bounded (invariant 14).
    """
    permit(by, "notice.extend", notice.place_id, notice.path)
    assert notice.ends_at is not None
    require(notice.id in {unposted.id for unposted in queries.never_posted(now)}, rules.NOT_LONGER)
    calendar, days = _get_calendar_and_days(notice)
    _extend_period(by, notice, "unposted", rules.by_days(notice.ends_at, days, calendar), now)


def posted(by: Actor, notice: Notice, now: datetime, *, since: datetime | None = None) -> None:
    """Handle a notice's first posting, which counts from `since` or now: if that is late, restart the period."""
    if new_period := compute_restart(notice, since or now):
        _extend_period(by, notice, "posted_late", new_period, now, since=since)


def compute_restart(notice: Notice, on_board_at: datetime) -> ExtendedPeriod | None:
    """Return the longer period that a first posting at this time calls for, if any."""
    calendar, days = _get_calendar_and_days(notice)
    if (
        notice.ends_at is None
        or on_board_at < rules.posting_deadline(notice.posted_at, calendar)
        or all(subject.released_at for subject in log_queries.subjects(notice.id))
    ):
        return None
    new_period = rules.from_posting(on_board_at, days, calendar)
    return new_period if new_period.ends > notice.ends_at else None


def posted_again(by: Actor, notice: Notice, since: datetime, now: datetime) -> None:
    """Restart after a full working day off the boards, only once, so tearing it down cannot stall."""
    calendar, days = _get_calendar_and_days(notice)
    if notice.ends_at is None or all(subject.released_at for subject in log_queries.subjects(notice.id)):
        return
    was_down_full_day = board_rules.whole_day(since, min(now, notice.ends_at), calendar)
    new_period = rules.from_posting(now, days, calendar)
    if (
        was_down_full_day
        and new_period.ends > notice.ends_at
        and not queries.lengthened(notice.id, "taken_down")
    ):
        _extend_period(by, notice, "taken_down", new_period, now)


def is_running(notice: Notice, now: datetime) -> bool:
    """Return whether a notice is in its period, or still holds something back."""
    if notice.ends_at is None:
        return False
    pending = (
        select(Notice.id).join(NoticeSubject).where(Notice.id == notice.id, log_queries.is_release_pending())
    )
    return now < notice.ends_at or db.session.scalar(pending.limit(1)) is not None


def restart_after_correction(by: Actor, notice: Notice, now: datetime) -> None:
    """Give a running notice a full period from now, after a correction that could change who objects."""
    calendar, days = _get_calendar_and_days(notice)
    new_period = rules.from_posting(now, days, calendar)
    if notice.ends_at is not None and new_period.ends > notice.ends_at:
        _extend_period(by, notice, "corrected", new_period, now)


def _get_calendar_and_days(notice: Notice) -> tuple[Calendar, int]:
    days = (
        cycle_queries.by_id(notice.cycle_id)
        .pack.for_procedure(notice.simplified)
        .get_notice_days(notice.kind)
        or 1
    )
    return place_queries.edition(notice.calendar_version), days


def _extend_period(
    by: Actor,
    notice: Notice,
    reason: str,
    new_period: ExtendedPeriod,
    now: datetime,
    outage: Outage | None = None,
    *,
    since: datetime | None = None,
) -> None:
    """Extend the notice to a longer period, then publish that and notify."""
    old_end = notice.ends_at
    assert old_end is not None
    require(new_period.ends > old_end, rules.NOT_LONGER)
    db.session.add(
        NoticeExtension(
            notice_id=notice.id,
            reason=reason,
            outage_id=outage.id if outage else None,
            ended_at=old_end,
            ends_at=new_period.ends,
            at=now,
        )
    )
    db.session.flush()
    latest_gate = new_period.gate_unconfirmed if notice.has_box else new_period.gate_confirmed
    notice.ends_at = new_period.ends
    notice.gate_confirmed_at = rules.no_sooner(new_period.gate_confirmed, notice.gate_confirmed_at)
    notice.gate_unconfirmed_at = rules.no_sooner(latest_gate, notice.gate_unconfirmed_at)
    notice.provisional = notice.provisional or new_period.provisional
    notice.letter_box_at = notice.letter_box_done_at = None  # check the box again after the new last day
    db.session.flush()
    ref = log_queries.owner_of(notice)
    disclose(
        "notice.extended",
        build_message(WHY[reason], notice=notice.code, before=old_end, ends=new_period.ends),
        place_id=notice.place_id,
        path=notice.path,
        at=now,
        ref=ref,
        code=notice.code,
        reason_code=reason,
        facts={
            "calendar": notice.calendar_version,
            "ended_at": old_end.isoformat(),
            "ends_at": new_period.ends.isoformat(),
            "extended_for": reason,
            "notice": notice.code,
            "outage": _build_outage_facts(outage),
            **({"since": since.isoformat()} if since else {}),
        },
    )
    audit_trail.write_audit_entry(by, "notice.extend", ref, now, notice=notice.code, reason=reason)
    notifications.extended(notice, reason, now)


def _build_outage_facts(outage: Outage | None) -> dict[str, str | None] | None:
    if outage is None or outage.ends_at is None:
        return None
    return {"ends_at": outage.ends_at.isoformat(), "starts_at": outage.starts_at.isoformat()}
