"""Database models for a batch's panel of supervisors and its volunteers."""

from datetime import datetime

from sqlalchemy import ForeignKey, Integer
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import never_deleted
from micro_projects.extensions import Base


class SupervisorPanel(Base):
    """A batch's panel of resident supervisors (居民监督小组). It opens when the first project is funded."""

    __tablename__ = "supervisor_panel"

    # Without its own type, the columns that refer to it would have none if they are imported before `cycle`.
    cycle_id: Mapped[int] = mapped_column(Integer, ForeignKey("cycle.id"), primary_key=True)
    call_until: Mapped[datetime]
    """Everybody who volunteers before this has the same chance of a seat."""
    seats: Mapped[int]
    """It grows with the number of projects."""
    formed_at: Mapped[datetime | None]
    review_at: Mapped[datetime | None] = mapped_column(index=True)
    """When the scheduler next fills vacancies; None once every project is finished."""
    reviews: Mapped[int] = mapped_column(default=0)
    """The number of reviews so far, which keeps the scheduler's keys unique."""


class PanelVolunteer(Base):
    """A volunteer for a panel. The first eligible ones by `rank` hold its seats, and the rest are reserves."""

    __tablename__ = "supervisor_panel_volunteer"

    panel_id: Mapped[int] = mapped_column(ForeignKey("supervisor_panel.cycle_id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    rank: Mapped[int]
    """The order of application or, after a draw, the drawn order."""
    at: Mapped[datetime]
    withdrawn_at: Mapped[datetime | None]


never_deleted("supervisor_panel")
never_deleted("supervisor_panel_volunteer")
