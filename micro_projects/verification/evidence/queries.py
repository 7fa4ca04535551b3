"""Select the scope, checkpoints and entries of an evidence bundle, with a fixed number of queries."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from sqlalchemy import ColumnElement, String, and_, cast, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.queries import select_year_ids
from micro_projects.db.query_cache import get_alias
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry, LogNode
from micro_projects.disclosure.masks.rules import COPIES
from micro_projects.disclosure.open_data import export
from micro_projects.disclosure.signing.actions import LEAVES
from micro_projects.disclosure.signing.models import LogCheckpoint, LogKey
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug, make_slug
from micro_projects.kernel.refusal import require, require_found
from micro_projects.kernel.tlog import merkle
from micro_projects.proposals.pool.rules import CODE as POOL_CODE
from micro_projects.verification.evidence.refusals import (
    BEFORE_REDACTION,
    NO_SIZE,
    NO_SUCH,
    NOT_SIGNED,
    NOTHING_YET,
    WITHHELD_MEANWHILE,
)
from micro_projects.web.converters import discard_if_too_large, parse_typed_integer

ALWAYS = ("calendar.%", "log.%", "uptime.%")
"""LIKE patterns for the entry kinds without a subject that verification depends on."""
SHARED = tuple(f"{kind}%" for kind in export.SHARED)
"""LIKE patterns for the kinds of entry about other projects that verifying one project needs."""
OF_SESSION = ("session.%", "motion.%", "lot.%", "redaction%", "replacement", "correction", "departure")
"""LIKE patterns for the kinds that describe a council session without depending on its cycle's notices."""


class Scope(NamedTuple):
    """The project, proposal or cycle that a bundle covers."""

    of: str
    """The scope as written in the manifest: `FT-LH-2026-003`, `FT-LH/2026` or `FT-LH/2026B2`."""
    place: Place
    year: Slug
    cycle_id: int
    project: str | None
    """The project or proposal code, or None for an entire cycle."""
    born: bool
    """Whether the proposal became a project."""


def scope(code: str) -> Scope:
    """Resolve a project or proposal code, or `PLACE/YEAR`, to a bundle scope. Raises `Refused` (404) if unknown."""
    query = (
        select(SubjectRow.kind, Place, Cycle.year, Cycle.id, Cycle.batch)
        .join(Place, Place.id == SubjectRow.place_id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
    )
    place, slash, year = code.partition("/")
    if slash:
        matches_code = and_(
            Place.code == place, SubjectRow.code == f"{place}-{parse_typed_integer(year) or year}"
        )
        rows = db.session.execute(query.where(SubjectRow.kind == "cycle", matches_code)).all()
    else:
        require(not POOL_CODE.fullmatch(code), NO_SUCH)  # it enters the log only with its batch
        kinds = ("proposal", "project")
        rows = db.session.execute(
            query.where(SubjectRow.code == code, SubjectRow.kind.in_(kinds)).order_by(SubjectRow.id)
        ).all()
    row = require_found(rows[0] if rows else None, NO_SUCH)
    is_project = any(other[0] == "project" for other in rows)
    return Scope(code, row[1], make_slug(row[2], row[4]), row[3], None if slash else code, is_project)


class LogHead(NamedTuple):
    """A log as included in a bundle, up to one checkpoint."""

    log: Log
    checkpoint: LogCheckpoint
    keys: Sequence[bytes]
    """The public keys that signed the checkpoint."""

    @property
    def size(self) -> int:
        return self.checkpoint.size


class _SucceededHead(LogHead):
    """A log whose unsigned entries can be proven because its successor lists their leaves."""

    @property
    def size(self) -> int:
        """Return the log's full size, including its unsigned entries."""
        return self.log.size


def heads(about: Scope, size: int | None = None) -> list[LogHead]:
    """Return each log with entries in the scope at its newest checkpoint; `size` picks the last log's checkpoint.

    Takes four queries, plus two for a log that ended unsigned; a never-signed log has size 0. Raises `Refused` if
    nothing of the cycle is signed, there is no checkpoint at `size`, or a redaction came after it.
    """
    any_checkpoint = get_alias(LogCheckpoint, "every")
    newest_size = (
        select(func.max(any_checkpoint.size)).where(any_checkpoint.log_id == Log.id).scalar_subquery()
    )
    has_entries = select(LogEntry.index).where(LogEntry.log_id == Log.id, match_scope(about)).exists()
    query = (
        select(Log, LogCheckpoint)
        .outerjoin(LogCheckpoint, and_(LogCheckpoint.log_id == Log.id, LogCheckpoint.size == newest_size))
        .where(has_entries)
        .order_by(Log.id)
    )
    rows = [(row[0], _get_checkpoint_or_empty(row[0], row[1])) for row in db.session.execute(query)]
    while rows and not rows[-1][1].size:
        rows.pop()  # nothing signed vouches for their entries yet
    require(rows, NOT_SIGNED)
    if size is not None:
        log = rows[-1][0]
        rows[-1] = (
            log,
            require_found(db.session.get(LogCheckpoint, (log.id, discard_if_too_large(size) or -1)), NO_SIZE),
        )
    log_id, redaction_index = _find_last_redaction()
    covered = (log_id, redaction_index) < (rows[-1][0].id, rows[-1][1].size)
    require(covered or size is not None, NOT_SIGNED)
    require(covered, BEFORE_REDACTION, least=redaction_index + 1)
    require(_has_cycle_entries(about, rows[-1][1]), NOTHING_YET)
    keys = db.session.scalars(select(LogKey).where(LogKey.log_id.in_([log.id for log, _ in rows]))).all()
    all_heads = [
        LogHead(log, checkpoint, [key.public for key in keys if _is_active_key(key, checkpoint)])
        for log, checkpoint in rows
    ]
    proven = all_heads[-1:]
    for head in reversed(all_heads[:-1]):
        provable_head = _SucceededHead(*head) if _is_listed_by_successor(head, proven[0].log) else head
        if provable_head.size:
            proven.insert(0, provable_head)
    return proven


def _has_cycle_entries(bundle_scope: Scope, head: LogCheckpoint) -> bool:
    """Return whether the cycle has any log entry at or before this checkpoint."""
    on_subject = and_(SubjectRow.kind == LogEntry.subject_kind, SubjectRow.id == LogEntry.subject_id)
    query = select(LogEntry.index).join(SubjectRow, on_subject)
    up_to_checkpoint = or_(
        LogEntry.log_id < head.log_id, and_(LogEntry.log_id == head.log_id, LogEntry.index < head.size)
    )
    return (
        db.session.scalar(
            query.where(SubjectRow.cycle_id == bundle_scope.cycle_id, up_to_checkpoint).limit(1)
        )
        is not None
    )


def _get_checkpoint_or_empty(log: Log, checkpoint: LogCheckpoint | None) -> LogCheckpoint:
    return checkpoint or LogCheckpoint(log_id=log.id, size=0, root=merkle.EMPTY_ROOT)


def _is_listed_by_successor(head: LogHead, successor: Log) -> bool:
    """Return whether `successor` lists the hashes of entries beyond this log's last checkpoint."""
    if head.log.size == head.size:
        return False
    next_log_id = db.session.scalar(select(func.min(Log.id)).where(Log.id > head.log.id))
    return next_log_id == successor.id and db.session.get(ContentPart, (successor.id, 0, LEAVES)) is not None


def _is_active_key(key: LogKey, head: LogCheckpoint) -> bool:
    """Return whether a key was active for this checkpoint's log and size."""
    until = key.until_size
    return key.log_id == head.log_id and key.from_size < head.size and (until is None or head.size <= until)


def last_redaction() -> int:
    """Return the log index of the latest redaction or redaction appeal decision, or -1 if there is none."""
    return _find_last_redaction()[1]


def require_no_later_redaction(newest: LogHead) -> None:
    """After a redaction later than `newest`, the bundle could lack a part without explanation."""
    require(_find_last_redaction() < (newest.log.id, newest.checkpoint.size), WITHHELD_MEANWHILE)


def _find_last_redaction() -> tuple[int, int]:
    """Return (log id, index) of the latest redaction, appeal decision or masked copy, or (0, -1) if there is none."""
    query = select(LogEntry.log_id, LogEntry.index).where(
        LogEntry.kind.in_(("redaction", "redaction.appeal_decided", COPIES))
    )
    # There are few such entries; sorting in SQL might scan the entire log backwards.
    return max(((row[0], row[1]) for row in db.session.execute(query)), default=(0, -1))


def match_scope(about: Scope) -> ColumnElement[bool]:
    """Return the SQL condition for the log entries in a bundle's scope and those its checks depend on.

    A project's bundle includes the cycle's own entries and all its money entries, because the ledger is shared.
    Every bundle includes the money entries of the year's other batches, because the budget is shared.
    """
    cycle_subjects = select(SubjectRow.id).where(SubjectRow.cycle_id == about.cycle_id)
    subjects: ColumnElement[bool] = LogEntry.subject_id.in_(cycle_subjects)
    if about.project is not None:
        is_relevant = or_(SubjectRow.code == about.project, SubjectRow.kind.not_in(("proposal", "project")))
        shared = or_(*(LogEntry.kind.like(kind) for kind in SHARED))
        subjects = and_(subjects, or_(LogEntry.subject_id.in_(cycle_subjects.where(is_relevant)), shared))
    segments = about.place.path.rstrip("/").split("/")
    ancestor_paths = ["/".join(segments[: depth + 1]) + "/" for depth in range(len(segments))]
    general = and_(
        LogEntry.subject_id.is_(None),
        or_(LogEntry.path.in_(ancestor_paths), *(LogEntry.kind.like(kind) for kind in ALWAYS)),
    )
    year_subjects = select(SubjectRow.id).where(
        SubjectRow.cycle_id.in_(select_year_ids(about.cycle_id)),
        SubjectRow.kind.in_(("cycle", "round", "project")),
    )
    money = and_(LogEntry.subject_id.in_(year_subjects), or_(*(LogEntry.kind.like(kind) for kind in SHARED)))
    return or_(subjects, money, general)


def match_bundle_entries(about: Scope, head: LogHead) -> ColumnElement[bool]:
    """Match the entries in scope or from related council sessions, up to the provable size."""
    return and_(or_(match_scope(about), match_related_sessions(about, head)), LogEntry.index < head.size)


def match_related_sessions(about: Scope, head: LogHead) -> ColumnElement[bool]:
    """Return the SQL condition for the extra log entries that an evidence bundle needs: those of council sessions,
    of any cycle, with an item of this cycle on the agenda.

    Only sessions with minutes count: until then the agenda can grow, and a checkpoint's bundle must not change.
    """
    subject = get_alias(SubjectRow, "matter")
    minutes = get_alias(LogEntry, "minutes")
    sessions = select(AgendaItem.session_id).join(subject, subject.id == AgendaItem.subject_id)
    minuted = select(minutes.subject_id).where(
        minutes.subject_kind == "session",
        minutes.subject_id.in_(sessions.where(subject.cycle_id == about.cycle_id)),
        minutes.kind == "session.minutes",
        or_(minutes.log_id < head.log.id, and_(minutes.log_id == head.log.id, minutes.index < head.size)),
    )
    return and_(
        LogEntry.log_id == head.log.id,
        LogEntry.subject_kind == "session",
        LogEntry.subject_id.in_(minuted),
        or_(*(LogEntry.kind.like(kind) for kind in OF_SESSION)),
    )


def leaves(head: LogHead) -> Iterator[bytes]:
    """Yield a log's leaf hashes up to its checkpoint, in order."""
    query = select(LogNode.hash).where(
        LogNode.log_id == head.log.id, LogNode.level == 0, LogNode.index < head.checkpoint.size
    )
    yield from db.session.scalars(query.order_by(LogNode.index).execution_options(yield_per=2000))


def indices(about: Scope, head: LogHead) -> list[int]:
    """Return the indexes of a log's entries in the bundle, sorted as file names."""
    query = select(LogEntry.index).where(LogEntry.log_id == head.log.id, match_bundle_entries(about, head))
    return list(db.session.scalars(query.order_by(cast(LogEntry.index, String))))


def files(about: Scope, head: LogHead, texts: Sequence[str]) -> Iterator[ContentPart]:
    """Yield, in path order, the unredacted parts whose media type is not in `texts`."""
    on_entry = and_(LogEntry.log_id == ContentPart.log_id, LogEntry.index == ContentPart.index)
    query = (
        select(ContentPart)
        .join(LogEntry, on_entry)
        .where(LogEntry.log_id == head.log.id, match_bundle_entries(about, head))
        .where(ContentPart.media.not_in(texts), ContentPart.body.is_not(None))
        .order_by(cast(ContentPart.index, String), ContentPart.name)
    )
    yield from db.session.scalars(query.execution_options(yield_per=8))


def sizes(every: Sequence[LogHead]) -> Mapping[str, int]:
    """Return each log's provable size, by log code."""
    return {head.log.code: head.size for head in every}
