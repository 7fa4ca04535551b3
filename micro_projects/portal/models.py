"""Database models for the search index."""

from datetime import datetime

from sqlalchemy import ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.extensions import Base


class SearchEntry(Base):
    """A searchable public item: a proposal, project, notice or line of a duty or service list."""

    __tablename__ = "search_entry"
    __table_args__ = (UniqueConstraint("kind", "code"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    kind: Mapped[str]
    code: Mapped[str]
    path: Mapped[str]
    """The path of the item's area."""
    title: Mapped[str]
    excerpt: Mapped[str]
    at: Mapped[datetime]


class SearchTerm(Base):
    """A character bigram or word in an entry. Bigrams make two-character words such as 路灯 searchable."""

    __tablename__ = "search_term"
    __table_args__ = (Index("ix_search_term_entry_id", "entry_id"), {"sqlite_with_rowid": False})

    term: Mapped[str] = mapped_column(primary_key=True)
    entry_id: Mapped[int] = mapped_column(ForeignKey("search_entry.id"), primary_key=True)
