"""Carry a redaction from the log to the proposals and projects whose text it covers."""

from __future__ import annotations

import json
import re
from collections import defaultdict

from sqlalchemy import select

from micro_projects.disclosure.corrections.rules import ENTRY_KIND
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks import actions, copies, queries, rules, signed_parts
from micro_projects.disclosure.masks.cells import Record
from micro_projects.disclosure.masks.models import Mask, MaskedPassage
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db

_CODE = re.compile(r'"(?:proposal|code)":"([^"]+)"')
_MIXED_PARTS = ("text", "facts")


def sync_masks(log_id: int, index: int) -> None:
    """Mask what an entry's new redactions cover, and lift the masks of those that were overturned."""
    entry = db.session.get_one(LogEntry, (log_id, index))
    for redaction in db.session.scalars(select(Redaction).filter_by(log_id=log_id, index=index)).all():
        if redaction.state == "restored":
            actions.lift(redaction.code)
        elif redaction.state == "hidden" and not (
            redaction.removes_numbers or queries.list_masks(redaction.code)
        ):
            found = _find_hidden_texts(redaction) if redaction.follows_hiding else None
            for record, phrases in (
                _find_redacted_texts(redaction, entry) if found is None else found
            ).items():
                actions.redact(redaction.code, record, phrases, entry.place_id, redaction.state_since)
    if entry.kind == ENTRY_KIND:  # its record has just reread its corrected title
        for record in copies.find_titled([entry.subject_code or ""]).values():
            actions.reapply(record)


def _find_hidden_texts(redaction: Redaction) -> dict[Record, set[str]] | None:
    """Return what the log quotes of the hidden records and no redaction masks yet; None if that is not recorded."""
    query = select(Mask.table_name, Mask.row_key, MaskedPassage.phrases).join(MaskedPassage)
    rows = db.session.execute(query.where(Mask.cause == redaction.cause).distinct()).all()
    quoted = {(Record(table, key), text) for table, key, phrases in rows for text in json.loads(phrases)}
    found: dict[Record, set[str]] = defaultdict(set)
    for record, text in sorted(quoted - _load_masked_by_group(redaction)):
        found[record].add(text)
    return found if rows else None


def _find_redacted_texts(redaction: Redaction, entry: LogEntry) -> dict[Record, set[str]]:
    """Return the texts that a redaction takes away, by record.

    A summary or the facts may be redacted for something else that they say, so a text inside them counts only when
    no summary, facts or separate text shows it any more.
    """
    bodies = signed_parts.load_bodies(entry)
    owners = signed_parts.find_owners(entry, bodies)
    listed = {entry.subject_code or "", *_CODE.findall(bodies.get("facts", b"").decode())}
    found: dict[Record, set[str]] = defaultdict(set)
    masked = _load_masked_by_group(redaction)
    for part in redaction_queries.parts(redaction.id):
        if not (part.name in _MIXED_PARTS or part.name.startswith("said-")):
            continue
        body = (part.body or b"").decode()
        owner = owners.get(part.name, "")
        own = copies.find_titled([owner])
        for record in (own or copies.find_titled({*listed, *re.findall(r"[A-Z][A-Z0-9-]+", body)})).values():
            for column, text in queries.list_fields(record):
                if (record, text) in masked:
                    continue
                if (own and text == body) or (
                    rules.contains_copy(body, text) and not _is_readable(record, column, text, entry.place_id)
                ):
                    found[record].add(text)
    return found


def _load_masked_by_group(redaction: Redaction) -> set[tuple[Record, str]]:
    """Return what the redactions confirmed with this one already mask. They end together, so one mask serves all."""
    codes = [other.code for other in redaction_queries.list_confirmed_with(redaction)]
    masks = db.session.scalars(select(Mask).where(Mask.cause.in_(codes))).all() if codes else ()
    return {(queries.get_record(mask), text) for mask in masks for text in json.loads(mask.phrases or "[]")}


def _is_readable(record: Record, column: str, text: str, place_id: int) -> bool:
    parts = signed_parts.iter_quoting_parts(record, [(column, text)], place_id)
    return any(name in _MIXED_PARTS or name.startswith("said-") for _entry, name in parts)
