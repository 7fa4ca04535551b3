"""Append entries to the public log. Everything that is published goes through `disclose`.

It runs in the caller's write transaction, and these are serialised, so an action and its entry commit together.
Hashing follows RFC 6962 (`merkle`) and canonical JSON follows RFC 8785 (`kernel.canonical`).
"""

from __future__ import annotations

import hashlib
import os
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from datetime import datetime
from typing import Any, Protocol, cast

from sqlalchemy import Select, Table, select, update
from sqlalchemy.orm import attributes
from sqlalchemy.sql.dml import ReturningUpdate

from micro_projects.community.places.models import Place
from micro_projects.cycles.labels import name_batch
from micro_projects.db import bulk
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.disclosure.extensions import outage_notes
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, LogNode
from micro_projects.disclosure.log.write_batch import WriteBatch
from micro_projects.disclosure.masks.figures import derive_figures_salt, hash_figures
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.batch import find_batch
from micro_projects.kernel.disclosure import disclosure_kinds
from micro_projects.kernel.subject import Subject
from micro_projects.kernel.tlog import merkle
from micro_projects.web import preview
from micro_projects.web.i18n.messages import Sentence
from micro_projects.web.pending_disclosure import WouldPublish

VERSION = 1
PAGE_REVISION = 4
"""The oldest revision of a bundle's page that may show a new entry. Signed, so that no bundle can pose as older."""


class DisclosureSubject(Protocol):
    """Anything with a subject reference, code and area, such as a `community.audit_trail.models.IsSubject` row."""

    @property
    def ref(self) -> Subject: ...
    @property
    def code(self) -> str: ...
    @property
    def place_id(self) -> int: ...
    @property
    def path(self) -> str: ...


def disclose_about(
    about: DisclosureSubject,
    kind: str,
    sentence: Sentence,
    at: datetime,
    facts: Mapping[str, Any] | None = None,
    **more: Any,
) -> LogEntry:
    """Append a public log entry about `about`, in its own area, and return the entry. See `disclose`."""
    return disclose(
        kind,
        sentence,
        place_id=about.place_id,
        path=about.path,
        at=at,
        ref=about.ref,
        code=about.code,
        facts=facts,
        **more,
    )


def disclose(
    kind: str,
    sentence: Sentence,
    *,
    place_id: int,
    path: str,
    at: datetime,
    ref: Subject | None = None,
    code: str | None = None,
    facts: Mapping[str, Any] | None = None,
    attachments: Mapping[str, tuple[str, bytes]] | None = None,
    reason_code: str | None = None,
    supersedes: int | None = None,
) -> LogEntry:
    """Append an entry to the public log and return it.

    `ref` and `code` identify the subject. `facts` holds canonical JSON values and no personal secrets; mark names
    and user text with `redactable_parts` so that each can be redacted. `attachments` maps part names to (media type,
    bytes). The Chinese text of `sentence` is the binding `text` part and may name no individuals except officials
    and council members.
    """
    disclosure_kinds[kind]  # raises for an unregistered kind, which is a programming error
    if kind.endswith(outage_notes.KINDS):
        sentence = outage_notes.with_outage(sentence, _find_outage_before(at))
    if (
        code
        and "year" in sentence.facts
        and "batch" not in sentence.facts
        and ref
        and ref.kind in ("cycle", "round")
    ):
        sentence = name_batch(find_batch(code), sentence)  # it names the year, but concerns one batch
    publication = WouldPublish(
        kind,
        sentence,
        facts or {},
        attachments or {},
        _get_place_code(place_id),
        f"{ref.kind}:{code}" if ref and code else None,
        *(reason_code, supersedes, at),
    )
    preview.collect_disclosure(publication)
    salted_parts = _build_salted_parts(sentence, publication.facts, publication.attachments)
    manifest = _build_manifest(salted_parts)
    entry = _serialise_entry(publication, content := hashlib.sha256(manifest).digest())
    row = LogEntry(
        entry=entry,
        leaf=merkle.leaf_hash(entry),
        manifest=manifest,
        content=content,
        kind=kind,
        issued_at=at,
        place_id=place_id,
        path=path,
        subject_kind=ref.kind if ref else None,
        subject_id=ref.id if ref else None,
        subject_code=code,
        sentence=sentence.msgid,
        sentence_facts=canonical.dump(sentence.kept()).decode(),
        supersedes=supersedes,
    )
    _write_entry(row, salted_parts)
    if ref is not None:  # notify the subject's followers
        linked_message = Sentence(sentence.msgid, sentence.facts, f"{row.log_id}-{row.index}")
        disclosure_hookspecs.entry_disclosed.emit(ref.kind, ref, kind, linked_message, at)
    return row


def _get_place_code(place_id: int) -> str:
    """Return an area's code, cached while log writes are batched."""
    cache = run.places if (run := _current_batch.get()) is not None else {}
    if place_id not in cache:
        cache[place_id] = db.session.scalars(*_select_place_code(place_id)).one()
    return cache[place_id]


def _find_outage_before(at: datetime) -> Outage | None:
    """Return the significant outage in the day before `at`, or None; cached while log writes are batched."""
    cache = run.outages if (run := _current_batch.get()) is not None else {}
    if at not in cache:
        cache[at] = outage_notes.outage_before(at)
    return cache[at]


@built_once
def _select_place_code(place_id: int) -> Select[str]:
    return select(Place.code).where(Place.id == place_id)


def _write_entry(row: LogEntry, salted_parts: Salted) -> None:
    """Append an entry and its parts to the log, or to the current batch if there is one."""
    if (run := _current_batch.get()) is not None:
        run.put(row, salted_parts)
        if row.kind.startswith("notice."):  # the notice row is about to reference this entry
            run.store()
        return
    append(current_log(), row)
    parts = [(row.log_id, row.index, name, *part) for name, part in salted_parts.items()]
    bulk.insert_rows(ContentPart, "log_id index name media salt body", parts)


def _serialise_entry(publication: WouldPublish, content_hash: bytes) -> bytes:
    """Return the entry's canonical JSON, which is hashed as the Merkle leaf."""
    return canonical.dump_entry(
        {
            "content": f"sha256:{content_hash.hex()}",
            "issued_at": publication.at.isoformat(timespec="seconds"),
            "kind": publication.kind,
            "place": publication.place,
            "reason_code": publication.reason_code,
            "subject": publication.subject,
            "supersedes": publication.supersedes,
            "v": VERSION,
        }
    )


Salted = dict[str, tuple[str, bytes, bytes]]
"""Each part's media type, 32-byte salt and content, by part name."""


def _build_salted_parts(
    sentence: Sentence, facts: Mapping[str, Any], attachments: Mapping[str, tuple[str, bytes]]
) -> Salted:
    """Split an entry's summary, facts, marked texts and attachments into parts, each with a new random salt."""
    plain, redactable_texts = redactable_parts.take_apart(facts)
    parts = {
        "text": ("text/plain", sentence.chinese().encode()),
        "facts": ("application/json", canonical.dump(plain)),
        **{name: ("text/plain", text.encode()) for name, text in redactable_texts.items()},
        **attachments,
    }
    return {name: (media, os.urandom(32), body) for name, (media, body) in parts.items()}


def _build_manifest(salted_parts: Salted) -> bytes:
    """Return the canonical JSON manifest that lists each part's name, media type, size and salted hash."""
    parts: list[canonical.Value] = []
    for name, (media, salt, body) in sorted(salted_parts.items()):
        figures = {"figures": hash_figures(derive_figures_salt(salt), body)} if media.endswith("json") else {}
        parts.append(
            {"hash": part_hash(salt, body).hex(), "media": media, "name": name, "size": len(body), **figures}
        )
    return canonical.dump({"page_revision": PAGE_REVISION, "parts": parts, "v": VERSION})


_current_batch: ContextVar[WriteBatch | None] = ContextVar("many_disclosures", default=None)


@contextmanager
def batch_log_writes() -> Iterator[None]:
    """Batch the log writes of a transaction that publishes hundreds of entries, to save SQL statements.

    Entries are returned detached. They are stored on exit, or earlier when a notice is posted or `current_log` is
    called.
    """
    db.session.flush()
    if _current_batch.get() is not None:
        yield
        return
    log = current_log()
    run = WriteBatch(log.id, log.size, reader(log.id))
    token = _current_batch.set(run)
    try:
        yield
        run.store()
    finally:
        _current_batch.reset(token)


def append(log: Log, entry: LogEntry) -> None:
    """Append `entry` to `log`, incrementing its size and storing the Merkle nodes that the entry completes."""
    db.session.flush()
    connection = db.session.connection()
    size: int = connection.execute(*_build_size_increment(log.id)).scalar_one()
    attributes.set_committed_value(log, "size", size)
    entry.log_id = log.id
    entry.index = size - 1
    db.session.add(entry)
    db.session.flush()
    nodes = merkle.appended(entry.index, entry.leaf, reader(log.id))
    bulk.insert_rows(LogNode, "log_id level index hash", [(log.id, *node) for node in nodes])


@built_once
def _build_size_increment(log_id: int) -> ReturningUpdate[int]:
    log = cast(Table, Log.__table__)
    return update(log).where(log.c.id == log_id).values(size=log.c.size + 1).returning(log.c.size)


def reader(log_id: int) -> merkle.Read:
    def read_node(level: int, index: int) -> bytes:
        stored: bytes = db.session.scalars(*_select_node_hash(log_id, level, index)).one()
        return stored

    return read_node


@built_once
def _select_node_hash(log_id: int, level: int, index: int) -> Select[bytes]:
    return select(LogNode.hash).where(
        LogNode.log_id == log_id, LogNode.level == level, LogNode.index == index
    )


def part_hash(salt: bytes, body: bytes) -> bytes:
    """Return SHA-256(salt ‖ body). Once the 32-byte salt is destroyed, the body cannot be guessed from the hash."""
    return hashlib.sha256(salt + body).digest()


_ANY_LOG = select(Log.id).limit(1)


def has_log() -> bool:
    return _current_batch.get() is not None or db.session.scalar(_ANY_LOG) is not None


def current_log() -> Log:
    """Return the newest log, which receives new entries, after storing any batched entries."""
    if (run := _current_batch.get()) is not None:
        run.store()
    return db.session.scalars(_NEWEST_LOG).one()


_NEWEST_LOG = select(Log).order_by(Log.id.desc()).limit(1)


def root(log: Log) -> bytes:
    """Return the log's current Merkle root (RFC 6962 §2.1)."""
    size = db.session.scalar(select(Log.size).where(Log.id == log.id))
    return merkle.root(size or 0, reader(log.id))


def begin_log(code: str, host: str, at: datetime) -> Log:
    """Create and return an empty log, at initial setup or as a successor after a key is lost."""
    log = Log(code=code, origin=f"{host}/log/{code}", size=0, made_at=at)
    db.session.add(log)
    db.session.flush()
    return log
