"""The sign-ins that are in force."""

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class SignInToken(Base):
    """One person's sign-in in one browser; deleting it ends it. It has no times, so it tracks no use."""

    __tablename__ = "sign_in"

    id: Mapped[int] = mapped_column(primary_key=True)
    token_hash: Mapped[bytes] = mapped_column(unique=True)
    """SHA-256 of a secret token that only the browser has."""
    phone: Mapped[bytes | None] = mapped_column(index=True)
    """The same for everybody whom a phone remembers; None if the sign-in ends with the browser. It opens nothing."""
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), index=True)
    epoch: Mapped[int]
    """The row counts only while this is the account's session version."""
    told_up_to: Mapped[int] = mapped_column(default=0, server_default="0")
    """The id of the last notification that was dismissed on this phone."""
