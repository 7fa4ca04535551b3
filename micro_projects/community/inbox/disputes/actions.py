"""Raise a dispute, answer it, and close an upheld one."""

from __future__ import annotations

import json
from collections.abc import Mapping
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.inbox import hookspecs
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.inbox.disputes import queries, rules
from micro_projects.community.inbox.disputes.kinds import UPHELD
from micro_projects.community.inbox.disputes.models import Dispute, DisputeOpinion
from micro_projects.community.inbox.disputes.queries import OwnRecord
from micro_projects.community.inbox.disputes.records import DisputedRecord
from micro_projects.community.inbox.models import Notification
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.own_records import mark_disputable
from micro_projects.community.people.roll.flat_queries import list_housemates
from micro_projects.community.people.sign_in.resident_queries import is_on_a_phone
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import require_due
from micro_projects.kernel.refusal import N_, require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import NOT_ON_ROLL, permit
from micro_projects.web.i18n.messages import build_message

_TO_EXAMINE = N_("有一项以居民或成员名义所作的记录需要您向本人核实，请在%(due)s前答复。")
_ANSWERED = N_("您反映的“%(what)s”已有答复：%(outcome)s。")
_FLAT = N_("名册中%(flat)s登记有%(count)d位成年人。")
_TO_REPAIR = N_("%(upheld)s请更正，涉及：%(who)s。")
DISPUTER = Actor(None, "居民")  # zh only
"""The audit trail names nobody, because a dispute can show who voted."""


def load_record(dispute: Dispute) -> DisputedRecord:
    return hookspecs.load_disputed_record(dispute.kind, dispute)


def raise_dispute(dispute: Dispute, now: datetime) -> None:
    """Put a new dispute to its examiners. The caller has checked that its person may raise it."""
    permit(DISPUTER, "letters.dispute", dispute.place_id, "")
    dispute.at = now
    dispute.due_at = place_queries.due_after(now, rules.ANSWER_DAYS)
    load_record(dispute).prepare()
    db.session.add(dispute)
    db.session.flush()
    _write_audit_entry(DISPUTER, "letters.dispute", dispute, now)
    load_record(dispute).announce_dispute(now)  # preparing it may have changed its kind
    message = build_message(_TO_EXAMINE, due=dispute.due_at)
    send_notification(find_examiners(dispute, now).people, message, f"/disputes/{dispute.id}", now)


def dispute_record(record: OwnRecord, now: datetime, *, is_unreached: bool = False) -> None:
    """Dispute what a notification says, once. The caller has checked that it is the reader's."""
    if record.dispute or record.kind not in rules.KINDS:
        return
    dispute = Dispute(
        kind=record.kind,
        letter_id=record.letter.id,
        person_id=record.letter.person_id,
        place_id=record.facts["place_id"],
        recorder_id=record.facts["recorder_id"] or None,
        paper_id=record.facts.get("paper_id"),
        involved=record.facts.get("involved", ""),
        is_unreached=is_unreached,
    )
    raise_dispute(dispute, now)


def dispute_flat(by: Actor, now: datetime) -> None:
    """Dispute how many adults are listed at the actor's flat, unless their last such dispute is unanswered."""
    permit(by, "people.roll_check", 0, "")
    entry = require_found(people_queries.entry_of(by.id), NOT_ON_ROLL)
    if db.session.scalar(select(Dispute.id).filter_by(person_id=by.id, kind="flat", answered_at=None)):
        return
    message = build_message(_FLAT, flat=entry.household, count=len(list_housemates(by.id)))
    send_notification([by.id], mark_disputable(message, "flat", entry.place_id), "/letters/own", now)
    dispute_record(queries.list_records(Notification.person_id == by.id)[0], now)


def ask_in_person(person_id: int, now: datetime) -> None:
    """Have the examiners ask somebody who cannot sign in about the loss of their seat, role or roll entry.

    Of the papers that have just named them, the largest is the sample, unless they are still to be asked about one,
    or their phone shows them each paper with the button that disputes it.
    """
    records = queries.list_recent_records(Notification.person_id == person_id, now)
    asked = [record for record in records if record.kind in rules.LOSSES]
    papers = [record for record in records if record.kind == "paper"]
    new = [record for record in papers if record.letter.at == now]
    is_awaited = any(record.dispute and not record.dispute.outcome for record in papers)
    if new and not is_awaited and not is_on_a_phone(person_id):
        asked.append(max(new, key=lambda record: record.facts["fen"]))
    for record in asked:
        dispute_record(record, now, is_unreached=True)


def find_examiners(dispute: Dispute, now: datetime, viewer: Actor | None = None) -> queries.Examiners:
    place = db.session.get_one(Place, dispute.place_id)
    return load_record(dispute).find_examiners(Scope({place.id: place.path}, now, viewer))


def require_examiner(by: Actor, dispute: Dispute, now: datetime) -> queries.Examiners:
    """Return who examines a dispute now. Raises `Refused` unless the actor is one of them, or has answered it."""
    permit(by, "letters.answer_dispute", dispute.place_id, db.session.get_one(Place, dispute.place_id).path)
    examiners = find_examiners(dispute, now, by)
    require(
        by.id in (*examiners.people, *dispute.examiner_ids) or dispute.find_opinion(by.id), rules.NOT_EXAMINER
    )
    return examiners


def answer_dispute(
    by: Actor,
    dispute: Dispute,
    outcome: str,
    answer: str,
    now: datetime,
    facts: Mapping[str, str] | None = None,
) -> None:
    """Record what an examiner found: at first, or about an upheld dispute. A member waits for a second who agrees."""
    roles, examiners = require_examiner(by, dispute, now)
    require(dispute.closed_at is None, rules.ANSWERED)
    require(by.id in examiners, rules.NOT_EXAMINER)
    record = load_record(dispute)
    require(
        outcome in record.list_outcomes(), rules.NOT_CORRECTED if outcome == "corrected" else rules.ANSWERED
    )
    true_facts = record.check_facts(facts or {}) if outcome == "upheld" else {}
    _write_audit_entry(by, "letters.answer_dispute", dispute, now, outcome=outcome)
    agreed_by = _find_agreeing(by, dispute, outcome, true_facts) if roles == rules.MEMBERS else None
    if roles == rules.MEMBERS and agreed_by is None:
        _keep_opinion(by, dispute, outcome, true_facts)
        return
    if outcome == "marked" and dispute.outcome:  # it may have been repaired a moment ago
        outcome = record.find_ending() or outcome
    is_first = dispute.outcome is None
    dispute.opinions.clear()
    dispute.answer, dispute.true_json = answer, json.dumps(true_facts or dispute.true_facts)
    dispute.answered_by, dispute.agreed_by, dispute.answered_at = by.id, agreed_by, now
    dispute.outcome = "stands" if outcome == "stands" else "upheld"
    if outcome != "upheld":
        dispute.ending, dispute.closed_at = outcome if outcome in rules.ENDINGS else None, now
    if is_first:
        _tell_disputer(record, now)
        record.announce_answer(by, now)
    if ending := dispute.ending or (outcome == "upheld" and record.find_ending()):
        _close(by, record, ending, now)
    elif outcome == "upheld":
        _ask_for_repair(by, record, now)


def _find_agreeing(by: Actor, dispute: Dispute, outcome: str, facts: Mapping[str, str]) -> int | None:
    """Return another member who has found the same."""
    same = (row.examiner_id for row in dispute.opinions if (row.outcome, row.facts) == (outcome, facts))
    return next((examiner_id for examiner_id in same if examiner_id != by.id), None)


def _keep_opinion(by: Actor, dispute: Dispute, outcome: str, facts: Mapping[str, str]) -> None:
    """A member's new answer replaces only their own."""
    opinion = dispute.find_opinion(by.id)
    if opinion is None:
        opinion = DisputeOpinion(examiner_id=by.id)
        dispute.opinions.append(opinion)
    opinion.outcome, opinion.facts_json = outcome, json.dumps(facts)


def close_dispute(by: Actor, dispute: Dispute, now: datetime) -> None:
    """End an upheld dispute whose record has been put right. Called by the scheduler."""
    permit(by, "letters.close_dispute", dispute.place_id, "")
    record = load_record(dispute)
    ending = record.find_ending()
    require_due(dispute.closed_at is None and ending is not None)
    assert ending is not None
    _close(by, record, ending, now)


def _close(by: Actor, record: DisputedRecord, ending: str, now: datetime) -> None:
    dispute = record.dispute
    dispute.ending, dispute.closed_at = ending, now
    _write_audit_entry(by, "letters.close_dispute", dispute, now, marked=ending == "marked")
    record.announce_ending(by, now)


def _tell_disputer(record: DisputedRecord, now: datetime) -> None:
    dispute = record.dispute
    if dispute.is_unreached or dispute.outcome is None:
        return
    what, outcome = rules.KINDS[dispute.kind], rules.OUTCOMES[dispute.outcome]
    message = build_message(_ANSWERED, what=build_message(what), outcome=build_message(outcome))
    message = mark_disputable(message, rules.ANSWER, dispute.place_id)
    send_notification([dispute.person_id], message, record.answer_url, now)


def _ask_for_repair(by: Actor, record: DisputedRecord, now: datetime) -> None:
    dispute = record.dispute
    if record.repairing_roles and (who := record.name_person()):
        path = db.session.get_one(Place, dispute.place_id).path
        repairers = {holder.person_id for holder in people_queries.holders(path, now, record.repairing_roles)}
        upheld = build_message(UPHELD, name=by.name, what=build_message(rules.KINDS[dispute.kind]))
        send_notification(
            repairers, build_message(_TO_REPAIR, upheld=upheld, who=who), "/desk", now, at_once=True
        )


def _write_audit_entry(by: Actor, act: str, dispute: Dispute, now: datetime, **details: str | bool) -> None:
    """Only a dispute that is disclosed is filed under its record."""
    is_disclosed = dispute.kind == "paper_record"
    ref = Subject("session", dispute.session_id) if is_disclosed and dispute.session_id else None
    audit_trail.write_audit_entry(by, act, ref, now, on_behalf_of=None, place=dispute.place_id, **details)
