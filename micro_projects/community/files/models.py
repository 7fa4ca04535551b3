"""Metadata of stored files. Their content is in STORAGE_URL under the token."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.db.user_text import CopiedText
from micro_projects.extensions import Base

PHOTO = "image/jpeg"
DOCUMENT = "application/pdf"
WORKBOOK = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
XML = "application/xml"
OFD = "application/ofd"
SUFFIXES = {DOCUMENT: "pdf", WORKBOOK: "xlsx", XML: "xml", OFD: "ofd"}
"""File extensions of the media types that are stored unchanged."""
_UNHASHED = text("perceptual_hash IS NULL AND width IS NOT NULL")


class File(Base):
    __tablename__ = "file"
    __table_args__ = (
        CheckConstraint(
            f"media IN ({', '.join(repr(media_type) for media_type in (PHOTO, *SUFFIXES))})", name="media"
        ),
        CheckConstraint("alt <> ''", name="alt"),
        CheckConstraint("(media = 'image/jpeg') = (width IS NOT NULL)", name="width"),
        Index("ix_file_unhashed", "id", sqlite_where=_UNHASHED, postgresql_where=_UNHASHED),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    """The area's path; staff roles there may open the file even if it is not public."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    media: Mapped[str]
    """``image/jpeg`` or a key of `SUFFIXES`, detected from the content rather than the file name."""
    size: Mapped[int]
    """Size in bytes of the document, or of the photo's largest rendition."""
    sha256: Mapped[bytes] = mapped_column(index=True)
    """Hash of the document, or of the photo's largest rendition."""
    pdf_sha256: Mapped[bytes | None]
    """For a page of a scanner's PDF, the hash of that page as a PDF of its own, which is the part ``document``."""
    width: Mapped[int | None]
    """Pixel width of the largest rendition; None for documents."""
    height: Mapped[int | None]
    alt: Mapped[CopiedText]
    """A photo's description or a document's title."""
    public: Mapped[bool]
    uploaded_at: Mapped[datetime]
    sealed_alt: Mapped[CopiedText | None]
    """The original `alt` of a redacted file; "" once destroyed, None if not redacted."""
    perceptual_hash: Mapped[str | None]
    """See `decoder.hash_picture`. Empty for a blank, lost or destroyed photo; None if not computed."""
    invoice_number: Mapped[str | None]
    """The number read from an invoice; None for other and unreadable files."""
    invoice_reading: Mapped[str | None]
    """JSON of everything read from an invoice."""

    @property
    def is_withheld(self) -> bool:
        return self.sealed_alt is not None

    @property
    def is_photo(self) -> bool:
        return self.media == PHOTO

    @property
    def suffix(self) -> str:
        return SUFFIXES.get(self.media, "jpg")


declare_copy(File.alt, File.sealed_alt, key=File.subject_id)


never_deleted("file")
# A file's identity and origin are immutable, and only a correction makes a public file private.
add_check_trigger(
    "file_fixed",
    "file",
    when="UPDATE",
    sqlite_if=(
        "NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id "
        "OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public AND NOT EXISTS (SELECT 1 FROM correction k "
        "WHERE k.decided_at IS NULL AND k.accepted AND k.place_id = OLD.place_id))"
    ),
)
