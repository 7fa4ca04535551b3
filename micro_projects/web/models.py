"""Storage for duplicate submission detection (see `idempotency`)."""

from datetime import datetime

from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class SentForm(Base):
    """The digest of a processed form submission, which cannot be computed without the form.

    Deleted after some days.
    """

    __tablename__ = "sent_form"

    digest: Mapped[bytes] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(index=True)
