"""Find the parts of signed log entries that repeat a record's text or photos."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Collection, Iterator, Mapping

from sqlalchemy import Select, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import BytePosition
from micro_projects.disclosure.log import entry_json
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks import copies, corrected_texts, queries, rules
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.entry_texts import EntryTexts, load_texts
from micro_projects.disclosure.masks.models import Mask, MaskedPassage, MaskedText
from micro_projects.disclosure.masks.quotations import DISCUSSED, Quotation, Source
from micro_projects.disclosure.masks.shown_parts import PartKey, list_entry_keys
from micro_projects.disclosure.masks.sources import Sources, load_source
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.models import RedactionPart
from micro_projects.disclosure.redactions.rules import NEVER
from micro_projects.extensions import db

_LOGGED_WHEN_WRITTEN = (
    "audit_response",
    "finding_answer",
    "finding_review",
    "inspection",
    "supervisor_report",
)
"""Each of these rows has an entry of its own, with the same time."""


def find_signed_copies(cause: str) -> dict[LogEntry, set[str]]:
    """Return the names of the readable parts that repeat what is hidden for a cause, by entry."""
    found: dict[LogEntry, set[str]] = {}
    masks = queries.list_masks(cause)
    for file in queries.list_files(cause):
        same_size = _select_parts(masks[0].place_id).where(func.length(ContentPart.body) == file.size)
        for entry, part in db.session.execute(same_size):
            if hashlib.sha256(part.body or b"").digest() == file.sha256:
                found.setdefault(entry, set()).add(part.name)
    linked = (
        select(MaskedPassage.log_id, MaskedPassage.index, MaskedPassage.name)
        .join(Mask)
        .where(Mask.cause == cause)
    )
    keys = [(log_id, index, name) for log_id, index, name in db.session.execute(linked)]
    keys += [key for mask in masks if not mask.is_linked for key in find_passages(mask, Sources())]
    for entry, name in _iter_readable(keys):
        found.setdefault(entry, set()).add(name)
    return found


def _iter_readable(keys: Collection[PartKey]) -> Iterator[tuple[LogEntry, str]]:
    entries = load_texts({key[:2] for key in keys}) if keys else {}
    for log_id, index, name in sorted(keys):
        texts = entries[log_id, index]
        if name in texts.redacted:
            continue
        if name == rules.ARGUMENTS:
            yield texts.entry, texts.get_part_name("text")
        if texts.get_part_name(name) != rules.ARGUMENTS:  # only a replacement has them as a part
            yield texts.entry, texts.get_part_name(name)


def find_passages(mask: Mask, sources: Sources) -> dict[PartKey, set[str]]:
    """Return the phrases of a mask that each part quotes, including the parts that an appeal could bring back."""
    fields = corrected_texts.list_wordings(mask, sources)
    for file in queries.list_files(mask.cause):
        if file.sealed_alt and not _repeats_subject(file.sealed_alt, file.subject_id):
            fields.append(("alt", file.sealed_alt))
    minuted = set(
        db.session.scalars(select(MaskedText.row_key).filter_by(mask_id=mask.id, table_name="minutes"))
    )
    record = queries.get_record(mask)
    if record.table_name == "minutes_suggestion":
        minuted.add(str(record.load()["session_id"]))
    return _find_quotations(sources[record, mask.place_id], fields, mask.place_id, minuted)


def _repeats_subject(caption: str, subject_id: int | None) -> bool:
    """Return whether a caption only repeats its proposal or project, which must not be redacted with the photo."""
    subject = db.session.get(SubjectRow, subject_id or 0)
    records = copies.find_titled([subject.code] if subject else []).values()
    return any(caption in text for record in records for _column, text in queries.list_fields(record))


def iter_quoting_parts(
    record: Record, fields: Collection[tuple[str, str]], place_id: int
) -> Iterator[tuple[LogEntry, str]]:
    """Yield (entry, part name) for each readable copy of one of a record's (column, text) pairs."""
    yield from _iter_readable(_find_quotations(load_source(record, place_id), fields, place_id, None))


def _find_quotations(
    source: Source, fields: Collection[tuple[str, str]], place_id: int, minuted: Collection[str] | None
) -> dict[PartKey, set[str]]:
    """`minuted` has the ids of the meetings whose minutes quote the record, if they are known."""
    found: dict[PartKey, set[str]] = {}
    for texts in _load_candidates(source, [text for _column, text in fields], place_id):
        entry = texts.entry
        foreign = texts.list_foreign_parts(source)
        for column, text in fields:
            quotation = Quotation(source, text, rules.HIDDEN)
            spellings = rules.list_spellings(rules.strip_final_stop(text))
            for name, body in texts.bodies.items():
                if name == "text" or not any(spelling in body for spelling in spellings):
                    continue
                if name == "minutes" and minuted is not None:
                    is_copy = str(entry.subject_id) in minuted
                else:
                    is_copy = (
                        _may_quote(texts.first, source, column)
                        and quotation.mask_part(name, body, foreign) != body
                    )
                if is_copy:
                    found.setdefault((entry.log_id, entry.index, name), set()).add(text)
    return found


def _load_candidates(source: Source, phrases: Collection[str], place_id: int) -> list[EntryTexts]:
    starts = {
        spelling[:20]
        for phrase in phrases
        for spelling in rules.list_spellings(rules.strip_final_stop(phrase))
    }
    if not starts:
        return []
    keys: set[tuple[int, int]] = set()
    for table in (ContentPart.__table__, RedactionPart.__table__):
        query = _select_entry_keys(place_id).join(
            table, (table.c.log_id == LogEntry.log_id) & (table.c["index"] == LogEntry.index)
        )
        if source.table_name in DISCUSSED:
            query = query.where(LogEntry.kind.in_(("notice.D2", "correction", rules.REPLACEMENT)))
        query = query.where(or_(*(BytePosition(table.c.body, start.encode()) > 0 for start in starts)))
        keys.update((log_id, index) for log_id, index in db.session.execute(query))
    candidates = list(load_texts(keys).values()) if keys else []
    if source.table_name in _LOGGED_WHEN_WRITTEN:
        written_at = Record(source.table_name, source.row_key).load().get("at")
        own_kinds = {
            texts.first.entry.kind for texts in candidates if texts.first.entry.issued_at == written_at
        }
        return [
            texts
            for texts in candidates
            if texts.first.entry.issued_at == written_at or texts.first.entry.kind not in own_kinds
        ]
    return candidates


def _may_quote(texts: EntryTexts, source: Source, column: str) -> bool:
    """Return whether an entry may quote a record. One that has a public code is always named by it."""
    if not (source.is_titled or source.table_name == "partner"):
        return True
    if column != "title" and texts.entry.subject_kind == "session":
        return False
    bodies = (texts.entry.subject_code or "", str(texts.facts), *texts.bodies.values())
    return any(code in body for code in source.codes for body in bodies)


def iter_unmasked_entries(cause: str) -> Iterator[bytes]:
    """Yield a line of JSON for each entry that is masked for a cause, with its hidden text."""
    for log_id, index in sorted(list_entry_keys(cause)):
        log = db.session.get_one(Log, log_id).code
        entry = db.session.get_one(LogEntry, (log_id, index))
        parts = redaction_queries.content(log_id, index)
        yield entry_json.serialise_entry(log, entry, parts, unmasked=True) + b"\n"


def load_bodies(entry: LogEntry) -> dict[str, bytes]:
    """Return an entry's parts by name, including those that are sealed but not yet destroyed."""
    parts = redaction_queries.content(entry.log_id, entry.index)
    sealed = redaction_queries.seals(entry.log_id, entry.index, list(parts))
    return {part.name: part.body for part in sealed if part.body} | {
        name: part.body for name, part in parts.items() if part.body
    }


def find_owners(entry: LogEntry, bodies: Mapping[str, bytes]) -> dict[str, str]:
    """Return, by part name, the code of the record that each of an entry's separate texts belongs to."""
    return dict(rules.iter_part_owners(json.loads(bodies.get("facts", b"{}")), entry.subject_code or ""))


def _select_parts(place_id: int) -> Select[LogEntry, ContentPart]:
    return (
        select(LogEntry, ContentPart)
        .join(ContentPart, (ContentPart.log_id == LogEntry.log_id) & (ContentPart.index == LogEntry.index))
        .where(LogEntry.place_id == place_id, *(~LogEntry.kind.startswith(prefix) for prefix in NEVER))
    )


def _select_entry_keys(place_id: int) -> Select[int, int]:
    return select(LogEntry.log_id, LogEntry.index).where(
        LogEntry.place_id == place_id, *(~LogEntry.kind.startswith(prefix) for prefix in NEVER)
    )
