"""Models for voting without an account: letter codes and their print runs, booth shifts and check-ins."""

from datetime import datetime

from sqlalchemy import (
    CheckConstraint,
    ForeignKey,
    ForeignKeyConstraint,
    Index,
    UniqueConstraint,
    select,
    text,
)
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.people.models import RollEntry
from micro_projects.db.indexes import limit_column_statistics
from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base


class CodeRun(Base):
    """A print run of voting letters (一批投票信): its size and the published Merkle root of its code HMACs."""

    __tablename__ = "code_run"
    __table_args__ = (
        UniqueConstraint("round_id", "number"),
        CheckConstraint("letters > 0 AND cancelled >= 0 AND cancelled <= letters", name="counts"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    number: Mapped[int]
    """Sequence number within the round."""
    letters: Mapped[int]
    cancelled: Mapped[int]
    """How many earlier codes of the same voters this run cancelled."""
    root: Mapped[bytes]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


class VotingCode(Base):
    """A code (投票码) is stored only as an HMAC and never reassigned; a voter has at most one active."""

    __tablename__ = "voting_code"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "entry_id"], ["round_voter.round_id", "round_voter.entry_id"]),
        Index(
            "uq_voting_code_in_force",
            "round_id",
            "entry_id",
            unique=True,
            sqlite_where=text("cancelled_at IS NULL"),
            postgresql_where=text("cancelled_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(index=True)
    entry_id: Mapped[int] = mapped_column()
    person_id: Mapped[int] = column_property(
        select(RollEntry.person_id)
        .where(RollEntry.id == entry_id)
        .correlate_except(RollEntry)
        .scalar_subquery(),
        deferred=True,
    )
    run_id: Mapped[int] = mapped_column(ForeignKey("code_run.id"), index=True)
    mac: Mapped[bytes] = mapped_column(unique=True)
    cancelled_at: Mapped[datetime | None]
    used: Mapped[bool]
    """Whether a ballot was cast with it. No timestamp is stored, as it would reveal when the voter cast."""


class BoothShift(Base):
    """A booth shift (投票点): a worker with a tablet at a venue, during hours announced in advance."""

    __tablename__ = "booth_shift"
    __table_args__ = (
        UniqueConstraint("round_id", "number"),
        CheckConstraint("ends_at > starts_at", name="hours"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"))
    number: Mapped[int]
    token: Mapped[str] = mapped_column(unique=True)
    """The token in the tablet's URL; random, so that only people at the booth can try a code."""
    venue: Mapped[str]
    starts_at: Mapped[datetime]
    ends_at: Mapped[datetime]
    """The end of the shift; see `until` for a booth closed early."""
    opened_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    opened_at: Mapped[datetime]
    closed_at: Mapped[datetime | None]

    @property
    def taken_back(self) -> bool:
        """Whether the shift was cancelled before it began."""
        return self.closed_at is not None and self.closed_at < self.starts_at

    @property
    def until(self) -> datetime:
        """The booth shift's actual or planned closing time; for a cancelled shift, the planned one."""
        return self.ends_at if self.taken_back else self.closed_at or self.ends_at


class BoothCheckin(Base):
    """A voter's check-in at a booth, with the HMAC of the one-time tablet code (现场码)."""

    __tablename__ = "booth_checkin"
    __table_args__ = (
        ForeignKeyConstraint(["round_id", "entry_id"], ["round_voter.round_id", "round_voter.entry_id"]),
        CheckConstraint("expires_at > at", name="life"),
        Index("ix_booth_checkin_round_id_entry_id", "round_id", "entry_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    shift_id: Mapped[int] = mapped_column(ForeignKey("booth_shift.id"), index=True)
    round_id: Mapped[int]
    entry_id: Mapped[int]
    mac: Mapped[bytes] = mapped_column(unique=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    expires_at: Mapped[datetime]
    cancelled_at: Mapped[datetime | None]
    """When a later check-in of the same voter replaced this one."""
    used: Mapped[bool]


limit_column_statistics(VotingCode.round_id, VotingCode.run_id, BoothCheckin.round_id)

append_only("code_run")
for table in ("voting_code", "booth_shift", "booth_checkin"):
    never_deleted(table)

_ROUND_STATE = "(SELECT state FROM round WHERE id = NEW.round_id)"
_ROUND_OF_RUN = "(SELECT round_id FROM code_run WHERE id = NEW.run_id)"
_ROUND_OF_SHIFT = "(SELECT round_id FROM booth_shift WHERE id = NEW.shift_id)"
_SAME = "NEW.round_id <> OLD.round_id OR NEW.entry_id <> OLD.entry_id OR NEW.mac <> OLD.mac"
# Cancelling and using are irreversible, and a cancelled code cannot be used.
_ONCE = (
    "(OLD.cancelled_at IS NOT NULL AND (NEW.cancelled_at IS NULL OR NEW.cancelled_at <> OLD.cancelled_at)) "
    "OR (OLD.used AND NOT NEW.used) OR (NEW.used AND NOT OLD.used AND OLD.cancelled_at IS NOT NULL)"
)
add_check_trigger(
    "code_run_issued",
    "code_run",
    when="INSERT",
    sqlite_if=f"{_ROUND_STATE} NOT IN ('frozen', 'open')",
)
add_check_trigger(
    "voting_code_issued",
    "voting_code",
    when="INSERT",
    sqlite_if=f"{_ROUND_STATE} NOT IN ('frozen', 'open') OR NEW.used OR NEW.cancelled_at IS NOT NULL "
    f"OR {_ROUND_OF_RUN} <> NEW.round_id",
)
add_check_trigger(
    "voting_code_fixed",
    "voting_code",
    when="UPDATE",
    sqlite_if=f"{_SAME} OR NEW.run_id <> OLD.run_id OR {_ONCE}",
)
add_check_trigger(
    "booth_shift_fixed",
    "booth_shift",
    when="UPDATE",
    sqlite_if=(
        "NEW.round_id <> OLD.round_id OR NEW.number <> OLD.number OR NEW.token <> OLD.token "
        "OR NEW.venue <> OLD.venue OR NEW.starts_at <> OLD.starts_at OR NEW.ends_at > OLD.ends_at "
        "OR NEW.opened_by <> OLD.opened_by OR NEW.opened_at <> OLD.opened_at OR OLD.closed_at IS NOT NULL"
    ),
)
add_check_trigger(
    "booth_checkin_given",
    "booth_checkin",
    when="INSERT",
    sqlite_if=(
        f"{_ROUND_STATE} <> 'open' OR NEW.used OR NEW.cancelled_at IS NOT NULL OR {_ROUND_OF_SHIFT} <> NEW.round_id"
    ),
)
add_check_trigger(
    "booth_checkin_fixed",
    "booth_checkin",
    when="UPDATE",
    sqlite_if=(
        f"{_SAME} OR NEW.shift_id <> OLD.shift_id OR NEW.by_id <> OLD.by_id OR NEW.at <> OLD.at "
        f"OR NEW.expires_at <> OLD.expires_at OR {_ONCE}"
    ),
)
# A letter or booth roll mark requires a used code or check-in of that voter (invariant 4).
add_check_trigger(
    "roll_mark_by_code_insert",
    "roll_mark",
    when="INSERT",
    sqlite_if=(
        "(NEW.channel = 'letter_code' AND NOT EXISTS (SELECT 1 FROM voting_code AS c "
        "WHERE c.round_id = NEW.round_id AND c.entry_id = NEW.entry_id AND c.used AND c.cancelled_at IS NULL)) "
        "OR (NEW.channel = 'booth' AND NOT EXISTS (SELECT 1 FROM booth_checkin AS c "
        "WHERE c.round_id = NEW.round_id AND c.entry_id = NEW.entry_id AND c.used))"
    ),
)
