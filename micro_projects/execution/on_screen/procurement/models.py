"""Models for invitations to quote, sealed quotations, bidders' relationships and awards (X3)."""

from datetime import datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, UniqueConstraint, exists, text
from sqlalchemy.orm import Mapped, column_property, mapped_column, relationship

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.text_copies import declare_copy
from micro_projects.db.triggers import add_check_trigger, append_only, enforce_transitions, never_deleted
from micro_projects.db.user_text import CopiedText, UserText
from micro_projects.disclosure.redactions import redacted_columns
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.procurement.rules import WITHDRAWAL
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Procurement(Base):
    """An invitation to quote, with its deadline and the time its quotations were opened."""

    __tablename__ = "procurement"
    __table_args__ = (
        UniqueConstraint("project_id", "number"),
        CheckConstraint("method IN ('single','several')", name="method"),
        CheckConstraint("attempt IN (1, 2)", name="attempt"),
        CheckConstraint("opened_at IS NULL OR opened_at >= opens_at", name="opened"),
        CheckConstraint("(void_at IS NULL) = (void_why IS NULL)", name="void"),
        CheckConstraint("void_why IN ('unreadable','procedure','rescoped','withdrawn')", name="void_why"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    number: Mapped[int]
    attempt: Mapped[int]
    """1 or 2: the attempt for the same contract."""
    method: Mapped[str]
    need: Mapped[int]
    """The number of quotations required by the cycle rules."""
    text: Mapped[CopiedText] = mapped_column()
    """The requirements; for a single quotation, the reason for not asking for more."""
    public_key: Mapped[bytes] = mapped_column(unique=True)
    """The key that encrypts quotations; the private half is a file (see `keys`) until the opening."""
    invited_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    invited_at: Mapped[datetime] = mapped_column()
    opens_at: Mapped[datetime]
    opened_at: Mapped[datetime | None]
    opened_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    void_at: Mapped[datetime | None]
    void_why: Mapped[str | None]
    """Why the invitation is void; a key of `rules.VOID`."""
    source: Mapped[str] = mapped_column(default="", server_default="")
    """Where the bidders competed if not here: a key of `external_awards.rules.SOURCES`. Nothing was sealed then."""
    text_told: Mapped[str] = column_property(
        redacted_columns.redact_column(text, "project", project_id, "project.invite", "facts", at=invited_at)
    )

    @property
    def awaits_opening(self) -> bool:
        return self.opened_at is None and self.void_at is None


declare_copy(Procurement.text, key=Procurement.project_id)


class ProcurementFile(Base):
    """A document attached to an invitation, such as a drawing or bill of quantities."""

    __tablename__ = "procurement_file"
    __table_args__ = (CheckConstraint("what IN ('drawing','bill','other')", name="what"),)

    procurement_id: Mapped[int] = mapped_column(ForeignKey("procurement.id"), primary_key=True)
    file_id: Mapped[int] = mapped_column(ForeignKey("file.id"), primary_key=True)
    what: Mapped[str]
    """A key of `rules.PAPERS`."""


class Quotation(Base):
    """A quotation (报价): encrypted until the opening, then readable. Withdrawal erases its content."""

    __tablename__ = "quotation"
    __table_args__ = (
        UniqueConstraint("procurement_id", "contractor_id"),
        CheckConstraint("amount > 0 AND days > 0", name="amount"),
        CheckConstraint(
            "(amount IS NULL) = (text IS NULL) AND (amount IS NULL) = (salt IS NULL) "
            "AND (amount IS NOT NULL OR days IS NULL)",
            name="whole",
        ),
        CheckConstraint(
            "CASE WHEN sealed IS NULL THEN 0 ELSE 1 END + CASE WHEN amount IS NULL THEN 0 ELSE 1 END "
            "+ CASE WHEN withdrawn_at IS NULL THEN 0 ELSE 1 END = 1",
            name="one_form",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    procurement_id: Mapped[int] = mapped_column(ForeignKey("procurement.id"))
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"), index=True)
    receipt: Mapped[str]
    """The salted hash of the quotation, shown to the bidder (see `sealing`)."""
    sealed: Mapped[bytes | None]
    amount: Mapped[Money | None]
    days: Mapped[int | None]
    """The duration of the work in days; None while sealed, and for quotations older than this field."""
    text: Mapped[UserText | None] = mapped_column()
    salt: Mapped[str | None]
    at: Mapped[datetime]
    withdrawn_at: Mapped[datetime | None]
    text_told: Mapped[str | None] = column_property(
        redacted_columns.redact_column(
            text,
            "project",
            redacted_columns.select_by_id(Procurement.project_id, procurement_id),
            "project.opened",
            "said",
        )
    )


class BidderTie(Base):
    """A detected relationship between a bidder and another bidder, or a person who decides or supervises."""

    __tablename__ = "bidder_tie"
    __table_args__ = (
        CheckConstraint("(other_id IS NULL) <> (person_id IS NULL)", name="one_end"),
        CheckConstraint("(person_id IS NULL) = (role IS NULL)", name="role"),
        Index("ix_bidder_tie_procurement_id", "procurement_id"),
        Index("ix_bidder_tie_person_id", "person_id", "procurement_id"),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    procurement_id: Mapped[int] = mapped_column(ForeignKey("procurement.id"))
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"))
    other_id: Mapped[int | None] = mapped_column(ForeignKey("contractor.id"))
    person_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    role: Mapped[str | None]
    """A key of `tie_rules.OVERSEERS`."""
    why: Mapped[str]
    """A key of `tie_rules.WHYS`."""
    at: Mapped[datetime]


class Award(Base):
    """The officer's choice of bidder, with the reason (中选). In force until `cancelled_at` is set."""

    __tablename__ = "award"
    __table_args__ = (
        Index(
            "uq_award_in_force",
            "project_id",
            unique=True,
            sqlite_where=text("cancelled_at IS NULL"),
            postgresql_where=text("cancelled_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    quotation_id: Mapped[int] = mapped_column(ForeignKey("quotation.id"), index=True)
    contractor_id: Mapped[int] = mapped_column(ForeignKey("contractor.id"))
    amount: Mapped[Money]
    reason: Mapped[str] = mapped_column()
    by_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    at: Mapped[datetime] = mapped_column()
    cancelled_at: Mapped[datetime | None]
    cancelled_reason: Mapped[str | None]
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(reason, "project", project_id, "notice.E1", "facts", at=at)
    )
    contractor: Mapped[Contractor] = relationship(viewonly=True)


class Withdrawal(HasState, Base):
    """An officer's request to withdraw an award or, without `award_id`, an invitation (撤回)."""

    __tablename__ = "award_withdrawal"
    __table_args__ = (CheckConstraint("decided_by <> proposed_by", name="two_people"),)

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"), index=True)
    procurement_id: Mapped[int] = mapped_column(ForeignKey("procurement.id"))
    award_id: Mapped[int | None] = mapped_column(ForeignKey("award.id"))
    notice_id: Mapped[int | None] = mapped_column(ForeignKey("notice.id"))
    """The notice E1 of the award, once it is withdrawn."""
    reason: Mapped[str] = mapped_column()
    proposed_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    reason_told: Mapped[str] = column_property(
        redacted_columns.redact_column(reason, "project", project_id, "project.award_withdrawal", "said")
    )
    award: Mapped[Award | None] = relationship(viewonly=True)
    invitation: Mapped[Procurement] = relationship(viewonly=True)


# Loaded with the invitation, so that its page asks for withdrawals only if the project has any.
Procurement.has_withdrawals = column_property(
    exists().where(Withdrawal.project_id == Procurement.project_id).correlate_except(Withdrawal)
)
enforce_transitions("award_withdrawal", WITHDRAWAL)
for table in ("procurement", "quotation", "award", "award_withdrawal"):
    never_deleted(table)
append_only("bidder_tie")
append_only("procurement_file")
# An invitation's opening time and requirements cannot be changed.
add_check_trigger(
    "procurement_fixed",
    "procurement",
    when="UPDATE",
    sqlite_if=(
        "NEW.opens_at <> OLD.opens_at OR NEW.public_key <> OLD.public_key OR NEW.text <> OLD.text "
        "OR NEW.need <> OLD.need OR NEW.method <> OLD.method OR NEW.attempt <> OLD.attempt "
        "OR NEW.source <> OLD.source OR NEW.project_id <> OLD.project_id OR OLD.void_at IS NOT NULL "
        "OR (OLD.opened_at IS NOT NULL AND COALESCE(NEW.opened_at <> OLD.opened_at, 1=1))"
    ),
)
add_check_trigger(
    "procurement_file_first",
    "procurement_file",
    when="INSERT",
    sqlite_if="EXISTS (SELECT 1 FROM quotation q WHERE q.procurement_id = NEW.procurement_id)",
)
_INVITED = "EXISTS (SELECT 1 FROM procurement p WHERE p.id = NEW.procurement_id AND {when})"
_TOO_LATE = _INVITED.format(when="(p.opened_at IS NOT NULL OR {at} >= p.opens_at)")
# Only an award made elsewhere has unsealed quotations, and none can be added once it is recorded.
_BEING_RECORDED = _INVITED.format(when="p.source <> '' AND p.opened_at IS NULL")
add_check_trigger(
    "quotation_in_time",
    "quotation",
    when="INSERT",
    sqlite_if=f"(NEW.sealed IS NULL OR {_TOO_LATE.format(at='NEW.at')}) AND NOT {_BEING_RECORDED}",
)
# A quotation can be replaced or withdrawn only before the opening, is decrypted only then, and is fixed
# afterwards.
add_check_trigger(
    "quotation_sealed",
    "quotation",
    when="UPDATE",
    sqlite_if=(
        "NEW.contractor_id <> OLD.contractor_id OR NEW.procurement_id <> OLD.procurement_id "
        "OR OLD.amount IS NOT NULL OR (NEW.amount IS NOT NULL AND (OLD.sealed IS NULL "
        "OR NEW.receipt <> OLD.receipt OR NEW.at <> OLD.at OR "
        + _INVITED.format(when="p.opened_at IS NULL")
        + ")) OR (NEW.amount IS NULL AND "
        + _TOO_LATE.format(at="COALESCE(NEW.withdrawn_at, NEW.at)")
        + ")"
    ),
)
add_check_trigger(
    "award_fixed",
    "award",
    when="UPDATE",
    sqlite_if=(
        "OLD.cancelled_at IS NOT NULL OR NEW.amount <> OLD.amount OR NEW.quotation_id <> OLD.quotation_id "
        "OR NEW.contractor_id <> OLD.contractor_id"
    ),
)
# An award must match an opened quotation of that bidder for that project.
add_check_trigger(
    "award_quoted",
    "award",
    when="INSERT",
    sqlite_if=(
        "NOT EXISTS (SELECT 1 FROM quotation q JOIN procurement p ON p.id = q.procurement_id "
        "WHERE q.id = NEW.quotation_id AND q.contractor_id = NEW.contractor_id AND q.amount = NEW.amount "
        "AND p.project_id = NEW.project_id AND p.void_at IS NULL)"
    ),
)
# A quotation can be awarded only once.
add_check_trigger(
    "award_once",
    "award",
    when="INSERT",
    sqlite_if="EXISTS (SELECT 1 FROM award a WHERE a.quotation_id = NEW.quotation_id)",
)
# No one may award to a bidder with which they have a conflict of interest.
add_check_trigger(
    "award_tied",
    "award",
    when="INSERT",
    sqlite_if=(
        "EXISTS (SELECT 1 FROM bidder_tie t JOIN quotation q ON q.procurement_id = t.procurement_id "
        "WHERE q.id = NEW.quotation_id AND t.contractor_id = NEW.contractor_id AND t.person_id = NEW.by_id) "
        "OR EXISTS (SELECT 1 FROM contractor c WHERE c.id = NEW.contractor_id AND c.person_id = NEW.by_id)"
    ),
)
# A suspended contractor can neither quote nor be awarded.
_SUSPENDED = (
    "EXISTS (SELECT 1 FROM suspension s WHERE s.contractor_id = NEW.contractor_id AND s.state = 'imposed' "
    "AND s.begins_at <= NEW.at AND s.ends_at > NEW.at)"
)
add_check_trigger("quotation_suspended", "quotation", when="INSERT", sqlite_if=_SUSPENDED)
add_check_trigger(
    "quotation_suspended_again",
    "quotation",
    when="UPDATE",
    columns="sealed",
    sqlite_if="NEW.sealed IS NOT NULL AND " + _SUSPENDED,
)
add_check_trigger("award_suspended", "award", when="INSERT", sqlite_if=_SUSPENDED)
