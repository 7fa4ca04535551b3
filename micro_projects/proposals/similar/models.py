"""The term index used to find similar proposals."""

from sqlalchemy import ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class SimilarTerm(Base):
    """One term of a proposal's current text."""

    __tablename__ = "similar_term"
    __table_args__ = (Index("ix_similar_term_proposal_id", "proposal_id"), {"sqlite_with_rowid": False})

    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"), primary_key=True, autoincrement=False)
    term: Mapped[str] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), primary_key=True, autoincrement=False)
