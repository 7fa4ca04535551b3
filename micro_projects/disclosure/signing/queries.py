"""Queries on checkpoints, keys and witnesses, each with a fixed number of SQL statements."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from functools import cache
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Executable, Select, and_, func, select
from sqlalchemy.orm import aliased

from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Log, LogEntry, LogNode
from micro_projects.disclosure.log.rules import NO_CHECKPOINT, NO_LOG
from micro_projects.disclosure.signing.models import (
    LogAlarm,
    LogCheckpoint,
    LogCosignature,
    LogKey,
    LogWitness,
)
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.tlog import cosignature, note, tiles
from micro_projects.kernel.tlog.checkpoint import Checkpoint

PATIENCE = timedelta(seconds=60)
"""How long an entry may stay unsigned before signing counts as stalled."""

MOST_SHOWN = 20
"""The maximum number of unsigned entries listed on a log's page."""


class LogStatus(NamedTuple):
    id: int
    code: str
    origin: str
    size: int
    signed: int
    alarm: int | None
    """The id of the open alarm, if any."""


def head() -> LogStatus | None:
    """Return the current log's size and signing status in one query, or None if there is no log."""
    row = db.session.execute(*_select_log_status()).first()
    return LogStatus(*row) if row else None


@built_once
def _select_log_status() -> Select[*tuple[Any, ...]]:
    signed = select(func.max(LogCheckpoint.size)).where(LogCheckpoint.log_id == Log.id).scalar_subquery()
    alarm = (
        select(func.max(LogAlarm.id))
        .where(LogAlarm.log_id == Log.id, LogAlarm.over_at.is_(None))
        .scalar_subquery()
    )
    query = select(Log.id, Log.code, Log.origin, Log.size, func.coalesce(signed, 0), alarm)
    return query.order_by(Log.id.desc()).limit(1)


def waiting_since(head: LogStatus) -> datetime | None:
    """Return when the oldest unsigned entry was published, or None if all are signed."""
    query = select(LogEntry.issued_at).where(LogEntry.log_id == head.id, LogEntry.index == head.signed)
    return db.session.scalar(query) if head.size > head.signed else None


def signing_failed(now: datetime) -> bool:
    """Return whether the signer has an open alarm or an entry has been unsigned for too long, in two queries."""
    newest = head()
    if newest is None:
        return False
    since = waiting_since(newest)
    return newest.alarm is not None or (since is not None and now - since > PATIENCE)


class SignedLog(NamedTuple):
    """A log with its newest checkpoint, which is None until it is first signed."""

    log: Log
    checkpoint: LogCheckpoint | None

    @property
    def size(self) -> int:
        return self.checkpoint.size if self.checkpoint else 0


def signed(code: str) -> SignedLog:
    row = require_found(
        db.session.execute(_select_logs_with_checkpoint().where(Log.code == code)).first(), NO_LOG
    )
    return SignedLog(row[0], row[1])


def all_signed() -> Sequence[SignedLog]:
    return [
        SignedLog(row[0], row[1])
        for row in db.session.execute(_select_logs_with_checkpoint().order_by(Log.id))
    ]


@cache
def _select_logs_with_checkpoint() -> Select[Log, LogCheckpoint]:
    any_checkpoint = aliased(LogCheckpoint)
    newest = select(func.max(any_checkpoint.size)).where(any_checkpoint.log_id == Log.id).scalar_subquery()
    is_newest = and_(LogCheckpoint.log_id == Log.id, LogCheckpoint.size == newest)
    return select(Log, LogCheckpoint).outerjoin(LogCheckpoint, is_newest)


def unsigned_entries(row: SignedLog) -> Sequence[LogEntry]:
    """Return the newest 20 of a log's entries that no checkpoint covers yet."""
    if row.log.size == row.size:
        return []
    query = select(LogEntry).where(LogEntry.log_id == row.log.id, LogEntry.index >= row.size)
    return db.session.scalars(query.order_by(LogEntry.index.desc()).limit(MOST_SHOWN)).all()


def signed_size(log_id: int) -> int:
    query = select(func.max(LogCheckpoint.size)).where(LogCheckpoint.log_id == log_id)
    return db.session.scalar(query) or 0


def cosigned_size(log_id: int) -> int:
    """Return the size of the largest checkpoint cosigned by any witness, or 0."""
    query = select(func.max(LogCosignature.size)).where(LogCosignature.log_id == log_id)
    return db.session.scalar(query) or 0


def by_id(log_id: int) -> Log:
    return db.session.get_one(Log, log_id)


def has_ended(log_id: int) -> bool:
    """Return whether a log has a successor, and so will never be signed again."""
    return db.session.scalar(select(Log.id).where(Log.id > log_id).limit(1)) is not None


def last_signed(head: LogStatus) -> Checkpoint | None:
    if not head.signed:
        return None
    row = db.session.get_one(LogCheckpoint, (head.id, head.signed))
    return Checkpoint(head.origin, row.size, row.root)


def checkpoint(log_id: int, size: int) -> LogCheckpoint:
    return require_found(db.session.get(LogCheckpoint, (log_id, size)), NO_CHECKPOINT)


def covering(log_id: int, index: int) -> LogCheckpoint | None:
    """Return the first checkpoint that covers the entry at `index`, or None."""
    return db.session.scalar(*_select_covering(log_id, index))


@built_once
def _select_covering(log_id: int, index: int) -> Select[LogCheckpoint]:
    query = select(LogCheckpoint).where(LogCheckpoint.log_id == log_id, LogCheckpoint.size > index)
    return query.order_by(LogCheckpoint.size).limit(1)


def checkpoints(log_id: int) -> Sequence[LogCheckpoint]:
    query = select(LogCheckpoint).where(LogCheckpoint.log_id == log_id)
    return db.session.scalars(query.order_by(LogCheckpoint.size)).all()


def keys(log_id: int) -> Sequence[LogKey]:
    """Return all of a log's keys, including retired ones, oldest first."""
    query = select(LogKey).where(LogKey.log_id == log_id)
    return db.session.scalars(query.order_by(LogKey.number)).all()


def keys_valid_at(every: Sequence[LogKey], size: int) -> list[LogKey]:
    """Return those of a log's keys that sign a checkpoint of this size."""
    return [
        key for key in every if key.from_size < size and (key.until_size is None or size <= key.until_size)
    ]


def verifiers(origin: str, every: Sequence[LogKey]) -> list[note.Verifier]:
    return [note.Verifier(origin, key.public) for key in every]


class WitnessStatus(NamedTuple):
    witness: LogWitness
    cosignature: LogCosignature | None


def witnesses(log_id: int) -> Sequence[WitnessStatus]:
    return [WitnessStatus(row[0], row[1]) for row in db.session.execute(*_select_witness_statuses(log_id))]


@built_once
def _select_witness_statuses(log_id: int) -> Executable:
    rank = func.row_number().over(
        partition_by=LogCosignature.witness_id,
        order_by=(LogCosignature.size.desc(), LogCosignature.seen_at.desc()),
    )
    newest = (
        select(LogCosignature.witness_id, LogCosignature.size, LogCosignature.seen_at, rank.label("rank"))
        .where(LogCosignature.log_id == log_id)
        .subquery()
    )
    return (
        select(LogWitness, LogCosignature)
        .outerjoin(newest, and_(newest.c.witness_id == LogWitness.id, newest.c.rank == 1))
        .outerjoin(
            LogCosignature,
            and_(
                LogCosignature.log_id == log_id,
                LogCosignature.size == newest.c.size,
                LogCosignature.witness_id == LogWitness.id,
                LogCosignature.seen_at == newest.c.seen_at,
            ),
        )
        .order_by(LogWitness.id)
    )


def registered_witnesses() -> Sequence[LogWitness]:
    return db.session.scalars(select(LogWitness).order_by(LogWitness.id)).all()


def witness_keys() -> dict[cosignature.Verifier, LogWitness]:
    """Return the registered witnesses, keyed by their cosignature verifiers."""
    return {cosignature.Verifier(witness.name, witness.public): witness for witness in registered_witnesses()}


def cosignatures(log_id: int, size: int) -> Sequence[LogCosignature]:
    """Return each witness's latest cosignature on one checkpoint."""
    query = select(LogCosignature).where(LogCosignature.log_id == log_id, LogCosignature.size == size)
    newest = {row.witness_id: row for row in db.session.scalars(query.order_by(LogCosignature.seen_at))}
    return [newest[key] for key in sorted(newest)]


def cosigned_at(log_id: int, size: int) -> set[tuple[int, datetime]]:
    """Return the (witness id, time) of every stored cosignature on one checkpoint."""
    query = select(LogCosignature.witness_id, LogCosignature.seen_at)
    query = query.where(LogCosignature.log_id == log_id, LogCosignature.size == size)
    return {(row[0], row[1]) for row in db.session.execute(query)}


def alarm(log_id: int) -> LogAlarm | None:
    query = select(LogAlarm).where(LogAlarm.log_id == log_id, LogAlarm.over_at.is_(None))
    return db.session.scalar(query.order_by(LogAlarm.id.desc()).limit(1))


def tile(log_id: int, wanted: tiles.Tile) -> bytes:
    """Return the bytes of a hash tile or entry bundle, in one query. It must lie within the signed size."""
    level, nodes = wanted.nodes()
    if wanted.is_bundle:
        return tiles.bundle(db.session.scalars(_select_entry_bytes(log_id, nodes.start, nodes.stop)))
    query = select(LogNode.hash).where(
        LogNode.log_id == log_id,
        LogNode.level == level,
        LogNode.index >= nodes.start,
        LogNode.index < nodes.stop,
    )
    return b"".join(db.session.scalars(query.order_by(LogNode.index)))


def leaves(log_id: int, start: int) -> bytes:
    """Return a log's leaf hashes from index `start` onwards, concatenated."""
    query = select(LogNode.hash).where(LogNode.log_id == log_id, LogNode.level == 0, LogNode.index >= start)
    return b"".join(db.session.scalars(query.order_by(LogNode.index)))


def entry_bytes(log_id: int, start: int, end: int) -> Iterator[bytes]:
    """Yield the canonical bytes of a log's entries from `start` up to but excluding `end`."""
    query = _select_entry_bytes(log_id, start, end).execution_options(yield_per=2000)
    yield from db.session.scalars(query)


def _select_entry_bytes(log_id: int, start: int, end: int) -> Select[bytes]:
    within: ColumnElement[bool] = and_(LogEntry.index >= start, LogEntry.index < end)
    return select(LogEntry.entry).where(LogEntry.log_id == log_id, within).order_by(LogEntry.index)
