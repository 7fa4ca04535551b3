"""Appending to the public log: the one function through which everything disclosed goes.

Runs inside the act's own transaction (acts are serial), so no act without its entry and no entry
without its act. RFC 6962 hashing (merkle), RFC 8785 canonical JSON (kernel.canonical).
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
from micro_projects.db import bulk
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure import hookspecs as disclosure_hooks
from micro_projects.disclosure.facts import own_parts
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, LogNode
from micro_projects.disclosure.log.run import Run
from micro_projects.disclosure.periods import lateness
from micro_projects.disclosure.periods.uptime_models import Outage
from micro_projects.extensions import db
from micro_projects.kernel import canonical
from micro_projects.kernel.disclosure import disclosure_kinds
from micro_projects.kernel.subject import Subject
from micro_projects.kernel.tlog import merkle
from micro_projects.web import preview
from micro_projects.web.i18n.messages import Sentence

VERSION = 1


class About(Protocol):
    """A subject's row (`community.journal.models.IsSubject`), or whatever else has its reference, code and place."""

    @property
    def ref(self) -> Subject: ...
    @property
    def code(self) -> str: ...
    @property
    def place_id(self) -> int: ...
    @property
    def path(self) -> str: ...


def disclose_about(
    about: About,
    kind: str,
    sentence: Sentence,
    at: datetime,
    facts: Mapping[str, Any] | None = None,
    **more: Any,
) -> LogEntry:
    """`disclose`, of a subject in its own place."""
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
    """Put one disclosure in the log and return its entry.

    `ref` and `code` name the subject; `facts` is the machine form (canonical JSON values, no person's
    secret; a natural person's name or own words marked by `own_parts`, so that each is a part by itself);
    `attachments` maps a part's name to (media type, bytes). The sentence's Chinese text is the binding
    part ``text``; it names no natural person but officials and council members.
    """
    disclosure_kinds[kind]  # a kind that no package lists is a mistake of the program
    if kind.endswith(lateness.KINDS):
        sentence = lateness.with_outage(sentence, _outage_before(at))
    one = preview.WouldPublish(
        kind,
        sentence,
        facts or {},
        attachments or {},
        _place_code(place_id),
        f"{ref.kind}:{code}" if ref and code else None,
        *(reason_code, supersedes, at),
    )
    preview.note(one)
    salted = _salted(sentence, one.facts, one.attachments)
    manifest = _manifest(salted)
    entry = _entry(one, content := hashlib.sha256(manifest).digest())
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
    _write(row, salted)
    if ref is not None:  # who follows the subject hears of it
        entered = Sentence(sentence.msgid, sentence.facts, f"{row.log_id}-{row.index}")
        disclosure_hooks.entry_disclosed.emit(ref.kind, ref, kind, entered, at)
    return row


def _place_code(place_id: int) -> str:
    known = run.places if (run := _run.get()) is not None else {}
    if place_id not in known:
        known[place_id] = db.session.scalars(*_code_of(place_id)).one()
    return known[place_id]


def _outage_before(at: datetime) -> Outage | None:
    known = run.outages if (run := _run.get()) is not None else {}
    if at not in known:
        known[at] = lateness.outage_before(at)
    return known[at]


@built_once
def _code_of(place_id: int) -> Select[str]:
    return select(Place.code).where(Place.id == place_id)


def _write(row: LogEntry, salted: Salted) -> None:
    if (run := _run.get()) is not None:
        run.put(row, salted)
        if row.kind.startswith("notice."):  # the notice's own row is going to name it
            run.store()
        return
    append(current_log(), row)
    parts = [(row.log_id, row.index, name, *part) for name, part in salted.items()]
    bulk.insert_rows(ContentPart, "log_id index name media salt body", parts)


def _entry(one: preview.WouldPublish, content: bytes) -> bytes:
    """The canonical JSON that is hashed as the leaf."""
    return canonical.dump_entry(
        {
            "content": f"sha256:{content.hex()}",
            "issued_at": one.at.isoformat(timespec="seconds"),
            "kind": one.kind,
            "place": one.place,
            "reason_code": one.reason_code,
            "subject": one.subject,
            "supersedes": one.supersedes,
            "v": VERSION,
        }
    )


Salted = dict[str, tuple[str, bytes, bytes]]
"""A part's media type, own salt (32 bytes) and bytes, by name."""


def _salted(
    sentence: Sentence, facts: Mapping[str, Any], attachments: Mapping[str, tuple[str, bytes]]
) -> Salted:
    plain, own = own_parts.take_apart(facts)
    parts = {
        "text": ("text/plain", sentence.chinese().encode()),
        "facts": ("application/json", canonical.dump(plain)),
        **{name: ("text/plain", text.encode()) for name, text in own.items()},
        **attachments,
    }
    return {name: (media, os.urandom(32), body) for name, (media, body) in parts.items()}


def _manifest(salted: Salted) -> bytes:
    parts: list[canonical.Value] = [
        {"hash": part_hash(salt, body).hex(), "media": media, "name": name, "size": len(body)}
        for name, (media, salt, body) in sorted(salted.items())
    ]
    return canonical.dump({"parts": parts, "v": VERSION})


_run: ContextVar[Run | None] = ContextVar("many_disclosures", default=None)


@contextmanager
def many() -> Iterator[None]:
    """Around an act that discloses hundreds of things: each has its entry as always, with far fewer statements.

    The entries come back detached. They are stored at the end, or when a notice is posted or the log is asked for.
    """
    db.session.flush()
    if _run.get() is not None:
        yield
        return
    log = current_log()
    run = Run(log.id, log.size, reader(log.id))
    token = _run.set(run)
    try:
        yield
        run.store()
    finally:
        _run.reset(token)


def append(log: Log, entry: LogEntry) -> None:
    """Put an entry at the locked head of a log, with the complete nodes it makes."""
    db.session.flush()
    connection = db.session.connection()
    size: int = connection.execute(*_grown(log.id)).scalar_one()
    attributes.set_committed_value(log, "size", size)
    entry.log_id, entry.index = log.id, size - 1
    db.session.add(entry)
    db.session.flush()
    nodes = merkle.appended(entry.index, entry.leaf, reader(log.id))
    bulk.insert_rows(LogNode, "log_id level index hash", [(log.id, *node) for node in nodes])


@built_once
def _grown(log_id: int) -> ReturningUpdate[int]:
    log = cast(Table, Log.__table__)
    return update(log).where(log.c.id == log_id).values(size=log.c.size + 1).returning(log.c.size)


def reader(log_id: int) -> merkle.Read:
    """Reads one stored node of a log."""

    def read(level: int, index: int) -> bytes:
        stored: bytes = db.session.scalars(*_node(log_id, level, index)).one()
        return stored

    return read


@built_once
def _node(log_id: int, level: int, index: int) -> Select[bytes]:
    return select(LogNode.hash).where(
        LogNode.log_id == log_id, LogNode.level == level, LogNode.index == index
    )


def part_hash(salt: bytes, body: bytes) -> bytes:
    """SHA-256(32-byte own salt ‖ bytes): a destroyed salt leaves nothing to guess the bytes by."""
    return hashlib.sha256(salt + body).digest()


_ANY_LOG = select(Log.id).limit(1)


def has_log() -> bool:
    """Whether the district's log has begun: before that there is nothing to write into."""
    return _run.get() is not None or db.session.scalar(_ANY_LOG) is not None


def current_log() -> Log:
    """The log written to: the newest."""
    if (run := _run.get()) is not None:
        run.store()
    return db.session.scalars(_NEWEST_LOG).one()


_NEWEST_LOG = select(Log).order_by(Log.id.desc()).limit(1)


def root(log: Log) -> bytes:
    """The log's root now (RFC 6962 §2.1)."""
    size = db.session.scalar(select(Log.size).where(Log.id == log.id))
    return merkle.root(size or 0, reader(log.id))


def begin_log(code: str, host: str, at: datetime) -> Log:
    """Start a log: once per district, and after the loss of a key."""
    log = Log(code=code, origin=f"{host}/log/{code}", size=0, made_at=at)
    db.session.add(log)
    db.session.flush()
    return log
