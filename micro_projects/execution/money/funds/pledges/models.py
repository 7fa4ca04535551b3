"""Models for pledges to projects and the receipts and refunds under them."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.money.funds.income_reversals.models import unstruck
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Pledge(Base):
    """An agreement to contribute to a project in addition to public money (出资约定)."""

    __tablename__ = "pledge"
    __table_args__ = (
        UniqueConstraint("project_id", "number"),
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("name <> '' AND document <> ''", name="terms"),
        CheckConstraint("party IN ('organisation','residents','person')", name="party"),
        CheckConstraint("(ended_at IS NULL) = (ended_reason IS NULL)", name="ended"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    number: Mapped[int]
    """Sequential within the project, from 1."""
    party: Mapped[str]
    """A key of `rules.PARTIES`."""
    name: Mapped[str] = mapped_column()
    """An organisation's name or a person's chosen public name; identities are only in the paper agreement."""
    amount: Mapped[Money]
    condition: Mapped[str] = mapped_column()
    """The contributor's condition; empty if there is none."""
    document: Mapped[str]
    """The agreement's reference number."""
    agreed_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    agreed_at: Mapped[datetime] = mapped_column()
    agreed_on: Mapped[date | None] = mapped_column(default=None)
    """The real day of the agreement."""
    reported_on: Mapped[date | None] = mapped_column(default=None)
    """When all the money arrived, according to whoever recorded the agreement. It counts once finance records it."""
    reported_reference: Mapped[str] = mapped_column(default="", server_default="")
    ended_at: Mapped[datetime | None]
    ended_reason: Mapped[str | None]
    name_told: Mapped[str] = column_property(
        redacted_columns.redact_column(name, "project", project_id, "money.pledged", "person", at=agreed_at)
    )
    condition_told: Mapped[str] = column_property(
        redacted_columns.redact_column(
            condition, "project", project_id, "money.pledged", "facts", at=agreed_at
        )
    )


class PledgeMove(Base):
    """A receipt or refund under a pledge (出资进出); it is the voucher of the matching posting."""

    __tablename__ = "pledge_move"
    __table_args__ = (
        CheckConstraint("amount > 0", name="amount"),
        Index("ix_pledge_move_pledge_id", "pledge_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    pledge_id: Mapped[int] = mapped_column(ForeignKey("pledge.id"))
    act: Mapped[str]
    """`contribute` for a receipt; for a refund, the kind of ledger transaction that caused it."""
    amount: Mapped[Money]
    reference: Mapped[str]
    """The bank reference of a receipt."""
    at: Mapped[datetime]


never_deleted("pledge")
append_only("pledge_move")
add_check_trigger(
    "pledge_fixed",
    "pledge",
    when="UPDATE",
    sqlite_if=(
        "OLD.ended_at IS NOT NULL "  # noqa: S608  # nosec B608 - ours
        "OR NEW.project_id <> OLD.project_id OR NEW.amount <> OLD.amount "
        "OR NEW.party <> OLD.party OR NEW.name <> OLD.name OR NEW.condition <> OLD.condition "
        "OR NEW.document <> OLD.document "
        f"OR EXISTS (SELECT 1 FROM pledge_move m WHERE m.pledge_id = NEW.id AND {unstruck('m')})"
    ),
)
# Receipts may not exceed the pledge, nor refunds the receipts. Reversed movements do not count.
add_check_trigger(
    "pledge_move_in",
    "pledge_move",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'contribute' "  # noqa: S608  # nosec B608 - ours
        "AND NOT EXISTS (SELECT 1 FROM pledge p WHERE p.id = NEW.pledge_id "
        "AND p.ended_at IS NULL AND p.amount >= NEW.amount + (SELECT COALESCE(SUM(m.amount), 0) "
        f"FROM pledge_move m WHERE m.pledge_id = p.id AND m.act = 'contribute' AND {unstruck('m')}))"
    ),
)
add_check_trigger(
    "pledge_move_back",
    "pledge_move",
    when="INSERT",
    sqlite_if=(
        "NEW.act <> 'contribute' "  # noqa: S608  # nosec B608 - ours
        "AND NEW.amount > (SELECT COALESCE(SUM(CASE WHEN m.act = 'contribute' "
        "THEN m.amount ELSE -m.amount END), 0) FROM pledge_move m WHERE m.pledge_id = NEW.pledge_id "
        f"AND {unstruck('m')})"
    ),
)
# Every posting on the `contributed` account needs a pledge movement; a reversal refers to the original
# posting.
add_check_trigger(
    "posting_pledged",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act NOT IN ('strike', 'cover') "
        "AND EXISTS (SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.credit_id, NEW.debit_id) "
        "AND a.kind = 'contributed') AND NOT EXISTS (SELECT 1 FROM pledge_move m JOIN pledge p "
        "ON p.id = m.pledge_id WHERE m.id = NEW.voucher_id AND m.act = NEW.act AND m.amount = NEW.amount "
        "AND p.project_id = NEW.subject_id)"
    ),
)
# On screen, contributions are accepted only before the contract, while the `committed` account has money.
add_check_trigger(
    "posting_before_contract",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'contribute' AND NOT EXISTS (SELECT 1 FROM ledger_account a "
        "WHERE a.owner_id = NEW.subject_id AND a.kind = 'committed' AND a.balance > 0) "
        "AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.on_paper)"
    ),
)
