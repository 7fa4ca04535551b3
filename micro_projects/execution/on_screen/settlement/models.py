"""Models for final accounts and their drafts, penalty waivers, terminations and repair orders."""

from datetime import date, datetime
from typing import Any

from sqlalchemy import (
    CheckConstraint,
    ColumnElement,
    ForeignKey,
    Index,
    UniqueConstraint,
    exists,
    false,
    text,
)
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.expressions import build_in_condition
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.on_screen.settlement.rules import DECIDED, DRAFT, FAULTS, POINTS
from micro_projects.extensions import Base
from micro_projects.kernel.money import ZERO, Money


class Settlement(Base):
    """The final account (决算) of a project."""

    __tablename__ = "settlement"
    __table_args__ = (CheckConstraint("penalty >= 0", name="penalty"),)

    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), primary_key=True)
    contracted: Mapped[Money]
    """The last contract's amount plus what earlier contracts earned."""
    supplements: Mapped[Money]
    """Net of reductions."""
    paid: Mapped[Money]
    retention: Mapped[Money]
    penalty: Mapped[Money]
    """The late penalty, paid into the pool."""
    owed: Mapped[Money] = mapped_column(default=ZERO, server_default="0")
    """Verified work not yet claimed; the money stays under the contracts."""
    remainder: Mapped[Money]
    """The amount returned to its sources at settlement, including unearned advances reversed earlier."""
    text: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]


class SettlementDraft(HasState, Base):
    """The generated draft of a final account (决算草案) and the state of the contractor's review."""

    __tablename__ = "settlement_draft"
    __table_args__ = (
        CheckConstraint(f"how IS NULL OR {build_in_condition('how', DECIDED)}", name="how"),
        CheckConstraint(
            "state <> 'decided' OR (decided_by IS NOT NULL AND decided_by <> answered_by)", name="decider"
        ),
        CheckConstraint("answered_by IS NULL OR answered_by <> replied_by", name="answerer"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), unique=True)
    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"))
    timed_by_delivery: Mapped[bool] = mapped_column(default=True, server_default=false())
    """False for earlier releases' drafts, whose delay ran until acceptance was requested."""
    due_at: Mapped[datetime]
    """The deadline for the next response in the current state."""
    replied_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The person who responded for the contractor."""
    answered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    insisted: Mapped[str | None] = mapped_column()
    """The contractor's reason for rejecting the answer."""
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    how: Mapped[str | None]
    met_on: Mapped[date | None]
    """The day of the joint meeting."""
    decision: Mapped[str | None]
    insisted_told: Mapped[str | None] = column_property(
        redacted_columns.redact_column(insisted, "project", project_id, "project.account_reply", "said")
    )


class SettlementPoint(Base):
    """One point of the draft account that the contractor disputes, and the answer to it."""

    __tablename__ = "settlement_point"
    __table_args__ = (
        CheckConstraint(build_in_condition("about", POINTS), name="about"),
        CheckConstraint("text <> ''", name="said"),
        UniqueConstraint("draft_id", "about"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    draft_id: Mapped[int] = mapped_column(ForeignKey("settlement_draft.id"))
    about: Mapped[str]
    text: Mapped[UserText] = mapped_column()
    answer: Mapped[UserText | None]
    text_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            text,
            "project",
            redacted_columns.select_by_id(SettlementDraft.project_id, draft_id),
            "project.account_reply",
            "said",
        )
    )


class PenaltyWaiver(Base):
    """An officer's reduction or waiver (减免) of a late penalty, with its reason. The newest one applies."""

    __tablename__ = "penalty_waiver"
    __table_args__ = (
        CheckConstraint("stands >= 0 AND stands < was", name="less"),
        CheckConstraint("reason <> ''", name="reason"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    was: Mapped[Money]
    stands: Mapped[Money]
    """The penalty that remains."""
    reason: Mapped[str] = mapped_column()
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            reason, "project", project_id, "project.penalty_waived", "facts", at=at
        )
    )


class Termination(Base):
    """A proposal to terminate (终止) a project or only its contract; the contractor may respond first.

    For a project, the council votes and the officer confirms. For a contract (a replacement), finance decides.
    """

    __tablename__ = "termination"
    __table_args__ = (
        Index(
            "uq_termination_open",
            "project_id",
            unique=True,
            sqlite_where=text("closed_at IS NULL"),
            postgresql_where=text("closed_at IS NULL"),
        ),
        CheckConstraint("confirmed_at IS NULL OR carried", name="carried"),
        CheckConstraint(build_in_condition("fault", FAULTS), name="fault"),
        CheckConstraint(
            "carried IS NULL OR hear_until IS NULL OR heard_at IS NOT NULL OR carried_at >= hear_until",
            name="heard",
        ),
        CheckConstraint("contract_id IS NULL OR confirmed_by <> proposed_by", name="two_people"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    contract_id: Mapped[int | None] = mapped_column(ForeignKey("contract.id"))
    """The contract to end in a replacement; None when the project itself is terminated."""
    reason: Mapped[str] = mapped_column()
    fault: Mapped[str]
    """A key of `rules.FAULTS`: part of what the council votes on."""
    proposed_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    proposed_at: Mapped[datetime] = mapped_column()
    hear_until: Mapped[datetime | None]
    """The contractor's deadline to respond; None without a contract."""
    heard: Mapped[str | None] = mapped_column()
    """The contractor's response."""
    heard_at: Mapped[datetime | None]
    carried: Mapped[bool | None]
    """The result of the council's motion or finance's decision; None until then."""
    carried_at: Mapped[datetime | None]
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    confirmed_at: Mapped[datetime | None]
    closed_at: Mapped[datetime | None]
    """When the proposal was rejected or confirmed."""
    remainder: Mapped[Money | None]
    reclaim: Mapped[Money | None]
    """The unearned part of the advance, less any later reversals."""
    reclaim_due_at: Mapped[datetime | None]
    reclaimed_at: Mapped[datetime | None]
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            reason, "project", project_id, "project.termination_proposed", "facts", at=proposed_at
        )
    )
    heard_told: Mapped[str | None] = column_property(
        redacted_columns.redact_column(heard, "project", project_id, "project.firm_heard", "said")
    )


def reason_withheld(words: Any, project_id: Any) -> ColumnElement[bool]:
    """Return a SQL condition that `words` repeats a termination reason that has been redacted."""
    same = exists().where(Termination.project_id == project_id, Termination.reason == words)
    return same.where(Termination.reason_told == redacted_columns.WITHHELD).correlate_except(Termination)


class RepairOrder(Base):
    """An order for another company to repair a contractor's defect, paid from the retention (代修, X11)."""

    __tablename__ = "mending"
    __table_args__ = (
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("reason <> ''", name="reason"),
        Index("ix_mending_project_id_defect_id", "project_id", "defect_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    defect_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    """The finding or service request that reported the defect."""
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"))
    """The repairing company."""
    amount: Mapped[Money]
    """The maximum it may request."""
    reason: Mapped[str] = mapped_column()
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(reason, "project", project_id, "project.mending", "facts", at=at)
    )


for table in ("termination", "settlement_draft", "settlement_point"):
    never_deleted(table)
for table in ("settlement", "penalty_waiver", "mending"):
    append_only(table)
enforce_transitions("settlement_draft", DRAFT)
add_check_trigger(
    "settlement_draft_fixed",
    "settlement_draft",
    when="UPDATE",
    sqlite_if=(
        "OLD.state IN ('agreed','unanswered','decided','reimbursed') OR NEW.project_id <> OLD.project_id "
        "OR NEW.contract_id <> OLD.contract_id"
    ),
)
add_check_trigger(
    "settlement_point_fixed",
    "settlement_point",
    when="UPDATE",
    sqlite_if="OLD.answer IS NOT NULL OR NEW.text <> OLD.text OR NEW.about <> OLD.about",
)
add_check_trigger(
    "termination_fixed",
    "termination",
    when="UPDATE",
    sqlite_if=(
        "NEW.reason <> OLD.reason OR NEW.fault <> OLD.fault OR (OLD.heard_at IS NOT NULL AND NEW.heard <> OLD.heard) "
        "OR COALESCE(NEW.contract_id, 0) <> COALESCE(OLD.contract_id, 0)"
    ),
)
# X3: a contract can end only through a confirmed replacement proposal.
add_check_trigger(
    "contract_replaced",
    "contract",
    when="UPDATE",
    columns="ended_at",
    sqlite_if=(
        "OLD.ended_at IS NULL AND NEW.ended_at IS NOT NULL AND NOT EXISTS "
        "(SELECT 1 FROM termination t WHERE t.contract_id = NEW.id AND t.confirmed_at IS NOT NULL)"
    ),
)
# X9: the account cannot be closed while the contractor may still respond or a dispute is open.
add_check_trigger(
    "settlement_replied",
    "settlement",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM settlement_draft d WHERE d.project_id = NEW.project_id "
        "AND d.state IN ('agreed','unanswered','decided','reimbursed'))"
    ),
)
# The penalty may not exceed the contract's cap.
add_check_trigger(
    "posting_penalty",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'penalty' AND NEW.amount + (SELECT COALESCE(SUM(p.amount), 0) FROM posting p "
        "WHERE p.subject_id = NEW.subject_id AND p.act = 'penalty') > "
        "(SELECT COALESCE(MAX(c.amount * c.penalty_most / 10000), 0) "
        "FROM contract c WHERE c.project_id = NEW.subject_id AND c.ended_at IS NULL)"
    ),
)
# X11: a repair must go to another company, stay within the retention and not pay for a defect twice.
add_check_trigger(
    "mending_by_another",
    "mending",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM contract c WHERE c.project_id = NEW.project_id AND c.contractor_id = NEW.contractor_id) "
        "OR NEW.amount > (SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a "
        "WHERE a.owner_id = NEW.project_id AND a.kind = 'retention') "
        "OR EXISTS (SELECT 1 FROM mending m JOIN payment_request r ON r.mending_id = m.id "
        "WHERE m.project_id = NEW.project_id AND m.defect_id = NEW.defect_id "
        "AND r.state NOT IN ('returned','reversed'))"
    ),
)
