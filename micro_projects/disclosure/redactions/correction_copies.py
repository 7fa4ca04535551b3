"""Find where published corrections repeat the text that is to be redacted."""

from __future__ import annotations

import json
from collections.abc import Collection

from sqlalchemy import select

from micro_projects.disclosure.corrections.rules import ENTRY_KIND, NOTED_FIELDS, get_recorded_place
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks.rules import contains_copy, iter_part_owners, strip_final_stop
from micro_projects.disclosure.redactions import queries
from micro_projects.extensions import db


def load_corrected_subjects(place_ids: Collection[int]) -> set[int | None]:
    return set(
        db.session.scalars(
            select(LogEntry.subject_id).where(LogEntry.kind == ENTRY_KIND, LogEntry.place_id.in_(place_ids))
        )
    )


def find_in_corrections(
    entry: LogEntry, names: Collection[str], passages: Collection[str] | None = None
) -> dict[LogEntry, set[str]]:
    """Return the parts of other corrections that repeat these parts of an entry.

    The result of a clerical correction says the same as the original, so it counts too. That of a material one does
    not: it may be the very correction that took a name out.

    `passages` is the hidden text, if that is why the parts are redacted. A shared part also quotes other records,
    whose corrections must stay.
    """
    texts = _load_texts(entry)
    stated = json.loads(texts.get("facts", "{}"))
    owners = dict(iter_part_owners(stated, ""))
    owners["answer"] = stated.get("notice", "")  # an objection's answer is corrected under its notice
    redacted = [texts[name] for name in names if name in texts]
    repeated: list[str] = []
    query = select(LogEntry).where(
        LogEntry.kind == ENTRY_KIND,
        LogEntry.place_id == entry.place_id,
        (LogEntry.subject_id == entry.subject_id)
        | (LogEntry.issued_at == entry.issued_at)  # a correction's copies in a batch's notices
        | LogEntry.subject_code.in_([owners.get(name, "") for name in names]),
    )
    found: dict[LogEntry, set[str]] = {}
    for correction in db.session.scalars(query.order_by(LogEntry.log_id, LogEntry.index)).all():
        parts = _load_texts(correction)
        facts = json.loads(parts.get("facts", "{}"))
        for change in facts.get("changes", ()) if correction is not entry else ():
            values = (change["old_value"], change["new_value"])
            pair = {value["part"] for value in values if isinstance(value, dict)} & parts.keys()
            same = {name for name in pair if _is_copy(parts[name], redacted, passages)}
            same |= {name for name in pair if _is_copy(parts[name], repeated, None)}
            if same:
                found.setdefault(correction, set()).update(pair if facts["clerical"] else same)
                repeated += [parts[name] for name in found[correction]]
    noted = _find_noted_places(entry, redacted)
    for correction in found:
        noted |= _find_noted_places(correction, repeated)
    return found | {notice: parts for notice, parts in noted.items() if notice is not entry}


def _find_noted_places(entry: LogEntry, texts: Collection[str]) -> dict[LogEntry, set[str]]:
    """Return the parts in which later notices print a correction's text beside the hashed text."""
    if entry.kind != ENTRY_KIND or entry.subject_kind not in ("proposal", "project"):
        return {}
    query = select(LogEntry).where(LogEntry.place_id == entry.place_id, LogEntry.issued_at >= entry.issued_at)
    found: dict[LogEntry, set[str]] = {}
    for notice in db.session.scalars(query.where(LogEntry.kind.startswith("notice.D"))).all():
        parts = _load_texts(notice)
        for row in json.loads(parts.get("facts", "{}")).get("proposals", ()):
            for noted in map(row.get, NOTED_FIELDS):
                if isinstance(noted, dict) and parts.get(noted["part"]) in texts:
                    found.setdefault(notice, set()).add(noted["part"])
    return found


def _is_copy(value: str, texts: Collection[str], passages: Collection[str] | None) -> bool:
    """Return whether one of `texts` contains `value`. If `passages` is given, `value` must also overlap one."""
    is_related = passages is None or any(
        strip_final_stop(passage) in value or strip_final_stop(value) in passage for passage in passages
    )
    return is_related and any(
        contains_copy(text, value) or text == get_recorded_place(value) for text in texts
    )


def _load_texts(entry: LogEntry) -> dict[str, str]:
    return {
        name: part.body.decode()
        for name, part in queries.content(entry.log_id, entry.index).items()
        if part.body and part.media in ("text/plain", "application/json")
    }
