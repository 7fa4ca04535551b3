"""Database models for bank statements, their lines, and matches to ledger postings."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, false, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.db.indexes import index_not_null, limit_column_statistics
from micro_projects.db.triggers import add_check_trigger, append_only, never_deleted
from micro_projects.execution.money.bank.rules import GROUNDS, OUTSIDE, SENT_BACK
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class BankStatement(Base):
    """An imported bank statement (对账单). It is marked complete after its lines are inserted and add up."""

    __tablename__ = "bank_statement"
    __table_args__ = (
        UniqueConstraint("place_id", "number"),
        UniqueConstraint("account_id", "digest"),
        CheckConstraint("since <= until", name="days"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    account_id: Mapped[int] = mapped_column(ForeignKey("paying_account.id"))
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    number: Mapped[int]
    """The sequence number within the area."""
    since: Mapped[date]
    until: Mapped[date]
    opening: Mapped[Money]
    closing: Mapped[Money]
    repeated: Mapped[Money]
    """The sum of its lines that earlier statements already contained."""
    digest: Mapped[bytes]
    """SHA-256 of the file and the statement's position in it, for detecting duplicates."""
    wrapped: Mapped[bytes]
    """The wrapped key that encrypts its lines' text."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    whole: Mapped[bool] = mapped_column(default=False)
    """Set last, once all lines are inserted."""


class BankLine(Base):
    """An immutable bank statement line (流水)."""

    __tablename__ = "bank_line"
    __table_args__ = (
        UniqueConstraint("account_id", "mark"),
        UniqueConstraint("statement_id", "number"),
        Index("ix_bank_line_account_id_booked_on", "account_id", "booked_on"),
        Index("ix_bank_line_returned_id", "returned_id"),
        CheckConstraint("amount <> 0", name="amount"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    statement_id: Mapped[int] = mapped_column(ForeignKey("bank_statement.id"))
    account_id: Mapped[int] = mapped_column(ForeignKey("paying_account.id"))
    number: Mapped[int]
    """The sequence number within the statement."""
    mark: Mapped[bytes]
    """A keyed fingerprint that identifies the line across files."""
    booked_on: Mapped[date]
    amount: Mapped[Money]
    """Positive for incoming money, negative for outgoing."""
    sealed: Mapped[bytes]
    """The encrypted counterparty and memo, which may name individuals."""
    codes: Mapped[str]
    """The payment, refund and order codes in the memo, separated by spaces."""
    name_index: Mapped[bytes | None]
    number_index: Mapped[bytes | None]
    returned_id: Mapped[int | None] = mapped_column(ForeignKey("payment_request.id"))
    """The payment that this line returns (退汇)."""


class BankRule(Base):
    """A saved rule that automatically explains similar bank lines until it is deactivated."""

    __tablename__ = "bank_rule"
    __table_args__ = (
        UniqueConstraint("place_id", "number"),
        CheckConstraint(f"ground IN ({', '.join(repr(code) for code in GROUNDS)})", name="ground"),
        CheckConstraint("reason <> ''", name="reason"),
        CheckConstraint("(ended_at IS NULL) = (ended_by IS NULL)", name="ended"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    place_id: Mapped[int] = mapped_column(ForeignKey("place.id"))
    number: Mapped[int]
    """The sequence number within the area."""
    ground: Mapped[str]
    """A key of `rules.GROUNDS`."""
    wrapped: Mapped[bytes]
    sealed: Mapped[bytes]
    """The encrypted counterparty and memo pattern, which may name individuals."""
    reason: Mapped[str]
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime]
    ended_at: Mapped[datetime | None]
    ended_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))


class BankMatch(Base):
    """A reconciliation result (核对): a bank line's ledger posting, or the reason it has none."""

    __tablename__ = "bank_match"
    __table_args__ = (
        index_not_null("ix_bank_match_rule_id", "rule_id"),
        Index(
            "uq_bank_match_posting",
            "posting_id",
            unique=True,
            sqlite_where=text("undone_at IS NULL"),
            postgresql_where=text("undone_at IS NULL"),
        ),
        Index("ix_bank_match_line_id_undone_at", "line_id", "undone_at"),
        CheckConstraint("(posting_id IS NULL) = (ground <> '')", name="what"),
        CheckConstraint(f"ground IN ('', {', '.join(repr(code) for code in GROUNDS)})", name="ground"),
        CheckConstraint("NOT by_hand OR reason <> ''", name="reason"),
        CheckConstraint("(undone_at IS NULL) = (undone_reason = '')", name="undone"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    line_id: Mapped[int] = mapped_column(ForeignKey("bank_line.id"))
    posting_id: Mapped[int | None] = mapped_column(ForeignKey("posting.id"))
    ground: Mapped[str] = mapped_column(default="")
    """A key of `rules.GROUNDS` if there is no posting."""
    sent_back: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Set on both lines when a refund, or a payment reported unpaid, went out and was returned.

    If it went out within a lump sum, the flag is on its own (undone) match and the other matches stand.
    """
    rule_id: Mapped[int | None] = mapped_column(ForeignKey("bank_rule.id"), default=None)
    """The saved rule that explained the line."""
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    by_hand: Mapped[bool]
    reason: Mapped[str] = mapped_column(default="")
    """For finance and auditors only."""
    at: Mapped[datetime]
    undone_at: Mapped[datetime | None]
    undone_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    undone_reason: Mapped[str] = mapped_column(default="")

    @property
    def said(self) -> str:
        """Why the line has no posting, as a code such as `fee` or `sent_back`; empty if it is matched."""
        return SENT_BACK if self.sent_back else self.ground


class BankReview(Base):
    """An explanation of a line that needs a second person. It takes effect, as a `BankMatch`, once confirmed."""

    __tablename__ = "bank_review"
    __table_args__ = (
        Index(
            "uq_bank_review_pending",
            "line_id",
            unique=True,
            sqlite_where=text("decided_at IS NULL"),
            postgresql_where=text("decided_at IS NULL"),
        ),
        CheckConstraint(f"ground IN ({', '.join(repr(code) for code in GROUNDS)})", name="ground"),
        CheckConstraint("reason <> ''", name="reason"),
        CheckConstraint("(decided_at IS NULL) = (decided_by IS NULL)", name="decided"),
        CheckConstraint(
            "match_id IS NULL OR (decided_by IS NOT NULL AND decided_by <> by_id)", name="second_person"
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    line_id: Mapped[int] = mapped_column(ForeignKey("bank_line.id"), index=True)
    ground: Mapped[str]
    """A key of `rules.GROUNDS`."""
    reason: Mapped[str]
    rule_id: Mapped[int | None] = mapped_column(ForeignKey("bank_rule.id"))
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    """Who wrote the reason: for a remembered rule, its author."""
    at: Mapped[datetime]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None]
    """Set when it is confirmed, rejected, or superseded by another decision on the line."""
    match_id: Mapped[int | None] = mapped_column(ForeignKey("bank_match.id"), unique=True)
    """Set when it is confirmed."""
    rejected_reason: Mapped[str | None]
    """Set when it is rejected."""


limit_column_statistics(BankLine.statement_id)

for table in ("bank_statement", "bank_match", "bank_rule", "bank_review"):
    never_deleted(table)
append_only("bank_line")
add_check_trigger(
    "bank_statement_adds_up",
    "bank_statement",
    when="UPDATE",
    sqlite_if=(
        "OLD.whole OR NOT NEW.whole OR NEW.account_id <> OLD.account_id OR NEW.opening <> OLD.opening "
        "OR NEW.closing <> OLD.closing OR NEW.repeated <> OLD.repeated OR NEW.closing <> NEW.opening + NEW.repeated "
        "+ (SELECT COALESCE(SUM(l.amount), 0) FROM bank_line l WHERE l.statement_id = NEW.id)"
    ),
)
add_check_trigger("bank_statement_starts", "bank_statement", when="INSERT", sqlite_if="NEW.whole")
add_check_trigger(
    "bank_line_of_open_statement",
    "bank_line",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM bank_statement s WHERE s.id = NEW.statement_id "
        "AND s.account_id = NEW.account_id AND NOT s.whole)"
    ),
)
_SHARES = (
    "(SELECT COALESCE(SUM(x.amount), 0) FROM posting x WHERE {p}.act = 'reclaim' AND {p}.voucher_id IS NULL "
    "AND x.subject_id = {p}.subject_id AND x.id > {p}.id AND x.act = 'reclaim' AND x.at = {p}.at "
    "AND NOT EXISTS (SELECT 1 FROM posting y WHERE y.subject_id = {p}.subject_id AND y.id > {p}.id "
    "AND y.id <= x.id AND y.voucher_id IS NULL))"
)
_INSIDE = (
    "NEW.posting_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM posting p "
    "JOIN ledger_account d ON d.id = p.debit_id JOIN ledger_account c ON c.id = p.credit_id "
    "JOIN subject s ON s.id = p.cycle_id JOIN bank_line l ON l.id = NEW.line_id "
    "JOIN paying_account a ON a.id = l.account_id WHERE p.id = NEW.posting_id "
    "AND ((d.kind IN ({outside})) <> (c.kind IN ({outside})) OR p.act = 'reclaim') "
    "AND (d.kind IN ({outside})) = (l.amount < 0) AND substr(s.path, 1, length(a.path)) = a.path "
    "AND (p.act <> 'reclaim' OR l.amount < 0 OR p.amount + {of_p} = l.amount) "
    "AND p.amount + {of_p} + (SELECT COALESCE(SUM(q.amount + {of_q}), 0) "
    "FROM bank_match m JOIN posting q ON q.id = m.posting_id "
    "WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL) <= ABS(l.amount))"
)
# A line's matches must have its direction, belong to its account's area and not exceed its amount. A
# repayment arrives in full on its first posting; each contributor's share goes out on its own.
add_check_trigger(
    "bank_match_equal",
    "bank_match",
    when="INSERT",
    sqlite_if=_INSIDE.format(
        outside=", ".join(f"'{kind}'" for kind in sorted(OUTSIDE)),
        of_p=_SHARES.format(p="p"),
        of_q=_SHARES.format(p="q"),
    ),
)
add_check_trigger(
    "bank_match_alone",
    "bank_match",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM bank_match m WHERE m.line_id = NEW.line_id AND m.undone_at IS NULL "
        "AND (m.posting_id IS NULL OR NEW.posting_id IS NULL))"
    ),
)
add_check_trigger(
    "bank_match_fixed",
    "bank_match",
    when="UPDATE",
    sqlite_if=(
        "OLD.undone_at IS NOT NULL OR NEW.undone_at IS NULL OR NEW.line_id <> OLD.line_id OR NEW.ground <> OLD.ground "
        "OR COALESCE(NEW.posting_id, 0) <> COALESCE(OLD.posting_id, 0) OR NEW.reason <> OLD.reason "
        "OR COALESCE(NEW.rule_id, 0) <> COALESCE(OLD.rule_id, 0)"
    ),
)
add_check_trigger(
    "bank_rule_fixed",
    "bank_rule",
    when="UPDATE",
    sqlite_if=(
        "OLD.ended_at IS NOT NULL OR NEW.ended_at IS NULL OR NEW.place_id <> OLD.place_id "
        "OR NEW.ground <> OLD.ground OR NEW.sealed <> OLD.sealed OR NEW.reason <> OLD.reason"
    ),
)
add_check_trigger(
    "bank_review_fixed",
    "bank_review",
    when="UPDATE",
    sqlite_if=(
        "OLD.decided_at IS NOT NULL OR NEW.decided_at IS NULL OR NEW.line_id <> OLD.line_id "
        "OR NEW.ground <> OLD.ground OR NEW.reason <> OLD.reason OR NEW.by_id <> OLD.by_id"
    ),
)
