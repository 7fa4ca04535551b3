"""Dispute what was recorded in one's name, answer the dispute, and close an upheld one."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import hookspecs
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.inbox.disputes import queries, rules
from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.inbox.disputes.queries import OwnRecord
from micro_projects.community.inbox.disputes.repairs import (
    describe_person,
    has_changed,
    is_settled,
    list_unrepaired,
)
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.community.people.roll.flat_queries import list_housemates
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import require_due
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.web.access import NOT_ON_ROLL, permit
from micro_projects.web.i18n.messages import build_message

_TO_EXAMINE = N_("有一项以居民或成员名义所作的记录需要您向本人核实，请在%(due)s前答复。")
_ANSWERED = N_("您反映的“%(what)s”已有答复：%(outcome)s。")
_FLAT = N_("名册中%(flat)s登记有%(count)d位成年人。")
_UPHELD = N_("%(name)s已查实一项记录有误：%(what)s。")
_TO_REPAIR = N_("%(upheld)s请更正，涉及：%(who)s。")
_BY_MEMBERS = N_("一项记录（%(what)s）没有可不回避的核查人，经两位议事会成员核实：%(outcome)s。")
_MARKED = N_("一项记录（%(what)s）经核实有误，且无法更正，特此标注。")
DISPUTER = Actor(None, "居民")  # zh only
"""The audit trail names nobody, because a dispute can show who voted."""


def dispute_record(by: Actor, record: OwnRecord, now: datetime, *, is_unreached: bool = False) -> None:
    """Put a record to its examiners, once. The caller has checked that it is the reader's."""
    permit(by, "letters.dispute", 0, "")
    if record.dispute or record.kind not in rules.KINDS:
        return
    dispute = OwnDispute(
        letter_id=record.letter.id,
        person_id=record.letter.person_id,
        place_id=record.facts["place_id"],
        recorder_id=record.facts["recorder_id"] or None,
        kind=record.kind,
        paper_id=record.facts.get("paper_id"),
        involved=record.facts.get("involved", ""),
        is_unreached=is_unreached,
        at=now,
        due_at=place_queries.due_after(now, rules.ANSWER_DAYS),
    )
    db.session.add(dispute)
    db.session.flush()
    audit_trail.write_audit_entry(by, "letters.dispute", None, now, place=dispute.place_id)
    message = build_message(_TO_EXAMINE, due=dispute.due_at)
    send_notification(_find_examiners(dispute, now).people, message, f"/disputes/{dispute.id}", now)


def dispute_flat(by: Actor, now: datetime) -> None:
    """Dispute how many adults are listed at the actor's flat, unless their last such dispute is still open."""
    permit(by, "people.roll_check", 0, "")
    entry = require_found(people_queries.entry_of(by.id), NOT_ON_ROLL)
    if db.session.scalar(select(OwnDispute.id).filter_by(person_id=by.id, kind="flat", answered_at=None)):
        return
    message = build_message(_FLAT, flat=entry.household, count=len(list_housemates(by.id)))
    send_notification([by.id], mark_disputable(message, "flat", entry.place_id), "/letters/own", now)
    dispute_record(DISPUTER, queries.list_records(Notification.person_id == by.id)[0], now)


def ask_in_person(person_id: int, now: datetime) -> None:
    """Have the examiners ask somebody who cannot sign in about the loss of their seat, role or roll entry.

    Of the papers that have just named them, the largest is the sample, unless they are still to be asked about one.
    """
    records = queries.list_recent_records(Notification.person_id == person_id, now)
    asked = [record for record in records if record.kind in rules.ENDINGS]
    papers = [record for record in records if record.kind == "paper"]
    new = [record for record in papers if record.letter.at == now]
    if new and not any(record.dispute and not record.dispute.outcome for record in papers):
        asked.append(max(new, key=lambda record: record.facts["fen"]))
    for record in asked:
        dispute_record(DISPUTER, record, now, is_unreached=True)


def require_examiner(by: Actor, dispute: OwnDispute, now: datetime) -> None:
    """Raise `Refused` unless the actor examines this dispute, or answered it."""
    permit(by, "letters.answer_dispute", dispute.place_id, db.session.get_one(Place, dispute.place_id).path)
    has_answered = by.id in (dispute.answered_by, dispute.proposed_by)
    require(has_answered or by.id in _find_examiners(dispute, now, by).people, rules.NOT_EXAMINER)


def answer_dispute(by: Actor, dispute: OwnDispute, outcome: str, answer: str, now: datetime) -> None:
    """Record what the examiner found, and tell the person. A member's answer waits for a second who agrees."""
    require_examiner(by, dispute, now)
    require(dispute.answered_at is None, rules.ANSWERED)
    roles, examiners = _find_examiners(dispute, now, by)
    require(by.id in examiners, rules.NOT_EXAMINER)
    audit_trail.write_audit_entry(
        by, "letters.answer_dispute", None, now, place=dispute.place_id, outcome=outcome
    )
    dispute.answer = answer
    if not dispute.agree(roles, by.id, outcome):
        return
    dispute.outcome = outcome
    dispute.answered_by = by.id
    dispute.answered_at = now
    what = build_message(rules.KINDS[dispute.kind])
    message = build_message(_ANSWERED, what=what, outcome=build_message(rules.OUTCOMES[outcome]))
    if not dispute.is_unreached:
        message = mark_disputable(message, rules.ANSWER, dispute.place_id)
        send_notification([dispute.person_id], message, "/letters/own", now)
    record = queries.list_records(OwnDispute.id == dispute.id)[0]
    if dispute.paper_id:
        hookspecs.paper_examined.emit(dispute, by, now)
    elif dispute.proposed_by:
        entry = build_message(_BY_MEMBERS, what=what, outcome=build_message(rules.OUTCOMES[outcome]))
        hookspecs.disclose_examination(
            entry, dispute.place_id, record.code, [dispute.proposed_by, by.id], now
        )
    if outcome == "upheld":
        _pass_on_upheld(by, record, dispute, now)
        _close_if_settled(by, record, dispute, now)


def mark_record(by: Actor, dispute: OwnDispute, now: datetime) -> None:
    """End an upheld dispute by publishing that its record cannot be corrected."""
    require_examiner(by, dispute, now)
    record = require_found(next(iter(list_unrepaired(OwnDispute.id == dispute.id)), None), rules.ANSWERED)
    _close(by, record, dispute, now, marked_by=None if has_changed(record) else by.id)


def close_dispute(by: Actor, record: OwnRecord, now: datetime) -> None:
    """End an upheld dispute if its record has been put right. Called by the scheduler."""
    assert record.dispute is not None
    permit(by, "letters.close_dispute", record.dispute.place_id, "")
    require_due(is_settled(record))
    _close_if_settled(by, record, record.dispute, now)


def _close_if_settled(by: Actor, record: OwnRecord, dispute: OwnDispute, now: datetime) -> None:
    if is_settled(record):
        _close(by, record, dispute, now, marked_by=dispute.answered_by if record.kind == "ballot" else None)


def _close(
    by: Actor, record: OwnRecord, dispute: OwnDispute, now: datetime, *, marked_by: int | None
) -> None:
    dispute.closed_at = now
    dispute.is_marked = marked_by is not None
    audit_trail.write_audit_entry(
        by, "letters.close_dispute", None, now, place=dispute.place_id, marked=dispute.is_marked
    )
    if marked_by:
        message = build_message(_MARKED, what=build_message(rules.KINDS[dispute.kind]))
        hookspecs.disclose_examination(message, dispute.place_id, record.code, [marked_by], now)


def _pass_on_upheld(by: Actor, record: OwnRecord, dispute: OwnDispute, now: datetime) -> None:
    """Tell the members and the auditor, without naming the person, and start the repair."""
    place = db.session.get_one(Place, dispute.place_id)
    holders = people_queries.holders(place.path, now)
    message = build_message(_UPHELD, name=by.name, what=build_message(rules.KINDS[dispute.kind]))
    overseers = {holder.person_id for holder in holders if holder.role in ("council_member", "auditor")}
    url = record.letter.url if record.letter.topic else "/"
    send_notification(overseers - {by.id}, message, url, now, at_once=True)
    if dispute.kind == "seat" and "holding_id" in record.facts:
        hookspecs.reinstate_seat(by, record.facts["holding_id"], record.facts["term_until"], now)
    if dispute.kind in rules.REPAIRS and (who := describe_person(dispute)):
        repairers = {holder.person_id for holder in holders if holder.role in rules.REPAIRS[dispute.kind][0]}
        send_notification(
            repairers, build_message(_TO_REPAIR, upheld=message, who=who), "/desk", now, at_once=True
        )


def _find_examiners(dispute: OwnDispute, now: datetime, viewer: Actor | None = None) -> queries.Examiners:
    place = db.session.get_one(Place, dispute.place_id)
    return queries.find_examiners(Scope({place.id: place.path}, now, viewer), dispute)
