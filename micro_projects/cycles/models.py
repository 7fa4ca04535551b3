"""Database models for cycles and their phases."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.journal.models import HasState, IsSubject
from micro_projects.cycles.pack import Pack
from micro_projects.cycles.rules import MACHINE
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.extensions import Base


class Cycle(IsSubject, HasState, Base):
    """One community's budget year. Its code is like ``FT-LH-2026`` and its URL ``/c/FT-LH/2026``."""

    __tablename__ = "cycle"
    KIND = "cycle"

    year: Mapped[int]
    pack_json: Mapped[str]
    """The cycle rules as canonical JSON; frozen once the cycle is open."""
    pack_hash: Mapped[bytes | None]
    """SHA-256 of `pack_json`, set when the cycle opens."""

    @property
    def pack(self) -> Pack:
        """The cycle's rules, parsed from `pack_json`."""
        return Pack.thawed(self.pack_json.encode())


class Phase(Base):
    """A dated phase of a cycle.

    Dates are the earliest possible: a notice period may delay a phase but never advance it.
    """

    __tablename__ = "phase"
    __table_args__ = (
        UniqueConstraint("cycle_id", "name"),
        CheckConstraint("ends_at IS NULL OR ends_at > starts_at", name="dates"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    name: Mapped[str]
    """``proposing``, ``deliberating``, ``voting``, ``executing``."""
    starts_at: Mapped[datetime]
    ends_at: Mapped[datetime | None]


enforce_transitions("cycle", MACHINE)
never_deleted("cycle")
add_check_trigger(
    "cycle_pack_frozen",
    "cycle",
    when="UPDATE",
    columns="pack_json, pack_hash",
    sqlite_if="OLD.pack_hash IS NOT NULL AND (NEW.pack_json <> OLD.pack_json OR NEW.pack_hash <> OLD.pack_hash)",
)
add_check_trigger(
    "phase_fixed", "phase", when="UPDATE", columns="starts_at", sqlite_if="NEW.starts_at < OLD.starts_at"
)
