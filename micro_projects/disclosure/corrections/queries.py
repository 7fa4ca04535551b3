"""Find correctable records, pending corrections and the published history."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections import rules
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.records import Correctable, Field
from micro_projects.disclosure.facts.redactable_parts import RedactedText
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, Notice, NoticeSubject
from micro_projects.disclosure.notices import display, page_queries
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require, require_found

SUBJECT_KINDS = ("cycle", "proposal", "project", "session", "forum", "conversation", "round", "seat")


class PublishedCorrection(NamedTuple):
    """A correction with its log's code and its entry's facts, which are empty if redacted."""

    correction: Correction
    log: str
    facts: dict[str, Any]
    entry: LogEntry


def list_records(code: str) -> list[Correctable]:
    """Return what can be corrected under a public code; a project shares its proposal's. 404 if it is unknown."""
    query = select(SubjectRow).where(SubjectRow.kind.in_(SUBJECT_KINDS), SubjectRow.code == code)
    require(not code.startswith("draft-"), rules.NO_RECORD)
    if subjects := db.session.scalars(query.order_by(SubjectRow.id.desc())).all():
        groups = [
            group
            for subject in subjects
            for group in disclosure_hookspecs.list_correctable.emit(subject.kind, subject)
        ]
    else:
        notice = require_found(db.session.scalar(select(Notice).filter_by(code=code)), rules.NO_RECORD)
        groups = disclosure_hookspecs.list_correctable_in_notice.emit(notice)
    records: dict[tuple[str, int], Correctable] = {}
    for record in (record for group in groups for record in group):
        records.setdefault(
            (record.kind, record.number), record
        )  # a project's title stands for its proposal's
    return list(records.values())


def pick_record(records: Sequence[Correctable], kind: str, number: int) -> Correctable | None:
    return next((record for record in records if (record.kind, record.number) == (kind, number)), None)


def get_record(code: str, kind: str, number: int = 1) -> Correctable:
    return require_found(pick_record(list_records(code), kind, number), rules.NO_RECORD)


def get_correction(code: str, number: int) -> Correction:
    query = select(Correction).filter_by(code=code, number=number)
    return require_found(db.session.scalar(query), rules.NO_RECORD)


def list_pending(code: str) -> Sequence[Correction]:
    query = select(Correction).filter_by(code=code, decided_at=None)
    return db.session.scalars(query.order_by(Correction.number)).all()


def is_pending(record: Correctable) -> bool:
    return any(
        (row.kind, row.record_number) == (record.kind, record.number) for row in list_pending(record.code)
    )


def list_published(code: str, *kinds: str) -> list[PublishedCorrection]:
    """Return the corrections of these kinds, or of all, in the order in which they took effect; one query.

    A proposal's notes include those made under its earlier codes, in the pool or in another batch.
    """
    is_own = Correction.code == code
    if not kinds or rules.NOTE_RECORDS.intersection(kinds):
        lineage = disclosure_hookspecs.select_proposal_lineage(code)
        is_own |= Correction.subject_id.in_(lineage) & Correction.kind.in_(sorted(rules.NOTE_RECORDS))
    return load_published(is_own, *([Correction.kind.in_(kinds)] if kinds else []))


def list_published_in_notices(subject: SubjectRow) -> list[PublishedCorrection]:
    """Return the corrections of what its batch's notices say about a proposal, other than its own copied ones."""
    if not subject.is_corrected:
        return []
    return [
        published
        for published in load_published(
            Correction.subject_id == subject.cycle_id, Correction.kind == "notice"
        )
        if any(
            change.get("field_of") == subject.code and not rules.is_copied(change)
            for change in published.facts.get("changes", ())
        )
    ]


def list_price_corrections(notice_code: str) -> list[PublishedCorrection]:
    """Return the corrections of the voted prices in a notice, which are filed under their proposals; one query."""
    listed = (
        select(NoticeSubject.subject_id)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(Notice.code == notice_code, Notice.kind.in_(rules.PRICED_NOTICES))
    )
    return load_published(Correction.kind == rules.VOTED_PRICE, Correction.subject_id.in_(listed))


def load_published(*conditions: ColumnElement[bool]) -> list[PublishedCorrection]:
    """Return the matching corrections that took effect, in that order; one query."""
    query = (
        select(Correction, Log.code, LogEntry, ContentPart)
        .select_from(Correction)
        .join(LogEntry, (LogEntry.log_id == Correction.log_id) & (LogEntry.index == Correction.log_index))
        .join(Log, Log.id == Correction.log_id)
        .join(
            ContentPart,
            (ContentPart.log_id == Correction.log_id) & (ContentPart.index == Correction.log_index),
        )
        .where(*conditions)
        .order_by(Correction.log_id, Correction.log_index)
    )
    parts: dict[tuple[Correction, str, LogEntry], dict[str, ContentPart]] = defaultdict(dict)
    for correction, log, entry, part in db.session.execute(query):
        parts[correction, log, entry][part.name] = part
    return [
        PublishedCorrection(correction, log, page_queries.facts_of(content) or {}, entry)
        for (correction, log, entry), content in parts.items()
    ]


def load_new_values(code: str, *kinds: str) -> dict[str, Any]:
    """Return the latest published value of each corrected field, with a placeholder for a redacted one."""
    values = rules.read_new_values(
        change for published in list_published(code, *kinds) for change in published.facts.get("changes", ())
    )
    return {name: WITHHELD if isinstance(value, RedactedText) else value for name, value in values.items()}


def list_notes(code: str) -> list[tuple[str, PublishedCorrection]]:
    """Return the notes on a record, oldest first, with a placeholder for a redacted text."""
    history = list_published(code, "note", rules.VOTED_PRICE)
    prices = [published for published in history if published.correction.kind == rules.VOTED_PRICE]
    return [
        (rules.read_new_values(published.facts.get("changes", ())).get("note") or WITHHELD, published)
        for published in history
        if published.correction.kind == "note"
    ] + [(display.sentence(published.entry), published) for published in prices[-1:]]


def load_checked_texts(record: Correctable) -> dict[str, str]:
    """Return what fields said before their latest run of one-person corrections, so that small edits add up."""
    texts: dict[str, str] = {}
    for correction, _log, facts, _entry in list_published(record.code, record.kind):
        for change in facts.get("changes", ()) if correction.record_number == record.number else ():
            if not correction.is_clerical:
                texts.pop(change["field"], None)
            else:
                texts.setdefault(change["field"], change["old_value"])
    return texts


def find_corrected_code(log_id: int, index: int) -> str | None:
    """Return the code under which a log entry was corrected, or None if it was not."""
    superseded = select(LogEntry.subject_code).filter_by(
        log_id=log_id, supersedes=index, kind=rules.ENTRY_KIND
    )
    # A voted price's correction is filed under its proposal, and supersedes none of the notices that it changes.
    repriced = select(Notice.code).filter_by(log_id=log_id, log_index=index).where(Notice.has_corrected_price)
    code: str | None = db.session.scalar(union_all(superseded, repriced).limit(1))
    return code


def load_photos(fields: Sequence[Field]) -> dict[str, File]:
    """Return the photos that these fields hold now, by field name."""
    names = {field.value: field.name for field in fields if field.type == "photo" and field.value}
    files = db.session.scalars(select(File).where(File.id.in_(names))) if names else ()
    return {names[file.id]: file for file in files}
