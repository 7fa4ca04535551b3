"""Queries on the public log, notices, notice holds and random draws."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import Executable, Select, SQLColumnExpression, case, exists, func, literal, or_, select
from sqlalchemy.sql.elements import ColumnElement

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.log import draw_population
from micro_projects.disclosure.log.models import (
    SUPPLEMENT_BEGINS,
    ContentPart,
    DrawEntrant,
    Log,
    LogEntry,
    Notice,
    NoticeSubject,
    PostingReport,
    RandomDraw,
)
from micro_projects.disclosure.log.rules import NO_NOTICE_FOUND, ONLY_OVER
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.kernel.subject import Subject


def notice(code: str) -> Notice:
    return require_found(db.session.scalar(*_select_notice(code)), NO_NOTICE_FOUND)


@built_once
def _select_notice(code: str) -> Select[Notice]:
    return select(Notice).where(Notice.code == code)


def posted(code: str) -> bool:
    return db.session.scalar(select(Notice.id).where(Notice.code == code)) is not None


def newest(subject_id: int, kind: str) -> tuple[Notice, NoticeSubject] | None:
    """Return the newest notice of `kind` with the row that says whether it released the subject."""
    row = db.session.execute(*_select_newest_notice(subject_id, kind)).first()
    return (row[0], row[1]) if row else None


@built_once
def _select_newest_notice(subject_id: int, kind: str) -> Select[Notice, NoticeSubject]:
    return (
        select(Notice, NoticeSubject)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(NoticeSubject.subject_id == subject_id, Notice.kind == kind)
        .order_by(Notice.id.desc())
        .limit(1)
    )


def newest_of_each(subject_ids: Sequence[int], kind: str) -> dict[int, Notice]:
    query = select(NoticeSubject.subject_id, Notice).join(Notice, Notice.id == NoticeSubject.notice_id)
    query = query.where(NoticeSubject.subject_id.in_(subject_ids), Notice.kind == kind)
    return {row[0]: row[1] for row in db.session.execute(query.order_by(Notice.id))}


def count_notices(owner_code: str, kind: str, simplified: bool) -> int:
    query = select(func.count(Notice.id)).filter_by(owner_code=owner_code, kind=kind, simplified=simplified)
    return db.session.scalar(query) or 0


def next_number(owner_code: str, kind: str) -> int:
    """Return the sequence number, starting at 1, for the next notice of `kind` filed under a cycle or project code."""
    return (db.session.scalar(*_select_last_notice_number(owner_code, kind)) or 0) + 1


@built_once
def _select_last_notice_number(owner_code: str, kind: str) -> Select[int]:
    return select(func.max(Notice.number)).where(Notice.owner_code == owner_code, Notice.kind == kind)


def open_objections(subject_id: int, kind: str) -> int:
    """Count the open objections, to the subject or to the procedure, that hold it in notices of `kind`."""
    return db.session.scalar(*_select_open_objection_count(subject_id, kind)) or 0


@built_once
def _select_open_objection_count(subject_id: int, kind: str) -> Select[int]:
    return (
        select(func.count(func.distinct(Objection.id)))
        .join(Notice, Notice.id == Objection.notice_id)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(Notice.kind == kind, NoticeSubject.subject_id == subject_id, Objection.holds(subject_id))
    )


class Release(NamedTuple):
    """A notice hold that can be released, and when it became due."""

    notice_id: int
    subject_id: int
    due_at: datetime


def upheld(notice_id: int, subject_id: int) -> bool:
    """Return whether an upheld objection permanently blocks this notice for the subject, requiring a new one."""
    return db.session.scalar(*_select_upheld_objection(notice_id, subject_id)) is not None


@built_once
def _select_upheld_objection(notice_id: int, subject_id: int) -> Select[int]:
    query = select(Objection.id).where(
        Objection.notice_id == notice_id,
        Objection.state == "upheld",
        Objection.concerns(subject_id),
    )
    return query.limit(1)


def releasable(now: datetime) -> Sequence[Release]:
    """Return every notice hold that is due for release and not blocked by an objection, in one query."""
    return [Release(*row) for row in db.session.execute(select_releasable(now))]


def is_releasable(notice_id: int, subject_id: int, now: datetime) -> bool:
    """Return whether this notice's hold on the subject is due for release and not blocked."""
    return db.session.execute(*_select_releasable_hold(notice_id, subject_id, now)).first() is not None


@built_once
def _select_releasable_hold(notice_id: int, subject_id: int, now: datetime) -> Select[int, int, datetime]:
    is_this_hold = (NoticeSubject.notice_id == notice_id) & (NoticeSubject.subject_id == subject_id)
    return select_releasable(now).where(is_this_hold)


def select_releasable(now: Moment) -> Select[int, int, datetime]:
    """Return a query for (notice id, subject id, due time) of the holds that can be released at `now`."""
    gate = case(
        (Notice.letter_box_at.is_not(None), Notice.gate_confirmed_at), else_=Notice.gate_unconfirmed_at
    )
    held = exists().where(
        Objection.notice_id == Notice.id,
        or_(Objection.state.in_(OPEN_STATES), Objection.state == "upheld"),
        Objection.concerns(NoticeSubject.subject_id),
    )
    return (
        select(NoticeSubject.notice_id, NoticeSubject.subject_id, gate)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .where(NoticeSubject.waits(), gate <= now, ~held, ~Notice.awaits_vote, ~_is_notice_replaced())
        .where(~exists().where(PostingReport.notice_id == Notice.id, PostingReport.defers_period))
        .order_by(gate, NoticeSubject.notice_id, NoticeSubject.subject_id)
    )


def _is_notice_replaced() -> ColumnElement[bool]:
    """Return the SQL condition that a later notice of the same kind replaces this one for the subject.

    Suspension notices (E7) on one project are independent: each is replaced only by its own correction.
    """
    later = get_alias(Notice, "replacing")
    later_subject = get_alias(NoticeSubject, "replacing")
    entry = get_alias(LogEntry, "replacing")
    corrects = exists().where(
        entry.log_id == later.log_id, entry.index == later.log_index, entry.supersedes == Notice.log_index
    )
    return (
        select(later.id)
        .join(later_subject, later_subject.notice_id == later.id)
        .where(
            later.kind == Notice.kind,
            later.id > Notice.id,
            later_subject.subject_id == NoticeSubject.subject_id,
        )
        .where(or_(Notice.kind != "E7", (later.log_id == Notice.log_id) & corrects.correlate_except(entry)))
        .correlate(Notice, NoticeSubject)
        .exists()
    )


def is_release_pending() -> ColumnElement[bool]:
    """Return the SQL condition that a public notice has yet to release its hold on a subject and still can: it has
    a period, still applies, was not replaced and has no upheld objection.
    """
    barred = exists().where(
        Objection.notice_id == Notice.id,
        Objection.state == "upheld",
        Objection.concerns(NoticeSubject.subject_id),
    )
    waits = NoticeSubject.released_at.is_(None) & Notice.ends_at.is_not(None)
    waits &= NoticeSubject.gated.is_not(False)
    return waits & ~barred.correlate(Notice, NoticeSubject) & ~_is_notice_replaced()


def select_full_notice_times(kind: str, subject_id: object) -> Select[datetime]:
    """Select when a subject's notices of `kind` were posted.

    Supplements are excluded, as in the trigger condition in `models.build_not_released_sql`.
    """
    return (
        select(Notice.posted_at)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .join(LogEntry, (LogEntry.log_id == Notice.log_id) & (LogEntry.index == Notice.log_index))
        .where(NoticeSubject.subject_id == subject_id, Notice.kind == kind)
        .where(~LogEntry.sentence.startswith(SUPPLEMENT_BEGINS))
        .correlate_except(Notice, NoticeSubject, LogEntry)
    )


def has_running_or_contested_notice(cycle_id: int, kind: str, now: datetime) -> bool:
    """Return whether a cycle has a notice of `kind` that is still running or has an open objection."""
    objected = exists().where(Objection.notice_id == Notice.id, Objection.state.in_(OPEN_STATES))
    query = select(Notice.id).where(Notice.cycle_id == cycle_id, Notice.kind == kind)
    return db.session.scalar(query.where(objected | (Notice.ends_at > now)).limit(1)) is not None


def holding(kind: str, subject_id: object) -> ColumnElement[bool]:
    """Return the SQL condition that a notice of `kind` has yet to release the subject or has an open objection."""
    objected = exists().where(Objection.notice_id == Notice.id, Objection.holds(NoticeSubject.subject_id))
    return (
        select(Notice.id)
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(NoticeSubject.subject_id == subject_id, Notice.kind == kind)
        .where(objected.correlate(Notice, NoticeSubject) | is_release_pending())
        .correlate_except(Notice, NoticeSubject)
        .exists()
    )


def cycle_waits(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Return the SQL condition that a cycle has an open objection, or a notice of proposals, deliberation or
    results (D1–D3) that is still holding a subject back.

    Such a notice can still be objected to or extended, and the first D1's period is also the appeal period (P4).
    """
    objected = select(Objection.id).join(Notice, Notice.id == Objection.notice_id)
    objected = objected.where(Notice.cycle_id == cycle_id, Objection.state.in_(OPEN_STATES))
    has_pending_release = (
        exists().where(NoticeSubject.notice_id == Notice.id, is_release_pending()).correlate(Notice)
    )
    running = select(Notice.id).where(
        Notice.cycle_id == cycle_id, Notice.kind.in_(("D1", "D2", "D3")), has_pending_release
    )
    return objected.exists() | running.exists()


def unfinished(cycle_id: int) -> bool:
    """Return whether a cycle has an open objection, or a notice D1–D3 that still holds a subject."""
    return bool(db.session.scalar(select(cycle_waits(literal(cycle_id)))))


class ListedSubject(NamedTuple):
    """A subject listed in a notice, with its release time and number of open objections."""

    subject: Subject
    code: str
    released_at: datetime | None
    open: int
    only_over: bool = False
    """Whether no step was waiting for the notice when it ended."""
    is_corrected: bool | None = None


def subjects(notice_id: int) -> Sequence[ListedSubject]:
    """Return a notice's subjects, sorted by code, with the number of open objections holding each."""
    return [
        ListedSubject(Subject(row[0], row[1]), *row[2:])
        for row in db.session.execute(*_select_notice_subjects(notice_id))
    ]


@built_once
def _select_notice_subjects(notice_id: int) -> Executable:
    """Build the query for a notice's subjects, sorted by code: kind, id, code, release time, open objection count,
    and whether it was released with no step waiting.
    """
    open_count = (
        select(func.count())
        .where(Objection.notice_id == notice_id, Objection.holds(NoticeSubject.subject_id))
        .correlate(NoticeSubject)
        .scalar_subquery()
    )
    code = select(Notice.code).where(Notice.id == notice_id).scalar_subquery()
    only_over = exists().where(
        LogEntry.subject_kind == SubjectRow.kind,
        LogEntry.subject_id == SubjectRow.id,
        LogEntry.sentence == ONLY_OVER,
        LogEntry.sentence_facts.contains('"' + code + '"'),
    )
    return (
        select(
            SubjectRow.kind, SubjectRow.id, SubjectRow.code, NoticeSubject.released_at, open_count, only_over
        )
        .add_columns(SubjectRow.is_corrected)
        .join(NoticeSubject, NoticeSubject.subject_id == SubjectRow.id)
        .where(NoticeSubject.notice_id == notice_id)
        .order_by(SubjectRow.code)
    )


def of_cycle(cycle_id: int) -> Sequence[Notice]:
    """Return up to 200 of a cycle's notices, newest first."""
    return db.session.scalars(
        select(Notice).where(Notice.cycle_id == cycle_id).order_by(Notice.id.desc()).limit(200)
    ).all()


def of_subject(subject_id: int) -> Sequence[Notice]:
    query = select(Notice).join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
    return db.session.scalars(query.where(NoticeSubject.subject_id == subject_id).order_by(Notice.id)).all()


def running(path: str, now: datetime, limit: int = 20) -> Sequence[Notice]:
    """Return the notices in an area and its subareas that are open to objections, earliest end first."""
    query = select(Notice).where(Notice.path.startswith(path, autoescape=True), Notice.ends_at > now)
    return db.session.scalars(query.order_by(Notice.ends_at).limit(limit)).all()


def last_entry_position(now: datetime) -> tuple[int, ...]:
    """Return (log id, index) or an empty tuple; jobs use it to detect that something was published."""
    return tuple(db.session.execute(*_select_last_entry_position(now)).first() or ())


@built_once
def _select_last_entry_position(now: datetime) -> Select[int, int]:
    """Build the query for (log id, index) of the last entry issued by `now`."""
    query = select(LogEntry.log_id, LogEntry.index).where(LogEntry.issued_at <= now)
    return query.order_by(LogEntry.log_id.desc(), LogEntry.index.desc()).limit(1)


def entry(log_code: str, index: int) -> LogEntry | None:
    query = select(LogEntry).join(Log, Log.id == LogEntry.log_id)
    return db.session.scalar(query.where(Log.code == log_code, LogEntry.index == index))


def owner_of(notice: Notice) -> Subject:
    """Return the batch or project that a notice is filed under."""
    entry = entry_of(notice)
    assert entry.subject_kind is not None and entry.subject_id is not None
    return Subject(entry.subject_kind, entry.subject_id)


def entry_of(notice: Notice) -> LogEntry:
    return db.session.get_one(LogEntry, (notice.log_id, notice.log_index))


def was_disclosed(notice: Notice, kind: str) -> bool:
    """Return whether the log has an entry of `kind` under the notice's code."""
    query = select(LogEntry.index).where(LogEntry.kind == kind, LogEntry.subject_code == notice.code)
    return db.session.scalar(query.limit(1)) is not None


def codes(ids: Sequence[int]) -> dict[int, str]:
    return {row[0]: row[1] for row in db.session.execute(*_select_subject_codes(ids))}


@built_once
def _select_subject_codes(ids: Sequence[int]) -> Select[int, str]:
    return select(SubjectRow.id, SubjectRow.code).where(SubjectRow.id.in_(ids))


def parts(entry: LogEntry) -> Sequence[ContentPart]:
    query = select(ContentPart).where(ContentPart.log_id == entry.log_id, ContentPart.index == entry.index)
    return db.session.scalars(query.order_by(ContentPart.name)).all()


def entries_of(ref: Subject) -> Sequence[LogEntry]:
    query = select(LogEntry).where(LogEntry.subject_kind == ref.kind, LogEntry.subject_id == ref.id)
    return db.session.scalars(query.order_by(LogEntry.log_id, LogEntry.index)).all()


def draws_sharing_number(lot: RandomDraw) -> Sequence[RandomDraw]:
    """Return the area's other pending draws with the same purpose, number source and due time."""
    query = select(RandomDraw).where(
        RandomDraw.id != lot.id,
        RandomDraw.place_id == lot.place_id,
        RandomDraw.purpose == lot.purpose,
        RandomDraw.number_source == lot.number_source,
        RandomDraw.number_due_at == lot.number_due_at,
        RandomDraw.second_entered_by.is_(None),
    )
    return db.session.scalars(query.order_by(RandomDraw.id)).all()


def draw_entrants(lot_id: int) -> Sequence[DrawEntrant]:
    """Return a draw's entrants in drawn order, or by code if it is not drawn yet."""
    if packed_entrants := draw_population.load_packed_entrants(lot_id):
        return [
            DrawEntrant(lot_id=lot_id, code=code, member_id=member)
            for code, member in packed_entrants.items()
        ]
    query = select(DrawEntrant).where(DrawEntrant.lot_id == lot_id)
    return db.session.scalars(query.order_by(DrawEntrant.rank, DrawEntrant.code)).all()


class QuotingPart(NamedTuple):
    log: str
    entry: int
    part: str
    at: datetime


def quoting(place_id: int, kinds: Sequence[str], words: str) -> list[QuotingPart]:
    """Return (log code, index, part name, time) for unredacted parts equal to `words`, oldest first."""
    query = (
        select(Log.code, LogEntry.index, ContentPart.name, LogEntry.issued_at)
        .join(LogEntry, LogEntry.log_id == Log.id)
        .join(ContentPart, (ContentPart.log_id == LogEntry.log_id) & (ContentPart.index == LogEntry.index))
        .where(LogEntry.kind.in_(kinds), LogEntry.place_id == place_id, ContentPart.body == words.encode())
    )
    return [
        QuotingPart(*row) for row in db.session.execute(query.order_by(LogEntry.issued_at, ContentPart.name))
    ]
