"""Find the chain of log entries that correct one another, and compare two versions."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any, NamedTuple

from sqlalchemy import Executable, select

from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.facts import layout as fact_layout
from micro_projects.disclosure.facts.layout import FactBlock
from micro_projects.disclosure.facts.values import FactContext
from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.notices import page_queries
from micro_projects.extensions import db
from micro_projects.kernel import word_diff

LONGEST_CHAIN = 100


def chain(entry: LogEntry) -> Sequence[LogEntry]:
    """Return the chain of corrections that includes `entry`, newest first, in one query."""
    return db.session.scalars(*_select_correction_chain(entry.log_id, entry.index)).all()


@built_once
def _select_correction_chain(log_id: int, index: int) -> Executable:
    """Follow `supersedes` back to the original entry, then forward to all corrections."""
    entries = select(LogEntry.index, LogEntry.supersedes)
    in_log = LogEntry.log_id == log_id
    start = entries.where(in_log, LogEntry.index == index).cte("earlier", recursive=True)
    earlier = start.union(entries.where(in_log, LogEntry.index == start.c.supersedes))
    first = select(earlier.c.index, earlier.c.supersedes).cte("chain", recursive=True)
    # disables an index that makes newer SQLite versions scan the entire log
    by_no_index = LogEntry.log_id + 0 == log_id
    full_chain = first.union(entries.where(by_no_index, LogEntry.supersedes == first.c.index))
    return (
        select(LogEntry)
        .where(in_log, LogEntry.index.in_(select(full_chain.c.index)))
        .order_by(LogEntry.index.desc())
        .limit(LONGEST_CHAIN)
    )


class Change(NamedTuple):
    """A labelled word-level difference between two versions of an entry."""

    label: str
    parts: list[word_diff.Change]


def changes(old: dict[str, ContentPart], new: dict[str, ContentPart], kind: str = "") -> list[Change]:
    """Return word-level differences in the summary, then in each fact, skipping redacted content."""
    differences = []
    before = _get_summary_text(old)
    after = _get_summary_text(new)
    if before is not None and after is not None and before != after:
        differences.append(Change("", word_diff.changes(before, after)))
    facts = page_queries.facts_of(new)
    old_lines = _flatten_facts(page_queries.facts_of(old), kind)
    new_lines = _flatten_facts(facts, kind)
    # A supplement lists only what changed, so facts that it omits are not deletions.
    removed_labels = (
        []
        if facts is None or facts.get("supplement")
        else [label for label in old_lines if label not in new_lines]
    )
    for label in [*new_lines, *removed_labels]:
        old_text = old_lines.get(label, "")
        new_text = new_lines.get(label, "")
        if old_text != new_text:
            differences.append(Change(label, word_diff.changes(old_text, new_text)))
    return differences


def _get_summary_text(parts: dict[str, ContentPart]) -> str | None:
    part = parts.get("text")
    return part.shown_body.decode() if part is not None and part.shown_body is not None else None


def _flatten_facts(facts: dict[str, Any] | None, kind: str) -> dict[str, str]:
    """Key the display strings by label path for comparison, leaving out the period and cycle rules."""
    lines: dict[str, str] = {}
    if facts:
        _collect_block_lines(
            fact_layout.block(facts, without=fact_layout.PERIOD | {"pack"}, at=FactContext(kind)), "", lines
        )
    return lines


def _collect_block_lines(block: FactBlock, prefix: str, lines: dict[str, str]) -> None:
    """Add a block's formatted values to `lines`, keyed by label path under the prefix `prefix`."""
    for label, fact in (*block.lines, *block.prose):
        lines[f"{prefix}{label}"] = fact.text
    for table in block.tables:
        for number, row in enumerate(table.rows, 1):
            cells = [cell.text for cell in row if cell is not None]
            lines[f"{prefix}{table.title} {number}"] = " ".join(cells)
    for inner in block.inner:
        _collect_block_lines(inner, f"{prefix}{inner.title} › ", lines)
