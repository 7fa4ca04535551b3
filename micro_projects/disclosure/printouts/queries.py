"""Queries for notice PDFs and the checkpoints printed on them."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Exists, Select, case, exists, func, or_, select, true

from micro_projects.community.files.models import PHOTO, File
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.extensions.models import NoticeExtension
from micro_projects.disclosure.log.models import ContentPart, Log, Notice
from micro_projects.disclosure.log.rules import is_named_after
from micro_projects.disclosure.printouts.models import FORMS, NoticeSheet
from micro_projects.disclosure.printouts.rules import NOT_SIGNED_YET, PRINTED_PARTS, UNKNOWN_SIZE
from micro_projects.disclosure.signing import queries as signing_queries
from micro_projects.disclosure.signing.models import LogCheckpoint, LogKey
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require
from micro_projects.kernel.tlog import merkle


class SignedHead(NamedTuple):
    """A checkpoint's size and root, with the newest key that signed it."""

    size: int
    root: bytes
    key: bytes


NEVER_SIGNED = SignedHead(0, merkle.EMPTY_ROOT, b"")
"""The placeholder for a log that ended without a checkpoint."""


def newest() -> tuple[int, int]:
    """Return the ids of the newest notice and the newest notice period extension, with 0 for none."""
    newest_extension = select(func.max(NoticeExtension.id)).scalar_subquery()
    row = db.session.execute(select(func.max(Notice.id), newest_extension)).one()
    return row[0] or 0, row[1] or 0


def edition(notice_id: int) -> int:
    """Return a notice's current PDF edition, which is the number of times it was extended."""
    query = select(func.count()).select_from(NoticeExtension).where(NoticeExtension.notice_id == notice_id)
    return db.session.scalar(query) or 0


def incomplete(after: int, now: datetime | None = None) -> Sequence[tuple[int, str, bool]]:
    """Return (id, code, ready) for the notices with ids above `after` that lack a printable PDF, oldest first.

    With `now`, running notices whose PDFs predate an extension are included. `ready` means that the notice is
    signed (or its log has ended) and, for a reprint, that nothing in it is redacted.
    """
    extension_count = (
        select(func.count())
        .select_from(NoticeExtension)
        .where(NoticeExtension.notice_id == Notice.id)
        .correlate(Notice)
        .scalar_subquery()
    )
    has_ended = or_(Notice.ends_at.is_(None), Notice.ends_at <= now) if now else true()
    pdf_count = (
        select(func.count(func.distinct(NoticeSheet.form)))
        .where(NoticeSheet.notice_id == Notice.id, has_ended | (NoticeSheet.edition >= extension_count))
        .correlate(Notice)
        .scalar_subquery()
    )
    head = (
        select(func.max(LogCheckpoint.size))
        .where(LogCheckpoint.log_id == Notice.log_id)
        .correlate(Notice)
        .scalar_subquery()
    )
    # an appeal may restore the content
    is_blocked = _is_notice_redacted() & exists().where(NoticeSheet.notice_id == Notice.id)
    ready = ((head > Notice.log_index) | (Notice.log_id < _select_current_log_id())) & ~is_blocked
    query = (
        select(Notice.id, Notice.code, func.coalesce(ready, False))
        .where(Notice.id > after, pdf_count < len(FORMS))
        .order_by(Notice.id)
    )
    return [(row[0], row[1], bool(row[2])) for row in db.session.execute(query)]


def _select_current_log_id() -> ColumnElement[int]:
    """Return a subquery for the current log's id. Earlier logs are never signed again."""
    return select(func.max(Log.id)).scalar_subquery()


def newest_head(log_id: int, index: int) -> SignedHead:
    """Return the log's newest checkpoint. The checkpoint must cover `index` unless the log has ended."""
    return _find_covering_checkpoint(log_id, index, newest=True)


def first_head(log_id: int, index: int) -> SignedHead:
    """Return the first checkpoint covering `index`, or the last of a log that ended without one."""
    return _find_covering_checkpoint(log_id, index, newest=False)


def _find_covering_checkpoint(log_id: int, index: int, *, newest: bool) -> SignedHead:
    """Return the size, root and signing key of the newest or first log checkpoint covering entry `index`.

    Raises `Refused` while the entry awaits signing. If the log ended without covering it, return its last
    checkpoint or `NEVER_SIGNED`.
    """
    query = (
        select(LogCheckpoint.size, LogCheckpoint.root, LogKey.public)
        .join(
            LogKey,
            (LogKey.log_id == LogCheckpoint.log_id)
            & (LogKey.from_size < LogCheckpoint.size)
            & or_(LogKey.until_size.is_(None), LogKey.until_size >= LogCheckpoint.size),
        )
        .where(LogCheckpoint.log_id == log_id, LogCheckpoint.size > index)
        .order_by(LogCheckpoint.size.desc() if newest else LogCheckpoint.size, LogKey.number.desc())
        .limit(1)
    )
    if row := db.session.execute(query).first():
        return SignedHead(*row)
    require(signing_queries.has_ended(log_id), NOT_SIGNED_YET)
    return _find_covering_checkpoint(log_id, 0, newest=True) if index else NEVER_SIGNED


def forms_made(notice_id: int) -> dict[str, int]:
    """Return the size in bytes of each of a notice's PDFs by format; 0 if it is unavailable due to redaction."""
    return {row[0]: row[1] for row in db.session.execute(*_select_pdf_sizes(notice_id))}


@built_once
def _select_pdf_sizes(notice_id: int) -> Select[*tuple[Any, ...]]:
    is_unprintable = _is_notice_redacted().where(
        ContentPart.name.in_(PRINTED_PARTS), ContentPart.shown_instead.is_(None)
    )
    return (
        select(
            NoticeSheet.form,
            case((is_unprintable, 0), else_=func.coalesce(func.length(NoticeSheet.pdf), UNKNOWN_SIZE)),
        )
        .join(Notice, Notice.id == NoticeSheet.notice_id)
        .where(NoticeSheet.notice_id == notice_id)
        .order_by(NoticeSheet.edition)  # the newest edition of each format wins
    )


def _is_notice_redacted() -> Exists:
    """Return the SQL condition that a part of a `Notice` is redacted or masked."""
    return (
        exists()
        .where(ContentPart.log_id == Notice.log_id, ContentPart.index == Notice.log_index)
        .where(ContentPart.body.is_(None) | ContentPart.shown_instead.is_not(None))
    )


class Sheet(NamedTuple):
    """A notice PDF and its hash. `pdf` is None while any part of the notice is redacted or masked."""

    pdf: bytes | None
    sha256: bytes


def sheet(code: str, form: str) -> Sheet | None:
    """Return the newest PDF of the notice `code` in this format, or None if it has not been generated."""
    query = (
        select(case((_is_notice_redacted(), None), else_=NoticeSheet.pdf), NoticeSheet.sha256)
        .join(Notice, Notice.id == NoticeSheet.notice_id)
        .where(Notice.code == code, NoticeSheet.form == form)
        .order_by(NoticeSheet.edition.desc())
        .limit(1)
    )
    row = db.session.execute(query).first()
    return Sheet(row[0], row[1]) if row else None


def bears_other_address(notice: Notice, base_url: str) -> bool:
    """Return whether a notice's newest stored PDFs link to another address than `base_url`."""
    query = (
        select(NoticeSheet.base_url, Log.origin)
        .join(Log, Log.id == notice.log_id)
        .where(NoticeSheet.notice_id == notice.id)
        .order_by(NoticeSheet.edition.desc())
        .limit(1)
    )
    printed_url, origin = db.session.execute(query).one()
    return printed_url != base_url if printed_url else not is_named_after(origin, base_url)


def hash_of(notice_id: int) -> bytes | None:
    """Return the SHA-256 of a notice's newest A4 PDF, or None."""
    return db.session.scalar(
        select(NoticeSheet.sha256)
        .where(NoticeSheet.notice_id == notice_id, NoticeSheet.form == "a4")
        .order_by(NoticeSheet.edition.desc())
        .limit(1)
    )


def photo_hash(file_id: int | None) -> bytes | None:
    if file_id is None:
        return None
    query = select(File.sha256).where(File.id == file_id, File.media == PHOTO)
    return db.session.scalar(query)
