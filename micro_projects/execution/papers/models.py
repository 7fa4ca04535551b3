"""The register. A confirmed paper never changes: a wrong one is withdrawn by a further row with its own two people."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, UniqueConstraint, false
from sqlalchemy.orm import Mapped, mapped_column, relationship

from micro_projects.db.triggers import add_check_trigger
from micro_projects.db.user_text import UserText
from micro_projects.extensions import Base
from micro_projects.kernel.money import ZERO, Money


class Paper(Base):
    """A signed paper (单据), as one person copied it and another compared it with its scans."""

    __tablename__ = "paper"
    __table_args__ = (
        UniqueConstraint("project_id", "number"),
        CheckConstraint("confirmed_by <> entered_by AND confirmed_by <> payee_id", name="two_people"),
        CheckConstraint(
            "confirmed_at IS NULL OR (confirmed_by IS NOT NULL AND entered_by IS NOT NULL "
            "AND number IS NOT NULL AND day IS NOT NULL)",
            name="complete",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    number: Mapped[int | None]
    """Its place in the public register, given on confirmation."""
    kind: Mapped[str]
    """A key of `facts.rules.KINDS`."""
    day: Mapped[date | None]
    """When it really happened. Only a draft may lack it."""
    amount: Mapped[Money] = mapped_column(default=ZERO)
    """For a payment, what left the account. Negative only for a change that lowers the cost."""
    withheld: Mapped[Money] = mapped_column(default=ZERO)
    """The retention kept back beside a payment."""
    penalty: Mapped[Money] = mapped_column(default=ZERO)
    party: Mapped[UserText] = mapped_column(default="")
    """The supplier or payee, as the paper names them."""
    deal: Mapped[int | None]
    """The number of its contract or payee within the project: see `facts.fact.ProjectFact`."""
    agreed_payee: Mapped[UserText] = mapped_column(default="", server_default="")
    """Somebody else whom a contract or change allows to receive the money."""
    contractor_id: Mapped[int | None] = mapped_column(ForeignKey("contractor.id"), index=True)
    payee_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    """The person who is reimbursed."""
    payer: Mapped[UserText] = mapped_column(default="")
    """The body that paid, such as the sub-district's finance office."""
    document_number: Mapped[UserText] = mapped_column(default="")
    text: Mapped[UserText] = mapped_column(default="")
    """What was changed, delivered or found; why a dearer bid won; why a paper is withdrawn."""
    is_passed: Mapped[bool | None]
    """The result of an inspection or acceptance."""
    changes_scope: Mapped[bool] = mapped_column(default=False)
    is_partial: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Only a part was delivered or, in a final account, the project stopped unfinished."""
    is_bounced: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether a refund is a failed transfer, so that the money is still owed."""
    until: Mapped[date | None]
    """The last day of a posted notice, or the agreed day of completion."""
    in_use_on: Mapped[date | None]
    maintainer: Mapped[UserText] = mapped_column(default="", server_default="")
    """Who looks after what was accepted."""
    retention_share: Mapped[int | None]
    """In basis points. Like the other terms, None if the contract agrees none."""
    daily_penalty_share: Mapped[int | None]
    warranty_months: Mapped[int | None]
    retention_months: Mapped[int | None]
    """How long the retention is held, if not for the whole warranty."""
    repair_days: Mapped[int | None]
    finding_id: Mapped[int | None] = mapped_column(ForeignKey("finding.id"))
    """The finding that a refund answers."""
    withdraws_id: Mapped[int | None] = mapped_column(ForeignKey("paper.id"), unique=True)
    replaces_id: Mapped[int | None] = mapped_column(ForeignKey("paper.id"))
    """The paper that it corrects. It cannot be confirmed while that one counts."""
    entered_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    entered_at: Mapped[datetime | None]
    """None while it is a draft, or after it was returned."""
    returned_reason: Mapped[str] = mapped_column(default="")
    confirmed_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    confirmed_at: Mapped[datetime | None]

    scans: Mapped[list[PaperScan]] = relationship(cascade="all, delete-orphan", order_by="PaperScan.id")
    signers: Mapped[list[PaperSigner]] = relationship(cascade="all, delete-orphan", order_by="PaperSigner.id")
    lines: Mapped[list[PaperLine]] = relationship(cascade="all, delete-orphan", order_by="PaperLine.id")
    typists: Mapped[list[PaperTypist]] = relationship(cascade="all, delete-orphan")
    answers: Mapped[list[PaperAnswer]] = relationship(cascade="all, delete-orphan")
    claim: Mapped[PaperClaim | None] = relationship(cascade="all, delete-orphan")

    @property
    def corrects_id(self) -> int | None:
        """The paper that it withdraws or replaces."""
        return self.withdraws_id or self.replaces_id

    def list_public_texts(self) -> list[str]:
        """Return what confirming it could publish: any text of its own or of its parts, so that none is forgotten."""
        if self.withdraws_id:  # the rest repeats what is public already
            return [self.text]
        values = (
            getattr(row, column.key)
            for row in (self, *self.lines, *self.signers)
            for column in row.__table__.columns
            if column.key != "returned_reason"
        )
        return [value for value in values if isinstance(value, str)]


class PaperScan(Base):
    """A private photograph or PDF of a paper."""

    __tablename__ = "paper_scan"

    id: Mapped[int] = mapped_column(primary_key=True)
    paper_id: Mapped[int] = mapped_column(ForeignKey("paper.id"), index=True)
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), index=True)


class PaperSigner(Base):
    """Somebody who signed a paper. Only an office holder has no `name`, and only an outsider no `person_id`."""

    __tablename__ = "paper_signer"
    __table_args__ = (UniqueConstraint("paper_id", "person_id"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    paper_id: Mapped[int] = mapped_column(ForeignKey("paper.id"))
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"), index=True)
    name: Mapped[UserText] = mapped_column(default="")


class PaperLine(Base):
    """A quotation, an invoice or receipt, an asset, or one contract's part of a final account."""

    __tablename__ = "paper_line"

    id: Mapped[int] = mapped_column(primary_key=True)
    paper_id: Mapped[int] = mapped_column(ForeignKey("paper.id"), index=True)
    name: Mapped[UserText]
    """The bidder, seller or asset."""
    amount: Mapped[Money]
    day: Mapped[date | None]
    invoice_number: Mapped[UserText] = mapped_column(default="", index=True)
    share: Mapped[Money | None]
    """The part of a receipt that this project claims, if it is declared as shared."""
    item: Mapped[UserText] = mapped_column(default="", server_default="")
    """What was bought, or an asset's model and place."""
    quantity: Mapped[UserText] = mapped_column(default="", server_default="")
    """Of an asset, with its unit."""
    deal: Mapped[int | None]
    """The contract that a final account's line settles."""


class PaperTypist(Base):
    """Somebody who typed any part of a paper, even as a draft, and so cannot confirm it."""

    __tablename__ = "paper_typist"

    paper_id: Mapped[int] = mapped_column(ForeignKey("paper.id"), primary_key=True)
    person_id: Mapped[int] = mapped_column(ForeignKey("person.id"), primary_key=True)


class PaperClaim(Base):
    """Where a payment's draft is on its way to being paid. It is never published."""

    __tablename__ = "paper_claim"
    __table_args__ = (CheckConstraint("step IN ('drafted', 'handed_in', 'returned')", name="step"),)

    paper_id: Mapped[int] = mapped_column(ForeignKey("paper.id"), primary_key=True)
    drafted_on: Mapped[date]
    step: Mapped[str] = mapped_column(default="drafted")
    step_on: Mapped[date]
    """The real day of the latest step."""
    typed_on: Mapped[date]
    remark: Mapped[str] = mapped_column(default="")
    """Such as why the paying office returned it."""


class PaperAnswer(Base):
    """What staff say about one rule and one paper. It is published while that rule finds something."""

    __tablename__ = "paper_answer"

    paper_id: Mapped[int] = mapped_column(ForeignKey("paper.id"), primary_key=True)
    code: Mapped[str] = mapped_column(primary_key=True)
    """A key of `facts.outcomes.RULES`."""
    is_absent: Mapped[bool | None]
    """Whether the paper that could explain it does not exist; None if nobody has said."""
    explanation: Mapped[UserText] = mapped_column(default="")
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))


class PaperOutcome(Base):
    """A breach or a missing paper, as the public log last gave it."""

    __tablename__ = "paper_outcome"

    paper_id: Mapped[int] = mapped_column(ForeignKey("paper.id"), primary_key=True)
    code: Mapped[str] = mapped_column(primary_key=True)
    is_breach: Mapped[bool]
    amount: Mapped[Money]
    since: Mapped[date]


class PaperDoubt(Base):
    """A doubt, kept apart from what is public. It spares the auditors' search the matching of every project."""

    __tablename__ = "paper_doubt"

    paper_id: Mapped[int] = mapped_column(ForeignKey("paper.id"), primary_key=True)
    code: Mapped[str] = mapped_column(primary_key=True)
    amount: Mapped[Money]


# Invariant 9. Without a trigger on insertion, a row could be born confirmed, with no scan.
add_check_trigger("paper_start", "paper", when="INSERT", sqlite_if="NEW.confirmed_at IS NOT NULL")
add_check_trigger(
    "paper_compared",
    "paper",
    when="UPDATE",
    columns="confirmed_at",
    sqlite_if=(
        "NEW.confirmed_at IS NOT NULL AND ((NEW.kind NOT IN ('application', 'reply', 'handover', 'review', "
        "'assessment', 'note') "
        "AND NOT (SELECT on_paper FROM project WHERE id = NEW.project_id)) "
        "OR EXISTS (SELECT 1 FROM paper_typist t WHERE t.paper_id = NEW.id AND t.person_id = NEW.confirmed_by) "
        "OR (NEW.withdraws_id IS NULL AND NOT EXISTS (SELECT 1 FROM paper_scan s WHERE s.paper_id = NEW.id)))"
    ),
)
for table in ("procurement", "award", "contract", "variation", "acceptance", "payment_request", "settlement"):
    add_check_trigger(
        f"{table}_on_screen",
        table,
        when="INSERT",
        # The council still votes on a change, which then belongs to no contract on screen.
        sqlite_if="(SELECT on_paper FROM project WHERE id = NEW.project_id)"  # noqa: S608 # nosec B608 - ours
        + (" AND NEW.contract_id IS NOT NULL" if table == "variation" else ""),
    )
for when in ("UPDATE", "DELETE"):
    add_check_trigger(
        f"paper_no_{when.lower()}_once_confirmed",
        "paper",
        when=when,
        sqlite_if="OLD.confirmed_at IS NOT NULL",
    )
for table in ("paper_scan", "paper_signer", "paper_line"):
    for when, row in (("INSERT", "NEW"), ("UPDATE", "OLD"), ("DELETE", "OLD")):
        add_check_trigger(
            f"{table}_no_{when.lower()}_once_confirmed",
            table,
            when=when,
            sqlite_if=f"(SELECT confirmed_at FROM paper WHERE id = {row}.paper_id) IS NOT NULL",  # noqa: S608 # nosec B608 - ours
        )
