"""The model of a worker's request for an urgent project."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import never_deleted
from micro_projects.db.user_text import CopiedText
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class UrgentRequest(Base):
    """What a worker asks an officer to approve for a reported problem."""

    __tablename__ = "urgent_request"

    id: Mapped[int] = mapped_column(primary_key=True)
    matter_id: Mapped[int] = mapped_column(ForeignKey("matter.id"), index=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    title: Mapped[CopiedText]
    why: Mapped[CopiedText]
    wish: Mapped[CopiedText]
    kind: Mapped[str]
    estimate: Mapped[Money]
    closed_at: Mapped[datetime | None]
    """When it was approved, declined, replaced, or overtaken by an answer."""


never_deleted("urgent_request")
