"""Database models for the project library and its search index."""

from datetime import date, datetime

from sqlalchemy import BigInteger, CheckConstraint, ForeignKey, Index, Integer, func, select
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger, never_deleted
from micro_projects.db.user_text import CopiedText, UserText
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.money.funds.income_reversals.models import IncomeReversal
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.debts.models import Repayment
from micro_projects.execution.on_screen.payments.models import AdvanceOwed, PaymentRequest
from micro_projects.execution.on_screen.payments.rules import AFTER_SETTLEMENT
from micro_projects.execution.on_screen.settlement.models import Settlement
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.extensions import Base
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.proposal.models import NOTICES

_REVERSED = (
    select(func.coalesce(func.sum(PaymentRequest.amount), 0))
    .where(PaymentRequest.contract_id == AdvanceOwed.contract_id, PaymentRequest.kind == "advance")
    .where(PaymentRequest.state == "reversed")
    .where(PaymentRequest.state_since.between(AdvanceOwed.since, Settlement.at))
    .correlate_except(PaymentRequest)
    .scalar_subquery()
)
"""The part of an advance recovered by reversal between the demand for repayment and the final account."""
_STRUCK_EARLIER = (
    select(IncomeReversal.id)
    .where(IncomeReversal.cycle_id == Posting.cycle_id, IncomeReversal.number == Posting.number)
    .where(IncomeReversal.confirmed.is_(True), IncomeReversal.decided_at <= Settlement.at)
    .correlate_except(IncomeReversal)
    .exists()
)
_REPAID = (
    select(func.coalesce(func.sum(Repayment.amount), 0))
    .join(Posting, Posting.id == Repayment.posting_id)
    .where(Repayment.contract_id == AdvanceOwed.contract_id, Posting.at <= Settlement.at, ~_STRUCK_EARLIER)
    .correlate_except(Repayment, Posting)
    .scalar_subquery()
)
"""The parts repaid before the final account."""
_SAID_BACK = (
    select(IncomeReversal.id)
    .join(Posting, (Posting.cycle_id == IncomeReversal.cycle_id) & (Posting.number == IncomeReversal.number))
    .where(IncomeReversal.contract_id == AdvanceOwed.contract_id, IncomeReversal.confirmed.is_(True))
    .where(Posting.at <= Settlement.at, IncomeReversal.decided_at > Settlement.at)
    .where(Posting.id.not_in(select(Repayment.posting_id)))  # `_REPAID` has those
    .correlate_except(IncomeReversal, Posting)
    .exists()
)
"""Whether the final account counted an advance as repaid and that posting was cancelled later."""


class PastProject(Base):
    """A library entry (做过的项目): a settled project with its actual cost."""

    __tablename__ = "past_project"
    __table_args__ = (
        Index("ix_past_project_place_id_project_id", "place_id", "project_id"),
        Index("ix_past_project_kind_project_id", "kind", "project_id"),
        CheckConstraint("cost >= 0 AND resolved > 0", name="money"),
        CheckConstraint(
            "(unit = '') = (quantity IS NULL) AND (quantity IS NULL OR quantity > 0)", name="quantity"
        ),
    )

    project_id: Mapped[int] = mapped_column(
        Integer, ForeignKey("project.id"), primary_key=True, autoincrement=False
    )
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    path: Mapped[str]
    kind: Mapped[str]
    title: Mapped[CopiedText]
    wish: Mapped[CopiedText]
    """The work as approved."""
    what: Mapped[str]
    """The item that `quantity` counts: the costliest countable line of the expert estimate, or as entered by staff.
    """
    unit: Mapped[str]
    quantity: Mapped[int | None] = mapped_column(BigInteger)
    """In thousandths of the unit."""
    resolved: Mapped[Money]
    cost: Mapped[Money]
    """The amount paid, plus retention and amounts still owed in the final account."""
    started_on: Mapped[date]
    in_use_on: Mapped[date]
    maintainer: Mapped[CopiedText]
    solved: Mapped[bool | None]
    """The latest conclusive evaluation's verdict; None if there is none."""
    asked: Mapped[bool]
    """Whether an evaluation has closed, after which a lesson is requested."""
    lesson: Mapped[UserText]
    """The lesson learnt; empty until a community worker writes it."""
    listed_at: Mapped[datetime]
    owed_back: Mapped[Money | None] = column_property(
        select(func.sum(AdvanceOwed.amount - _REVERSED - _REPAID, type_=AdvanceOwed.amount.type))
        .select_from(AdvanceOwed)
        .join(Settlement, Settlement.project_id == AdvanceOwed.project_id)
        .where(AdvanceOwed.project_id == project_id)
        .where(AdvanceOwed.returned_at.is_(None) | (AdvanceOwed.returned_at > Settlement.at), ~_SAID_BACK)
        .correlate_except(AdvanceOwed, Settlement)
        .scalar_subquery()
    )
    """The part of `cost` that replaced contractors still had to repay at the final account."""
    reimbursed: Mapped[Money | None] = column_property(
        select(func.sum(LedgerAccount.balance))
        .join(Project, Project.id == LedgerAccount.owner_id)
        .where(
            Project.id == project_id,
            (Project.purchase != "") | (Project.on_paper & Project.state.in_(AFTER_SETTLEMENT)),
            LedgerAccount.kind.in_(("paid", "contracted", "retention", "committed")),
        )
        .correlate_except(LedgerAccount, Project)
        .scalar_subquery()
    )
    """What a purchase or a project on paper costs by the ledger, which can change after the final account."""
    any_withheld: Mapped[bool] = column_property(
        redacted_columns.any_withheld(place_id, NOTICES), deferred=True
    )

    @property
    def spent(self) -> Money:
        """The real cost of the work: `cost` less unearned advances."""
        return (self.cost if self.reimbursed is None else self.reimbursed) - (self.owed_back or ZERO)


declare_copy(PastProject.title, PastProject.wish, key=PastProject.project_id)
declare_copy(PastProject.maintainer, key=PastProject.project_id, source=Paper.project_id)


class PastTerm(Base):
    """A search term of a past project."""

    __tablename__ = "past_term"
    __table_args__ = (Index("ix_past_term_project_id", "project_id"), {"sqlite_with_rowid": False})

    term: Mapped[str] = mapped_column(primary_key=True)
    kind: Mapped[str] = mapped_column(primary_key=True)
    """Each term is stored with the project's kind and with an empty kind, so that searching all kinds is as fast."""
    project_id: Mapped[int] = mapped_column(
        ForeignKey("past_project.project_id"), primary_key=True, autoincrement=False
    )


never_deleted("past_project")
# The cost must equal the final account's. On paper, it follows the facts.
_ACCOUNT = (
    "NOT (SELECT on_paper FROM project WHERE id = NEW.project_id) "
    "AND NOT EXISTS (SELECT 1 FROM settlement s WHERE s.project_id = NEW.project_id "
    "AND s.paid + s.retention + s.owed = NEW.cost)"
)
for _when in ("INSERT", "UPDATE"):
    add_check_trigger(f"past_project_cost_{_when.lower()}", "past_project", when=_when, sqlite_if=_ACCOUNT)
