"""Request, confirm and decline corrections."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import Any

from sqlalchemy import func, select

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.inbox import actions as inbox
from micro_projects.community.people import queries as people_queries
from micro_projects.community.people import second_person
from micro_projects.community.people.household_queries import with_households
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.corrections import clerical_rules, queries, rules
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.rebuilding import (
    Rebuilding,
    find_differences,
    list_offered_records,
)
from micro_projects.disclosure.corrections.records import Assessment, Correctable, Difference, Edit, Field
from micro_projects.disclosure.corrections.rows import RowRecord
from micro_projects.disclosure.corrections.values import decode_value, describe_change, encode_value
from micro_projects.disclosure.facts.redactable_parts import mark_person_name, mark_user_text
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.log.writer import current_log, disclose
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refused, require, require_found
from micro_projects.kernel.subject import Subject
from micro_projects.web import context, slips
from micro_projects.web.access import NOT_ALLOWED, permit
from micro_projects.web.i18n.messages import build_message

CORRECTED = N_("更正：%(code)s的%(record)s有误，现予更正，原来的和更正后的内容附后。%(effects)s")
PLEASE_CONFIRM = N_("%(code)s的%(record)s有一项更正，请核对后确认。")
CONFIRMED = N_("您对%(code)s提出的更正已经确认并公开。")
DECLINED = N_("您对%(code)s提出的更正被退回，原记录保持不变。%(note)s")


def request_correction(
    by: Actor,
    record: Correctable,
    values: Mapping[str, Any],
    reason: str,
    now: datetime,
    *,
    is_material: bool = False,
) -> Correction | None:
    """Correct a record at once if the change is clerical, or else ask a second person; `is_material` always asks.

    An author's edit of something unpublished is simply made, and returns None.
    """
    permit(by, "correction.request", record.subject.place_id, record.subject.path)
    require(by.holds(record.roles, record.subject.path), NOT_ALLOWED)
    fields = _load_fields(record)
    require(all(name in fields and not fields[name].derived for name in values), rules.NO_RECORD)
    changed = {name: value for name, value in values.items() if value != fields[name].value}
    require(changed, rules.UNCHANGED)
    require(not queries.is_pending(record), rules.PENDING)
    edit = Edit(changed, reason.strip(), by, not is_material and _is_clerical(record, fields, changed))
    assessment = record.assess(edit, now)
    if record.is_own_draft(by):
        slips.warn(*assessment.effects)
        record.apply(by, replace(edit, values={**changed, **assessment.derived}), now)
        audit_trail.write_audit_entry(
            by, "correction.edit", _get_ref(record.subject), now, record=record.kind
        )
        return None
    require(edit.reason or not record.needs_reason, rules.REASON_NEEDED)
    correction = _store_correction(record, edit, assessment, now)
    _write_audit_entry(by, "correction.request", correction, now)
    if edit.is_clerical:
        _apply_correction(by, correction, record, edit, assessment, now)
        return correction
    slips.warn(*assessment.effects)
    _ask_to_confirm(correction, record, now)
    return correction


def _ask_to_confirm(correction: Correction, record: Correctable, now: datetime) -> None:
    holders = people_queries.holders(record.subject.path, now, sorted(correction.confirming_roles))
    inbox.send_notification(
        {holder.person_id for holder in holders if holder.role != "district"} - correction.barred_ids,
        build_message(PLEASE_CONFIRM, code=record.code, record=record.label),
        f"/corrections/{record.code}",
        now,
    )


def require_second_person(by: Actor, correction: Correction, path: str, now: datetime) -> None:
    """Raise `Refused` unless `by` may confirm a correction, and could not be its requester under another name."""
    require(by.id not in correction.barred_ids, rules.SECOND_PERSON)
    require(by.holds(correction.confirming_roles, path), NOT_ALLOWED)
    if needs_independent_signer(correction):
        second_person.require_independent(by, [correction.requested_by], now, rules.SECOND_PERSON)


def require_unconcerned(by: Actor, assessment: Assessment) -> None:
    """Raise `Refused` if a correction changes the record of `by`, or of anybody now in their household."""
    require(by.id not in with_households(assessment.concerned), rules.SECOND_PERSON)


def needs_independent_signer(correction: Correction) -> bool:
    """Return whether a correction changes money, attendance or another number, or adds a note."""
    return correction.kind in rules.MONEY_RECORDS | rules.NOTE_RECORDS or any(
        isinstance(new, int) for _old, new in json.loads(correction.changes).values()
    )


def confirm_correction(by: Actor, correction: Correction, now: datetime) -> None:
    """Confirm a correction as the second person; it is validated again, published and applied."""
    subject = db.session.get_one(SubjectRow, correction.subject_id)
    permit(by, "correction.decide", subject.place_id, subject.path)
    require(correction.decided_at is None, rules.DECIDED)
    require_second_person(by, correction, subject.path, now)
    record = require_found(_find_record(correction), rules.OUTDATED)
    require(by.id not in record.list_interested(), rules.SECOND_PERSON)
    edit = load_edit(correction, record, now)
    assessment = record.assess(edit, now)
    require_unconcerned(by, assessment)
    require(by.holds(assessment.confirmers, subject.path), rules.OUTDATED)
    _write_audit_entry(by, "correction.confirm", correction, now)
    _apply_correction(by, correction, record, edit, assessment, now)
    message = build_message(CONFIRMED, code=record.code)
    inbox.send_notification([edit.requester.id], message, f"/corrections/{record.code}", now)


def load_edit(correction: Correction, record: Correctable, now: datetime) -> Edit:
    """Return what a pending correction asks for. Raises `Refused` if its record or requester has changed since."""
    require(record.record_id == correction.record_id, rules.OUTDATED)
    fields = _load_fields(record)
    values = {}
    for name, (old, new) in json.loads(correction.changes).items():
        require(name in fields and encode_value(fields[name].value) == old, rules.OUTDATED)
        values[name] = decode_value(fields[name], new)
    requester = require_found(people_queries.actor(correction.requested_by, now), rules.OUTDATED)
    is_entitled = isinstance(record, Rebuilding) or requester.holds(record.roles, record.subject.path)
    require(is_entitled, rules.OUTDATED)
    return Edit(values, correction.reason, requester, is_clerical=False)


def decline_correction(by: Actor, correction: Correction, note: str, now: datetime) -> None:
    """Send a pending correction back or, as its requester, withdraw it. Nothing is published."""
    subject = db.session.get_one(SubjectRow, correction.subject_id)
    permit(by, "correction.decide", subject.place_id, subject.path)
    require(correction.decided_at is None, rules.DECIDED)
    if by.id != correction.requested_by:
        require_second_person(by, correction, subject.path, now)
        message = build_message(DECLINED, code=correction.code, note=note)
        inbox.send_notification([correction.requested_by], message, f"/corrections/{correction.code}", now)
    correction.decided_by = by.id
    correction.decided_at = now
    correction.changes = "{}"
    correction.reason = ""
    _write_audit_entry(by, "correction.decline", correction, now)


def propose_rebuilding(source: Correction, record: Rebuilding, now: datetime) -> None:
    """Ask staff to confirm what a published correction failed to bring about. Its requester stays the requester."""
    requester = require_found(people_queries.actor(source.requested_by, now), rules.OUTDATED)
    edit = Edit({record.BOX: True}, "", requester, is_clerical=False)
    _ask_to_confirm(_store_correction(record, edit, record.assess(edit, now), now), record, now)


def follow_redaction(log_id: int, index: int) -> None:
    """Let a record follow the redaction or restoration of one of its corrections."""
    correction = db.session.scalar(select(Correction).filter_by(log_id=log_id, log_index=index))
    if correction and (record := _find_record(correction)):
        record.follow_redaction(context.now())


def _find_record(correction: Correction) -> Correctable | None:
    code = correction.code
    if correction.kind in {
        "title",
        "author",
        *rules.NOTE_RECORDS,
    }:  # its proposal may have left the pool since
        code = db.session.get_one(SubjectRow, correction.subject_id).code
    return queries.pick_record(list_offered_records(code), correction.kind, correction.record_number)


def _load_fields(record: Correctable, rebuilt: Sequence[Field] = ()) -> dict[str, Field]:
    if rebuilt:
        return {field.name: field for field in rebuilt}
    if obstacle := record.find_obstacle():
        raise Refused(obstacle)
    return {field.name: field for field in record.list_fields()}


def _is_clerical(record: Correctable, fields: Mapping[str, Field], values: Mapping[str, Any]) -> bool:
    checked = queries.load_checked_texts(record)
    return record.allows_clerical and all(
        fields[name].type == "photo"
        or (
            fields[name].type in ("line", "text")
            and clerical_rules.is_clerical(checked.get(name, fields[name].value), value, fields[name].names)
        )
        for name, value in values.items()
    )


def _store_correction(record: Correctable, edit: Edit, assessment: Assessment, now: datetime) -> Correction:
    fields = _load_fields(record, edit.rebuilt)
    last_number = db.session.scalar(select(func.max(Correction.number)).filter_by(code=record.code))
    concerned = () if edit.rebuilt else assessment.concerned  # nobody is asked to confirm what only follows
    barred = {*with_households([edit.requester.id, *concerned]), *record.list_interested()}
    changes = {
        name: [encode_value(fields[name].value), encode_value(new)] for name, new in edit.values.items()
    }
    correction = Correction(
        code=record.code,
        number=(last_number or 0) + 1,
        kind=record.kind,
        record_id=record.record_id,
        record_number=record.number,
        subject_id=record.subject.id,
        place_id=record.subject.place_id,
        changes=json.dumps(changes, ensure_ascii=False),
        reason=edit.reason,
        is_clerical=edit.is_clerical,
        confirmers=" ".join(sorted(assessment.confirmers)),
        barred=" ".join(map(str, sorted(barred))),
        requested_by=edit.requester.id,
        requested_at=now,
        due_at=place_queries.due_after(now, rules.CONFIRM_DAYS),
    )
    db.session.add(correction)
    db.session.flush()
    return correction


def _apply_correction(
    by: Actor, correction: Correction, record: Correctable, edit: Edit, assessment: Assessment, now: datetime
) -> None:
    """Publish and apply a correction, then publish what it changes in the records that are built from it."""
    # What differed already waits for a task of its own, since these two people were not asked about it.
    earlier = [] if isinstance(record, Rebuilding) else find_differences(record)
    known = {
        (other.kind, other.code, field.name, str(new)) for other, found in earlier for field, new in found
    }
    _publish_and_apply(by, correction, record, edit, assessment, now)
    for other, found in find_differences(record):
        caused = [row for row in found if (other.kind, other.code, row.field.name, str(row.new)) not in known]
        if caused:
            _publish_differences(by, other, caused, edit, now)


def _publish_differences(
    by: Actor, record: Correctable, differences: Sequence[Difference], cause: Edit, now: datetime
) -> None:
    values = {field.name: new for field, new in differences}
    edit = replace(cause, values=values, rebuilt=[field for field, _new in differences])
    assessment = record.assess(edit, now)
    _publish_and_apply(by, _store_correction(record, edit, assessment, now), record, edit, assessment, now)


def _publish_and_apply(
    by: Actor, correction: Correction, record: Correctable, edit: Edit, assessment: Assessment, now: datetime
) -> None:
    fields = _load_fields(record, edit.rebuilt)
    edit = replace(edit, values={**edit.values, **assessment.derived})
    entry = _disclose_correction(by, record, edit, assessment, now)
    correction.accepted = True
    correction.decided_by = by.id
    correction.log_id = entry.log_id
    correction.log_index = entry.index
    if record.code == record.subject.code:
        record.subject.is_corrected = True
    db.session.flush()
    record.apply(by, edit, now)
    db.session.flush()
    changes = json.loads(correction.changes)
    # What identifies a document stays, so that no redaction frees it for a second claim.
    kept = {name: pair for name, pair in changes.items() if fields[name].type not in ("line", "text")}
    if isinstance(record, RowRecord):  # it must know which texts to hide if the whole entry is redacted
        kept = dict.fromkeys(changes, ("", "")) | kept
    correction.decided_at = now
    correction.changes = json.dumps(kept)
    correction.reason = ""
    db.session.flush()


def _disclose_correction(
    by: Actor, record: Correctable, edit: Edit, assessment: Assessment, now: datetime
) -> LogEntry:
    fields = _load_fields(record, edit.rebuilt)
    superseded = record.find_entry()
    vault = people_queries.vault()
    people = [edit.requester] if edit.is_clerical else [edit.requester, by]
    return disclose(
        rules.ENTRY_KIND,
        build_message(
            record.announcement or CORRECTED,
            code=record.code,
            record=record.label,
            effects=list(assessment.effects),
        ),
        place_id=record.subject.place_id,
        path=record.subject.path,
        at=now,
        ref=_get_ref(record.subject),
        code=record.code,
        facts={
            "changes": [describe_change(fields[name], new) for name, new in edit.values.items()],
            "clerical": edit.is_clerical,
            "code": record.code,
            "corrected_by": mark_person_name(edit.requester.name),
            **({} if edit.is_clerical else {"confirmed_by": mark_person_name(by.name)}),
            "corrected_record": record.kind,
            "correctors": [vault.index("hand", f"{record.code}:{person.id}").hex()[:16] for person in people],
            "reason": mark_user_text(edit.reason),
        },
        supersedes=superseded.index if superseded and superseded.log_id == current_log().id else None,
    )


def _get_ref(subject: SubjectRow) -> Subject:
    return Subject(subject.kind, subject.id)


def _write_audit_entry(by: Actor, act: str, correction: Correction, now: datetime) -> None:
    ref = _get_ref(db.session.get_one(SubjectRow, correction.subject_id))
    audit_trail.write_audit_entry(by, act, ref, now, code=correction.code, number=correction.number)
