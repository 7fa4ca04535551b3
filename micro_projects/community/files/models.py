"""What is kept about a stored file; its bytes lie in STORAGE_URL under the token."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base

PHOTO = "image/jpeg"
DOCUMENT = "application/pdf"
WORKBOOK = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet"
XML = "application/xml"
OFD = "application/ofd"
SUFFIXES = {DOCUMENT: "pdf", WORKBOOK: "xlsx", XML: "xml", OFD: "ofd"}
"""What is kept as it came, and how its name ends when somebody saves it."""


class File(Base):
    """One photo or document; random name, served as an attachment (photos inline)."""

    __tablename__ = "file"
    __table_args__ = (
        CheckConstraint(f"media IN ({', '.join(repr(one) for one in (PHOTO, *SUFFIXES))})", name="media"),
        CheckConstraint("alt <> ''", name="alt"),
        CheckConstraint("(media = 'image/jpeg') = (width IS NOT NULL)", name="width"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    subject_id: Mapped[int | None] = mapped_column(ForeignKey("subject.id"), index=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    """The place's path: whose roles may open it while it is not public."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    media: Mapped[str]
    """``image/jpeg`` or a key of `SUFFIXES`: by content, never by name."""
    size: Mapped[int]
    """Bytes of the document, or of the largest of a photo's three pictures."""
    sha256: Mapped[bytes] = mapped_column(index=True)
    """Of the same bytes."""
    width: Mapped[int | None]
    """Pixels of the largest picture; none for documents."""
    height: Mapped[int | None]
    alt: Mapped[str]
    """What a photo shows, in words; a document's title."""
    public: Mapped[bool]
    uploaded_at: Mapped[datetime]
    sealed_alt: Mapped[str | None]
    """Only of a withheld file: what `alt` said; empty once that and the bytes are destroyed."""

    @property
    def is_withheld(self) -> bool:
        """Whether a redaction has taken it from everybody."""
        return self.sealed_alt is not None

    @property
    def is_photo(self) -> bool:
        """Whether it is shown as a picture."""
        return self.media == PHOTO

    @property
    def suffix(self) -> str:
        """How its name ends when somebody saves it."""
        return SUFFIXES.get(self.media, "jpg")


never_deleted("file")
# What was uploaded stays what it is; only whether it is public may change, and only towards public.
add_check_trigger(
    "file_fixed",
    "file",
    when="UPDATE",
    sqlite_if=(
        "NEW.token <> OLD.token OR NEW.sha256 <> OLD.sha256 OR NEW.by_id <> OLD.by_id "
        "OR NEW.path <> OLD.path OR (OLD.public AND NOT NEW.public)"
    ),
)
