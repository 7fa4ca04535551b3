"""The append-only table of budget codes (预算科目); the newest row for a grant or payment applies."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import append_only
from micro_projects.extensions import Base


class BudgetCode(Base):
    """The budget codes of a cycle's grant, a top-up or a payment."""

    __tablename__ = "budget_code"
    __table_args__ = (
        Index("ix_budget_code_cycle_id", "cycle_id"),
        Index("ix_budget_code_payment_id", "payment_id"),
        CheckConstraint("top_up_id IS NULL OR payment_id IS NULL", name="one_thing"),
        CheckConstraint("item <> '' AND functional <> '' AND economic <> ''", name="whole"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    """The cycle that owns the money. Without a top-up or payment, the row applies to the cycle's grant."""
    top_up_id: Mapped[int | None] = mapped_column(ForeignKey("top_up.id"))
    payment_id: Mapped[int | None] = mapped_column(ForeignKey("payment_request.id"))
    item: Mapped[str]
    """The budget item (预算项目): its code, its name or both."""
    functional: Mapped[str]
    """Functional class (支出功能分类), such as `2120399`."""
    economic: Mapped[str]
    """Government economic class (政府预算支出经济分类), such as `50502`."""
    department: Mapped[str]
    """Departmental economic class (部门预算支出经济分类), such as `30299`; empty if not required."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


append_only("budget_code")
