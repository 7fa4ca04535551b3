"""The table of apologies for absence."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class Apology(Base):
    """An apology for absence (请假) is deleted if withdrawn, and ignored if the member checks in."""

    __tablename__ = "apology"

    session_id: Mapped[int] = mapped_column(ForeignKey("council_session.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    at: Mapped[datetime]
    entered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The member, or the moderator who recorded it on their behalf."""
