"""Money that a contractor paid back because of a finding."""

from sqlalchemy import CheckConstraint, ForeignKey
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Recovery(Base):
    """One bank receipt of recovered money (追回款).

    It is posted as ``reclaim``, so it is shared with contributors, reconciled and reversed like a repaid advance.
    """

    __tablename__ = "recovery"
    __table_args__ = (CheckConstraint("amount > 0", name="amount"),)

    posting_id: Mapped[int] = mapped_column(ForeignKey("posting.id"), primary_key=True)
    """The first of its postings; contributors' shares follow."""
    finding_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), index=True)
    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"), index=True)
    amount: Mapped[Money]
    reference: Mapped[str]
    """The normalised number of the bank receipt."""


append_only("recovery")
