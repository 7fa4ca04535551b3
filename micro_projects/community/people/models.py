"""People, their encrypted personal data, accounts, roles and roll entries."""

import secrets
from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, false, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import never_deleted
from micro_projects.extensions import Base


class Person(Base):
    """A person. `public_name` is masked (张**) unless a public role requires the full name."""

    __tablename__ = "person"

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    """Random identifier for URLs."""
    public_name: Mapped[str]
    created_at: Mapped[datetime]


class PersonKey(Base):
    """A person's data key, wrapped by the master key outside the database. Erasing the person destroys it."""

    __tablename__ = "person_key"

    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    master_version: Mapped[int]
    wrapped: Mapped[bytes | None]
    destroyed_at: Mapped[datetime | None]


FORMER_PHONE = "former_phone_"
"""Kind prefix for a manually replaced phone number.

Only its blind index is stored, so that imports do not restore it.
"""


class PersonSecret(Base):
    """One personal field, encrypted with AES-GCM under the person's key; `blind_index` is an HMAC for lookups."""

    __tablename__ = "person_secret"
    __table_args__ = (
        UniqueConstraint("person_id", "kind"),
        Index("ix_person_secret_kind_blind_index", "kind", "blind_index"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    kind: Mapped[str]
    """``name``, ``phone``, ``address`` or ``national_id`` (indexed in full, but encrypted only in part, see
    `roll.blind_index_rules.part_of`). People without accounts may have ``contact``, ``follow_code`` or ``objector``.
    Two-step verification uses kinds starting with ``two_step``.
    """
    ciphertext: Mapped[bytes | None]
    blind_index: Mapped[bytes | None]


class Account(Base):
    __tablename__ = "account"

    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    login: Mapped[str] = mapped_column(unique=True)
    password_hash: Mapped[str]
    epoch: Mapped[int] = mapped_column(default=lambda: secrets.randbits(30))
    """Session version, incremented to invalidate all sessions.

    It starts at random because a restored database reuses person ids.
    """
    closed_at: Mapped[datetime | None]
    phone_corrected_at: Mapped[datetime | None]
    """When staff last changed the phone number, at the counter or by import."""


class SignInAttempt(Base):
    """A rate-limited attempt, such as a failed sign-in. Too many cause a delay, never a lockout."""

    __tablename__ = "sign_in_attempt"
    __table_args__ = (Index("ix_sign_in_attempt_key_at", "key", "at"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    key: Mapped[bytes]
    """HMAC of what is limited, such as the login and IP address."""
    at: Mapped[datetime] = mapped_column(index=True)


class RoleHolding(Base):
    """A role held in an area from `from_on` until `until_on` (exclusive)."""

    __tablename__ = "role_holding"
    __table_args__ = (
        Index("ix_role_holding_place_id_role", "place_id", "role"),
        Index(
            "ix_role_holding_until_on",
            "until_on",
            sqlite_where=text("until_on IS NOT NULL"),
            postgresql_where=text("until_on IS NOT NULL"),
        ),
        CheckConstraint("until_on IS NULL OR until_on >= from_on", name="term"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    role: Mapped[str]
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    from_on: Mapped[date]
    until_on: Mapped[date | None]
    acting: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it is held as a substitute (代理)."""
    confirmed_by: Mapped[int | None]
    """The second office holder behind a money role or an election."""
    granted_alone_at: Mapped[datetime | None]
    """When one person granted a role that needs no second."""


class RollEntry(Base):
    """A resident's entry on a community's roll. A person has at most one that is not removed."""

    __tablename__ = "roll_entry"
    __table_args__ = (
        Index(
            "uq_roll_entry_person_in_force",
            "person_id",
            unique=True,
            sqlite_where=text("removed_at IS NULL"),
            postgresql_where=text("removed_at IS NULL"),
        ),
        Index("ix_roll_entry_place_id_id", "place_id", "id"),
        Index("ix_roll_entry_person_id", "person_id"),
        Index(
            "ix_roll_entry_removed_at",
            "removed_at",
            sqlite_where=text("removed_at IS NOT NULL"),
            postgresql_where=text("removed_at IS NOT NULL"),
        ),
        Index("ix_roll_entry_place_id_household", "place_id", "household"),
        Index(
            "ix_roll_entry_without_clues",
            "has_clues",
            "id",
            sqlite_where=text("has_clues IS NULL AND removed_at IS NULL"),
            postgresql_where=text("has_clues IS NULL AND removed_at IS NULL"),
        ),
        CheckConstraint("age_band IN ('18_34','35_49','50_64','65_up')", name="age_band"),
        CheckConstraint("sex IN ('female','male')", name="sex"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    code: Mapped[str] = mapped_column(unique=True)
    """Random public identifier. Voting always identifies the roll entry, never the account."""
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    """The community."""
    grid_id: Mapped[int | None] = mapped_column(ForeignKey("place.id"))
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    household: Mapped[str]
    age_band: Mapped[str | None]
    """A key of `roll.rules.AGE_BANDS` as of enrolment; None if unknown."""
    sex: Mapped[str | None]
    """``female``, ``male`` or None.

    Like the age band, used only for quota draws and never shown for an individual.
    """
    has_clues: Mapped[bool | None]
    """Whether the partial-search blind indexes (`roll_clue`) exist; None until the scheduler builds them."""
    added_at: Mapped[datetime]
    removed_at: Mapped[datetime | None]
    removed_reason: Mapped[str | None]


for table in ("person", "account", "role_holding", "roll_entry"):
    never_deleted(table)
