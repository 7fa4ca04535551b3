"""A service's announced activities and the residents who take part."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ColumnElement, ForeignKey, Index, UniqueConstraint
from sqlalchemy.ext.hybrid import hybrid_property
from sqlalchemy.orm import Mapped, column_property, mapped_column, relationship

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.redactions.redacted_columns import redact_column
from micro_projects.execution.activities import rules
from micro_projects.execution.project.models import Project
from micro_projects.extensions import Base
from micro_projects.web.formatting import ZONE, moment


class Activity(Base):
    """One session of a service, with its time and place."""

    __tablename__ = "activity"
    __table_args__ = (
        UniqueConstraint("project_id", "number"),
        CheckConstraint("starts_at < ends_at", name="period"),
        CheckConstraint("capacity IS NULL OR capacity > 0", name="capacity"),
        CheckConstraint("walk_ins >= 0", name="walk_ins"),
        Index("ix_activity_place_id_ends_at", "place_id", "ends_at"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    number: Mapped[int]
    series: Mapped[int | None]
    """The number of the first of the weekly activities that were scheduled with it; None for a single one."""
    title: Mapped[UserText] = mapped_column()
    """Empty if it goes by the project's title."""
    starts_at: Mapped[datetime]
    ends_at: Mapped[datetime]
    venue: Mapped[UserText] = mapped_column()
    contact: Mapped[UserText]
    """Public until the activity ends, and never in the log."""
    takes_sign_ups: Mapped[bool]
    capacity: Mapped[int | None]
    author_hosts: Mapped[bool]
    """Whether the resident who proposed the project may see the list and take attendance."""
    revision: Mapped[int] = mapped_column(default=0)
    moved_from: Mapped[datetime | None]
    backdated_at: Mapped[datetime | None] = mapped_column(default=None)
    """When its time was entered, if it had already begun by then."""
    cancelled_at: Mapped[datetime | None]
    cause: Mapped[str] = mapped_column(default="")
    """A key of `rules.CAUSES` if it was cancelled with the project's other activities."""
    reason: Mapped[UserText] = mapped_column(default="")
    """The organiser's reason for the last change or the cancellation."""
    walk_ins: Mapped[int] = mapped_column(default=0)
    """People who came and are not on the list."""
    attendance: Mapped[int | None]
    """Ticks plus walk-ins; None until attendance is taken."""
    ask_at: Mapped[datetime | None] = mapped_column(index=True)
    """When the scheduler is to ask for ratings."""

    project: Mapped[Project] = relationship(lazy="joined", innerjoin=True)
    title_told: Mapped[str] = column_property(
        redact_column(title, "project", project_id, "project.activities", "said")
    )
    venue_told: Mapped[str] = column_property(
        redact_column(venue, "project", project_id, "project.activities", "said")
    )
    reason_told: Mapped[str] = column_property(
        redact_column(reason, "project", project_id, "project.activities", "said")
    )

    @property
    def name(self) -> str:
        """Its own title, or else the project's."""
        return self.title_told or self.project.title

    @property
    def day(self) -> date:
        return self.starts_at.astimezone(ZONE).date()

    @property
    def hours(self) -> str:
        """Its day and hours, such as ``2026年3月7日 周六 15:00–16:30``."""
        return f"{moment(self.starts_at)}–{self.ends_at.astimezone(ZONE):%H:%M}"

    @property
    def url(self) -> str:
        return f"/projects/{self.project.code}/activities/{self.number}"

    @hybrid_property
    def is_unticked(self) -> bool:
        """Whether nobody recorded who came, at most how many. Then all who signed up are taken to have come."""
        return self.attendance is None or 0 < self.attendance == self.walk_ins

    @is_unticked.inplace.expression
    @classmethod
    def _is_unticked(cls) -> ColumnElement[bool]:
        return cls.attendance.is_(None) | ((cls.attendance > 0) & (cls.attendance == cls.walk_ins))

    def takes_attendance(self, now: datetime) -> bool:
        return (
            self.cancelled_at is None
            and now >= self.starts_at - rules.DOORS_OPEN
            and self.project.state in rules.TAKES_ATTENDANCE
        )

    def takes_ratings(self, now: datetime) -> bool:
        return self.cancelled_at is None and self.ends_at <= now < self.ends_at + rules.RATING_PERIOD


class Participant(Base):
    """A resident who signed up or came. Never public."""

    __tablename__ = "activity_participant"
    __table_args__ = (UniqueConstraint("activity_id", "person_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    activity_id: Mapped[int] = mapped_column(ForeignKey("activity.id"))
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), index=True)
    """None after erasure; the row still counts."""
    token: Mapped[str]
    """Identifies the row in the organiser's forms."""
    signed_up_at: Mapped[datetime | None]
    """None for a resident who came without signing up."""
    attended: Mapped[bool] = mapped_column(default=False)
    asked_to_rate: Mapped[bool] = mapped_column(default=False)
    satisfied: Mapped[bool | None]
    rated_by_staff: Mapped[bool] = mapped_column(default=False)


never_deleted("activity")
add_check_trigger(
    "activity_participant_capacity",
    "activity_participant",
    when="INSERT",
    sqlite_if=(
        "NEW.signed_up_at IS NOT NULL AND EXISTS (SELECT 1 FROM activity a WHERE a.id = NEW.activity_id "
        "AND a.capacity <= (SELECT COUNT(*) FROM activity_participant p WHERE p.activity_id = a.id))"
    ),
)
