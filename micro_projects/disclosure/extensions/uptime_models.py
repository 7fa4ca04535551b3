"""Tables for uptime heartbeats and outages."""

from datetime import datetime

from sqlalchemy import CheckConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class Heartbeat(Base):
    """When a component was first and last seen working: `clock` (the scheduler) or `pages` (the web server)."""

    __tablename__ = "heartbeat"
    __table_args__ = (CheckConstraint("part IN ('clock','pages')", name="part"),)

    part: Mapped[str] = mapped_column(primary_key=True)
    since: Mapped[datetime]
    seen_at: Mapped[datetime]


class Outage(Base):
    """A period in which no pages were served, from the last successful probe to the next."""

    __tablename__ = "outage"
    __table_args__ = (
        CheckConstraint("ends_at IS NULL OR ends_at > starts_at", name="order"),
        CheckConstraint("(ends_at IS NULL) = (seconds IS NULL)", name="lasted"),
        CheckConstraint("cause IN ('all','pages')", name="cause"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    starts_at: Mapped[datetime]
    ends_at: Mapped[datetime | None] = mapped_column(index=True)
    """None while the outage is ongoing."""
    seconds: Mapped[int | None]
    cause: Mapped[str]
    """`all` if nothing was running; `pages` if the scheduler ran but no pages were served."""
    found_at: Mapped[datetime]


never_deleted("heartbeat")
never_deleted("outage")
# At most one outage can be ongoing.
add_check_trigger(
    "outage_one",
    "outage",
    when="INSERT",
    sqlite_if="NEW.ends_at IS NULL AND EXISTS (SELECT 1 FROM outage o WHERE o.ends_at IS NULL)",
)
add_check_trigger(
    "heartbeat_forward",
    "heartbeat",
    when="UPDATE",
    sqlite_if="NEW.seen_at < OLD.seen_at OR NEW.since <> OLD.since OR NEW.part <> OLD.part",
)
add_check_trigger(
    "outage_fixed",
    "outage",
    when="UPDATE",
    sqlite_if="OLD.ends_at IS NOT NULL OR NEW.starts_at <> OLD.starts_at OR NEW.found_at <> OLD.found_at",
)
