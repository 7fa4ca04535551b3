"""Tables for merge offers and the committee's agenda opinion. The other discussion tables are in the subpackages."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_where
from micro_projects.db.text_copies import ReadInCouncil, declare_copy
from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.extensions import Base
from micro_projects.proposals.proposal.models import HasText


class AgendaOpinion(ReadInCouncil, Base):
    """The committee's advisory opinion on a cycle's agenda, or a record that it gave none (P7)."""

    __tablename__ = "agenda_opinion"

    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"), primary_key=True)
    by_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """None if the scheduler recorded that no opinion was given."""
    text: Mapped[UserText]
    at: Mapped[datetime]


class Merge(HasText, Base):
    """An offer to merge (合并) several proposals under a joint text. All their authors must agree."""

    __tablename__ = "merge_offer"
    __table_args__ = (
        CheckConstraint("outcome IN ('open','agreed','declined','stale','expired')", name="outcome"),
        index_where("ix_merge_offer_open", "outcome = 'open'", "survivor_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    token: Mapped[str] = mapped_column(unique=True)
    survivor_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), index=True)
    offered_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    outcome: Mapped[str]
    closed_at: Mapped[datetime | None]
    due_at: Mapped[datetime]
    """Deadline for the authors' answers, after which the scheduler ends the offer."""


declare_copy(Merge.title, key=Merge.survivor_id, is_refilled=False)


class MergePart(Base):
    """One proposal in a merge offer, with the version concerned and its author's answer."""

    __tablename__ = "merge_part"

    merge_id: Mapped[int] = mapped_column(ForeignKey("merge_offer.id"), primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), primary_key=True, index=True)
    version: Mapped[int]
    agreed: Mapped[bool | None]
    answered_at: Mapped[datetime | None]
    reason: Mapped[UserText]
    """The author's public reason for declining."""


append_only("agenda_opinion")
for table in ("merge_offer", "merge_part"):
    never_deleted(table)
add_check_trigger("merge_offer_closed", "merge_offer", when="UPDATE", sqlite_if="OLD.outcome <> 'open'")
add_check_trigger("merge_part_once", "merge_part", when="UPDATE", sqlite_if="OLD.agreed IS NOT NULL")

from micro_projects.deliberation.discussion.comments.models import Comment, CommentText  # noqa: E402, F401
from micro_projects.deliberation.discussion.opinions.models import Opinion  # noqa: E402, F401
from micro_projects.deliberation.discussion.photos.models import ContributionPhoto  # noqa: E402, F401
from micro_projects.deliberation.discussion.questions.models import Answer, Question  # noqa: E402, F401
from micro_projects.deliberation.discussion.site_visits.models import (  # noqa: E402, F401
    SiteVisit,
    VisitCancelled,
    VisitJoin,
    VisitPhoto,
    VisitPresent,
    VisitReport,
)
