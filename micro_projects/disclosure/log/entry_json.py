"""The JSON form of a log entry, shared by pages, batches and evidence bundles (docs/reference/log-format.md).

It can be verified offline: the entry hashes to its leaf, the manifest to the entry's content hash, and each salted
part to its manifest line. It changes only through hiding and redaction.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterator, Mapping
from typing import Any

from sqlalchemy import ColumnElement, String, and_, cast, select

from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks.figures import derive_figures_salt
from micro_projects.extensions import db
from micro_projects.kernel import canonical

BATCH = 256
"""Entries per batch, equal to the size of an entries tile."""
TEXTS = frozenset({"text/plain", "application/json"})
"""Media types that are inlined in the JSON. Other parts are separate files."""
Parts = Mapping[str, ContentPart]


def serialise_entry(
    log: str, entry: LogEntry, parts: Parts, folder: str = "parts", *, unmasked: bool = False
) -> bytes:
    """Return a log entry with its manifest and parts as JSON.

    Binary parts are referenced under `folder`. `unmasked` includes hidden text, for auditors.
    """
    signed: dict[str, Any] = {}
    masked: dict[str, Any] = {}
    for line in manifest(entry):
        part = parts.get(name := line["name"])
        signed[name] = None
        if part is None or part.body is None or part.salt is None:
            continue
        if (copy := part.masked_copy) is None or unmasked:
            signed[name] = _serialise_part(part, part.salt, part.body, folder)
            continue
        masked[name] = _serialise_part(part, derive_copy_salt(part), copy, folder)
        if "figures" in line:
            masked[name]["figures_salt"] = derive_figures_salt(part.salt).hex()
    value = {
        "log": log,
        "index": entry.index,
        "entry": entry.entry.decode(),
        "manifest": entry.manifest.decode(),
        "parts": signed,
        **({"masked": masked} if masked else {}),
    }
    return json.dumps(value, ensure_ascii=False, separators=(",", ":")).encode()


def _serialise_part(part: ContentPart, salt: bytes, body: bytes, folder: str) -> dict[str, Any]:
    content = {"text": body.decode()} if is_text(part) else {"file": f"{folder}/{part.name}"}
    return {"media": part.media, "size": len(body), "salt": salt.hex(), **content}


def derive_copy_salt(part: ContentPart) -> bytes:
    """Return the salt of a part's masked copy. Each copy has its own, since a later one may hide more."""
    return hashlib.sha256(b"copy" + (part.salt or b"") + (part.masked_copy or b"")).digest()


def is_text(part: ContentPart) -> bool:
    """Return whether a log entry's content part is plain text or JSON, and so is inlined in the entry's JSON form."""
    return part.media in TEXTS


def manifest(entry: LogEntry) -> list[dict[str, Any]]:
    """Return the parts listed in an entry's manifest (name, media type, size, salted hash), sorted by name."""
    loaded: Any = canonical.load(entry.manifest)
    parts: list[dict[str, Any]] = loaded["parts"]
    return parts


def compute_etag(form: bytes) -> str:
    return hashlib.sha256(form).hexdigest()[:32]


def batch_size(log: Log, number: int) -> int:
    """Download batches count from 0, and a full one has 256 entries."""
    return max(0, min(BATCH, log.size - number * BATCH))


def batch_tag(log: Log, number: int) -> str:
    """Return the ETag of a download batch of log entries, computed without building it."""
    low = number * BATCH
    query = (
        select(ContentPart.index, ContentPart.name, ContentPart.body.is_(None), ContentPart.shown_instead)
        .where(
            ContentPart.log_id == log.id,
            ContentPart.index.between(low, low + BATCH - 1),
            ContentPart.body.is_(None) | ContentPart.shown_instead.is_not(None),
        )
        .order_by(ContentPart.index, ContentPart.name)
    )
    withheld = [repr(tuple(row)) for row in db.session.execute(query)]
    fingerprint = "\n".join([log.code, str(low), str(batch_size(log, number)), *withheld])
    return hashlib.sha256(fingerprint.encode()).hexdigest()[:32]


def batch(log_id: int, code: str, number: int, size: int) -> Iterator[bytes]:
    """Stream the first `size` entries of batch `number` (256 each) as JSON lines, from two queries."""
    low = number * BATCH
    for entry, parts in read(log_id, LogEntry.index.between(low, low + size - 1)):
        yield serialise_entry(code, entry, parts) + b"\n"


def read(
    log_id: int, which: ColumnElement[bool], *, as_text: bool = False
) -> Iterator[tuple[LogEntry, Parts]]:
    """Stream entries with their parts in index order; `as_text` sorts like file names: 1, 10, 2."""
    order = cast(LogEntry.index, String) if as_text else LogEntry.index
    entries = db.session.scalars(
        select(LogEntry)
        .where(LogEntry.log_id == log_id, which)
        .order_by(order)
        .execution_options(yield_per=64)
    )
    of_entry = and_(ContentPart.log_id == LogEntry.log_id, ContentPart.index == LogEntry.index)
    part_rows = iter(
        db.session.scalars(
            select(ContentPart)
            .join(LogEntry, of_entry)
            .where(LogEntry.log_id == log_id, which)
            .order_by(order, ContentPart.name)
            .execution_options(yield_per=64)
        )
    )
    next_part = next(part_rows, None)
    for entry in entries:
        parts: dict[str, ContentPart] = {}
        while next_part is not None and next_part.index == entry.index:
            parts[next_part.name] = next_part
            next_part = next(part_rows, None)
        yield entry, parts
