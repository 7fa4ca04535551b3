"""Model linking photos to proposals."""

from datetime import datetime

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.text_copies import declare_part
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.extensions import Base


class ProposalPhoto(Base):
    __tablename__ = "proposal_photo"
    __table_args__ = (Index("ix_proposal_photo_proposal_id_id", "proposal_id", "id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), unique=True)
    removed_at: Mapped[datetime | None]


declare_part(ProposalPhoto.proposal_id)


never_deleted("proposal_photo")
add_check_trigger(
    "proposal_photo_fixed",
    "proposal_photo",
    when="UPDATE",
    sqlite_if="NEW.proposal_id <> OLD.proposal_id OR NEW.file_id <> OLD.file_id OR OLD.removed_at IS NOT NULL",
)
