"""A punctual posting that was registered late: a second person confirms its day, or it counts from its typing."""

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_urgent_throttled
from micro_projects.community.people.queries import holders
from micro_projects.community.people.second_person import require_independent
from micro_projects.disclosure.boards import queries, rules
from micro_projects.disclosure.boards.models import AbsenceReport
from micro_projects.disclosure.extensions import actions as extension_actions
from micro_projects.disclosure.extensions import queries as extension_queries
from micro_projects.disclosure.facts.redactable_parts import mark_person_name
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice, PostingReport
from micro_projects.disclosure.notices.actions import disclose_about_notice
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import end_of_day
from micro_projects.kernel.jobs import require_due
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

ABSENT = N_("有人反映公告栏上没有公示%(notice)s，请尽快张贴并登记。")
CONFIRMED = N_("经照片和第二人证明，公示%(notice)s已按时张贴，只是登记在后。")


def confirm_postings(by: Actor, reports: Sequence[PostingReport], now: datetime) -> None:
    """Confirm that these sheets hung from their stated day. An end that was already announced stays."""
    require(reports, rules.NOTHING_TO_PROVE)
    for report in reports:
        notice = db.session.get_one(Notice, report.notice_id)
        permit(by, "notice.confirm_posting", notice.place_id, notice.path)
        require(report.awaits_proof and report.happened_on, rules.NOTHING_TO_PROVE)
        require_independent(by, [report.by_id], now, rules.OWN_POSTING)
        require(not queries.was_reported_missing(notice.id), rules.REPORTED_MISSING, notice=notice.code)
        assert report.happened_on is not None
        report.confirmed_by = by.id
        report.confirmed_at = now
        report.proven_at = max(end_of_day(report.happened_on, ZONE), notice.posted_at)
        for deferring in queries.list_deferring(notice.id):
            deferring.defers_period = False
        disclose_about_notice(
            notice,
            "notice.posting_confirmed",
            CONFIRMED,
            now,
            board=report.board,
            confirmed_by=mark_person_name(by.name),
            happened_on=report.happened_on.isoformat(),
        )
        owner = log_queries.owner_of(notice)
        audit_trail.write_audit_entry(by, "notice.confirm_posting", owner, now, notice=notice.code)


def lapse_proof(by: Actor, report: PostingReport, now: datetime) -> None:
    """Restart the period because nobody confirmed the day in time. Silence proves nothing (invariant 11)."""
    notice = db.session.get_one(Notice, report.notice_id)
    permit(by, "notice.extend", notice.place_id, notice.path)
    assert report.proof_due_at is not None and notice.ends_at is not None
    require_due(report.defers_period and max(report.proof_due_at, notice.ends_at) <= now)
    report.defers_period = False
    since = rules.find_restart(report.at, report.proof_due_at, notice.ends_at)
    extension_actions.posted(by, notice, now, since=since)


def report_absence(by: Actor, notice: Notice, now: datetime) -> None:
    """Record that a notice whose posting is overdue is on no board. Who says so is never shown."""
    permit(by, "notice.tell_down", notice.place_id, notice.path)
    require(notice.ends_at is not None and now < notice.ends_at, rules.OVER)
    is_overdue = now >= extension_queries.get_posting_deadline(notice)
    require(is_overdue and not extension_queries.reported(notice.id), rules.NOT_OVERDUE)
    require(db.session.get(AbsenceReport, (notice.id, by.id)) is None, rules.TOLD_ALREADY)
    db.session.add(AbsenceReport(notice_id=notice.id, told_by=by.id, told_at=now))
    audit_trail.write_audit_entry(
        by, "notice.tell_down", log_queries.owner_of(notice), now, notice=notice.code
    )
    send_urgent_throttled(
        {holder.person_id for holder in holders(notice.path, now, ("worker",))},
        build_message(ABSENT, notice=notice.code),
        f"/notices/{notice.code}/report",
        now,
    )
