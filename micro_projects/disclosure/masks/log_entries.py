"""Publish that entries are masked, and the replacements of redacted parts."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.places.models import Place
from micro_projects.disclosure.log import entry_json
from micro_projects.disclosure.log.models import Log, LogEntry, Notice
from micro_projects.disclosure.log.writer import batch_log_writes, disclose
from micro_projects.disclosure.masks import rules, shown_parts
from micro_projects.disclosure.masks.entry_texts import EntryKey, load_texts, match_entries
from micro_projects.disclosure.masks.models import Mask
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.messages import build_message

_MASKED = N_("%(count)d条公开记录引用了已隐藏的内容，页面和文件中改用占位文字；编号、金额、结果和期限不变。")
_REPLACED = N_("公开日志%(log)s第%(index)d条被遮盖的部分，去除有关文字后重新公开。")


def disclose_mask(mask: Mask, keys: Collection[EntryKey], now: datetime) -> None:
    """Publish how many entries a mask covers, and which notices."""
    notices = (
        select(Notice.code).where(match_entries(Notice.log_id, Notice.log_index, keys)).order_by(Notice.id)
    )
    disclose(
        "mask",
        build_message(_MASKED, count=len(keys)),
        place_id=mask.place_id,
        path=db.session.get_one(Place, mask.place_id).path,
        at=now,
        facts={"masked_notices": list(db.session.scalars(notices))},
    )


def publish_replacements(redactions: Sequence[Redaction], now: datetime) -> None:
    """Publish what else the sealed parts say, for the redactions that followed a hiding.

    For any other, the passage is unknown. The redacted entries are then rendered from their replacements.
    """
    sources = Sources()
    entries = load_texts({(row.log_id, row.index) for row in redactions})
    quoted = shown_parts.load_quotations(entries, sources)
    with batch_log_writes():
        for row in redactions:
            key = (row.log_id, row.index)
            if row.replacement or not row.follows_hiding:
                continue
            names = {part.name.removeprefix(rules.COPY) for part in redaction_queries.parts(row.id)}
            if "text" in names:
                names.add(rules.ARGUMENTS)
            masked = entries[key].mask({name: found for name, found in quoted[key].items() if name in names})
            if rest := {
                name: body
                for name, body in masked.items()
                if body not in (*rules.PLACEHOLDERS, entries[key].bodies.get(name))
            }:
                _publish_replacement(row, entries[key].entry, rest, now)
    shown_parts.refresh_entries(entries, sources)


def _publish_replacement(row: Redaction, entry: LogEntry, bodies: Mapping[str, str], now: datetime) -> None:
    log = db.session.get_one(Log, row.log_id).code
    media = {line["name"].removeprefix(rules.COPY): line["media"] for line in entry_json.manifest(entry)}
    replacement = disclose(
        rules.REPLACEMENT,
        build_message(_REPLACED, log=log, index=row.index),
        place_id=row.place_id,
        path=row.path,
        at=now,
        ref=Subject(entry.subject_kind, entry.subject_id)
        if entry.subject_kind and entry.subject_id
        else None,
        code=entry.subject_code,
        facts={"index": row.index, "log": log, "redaction": row.code},
        attachments={
            rules.COPY + name: (media.get(name, "application/json"), body.encode())
            for name, body in sorted(bodies.items())
        },
    )
    row.replacement_log_id = replacement.log_id
    row.replacement_index = replacement.index
