"""The tokens by which phones remember residents."""

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class PhoneSignIn(Base):
    """One person on one phone. It has no times, so it says nothing about when anybody used the phone."""

    __tablename__ = "phone_sign_in"

    id: Mapped[int] = mapped_column(primary_key=True)
    token_hash: Mapped[bytes] = mapped_column(unique=True)
    """SHA-256 of a random token that only the phone has."""
    phone: Mapped[bytes] = mapped_column(index=True)
    """The same for everybody on a phone. It opens nothing."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    epoch: Mapped[int]
    """The row counts only while this is the account's session version."""
    told_up_to: Mapped[int] = mapped_column(default=0, server_default="0")
    """The id of the last notification that was dismissed on this phone."""
