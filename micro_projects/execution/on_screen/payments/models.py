"""Models for payment requests and their reversals."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, false, func, text
from sqlalchemy.orm import Mapped, column_property, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.indexes import index_not_null
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.project.machine import PAYMENT
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money
from micro_projects.kernel.payee_codes import is_reimbursement


class PaymentRequest(HasState, Base):
    """A payment request (请款), made, verified and released by three different people (X7, invariant 9)."""

    __tablename__ = "payment_request"
    __table_args__ = (
        index_not_null("ix_payment_request_mending_id", "mending_id"),
        UniqueConstraint("project_id", "number"),
        CheckConstraint("kind IN ('advance','milestone','retention','mending')", name="kind"),
        CheckConstraint("(kind = 'mending') = (mending_id IS NOT NULL)", name="mending"),
        CheckConstraint("(kind = 'milestone') = (milestone_id IS NOT NULL)", name="milestone"),
        CheckConstraint("amount > 0 AND withheld >= 0 AND withheld < amount", name="amount"),
        CheckConstraint("verified_by IS NULL OR verified_by <> requested_by", name="verifier"),
        CheckConstraint(
            "released_by IS NULL OR (verified_by IS NOT NULL AND released_by <> verified_by "
            "AND released_by <> requested_by)",
            name="three_people",
        ),
        CheckConstraint("state <> 'verified' OR verified_by IS NOT NULL", name="verified"),
        CheckConstraint("state <> 'released' OR released_by IS NOT NULL", name="released"),
        Index(
            "uq_payment_request_invoice",
            "invoice_issuer",
            "invoice_number",
            unique=True,
            sqlite_where=text("state NOT IN ('returned', 'reversed') AND NOT used_before"),
            postgresql_where=text("state NOT IN ('returned', 'reversed') AND NOT used_before"),
        ),
        CheckConstraint(
            "invoice_number <> '' AND invoice_number = upper(replace(invoice_number, ' ', ''))",
            name="invoice",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"), index=True)
    number: Mapped[int]
    """Sequential within the project."""
    kind: Mapped[str]
    milestone_id: Mapped[int | None] = mapped_column(ForeignKey("milestone.id"))
    mending_id: Mapped[int | None] = mapped_column(ForeignKey("mending.id"), default=None)
    """The repair order being paid from the retention, if any."""
    amount: Mapped[Money]
    withheld: Mapped[Money]
    """The part that goes to the retention account."""
    invoice_number: Mapped[str] = mapped_column(index=True)
    """Normalised by `rules.invoice_number`; a comma-separated list when `used_before` is set."""
    used_before: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether this retention request reuses the invoices of the payments it was withheld from."""
    invoice_issuer: Mapped[str]
    """The credit code of the issuer, which is paid unless there is a `direct_payee`."""
    direct_payee: Mapped[str | None]
    """The code of the seller, or of another person who paid, whom a receipt claim pays instead of its claimant."""
    payer_confirmed_at: Mapped[datetime | None]
    """When that other person confirmed the claim."""
    invoice_differences: Mapped[str] = mapped_column(server_default="")
    """JSON of what the invoice says where something else was typed, by field; empty if they agree."""
    file_id: Mapped[int | None] = mapped_column(ForeignKey("file.id"))
    requested_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    requested_at: Mapped[datetime]
    due_at: Mapped[datetime]
    verified_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    verified_at: Mapped[datetime | None]
    released_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    released_at: Mapped[datetime | None]
    returned_reason: Mapped[str | None]

    @property
    def pays_other_payer(self) -> bool:
        return is_reimbursement(self.direct_payee)

    @property
    def pays_seller(self) -> bool:
        return bool(self.direct_payee) and not self.pays_other_payer


PAYEE_CODE = func.coalesce(PaymentRequest.direct_payee, PaymentRequest.invoice_issuer)
"""The code of the `Contractor` that receives a payment."""


class Reversal(Base):
    """A payment reversal (冲回): one person reports the money as returned and another confirms it (X7)."""

    __tablename__ = "payment_reversal"
    __table_args__ = (
        CheckConstraint("cause IN ('bank','mistake','unsent','amount')", name="cause"),
        CheckConstraint("decided_by IS NULL OR decided_by <> proposed_by", name="two_people"),
        CheckConstraint(
            "(decided_at IS NULL) = (confirmed IS NULL) AND (decided_at IS NULL) = (decided_by IS NULL)",
            name="decided",
        ),
        Index(
            "uq_payment_reversal_once",
            "request_id",
            unique=True,
            sqlite_where=text("confirmed IS NULL OR confirmed"),
            postgresql_where=text("confirmed IS NULL OR confirmed"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    request_id: Mapped[int] = mapped_column(ForeignKey("payment_request.id"), index=True)
    cause: Mapped[str]
    """A key of `rules.CAUSES`."""
    reason: Mapped[str] = mapped_column()
    proposed_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    proposed_at: Mapped[datetime]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    decided_at: Mapped[datetime | None] = mapped_column()
    confirmed: Mapped[bool | None]
    """None until decided; False leaves the payment valid."""
    decided_reason: Mapped[str | None]
    returned_on: Mapped[date | None] = mapped_column(default=None)
    """The real day on which the money came back, if any did."""
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column_among(reason, "money.reverse", LogEntry.issued_at == decided_at)
    )


enforce_transitions("payment_request", PAYMENT)
for table in ("payment_request", "payment_reversal"):
    never_deleted(table)
add_check_trigger(
    "payment_request_fixed",
    "payment_request",
    when="UPDATE",
    sqlite_if=(
        "OLD.state IN ('returned', 'reversed') OR (OLD.state = 'released' AND (NEW.state <> 'reversed' "
        "OR NEW.verified_by <> OLD.verified_by OR NEW.released_by <> OLD.released_by)) "
        # Only an open reimbursement grows, by an overrun to which a second person consented.
        "OR (NEW.amount <> OLD.amount AND (OLD.state = 'released' OR NOT EXISTS (SELECT 1 FROM variation v "
        "JOIN project p ON p.id = v.project_id WHERE v.contract_id = OLD.contract_id AND p.purchase <> '' "
        "AND v.state = 'effective' AND v.decided_by <> OLD.requested_by AND v.amount = NEW.amount - OLD.amount))) "
        "OR NEW.withheld <> OLD.withheld "
        "OR NEW.project_id <> OLD.project_id OR NEW.invoice_number <> OLD.invoice_number "
        "OR NEW.invoice_issuer <> OLD.invoice_issuer OR NEW.requested_by <> OLD.requested_by"
    ),
)
# X7: the invoice must be issued by the contractor, or by the company with the repair order (X11).
add_check_trigger(
    "payment_request_issuer",
    "payment_request",
    when="INSERT",
    sqlite_if=(
        "(NEW.mending_id IS NULL AND NOT EXISTS (SELECT 1 FROM contract c JOIN contractor f ON f.id = c.contractor_id "
        "WHERE c.id = NEW.contract_id AND c.project_id = NEW.project_id AND f.credit_code = NEW.invoice_issuer)) "
        "OR (NEW.mending_id IS NOT NULL AND NOT EXISTS (SELECT 1 FROM mending m JOIN contractor f "
        "ON f.id = m.contractor_id WHERE m.id = NEW.mending_id AND m.project_id = NEW.project_id "
        "AND f.credit_code = NEW.invoice_issuer))"
    ),
)
# A claim's payee never changes, and a seller is paid only into an account that somebody else has verified.
add_check_trigger(
    "payment_request_seller",
    "payment_request",
    when="UPDATE",
    sqlite_if=(
        "COALESCE(NEW.direct_payee, '') <> COALESCE(OLD.direct_payee, '') OR (NEW.direct_payee IS NOT NULL "
        "AND NEW.state = 'released' AND OLD.state <> 'released' AND NOT EXISTS (SELECT 1 FROM payee_account a "
        "JOIN contractor c ON c.id = a.contractor_id WHERE c.credit_code = NEW.direct_payee "
        "AND a.state = 'confirmed' AND a.checked_by <> NEW.requested_by))"
    ),
)
# Invariant 9: another payer confirms the claim, and neither checks it, releases it nor verifies their own account.
add_check_trigger(
    "payment_request_payer",
    "payment_request",
    when="UPDATE",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM contractor c WHERE c.credit_code = NEW.direct_payee AND c.kind = 'staff' "
        "AND (c.person_id IN (NEW.verified_by, NEW.released_by) OR (NEW.state = 'released' "
        "AND (NEW.payer_confirmed_at IS NULL OR EXISTS (SELECT 1 FROM payee_account a "
        "WHERE a.contractor_id = c.id AND a.state = 'confirmed' AND a.checked_by = c.person_id)))))"
    ),
)
# X11: only retention requests may reuse invoices.
add_check_trigger(
    "payment_request_used_before",
    "payment_request",
    when="INSERT",
    sqlite_if="NEW.used_before AND NEW.kind <> 'retention'",
)
# X7: a payment is reversed only after confirmation by a person who neither requested nor released it.
add_check_trigger(
    "payment_request_reversed",
    "payment_request",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'reversed' AND NOT EXISTS (SELECT 1 FROM payment_reversal b WHERE b.request_id = NEW.id "
        "AND b.confirmed AND b.decided_by NOT IN (OLD.released_by, OLD.requested_by))"
    ),
)
add_check_trigger(
    "payment_reversal_starts",
    "payment_reversal",
    when="INSERT",
    sqlite_if=(
        "NEW.decided_at IS NOT NULL OR NOT EXISTS "
        "(SELECT 1 FROM payment_request r WHERE r.id = NEW.request_id AND r.state = 'released')"
    ),
)
add_check_trigger(
    "payment_reversal_fixed",
    "payment_reversal",
    when="UPDATE",
    sqlite_if=(
        "OLD.decided_at IS NOT NULL OR NEW.request_id <> OLD.request_id OR NEW.cause <> OLD.cause "
        "OR NEW.reason <> OLD.reason OR NEW.proposed_by <> OLD.proposed_by OR NEW.returned_on <> OLD.returned_on "
        "OR (NEW.returned_on IS NULL) <> (OLD.returned_on IS NULL)"
    ),
)
# X7: a milestone must be verified before it is paid.
add_check_trigger(
    "payment_request_milestone",
    "payment_request",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'released' AND NEW.kind = 'milestone' AND NOT EXISTS "
        "(SELECT 1 FROM milestone m WHERE m.id = NEW.milestone_id AND m.state = 'verified')"
    ),
)
# X7: paid <= contracted + supplements, per project, before any posting is written.
add_check_trigger(
    "payment_request_within",
    "payment_request",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') AND NEW.amount > "
        "(SELECT COALESCE(MAX(a.balance), 0) FROM ledger_account a "
        "WHERE a.owner_id = NEW.project_id AND a.kind = 'contracted')"
    ),
)
# X11: payments for a repair may not exceed the amount ordered.
add_check_trigger(
    "payment_request_mending",
    "payment_request",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind = 'mending' AND NEW.amount + "
        "(SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.mending_id = NEW.mending_id "
        "AND r.state = 'released') > (SELECT m.amount FROM mending m WHERE m.id = NEW.mending_id)"
    ),
)
# X11: retention and repair payments may draw only on their own contract's retention.
add_check_trigger(
    "payment_request_own_retention",
    "payment_request",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('retention','mending') AND NEW.amount + "
        "(SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = NEW.contract_id "
        "AND r.state = 'released' AND r.kind IN ('retention','mending')) > (SELECT COALESCE(SUM(r.withheld), 0) "
        "FROM payment_request r WHERE r.contract_id = NEW.contract_id AND r.state = 'released')"
    ),
)
# X7: until acceptance, the maximum late penalty must stay unpaid.
add_check_trigger(
    "payment_request_last_part",
    "payment_request",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'released' AND OLD.state <> 'released' AND NEW.kind IN ('advance','milestone') "
        "AND NOT EXISTS (SELECT 1 FROM acceptance a WHERE a.project_id = NEW.project_id "
        "AND a.confirmed_at IS NOT NULL) AND NOT EXISTS (SELECT 1 FROM termination t "
        "WHERE t.project_id = NEW.project_id AND t.carried AND t.contract_id IS NULL) "
        "AND EXISTS (SELECT 1 FROM contract c "
        "WHERE c.id = NEW.contract_id AND c.ended_at IS NULL AND c.penalty > 0 AND NEW.amount "
        "+ (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r WHERE r.contract_id = c.id "
        "AND r.state = 'released' AND r.kind IN ('advance','milestone')) > c.advance "
        "+ (SELECT COALESCE(SUM(m.amount), 0) FROM milestone m WHERE m.contract_id = c.id) "
        "+ (SELECT COALESCE(SUM(v.amount), 0) FROM variation v WHERE v.contract_id = c.id "
        "AND v.state = 'effective') - c.amount * c.penalty_most / 10000)"
    ),
)


class AdvanceOwed(Base):
    """The unearned advance of an ended contract; outstanding until `returned_at` is set."""

    __tablename__ = "advance_owed"
    __table_args__ = (
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("(returned_at IS NULL) = (recorded_by IS NULL)", name="returned"),
    )

    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"), primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    amount: Mapped[Money]
    """The amount first demanded; later reversals reduce it (see `advance_actions.owed_back`)."""
    since: Mapped[datetime]
    due_at: Mapped[datetime]
    returned_at: Mapped[datetime | None]
    recorded_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))


never_deleted("advance_owed")
# A repaid advance can become owed again only if that repayment entry is reversed.
add_check_trigger(
    "advance_owed_fixed",
    "advance_owed",
    when="UPDATE",
    sqlite_if=(
        "NEW.amount <> OLD.amount OR NEW.contract_id <> OLD.contract_id OR NEW.project_id <> OLD.project_id "
        "OR (OLD.returned_at IS NOT NULL AND (NEW.returned_at IS NOT NULL OR NOT EXISTS (SELECT 1 FROM strike s "
        "JOIN posting p ON p.cycle_id = s.cycle_id AND p.number = s.number "
        "JOIN posting k ON k.act = 'strike' AND k.voucher_id = p.id WHERE s.contract_id = OLD.contract_id "
        "AND p.act = 'reclaim' AND p.subject_id = OLD.project_id AND (p.at = OLD.returned_at "
        "OR (k.at >= OLD.returned_at AND p.id IN (SELECT b.posting_id FROM advance_repayment b))))))"
    ),
)
# X3: an advance is owed only under an ended contract, and never more than was paid.
add_check_trigger(
    "advance_owed_paid",
    "advance_owed",
    when="INSERT",
    sqlite_if=(
        "NEW.amount > (SELECT COALESCE(SUM(r.amount), 0) FROM payment_request r "
        "JOIN contract c ON c.id = r.contract_id WHERE c.id = NEW.contract_id "
        "AND c.ended_at IS NOT NULL AND r.kind = 'advance' AND r.state = 'released')"
    ),
)


class Recovery(Base):
    """Recovered money (追回款) is posted as `reclaim`, so that it is treated like a repaid advance."""

    __tablename__ = "recovery"
    __table_args__ = (CheckConstraint("amount > 0", name="amount"),)

    posting_id: Mapped[int] = mapped_column(ForeignKey("posting.id"), primary_key=True)
    """The first of its postings; contributors' shares follow."""
    finding_id: Mapped[int] = mapped_column(ForeignKey("subject.id"), index=True)
    contract_id: Mapped[int] = mapped_column(ForeignKey("contract.id"), index=True)
    amount: Mapped[Money]
    reference: Mapped[str]
    """The normalised number of the bank receipt."""
    received_on: Mapped[date | None] = mapped_column(default=None)
    """The day on which it arrived, if it was entered later."""


append_only("recovery")
