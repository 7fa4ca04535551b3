"""The database model for the idempotency keys of phone submissions."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.extensions import Base


class PhoneEntry(Base):
    """A phone submission (手机记录): one visit, milestone check or service request update."""

    __tablename__ = "phone_entry"
    __table_args__ = (
        CheckConstraint("length(key) = 32", name="key"),
        CheckConstraint(
            "(inspection_id IS NOT NULL AND check_id IS NULL AND turn_id IS NULL) "
            "OR (inspection_id IS NULL AND check_id IS NOT NULL AND turn_id IS NULL) "
            "OR (inspection_id IS NULL AND check_id IS NULL AND turn_id IS NOT NULL)",
            name="one",
        ),
    )

    key: Mapped[str] = mapped_column(primary_key=True)
    """The idempotency key: 32 hex digits generated on the phone when the form was opened."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    inspection_id: Mapped[int | None] = mapped_column(ForeignKey("inspection.id"), unique=True)
    check_id: Mapped[int | None] = mapped_column(ForeignKey("milestone_check.id"), unique=True)
    turn_id: Mapped[int | None] = mapped_column(ForeignKey("matter_turn.id"), unique=True)
    written_at: Mapped[datetime]
    """When it was finished, by the phone's clock."""
    at: Mapped[datetime]
    """When it arrived, by the server's clock."""


append_only("phone_entry")
# An entry must refer to a record by the same person.
add_check_trigger(
    "phone_entry_own",
    "phone_entry",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM inspection i WHERE i.id = NEW.inspection_id AND i.by_id = NEW.person_id) "
        "AND NOT EXISTS (SELECT 1 FROM milestone_check c WHERE c.id = NEW.check_id AND c.by_id = NEW.person_id) "
        "AND NOT EXISTS (SELECT 1 FROM matter_turn t WHERE t.id = NEW.turn_id AND t.by_id = NEW.person_id)"
    ),
)
