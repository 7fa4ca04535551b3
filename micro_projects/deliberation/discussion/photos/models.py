"""The table linking photos to comments and questions."""

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import declare_part
from micro_projects.db.triggers import append_only
from micro_projects.deliberation.discussion.comments.models import Comment
from micro_projects.deliberation.discussion.questions.models import Question
from micro_projects.extensions import Base


class ContributionPhoto(Base):
    """The photo of a comment or question.

    The file is private and served by `views.py`, so that hiding the post applies to it.
    """

    __tablename__ = "said_photo"
    __table_args__ = (CheckConstraint("kind IN ('comment','question')", name="kind"),)

    kind: Mapped[str] = mapped_column(primary_key=True)
    said_id: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    """Id of the comment or question."""
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), unique=True)


declare_part(ContributionPhoto.said_id, Comment.id, ContributionPhoto.kind == "comment")
declare_part(ContributionPhoto.said_id, Question.id, ContributionPhoto.kind == "question")


append_only("said_photo")
