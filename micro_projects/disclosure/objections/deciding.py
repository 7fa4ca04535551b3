"""The handler's actions on an objection (acknowledge, decide, vote) and the scheduler's (escalate, lapse)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from contextlib import contextmanager
from datetime import datetime
from itertools import groupby
from typing import Any

from sqlalchemy import update
from sqlalchemy.orm import attributes

from micro_projects.community.journal import actions as journal
from micro_projects.community.letters.actions import batch_notifications
from micro_projects.community.letters.queries import followers_of
from micro_projects.community.people import queries as people
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.places import queries as places
from micro_projects.db import bulk
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.log import notifications
from micro_projects.disclosure.log.disclosing import many
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import bearing, corrections, handling, queries, rules
from micro_projects.disclosure.objections.models import Objection, ObjectionDecision, ObjectionVote
from micro_projects.disclosure.periods import making_up
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit

DECIDED = {
    "fact": N_("异议%(code)s成立：公示写的事实有误。答复全文已公开。"),
    "substance": N_("异议%(code)s成立：实质内容有问题。答复全文已公开。"),
    "procedure": N_("异议%(code)s成立：程序不合规定。答复全文已公开。"),
    "rejected": N_("异议%(code)s不成立；提出人在%(due)s前可以申请复核，在此之前仍然暂缓。答复全文已公开。"),
}
FINAL = N_("异议%(code)s经最后一级复核不成立，就此办结。答复全文已公开。")
LAPSED = N_("异议%(code)s的提出人没有在%(due)s前申请复核，按不成立办结。")
LONGER = N_("系统曾经无法访问，对异议%(code)s的答复申请复核的期限顺延到%(due)s，在此之前仍然暂缓。")
HOLIDAYS = N_("放假安排有变，对异议%(code)s的答复申请复核的期限顺延到%(due)s，在此之前仍然暂缓。")
OVERDUE = {
    "officer": N_("异议%(code)s由街道办理，到%(due)s逾期没有办完，转给下一个部门。"),
    "district": N_("异议%(code)s由区里办理，到%(due)s逾期没有办完，改由公开抽签的小组决定。"),
    "panel": N_("异议%(code)s的抽签小组到%(due)s没有形成决定，重新抽签组成小组。"),
}
NOBODY = N_(
    "异议%(code)s到%(due)s逾期没有办完；现在没有可以办理的人，也没有可以抽签的议事会成员，由区里负责，继续暂缓。"
)
UNDRAWN = N_("异议%(code)s的抽签到%(due)s没有完成，小组没有组成，重新抽签。")
SOMEBODY = N_("异议%(code)s到%(due)s逾期没有办完；此前没有人可以办理，现在已经找到办理人。")
TAKEN_UP = N_("异议%(code)s已受理，%(due)s前答复；答复全文会公开。")
SPLIT = N_("异议%(code)s的抽签小组意见不一，没有形成决定，重新抽签组成小组。")
STOOD_ASIDE = N_("异议%(code)s原来的办理人要回避，改由他人办理，时限顺延到%(due)s。")
NOBODY_LEFT = N_("异议%(code)s原来的办理人要回避；现在没有别人可以办理，由区里负责，%(due)s再找办理人。")
LEFT = N_("异议%(code)s原来的办理人已经卸任，改由他人办理，时限顺延到%(due)s。")
NO_SUCCESSOR = N_("异议%(code)s原来的办理人已经卸任；现在没有别人可以办理，由区里负责，%(due)s再找办理人。")

Abouts = Mapping[int | None, handling.About]


def acknowledge(by: Actor, objection: Objection, now: datetime) -> None:
    """Acknowledge an objection as its handler, starting the deadline for the decision."""
    acknowledge_together(by, [objection], now)


def decide(by: Actor, objection: Objection, outcome: str, answer: str, now: datetime) -> None:
    """Uphold or reject an objection as its impartial handler, publishing the reply in full."""
    decide_together(by, [objection], outcome, answer, now)


def acknowledge_together(by: Actor, chosen: Sequence[Objection], now: datetime) -> None:
    """Acknowledge several objections, each with its own log entry and decision deadline.

    Raises `Refused` unless the actor handles them all and has no conflict of interest.
    """
    require(chosen, rules.NONE_CHOSEN)
    for _, same in groupby(chosen, lambda one: one.notice_id):
        some = list(same)
        notice = queries.notice_of(some[0])
        permit(by, "objection.acknowledge", notice.place_id, notice.path)
        about = _require_holds(by, some, notice, "acknowledge")
        due = places.due_after(now, handling.pack_of(notice).decide_days)
        _set(some, due_at=due)
        journal.move_all(some, rules.MACHINE, "acknowledge", by=by, at=now)
        with _told_together(some, about):
            for one in some:
                row = about[one.subject_id].row
                handling.disclose_step(one, notice, "objection.acknowledged", TAKEN_UP, now, row=row, due=due)
                notifications.about(
                    [one.person_id], notifications.ACKNOWLEDGED, one.code, now, due=due, private=one.shielded
                )


def decide_together(by: Actor, chosen: Sequence[Objection], outcome: str, answer: str, now: datetime) -> None:
    """Decide several objections to one notice with one reply.

    Each gets its own decision and notification, but the consequences are applied once. Raises `Refused` unless the
    actor handles them all and has no conflict of interest.
    """
    require(chosen, rules.NONE_CHOSEN)
    notice = queries.notice_of(chosen[0])
    require(all(one.notice_id == notice.id for one in chosen), rules.NONE_CHOSEN)
    permit(by, "objection.decide", notice.place_id, notice.path)
    require(all(one.office != "panel" for one in chosen), rules.PANEL_VOTES)
    about = _require_holds(by, chosen, notice, "uphold")
    _close(by, chosen, notice, about, outcome, answer, now)


def vote(by: Actor, objection: Objection, outcome: str, answer: str, now: datetime) -> None:
    """Record a panel member's vote on an objection. A majority decides it; a full split draws a new panel."""
    notice = queries.notice_of(objection)
    permit(by, "objection.vote", notice.place_id, notice.path)
    about = _require_holds(by, [objection], notice, "uphold")
    _require_sound(notice, outcome, answer)
    panel = queries.panel(objection)
    own = next(seat for seat in panel if seat.person_id == by.id)
    require(own.voted_at is None, rules.VOTED)
    own.outcome, own.answer, own.voted_at = outcome, answer, now
    db.session.flush()
    journal.write_audit_entry(by, "objection.vote", Subject("objection", objection.id), now, outcome=outcome)
    cast = [seat for seat in panel if seat.voted_at is not None]
    agreed = rules.panel_outcome([seat.outcome or "" for seat in cast], len(panel))
    if agreed:
        _close(by, [objection], notice, about, agreed, _joined(cast, agreed), now)
    elif len(cast) == len(panel):
        handling.disclose_step(objection, notice, "objection.undecided", SPLIT, now)
        handling.assign(by, objection, notice, now, after="panel")


def reveal(by: Actor, objection: Objection, now: datetime) -> tuple[str, str]:
    """Return a confidential objector's (name, phone) to the handler and record that in the audit trail."""
    notice = queries.notice_of(objection)
    permit(by, "objection.reveal", notice.place_id, notice.path)
    _require_holds(by, [objection], notice, "withdraw")
    journal.write_audit_entry(
        by, "objection.reveal", Subject("objection", objection.id), now, objection=objection.code
    )
    person = objection.person_id
    return people.secret(person, "name") or "", people.secret(person, "phone") or ""


def escalate(by: Actor, objection: Objection, now: datetime) -> None:
    """Pass an overdue objection to the next authority and publish the delay. Called by the scheduler."""
    notice = queries.notice_of(objection)
    permit(by, "objection.escalate", notice.place_id, notice.path)
    late = objection.state in ("received", "acknowledged") and objection.due_at is not None
    require(late and objection.due_at is not None and objection.due_at <= now, rules.NOT_DUE)
    office, handler, due = objection.office, objection.handler_id, objection.due_at
    held = handler is not None or office == "panel"  # otherwise no handler could be found earlier
    found = handling.find(objection, notice, now, office if held else "", {handler} if handler else set())
    msgid = OVERDUE[office]
    if not found.handler and not found.members:
        msgid = NOBODY
    elif found.handler and not held:
        msgid = SOMEBODY
    elif found.members and office == "panel" and not queries.panel(objection):
        msgid = UNDRAWN
    handling.disclose_step(objection, notice, "objection.overdue", msgid, now, due=due)
    handling.hand_to(by, objection, notice, found, now)
    journal.write_audit_entry(
        by, "objection.escalate", Subject("objection", objection.id), now, to=objection.office
    )
    if msgid == OVERDUE[office]:
        msgid, due = notifications.ESCALATED, objection.due_at
    notifications.about(
        [objection.person_id], msgid, objection.code, now, due=due, private=objection.shielded
    )


def replace_handler(by: Actor, objection: Objection, now: datetime) -> None:
    """Reassign an objection whose handler has left or has a conflict of interest. Called by the scheduler.

    It goes to a colleague, or else to the next authority, and is not recorded as overdue.
    """
    notice, handler = queries.notice_of(objection), objection.handler_id
    permit(by, "objection.escalate", notice.place_id, notice.path)
    waits = objection.state in ("received", "acknowledged") and handler is not None
    left = handling.left_behind(now, Objection.id == objection.id)
    require(waits and (left or handler in handling.barred(objection, [handler or 0])), rules.NOT_DUE)
    found = handling.find(objection, notice, now, "", set()) if objection.office == "officer" else None
    if found is None or found.handler is None:
        found = handling.find(objection, notice, now, "officer", set())
    handling.hand_to(by, objection, notice, found, now)
    journal.write_audit_entry(
        by, "objection.escalate", Subject("objection", objection.id), now, to=objection.office
    )
    to_others, to_nobody = (LEFT, NO_SUCCESSOR) if left else (STOOD_ASIDE, NOBODY_LEFT)
    msgid, due = to_others if found.handler or found.members else to_nobody, objection.due_at
    handling.disclose_step(objection, notice, "objection.undecided", msgid, now, due=due)
    notifications.about(
        [objection.person_id], msgid, objection.code, now, due=due, private=objection.shielded
    )


def lapse(by: Actor, objection: Objection, now: datetime) -> None:
    """Close a rejected objection whose appeal period has expired. Called by the scheduler.

    If days were lost to an outage or new holidays, extend the appeal period instead.
    """
    notice = queries.notice_of(objection)
    permit(by, "objection.lapse", notice.place_id, notice.path)
    due = objection.due_at
    require(due is not None and due <= now, rules.NOT_DUE)
    since = objection.state_since
    until = places.due_after(since, handling.pack_of(notice).appeal_days)
    if later := making_up.later_appeal(since, until, now):
        objection.due_at = later
        row = handling.subject_row(objection, notice)
        about = Subject(row.kind, row.id)
        journal.write_audit_entry(
            by, "objection.extend", about, now, code=objection.code, until=later.isoformat()
        )
        told, why = (
            (LONGER, notifications.LONGER) if later > until else (HOLIDAYS, notifications.LONGER_BY_HOLIDAYS)
        )
        handling.disclose_step(objection, notice, "objection.extended", told, now, row=row, due=later)
        notifications.about(
            [objection.person_id], why, objection.code, now, due=later, private=objection.shielded
        )
        return
    journal.apply_transition(objection, rules.MACHINE, "lapse", by=by, at=now)
    objection.due_at = None
    handling.disclose_step(objection, notice, "objection.settled", LAPSED, now, due=due)


def holds(by: Actor, objection: Objection, notice: Notice) -> bool:
    """Return whether the actor is the objection's handler or on its panel, and still has the required role."""
    if not by.holds(frozenset({rules.ROLES[objection.office]}), notice.path):
        return False
    if objection.office == "panel":
        return any(seat.person_id == by.person_id for seat in queries.panel(objection))
    return objection.handler_id == by.person_id


def _require_holds(by: Actor, chosen: Sequence[Objection], notice: Notice, act: str) -> Abouts:
    """Check that `by` may apply the transition `act` to each objection; return each subject's row and interested
    people, by subject id.

    Raises `Refused` if they are not the handler, the state is wrong or they have a conflict of interest.
    """
    require(all(holds(by, one, notice) for one in chosen), rules.NOT_HANDLER)
    require(all(rules.MACHINE.can(one.state, act) for one in chosen), WRONG_STATE)
    about = handling.about_each(chosen, notice)
    require(not has_part(by, chosen, about), rules.TOOK_PART)
    return about


def has_part(by: Actor, chosen: Sequence[Objection], about: Abouts) -> bool:
    """Return whether the actor has a conflict of interest in any of these objections: they filed it, their
    household has an interest in its subject, or (unless a panel decides) they acted on the subject or decided it
    before.
    """
    home = with_households([by.id])
    interested = any(by.id == one.person_id or home & about[one.subject_id].with_part for one in chosen)
    # having acted on the subject does not bar a panel member
    alone = [one for one in chosen if one.office != "panel"]
    return bool(interested or (alone and bearing.took_part(alone, [by.id])))


def _require_sound(notice: Notice, outcome: str, answer: str) -> None:
    """Raise `Refused` unless the outcome is allowed for this notice kind and the reply is not blank."""
    require(rules.may_uphold_as(notice.kind, outcome), rules.WRONG_OUTCOME)
    require(answer.strip(), rules.NO_ANSWER)


def _joined(cast: list[ObjectionVote], agreed: str) -> str:
    """Join the written replies of the objection panel members who voted for the `agreed` outcome."""
    return "\n\n".join(seat.answer or "" for seat in cast if seat.outcome == agreed)


def _close(
    by: Actor,
    chosen: Sequence[Objection],
    notice: Notice,
    about: Abouts,
    outcome: str,
    answer: str,
    now: datetime,
) -> None:
    """Record and publish the decision on objections, notify those involved and apply any consequences."""
    _require_sound(notice, outcome, answer)
    for level in sorted({one.level for one in chosen}):
        _record(by, [one for one in chosen if one.level == level], notice, outcome, answer, now)
    with _told_together(chosen, about):
        for one in chosen:
            _tell(one, notice, about[one.subject_id], now)
    notifications.pass_on(chosen, notice, now)
    if outcome != rules.REJECTED:
        _carry_out(by, chosen, notice, outcome, now)


def _record(
    by: Actor, alike: Sequence[Objection], notice: Notice, outcome: str, answer: str, now: datetime
) -> None:
    """Store the decision on objections at the same level, with the state transition and any appeal deadline."""
    level, rejected = alike[0].level, outcome == rules.REJECTED
    act = "uphold" if not rejected else "reject_finally" if level == rules.LAST_LEVEL else "reject"
    due = places.due_after(now, handling.pack_of(notice).appeal_days) if act == "reject" else None
    _set(alike, outcome=outcome, answer=answer, decided_at=now, due_at=due)
    journal.move_all(alike, rules.MACHINE, act, by=by, at=now, outcome=outcome, level=level)
    said = by.id, outcome, answer, bulk.encode_instant(now)
    rows = [(one.id, level, one.office, *said) for one in alike]
    bulk.insert_rows(ObjectionDecision, "objection_id level office by_id outcome answer at", rows)


def _tell(one: Objection, notice: Notice, about: handling.About, now: datetime) -> None:
    """Publish the reply to an objection and notify the objector and the interested people."""
    final, rejected = one.state == "settled", one.outcome == rules.REJECTED
    msgid = FINAL if final else DECIDED[one.outcome or ""]
    handling.disclose_step(
        one, notice, "objection.decided", msgid, now, answer=one.answer, row=about.row, due=one.due_at
    )
    last_word = notifications.FINAL_BY_PANEL if one.office == "panel" else notifications.FINAL
    told = last_word if final else notifications.REJECTED if rejected else notifications.UPHELD
    notifications.about([one.person_id], told, one.code, now, due=one.due_at, private=one.shielded)
    others = about.with_part - {one.person_id}
    notifications.ended(others, one.code, about.row.code, one.state, now)


def _carry_out(by: Actor, upheld: Sequence[Objection], notice: Notice, outcome: str, now: datetime) -> None:
    """Apply the consequences of upheld objections once per subject, skipping corrections already made."""
    if bearing.overtaken(notice, now):
        return
    by_kind: dict[str, list[int]] = {}
    for subject in bearing.subjects(upheld):
        by_kind.setdefault(subject.kind, []).append(subject.id)
    if outcome == "fact" and rules.WHOLE in by_kind:  # the round's correction covers all its proposals
        by_kind = {rules.WHOLE: by_kind[rules.WHOLE]}
    for kind, ids in by_kind.items():
        corrected = corrections.corrected_each(notice, ids) if outcome == "fact" else {}
        borne: dict[Notice, list[int]] = {}
        for one in ids:
            if one not in corrected or not corrections.said_before(upheld[0], notice, one, upheld):
                borne.setdefault(corrected.get(one, notice), []).append(one)
        for bears, some in borne.items():
            if disclosure_hooks.apply_upheld_objection_in_bulk.is_implemented(kind):
                disclosure_hooks.apply_upheld_objection_in_bulk(kind, some, bears, outcome, by, now)
                continue
            for one in some:
                disclosure_hooks.apply_upheld_objection(kind, one, bears, outcome, by, now)


def _set(objections: Sequence[Objection], **values: Any) -> None:
    """Set columns on several objections with one UPDATE, and on the loaded objects too."""
    those = update(Objection).where(Objection.id.in_([one.id for one in objections]))
    db.session.execute(those.values(values), execution_options={"synchronize_session": False})
    for one in objections:
        for name, value in values.items():
            attributes.set_committed_value(one, name, value)


@contextmanager
def _told_together(objections: Sequence[Objection], about: Abouts) -> Iterator[None]:
    """Batch the log entries and notifications written in the block if there are several objections."""
    if not objections[1:]:
        yield
        return
    with many(), batch_notifications(), followers_of([one.row.id for one in about.values()]):
        yield
