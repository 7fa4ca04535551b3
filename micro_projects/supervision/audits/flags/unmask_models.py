"""The database model that records auditors' unmaskings."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base


class Unmasking(Base):
    """One access by an auditor to a real name or a non-public file. The count is public."""

    __tablename__ = "unmasking"
    __table_args__ = (
        CheckConstraint("(person_id IS NULL) <> (file_id IS NULL)", name="one"),
        CheckConstraint("reason <> ''", name="reason"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    audit_id: Mapped[int | None] = mapped_column(index=True)
    """The covering audit, enforced by the ``unmasking_in_term`` trigger.

    None only in rows from before audits were recorded.
    """
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    """The area of the person or file."""
    path: Mapped[str]
    reason: Mapped[str]
    """Not public: it may name people."""


append_only("unmasking")
