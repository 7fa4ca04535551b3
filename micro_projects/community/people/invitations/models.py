"""Invitation codes, stored only as keyed hashes."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class ResidentInvitation(Base):
    """A one-time code (邀请码) that puts its holder on a community's roll."""

    __tablename__ = "resident_invitation"

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), index=True)
    mac: Mapped[bytes] = mapped_column(unique=True)
    issued_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    issued_at: Mapped[datetime]
    expires_at: Mapped[datetime]
    used_at: Mapped[datetime | None]
    revoked_at: Mapped[datetime | None]


never_deleted("resident_invitation")
add_check_trigger(
    "resident_invitation_once",
    "resident_invitation",
    when="UPDATE",
    sqlite_if="OLD.used_at IS NOT NULL OR OLD.revoked_at IS NOT NULL OR NEW.mac <> OLD.mac",
)
