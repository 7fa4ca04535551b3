"""Paper documents that staff entered for a provider."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base


class PaperDocument(Base):
    """The scan of a provider's signed document (代录材料), with who entered it."""

    __tablename__ = "paper_document"

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"))
    kind: Mapped[str]
    """A key of `rules.PAPERS`."""
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"))
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


append_only("paper_document")
