"""Forms that were sent and done."""

from datetime import datetime

from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class SentForm(Base):
    """A digest of what was sent, which nobody can make who has not got the form. Gone after some days."""

    __tablename__ = "sent_form"

    digest: Mapped[bytes] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(index=True)
