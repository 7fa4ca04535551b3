"""The model of a worker's request for an urgent project."""

from datetime import datetime

from sqlalchemy import ColumnElement, ForeignKey, select
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import Original, Titled, declare_copy_where
from micro_projects.db.triggers import never_deleted
from micro_projects.db.user_text import CopiedText
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money
from micro_projects.neighbourhood.service_requests.models import ServiceRequest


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


def _became_proposal(original: Original) -> ColumnElement[bool]:
    reports = select(ServiceRequest.id).where(ServiceRequest.proposal_id.in_(original.family))
    return UrgentRequest.matter_id.in_(reports)


declare_copy_where(
    UrgentRequest.title, UrgentRequest.why, UrgentRequest.wish, where=_became_proposal, of=Titled
)


never_deleted("urgent_request")
