"""Tables for summaries of open discussions and requests for a deliberation session."""

from datetime import datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base


class DiscussionSummary(Base):
    """Marks a notice D2 as a summary (商议小结). Its text is only in the public log, where it can be redacted."""

    __tablename__ = "discussion_summary"

    notice_id: Mapped[int] = mapped_column(ForeignKey("notice.id"), primary_key=True)
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))


class DeliberationRequest(Base):
    """One person's request that the council deliberate on a batch in a session."""

    __tablename__ = "deliberation_request"

    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)
    at: Mapped[datetime]


append_only("discussion_summary")
append_only("deliberation_request")
