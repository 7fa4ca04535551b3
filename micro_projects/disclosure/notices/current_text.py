"""A notice as it reads after its corrections. Its own log entry never changes."""

from __future__ import annotations

import json
from typing import Any, NamedTuple

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections import rules as correction_rules
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.prices import mark_facts
from micro_projects.disclosure.log.event_listeners import phases_of
from micro_projects.disclosure.log.models import LogEntry, Notice
from micro_projects.disclosure.notices import display
from micro_projects.disclosure.notices.postponement import describe_postponement
from micro_projects.extensions import db
from micro_projects.web.i18n.locale import language, translate_signed
from micro_projects.web.i18n.messages import format_message

KIND = "notice"


class Published(NamedTuple):
    """What a notice's entry and its corrections say. `facts` is None and `arguments` empty if they are redacted."""

    facts: dict[str, Any] | None
    arguments: dict[str, Any]
    wording: str = ""
    """The Chinese summary, if a correction made it other than its arguments give it."""


def read_published(notice: Notice, entry: LogEntry, facts: dict[str, Any] | None) -> Published:
    """Apply a notice's corrections to the `facts` of its entry. Only a corrected notice costs a query."""
    values = correction_queries.load_new_values(notice.code, KIND) if notice.corrected_at else {}
    facts = correction_rules.patch_facts(facts, values) if values else facts
    if not entry.shown_facts:
        return Published(facts, {})
    prefix = f"{correction_rules.SUMMARY}-"
    arguments = correction_rules.patch_facts(json.loads(entry.shown_facts), values, prefix)
    wording = values.get(correction_rules.SUMMARY, "")
    if wording and wording == format_message(entry.sentence, arguments, "zh"):
        wording = ""
    return Published(facts, arguments, wording)


def read_notice(
    notice: Notice, entry: LogEntry, facts: dict[str, Any] | None
) -> tuple[str, dict[str, Any] | None]:
    """Return a notice's summary and `facts` as corrected, with `void` set in whatever has lost its basis."""
    facts, arguments, summary = read_published(notice, entry, facts)
    void_codes = [] if notice.is_void else notice.void_codes.split()
    if void_codes and "count" in arguments:
        arguments["count"] -= len(void_codes)
    if not entry.shown_facts:
        summary = display.sentence(entry)
    summary = summary or format_message(translate_signed(entry.sentence), arguments, language())
    gap = " " if language() == "en" else ""
    if notice.has_corrected_price:
        facts = facts and mark_facts(facts)
        summary = gap.join([summary, *_list_price_corrections(notice)])
    if notice.postponed_at:
        facts = facts and facts | {"phases": phases_of(cycle_queries.by_id(notice.cycle_id))}
        summary = gap.join([summary, describe_postponement(notice.cycle_id)])
    if notice.is_void:
        summary = _("本公示的依据已失效，不予生效。原内容：%(summary)s", summary=summary)
    elif void_codes:
        codes = _("、").join(void_codes)
        summary = _("%(summary)s%(codes)s的依据已失效，不随本公示生效。", summary=summary, codes=codes)
    if facts and "proposals" in facts:
        facts = {**facts, "proposals": [_annotate_text(_drop_pass_reason(row)) for row in facts["proposals"]]}
    return summary, _mark_void(notice, facts) if facts and notice.void_codes else facts


def _drop_pass_reason(row: Any) -> Any:
    """Leave out why a merged or withdrawn proposal passed screening, which would read as the reason for its end."""
    has_left = (
        isinstance(row, dict) and row.get("outcome") in ("merged", "withdrawn") and not row.get("ground")
    )
    return {**row, "reason": None} if has_left and row.get("reason") else row


def _annotate_text(row: Any) -> Any:
    """Let a text read the same, whether it was corrected after the notice or before, when its notes stand beside it."""
    if not isinstance(row, dict) or not isinstance(row.get("text"), dict):
        return row
    names = row.keys() & row["text"].keys() & {"title", *correction_rules.NOTED_FIELDS}
    return {**row, "text": row["text"] | {name: row[name] for name in names}}


def _list_price_corrections(notice: Notice) -> list[str]:
    history = correction_queries.list_price_corrections(notice.code)
    return list({row.correction.code: display.sentence(row.entry) for row in history}.values())


def _mark_void(notice: Notice, facts: dict[str, Any]) -> dict[str, Any]:
    marked = {**facts, "void": True} if notice.is_void else dict(facts)
    for key in facts.keys() & {"proposals", "projects"}:
        marked[key] = [
            {**row, "void": True} if notice.is_void_for(row.get("proposal") or row["code"]) else row
            for row in facts[key]
        ]
    return marked


def read_summary(notice: Notice, entry: LogEntry) -> str:
    return read_notice(notice, entry, None)[0]


def find_latest_correction(notice: Notice) -> LogEntry | None:
    query = (
        select(LogEntry)
        .join(Correction, (Correction.log_id == LogEntry.log_id) & (Correction.log_index == LogEntry.index))
        .where(Correction.code == notice.code, Correction.kind == KIND)
        .order_by(LogEntry.log_id.desc(), LogEntry.index.desc())
    )
    return db.session.scalar(query.limit(1)) if notice.corrected_at else None
