"""Attach stored uploads to subjects, and redact or destroy them."""

from __future__ import annotations

from contextlib import suppress
from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.community.files import queries, rules, storage
from micro_projects.community.files.models import File
from micro_projects.community.files.previews import show_photo
from micro_projects.community.files.uploads import StoredUpload, discard, discard_on_failure, prepare
from micro_projects.db.transactions import after_commit
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import require
from micro_projects.kernel.subject import Subject

__all__ = ["StoredUpload", "attach_file", "discard", "discard_on_failure", "prepare"]


def attach_file(
    by: Actor,
    prepared: StoredUpload,
    ref: Subject | None,
    place_id: int,
    path: str,
    alt: str,
    now: datetime,
    *,
    public: bool = True,
) -> File:
    """Create and return the `File` row for a stored upload, attached to a subject or only to an area.

    `alt` is the photo's description or the document's title. Raises `Refused` if it is empty or the upload is
    already attached. The caller checks permissions.
    """
    # DESTROYED_ALT is reserved to mark destroyed files
    require(alt.strip() not in ("", rules.DESTROYED_ALT), rules.NO_ALT)
    if prepared.came_back:  # the form may have been submitted twice
        require(not queries.token_exists(prepared.token), rules.SENT_ALREADY)
    row = File(
        token=prepared.token,
        subject_id=ref.id if ref else None,
        place_id=place_id,
        path=path,
        by_id=by.id,
        media=prepared.media,
        size=prepared.size,
        sha256=prepared.sha256,
        pdf_sha256=prepared.pdf_sha256,
        width=prepared.width,
        height=prepared.height,
        perceptual_hash=prepared.perceptual_hash,
        invoice_number=prepared.invoice_number,
        invoice_reading=prepared.invoice_reading,
        alt=alt.strip()[: rules.ALT_CHARACTERS],
        public=public,
        uploaded_at=now,
    )
    db.session.add(row)
    db.session.flush()
    sha256 = prepared.sha256.hex()
    audit_trail.write_audit_entry(
        by, "files.keep", ref, now, place=place_id, file=row.id, sha256=sha256, public=public
    )
    if public:
        show_photo(row)
    return row


def replace_file(old_id: int | None, new_id: int) -> None:
    """Give a correction's upload the visibility of the file it replaces, which only staff can open from now on."""
    old = db.session.get_one(File, old_id) if old_id else None
    db.session.get_one(File, new_id).public = old is None or old.public
    if old is not None:
        old.public = False


def seal(row: File) -> None:
    """Redact a file, hiding its content and description. The caller checks permissions."""
    if not row.is_withheld:
        row.sealed_alt = row.alt
        row.alt = rules.WITHHELD_ALT


def unseal(row: File) -> None:
    """Lift a file's redaction and restore its description, unless it was destroyed."""
    if row.sealed_alt:
        row.alt = row.sealed_alt
        row.sealed_alt = None


def destroy(row: File) -> None:
    """Erase a redacted file's description now and its content after commit."""
    row.alt = rules.DESTROYED_ALT
    row.sealed_alt = ""
    row.perceptual_hash = ""
    row.invoice_reading = None
    discard_after_commit(row.token)


def discard_after_commit(token: str) -> None:
    """Delete stored content that no row needs. The daily sweep removes it if this fails."""

    def delete_content() -> None:
        with suppress(OSError):
            storage.discard(token)

    after_commit(delete_content)
