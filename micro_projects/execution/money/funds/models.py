"""Ledger accounts and postings. Triggers maintain the balances; application code never updates one.

The models of the subpackages (top-ups, pledges and so on) are imported here too.
"""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, func, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.triggers import add_check_trigger, add_trigger, never_deleted
from micro_projects.disclosure.corrections.models import correct_only
from micro_projects.execution.money.funds.rules import (
    ACCOUNTS,
    DATED_ACTS,
    FLOWS,
    OF_PROJECT,
    PAPER_ACTS,
    SOURCES,
)
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


def _format_sql_list(names: object) -> str:
    return ", ".join(f"'{name}'" for name in sorted(names))  # type: ignore[call-overload]


class LedgerAccount(Base):
    """One account (科目) of a cycle, or of one of its projects."""

    __tablename__ = "ledger_account"
    __table_args__ = (
        UniqueConstraint("owner_id", "kind"),
        Index("ix_ledger_account_cycle_id_kind", "cycle_id", "kind"),
        Index(
            "ix_ledger_account_with_money",
            "kind",
            "owner_id",
            sqlite_where=text("balance > 0"),
            postgresql_where=text("balance > 0"),
        ),
        CheckConstraint(f"kind IN ({_format_sql_list(ACCOUNTS)})", name="kind"),
        CheckConstraint(
            f"(balance <= 0 AND kind IN ({_format_sql_list(SOURCES)})) "
            f"OR (balance >= 0 AND kind NOT IN ({_format_sql_list(SOURCES)}))",
            name="balance",
        ),
        CheckConstraint(f"(kind IN ({_format_sql_list(OF_PROJECT)})) = (owner_id <> cycle_id)", name="owner"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    owner_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    """The cycle or project that owns the account."""
    kind: Mapped[str]
    balance: Mapped[Money]
    """The sum of the account's postings, maintained by the trigger `posting_moves`."""


class Posting(Base):
    """One ledger posting (分录): `amount` moves from the `credit` account to the `debit` account."""

    __tablename__ = "posting"
    __table_args__ = (
        UniqueConstraint("cycle_id", "number"),
        UniqueConstraint("act", "voucher_id", "debit_id", "credit_id"),
        Index("ix_posting_cycle_id_at", "cycle_id", "at"),
        Index("ix_posting_subject_id_id", "subject_id", "id"),
        Index(
            "uq_posting_transfer",
            "voucher_id",
            unique=True,
            # With `=`, SQLite would plan every query that compares `act` with a parameter again on each run.
            sqlite_where=text("act IS 'transfer_in'"),
            postgresql_where=text("act = 'transfer_in'"),
        ),
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("debit_id <> credit_id", name="two_accounts"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    number: Mapped[int]
    """Sequential within the cycle, from 1; used to cite the posting."""
    debit_id: Mapped[int] = mapped_column(ForeignKey("ledger_account.id"), index=True)
    credit_id: Mapped[int] = mapped_column(ForeignKey("ledger_account.id"), index=True)
    amount: Mapped[Money]
    act: Mapped[str]
    subject_id: Mapped[int] = mapped_column(ForeignKey("subject.id"))
    """The cycle, round or project that the transaction concerns."""
    voucher_id: Mapped[int | None]
    """The id of the supporting record, such as a payment request; for a reversal, of the reversed posting."""
    at: Mapped[datetime]
    """When it was booked. Closings and signed statements go by this."""
    happened_at: Mapped[datetime | None] = mapped_column(default=None)
    """The real day of one of `DATED_ACTS`, or of the paper behind it but no earlier than the project's approval."""


COUNTED_AT = func.coalesce(Posting.happened_at, Posting.at)
"""The time under which a posting counts."""
DATED_SQL = _format_sql_list(DATED_ACTS)

# Only a mistyped real day can be corrected. The record is the first posting of its transaction.
_FIRST_DATED = (
    "(SELECT MIN(p.id) FROM posting p WHERE p.subject_id = OLD.subject_id AND p.act = OLD.act "  # noqa: S608  # nosec B608 - ours
    f"AND p.at = OLD.at AND COALESCE(p.voucher_id, p.id) = COALESCE(OLD.voucher_id, OLD.id) AND p.act IN ({DATED_SQL}))"
)
correct_only("posting", {"money_day": _FIRST_DATED}, "", "happened_at")
never_deleted("ledger_account")

_KIND = "(SELECT kind FROM ledger_account WHERE id = NEW.{side}_id)"
_FLOWS = ", ".join(f"'{act}>{credit}>{debit}'" for act, credit, debit in FLOWS)
# Invariant 8: only the listed flows are allowed, within one cycle and one project.
add_check_trigger(
    "posting_flow",
    "posting",
    when="INSERT",
    sqlite_if=(
        f"(NEW.act || '>' || {_KIND.format(side='credit')} || '>' || {_KIND.format(side='debit')}) "
        f"NOT IN ({_FLOWS})"
    ),
)
add_check_trigger(
    "posting_owner",
    "posting",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.debit_id, NEW.credit_id) "
        "AND (a.cycle_id <> NEW.cycle_id OR (a.owner_id <> a.cycle_id AND a.owner_id <> NEW.subject_id)))"
    ),
)
_MOVES = (
    "UPDATE ledger_account SET balance = balance + NEW.amount WHERE id = NEW.debit_id; "
    "UPDATE ledger_account SET balance = balance - NEW.amount WHERE id = NEW.credit_id; "
)
add_trigger(
    "posting_moves",
    "posting",
    f"CREATE TRIGGER posting_moves AFTER INSERT ON posting BEGIN {_MOVES} END",
    f"BEGIN {_MOVES} RETURN NULL; END",
    "AFTER INSERT ON posting FOR EACH ROW",
)
# A balance must always equal the sum of its postings.
add_check_trigger(
    "ledger_account_sum",
    "ledger_account",
    when="UPDATE",
    sqlite_if=(
        "NEW.cycle_id <> OLD.cycle_id OR NEW.owner_id <> OLD.owner_id OR NEW.kind <> OLD.kind OR NEW.balance <> "
        "(SELECT COALESCE(SUM(amount), 0) FROM posting WHERE debit_id = NEW.id) "
        "- (SELECT COALESCE(SUM(amount), 0) FROM posting WHERE credit_id = NEW.id)"
    ),
)
add_check_trigger("ledger_account_starts", "ledger_account", when="INSERT", sqlite_if="NEW.balance <> 0")
# Total overshoot may not exceed the allowance fixed by the adopted round.
add_check_trigger(
    "posting_overshoot",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'overshoot' AND NEW.amount + (SELECT COALESCE(SUM(p.amount), 0) FROM posting p "
        "WHERE p.cycle_id = NEW.cycle_id AND p.act = 'overshoot') "
        "> COALESCE((SELECT MAX(r.budget * r.overshoot / 10000) "
        "FROM round r JOIN subject s ON s.id = r.id WHERE s.cycle_id = NEW.cycle_id AND r.state = 'adopted'), 0)"
    ),
)
# Invariants 8 and 9: only a project on paper spends under an earlier day, and its payments need a confirmed paper.
add_check_trigger(
    "posting_on_paper",
    "posting",
    when="INSERT",
    sqlite_if=(
        f"NEW.act NOT IN ({DATED_SQL}) "  # noqa: S608  # nosec B608 - ours
        f"AND (NEW.act IN ({_format_sql_list(PAPER_ACTS)}) OR NEW.happened_at IS NOT NULL) "
        f"AND (NEW.happened_at IS NULL OR NEW.act NOT IN ({_format_sql_list((*PAPER_ACTS, 'settle', 'unspent'))}) "
        "OR (NEW.subject_id <> NEW.cycle_id "
        "AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND j.on_paper)))"
    ),
)
add_check_trigger(
    "posting_paper",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'paper' AND NOT EXISTS (SELECT 1 FROM paper r WHERE r.id = NEW.voucher_id "
        "AND r.project_id = NEW.subject_id AND r.confirmed_at IS NOT NULL "
        "AND r.kind IN ('payment', 'reimbursement', 'release', 'refund') AND NEW.amount = CASE WHEN EXISTS "
        "(SELECT 1 FROM ledger_account a WHERE a.id IN (NEW.debit_id, NEW.credit_id) AND a.kind = 'paid') "
        "THEN r.amount ELSE r.withheld END)"
    ),
)
# A project on paper draws on the variation reserve within its cap, and retakes a contributor's refund only whole.
add_check_trigger(
    "posting_cover",
    "posting",
    when="INSERT",
    sqlite_if=(
        f"NEW.act = 'cover' AND (({_KIND.format(side='credit')} = 'variation_reserve' "  # noqa: S608  # nosec B608 - ours
        "AND NEW.amount > (SELECT j.cap - j.approved FROM project j WHERE j.id = NEW.subject_id) "
        "- (SELECT COALESCE(SUM(CASE WHEN p.debit_id = NEW.credit_id THEN -p.amount "
        "WHEN p.act = 'supplement' OR p.credit_id = NEW.credit_id THEN p.amount ELSE 0 END), 0) "
        "FROM posting p WHERE p.subject_id = NEW.subject_id)) "
        f"OR ({_KIND.format(side='credit')} = 'contributed' AND NOT EXISTS (SELECT 1 FROM posting p "
        "WHERE p.id = NEW.voucher_id AND p.debit_id = NEW.credit_id AND p.amount = NEW.amount "
        "AND p.happened_at IS NOT NULL)))"
    ),
)
