"""Six-digit SMS codes, stored only as keyed hashes."""

from datetime import datetime

from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class SmsCode(Base):
    """A request for a code. Only a number's newest is valid; the others count towards its limits for a day."""

    __tablename__ = "sms_code"

    id: Mapped[int] = mapped_column(primary_key=True)
    phone_index: Mapped[bytes] = mapped_column(index=True)
    """HMAC of the phone number."""
    mac: Mapped[bytes | None]
    """HMAC of the number and the code; None once it is used, or if none was sent."""
    at: Mapped[datetime] = mapped_column(index=True)
    attempts: Mapped[int]
