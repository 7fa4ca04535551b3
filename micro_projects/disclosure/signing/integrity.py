"""Data integrity checks for invariant 10: checkpoints, cosignatures, the signer's state and log succession."""

from __future__ import annotations

import json
from collections.abc import Iterator
from datetime import datetime
from itertools import pairwise
from pathlib import Path
from typing import Any

from flask import current_app
from sqlalchemy import func, select

from micro_projects.community.audit_trail.upgrade_record import is_during_upgrade
from micro_projects.db.transactions import begin_snapshot
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.signing import keys, queries
from micro_projects.disclosure.signing import signer as signing_signer
from micro_projects.disclosure.signing.models import LogCheckpoint, LogCosignature
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.kernel.tlog import cosignature, merkle, note
from micro_projects.kernel.tlog.checkpoint import Checkpoint, parse
from micro_projects.web.context import now

SIGNED = "10 signed"


def heads() -> Iterator[Finding]:
    """Yield a finding for each checkpoint with a wrong root, body or signature."""
    for log in _list_logs():
        roots = dict(_recompute_roots(log))
        all_keys = queries.keys(log.id)
        for head in queries.checkpoints(log.id):
            where = f"log {log.code}, checkpoint {head.size}"
            if roots.get(head.size) != head.root:
                yield Finding(SIGNED, f"{where}: the entries do not match the signed root hash")
            keys = queries.verifiers(log.origin, queries.keys_valid_at(all_keys, head.size))
            try:
                opened = note.open_note(head.note, keys)
                signed = len(opened.verified) == len(keys)
                if not signed or parse(opened.text) != Checkpoint(log.origin, head.size, head.root):
                    yield Finding(
                        SIGNED, f"{where}: the signed note differs from the checkpoint or lacks a signature"
                    )
            except note.BadNote as error:
                yield Finding(SIGNED, f"{where}: the signed note is invalid: {error}")


def _recompute_roots(log: Log) -> Iterator[tuple[int, bytes]]:
    """Yield (size, root) at each checkpoint size, recomputed from the entries in one pass."""
    sizes = iter(
        db.session.scalars(
            select(LogCheckpoint.size).where(LogCheckpoint.log_id == log.id).order_by(LogCheckpoint.size)
        ).all()
    )
    peaks: list[tuple[int, bytes]] = []
    size = next(sizes, None)
    for index, entry in enumerate(queries.entry_bytes(log.id, 0, log.size), 1):
        level = 0
        digest = merkle.leaf_hash(entry)
        while peaks and peaks[-1][0] == level:
            digest = merkle.node_hash(peaks.pop()[1], digest)
            level += 1
        peaks.append((level, digest))
        if index == size:
            yield index, merkle.root_of((), after=peaks)
            size = next(sizes, None)


def cosignatures() -> Iterator[Finding]:
    """Yield a finding for each stored cosignature that does not match its witness, checkpoint or time."""
    witnesses = {
        witness.id: cosignature.Verifier(witness.name, witness.public)
        for witness in queries.registered_witnesses()
    }
    query = select(LogCosignature, LogCheckpoint.note).join(
        LogCheckpoint,
        (LogCheckpoint.log_id == LogCosignature.log_id) & (LogCheckpoint.size == LogCosignature.size),
    )
    for stored, signed_note in db.session.execute(query):
        try:
            text, _lines = note.split(signed_note)
            _verifier, at = cosignature.verify(stored.line, text, [witnesses[stored.witness_id]])
            is_valid = at == int(stored.seen_at.timestamp())
        except note.BadNote:
            is_valid = False
        if not is_valid:
            yield Finding(
                SIGNED, f"checkpoint {stored.size}: the cosignature of witness {stored.witness_id} is invalid"
            )


def signer() -> Iterator[Finding]:
    """Yield findings if signing has stalled, or the signer's keys or saved checkpoint are missing or exposed."""
    head = queries.head()
    if head is None:
        return
    alarm = queries.alarm(head.id)
    if alarm is not None:
        yield Finding(SIGNED, f"log {head.code}: signing stopped at {alarm.at} with the alarm '{alarm.what}'")
    since = queries.waiting_since(head)
    if since is not None and now() - since > queries.PATIENCE and not _awaits_first_start(head, since):
        yield Finding(
            SIGNED,
            f"log {head.code}: {head.size - head.signed} entries have been waiting for a signature since {since}",
        )
    if current_app.extensions["settings"].signer:
        yield from _check_key_folder(head, current_app.extensions["settings"].keys)


def _awaits_first_start(head: queries.LogStatus, since: datetime) -> bool:
    """An upgrade leaves what it publishes unsigned until the server starts, and `doctor` is run in between."""
    newest = select(LogEntry.issued_at).where(LogEntry.log_id == head.id, LogEntry.index == head.size - 1)
    return is_during_upgrade(since, db.session.scalars(newest).one())


def _check_key_folder(head: queries.LogStatus, folder: Path) -> Iterator[Finding]:
    """Yield findings about the signer's keys.

    The directory must be private, hold an active key, and agree with the database's checkpoints.
    """
    if line := keys.exposed(folder):
        yield Finding(SIGNED, line)
    codes = {log.code for log in _list_logs()}
    for code in keys.list_checkpointed_logs(folder):
        if code not in codes:
            yield Finding(
                SIGNED, f"the signer has a saved checkpoint of log {code}, which is not in the database"
            )
    if not head.signed:
        return
    if not _is_saved_checkpoint_current(head, folder) and not _was_being_signed(head, folder):
        yield Finding(
            SIGNED,
            f"log {head.code}: the signer's saved checkpoint is missing or differs from checkpoint "
            f"{head.signed} in the database",
        )
    available_keys = {signer.verifier.public for signer in keys.signers(folder, head.code)}
    for key in queries.keys_valid_at(queries.keys(head.id), head.size + 1):
        if key.public not in available_keys:
            yield Finding(SIGNED, f"log {head.code}: private key {key.number} is not in {folder}")


def _is_saved_checkpoint_current(head: queries.LogStatus, folder: Path) -> bool:
    """Return whether the signer's saved checkpoint equals the newest one in the database."""
    return (
        keys.read_checkpoint(folder, head.code)
        == db.session.get_one(LogCheckpoint, (head.id, head.signed)).note
    )


def _was_being_signed(head: queries.LogStatus, folder: Path) -> bool:
    """Return whether the saved checkpoint is ahead of `head` only because the signer is working concurrently.

    State is read in the order the signer writes it and without waiting for its lock, as it may be stalled.
    """
    last = signing_signer.saved_checkpoint(head, folder)
    if last is None or last.size <= head.signed:
        return False
    at_work = keys.is_taken(folder)
    begin_snapshot()
    later = queries.head() or head
    return (at_work or later.signed >= last.size) and signing_signer.diagnose_divergence(later, last) is None


def succession() -> Iterator[Finding]:
    """Yield a finding if a log grew after being succeeded, or its successor does not open by citing it."""
    logs = _list_logs()
    for predecessor, log in pairwise(logs):
        last = db.session.scalar(
            select(func.max(LogEntry.issued_at)).where(LogEntry.log_id == predecessor.id)
        )
        if last is not None and last > log.made_at:
            yield Finding(
                SIGNED, f"log {predecessor.code} received entries after its successor {log.code} began"
            )
        first = db.session.get(LogEntry, (log.id, 0))
        if first is None or first.kind != "log.begun":
            yield Finding(SIGNED, f"log {log.code}: its first entry does not name its predecessor")
            continue
        part = db.session.get(ContentPart, (log.id, 0, "facts"))
        facts: dict[str, Any] = json.loads(part.body) if part is not None and part.body else {}
        if facts.get("predecessor") != predecessor.code or facts.get("signed_size", -1) < queries.signed_size(
            predecessor.id
        ):
            yield Finding(
                SIGNED,
                f"log {log.code}: its first entry names the wrong predecessor, or fewer entries than were signed",
            )


def _list_logs() -> list[Log]:
    return list(db.session.scalars(select(Log).order_by(Log.id)))


CHECKS = (heads, cosignatures, signer, succession)
