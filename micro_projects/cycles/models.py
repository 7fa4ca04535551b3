"""Database models for cycles and their phases."""

from datetime import datetime
from typing import Any

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint
from sqlalchemy.ext.hybrid import hybrid_property
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject
from micro_projects.cycles.labels import format_cycle
from micro_projects.cycles.rules import MACHINE
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.extensions import Base
from micro_projects.kernel.batch import PER_YEAR, Slug, make_slug


class Cycle(IsSubject, HasState, Base):
    """One batch of a budget year: the first is coded like `FT-LH-2026`, the second `FT-LH-2026B2`."""

    __tablename__ = "cycle"
    KIND = "cycle"

    year: Mapped[int]
    pack_json: Mapped[str]
    """The cycle rules as canonical JSON; frozen once the cycle is open."""
    pack_hash: Mapped[bytes | None]
    """SHA-256 of `pack_json`, set when the cycle opens."""
    batch: Mapped[int] = mapped_column(default=1, server_default="1")
    """The number within the year, from 1."""
    deliberation_requested_at: Mapped[datetime | None]
    """Since when a council session, instead of a summary, closes its open discussion."""

    @hybrid_property
    def ordinal(self) -> int:
        """A number that sorts cycles by year, then by batch."""
        return self.year * PER_YEAR + self.batch

    @property
    def slug(self) -> Slug:
        """The year and batch as written in codes and URLs."""
        return make_slug(self.year, self.batch)

    @property
    def url_args(self) -> dict[str, Any]:
        """The `place` and `year` arguments of the cycle's routes."""
        return {"place": self.code.rpartition("-")[0], "year": self.slug}

    @property
    def label(self) -> str:
        return format_cycle(self.slug)

    @property
    def pack(self) -> Ruleset:
        return Ruleset.thawed(self.pack_json.encode())


class Phase(Base):
    """A dated phase of a cycle.

    Its dates are the earliest possible: a notice period may delay a phase but never advance it.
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
# Year and batch decide which budget a cycle draws on.
add_check_trigger(
    "cycle_batch_fixed",
    "cycle",
    when="UPDATE",
    columns="year, batch",
    sqlite_if="NEW.year <> OLD.year OR NEW.batch <> OLD.batch",
)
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
