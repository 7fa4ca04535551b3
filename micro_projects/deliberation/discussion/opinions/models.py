"""Tables for professional opinions (专业意见) on legality, feasibility and price, each tied to a proposal version."""

from datetime import date, datetime

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.text_copies import CorrectedInPlace, ReadInCouncil, declare_part
from micro_projects.db.triggers import add_check_trigger, append_only
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.corrections.models import correct_only
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Opinion(ReadInCouncil, CorrectedInPlace, Base):
    """One opinion on a proposal version.

    A later opinion of the same kind supersedes it; a new proposal version needs new opinions.
    """

    __tablename__ = "opinion"
    __table_args__ = (
        Index("ix_opinion_proposal_id_version", "proposal_id", "version"),
        CheckConstraint("kind IN ('legality','feasibility','price')", name="kind"),
        CheckConstraint(
            "(kind = 'price' AND favourable AND price IS NOT NULL AND price > 0) "
            "OR (kind <> 'price' AND price IS NULL AND (favourable OR explanation <> ''))",
            name="complete",
        ),
        CheckConstraint(
            "(capacity = 'officer' AND given_by = '') OR (capacity IN ('counsel','expert') AND given_by <> '') "
            "OR (capacity = 'quoted' AND given_by <> '' AND kind = 'price')",
            name="capacity",
        ),
    )
    CORRECTED_AS = ("opinion", "screening")

    id: Mapped[int] = mapped_column(primary_key=True)
    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"))
    version: Mapped[int]
    kind: Mapped[str]
    """``legality``, ``feasibility``, ``price``."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """The officer or counsel who recorded it, or the moderator for a commissioned quotation."""
    at: Mapped[datetime] = mapped_column()
    happened_on: Mapped[date | None]
    """The day on which it was given, if that was before it was typed."""
    favourable: Mapped[bool]
    """Whether the proposal is lawful or feasible; always true for a price."""
    capacity: Mapped[str]
    """Who gave it: ``officer``, ``counsel`` (the community's lawyer), ``expert``, or ``quoted`` (commissioned
    quotation).
    """
    given_by: Mapped[str] = mapped_column()
    """Name of the person or organisation that gave it; empty for the officer."""
    price: Mapped[Money | None]
    """For a price opinion, the sum of its line items."""
    explanation: Mapped[UserText] = mapped_column()
    given_by_told: Mapped[str] = column_property(
        redacted_columns.redact_column(given_by, "proposal", proposal_id, "proposal.opinion", "person", at=at)
    )
    explanation_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            explanation, "proposal", proposal_id, "proposal.opinion", "said", at=at
        )
    )


class OpinionItem(Base):
    """One line item of a price opinion: a quantity at a unit price."""

    __tablename__ = "opinion_item"
    __table_args__ = (
        CheckConstraint("quantity > 0 AND unit_price >= 0 AND item <> '' AND unit <> ''", name="filled"),
        CheckConstraint("amount = (quantity * unit_price + 500) / 1000", name="amount"),
    )

    opinion_id: Mapped[int] = mapped_column(ForeignKey("opinion.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True, autoincrement=False)
    item: Mapped[str]
    unit: Mapped[str]
    quantity: Mapped[int] = mapped_column(BigInteger)
    """Quantity in thousandths of `unit`."""
    unit_price: Mapped[Money]
    amount: Mapped[Money]
    """Quantity times unit price, rounded to the fen."""


class OpinionFile(Base):
    __tablename__ = "opinion_file"

    opinion_id: Mapped[int] = mapped_column(ForeignKey("opinion.id"), primary_key=True)
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)


declare_part(OpinionFile.opinion_id)


correct_only(
    "opinion", {"opinion": "OLD.id", "screening": "OLD.proposal_id"}, "given_by explanation", "happened_on"
)
correct_only("opinion_item", {"opinion": "OLD.opinion_id"}, "item unit")
append_only("opinion_file")
add_check_trigger(
    "opinion_on_version",
    "opinion",
    when="INSERT",
    sqlite_if="NOT EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id AND p.version = NEW.version)",
)
add_check_trigger(
    "opinion_not_own",
    "opinion",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM proposal p WHERE p.id = NEW.proposal_id "
        "AND (p.author_id = NEW.by_id OR p.entered_by = NEW.by_id))"
    ),
)
add_check_trigger(
    "opinion_item_within",
    "opinion_item",
    when="INSERT",
    sqlite_if=(
        "NEW.amount + COALESCE((SELECT SUM(i.amount) FROM opinion_item i WHERE i.opinion_id = NEW.opinion_id), 0) "
        "> COALESCE((SELECT o.price FROM opinion o WHERE o.id = NEW.opinion_id), 0)"
    ),
)
