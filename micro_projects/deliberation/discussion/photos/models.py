"""Which photo stands beside which comment or question."""

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base


class SaidPhoto(Base):
    """The one photo of what was said; hidden words hide it (`views.py`), so its file is never public by itself."""

    __tablename__ = "said_photo"
    __table_args__ = (CheckConstraint("kind IN ('comment','question')", name="kind"),)

    kind: Mapped[str] = mapped_column(primary_key=True)
    said_id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    """The comment or question."""
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), unique=True)


append_only("said_photo")
