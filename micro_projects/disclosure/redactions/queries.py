"""Queries on redactions, their content, appeals and pending tasks."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, ScalarSelect, Select, String, and_, cast, exists, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.files.queries import list_unrestricted, open_to_all
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, Notice
from micro_projects.disclosure.log.rules import NO_ENTRY
from micro_projects.disclosure.masks.entry_texts import match_entries
from micro_projects.disclosure.masks.queries import is_title_masked_since
from micro_projects.disclosure.redactions.models import Redaction, RedactionAppeal, RedactionPart
from micro_projects.disclosure.redactions.rules import (
    IN_FORCE,
    NEVER,
    NO_REDACTION,
    OFFICES,
    SHOWN_STATES,
    other,
)
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused, require_found


class Case(NamedTuple):
    redaction: Redaction
    entry: LogEntry
    log: Log


def case(code: str) -> Case:
    query = (
        select(Redaction, LogEntry, Log)
        .join(LogEntry, and_(LogEntry.log_id == Redaction.log_id, LogEntry.index == Redaction.index))
        .join(Log, Log.id == Redaction.log_id)
        .where(Redaction.code == code)
    )
    row = require_found(db.session.execute(query).first(), NO_REDACTION)
    return Case(row[0], row[1], row[2])


def entry(log: str, index: int) -> tuple[LogEntry, Log]:
    query = select(LogEntry, Log).join(Log, Log.id == LogEntry.log_id)
    row = require_found(
        db.session.execute(query.where(Log.code == log, LogEntry.index == index)).first(), NO_ENTRY
    )
    return row[0], row[1]


def parts(redaction_id: int) -> Sequence[RedactionPart]:
    query = select(RedactionPart).where(RedactionPart.redaction_id == redaction_id)
    return db.session.scalars(query.order_by(RedactionPart.name)).all()


def files(row: Redaction) -> Sequence[File]:
    query = select(File).where(File.token.in_(row.files.split())).order_by(File.id)
    return db.session.scalars(query).all() if row.files else []


def archived(row: Redaction) -> set[int]:
    """Return the ids of a redaction's project files and their private copies.

    They support the accounts, so they are never destroyed.
    """
    named = files(row)
    projects = select(SubjectRow.id).filter_by(kind="project")
    projects = projects.where(SubjectRow.id.in_([file.subject_id for file in named]))
    project_ids = set(db.session.scalars(projects)) if named else set()
    kept = [file for file in named if file.subject_id in project_ids]
    hashes = {file.sha256 for file in kept}
    return {file.id for file in named if file in kept or (not file.public and file.sha256 in hashes)}


def load_withheld_hashes() -> set[bytes]:
    """Return the hashes of the files that are redacted, or whose redaction awaits confirmation."""
    query = select(Redaction.files).where(
        Redaction.state.in_(("requested", *IN_FORCE)), Redaction.files != ""
    )
    tokens = " ".join(db.session.scalars(query)).split()
    return set(db.session.scalars(select(File.sha256).where(File.token.in_(tokens)))) if tokens else set()


def redactable_files(one: LogEntry, tokens: Sequence[str]) -> Sequence[File]:
    """Return the public files of the entry's subject, plus those in `tokens` in its area.

    A private file, such as a paper's scan, must be in `tokens` and belong to a record.
    """
    subject = select(SubjectRow.id).where(
        SubjectRow.id == one.subject_id, SubjectRow.kind == one.subject_kind
    )
    condition = or_(File.subject_id == subject.scalar_subquery(), File.token.in_(tokens))
    is_local = File.place_id == one.place_id
    is_private = File.token.in_(tokens) & ~File.public & File.subject_id.is_not(None)
    return [*(list_unrestricted(is_private & is_local) if tokens else ()), *open_to_all(condition, is_local)]


def find_entry_for_file(file: File) -> tuple[str, int]:
    """Return (log code, entry index) of the public log entry to which a request to redact an upload is attached.

    Entries about the record that the file belongs to (such as a project) come first, then those about its annual
    cycle. Of these, it is the latest that published the file's hash or was made with the upload. Failing that, the
    first stands for the whole record. Raises `Refused` (404) if no redactable entry exists.
    """
    subject = require_found(db.session.get(SubjectRow, file.subject_id or 0), NO_ENTRY)
    facts = select(func.coalesce(ContentPart.body, ContentPart.shown_instead)).where(
        ContentPart.log_id == LogEntry.log_id,
        ContentPart.index == LogEntry.index,
        ContentPart.name == "facts",
    )
    query = select(Log.code, LogEntry.index, LogEntry.issued_at, facts.scalar_subquery().label("facts"))
    query = query.join(Log, Log.id == LogEntry.log_id).order_by(LogEntry.log_id, LogEntry.index)
    query = query.where(
        LogEntry.place_id == file.place_id, *(~LogEntry.kind.startswith(prefix) for prefix in NEVER)
    )
    digest = file.sha256.hex().encode()
    for kind, id_ in ((subject.kind, subject.id), ("cycle", subject.cycle_id)):
        rows = db.session.execute(
            query.where(LogEntry.subject_kind == kind, LogEntry.subject_id == id_)
        ).all()
        naming = [row for row in rows if digest in (row.facts or b"")]
        own = [row for row in naming or rows if row.issued_at == file.uploaded_at] or naming
        if rows:
            log, index, *_rest = own[-1] if own else rows[0]
            return log, index
    raise Refused(NO_ENTRY)


def seals(log_id: int, index: int, names: Sequence[str]) -> Sequence[RedactionPart]:
    """Return all sealed copies of these parts of an entry, including those of earlier, overturned redactions."""
    query = select(RedactionPart).join(Redaction, Redaction.id == RedactionPart.redaction_id)
    query = query.where(Redaction.log_id == log_id, Redaction.index == index, RedactionPart.name.in_(names))
    return db.session.scalars(query).all()


def content(log_id: int, index: int) -> dict[str, ContentPart]:
    """Return a log entry's content parts by name, including redacted ones."""
    query = select(ContentPart).where(ContentPart.log_id == log_id, ContentPart.index == index)
    return {part.name: part for part in db.session.scalars(query.order_by(ContentPart.name))}


def waiting(log_id: int, index: int) -> Redaction | None:
    """Return an entry's redaction request that awaits confirmation, or None."""
    query = select(Redaction).where(
        Redaction.log_id == log_id, Redaction.index == index, Redaction.state == inline_literal("requested")
    )
    return db.session.scalar(query)


def list_waiting(entries: Collection[LogEntry]) -> list[Redaction | None]:
    """Return `waiting` for each entry, in one query."""
    query = select(Redaction).where(
        Redaction.state == inline_literal("requested"),
        Redaction.index.in_([entry.index for entry in entries]),
    )
    by_entry = {(row.log_id, row.index): row for row in db.session.scalars(query)}
    return [by_entry.get((entry.log_id, entry.index)) for entry in entries]


def list_requested(cause: str) -> Sequence[Redaction]:
    """Return the unconfirmed requests for the copies of one text, oldest first."""
    return db.session.scalars(
        select(Redaction).filter_by(cause=cause, state="requested").order_by(Redaction.id)
    ).all()


def list_in_force(cause: str) -> Sequence[Redaction]:
    """Return the redactions that withhold copies of one text, oldest first."""
    query = select(Redaction).where(Redaction.cause == cause, Redaction.state.in_(IN_FORCE))
    return db.session.scalars(query.order_by(Redaction.id)).all()


def list_confirmed_with(row: Redaction) -> list[Redaction]:
    """Return the other redactions that were confirmed with this one and can still be undone."""
    return [
        other
        for other in (list_in_force(row.cause) if row.cause else ())
        if other is not row and other.state == "hidden" and other.group == row.group
    ]


def list_companions(row: Redaction) -> list[Redaction]:
    """Return the other requests that are confirmed or declined with this one."""
    requests = list_requested(row.cause) if row.cause and row.state == "requested" else ()
    return [
        request for request in requests if request is not row and request.requested_by == row.requested_by
    ]


def next_number(log_id: int, index: int) -> int:
    """Return the sequence number for an entry's next redaction, starting at 1. A restore can leave gaps."""
    query = select(Redaction.code).where(Redaction.log_id == log_id, Redaction.index == index)
    return max((int(code.rpartition("-R")[2]) for code in db.session.scalars(query)), default=0) + 1


def load_next_codes(entries: Collection[LogEntry]) -> dict[LogEntry, str]:
    """Return the code of each entry's next redaction."""
    keys = {entry: (entry.log_id, entry.index) for entry in entries}
    logs = {log.id: log.code for log in db.session.scalars(select(Log))}
    used = set(
        db.session.scalars(
            select(Redaction.index).where(match_entries(Redaction.log_id, Redaction.index, keys.values()))
        )
    )
    return {
        entry: f"{logs[log_id]}-{index}-R{next_number(log_id, index) if index in used else 1}"
        for entry, (log_id, index) in keys.items()
    }


def load_readable_parts(entries: Collection[LogEntry]) -> set[tuple[int, int, str]]:
    """Return (log id, index, name) for the parts of these entries that are not redacted."""
    keys = [(entry.log_id, entry.index) for entry in entries]
    query = select(ContentPart.log_id, ContentPart.index, ContentPart.name).where(
        match_entries(ContentPart.log_id, ContentPart.index, keys), ContentPart.body.is_not(None)
    )
    return {(log_id, index, name) for log_id, index, name in db.session.execute(query)}


class RedactedPart(NamedTuple):
    redaction: Redaction
    part: str


def of_entry(log_id: int, index: int) -> Sequence[RedactedPart]:
    """Return an entry's confirmed redactions, one row per part, in one query."""
    return [
        RedactedPart(row[0], row[1]) for row in db.session.execute(*_select_entry_redactions(log_id, index))
    ]


@built_once
def _select_entry_redactions(log_id: int, index: int) -> Select[Redaction, str]:
    return (
        select(Redaction, RedactionPart.name)
        .join(RedactionPart, RedactionPart.redaction_id == Redaction.id)
        .where(Redaction.log_id == log_id, Redaction.index == index, Redaction.state.in_(SHOWN_STATES))
        .order_by(Redaction.id, RedactionPart.name)
    )


def withheld_in(place_id: int, kinds: Sequence[str], states: Sequence[str]) -> list[tuple[Any, str]]:
    """Return (entry facts, redacted part's name); the facts are empty if they are redacted too."""
    return [
        (json.loads(body or b"{}"), name)
        for body, name in db.session.execute(*_select_withheld_in(place_id, kinds, states))
    ]


@built_once
def _select_withheld_in(
    place_id: int, kinds: Sequence[str], states: Sequence[str]
) -> Select[bytes | None, str]:
    """Build the query for (entry facts, part name) of an area's redactions in these states."""
    facts = and_(ContentPart.log_id == Redaction.log_id, ContentPart.index == Redaction.index)
    return (
        select(ContentPart.body, RedactionPart.name)
        .select_from(Redaction)
        .join(RedactionPart, RedactionPart.redaction_id == Redaction.id)
        .join(LogEntry, and_(LogEntry.log_id == Redaction.log_id, LogEntry.index == Redaction.index))
        .join(ContentPart, and_(facts, ContentPart.name == "facts"))
        .where(Redaction.place_id == place_id, Redaction.state.in_(states))
        .where(LogEntry.kind.in_(kinds))
    )


def without_facts(place_id: int, kinds: Sequence[str]) -> Sequence[Notice]:
    """Return an area's notices of these entry kinds whose facts are redacted."""
    query = (
        select(Notice)
        .join(LogEntry, and_(LogEntry.log_id == Notice.log_id, LogEntry.index == Notice.log_index))
        .join(ContentPart, and_(ContentPart.log_id == Notice.log_id, ContentPart.index == Notice.log_index))
        .where(Notice.place_id == place_id, LogEntry.kind.in_(kinds))
        .where(ContentPart.name == "facts", ContentPart.body.is_(None))
    )
    return db.session.scalars(query).all()


def load_user_texts(log_id: int, index: int) -> tuple[set[int], list[str]]:
    """Return the byte sizes of an entry's redacted user texts, and its remaining user texts."""
    manifest_parts = json.loads(db.session.get_one(LogEntry, (log_id, index)).manifest)["parts"]
    user_texts = {
        name: part.body for name, part in content(log_id, index).items() if name.startswith("said-")
    }
    sizes = {item["size"] for item in manifest_parts if user_texts.get(item["name"], b"") is None}
    return sizes, [body.decode() for body in user_texts.values() if body is not None]


def sentence_entered(subject_id: Any, at: Any, facts: Any) -> list[ScalarSelect[str]]:
    """Select the referenced entry's message id and arguments; NULL while it is redacted or masked."""
    entry_reference = '{"entry":"' + cast(LogEntry.log_id, String) + "-" + cast(LogEntry.index, String) + '"}'
    conditions = (
        LogEntry.subject_kind == "project",
        LogEntry.subject_id == subject_id,
        LogEntry.issued_at == at,
        ~is_title_masked_since(LogEntry.subject_id, LogEntry.issued_at),
    )
    return [
        select(column)
        .where(
            *conditions,
            entry_reference == facts,
            LogEntry.sentence_facts != "",
            LogEntry.shown_instead.is_(None),
        )
        .correlate_except(LogEntry)
        .scalar_subquery()
        for column in (LogEntry.sentence, LogEntry.sentence_facts)
    ]


def sentence_withheld(subject_id: Any, at: Any, msgid: Any, facts: Any) -> ColumnElement[bool]:
    """Return the SQL condition that a message published about a project at `at` is redacted. Arguments are columns.

    Redaction clears an entry's message arguments, so this tests for a cleared entry and no intact one at that time.
    """
    entries = select(LogEntry.index).where(
        LogEntry.subject_kind == "project",
        LogEntry.subject_id == subject_id,
        LogEntry.issued_at == at,
        LogEntry.sentence == msgid,
    )
    entries = entries.correlate_except(LogEntry)
    is_redacted, is_readable = (
        entries.where(LogEntry.sentence_facts == value).exists() for value in ("", facts)
    )
    return and_(subject_id.is_not(None), is_redacted, ~is_readable)


def listed(before: int | None, limit: int) -> Sequence[Case]:
    """Return confirmed redactions with ids below `before`, newest first."""
    query = (
        select(Redaction, LogEntry, Log)
        .join(LogEntry, and_(LogEntry.log_id == Redaction.log_id, LogEntry.index == Redaction.index))
        .join(Log, Log.id == Redaction.log_id)
        .where(Redaction.state.in_(SHOWN_STATES))
        .order_by(Redaction.id.desc())
        .limit(limit)
    )
    if before is not None:
        query = query.where(Redaction.id < before)
    return [Case(row[0], row[1], row[2]) for row in db.session.execute(query)]


def appeals(redaction_id: int) -> Sequence[RedactionAppeal]:
    query = select(RedactionAppeal).where(RedactionAppeal.redaction_id == redaction_id)
    return db.session.scalars(query.order_by(RedactionAppeal.id)).all()


def open_appeals(redaction_id: int) -> Sequence[RedactionAppeal]:
    return [appeal for appeal in appeals(redaction_id) if appeal.decided_at is None]


def took_part(row: Redaction, person_id: int | None) -> bool:
    """Return whether a person requested, confirmed or appealed the redaction, and so cannot decide its appeals."""
    return person_id is not None and person_id in list_involved(row, appeals(row.id))


def list_involved(row: Redaction, its_appeals: Sequence[RedactionAppeal]) -> set[int | None]:
    return {row.requested_by, row.confirmed_by, *(appeal.person_id for appeal in its_appeals)}


def offices_of(actor: Actor, path: str) -> frozenset[str]:
    """Return which of the `officer` and `district` roles the actor has for the area at `path`."""
    return frozenset(role for role in OFFICES if actor.holds(frozenset({role}), path))


def may_confirm(row: Redaction, actor: Actor) -> bool:
    """Return whether the actor can confirm a redaction: a different person, from the other authority."""
    return actor.person_id != row.requested_by and other(row.office, offices_of(actor, row.path))


def to_destroy(now: datetime) -> Sequence[Redaction]:
    """Return the hidden redactions whose appeal period has ended with no open appeal."""
    return _list_past_appeal_period(now, appealed=False)


def kept_for_appeal(now: datetime) -> Sequence[Redaction]:
    """Return the hidden redactions whose appeal period has ended but that have an open appeal."""
    return _list_past_appeal_period(now, appealed=True)


def _list_past_appeal_period(now: datetime, *, appealed: bool) -> Sequence[Redaction]:
    """Return the hidden redactions past their appeal period, with or without an open appeal."""
    still_open = exists().where(
        RedactionAppeal.redaction_id == Redaction.id, RedactionAppeal.decided_at.is_(None)
    )
    query = select(Redaction).where(Redaction.state == inline_literal("hidden"), Redaction.due_at <= now)
    query = query.where(still_open if appealed else ~still_open)
    return db.session.scalars(query.order_by(Redaction.due_at)).all()
