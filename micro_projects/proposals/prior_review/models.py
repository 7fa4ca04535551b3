"""The table of prior reviews."""

from datetime import date, datetime

from sqlalchemy import ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.extensions import Base


class PriorReview(Base):
    """What the named body decided on one proposal, and who entered it from the meeting's record."""

    __tablename__ = "prior_review"

    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), primary_key=True)
    forwarded: Mapped[bool]
    reason: Mapped[str]
    held_on: Mapped[date]
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"))
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


append_only("prior_review")
# Invariant 11: silence never forwards.
add_check_trigger(
    "proposal_prior_review",
    "proposal",
    when="UPDATE",
    columns="state, prior_review",
    sqlite_if="OLD.prior_review = 'pending' AND (NEW.prior_review <> 'pending' OR NEW.state = 'deliberating') "
    "AND NOT EXISTS (SELECT 1 FROM prior_review r WHERE r.proposal_id = NEW.id)",
)
