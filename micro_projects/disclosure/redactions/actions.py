"""Redact published content: one authority requests it, the other confirms, and anyone may appeal.

On confirmation a part's bytes and salt move to a sealed copy, which the scheduler destroys after the appeal period.
The entry, its leaf and its other parts remain verifiable. Public photos and documents, of which the log has only
hashes, are treated alike, except that a project's files stay sealed for auditors and are never destroyed.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from datetime import datetime

from sqlalchemy import update

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files import actions as file_actions
from micro_projects.community.files.queries import list_private_copies
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.extensions import outage_deadlines
from micro_projects.disclosure.log.models import Log, LogEntry
from micro_projects.disclosure.log.writer import disclose
from micro_projects.disclosure.masks import actions as mask_actions
from micro_projects.disclosure.masks import deadlines, shown_parts
from micro_projects.disclosure.masks import queries as mask_queries
from micro_projects.disclosure.masks.entry_texts import load_texts
from micro_projects.disclosure.masks.log_entries import publish_replacements
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.disclosure.printouts import actions as printout_actions
from micro_projects.disclosure.redactions import overdue, queries, rules
from micro_projects.disclosure.redactions.correction_copies import (
    find_in_corrections,
    load_corrected_subjects,
)
from micro_projects.disclosure.redactions.models import Redaction, RedactionAppeal, RedactionPart
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR, Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.kernel.subject import Subject
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import Sentence, build_message

TEXT = "text"
"""The part holding the binding summary. Its message arguments are sealed with it."""


def request(
    by: Actor,
    entry: LogEntry,
    log: Log,
    names: Sequence[str],
    ground: str,
    reference: str,
    now: datetime,
) -> Redaction:
    """Request the redaction of a log entry's content parts or files (names starting with `file:`) and return the
    request.

    Nothing is hidden or published yet. Raises `Refused` if the request is incomplete, a part is missing or cannot
    be redacted, or another request is pending. Copies of the parts in published corrections are requested with it.
    """
    (row,) = _store_requests(by, {entry: names}, ground, reference, now)
    if ground != "court":
        key = (entry.log_id, entry.index)
        first = load_texts([key])[key].first.entry  # a replacement is protected like what it replaces
        disclosure_hookspecs.require_impartial_confirmer(first, row.files.split(), row.office, now)
    if request_together(
        by, find_in_corrections(entry, names), cause=row.code, ground=ground, reference=reference, now=now
    ):
        row.cause = row.code
    return row


def request_together(
    by: Actor,
    parts: Mapping[LogEntry, set[str]],
    cause: str,
    ground: str,
    reference: str,
    now: datetime,
    *,
    passages: Collection[str] | None = None,
) -> list[Redaction]:
    """Request the redaction of parts of several entries, to be confirmed in one step; return the requests.

    Entries that already have a pending request are left out. `passages` is the hidden text, if there is any.
    """
    wanted = dict(parts)
    corrected = load_corrected_subjects({entry.place_id for entry in parts})
    for entry, names in parts.items():
        if entry.subject_id in corrected or any(name.startswith(("said-", "answer")) for name in names):
            for correction, repeated in find_in_corrections(entry, names, passages).items():
                wanted[correction] = wanted.get(correction, set()) | repeated
    entries = sorted(wanted, key=lambda entry: (entry.log_id, entry.index))
    waiting = queries.list_waiting(entries)
    free = {entry: wanted[entry] for entry, pending in zip(entries, waiting, strict=True) if pending is None}
    return _store_requests(by, free, ground, reference, now, cause=cause)


def _store_requests(
    by: Actor,
    wanted: Mapping[LogEntry, Collection[str]],
    ground: str,
    reference: str,
    now: datetime,
    *,
    cause: str | None = None,
) -> list[Redaction]:
    readable = queries.load_readable_parts(wanted)
    codes = queries.load_next_codes(wanted)
    requests: dict[Redaction, list[str]] = {}
    for (entry, names), pending in zip(wanted.items(), queries.list_waiting(wanted), strict=True):
        permit(by, "redaction.request", entry.place_id, entry.path)
        require(rules.may_be_withheld(entry.kind), rules.NOT_THIS)
        require(ground in rules.GROUNDS, rules.NO_GROUND)
        require(reference.strip(), rules.NO_REFERENCE)
        require(names, rules.NO_PARTS)
        require(pending is None, rules.ASKED_ALREADY)
        parts = sorted({name for name in names if not name.startswith(rules.FILE)})
        require(all((entry.log_id, entry.index, name) in readable for name in parts), rules.NOT_THERE)
        if tokens := rules.tokens(names):
            files = {file.token: file for file in queries.redactable_files(entry, tokens)}
            require(files.keys() >= set(tokens), rules.NOT_THERE)
            copies = list_private_copies(files[token] for token in tokens)
            tokens = sorted({*tokens, *(copy.token for copy in copies)})
        row = Redaction(
            code=codes[entry],
            log_id=entry.log_id,
            index=entry.index,
            place_id=entry.place_id,
            path=entry.path,
            ground=ground,
            reference=reference.strip(),
            office=rules.office(queries.offices_of(by, entry.path)),
            requested_by=by.id,
            requested_at=now,
            files=" ".join(tokens),
            cause=cause,
            state=rules.MACHINE.start,
            state_since=now,
        )
        requests[row] = parts
    db.session.add_all(requests)
    db.session.flush()
    for row, parts in requests.items():
        db.session.add_all(build_redaction_part(row, name) for name in parts)
        audit_trail.write_audit_entry(
            by, "redaction.request", _get_audit_subject(row), now, code=row.code, parts=parts
        )
    return list(requests)


def build_redaction_part(row: Redaction, name: str) -> RedactionPart:
    """Return the row that says a redaction covers the part `name`.

    The row is unsaved and holds no copy of the content yet.
    """
    return RedactionPart(
        redaction_id=row.id,
        name=name,
        log_id=row.log_id,
        index=row.index,
        salt=None,
        body=None,
        sentence_facts="",
    )


def confirm(by: Actor, row: Redaction, log: Log, now: datetime) -> LogEntry:
    """Confirm a redaction, hide its content and return the log entry that announces it.

    Raises `Refused` unless the actor is a different person from the other authority. The requests for copies of the
    same text are confirmed with it.
    """
    companions = queries.list_companions(row)
    announcement = _confirm_request(by, row, log, now)
    for companion in companions:
        _confirm_request(by, companion, db.session.get_one(Log, companion.log_id), now)
    publish_replacements([row, *companions], now)
    return announcement


def _confirm_request(by: Actor, row: Redaction, log: Log, now: datetime) -> LogEntry:
    permit(by, "redaction.confirm", row.place_id, row.path)
    require(queries.may_confirm(row, by), rules.OTHER_OFFICE)
    rules.MACHINE.target(row.state, "confirm")
    require(mask_queries.load_redacted_tokens().isdisjoint(row.files.split()), rules.FILE_WITHHELD)
    roles = queries.offices_of(by, row.path)
    row.confirmed_office = next(role for role in rules.OFFICES if role in roles and role != row.office)
    row.confirmed_by = by.id
    row.confirmed_at = now
    until = place_queries.due_after(now, rules.APPEAL_DAYS)
    row.appeal_until = row.due_at = until
    audit_trail.apply_transition(row, rules.MACHINE, "confirm", by=by, at=now, code=row.code)
    hide(row)
    return disclose_hidden(row, log, now)


def hide(row: Redaction) -> None:
    """Move the parts and salts to the sealed copy, seal the files, and stop serving the entry's PDFs."""
    db.session.flush()
    content = queries.content(row.log_id, row.index)
    for sealed in queries.parts(row.id):
        part = content[sealed.name]
        sealed.salt = part.salt
        sealed.body = part.body
        part.salt = part.body = None
        db.session.flush()
        if sealed.name == TEXT:
            entry = db.session.get_one(LogEntry, (row.log_id, row.index))
            sealed.sentence_facts = entry.sentence_facts
            _set_message_arguments(row, "")
    for file in queries.files(row):
        file_actions.seal(file)
    db.session.flush()
    if not row.follows_hiding:  # otherwise the masked text is shown until its replacement is published
        shown_parts.refresh_entries([(row.log_id, row.index)], Sources())
    disclosure_hookspecs.redaction_changed.emit(row.log_id, row.index)


def disclose_hidden(row: Redaction, log: Log, now: datetime) -> LogEntry:
    """Publish and return the log entry stating which parts were redacted, why and by which authorities."""
    names = [part.name for part in queries.parts(row.id)]
    hashes = [file.sha256.hex() for file in queries.files(row)]
    message = build_message(
        (FILES_HIDDEN if hashes else HIDDEN)[row.ground],
        log=log.code,
        index=row.index,
        count=len(names) + len(hashes),
        reference=row.reference,
        until=row.appeal_until,
    )
    return _disclose_about_redaction(
        row,
        "redaction",
        message,
        now,
        {
            "appeal_until": row.appeal_until.isoformat() if row.appeal_until else None,
            "ground": row.ground,
            "index": row.index,
            "log": log.code,
            "offices": [row.office, row.confirmed_office],
            "parts": names,
            "redaction": row.code,
            "reference": row.reference,
            **({"documents": hashes} if hashes else {}),
        },
    )


def decline(by: Actor, row: Redaction, now: datetime) -> None:
    permit(by, "redaction.decline", row.place_id, row.path)
    for declined in (row, *queries.list_companions(row)):
        audit_trail.apply_transition(declined, rules.MACHINE, "decline", by=by, at=now, code=declined.code)
    message = build_message(FILES_DECLINED if row.files else DECLINED, code=row.code)
    _notify_people({row.requested_by} - {by.id}, row, message, now)


def appeal(by: Actor, row: Redaction, text: str, now: datetime) -> None:
    """Record and publish an appeal against a redaction.

    The appeal also covers the redactions confirmed with this one.
    """
    permit(by, "redaction.appeal", row.place_id, row.path)
    in_time = row.state == "hidden" and row.appeal_until is not None and now < row.appeal_until
    if not in_time and row.state == "hidden" and (since := row.confirmed_at):
        outage_deadlines.require_none_owed(since, place_queries.due_after(since, rules.APPEAL_DAYS), now)
    require(in_time, rules.APPEAL_OVER)
    require(text.strip(), rules.NO_REASON)
    own_appeals = [
        open_appeal for open_appeal in queries.open_appeals(row.id) if open_appeal.person_id == by.id
    ]
    require(not own_appeals, rules.APPEALED)
    for appealed in (row, *queries.list_confirmed_with(row)):
        _store_appeal(by, appealed, text, now)
    _notify_people([by.id], row, build_message(APPEAL_RECEIVED, code=row.code), now)
    if not overdue.deciders(row, now):
        overdue.ask_for_another(row, overdue.due_of(queries.open_appeals(row.id)[0]), now)


def _store_appeal(by: Actor, row: Redaction, text: str, now: datetime) -> None:
    db.session.add(
        RedactionAppeal(
            redaction_id=row.id,
            person_id=by.id,
            at=now,
            text=text.strip(),
            decided_by=None,
            decided_at=None,
            upheld=None,
        )
    )
    audit_trail.write_audit_entry(by, "redaction.appeal", _get_audit_subject(row), now, code=row.code)
    _disclose_about_redaction(
        row, "redaction.appealed", build_message(APPEALED, code=row.code), now, {"redaction": row.code}
    )


def reveal(by: Actor, row: Redaction, now: datetime) -> None:
    """Authorise an impartial officer to view sealed content for an open appeal, and record it in the audit trail."""
    permit(by, "redaction.reveal", row.place_id, row.path)
    require(queries.open_appeals(row.id) and row.state == "hidden", rules.NO_APPEAL)
    require(not queries.took_part(row, by.id), rules.TOOK_PART)
    audit_trail.write_audit_entry(by, "redaction.reveal", _get_audit_subject(row), now, code=row.code)


def decide_appeal(by: Actor, row: Redaction, upheld: bool, now: datetime) -> None:
    """Decide all open appeals against a redaction and those confirmed with it, restoring the content if `upheld`.

    Raises `Refused` if none is open or the officer took part in the redaction or an appeal.
    """
    permit(by, "redaction.decide_appeal", row.place_id, row.path)
    require(not queries.took_part(row, by.id), rules.TOOK_PART)
    appeals = queries.open_appeals(row.id)
    require(appeals and row.state == "hidden", rules.NO_APPEAL)
    companions = queries.list_confirmed_with(row)
    if upheld:  # lifted one by one, each would reapply all the others
        mask_actions.lift(*(companion.code for companion in companions))
    else:
        for kept in (*companions, row):
            _require_impartial_rejection(by, kept, now)
    for decided in (*companions, row):
        _decide_appeals(by, decided, upheld, now)
    message = _describe_upheld(row) if upheld else build_message(REJECTED, code=row.code)
    _notify_people({open_appeal.person_id for open_appeal in appeals}, row, message, now)


def _require_impartial_rejection(by: Actor, row: Redaction, now: datetime) -> None:
    """Nobody keeps their own oversight redacted, unless a court or an impartial hiding calls for it."""
    if mask_queries.list_masks(row.cause or "") if row.follows_hiding else row.ground == "court":
        return
    key = (row.log_id, row.index)
    first = load_texts([key])[key].first.entry
    require(
        not disclosure_hookspecs.check_oversight_of(by.id, first, row.files.split(), now), rules.OWN_OVERSIGHT
    )


def _close_appeals(by: Actor, row: Redaction, upheld: bool, now: datetime) -> None:
    for open_appeal in queries.open_appeals(row.id):
        open_appeal.decided_by = by.id
        open_appeal.decided_at = now
        open_appeal.upheld = upheld


def _decide_appeals(by: Actor, row: Redaction, upheld: bool, now: datetime) -> None:
    permit(by, "redaction.decide_appeal", row.place_id, row.path)
    _close_appeals(by, row, upheld, now)
    audit_trail.write_audit_entry(
        by, "redaction.decide_appeal", _get_audit_subject(row), now, code=row.code, upheld=upheld
    )
    if upheld:
        restore(by, row, now)
    else:
        message = build_message(REJECTED, code=row.code)
        _disclose_about_redaction(
            row, "redaction.appeal_decided", message, now, {"redaction": row.code, "upheld": False}
        )


def restore_with_hiding(by: Actor, rows: Sequence[Redaction], reason: str, now: datetime) -> None:
    """Restore redactions that lapse because `by` has reversed the hiding behind them, and uphold their appeals."""
    mask_actions.lift(*(row.code for row in rows))
    for row in rows:
        permit(by, "redaction.appeal", row.place_id, row.path)
        if not queries.open_appeals(row.id):
            _store_appeal(by, row, reason, now)
        appeals = queries.open_appeals(row.id)
        _close_appeals(by, row, True, now)
        # They lapse with the hiding, also when whoever reverses it holds neither office.
        restore(by if queries.offices_of(by, row.path) else CLOCK_ACTOR, row, now)
        appellant_ids = {upheld.person_id for upheld in appeals} - {by.id}
        _notify_people(appellant_ids, row, build_message(UPHELD, code=row.code), now)


def restore(by: Actor, row: Redaction, now: datetime) -> None:
    """Restore a redaction's sealed content to the log and publish that the appeal was upheld."""
    audit_trail.apply_transition(row, rules.MACHINE, "restore", by=by, at=now, code=row.code)
    content = queries.content(row.log_id, row.index)
    for sealed in queries.parts(row.id):
        if sealed.name == TEXT:
            _set_message_arguments(row, sealed.sentence_facts)
        content[sealed.name].salt = sealed.salt
        content[sealed.name].body = sealed.body
    for file in queries.files(row):
        if file.token not in mask_queries.load_masked_tokens():
            file_actions.unseal(file)
    shown_parts.refresh_entries([(row.log_id, row.index)], Sources())
    deadlines.reopen_requests(row, now)
    disclosure_hookspecs.redaction_changed.emit(row.log_id, row.index)
    message = _describe_upheld(row)
    _disclose_about_redaction(
        row, "redaction.appeal_decided", message, now, {"redaction": row.code, "upheld": True}
    )


def lengthen(by: Actor, row: Redaction, now: datetime, *, is_reversed: bool = False) -> bool:
    """Extend a redaction's appeal period for outages, new holidays or a hiding that may yet be reversed.

    Return whether it was extended. `is_reversed` says that the hiding has just been reversed.
    """
    permit(by, "redaction.destroy", row.place_id, row.path)
    since = row.confirmed_at
    if row.state != "hidden" or since is None:
        return False
    later = outage_deadlines.later_appeal(since, place_queries.due_after(since, rules.APPEAL_DAYS), now)
    if not later and row.cause and (is_reversed or disclosure_hookspecs.check_hiding_reversible(row.cause)):
        later = place_queries.due_after(now, rules.APPEAL_DAYS)
    if later:
        row.appeal_until = row.due_at = later
        audit_trail.write_audit_entry(
            by, "redaction.extend", _get_audit_subject(row), now, code=row.code, until=later.isoformat()
        )
    return later is not None


def destroy(by: Actor, row: Redaction, now: datetime) -> None:
    """Destroy the sealed content after the appeal period and publish that. Project files stay sealed."""
    permit(by, "redaction.destroy", row.place_id, row.path)
    require(not queries.open_appeals(row.id), rules.APPEAL_OPEN)
    audit_trail.apply_transition(row, rules.MACHINE, "destroy", by=by, at=now, code=row.code)
    names = [part.name for part in queries.parts(row.id)]
    for sealed in queries.seals(row.log_id, row.index, names):
        sealed.salt = sealed.body = None
        sealed.sentence_facts = ""
    if names:
        printout_actions.destroy(row.log_id, row.index)  # the PDFs contain the redacted content
    archived_ids = queries.archived(row)
    for file in (
        files := [candidate for candidate in queries.files(row) if candidate.id not in archived_ids]
    ):
        file_actions.destroy(file)
    if names or files:
        message = build_message(
            FILES_DESTROYED if files else DESTROYED, code=row.code, count=len(names) + len(files)
        )
        _disclose_about_redaction(
            row, "redaction.destroyed", message, now, {"parts": names, "redaction": row.code}
        )


def _set_message_arguments(row: Redaction, facts: str) -> None:
    """Overwrite the message arguments of a redaction's log entry; an empty string clears them."""
    db.session.execute(
        update(LogEntry)
        .where(LogEntry.log_id == row.log_id, LogEntry.index == row.index)
        .values(sentence_facts=facts)
    )


def _disclose_about_redaction(
    row: Redaction, kind: str, message: Sentence, now: datetime, facts: dict[str, object]
) -> LogEntry:
    entry = db.session.get_one(LogEntry, (row.log_id, row.index))
    ref = None
    if entry.subject_kind is not None and entry.subject_id is not None:
        ref = Subject(entry.subject_kind, entry.subject_id)
    return disclose(
        kind,
        message,
        place_id=row.place_id,
        path=row.path,
        at=now,
        ref=ref,
        code=entry.subject_code,
        facts=facts,
        reason_code=row.ground,
    )


def _describe_upheld(row: Redaction) -> Sentence:
    """A private file does not become public."""
    return build_message(FILES_UPHELD if row.files else UPHELD, code=row.code)


def _notify_people(people: Iterable[int | None], row: Redaction, message: Sentence, now: datetime) -> None:
    send_notification(people, message, f"/redactions/{row.code}", now)


def _get_audit_subject(row: Redaction) -> Subject:
    return Subject("redaction", row.id)


HIDDEN = {
    "personal": N_(
        "公开日志%(log)s第%(index)d条有%(count)d个部分含个人信息，已依%(reference)s遮盖；由一个部门提出、另一个部门确认。%(until)s前任何人都可以申诉。"
    ),
    "statute": N_(
        "公开日志%(log)s第%(index)d条有%(count)d个部分违反%(reference)s，已遮盖；由一个部门提出、另一个部门确认。%(until)s前任何人都可以申诉。"
    ),
    "court": N_(
        "公开日志%(log)s第%(index)d条有%(count)d个部分按人民法院%(reference)s遮盖；由一个部门提出、另一个部门确认。%(until)s前任何人都可以申诉。"
    ),
}
FILES_HIDDEN = {
    "personal": N_(
        "与公开日志%(log)s第%(index)d条有关的%(count)d项内容（含照片或文件）含个人信息，已依%(reference)s遮盖；由一个部门提出、另一个部门确认。%(until)s前任何人都可以申诉。"
    ),
    "statute": N_(
        "与公开日志%(log)s第%(index)d条有关的%(count)d项内容（含照片或文件）违反%(reference)s，已遮盖；由一个部门提出、另一个部门确认。%(until)s前任何人都可以申诉。"
    ),
    "court": N_(
        "与公开日志%(log)s第%(index)d条有关的%(count)d项内容（含照片或文件）按人民法院%(reference)s遮盖；由一个部门提出、另一个部门确认。%(until)s前任何人都可以申诉。"
    ),
}
DECLINED = N_("您提出的遮盖请求%(code)s未获确认，内容照常公开。")
FILES_DECLINED = N_("您提出的遮盖请求%(code)s未获确认，未作遮盖。")
APPEALED = N_("收到对遮盖%(code)s的申诉；裁决以前，原文封存，不销毁。")
APPEAL_RECEIVED = N_("您对遮盖%(code)s的申诉已登记，裁决后将通知您。")
UPHELD = N_("对遮盖%(code)s的申诉成立，遮盖的部分已经恢复公开。")
FILES_UPHELD = N_("对遮盖%(code)s的申诉成立，遮盖已经解除。")
REJECTED = N_("对遮盖%(code)s的申诉不成立，遮盖的部分不恢复。")
DESTROYED = N_("遮盖%(code)s的申诉期已过，%(count)d个部分的原文已经销毁；其余部分照常可以核对。")
FILES_DESTROYED = N_("遮盖%(code)s的申诉期已过，%(count)d项内容（含照片或文件）已经销毁；日志照常可以核对。")
