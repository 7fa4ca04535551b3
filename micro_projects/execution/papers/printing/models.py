"""An office's own forms."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class FormTemplate(Base):
    """A Word file that replaces one of our forms in an area, and in those below it that have none of their own."""

    __tablename__ = "form_template"

    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), primary_key=True)
    kind: Mapped[str] = mapped_column(primary_key=True)
    """A key of `rules.TEMPLATES`."""
    body: Mapped[bytes] = mapped_column(deferred=True)
    """As `cleaning.clean` left it."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
