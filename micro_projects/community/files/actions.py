"""Keeping what was uploaded: a row that names the bytes already on the disk."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from micro_projects.community.files import queries, rules, storage
from micro_projects.community.files.models import File
from micro_projects.community.files.preparing import Prepared, discard, prepare, taken
from micro_projects.community.journal import actions as journal
from micro_projects.db.transactions import once_written
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.subject import Subject

__all__ = ["Prepared", "attach_file", "discard", "prepare", "taken"]


def attach_file(
    by: Actor,
    prepared: Prepared,
    ref: Subject | None,
    place_id: int,
    path: str,
    alt: str,
    now: datetime,
    *,
    public: bool = True,
) -> File:
    """Bind a prepared file to a subject (or to a place alone), within the act it belongs to.

    `alt` says what a photo shows, or names the document; never empty. The caller's own act decided who may.
    """
    require(alt.strip() not in ("", rules.DESTROYED_ALT), rules.NO_ALT)  # by which a destroyed one is known
    if prepared.came_back:  # the same page sent twice
        require(not queries.is_named(prepared.token), rules.SENT_ALREADY)
    row = File(
        token=prepared.token,
        subject_id=ref.id if ref else None,
        place_id=place_id,
        path=path,
        by_id=by.id,
        media=prepared.media,
        size=prepared.size,
        sha256=prepared.sha256,
        width=prepared.width,
        height=prepared.height,
        alt=alt.strip()[: rules.ALT_CHARACTERS],
        public=public,
        uploaded_at=now,
    )
    db.session.add(row)
    db.session.flush()
    sha256 = prepared.sha256.hex()
    journal.write_audit_entry(
        by, "files.keep", ref, now, place=place_id, file=row.id, sha256=sha256, public=public
    )
    return row


def seal(row: File) -> None:
    """Nobody gets it any more, nor its words; the caller's act decided that."""
    if not row.is_withheld:
        row.sealed_alt, row.alt = row.alt, rules.WITHHELD_ALT


def unseal(row: File) -> None:
    """It is public again, as it was."""
    if row.sealed_alt:
        row.alt, row.sealed_alt = row.sealed_alt, None


def destroy(row: File) -> None:
    """The words of a sealed file go now, its bytes after the act; what stays of those, the sweep removes."""
    row.alt, row.sealed_alt, token = rules.DESTROYED_ALT, "", row.token

    def remove() -> None:
        with suppress(OSError):
            storage.discard(token)

    once_written(remove)
