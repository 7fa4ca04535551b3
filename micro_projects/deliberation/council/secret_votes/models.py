"""Tables for secret votes (无记名表决). Voters and ballots are stored apart, with no timestamps or links between
them.

Their triggers are in `motions.models`, with those for named votes.
"""

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class SecretVote(Base):
    """The public key of a running secret vote. The private key is a file (see `keys`)."""

    __tablename__ = "secret_vote"

    motion_id: Mapped[int] = mapped_column(ForeignKey("motion.id"), primary_key=True)
    public_key: Mapped[bytes]


class SecretMark(Base):
    """Register entry showing that a member has voted in a secret vote."""

    __tablename__ = "secret_mark"
    __table_args__ = {"sqlite_with_rowid": False}

    motion_id: Mapped[int] = mapped_column(ForeignKey("motion.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)


class SecretBallot(Base):
    """One opened ballot. It has a random id, is inserted in id order and has no link to its voter."""

    __tablename__ = "secret_ballot"
    __table_args__ = (
        CheckConstraint("choice IN ('yes','no','abstain')", name="choice"),
        {"sqlite_with_rowid": False},
    )

    motion_id: Mapped[int] = mapped_column(ForeignKey("motion.id"), primary_key=True)
    id: Mapped[str] = mapped_column(primary_key=True)
    choice: Mapped[str]


class SecretSlip(Base):
    """HMAC of a one-time code (表决码) for voting on the shared tablet. Deleted when the vote ends."""

    __tablename__ = "secret_slip"
    __table_args__ = {"sqlite_with_rowid": False}

    motion_id: Mapped[int] = mapped_column(ForeignKey("motion.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    mac: Mapped[bytes] = mapped_column(unique=True)
    used: Mapped[bool]
