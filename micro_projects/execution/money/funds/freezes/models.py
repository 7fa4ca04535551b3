"""The freeze model, and the trigger that stops money from leaving frozen accounts."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.execution.money.funds.freezes.rules import MACHINE
from micro_projects.execution.money.funds.models import DATED_SQL
from micro_projects.extensions import Base


class MoneyFreeze(HasState, Base):
    """A court or audit freeze (依法冻结) on one project's funds, or on a cycle's including all its projects."""

    __tablename__ = "money_freeze"
    __table_args__ = (
        UniqueConstraint("cycle_id", "number"),
        Index("ix_money_freeze_owner_id_state", "owner_id", "state"),
        Index(
            "uq_money_freeze_document",
            "owner_id",
            "document",
            unique=True,
            sqlite_where=text("state NOT IN ('declined','thawed')"),
            postgresql_where=text("state NOT IN ('declined','thawed')"),
        ),
        CheckConstraint("ground IN ('court','audit')", name="ground"),
        CheckConstraint("document <> ''", name="document"),
        CheckConstraint(
            "state IN ('asked','declined') OR (confirmed_by IS NOT NULL AND confirmed_by <> asked_by)",
            name="two_people",
        ),
        CheckConstraint(
            "state <> 'thawed' OR (thawed_by IS NOT NULL AND thaw_asked_by IS NOT NULL "
            "AND thawed_by <> thaw_asked_by AND thaw_document <> '')",
            name="thawed_by_two",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    number: Mapped[int]
    """Sequential within the cycle, from 1."""
    owner_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    """The cycle or project whose funds are frozen."""
    ground: Mapped[str]
    document: Mapped[str]
    """The reference number of the order."""
    asked_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    asked_at: Mapped[datetime]
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    confirmed_at: Mapped[datetime | None]
    thaw_document: Mapped[str]
    """The reference number of the document lifting the freeze; empty until that is requested."""
    thaw_asked_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    thawed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    ordered_on: Mapped[date | None] = mapped_column(default=None)
    """The day of the order. Money is stopped from `confirmed_at`, since nobody here could obey it sooner."""
    thaw_ordered_on: Mapped[date | None] = mapped_column(default=None)


enforce_transitions("money_freeze", MACHINE)
never_deleted("money_freeze")
add_check_trigger(
    "money_freeze_fixed",
    "money_freeze",
    when="UPDATE",
    sqlite_if=(
        "OLD.state IN ('declined','thawed') OR NEW.owner_id <> OLD.owner_id OR NEW.cycle_id <> OLD.cycle_id "
        "OR NEW.ground <> OLD.ground OR NEW.document <> OLD.document OR NEW.asked_by <> OLD.asked_by "
        "OR NEW.confirmed_by <> OLD.confirmed_by"
    ),
)
# Money cannot leave a frozen account, but may still arrive from outside. Papers record what already happened.
add_check_trigger(
    "posting_frozen",
    "posting",
    when="INSERT",
    sqlite_if=(
        f"(NEW.happened_at IS NULL OR NEW.act IN ({DATED_SQL})) "  # noqa: S608  # nosec B608 - ours
        "AND EXISTS (SELECT 1 FROM ledger_account a JOIN money_freeze f ON f.owner_id IN (a.owner_id, a.cycle_id) "
        "WHERE a.id = NEW.credit_id AND f.state IN ('frozen','thaw_asked') "
        "AND a.kind NOT IN ('brought','contributed','grant'))"
    ),
)
