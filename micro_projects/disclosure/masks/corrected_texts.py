"""Follow a hidden text through the corrections that reworded its copies, which only the log keeps."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import select

from micro_projects.disclosure.corrections.rules import ENTRY_KIND
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks import queries, rules
from micro_projects.disclosure.masks.entry_texts import load_texts
from micro_projects.disclosure.masks.models import Mask
from micro_projects.disclosure.masks.quotations import Source
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.extensions import db


def list_wordings(mask: Mask, sources: Sources) -> list[tuple[str, str]]:
    """Return the (column, text) pairs that a mask covers, as stored and before and after each correction."""
    fields = queries.list_covered_fields(mask)
    if mask.placeholder != rules.HIDDEN:  # a redaction spares the correction that took a name out
        return fields
    source = sources[queries.get_record(mask), mask.place_id]
    edits = list(_iter_edits(source, mask.place_id))
    for kind, old, new in reversed(edits):
        if (
            kind in source.corrected_as and old and not rules.has_placeholder(old)
        ):  # its row has only the last
            fields += [
                (column, old) for column, text in fields if text == new and (column, old) not in fields
            ]
    for _kind, old, new in edits:
        for column, text in tuple(fields):
            reworded = rules.find_rewording(text, old=old, new=new)
            if reworded and reworded not in source.texts and (column, reworded) not in fields:
                fields.append((column, reworded))
    return fields


def is_corrected(mask: Mask, sources: Sources) -> bool:
    """Return whether a correction may have rewritten the mask's record in place."""
    source = sources[queries.get_record(mask), mask.place_id]
    return any(kind in source.corrected_as for kind, _old, _new in _iter_edits(source, mask.place_id))


def _iter_edits(source: Source, place_id: int) -> Iterator[tuple[str | None, str, str]]:
    """Yield the kind and the old and new texts of the corrections that may quote a record, oldest first."""
    query = select(LogEntry.log_id, LogEntry.index).filter_by(kind=ENTRY_KIND, place_id=place_id)
    keys = {(log_id, index) for log_id, index in db.session.execute(query)}
    for texts in load_texts(keys).values() if keys else ():
        foreign = texts.list_foreign_parts(source)
        for change in texts.list_changes():
            if {change.old, change.new} <= texts.bodies.keys() and not foreign[change.old]:
                yield texts.corrected_kind, texts.bodies[change.old], texts.bodies[change.new]
