"""Report and confirm that a printed notice is missing or damaged. Confirmed reports are published."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import send_urgent_throttled
from micro_projects.community.people.queries import holders
from micro_projects.disclosure.boards import queries, rules
from micro_projects.disclosure.boards.models import DamageReport
from micro_projects.disclosure.boards.queries import PostedCopy
from micro_projects.disclosure.extensions.queries import awaits_extension
from micro_projects.disclosure.extensions.rules import DAYS_OWED
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.writer import disclose
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import may, permit
from micro_projects.web.i18n.messages import build_message

FOUND = {
    "gone": N_("公示%(notice)s贴在%(board)s的那一张不见了，从%(since)s起算；由社区工作者重新张贴。"),
    "damaged": N_("公示%(notice)s贴在%(board)s的那一张破损、看不清，从%(since)s起算；由社区工作者重新张贴。"),
}
HINT = N_("有人反映张贴在%(board)s的公示%(notice)s缺失或字迹不清，请到现场查看。如属实，请重新张贴并登记。")


def report_damage(by: Actor, notice: Notice, hung: PostedCopy, what: str, now: datetime) -> None:
    """Report a posted notice as missing or damaged (`what`).

    A community worker's report is published at once; anyone else's notifies the workers to go and check. Raises
    `Refused` if the copy is already down, the period is over, or this person's report is still pending.
    """
    permit(by, "notice.tell_down", notice.place_id, notice.path)
    require(what in rules.WHAT and hung.found is None, rules.NOT_HANGING)
    require(not awaits_extension(notice, now), DAYS_OWED)
    require(notice.ends_at is not None and now < notice.ends_at, rules.OVER)
    pending_reports = queries.list_pending_reports(hung.report.id)
    if may(by, "notice.look_down", notice.place_id, notice.path):
        since = pending_reports[0].told_at if pending_reports else now
        own_report = DamageReport(report_id=hung.report.id, what=what, told_by=by.id, told_at=since)
        _confirm_damage(by, notice, hung, own_report, now)
        return
    require(all(report.told_by != by.id for report in pending_reports), rules.TOLD_ALREADY)
    db.session.add(DamageReport(report_id=hung.report.id, what=what, told_by=by.id, told_at=now))
    audit_trail.write_audit_entry(
        by, "notice.tell_down", log_queries.owner_of(notice), now, notice=notice.code
    )
    workers = {holder.person_id for holder in holders(notice.path, now, ("worker",))}
    send_urgent_throttled(
        workers,
        build_message(HINT, notice=notice.code, board=hung.report.board),
        f"/notices/{notice.code}",
        now,
    )


def record_inspection(by: Actor, notice: Notice, hung: PostedCopy, down: bool, now: datetime) -> None:
    """Record a worker's inspection of a posted notice that was reported missing or damaged.

    If `down`, publish it as down since the first report; otherwise dismiss the reports. Raises `Refused` if none is
    pending.
    """
    permit(by, "notice.look_down", notice.place_id, notice.path)
    pending_reports = queries.list_pending_reports(hung.report.id)
    require(pending_reports and hung.found is None, rules.NOTHING_TOLD)
    if down:
        _confirm_damage(by, notice, hung, pending_reports[0], now)
        return
    for report in pending_reports:
        report.seen_by = by.id
        report.seen_at = now
        report.found = False
    audit_trail.write_audit_entry(
        by, "notice.look_down", log_queries.owner_of(notice), now, notice=notice.code, down=False
    )


def _confirm_damage(
    by: Actor, notice: Notice, posted_copy: PostedCopy, first_report: DamageReport, now: datetime
) -> None:
    """Confirm the damage report `first_report`, close the other pending ones and publish that the copy is down."""
    for report in (*queries.list_pending_reports(posted_copy.report.id), first_report):
        report.seen_by = by.id
        report.seen_at = now
        report.found = report is first_report
    db.session.add(first_report)
    db.session.flush()
    board = posted_copy.report.board
    since = first_report.told_at
    disclose(
        "notice.down",
        build_message(FOUND[first_report.what], notice=notice.code, board=board, since=since),
        place_id=notice.place_id,
        path=notice.path,
        at=now,
        ref=log_queries.owner_of(notice),
        code=notice.code,
        facts={
            "board": board,
            "damage": first_report.what,
            "notice": notice.code,
            "since": since.isoformat(),
        },
    )
    audit_trail.write_audit_entry(
        by, "notice.look_down", log_queries.owner_of(notice), now, notice=notice.code, down=True
    )
