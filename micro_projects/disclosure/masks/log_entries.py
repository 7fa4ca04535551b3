"""Publish that entries are masked, the hashes of their masked copies, and the replacements of redacted parts."""

from __future__ import annotations

import json
from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import event, select
from sqlalchemy.orm import Session

from micro_projects.community.places.models import Place
from micro_projects.disclosure.log import entry_json
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, Notice
from micro_projects.disclosure.log.writer import batch_log_writes, disclose, part_hash
from micro_projects.disclosure.masks import rules, shown_parts
from micro_projects.disclosure.masks.entry_texts import EntryKey, load_texts, match_entries
from micro_projects.disclosure.masks.models import Mask, MaskedPassage
from micro_projects.disclosure.masks.sources import Sources
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.subject import Subject
from micro_projects.web import context
from micro_projects.web.i18n.messages import build_message

_MASKED = N_("%(count)d条公开记录引用了已隐藏的内容，页面和文件中改用占位文字；编号、金额、结果和期限不变。")
_COPIES = N_("公开记录中有%(count)d个部分改用、更换或停用不含隐藏文字的副本。")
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


@event.listens_for(db.session, "before_commit")
def _disclose_refreshed(session: Session) -> None:
    """Disclose the copies once for each transaction, whichever actions changed them and however often."""
    if keys := session.info.pop(shown_parts.REFRESHED, None):
        disclose_copies(keys, context.now())


def disclose_copies(keys: Collection[EntryKey], now: datetime) -> None:
    """Publish the hash and causes of each masked copy in these entries that differs from what was last published."""
    lines: dict[int, list[dict[str, Any]]] = {}
    entries = select(LogEntry.log_id, LogEntry.index, LogEntry.place_id, Log.code).join(
        Log, Log.id == LogEntry.log_id
    )
    owners = {
        (log_id, index): (place_id, log)
        for log_id, index, place_id, log in db.session.execute(
            entries.where(match_entries(LogEntry.log_id, LogEntry.index, keys))
        )
    }
    disclosed = load_disclosed_copies({place_id for place_id, _log in owners.values()})
    causes: dict[EntryKey, set[str]] = {key: set() for key in owners}
    passages = select(MaskedPassage.log_id, MaskedPassage.index, Mask.cause).join(Mask)
    for log_id, index, cause in db.session.execute(
        passages.where(match_entries(MaskedPassage.log_id, MaskedPassage.index, owners))
    ):
        causes[log_id, index].add(cause)
    parts = select(ContentPart).where(match_entries(ContentPart.log_id, ContentPart.index, owners))
    for part in db.session.scalars(parts.order_by(ContentPart.log_id, ContentPart.index, ContentPart.name)):
        place_id, log = owners[part.log_id, part.index]
        copy = part.masked_copy
        line = {
            "copy_hash": part_hash(entry_json.derive_copy_salt(part), copy).hex() if copy else None,
            "index": part.index,
            "log": log,
            "mask_causes": sorted(causes[part.log_id, part.index]) if copy else [],
            "masked_part": part.name,
        }
        earlier = disclosed.get((log, part.index, part.name))
        if line != earlier[0] if earlier else copy:
            lines.setdefault(place_id, []).append(line)
    for place_id, changed in lines.items():
        disclose(
            rules.COPIES,
            build_message(_COPIES, count=len(changed)),
            place_id=place_id,
            path=db.session.get_one(Place, place_id).path,
            at=now,
            facts={"masked_copies": changed},
        )


def load_disclosed_copies(
    place_ids: Collection[int],
) -> dict[tuple[str, int, str], tuple[dict[str, Any], str, int]]:
    """Return, by (log, index, part), what was last published about its copy, and in which log and entry."""
    query = (
        select(ContentPart.body, Log.code, LogEntry.index)
        .join_from(LogEntry, Log, Log.id == LogEntry.log_id)
        .join(ContentPart, (ContentPart.log_id == LogEntry.log_id) & (ContentPart.index == LogEntry.index))
        .where(LogEntry.kind == rules.COPIES, LogEntry.place_id.in_(place_ids), ContentPart.name == "facts")
        .order_by(LogEntry.log_id, LogEntry.index)
    )
    return {
        (line["log"], line["index"], line["masked_part"]): (line, log, index)
        for body, log, index in db.session.execute(query)
        for line in json.loads(body or b"")["masked_copies"]
    }


def publish_replacements(redactions: Sequence[Redaction], now: datetime) -> None:
    """Publish what else the sealed parts say, for the redactions that followed a hiding or remove numbers.

    For any other, the passage is unknown. The redacted entries are then rendered from their replacements.
    """
    sources = Sources()
    entries = load_texts({(row.log_id, row.index) for row in redactions})
    quoted = shown_parts.load_quotations(entries, sources)
    numbers = _load_numbers([row.code for row in redactions if row.removes_numbers])
    with batch_log_writes():
        for row in redactions:
            key = (row.log_id, row.index)
            if row.replacement or not (row.follows_hiding or row.removes_numbers):
                continue
            names = {part.name.removeprefix(rules.COPY) for part in redaction_queries.parts(row.id)}
            if "text" in names:
                names.add(rules.ARGUMENTS)
            masked = entries[key].mask({name: found for name, found in quoted[key].items() if name in names})
            if row.removes_numbers:  # also from names and figures, which no mask covers
                bodies = {name: masked.get(name, entries[key].bodies[name]) for name in names}
                masked = {name: rules.remove_numbers(body, numbers) for name, body in bodies.items()}
            if rest := {
                name: body
                for name, body in masked.items()
                if body not in (*rules.PLACEHOLDERS, entries[key].bodies.get(name))
            }:
                _publish_replacement(row, entries[key].entry, rest, now)
    shown_parts.refresh_entries(entries, sources)


def _load_numbers(causes: Sequence[str]) -> set[str]:
    stored = db.session.scalars(select(Mask.phrases).where(Mask.cause.in_(causes))) if causes else ()
    return {passage for phrases in stored for passage in json.loads(phrases or "[]")}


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
