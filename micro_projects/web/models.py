"""Storage for duplicate submission detection (`idempotency`) and import mappings (`import_memory`)."""

from datetime import datetime

from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class SentForm(Base):
    """The digest of a processed form, which cannot be computed without it; deleted after some days."""

    __tablename__ = "sent_form"

    digest: Mapped[bytes] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(index=True)


class ImportMapping(Base):
    """How a user mapped a file's columns and values, proposed again for a file with the same headings."""

    __tablename__ = "import_mapping"

    scope: Mapped[str] = mapped_column(primary_key=True)
    """The area and the kind of table."""
    signature: Mapped[str] = mapped_column(primary_key=True)
    choices: Mapped[str]
    used_at: Mapped[datetime]
