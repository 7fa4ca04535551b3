"""Work out what is rendered for the parts of log entries that are masked or replaced."""

from __future__ import annotations

import json
import zlib
from collections import defaultdict
from collections.abc import Collection, Mapping

from sqlalchemy import delete, insert, select

from micro_projects.disclosure.log.models import ContentPart, LogEntry
from micro_projects.disclosure.masks import queries
from micro_projects.disclosure.masks.entry_texts import EntryKey, EntryTexts, load_texts, match_entries
from micro_projects.disclosure.masks.models import Mask, MaskedPassage, ShownPart
from micro_projects.disclosure.masks.quotations import Quotation
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.extensions import db

PartKey = tuple[int, int, str]
"""(Log id, index, name)."""
REFRESHED = "entries whose masked copies may have changed"
"""The key in `Session.info` from which `log_entries` discloses them before the commit."""


def list_entry_keys(cause: str) -> set[EntryKey]:
    """Return the entries that are masked for a cause."""
    query = select(MaskedPassage.log_id, MaskedPassage.index).join(Mask).where(Mask.cause == cause)
    return {(log_id, index) for log_id, index in db.session.execute(query)}


def link_passages(mask: Mask, passages: Mapping[PartKey, Collection[str]], sources: Sources) -> None:
    """Make these the parts that a mask covers, with the phrases that each quotes."""
    unlink = (
        delete(MaskedPassage).filter_by(mask_id=mask.id).returning(MaskedPassage.log_id, MaskedPassage.index)
    )
    keys = {(log_id, index) for log_id, index in db.session.execute(unlink)}
    rows = [
        {
            "mask_id": mask.id,
            "log_id": log_id,
            "index": index,
            "name": name,
            "phrases": json.dumps(sorted(phrases), ensure_ascii=False),
        }
        for (log_id, index, name), phrases in passages.items()
    ]
    if rows:
        db.session.execute(insert(MaskedPassage), rows)
    refresh_entries(keys | {key[:2] for key in passages}, sources)


def load_quotations(
    keys: Collection[EntryKey], sources: Sources
) -> dict[EntryKey, dict[str, list[Quotation]]]:
    """Return what is masked in each part of these entries, the newest mask first."""
    query = (
        select(MaskedPassage, Mask)
        .join(Mask)
        .where(match_entries(MaskedPassage.log_id, MaskedPassage.index, keys))
    )
    quoted: dict[EntryKey, dict[str, list[Quotation]]] = {key: defaultdict(list) for key in keys}
    for passage, mask in db.session.execute(query.order_by(Mask.id.desc())).all():
        source = sources[queries.get_record(mask), mask.place_id]
        quoted[passage.log_id, passage.index][passage.name] += [
            Quotation(source, phrase, mask.placeholder) for phrase in json.loads(passage.phrases)
        ]
    return quoted


def compute_shown(entries: Mapping[EntryKey, EntryTexts], sources: Sources) -> dict[PartKey, bytes]:
    """Return the parts of these entries that are not rendered as they were signed."""
    quoted = load_quotations(entries, sources)
    readable: dict[EntryKey | None, dict[str, str]] = {None: {}}
    shown: dict[PartKey, bytes] = {}
    for key, texts in reversed(list(entries.items())):  # a replacement before what it replaces
        changed = texts.mask(
            {name: found for name, found in quoted[key].items() if name not in texts.redacted}
        )
        changed = {name: body for name, body in changed.items() if name not in texts.redacted}
        changed |= {
            name: readable[other][name] for name, other in texts.redacted.items() if name in readable[other]
        }
        readable[key] = {
            name: body for name, body in texts.bodies.items() if name not in texts.redacted
        } | changed
        shown |= {(*key, texts.get_part_name(name)): body.encode() for name, body in changed.items()}
    return shown


def refresh_entries(keys: Collection[EntryKey], sources: Sources) -> None:
    """Store what is rendered for these entries, after a mask or redaction has changed."""
    if not keys:
        return
    db.session.flush()
    entries = load_texts(keys)
    db.session.info.setdefault(REFRESHED, set()).update(entries)
    rows = [
        {"log_id": log_id, "index": index, "name": name, "body": body, "checksum": zlib.crc32(body, index)}
        for (log_id, index, name), body in compute_shown(entries, sources).items()
    ]
    db.session.execute(delete(ShownPart).where(match_entries(ShownPart.log_id, ShownPart.index, entries)))
    if rows:
        db.session.execute(insert(ShownPart), rows)
    for row in db.session:
        if isinstance(row, LogEntry | ContentPart):
            db.session.expire(row, ["shown_instead"])
