"""Models for contracts and variations."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, false, text
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.text_copies import ReadInCouncil
from micro_projects.db.triggers import (
    add_check_trigger,
    build_uncorrected_sql,
    enforce_transitions,
    never_deleted,
)
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.project.machine import VARIATION
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Contract(Base):
    """A signed contract (合同). The one in force has no `ended_at`."""

    __tablename__ = "contract"
    __table_args__ = (
        Index(
            "uq_contract_in_force",
            "project_id",
            unique=True,
            sqlite_where=text("ended_at IS NULL"),
            postgresql_where=text("ended_at IS NULL"),
        ),
        CheckConstraint("amount > 0 AND advance >= 0 AND advance <= amount", name="amount"),
        CheckConstraint("ends_on >= starts_on", name="dates"),
        CheckConstraint("penalty >= 0 AND penalty <= penalty_most", name="penalty"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"), index=True)
    award_id: Mapped[int | None] = mapped_column(ForeignKey("award.id"), unique=True)
    """None if imported, and for a small purchase, whose `amount` is the most that may be reimbursed."""
    number: Mapped[str]
    amount: Mapped[Money]
    advance: Mapped[Money]
    retention: Mapped[int]
    """The share retained from each payment, in basis points."""
    retains_advance: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether that share is of the whole price, so that the advance's part comes off the first later payment."""
    warranty_months: Mapped[int | None] = mapped_column(default=None)
    """None if the rules' apply."""
    penalty: Mapped[int]
    """The daily penalty for late completion (逾期违约金), in basis points of the amount."""
    penalty_most: Mapped[int]
    """The cap on the total penalty, in basis points of the amount."""
    defect_days: Mapped[int | None] = mapped_column(default=None)
    """The working days agreed for a warranty repair: 0 if the contract names none, None if the rules' apply."""
    signed_on: Mapped[date]
    starts_on: Mapped[date]
    ends_on: Mapped[date]
    """The current completion date, including extensions."""
    planned_on: Mapped[date | None] = mapped_column(default=None)
    """The completion date as signed; None if it has not changed."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    ended_at: Mapped[datetime | None]
    ended_reason: Mapped[str | None]


class Variation(HasState, ReadInCouncil, Base):
    """A variation (变更): a change to a project's price, scope or schedule."""

    __tablename__ = "variation"
    __table_args__ = (
        UniqueConstraint("project_id", "number"),
        CheckConstraint("(contract_id IS NULL) = (milestone_id IS NULL)", name="contract"),
        CheckConstraint("contract_id IS NOT NULL OR (council AND amount >= 0 AND days = 0)", name="before"),
        Index(
            "uq_variation_open",
            "project_id",
            unique=True,
            sqlite_where=text("state IN ('proposed','moved','noticed')"),
            postgresql_where=text("state IN ('proposed','moved','noticed')"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    contract_id: Mapped[int | None] = mapped_column(ForeignKey("contract.id"), index=True)
    """None for a variation before the contract, when no bidder can do the work within budget (X3)."""
    milestone_id: Mapped[int | None] = mapped_column(ForeignKey("milestone.id"))
    """The milestone whose payment changes."""
    number: Mapped[int]
    amount: Mapped[Money]
    """The change in price; negative for a reduction."""
    days: Mapped[int]
    scope: Mapped[bool]
    """Whether the scope of the work changes."""
    council: Mapped[bool]
    """Whether the council must approve it."""
    reason: Mapped[UserText] = mapped_column()
    proposed_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    proposed_at: Mapped[datetime] = mapped_column()
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_reason: Mapped[str | None]
    """The officer's reason or, for a lapsed variation, a key of `machine.LAPSES`."""
    effective_at: Mapped[datetime | None]
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            reason, "project", project_id, "project.variation_proposed", "text", at=proposed_at
        )
    )

    @property
    def waits_for_council(self) -> bool:
        """Whether the council has yet to decide.

        The motion names only the project, so no other variation may replace this one meanwhile.
        """
        return self.council and self.state == "proposed"


never_deleted("contract")
add_check_trigger(
    "contract_fixed",
    "contract",
    when="UPDATE",
    sqlite_if=(
        "OLD.ended_at IS NOT NULL "  # noqa: S608 # nosec B608 - ours
        "OR NEW.retention <> OLD.retention OR NEW.penalty <> OLD.penalty OR NEW.penalty_most <> OLD.penalty_most "
        "OR NEW.contractor_id <> OLD.contractor_id "
        "OR (NEW.amount > OLD.amount AND NOT EXISTS (SELECT 1 FROM award a WHERE a.id = OLD.award_id "
        "AND a.amount >= NEW.amount)) OR ((NEW.amount <> OLD.amount OR NEW.advance <> OLD.advance "
        "OR COALESCE(NEW.planned_on, NEW.ends_on) <> COALESCE(OLD.planned_on, OLD.ends_on)) "
        f"AND {build_uncorrected_sql('contract', 'OLD.id')})"
    ),
)
# X4: a contract may not exceed the awarded amount.
add_check_trigger(
    "contract_awarded",
    "contract",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM award a WHERE a.id = NEW.award_id AND a.project_id = NEW.project_id "
        "AND a.contractor_id = NEW.contractor_id AND a.cancelled_at IS NULL AND a.amount >= NEW.amount) "
        "AND NOT EXISTS (SELECT 1 FROM project p WHERE p.id = NEW.project_id AND p.purchase <> '') "
        "AND NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.project_id "
        "AND NEW.award_id IS NULL AND i.contracted = NEW.amount)"
    ),
)
enforce_transitions("variation", VARIATION)
never_deleted("variation")
add_check_trigger(
    "variation_fixed",
    "variation",
    when="UPDATE",
    sqlite_if=(
        "NEW.amount <> OLD.amount OR NEW.council <> OLD.council OR NEW.project_id <> OLD.project_id "
        "OR NEW.milestone_id <> OLD.milestone_id"
    ),
)
# X6: a variation over the threshold cannot take effect without the council and notice E6.
add_check_trigger(
    "variation_council",
    "variation",
    when="UPDATE",
    columns="state",
    sqlite_if="NEW.state = 'effective' AND OLD.state = 'proposed' AND NEW.council",
)
# Invariant 9: no single person moves money through a correction.
add_check_trigger(
    "posting_corrected",
    "posting",
    when="INSERT",
    sqlite_if="NEW.act = 'correct' AND "  # noqa: S608 # nosec B608 - ours
    + build_uncorrected_sql(
        "contract", "(SELECT MAX(c.id) FROM contract c WHERE c.project_id = NEW.subject_id)"
    ),
)
