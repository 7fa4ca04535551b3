"""Tables and triggers for log keys, checkpoints, witnesses, cosignatures and signing alarms."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, ForeignKeyConstraint, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.extensions import Base

ALARMS = ("fork", "shrunk", "key", "memory", "entries")
"""The reasons for refusing to sign.

In order: the tree diverged, the tree shrank, a private key is missing, the saved checkpoint is missing, entries do
not match their leaves.
"""


class LogKey(Base):
    """A log's public key. The private key is a file that only the signer can read."""

    __tablename__ = "log_key"
    __table_args__ = (
        CheckConstraint("length(public) = 32", name="public"),
        CheckConstraint("until_size IS NULL OR until_size >= from_size", name="until"),
        CheckConstraint("(until_size IS NULL) = (until_at IS NULL)", name="ended"),
    )

    log_id: Mapped[int] = mapped_column(ForeignKey("log.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    """The key's sequence number from 1, also used in its file name."""
    public: Mapped[bytes] = mapped_column(unique=True)
    from_size: Mapped[int]
    """The key signs checkpoints larger than this size."""
    from_at: Mapped[datetime]
    until_size: Mapped[int | None]
    """The largest size the key may sign; None while it is active."""
    until_at: Mapped[datetime | None]


class LogCheckpoint(Base):
    """A signed statement that the log's Merkle root was `root` at `size` entries."""

    __tablename__ = "log_checkpoint"
    __table_args__ = (
        CheckConstraint("size > 0", name="size"),
        CheckConstraint("length(root) = 32", name="root"),
    )

    log_id: Mapped[int] = mapped_column(ForeignKey("log.id"), primary_key=True)
    size: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    root: Mapped[bytes]
    note: Mapped[str]
    """The signed note, without witness cosignatures."""
    signed_at: Mapped[datetime]


class LogWitness(Base):
    """An independent party whose cosignatures are accepted, with its public key."""

    __tablename__ = "log_witness"
    __table_args__ = (CheckConstraint("length(public) = 32", name="public"), UniqueConstraint("public"))

    id: Mapped[int] = mapped_column(primary_key=True)
    name: Mapped[str] = mapped_column(unique=True)
    """The name in its signature lines, such as `witness.example/w1`."""
    title: Mapped[str]
    """The witness's display name."""
    public: Mapped[bytes]
    named_at: Mapped[datetime]


class LogCosignature(Base):
    """A witness's signed statement that it saw this checkpoint and found it consistent with earlier ones."""

    __tablename__ = "log_cosignature"
    __table_args__ = (
        ForeignKeyConstraint(["log_id", "size"], ["log_checkpoint.log_id", "log_checkpoint.size"]),
    )

    log_id: Mapped[int] = mapped_column(primary_key=True)
    size: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    witness_id: Mapped[int] = mapped_column(ForeignKey("log_witness.id"), primary_key=True)
    seen_at: Mapped[datetime] = mapped_column(primary_key=True)
    """The timestamp in the cosignature."""
    line: Mapped[str]
    received_at: Mapped[datetime]


class LogAlarm(Base):
    """A period during which the signer refused to sign, with the reason."""

    __tablename__ = "log_alarm"
    __table_args__ = (CheckConstraint(f"what IN {ALARMS}", name="what"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    log_id: Mapped[int] = mapped_column(ForeignKey("log.id"), index=True)
    at: Mapped[datetime]
    what: Mapped[str]
    over_at: Mapped[datetime | None]


for table in ("log_checkpoint", "log_witness", "log_cosignature"):
    append_only(table)
for table in ("log_key", "log_alarm"):
    never_deleted(table)
add_check_trigger(
    "log_key_fixed",
    "log_key",
    when="UPDATE",
    sqlite_if=(
        "OLD.until_size IS NOT NULL OR NEW.log_id <> OLD.log_id OR NEW.number <> OLD.number "
        "OR NEW.public <> OLD.public OR NEW.from_size <> OLD.from_size OR NEW.from_at <> OLD.from_at"
    ),
)
add_check_trigger(
    "log_alarm_fixed",
    "log_alarm",
    when="UPDATE",
    sqlite_if="OLD.over_at IS NOT NULL OR NEW.log_id <> OLD.log_id OR NEW.at <> OLD.at OR NEW.what <> OLD.what",
)
# Invariant 10: a checkpoint cannot exceed the log's size and must be larger than all earlier ones.
add_check_trigger(
    "log_checkpoint_within",
    "log_checkpoint",
    when="INSERT",
    sqlite_if="NEW.size > (SELECT size FROM log WHERE id = NEW.log_id)",
)
add_check_trigger(
    "log_checkpoint_forward",
    "log_checkpoint",
    when="INSERT",
    sqlite_if="EXISTS (SELECT 1 FROM log_checkpoint c WHERE c.log_id = NEW.log_id AND c.size >= NEW.size)",
)
# A log that has a successor cannot grow.
add_check_trigger(
    "log_succeeded", "log", when="UPDATE", sqlite_if="EXISTS (SELECT 1 FROM log l WHERE l.id > OLD.id)"
)
