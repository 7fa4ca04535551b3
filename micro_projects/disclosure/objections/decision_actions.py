"""The handler's actions on an objection (acknowledge, decide, vote) and the scheduler's (escalate, lapse)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import date, datetime
from itertools import groupby
from typing import Any

from sqlalchemy import update
from sqlalchemy.orm import attributes

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox.actions import batch_notifications
from micro_projects.community.inbox.queries import preload_followers
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.places import queries as place_queries
from micro_projects.db import bulk
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.log import notifications
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.log.writer import batch_log_writes
from micro_projects.disclosure.objections import (
    conflict_queries,
    corrections,
    handler_assignment,
    hold_messages,
    queries,
    rules,
)
from micro_projects.disclosure.objections.models import Objection, ObjectionDecision, ObjectionVote
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.real_day import check_real_day
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.formatting import ZONE

DECIDED = {
    "fact": N_("异议%(code)s成立：公示写的事实有误。答复全文已公开。"),
    "substance": N_("异议%(code)s成立：实质内容有问题。答复全文已公开。"),
    "procedure": N_("异议%(code)s成立：程序不合规定。答复全文已公开。"),
}
FINAL = N_("异议%(code)s经最后一级复核不成立，就此办结。答复全文已公开。")
LAPSED = N_("异议%(code)s到%(due)s没有申请复核的记录，按不成立办结。")
HEEDED_LAPSED = N_("异议%(code)s的意见已采纳，到%(due)s没有申请复核的记录，就此办结。")
OVERDUE = {
    "officer": N_("异议%(code)s由街道办理，到%(due)s尚无办结记录，转给下一个部门。"),
    "district": N_("异议%(code)s由区里办理，到%(due)s尚无办结记录，改由公开抽签的小组决定。"),
    "panel": N_("异议%(code)s的抽签小组到%(due)s尚无形成决定的记录，重新抽签组成小组。"),
}
UNDRAWN = N_("异议%(code)s的抽签到%(due)s没有完成，小组没有组成，重新抽签。")
SOMEBODY = N_("异议%(code)s到%(due)s尚无办结记录；此前没有人可以办理，现在已经找到办理人。")
TAKEN_UP = N_("异议%(code)s已受理，%(due)s前答复；答复全文会公开。")
DEADLOCKED = N_("异议%(code)s的抽签小组再次意见不一，不再抽签，改由没有利害关系的工作人员或代理人决定。")
SPLIT = N_("异议%(code)s的抽签小组意见不一，没有形成决定，重新抽签组成小组。")
STOOD_ASIDE = N_("异议%(code)s原来的办理人要回避，改由他人办理，时限顺延到%(due)s。")
NOBODY_LEFT = N_("异议%(code)s原来的办理人要回避；现在没有别人可以办理，由区里负责，%(due)s再找办理人。")
LEFT = N_("异议%(code)s原来的办理人已经卸任，改由他人办理，时限顺延到%(due)s。")
NO_SUCCESSOR = N_("异议%(code)s原来的办理人已经卸任；现在没有别人可以办理，由区里负责，%(due)s再找办理人。")
AWAY = N_("异议%(code)s原来的办理人不在岗，改由他人办理，时限顺延到%(due)s。")
NO_STAND_IN = N_("异议%(code)s原来的办理人不在岗；现在没有别人可以办理，等待指定代理人，时限顺延到%(due)s。")

Abouts = Mapping[int | None, handler_assignment.ObjectionSubject]


def acknowledge(by: Actor, objection: Objection, now: datetime) -> None:
    """Acknowledge an objection as its handler, starting the deadline for the decision."""
    acknowledge_together(by, [objection], now)


def decide(
    by: Actor, objection: Objection, outcome: str, answer: str, now: datetime, *, given_on: date | None = None
) -> None:
    """Uphold or reject an objection as its impartial handler, publishing the reply in full."""
    decide_together(by, [objection], outcome, answer, now, given_on=given_on)


def acknowledge_together(by: Actor, chosen: Sequence[Objection], now: datetime) -> None:
    """Acknowledge several objections. Each objection gets its own log entry and decision deadline."""
    require(chosen, rules.NONE_CHOSEN)
    for _, group in groupby(chosen, lambda objection: objection.notice_id):
        objections = list(group)
        notice = queries.notice_of(objections[0])
        permit(by, "objection.acknowledge", notice.place_id, notice.path)
        subjects = _require_impartial_handler(by, objections, notice, "acknowledge")
        due = place_queries.due_after(now, handler_assignment.ruleset_of(notice).decide_days)
        _update_objections(objections, due_at=due)
        audit_trail.transition_all(objections, rules.MACHINE, "acknowledge", by=by, at=now)
        with _batch_announcements(objections, subjects):
            for objection in objections:
                row = subjects[objection.subject_id].row
                handler_assignment.disclose_step(
                    objection, notice, "objection.acknowledged", TAKEN_UP, now, row=row, due=due
                )
                notifications.notify_about_objection(
                    [objection.person_id],
                    notifications.ACKNOWLEDGED,
                    objection.code,
                    now,
                    due=due,
                    private=objection.shielded,
                )


def decide_together(
    by: Actor,
    chosen: Sequence[Objection],
    outcome: str,
    answer: str,
    now: datetime,
    *,
    given_on: date | None = None,
) -> None:
    """Decide several objections to one notice with one reply.

    Each gets its own decision and notification, but the consequences are applied once. Raises `Refused` unless the
    actor handles them all and has no conflict of interest.
    """
    require(chosen, rules.NONE_CHOSEN)
    notice = queries.notice_of(chosen[0])
    require(all(objection.notice_id == notice.id for objection in chosen), rules.NONE_CHOSEN)
    permit(by, "objection.decide", notice.place_id, notice.path)
    require(all(objection.office != "panel" for objection in chosen), rules.PANEL_VOTES)
    subjects = _require_impartial_handler(by, chosen, notice, "uphold")
    _finalise_decision(
        by, chosen, notice, subjects, outcome, answer, now, _check_answer_day(chosen, notice, given_on, now)
    )


def _check_answer_day(
    objections: Sequence[Objection], notice: Notice, day: date | None, now: datetime
) -> date | None:
    """Return the day of an answer given before today."""
    today = now.astimezone(ZONE).date()
    if day in (None, today):
        return None
    asked_at = max(_find_first_asked(objection, notice) for objection in objections)
    return check_real_day(day, today, asked_at.astimezone(ZONE).date())


def _find_first_asked(objection: Objection, notice: Notice) -> datetime:
    """Of what was said to a worker only the time of entry is known, so it may be as old as what it disputes."""
    if objection.channel == "web":
        return queries.appeals(objection.id)[-1].at if objection.level else objection.received_at
    if objection.level:
        return queries.decisions(objection.id)[-1].at
    return objection.received_at if objection.channel == "letter" else notice.posted_at


def vote(by: Actor, objection: Objection, outcome: str, answer: str, now: datetime) -> None:
    """Record a panel member's vote on an objection. A majority decides it; a full split passes it on."""
    notice = queries.notice_of(objection)
    permit(by, "objection.vote", notice.place_id, notice.path)
    subjects = _require_impartial_handler(by, [objection], notice, "uphold")
    _require_valid_decision(notice, outcome, answer)
    panel = queries.panel(objection)
    own_seat = next(seat for seat in panel if seat.person_id == by.id)
    require(own_seat.voted_at is None, rules.VOTED)
    own_seat.outcome = outcome
    own_seat.answer = answer
    own_seat.voted_at = now
    db.session.flush()
    audit_trail.write_audit_entry(
        by, "objection.vote", Subject("objection", objection.id), now, outcome=outcome
    )
    votes = [seat for seat in panel if seat.voted_at is not None]
    agreed = rules.panel_outcome([seat.outcome or "" for seat in votes], len(panel))
    if agreed:
        _finalise_decision(
            by,
            [objection],
            notice,
            subjects,
            outcome=agreed,
            answer=_join_majority_replies(votes, agreed),
            now=now,
        )
    elif len(votes) == len(panel):
        msgid = DEADLOCKED if handler_assignment.is_deadlocked(objection) else SPLIT
        handler_assignment.disclose_step(objection, notice, "objection.undecided", msgid, now)
        handler_assignment.assign(by, objection, notice, now, after="panel")


def reveal(by: Actor, objection: Objection, now: datetime) -> tuple[str, str]:
    """Return a confidential objector's (name, phone) to the handler and record that in the audit trail."""
    notice = queries.notice_of(objection)
    permit(by, "objection.reveal", notice.place_id, notice.path)
    _require_impartial_handler(by, [objection], notice, "withdraw")
    audit_trail.write_audit_entry(
        by, "objection.reveal", Subject("objection", objection.id), now, objection=objection.code
    )
    person = objection.person_id
    return people_queries.secret(person, "name") or "", people_queries.secret(person, "phone") or ""


def escalate(by: Actor, objection: Objection, now: datetime) -> None:
    """Pass an overdue objection to the next authority and publish the delay. Called by the scheduler."""
    notice = queries.notice_of(objection)
    permit(by, "objection.escalate", notice.place_id, notice.path)
    late = objection.state in ("received", "acknowledged") and objection.due_at is not None
    require(late and objection.due_at is not None and objection.due_at <= now, rules.NOT_DUE)
    office = objection.office
    handler = objection.handler_id
    due = objection.due_at
    objection.missed_at = objection.missed_at or due
    objection.missed_level = objection.level
    was_assigned = handler is not None or office == "panel"  # otherwise no handler could be found earlier
    assignment = handler_assignment.find(
        objection, notice, now, office if was_assigned else "", {handler} if handler else set()
    )
    msgid = OVERDUE[office]
    if not assignment.handler and not assignment.members:
        msgid = hold_messages.NOBODY.choose(notice)
    elif assignment.handler and not was_assigned:
        msgid = SOMEBODY
    elif assignment.members and office == "panel" and not queries.panel(objection):
        msgid = UNDRAWN
    handler_assignment.disclose_step(objection, notice, "objection.overdue", msgid, now, due=due)
    handler_assignment.hand_to(by, objection, notice, assignment, now)
    audit_trail.write_audit_entry(
        by, "objection.escalate", Subject("objection", objection.id), now, to=objection.office
    )
    if msgid == OVERDUE[office]:
        msgid = notifications.ESCALATED
        due = objection.due_at
    notifications.notify_about_objection(
        [objection.person_id], msgid, objection.code, now, due=due, private=objection.shielded
    )


def replace_handler(by: Actor, objection: Objection, now: datetime) -> None:
    """Reassign an objection whose handler or panel has left, is away or has a conflict. Called by the scheduler.

    It goes to a colleague, or else to the next authority, and is not recorded as overdue.
    """
    notice = queries.notice_of(objection)
    handler = objection.handler_id
    permit(by, "objection.escalate", notice.place_id, notice.path)
    is_undecided = objection.state in ("received", "acknowledged")
    has_left = handler_assignment.list_with_departed_handler(now, Objection.id == objection.id)
    require(
        is_undecided and (has_left or handler in handler_assignment.barred(objection, [handler or 0])),
        rules.NOT_DUE,
    )
    assignment = (
        handler_assignment.find(objection, notice, now, "", set()) if objection.office == "officer" else None
    )
    if assignment is None or assignment.handler is None:
        assignment = handler_assignment.find(objection, notice, now, "officer" if handler else "panel", set())
    handler_assignment.hand_to(by, objection, notice, assignment, now)
    audit_trail.write_audit_entry(
        by, "objection.escalate", Subject("objection", objection.id), now, to=objection.office
    )
    to_others, to_nobody = (LEFT, NO_SUCCESSOR) if has_left else (STOOD_ASIDE, NOBODY_LEFT)
    if has_left and not leave_queries.find_available([handler], now):
        to_others = AWAY
        to_nobody = NO_STAND_IN
    msgid = to_others if assignment.handler or assignment.members else to_nobody
    due = objection.due_at
    handler_assignment.disclose_step(objection, notice, "objection.undecided", msgid, now, due=due)
    notifications.notify_about_objection(
        [objection.person_id], msgid, objection.code, now, due=due, private=objection.shielded
    )


def lapse(by: Actor, objection: Objection, now: datetime) -> None:
    """Close a rejection after its appeal period, or extend that for days lost to outages or holidays."""
    notice = queries.notice_of(objection)
    permit(by, "objection.lapse", notice.place_id, notice.path)
    due = objection.due_at
    require(due is not None and due <= now, rules.NOT_DUE)
    since = objection.state_since
    until = place_queries.due_after(since, handler_assignment.ruleset_of(notice).appeal_days)
    if extended_due := outage_deadlines.later_appeal(since, until, now):
        objection.due_at = extended_due
        row = handler_assignment.subject_row(objection, notice)
        subject = Subject(row.kind, row.id)
        audit_trail.write_audit_entry(
            by, "objection.extend", subject, now, code=objection.code, until=extended_due.isoformat()
        )
        log_msgid, notification_msgid = (
            (hold_messages.LONGER_BY_OUTAGE.choose(notice), notifications.LONGER)
            if extended_due > until
            else (hold_messages.LONGER_BY_HOLIDAYS.choose(notice), notifications.LONGER_BY_HOLIDAYS)
        )
        handler_assignment.disclose_step(
            objection, notice, "objection.extended", log_msgid, now, row=row, due=extended_due
        )
        notifications.notify_about_objection(
            [objection.person_id],
            notification_msgid,
            objection.code,
            now,
            due=extended_due,
            private=objection.shielded,
        )
        return
    audit_trail.apply_transition(objection, rules.MACHINE, "lapse", by=by, at=now)
    objection.due_at = None
    msgid = HEEDED_LAPSED if objection.outcome == rules.HEEDED else LAPSED
    handler_assignment.disclose_step(objection, notice, "objection.settled", msgid, now, due=due)


def is_handler(by: Actor, objection: Objection, notice: Notice) -> bool:
    """Return whether the actor is the objection's handler or on its panel, and still has the required role."""
    if not by.holds(frozenset({rules.ROLES[objection.office]}), notice.path):
        return False
    if objection.office == "panel":
        return any(seat.person_id == by.person_id for seat in queries.panel(objection))
    return objection.handler_id == by.person_id


def _require_impartial_handler(
    by: Actor, objections: Sequence[Objection], notice: Notice, act: str
) -> Abouts:
    """Check that `by` may apply the transition `act` to each objection; return each subject's row and interested
    people, by subject id.

    Raises `Refused` if they are not the handler, the state is wrong or they have a conflict of interest.
    """
    require(all(is_handler(by, objection, notice) for objection in objections), rules.NOT_HANDLER)
    require(all(rules.MACHINE.can(objection.state, act) for objection in objections), WRONG_STATE)
    subjects = handler_assignment.load_subjects(objections, notice)
    require(not has_conflict(by, objections, subjects), rules.TOOK_PART)
    return subjects


def has_conflict(by: Actor, chosen: Sequence[Objection], about: Abouts) -> bool:
    """Return whether the actor has a conflict of interest in any of these objections: they filed it, their
    household has an interest in its subject, or (unless a panel decides) they acted on the subject or decided it
    before.
    """
    household = with_households([by.id])
    interested = any(
        by.id == objection.person_id or household & about[objection.subject_id].with_part
        for objection in chosen
    )
    # having acted on the subject does not bar a panel member
    without_panel = [objection for objection in chosen if objection.office != "panel"]
    return bool(interested or (without_panel and conflict_queries.took_part(without_panel, [by.id])))


def _require_valid_decision(notice: Notice, outcome: str, answer: str) -> None:
    """Raise `Refused` unless the outcome is allowed for this notice kind and the reply is not blank."""
    require(rules.may_uphold_as(notice.kind, outcome), rules.WRONG_OUTCOME)
    require(answer.strip(), rules.NO_ANSWER)


def _join_majority_replies(votes: list[ObjectionVote], outcome: str) -> str:
    return "\n\n".join(dict.fromkeys(seat.answer or "" for seat in votes if seat.outcome == outcome))


def _finalise_decision(
    by: Actor,
    objections: Sequence[Objection],
    notice: Notice,
    subjects: Abouts,
    outcome: str,
    answer: str,
    now: datetime,
    given_on: date | None = None,
) -> None:
    """Record and publish the decision on objections, notify those involved and apply any consequences."""
    _require_valid_decision(notice, outcome, answer)
    for level in sorted({objection.level for objection in objections}):
        _store_decisions(
            by,
            [objection for objection in objections if objection.level == level],
            notice,
            outcome,
            answer,
            now,
            given_on,
        )
    with _batch_announcements(objections, subjects):
        for objection in objections:
            _announce_decision(objection, notice, subjects[objection.subject_id], now, given_on)
    notifications.pass_on(objections, notice, now)
    if outcome not in rules.GOES_ON:
        _apply_consequences(by, objections, notice, outcome, now)


def _store_decisions(
    by: Actor,
    objections: Sequence[Objection],
    notice: Notice,
    outcome: str,
    answer: str,
    now: datetime,
    given_on: date | None,
) -> None:
    """Store the decision on objections at the same level, with the state transition and any appeal deadline."""
    level = objections[0].level
    goes_on = outcome in rules.GOES_ON
    act = "uphold" if not goes_on else "reject_finally" if level == rules.LAST_LEVEL else "reject"
    due = (
        place_queries.due_after(now, handler_assignment.ruleset_of(notice).appeal_days)
        if act == "reject"
        else None
    )
    _update_objections(objections, outcome=outcome, answer=answer, decided_at=now, due_at=due)
    audit_trail.transition_all(objections, rules.MACHINE, act, by=by, at=now, outcome=outcome, level=level)
    decision_values = by.id, outcome, answer, bulk.encode_instant(now), given_on and given_on.isoformat()
    rows = [(objection.id, level, objection.office, *decision_values) for objection in objections]
    bulk.insert_rows(ObjectionDecision, "objection_id level office by_id outcome answer at given_on", rows)


def _announce_decision(
    objection: Objection,
    notice: Notice,
    subject: handler_assignment.ObjectionSubject,
    now: datetime,
    given_on: date | None,
) -> None:
    """Publish the reply to an objection and notify the objector and the interested people."""
    published, to_objector, to_others = _choose_messages(objection, notice)
    handler_assignment.disclose_step(
        objection,
        notice,
        "objection.decided",
        published,
        now,
        answer=objection.answer,
        given_on=given_on,
        row=subject.row,
        due=objection.due_at,
    )
    notifications.notify_about_objection(
        [objection.person_id],
        to_objector,
        objection.code,
        now,
        due=objection.due_at,
        private=objection.shielded,
    )
    others = subject.with_part - {objection.person_id}
    notifications.notify_about_objection(
        others, to_others, objection.code, now, subject=subject.row.code, due=objection.due_at
    )


def _choose_messages(objection: Objection, notice: Notice) -> tuple[str, str, str]:
    """Return how a decision is worded for the log, for the objector and for the interested people."""
    is_final = objection.state == "settled"
    if objection.outcome == rules.HEEDED:
        told = notifications.HEEDED_FINALLY if is_final else notifications.HEEDED
        return told if is_final else hold_messages.HEEDED.choose(notice), told, told
    if is_final:
        told = notifications.FINAL_BY_PANEL if objection.office == "panel" else notifications.FINAL
        return FINAL, told, notifications.ANSWERED["settled"]
    if objection.outcome == rules.REJECTED:
        return (
            hold_messages.REJECTED.choose(notice),
            notifications.REJECTED,
            hold_messages.TELL_REJECTED.choose(notice),
        )
    return DECIDED[objection.outcome or ""], notifications.UPHELD, notifications.ANSWERED["upheld"]


def _apply_consequences(
    by: Actor, upheld: Sequence[Objection], notice: Notice, outcome: str, now: datetime
) -> None:
    """Apply the consequences of upheld objections once per subject, skipping corrections already made."""
    if conflict_queries.is_moot(notice, now):
        return
    by_kind: dict[str, list[int]] = {}
    for subject in conflict_queries.subjects(upheld):
        by_kind.setdefault(subject.kind, []).append(subject.id)
    if outcome == "fact" and rules.WHOLE in by_kind:  # the round's correction covers all its proposals
        by_kind = {rules.WHOLE: by_kind[rules.WHOLE]}
    for kind, ids in by_kind.items():
        corrected = corrections.corrected_each(notice, ids) if outcome == "fact" else {}
        subjects_by_notice: dict[Notice, list[int]] = {}
        for subject_id in ids:
            if subject_id not in corrected or not corrections.was_upheld_with_same_reply(
                upheld[0], notice, subject_id, upheld
            ):
                subjects_by_notice.setdefault(corrected.get(subject_id, notice), []).append(subject_id)
        for target_notice, subject_ids in subjects_by_notice.items():
            if disclosure_hookspecs.apply_upheld_objection_in_bulk.is_implemented(kind):
                disclosure_hookspecs.apply_upheld_objection_in_bulk(
                    kind, subject_ids, target_notice, outcome, by, now
                )
                continue
            for subject_id in subject_ids:
                disclosure_hookspecs.apply_upheld_objection(kind, subject_id, target_notice, outcome, by, now)


def _update_objections(objections: Sequence[Objection], **values: Any) -> None:
    """Set columns on several objections with one UPDATE, and on the loaded objects too."""
    statement = update(Objection).where(Objection.id.in_([objection.id for objection in objections]))
    db.session.execute(statement.values(values), execution_options={"synchronize_session": False})
    for objection in objections:
        for name, value in values.items():
            attributes.set_committed_value(objection, name, value)


@contextmanager
def _batch_announcements(objections: Sequence[Objection], subjects: Abouts) -> Iterator[None]:
    """Batch the log entries and notifications written in the block if there are several objections."""
    if not objections[1:]:
        yield
        return
    with (
        batch_log_writes(),
        batch_notifications(),
        preload_followers([subject.row.id for subject in subjects.values()]),
    ):
        yield
