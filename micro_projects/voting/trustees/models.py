"""Models recording who took, confirmed and returned each share of a round's private key."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, ForeignKeyConstraint, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_where
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class KeySplit(Base):
    """The split of a round's private key among its trustees, with when the server destroyed and restored the key."""

    __tablename__ = "key_split"
    __table_args__ = (
        CheckConstraint("restored_at IS NULL OR given_up_at IS NOT NULL", name="given_up_before"),
        index_where("ix_key_split_open", "restored_at IS NULL", "restored_at"),
    )

    round_id: Mapped[int] = mapped_column(ForeignKey("round.id"), primary_key=True)
    made_at: Mapped[datetime]
    given_up_at: Mapped[datetime | None]
    """When the key and all its shares left the server."""
    restored_at: Mapped[datetime | None]
    """When the key was rebuilt from two shares, after closing."""


class KeyShare(Base):
    """One trustee's key share. Only its fingerprint is stored, never the share."""

    __tablename__ = "key_share"
    __table_args__ = (
        ForeignKeyConstraint(["round_id"], ["key_split.round_id"]),
        UniqueConstraint("round_id", "person_id"),
        UniqueConstraint("round_id", "returned_by"),
        CheckConstraint("seat IN ('moderator','affairs','auditor')", name="seat"),
        CheckConstraint("returned_at IS NULL OR confirmed_at IS NOT NULL", name="returned"),
        CheckConstraint("(returned_at IS NULL) = (returned_by IS NULL)", name="returned_by"),
    )

    round_id: Mapped[int] = mapped_column(primary_key=True)
    seat: Mapped[str] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    fingerprint: Mapped[bytes]
    """SHA-256 of the share's words."""
    asked: Mapped[str]
    """Positions (from 1, space-separated) of the words the trustee must type to confirm."""
    taken_at: Mapped[datetime]
    confirmed_at: Mapped[datetime | None]
    returned_at: Mapped[datetime | None]
    returned_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """Who returned it: its trustee or the current holder of the seat's role. No one may return two."""


for table in ("key_split", "key_share"):
    never_deleted(table)
_ROUND_STATE = "(SELECT state FROM round WHERE id = NEW.round_id)"
add_check_trigger("key_split_frozen", "key_split", when="INSERT", sqlite_if=f"{_ROUND_STATE} <> 'frozen'")
add_check_trigger("key_share_frozen", "key_share", when="INSERT", sqlite_if=f"{_ROUND_STATE} <> 'frozen'")
# The key is given up only after three confirmations, and restored only from two returned shares.
add_check_trigger(
    "key_split_given_up",
    "key_split",
    when="UPDATE",
    sqlite_if=(
        "NEW.round_id <> OLD.round_id OR NEW.made_at <> OLD.made_at "
        "OR (OLD.given_up_at IS NOT NULL AND NEW.given_up_at IS NULL) "
        "OR (OLD.restored_at IS NOT NULL AND NEW.restored_at IS NULL) "
        "OR (OLD.given_up_at IS NULL AND NEW.given_up_at IS NOT NULL AND "
        "(SELECT count(*) FROM key_share WHERE round_id = NEW.round_id AND confirmed_at IS NOT NULL) < 3) "
        "OR (OLD.restored_at IS NULL AND NEW.restored_at IS NOT NULL AND "
        "(SELECT count(*) FROM key_share WHERE round_id = NEW.round_id AND returned_at IS NOT NULL) < 2)"
    ),
)
# A share can change hands only until it is confirmed.
add_check_trigger(
    "key_share_fixed",
    "key_share",
    when="UPDATE",
    sqlite_if=(
        "NEW.round_id <> OLD.round_id OR NEW.seat <> OLD.seat OR NEW.fingerprint <> OLD.fingerprint "
        "OR (NEW.confirmed_at IS NOT NULL AND (NEW.person_id <> OLD.person_id OR NEW.taken_at <> OLD.taken_at)) "
        "OR (OLD.confirmed_at IS NOT NULL AND NEW.confirmed_at IS NULL) "
        "OR (OLD.returned_at IS NOT NULL AND NEW.returned_at IS NULL)"
    ),
)
# No share can be returned before closing has fixed the sealed-ballot root.
add_check_trigger(
    "key_share_early",
    "key_share",
    when="UPDATE",
    sqlite_if=(
        "OLD.returned_at IS NULL AND NEW.returned_at IS NOT NULL "
        "AND (SELECT sealed_root FROM round WHERE id = NEW.round_id) IS NULL"
    ),
)
# A round with trustees cannot open while the server still has its private key.
add_check_trigger(
    "round_keepers",
    "round",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'open' AND NEW.keepers AND NEW.public_key IS NOT NULL AND NOT EXISTS "
        "(SELECT 1 FROM key_split WHERE round_id = NEW.id AND given_up_at IS NOT NULL)"
    ),
)
