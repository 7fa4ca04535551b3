"""Members who said that they cannot come."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class Apology(Base):
    """A member's apology (请假) for one session; taken back, the row goes. Who comes all the same is simply there."""

    __tablename__ = "apology"

    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    at: Mapped[datetime]
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The member, or the moderator who was told on the telephone."""
