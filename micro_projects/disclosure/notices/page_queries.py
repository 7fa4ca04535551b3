"""Queries for the notice, log and random draw pages, each with a fixed number of SQL statements."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Executable, Select, String, and_, bindparam, case, cast, false, func, or_, select

from micro_projects.community.files.models import File
from micro_projects.community.inbox import hookspecs as inbox_hookspecs
from micro_projects.community.people.models import Person
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.boards import queries as board_queries
from micro_projects.disclosure.boards.models import DamageReport
from micro_projects.disclosure.extensions.uptime_models import Outage
from micro_projects.disclosure.facts import redactable_parts
from micro_projects.disclosure.log import draw_population
from micro_projects.disclosure.log.models import (
    ContentPart,
    DrawEntrant,
    Log,
    LogEntry,
    LogNode,
    Notice,
    PostingReport,
    RandomDraw,
)
from micro_projects.disclosure.log.rules import NO_ENTRY, NO_LOG, NO_LOT, NO_NOTICE_FOUND
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.disclosure.printouts.models import NoticeSheet
from micro_projects.disclosure.printouts.rules import PRINTED_PARTS, UNKNOWN_SIZE
from micro_projects.extensions import db
from micro_projects.kernel.batch import slug_to_ordinal
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.subject import Subject, SubjectLink
from micro_projects.kernel.tlog import merkle


class NoticePage(NamedTuple):
    notice: Notice
    entry: LogEntry
    log: Log
    place: Place
    made: str | None
    """The generated PDF formats and their sizes in bytes, such as `a4:78123,a3:79001`."""
    of_cycle: Cycle | None = None
    """The cycle whose rules set the notice's deadlines."""
    was_down: bool = False
    """Whether an outage overlapped the notice's period."""

    def sheets(self, disclosed: Mapping[str, ContentPart]) -> dict[str, int]:
        """Return PDF bytes by paper format: 0 if it cannot be printed, `UNKNOWN_SIZE` if it was erased."""
        is_printable = all(part.shown_body for name, part in disclosed.items() if name in PRINTED_PARTS)
        pairs = (pair.split(":") for pair in (self.made or "").split(",") if pair)
        return {form: (int(size) or UNKNOWN_SIZE) if is_printable else 0 for form, size in pairs}


def load_notice_page(code: str) -> NoticePage:
    row = require_found(db.session.execute(*_select_notice_page(code)).first(), NO_NOTICE_FOUND)
    return NoticePage(*row)


@built_once
def _select_notice_page(code: str) -> Executable:
    size = cast(func.coalesce(func.length(NoticeSheet.pdf), 0), String)
    pdf_sizes = (
        select(func.aggregate_strings(NoticeSheet.form + ":" + size, ","))
        .where(NoticeSheet.notice_id == Notice.id)
        .correlate(Notice)
        .scalar_subquery()
    )
    until = or_(Outage.ends_at.is_(None), Outage.ends_at > Notice.posted_at)
    was_down = select(Outage.id).where(Outage.starts_at < Notice.ends_at, until).correlate(Notice).exists()
    return (
        select(Notice, LogEntry, Log, Place, pdf_sizes, Cycle, was_down)
        .join(LogEntry, (LogEntry.log_id == Notice.log_id) & (LogEntry.index == Notice.log_index))
        .join(Log, Log.id == Notice.log_id)
        .join(Place, Place.id == Notice.place_id)
        .join(Cycle, Cycle.id == Notice.cycle_id)
        .where(Notice.code == code)
    )


def parts(entry: LogEntry) -> dict[str, ContentPart]:
    return {part.name: part for part in db.session.scalars(*_select_content_parts(entry.log_id, entry.index))}


@built_once
def _select_content_parts(log_id: int, index: int) -> Select[ContentPart]:
    query = select(ContentPart).where(ContentPart.log_id == log_id, ContentPart.index == index)
    return query.order_by(ContentPart.name)


def facts_of(disclosed: dict[str, ContentPart]) -> dict[str, Any] | None:
    """Return an entry's facts with names and user text filled in from its parts; None if the facts are redacted."""
    part = disclosed.get("facts")
    if part is None or part.shown_body is None:
        return None
    texts = {
        name: text_part.shown_body.decode() if text_part.shown_body is not None else None
        for name, text_part in disclosed.items()
        if text_part.media == "text/plain"
    }
    facts: dict[str, Any] = redactable_parts.put_together(json.loads(part.shown_body), texts)
    return facts


def described(subjects: Iterable[Subject]) -> dict[int, SubjectLink]:
    """Return each subject's title and URL by id, with one query per subject kind."""
    ids: dict[str, list[int]] = defaultdict(list)
    for subject in subjects:
        ids[subject.kind].append(subject.id)
    descriptions: dict[int, SubjectLink] = {}
    for kind, subject_ids in ids.items():
        if inbox_hookspecs.describe_subjects.is_implemented(kind):
            descriptions |= inbox_hookspecs.describe_subjects(kind, subject_ids)
    return descriptions


class Report(NamedTuple):
    report: PostingReport
    photo: File | None
    by: str
    down: DamageReport | None
    hints: int
    confirmer: str | None
    is_missed: bool
    """Whether somebody missed a sheet of its notice."""


def reports(notice_id: int) -> Sequence[Report]:
    return [Report(*row) for row in db.session.execute(*_select_posting_reports(notice_id))]


@built_once
def _select_posting_reports(notice_id: int) -> Executable:
    confirmer = get_alias(Person, "confirmer")
    query = (
        select(
            PostingReport, File, Person.public_name, DamageReport, board_queries.select_pending_report_count()
        )
        .add_columns(confirmer.public_name, board_queries.is_reported_missing())
        .join(Person, Person.id == PostingReport.by_id)
        .join(Notice, Notice.id == PostingReport.notice_id)
        .outerjoin(confirmer, confirmer.id == PostingReport.confirmed_by)
        .outerjoin(File, File.id == PostingReport.file_id)
        .outerjoin(DamageReport, (DamageReport.report_id == PostingReport.id) & DamageReport.found.is_(True))
        .where(PostingReport.notice_id == notice_id)
    )
    return query.order_by(PostingReport.id)


class Sibling(NamedTuple):
    """One of the notices that share a kind and owner."""

    code: str
    number: int
    posted_at: datetime
    log_index: int
    supersedes: int | None


def siblings(notice: Notice) -> Sequence[Sibling]:
    """Return all notices with this notice's kind and owner, with the log index each corrects, oldest first."""
    return [
        Sibling(*row) for row in db.session.execute(*_select_sibling_notices(notice.owner_code, notice.kind))
    ]


@built_once
def _select_sibling_notices(owner_code: str, kind: str) -> Executable:
    return (
        select(Notice.code, Notice.number, Notice.posted_at, Notice.log_index, LogEntry.supersedes)
        .join(LogEntry, (LogEntry.log_id == Notice.log_id) & (LogEntry.index == Notice.log_index))
        .where(Notice.owner_code == owner_code, Notice.kind == kind)
        .order_by(Notice.number)
    )


class NoticeListRow(NamedTuple):
    notice: Notice
    entry: LogEntry
    rank: int
    """The sort group: 0 while the notice is running, 1 afterwards."""
    open: int


def listed(
    path: str, now: datetime, after: tuple[int, int] | None, limit: int, *, batch: str = "", kind: str = ""
) -> Sequence[NoticeListRow]:
    """Return a page of the notices in and below an area.

    Running notices come first, then the newest; `after` is a (rank, id) cursor, `batch` a slug.
    """
    query, params = _select_notice_list(path, now, *(after or (-1, 0)), limit)
    if batch:
        query = query.where(
            Notice.cycle_id.in_(select(Cycle.id).where(Cycle.ordinal == slug_to_ordinal(batch)))
        )
    if kind:
        query = query.where(Notice.kind == kind)
    rows = db.session.execute(query, params)
    return [NoticeListRow(row[0], row[1], row[2], row[3]) for row in rows]


@built_once
def _select_notice_list(
    path: str, now: datetime, last_rank: int, last_id: int, limit: int
) -> Select[Notice, LogEntry, Any, int]:
    """Build the query for a page of an area's notices, running ones first and then newest first, after the cursor
    (`last_rank`, `last_id`).

    Rows are (notice, log entry, rank, open objection count); the rank is 0 while running, otherwise 1.
    """
    rank = case(((Notice.ends_at > now) & (Notice.void_codes != Notice.code), 0), else_=1)
    open_count = (
        select(func.count())
        .where(Objection.notice_id == Notice.id, Objection.state.in_(OPEN_STATES))
        .correlate(Notice)
        .scalar_subquery()
    )
    return (
        select(Notice, LogEntry, rank, open_count)
        .join(LogEntry, (LogEntry.log_id == Notice.log_id) & (LogEntry.index == Notice.log_index))
        .where(Notice.place_id.in_(place_queries.ids_below(path)))
        .where(or_(rank > last_rank, (rank == last_rank) & (Notice.id < last_id)))
        .order_by(rank, Notice.id.desc())
        .limit(limit)
    )


def log(code: str) -> Log:
    row: Log | None = db.session.scalars(*_select_log(code)).first()
    return require_found(row, NO_LOG)


@built_once
def _select_log(code: str) -> Select[Log]:
    return select(Log).where(Log.code == code)


def entries(
    log_id: int, before: int | None, limit: int, kind: str = "", path: str = ""
) -> Sequence[LogEntry]:
    """Return a log's entries below index `before`, newest first, optionally filtered by kind and area path."""
    query, params = _select_newest_entries(log_id, limit)
    if kind:
        query = query.where(LogEntry.kind == kind)
    if path:
        query = query.where(LogEntry.path.startswith(path, autoescape=True))
    if before is not None:
        query = query.where(LogEntry.index < before)
    return db.session.scalars(query, params).all()


@built_once
def _select_newest_entries(log_id: int, limit: int) -> Select[LogEntry]:
    return select(LogEntry).where(LogEntry.log_id == log_id).order_by(LogEntry.index.desc()).limit(limit)


class EntryPage(NamedTuple):
    entry: LogEntry
    log: Log
    place: Place
    notice: str | None


def load_entry_page(log_code: str, index: int) -> EntryPage:
    row = require_found(db.session.execute(*_select_entry_page(log_code, index)).first(), NO_ENTRY)
    return EntryPage(row[0], row[1], row[2], row[3])


@built_once
def _select_entry_page(log_code: str, index: int) -> Executable:
    return (
        select(LogEntry, Log, Place, Notice.code)
        .join(Log, Log.id == LogEntry.log_id)
        .join(Place, Place.id == LogEntry.place_id)
        .outerjoin(Notice, (Notice.log_id == LogEntry.log_id) & (Notice.log_index == LogEntry.index))
        .where(Log.code == log_code, LogEntry.index == index)
    )


def with_nodes[Made](log_id: int, work: Callable[[merkle.Read], Made]) -> Made:
    """Run `work` on a log's stored nodes.

    A dry run of the Merkle function `work` finds its nodes, so that one query can fetch them.
    """
    wanted: list[tuple[int, int]] = []

    def record_needed_node(level: int, index: int) -> bytes:
        """Record that this Merkle node is needed and return a dummy hash, for the dry run."""
        wanted.append((level, index))
        return bytes(merkle.HASH_BYTES)

    work(record_needed_node)
    by_level: dict[int, set[int]] = defaultdict(set)
    for level, index in wanted:
        by_level[level].add(index)
    # One key lookup per level: a list of (level, index) pairs would make SQLite scan the entire log.
    # The indexes are inlined because a district's report needs more than a statement may have parameters.
    conditions = (
        and_(
            LogNode.log_id == log_id,
            LogNode.level == level,
            LogNode.index.in_(bindparam(None, sorted(indexes), literal_execute=True)),
        )
        for level, indexes in by_level.items()
    )
    query = select(LogNode.level, LogNode.index, LogNode.hash).where(or_(false(), *conditions))
    nodes = {(row[0], row[1]): row[2] for row in db.session.execute(query).all()} if wanted else {}
    return work(lambda level, index: nodes[level, index])


class DrawPage(NamedTuple):
    lot: RandomDraw
    place: Place
    first: str | None
    second: str | None
    objection: str | None


def load_draw_page(code: str) -> DrawPage:
    row = require_found(db.session.execute(*_select_draw_page(code)).first(), NO_LOT)
    return DrawPage(*row)


@built_once
def _select_draw_page(code: str) -> Select[RandomDraw, Place, str, str, str]:
    first = get_alias(Person, "first")
    second = get_alias(Person, "second")
    return (
        select(RandomDraw, Place, first.public_name, second.public_name, Objection.code)
        .join(Place, Place.id == RandomDraw.place_id)
        .outerjoin(first, first.id == RandomDraw.first_entered_by)
        .outerjoin(second, second.id == RandomDraw.second_entered_by)
        .outerjoin(Objection, Objection.panel_lot_id == RandomDraw.id)
        .where(RandomDraw.code == code)
    )


def draw_codes(lot_id: int) -> Sequence[tuple[str, int | None]]:
    """Return a draw's (code, rank) pairs in drawn order; until it is complete, sorted by code with rank None."""
    if db.session.get_one(RandomDraw, lot_id).drawn_at is None:
        return [(code, None) for code in draw_population.load_entrants(lot_id)]
    query = select(DrawEntrant.code, DrawEntrant.rank).where(DrawEntrant.lot_id == lot_id)
    return [(row[0], row[1]) for row in db.session.connection().execute(query.order_by(DrawEntrant.rank))]


def draw_log_entries(lot: RandomDraw) -> Sequence[LogEntry]:
    """Return the log entries that published a draw's preparation and result."""
    query = select(LogEntry).where(
        LogEntry.subject_kind == lot.subject_kind,
        LogEntry.subject_id == lot.subject_id,
        LogEntry.kind.in_(("lot.prepared", "lot.drawn")),
        LogEntry.issued_at.in_([at for at in (lot.prepared_at, lot.drawn_at) if at]),
    )
    return db.session.scalars(query.order_by(LogEntry.index)).all()


def log_of(lot: RandomDraw) -> Log | None:
    """Return the newest log with entries about the draw's subject, or None."""
    return db.session.scalar(
        select(Log)
        .join(LogEntry, LogEntry.log_id == Log.id)
        .where(LogEntry.subject_kind == lot.subject_kind, LogEntry.subject_id == lot.subject_id)
        .order_by(Log.id.desc())
        .limit(1)
    )


def subject_of(entry: LogEntry) -> SubjectLink | None:
    """Return the title and URL of a log entry's subject, or None if it has none that a package can describe."""
    if entry.subject_kind is None or entry.subject_id is None:
        return None
    return described([Subject(entry.subject_kind, entry.subject_id)]).get(entry.subject_id)
