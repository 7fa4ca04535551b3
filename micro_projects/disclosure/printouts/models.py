"""The table of notice PDFs, generated after signing and again after each extension."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base

FORMS = ("a4", "a3", "large")
"""The PDF formats: notice board, poster and large print."""


class NoticeSheet(Base):
    """A notice's PDF in one format, with the log checkpoint printed on it."""

    __tablename__ = "notice_sheet"
    __table_args__ = (
        UniqueConstraint("notice_id", "form", "edition"),
        CheckConstraint("form IN ('a4','a3','large')", name="form"),
        CheckConstraint("length(sha256) = 32 AND length(log_root) = 32", name="hashes"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"))
    form: Mapped[str]
    edition: Mapped[int] = mapped_column(default=0, server_default="0")
    """The number of extensions at the time. Each needs a new edition, because the deadline is printed."""
    pdf: Mapped[bytes | None]
    """None once part of the content was permanently redacted. The bytes can be erased but never changed."""
    sha256: Mapped[bytes]
    """The hash of `pdf`, which published posting reports cite."""
    log_size: Mapped[int]
    log_root: Mapped[bytes]
    made_at: Mapped[datetime]
    base_url: Mapped[str | None]
    """The site's address as printed. Older sheets have none, and count as bearing their log's host."""


never_deleted("notice_sheet")
add_check_trigger(
    "notice_sheet_fixed",
    "notice_sheet",
    when="UPDATE",
    sqlite_if=(
        "NEW.pdf IS NOT NULL OR NEW.sha256 <> OLD.sha256 OR NEW.notice_id <> OLD.notice_id OR NEW.form <> OLD.form "
        "OR NEW.log_size <> OLD.log_size OR NEW.log_root <> OLD.log_root OR NEW.made_at <> OLD.made_at "
        "OR NEW.edition <> OLD.edition"
    ),
)
