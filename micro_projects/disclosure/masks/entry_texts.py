"""The texts of log entries, loaded together, with what is needed to mask them."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, SQLColumnExpression, false, or_, select

from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.corrections.rules import ENTRY_KIND
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.masks import rules
from micro_projects.disclosure.masks.quotations import Quotation, Source
from micro_projects.disclosure.redactions.models import Redaction, RedactionPart
from micro_projects.disclosure.redactions.rules import IN_FORCE
from micro_projects.extensions import db
from micro_projects.web.i18n.messages import format_message

EntryKey = tuple[int, int]
"""(Log id, index)."""


class Change(NamedTuple):
    """A corrected field, with the names of the parts that hold its texts and the code of its record."""

    field: str
    old: str
    new: str
    about: str


def _get_part(value: object) -> str:
    return str(value.get("part", "")) if isinstance(value, dict) else ""


@dataclass(slots=True)
class EntryTexts:
    """An entry's text parts. A replacement's go by the names of the parts that they replace."""

    entry: LogEntry
    bodies: dict[str, str] = field(default_factory=dict)
    """Including those that are sealed but not yet destroyed."""
    redacted: dict[str, EntryKey | None] = field(default_factory=dict)
    """The replacement of each redacted part, if it has one."""
    facts: dict[str, Any] = field(default_factory=dict)
    replaces: EntryTexts | None = None

    @property
    def first(self) -> EntryTexts:
        """The entry that first published these parts."""
        return self.replaces.first if self.replaces else self

    @property
    def corrected_kind(self) -> str | None:
        """The kind of record that it corrects, if any."""
        return self.first.facts.get("corrected_record")

    def get_part_name(self, name: str) -> str:
        """Return the name under which this entry stores a text."""
        return rules.COPY + name if self.entry.kind == rules.REPLACEMENT else name

    def list_foreign_parts(self, source: Source) -> dict[str, bool]:
        """Return which parts belong to other records."""
        foreign = source.list_foreign_parts(self.first.facts, self.entry.subject_code or "")
        # No other correction quotes a post: one that imitates a receipt must not blank that receipt's history.
        may_quote = source.is_titled or self.corrected_kind in ("notice", "minutes", *source.corrected_as)
        for change in self.list_changes():
            if not may_quote or source.is_foreign_field(
                change.field, self.first.bodies.get(change.about, "")
            ):
                foreign |= {name: True for name in (change.old, change.new) if name}
        return foreign

    def list_changes(self) -> list[Change]:
        """Return what a correction changed; nothing for other entries."""
        changes = self.first.facts.get("changes", ()) if self.first.entry.kind == ENTRY_KIND else ()
        return [
            Change(
                change["field"],
                old=_get_part(change["old_value"]),
                new=_get_part(change["new_value"]),
                about=_get_part(change.get("field_of")),
            )
            for change in changes
        ]

    def mask(self, quoted: Mapping[str, Sequence[Quotation]]) -> dict[str, str]:
        """Return these parts without their quotations.

        Summaries and minutes are recomposed from masked values, so their figures cannot be covered.
        """
        masked = {}
        list_foreign_parts = cache(self.list_foreign_parts)
        for name in quoted.keys() & self.bodies.keys():
            if name == "minutes":
                masked[name] = disclosure_hookspecs.compose_minutes(self.entry.subject_id or 0)
                continue
            masked[name] = self.bodies[name]
            for quotation in sorted(quoted[name], key=lambda quotation: -len(quotation.phrase)):
                masked[name] = quotation.mask_part(name, masked[name], list_foreign_parts(quotation.source))
        if rules.ARGUMENTS in masked:
            masked["text"] = format_message(
                self.first.entry.sentence, json.loads(masked[rules.ARGUMENTS]), "zh"
            )
        return masked


def match_entries(
    log_id: SQLColumnExpression[Any], index: SQLColumnExpression[Any], keys: Collection[EntryKey]
) -> ColumnElement[bool]:
    """Return the SQL condition that two columns name one of these entries."""
    logs = {log for log, _index in keys}
    return or_(
        false(), *((log_id == log) & index.in_([key[1] for key in keys if key[0] == log]) for log in logs)
    )


def load_texts(keys: Collection[EntryKey]) -> dict[EntryKey, EntryTexts]:
    """Return these entries with all that they replace or are replaced by, oldest first."""
    wanted, redactions = _follow_replacements(keys)
    entries = select(LogEntry).where(match_entries(LogEntry.log_id, LogEntry.index, wanted))
    loaded = {
        (entry.log_id, entry.index): EntryTexts(entry)
        for entry in db.session.scalars(entries.order_by(LogEntry.log_id, LogEntry.index))
    }
    parts = select(
        ContentPart.log_id, ContentPart.index, ContentPart.name, ContentPart.body, ContentPart.shown_instead
    )
    parts = parts.where(
        match_entries(ContentPart.log_id, ContentPart.index, wanted), ~ContentPart.media.startswith("image/")
    )
    for log_id, index, name, body, shown in db.session.execute(parts):
        texts = loaded[log_id, index]
        _add_part(texts, name, body, texts.entry.sentence_facts)
        if name == "facts" and shown and not body:
            texts.facts = json.loads(shown)
    for redaction, sealed in redactions:
        texts = loaded[redaction.log_id, redaction.index]
        if redaction.replacement:
            loaded[redaction.replacement].replaces = texts
        if redaction.state in IN_FORCE:
            names = _add_part(texts, sealed.name, sealed.body, sealed.sentence_facts)
            texts.redacted |= dict.fromkeys(names, redaction.replacement)
    return loaded


def _add_part(texts: EntryTexts, stored_name: str, body: bytes | None, arguments: str) -> list[str]:
    """Add a part, and return the names of the texts that are redacted with it."""
    name = stored_name.removeprefix(rules.COPY)
    if texts.get_part_name(name) != stored_name:
        return []  # a replacement's own summary or facts
    if body is not None:
        texts.bodies[name] = body.decode(errors="replace")
        if stored_name == "text":
            texts.bodies[rules.ARGUMENTS] = arguments
        elif stored_name == "facts":
            texts.facts = json.loads(body)
    return [name, rules.ARGUMENTS] if name == "text" else [name]


def _follow_replacements(
    keys: Collection[EntryKey],
) -> tuple[set[EntryKey], list[tuple[Redaction, RedactionPart]]]:
    query = (
        select(Redaction, RedactionPart)
        .join(RedactionPart, RedactionPart.redaction_id == Redaction.id)
        .where(
            Redaction.confirmed_at.is_not(None),
            match_entries(Redaction.log_id, Redaction.index, keys)
            | match_entries(Redaction.replacement_log_id, Redaction.replacement_index, keys),
        )
    )
    rows = [(redaction, part) for redaction, part in db.session.execute(query)]
    reached = {key for row, _part in rows for key in ((row.log_id, row.index), row.replacement) if key}
    return _follow_replacements({*keys, *reached}) if reached - set(keys) else (set(keys), rows)
