"""Post notices, record board postings and letter box checks, and release or enforce notice holds."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime
from hashlib import sha256
from typing import Any

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail import interested_parties
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import milestones
from micro_projects.community.inbox import queries as inbox_queries
from micro_projects.community.inbox.actions import batch_notifications, send_notification
from micro_projects.community.people.queries import holders
from micro_projects.community.places import calendar_rules
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.db import bulk
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.boards import queries as board_queries
from micro_projects.disclosure.boards import rules as board_rules
from micro_projects.disclosure.extensions import actions as extension_actions
from micro_projects.disclosure.extensions import queries as extension_queries
from micro_projects.disclosure.extensions import rules as extension_rules
from micro_projects.disclosure.log import notifications, queries, rules
from micro_projects.disclosure.log.models import LogEntry, Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.log.writer import current_log, disclose
from micro_projects.disclosure.objections.queries import objectors
from micro_projects.disclosure.objections.rules import AT_ONCE, NO_PERIOD
from micro_projects.disclosure.printouts import queries as printout_queries
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import end_of_day
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.web import slips
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message
lazy from micro_projects.disclosure.printouts.pdf_generation import is_outdated, typeset_current


def post_notice(
    by: Actor,
    kind: str,
    owner: SubjectRow,
    subjects: Sequence[Subject],
    sentence: Sentence,
    now: datetime,
    *,
    facts: Mapping[str, Any],
    supersedes: Notice | None = None,
    attachments: Mapping[str, tuple[str, bytes]] | None = None,
    reason_code: str | None = None,
    simplified: bool = False,
    with_period: bool = True,
) -> Notice:
    """Publish a notice (公示) of `kind` about `subjects`, start its period and return it.

    `owner` is the cycle (C1, D1–D3) or project (E notices) it is filed under. The code is `<owner>-<kind>`, with
    `.2`, `.3` and so on for later ones. The period comes from the cycle rules; a notice without one holds nothing
    back. A `simplified` notice has the period of the simplified procedure.
    """
    assert owner.cycle_id is not None
    ruleset = cycle_queries.by_id(owner.cycle_id).pack
    days = ruleset.for_procedure(simplified).get_notice_days(kind)
    if not with_period:
        days = None
    if simplified:
        facts = {**facts, "simplified": True}
    calendar = place_queries.calendar()
    period = calendar_rules.notice_period(now, days, calendar) if days else None
    if period and ruleset.no_objection_box:
        period = replace(period, gate_unconfirmed=period.gate_confirmed)
    number = queries.next_number(owner.code, kind)
    code = f"{owner.code}-{kind}" + (f".{number}" if number > 1 else "")
    ref = Subject(owner.kind, owner.id)
    entry = disclose(
        f"notice.{kind}",
        sentence,
        place_id=owner.place_id,
        path=owner.path,
        at=now,
        ref=ref,
        code=code,
        facts={**facts, "notice": code, "period": _build_period_facts(days, period, calendar.version)},
        attachments=attachments,
        reason_code=reason_code,
        supersedes=_get_superseded_index(supersedes),
    )
    notice = _build_notice(owner, kind, number, code, entry, calendar=calendar.version, period=period)
    notice.simplified = simplified
    if number > 1 and kind in ("D1", "D2", "D3"):
        notice.ordinal = queries.count_notices(owner.code, kind, simplified) + 1
    db.session.add(notice)
    db.session.flush()
    bulk.insert_rows(
        NoticeSubject,
        "notice_id subject_id gated",
        [(notice.id, subject.id, bool(period)) for subject in subjects],
    )
    # the old notice is in an earlier log, so nothing else marks it as replaced
    if supersedes and entry.supersedes is None:
        shut_gates([supersedes], [subject.id for subject in subjects])
    audit_trail.write_audit_entry(by, "notice.post", ref, now, notice=code, index=entry.index)
    _notify_interested(notice, subjects, now, is_correction=bool(supersedes))
    disclosure_hookspecs.notice_posted.emit(notice, subjects, now)
    return notice


def _get_superseded_index(corrected: Notice | None) -> int | None:
    """Return the log index of the corrected notice, or None if there is none or it is in an earlier log."""
    if corrected is None or corrected.log_id != current_log().id:
        return None
    return corrected.log_index


def _notify_interested(
    notice: Notice, subjects: Sequence[Subject], now: datetime, *, is_correction: bool
) -> None:
    """Tell each subject's authors, contractors and their relatives that it is on notice."""
    titles = inbox_queries.titles(subjects)
    codes = queries.codes([subject.id for subject in subjects])
    reached = {} if is_correction else milestones.find_milestones(notice.kind, subjects)
    with batch_notifications():
        for subject_id, people in interested_parties.find_by_subject(subjects).items():
            milestone = reached.get(subject_id)
            authors = people & milestone.author_ids if milestone else set()
            notifications.posted(notice, {titles[subject_id]: people - authors}, now, about=codes[subject_id])
            if milestone and milestone.msgid:
                message = milestones.describe_milestone(milestone, titles[subject_id], notice.ends_at or now)
                send_notification(authors, message, milestone.url, now)


def _build_notice(
    owner: SubjectRow,
    kind: str,
    number: int,
    code: str,
    entry: LogEntry,
    calendar: str,
    period: calendar_rules.Period | None,
) -> Notice:
    return Notice(
        code=code,
        owner_code=owner.code,
        kind=kind,
        number=number,
        place_id=owner.place_id,
        path=owner.path,
        cycle_id=owner.cycle_id,
        log_id=entry.log_id,
        log_index=entry.index,
        posted_at=entry.issued_at,
        calendar_version=calendar,
        ends_at=period.ends if period else None,
        gate_confirmed_at=period.gate_confirmed if period else None,
        gate_unconfirmed_at=period.gate_unconfirmed if period else None,
        provisional=period.provisional if period else False,
        letter_box_at=None,
    )


def _build_period_facts(
    days: int | None, period: calendar_rules.Period | None, calendar: str
) -> dict[str, canonical.Value]:
    return {
        "calendar": calendar,
        "days": days,
        "ends_at": period.ends.isoformat() if period else None,
        "gate_confirmed_at": period.gate_confirmed.isoformat() if period else None,
        "gate_unconfirmed_at": period.gate_unconfirmed.isoformat() if period else None,
        "provisional": period.provisional if period else False,
    }


def report_posted(
    by: Actor, notice: Notice, board: str, file_id: int | None, now: datetime, day: date | None = None
) -> None:
    """Record that a worker posted the printed notice on a board on `day`, and publish the hashes of the PDF and photo.

    A late or repeated posting may extend the period. One that is only registered late, with a photo, first waits for
    a second person (`boards.proof_actions`).
    """
    permit(by, "notice.report_posted", notice.place_id, notice.path)
    today = now.astimezone(ZONE).date()
    day = check_real_day(day, today, get_earliest_posting_day(notice))
    hashes = {"photo": printout_queries.photo_hash(file_id), "sheet": _hash_sheet(notice, day)}
    is_first = not extension_queries.reported(notice.id)
    down_since = board_queries.down_since(notice)
    restarts = is_first and extension_actions.compute_restart(notice, now) is not None
    report = PostingReport(
        notice_id=notice.id, by_id=by.id, at=now, board=board, file_id=file_id, happened_on=day
    )
    is_provable = _can_prove_punctual(notice, day, now)
    if is_provable and file_id:
        report.proof_due_at = place_queries.due_after(now, board_rules.PROOF_DAYS)
        report.defers_period = restarts
        _ask_for_proof(by, notice, now)
    elif is_provable:
        slips.warn(build_message(_LACKS_PHOTO, notice=notice.code))
    elif restarts and day < today:
        slips.warn(build_message(_RESTARTS, notice=notice.code))
    db.session.add(report)
    facts = {name: digest.hex() for name, digest in hashes.items() if digest}
    _disclose_and_audit(
        by, notice, "notice.posted", POSTED, now, board=board, happened_on=day.isoformat(), **facts
    )
    if restarts and not report.defers_period:
        extension_actions.posted(by, notice, now)
    elif down_since:
        extension_actions.posted_again(by, notice, down_since, now)


def get_earliest_posting_day(notice: Notice) -> date:
    """A council may have hung its own paper before it typed the event. The period still runs from publication."""
    return (notice.posted_at - board_rules.LONGEST_AHEAD).astimezone(ZONE).date()


def _can_prove_punctual(notice: Notice, day: date, now: datetime) -> bool:
    """Return whether a posting on `day` was punctual, and nothing yet shows or contradicts that."""
    deadline = extension_queries.get_posting_deadline(notice)
    return (
        notice.ends_at is not None
        and end_of_day(day, ZONE) < deadline <= (board_queries.find_first_posting_time(notice.id) or now)
        and not board_queries.was_reported_missing(notice.id)
    )


def _ask_for_proof(by: Actor, notice: Notice, now: datetime) -> None:
    """Their task is optional, since they may not have seen the sheet, and so is easily overlooked."""
    colleagues = {holder.person_id for holder in holders(notice.path, now, board_rules.CONFIRMERS)}
    message = build_message(_PROOF_WANTED, notice=notice.code)
    send_notification(colleagues - {by.id}, message, f"/notices/{notice.code}#postings", now)


def _hash_sheet(notice: Notice, day: date) -> bytes | None:
    """Return the hash of today's sheet, or None if it did not exist on `day`, so that another must have hung."""
    stored = printout_queries.hash_of(notice.id)
    issued = (notice.posted_at, notice.corrected_at, notice.void_changed_at, notice.postponed_at)
    if stored is None or day < max(filter(None, issued)).astimezone(ZONE).date():
        return None
    return sha256(typeset_current(notice, "a4")).digest() if is_outdated(notice) else stored


def confirm_letter_box(by: Actor, notice: Notice, now: datetime, day: date | None = None) -> None:
    """Record and publish that a worker checked the letter box for objections on `day`, after the period ended.

    Raises `Refused` if the period is still running or due an extension, or the box was already checked.
    """
    permit(by, "notice.confirm_letter_box", notice.place_id, notice.path)
    record_box_check(by, notice, now, day)


def record_box_check(by: Actor, notice: Notice, now: datetime, day: date | None = None) -> None:
    """Record and publish a check of the letter box. The caller must check the permission."""
    ends = require_found(notice.ends_at, NO_PERIOD)
    require(notice.has_box, rules.NO_BOX)
    require(now >= ends, rules.NOT_OVER_YET, ends=ends)
    require(notice.letter_box_at is None, rules.ALREADY_CONFIRMED)
    require(not extension_queries.gains_days(notice, now), extension_rules.DAYS_OWED)
    today = now.astimezone(ZONE).date()
    day = check_real_day(day, today, ends.astimezone(ZONE).date(), rules.BOX_TOO_EARLY)
    notice.letter_box_at = now
    notice.letter_box_done_at = end_of_day(day, ZONE) if day < today else None
    _disclose_and_audit(by, notice, "notice.letter_box", LETTER_BOX, now, happened_on=day.isoformat())


def release(by: Actor, notice: Notice, subject: Subject, now: datetime) -> None:
    """Release a subject from a notice's hold, publish that and emit `notice_released`.

    Called by the scheduler. Raises `Refused` if the notice is running, due an extension or objected to (invariant
    2).
    """
    permit(by, "notice.release", notice.place_id, notice.path)
    require_over(notice, subject, now)
    require(not extension_queries.has_uncompensated_outage(notice, now), extension_rules.NOT_ALONE)
    require(not extension_queries.runs_again(notice, now), extension_rules.NOT_HUNG)
    require(not board_queries.list_deferring(notice.id), board_rules.AWAITS_PROOF)
    is_unchecked = notice.has_box and notice.letter_box_at is None
    if is_unchecked and not queries.was_disclosed(notice, "notice.unconfirmed"):
        disclose_about_notice(
            notice, "notice.unconfirmed", UNCONFIRMED_URGENT if notice.kind in AT_ONCE else UNCONFIRMED, now
        )
    db.session.execute(
        update(NoticeSubject)
        .where(
            NoticeSubject.notice_id == notice.id,
            NoticeSubject.subject_id == subject.id,
            NoticeSubject.released_at.is_(None),
        )
        .values(released_at=now)
    )
    audit_trail.write_audit_entry(by, "notice.release", subject, now, notice=notice.code)
    was_waiting = not disclosure_hookspecs.check_waits_for_notice.is_implemented(
        subject.kind
    ) or disclosure_hookspecs.check_waits_for_notice(subject.kind, subject.id, notice)
    if notice.void_codes and notice.is_void_for(queries.codes([subject.id])[subject.id]):
        was_waiting = False
    if was_waiting and objectors(notice.id):  # an unopposed notice ends without news
        notifications.released(notice, subject, inbox_queries.titles([subject])[subject.id], now)
    _disclose_release(notice, subject, RELEASED if was_waiting else rules.ONLY_OVER, now)
    disclosure_hookspecs.notice_released.emit(subject.kind, subject.id, notice.kind, by, now)


def shut_gates(notices: Iterable[Notice], subject_ids: Sequence[int]) -> None:
    """Mark these notices as no longer applying to these subjects, so that pending holds are never released."""
    db.session.execute(
        update(NoticeSubject)
        .where(
            NoticeSubject.notice_id.in_({notice.id for notice in notices}),
            NoticeSubject.subject_id.in_(subject_ids),
            NoticeSubject.released_at.is_(None),
        )
        .values(gated=False)
    )


def _disclose_release(notice: Notice, subject: Subject, msgid: str, now: datetime) -> None:
    gate = rules.gate_at(
        notice.gate_confirmed_at, notice.gate_unconfirmed_at, notice.letter_box_at is not None
    )
    assert gate is not None
    code = queries.codes([subject.id])[subject.id]
    disclose(
        "notice.released",
        Sentence(msgid, {"notice": notice.code, "subject": code}),
        place_id=notice.place_id,
        path=notice.path,
        at=now,
        ref=subject,
        code=code,
        facts={
            "gate_at": gate.isoformat(),
            "letter_box": notice.letter_box_at is not None,
            "notice": notice.code,
            "released_at": now.isoformat(),
            "subject": f"{subject.kind}:{code}",
        },
    )


def require_over(notice: Notice, subject: Subject, now: datetime) -> None:
    """Raise `Refused` unless the notice's release time has come and no open or upheld objection holds `subject`."""
    gate = rules.gate_at(
        notice.gate_confirmed_at, notice.gate_unconfirmed_at, notice.letter_box_at is not None
    )
    if gate is None or now < gate:
        raise _explain_wait(notice, now)
    open_count = queries.open_objections(subject.id, notice.kind)
    require(open_count == 0, rules.HELD, open=open_count)
    require(not queries.upheld(notice.id, subject.id), rules.UPHELD)


def require_gate(subject: Subject, kind: str, now: datetime) -> Notice:
    """Return the subject's newest notice of `kind`, as the precondition of the step that waits for it.

    Raises `Refused` unless the notice has ended, was released by the scheduler and has no open objection (invariant
    2).
    """
    row = queries.newest(subject.id, kind)
    require(row is not None, rules.NO_NOTICE)
    assert row is not None
    notice, hold = row
    if kind == "C1" and notice.ends_at is None:  # it repeats rules that are already in effect
        return notice
    require_over(notice, subject, now)
    require(hold.gated, rules.UPHELD)
    if hold.released_at is None:
        raise _explain_wait(notice, now)
    return notice


def _explain_wait(notice: Notice, now: datetime) -> Refused:
    """Build the error for a notice that is not released yet, naming what it waits for."""
    checked = notice.letter_box_at is not None
    gate = rules.gate_at(notice.gate_confirmed_at, notice.gate_unconfirmed_at, checked)
    if gate is None or notice.ends_at is None or now < notice.ends_at:
        return Refused(rules.NOTICE_RUNNING, ends=notice.ends_at)
    if extension_queries.gains_days(notice, now) or extension_queries.runs_again(notice, now):
        return Refused(rules.AWAITS_EXTENSION)
    if board_queries.list_deferring(notice.id):
        return Refused(board_rules.AWAITS_PROOF)
    if gate <= now:
        return Refused(rules.RELEASE_DUE)
    if checked or not notice.has_box:
        return Refused(rules.AWAITS_RELEASE, gate=gate)
    return Refused(rules.AWAITS_LETTER_BOX, earliest=notice.gate_confirmed_at, gate=gate)


def disclose_about_notice(notice: Notice, kind: str, msgid: str, now: datetime, **facts: Any) -> None:
    disclose(
        kind,
        Sentence(msgid, {"notice": notice.code, **facts}),
        place_id=notice.place_id,
        path=notice.path,
        at=now,
        ref=queries.owner_of(notice),
        code=notice.code,
        facts={"notice": notice.code, **facts},
    )


def _disclose_and_audit(
    by: Actor, notice: Notice, kind: str, msgid: str, now: datetime, **facts: Any
) -> None:
    disclose_about_notice(notice, kind, msgid, now, **facts)
    audit_trail.write_audit_entry(by, kind, queries.owner_of(notice), now, notice=notice.code)


POSTED = N_("公示%(notice)s已张贴在%(board)s。")
_LACKS_PHOTO = N_(
    "公示%(notice)s还缺张贴照片。不附照片，将记为张贴登记过晚，公示期可能重新计算。"
    "请返回补上照片（现在拍摄也可以），经另一位工作人员确认，即算按时张贴。"
)
_PROOF_WANTED = N_("如您见过公示%(notice)s按时张贴，请对照照片确认。")
_RESTARTS = N_(
    "公示%(notice)s的公示期将从今天重新计算。"
    "只有按时张贴、附有照片、无人反映缺失，并经另一位工作人员证明的，才不重新计算。"
)
UNCONFIRMED = N_(
    "公示%(notice)s期满后三个工作日内没有核对意见箱的记录，按规则进入下一步；之后找到的按期来信仍然作数。"
)
UNCONFIRMED_URGENT = N_(
    "公示%(notice)s期满后三个工作日内没有核对意见箱的记录，按规则进入下一步；之后找到的来信按信访来信答复。"
)
RELEASED = N_("公示%(notice)s期满，没有未决的异议：%(subject)s可以进入下一步。")
LETTER_BOX = N_("公示%(notice)s期满，意见箱已核对。")
