"""The model and triggers for top-ups. Only a confirmed top-up is posted."""

from datetime import date, datetime

from sqlalchemy import (
    CheckConstraint,
    ForeignKey,
    Index,
    UniqueConstraint,
    case,
    false,
    func,
    literal,
    select,
    text,
    true,
)
from sqlalchemy.orm import Mapped, column_property, declared_attr, mapped_column

from micro_projects.community.audit_trail.models import HasState
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.disclosure.redactions.redacted_columns import redact_column
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.rules import TOP_UP_ACTS
from micro_projects.execution.money.funds.top_ups.rules import MACHINE
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class TopUp(HasState, Base):
    """An additional grant (追加拨款) or a gift (捐赠) to an open cycle, or a budget cut (资金调减)."""

    __tablename__ = "top_up"
    __table_args__ = (
        UniqueConstraint("cycle_id", "number"),
        Index(
            "uq_top_up_document",
            "cycle_id",
            "document",
            unique=True,
            sqlite_where=text("state <> 'declined'"),
            postgresql_where=text("state <> 'declined'"),
        ),
        CheckConstraint("amount > 0", name="amount"),
        CheckConstraint("document <> '' AND reason <> ''", name="grounds"),
        CheckConstraint(
            "state <> 'posted' OR (decided_by IS NOT NULL AND decided_by <> recorded_by "
            "AND decided_office IS NOT NULL AND decided_office <> office)",
            name="two_people",
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    cycle_id: Mapped[int] = mapped_column(ForeignKey("cycle.id"))
    number: Mapped[int]
    """Sequential within the cycle, from 1."""
    amount: Mapped[Money]
    document: Mapped[str]
    """The reference number of the granting document, or of a gift's receipt."""
    reason: Mapped[str] = mapped_column()
    office: Mapped[str]
    """A key of `two_person_rule.OFFICES`."""
    recorded_by: Mapped[int] = mapped_column(ForeignKey("person.id"))
    recorded_at: Mapped[datetime]
    decided_office: Mapped[str | None]
    decided_by: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    is_cut: Mapped[bool] = mapped_column(default=False, server_default=false())
    happened_on: Mapped[date | None] = mapped_column(default=None)
    """The real day as it was typed. Once posted, the posting has it, and any correction of it."""
    donor: Mapped[str] = mapped_column(default="", server_default="")
    """The public name of whoever made a gift; empty for anything else."""

    @property
    def act(self) -> str:
        """The kind of its ledger transaction."""
        return "cut" if self.is_cut else "gift" if self.donor else "top_up"

    @declared_attr
    def donor_told(cls) -> Mapped[str]:
        """The donor, or a placeholder if the name is redacted."""
        name = redact_column(cls.donor, "cycle", cls.cycle_id, "money.gift", "person", at=cls.state_since)
        return column_property(name, deferred=True)

    @declared_attr
    def happened_at(cls) -> Mapped[datetime | None]:
        """The real day of its posting."""
        posted = select(func.max(Posting.happened_at)).where(
            Posting.act.in_(TOP_UP_ACTS), Posting.voucher_id == cls.id
        )
        return column_property(posted.correlate_except(Posting).scalar_subquery())

    @declared_attr
    def reason_told(cls) -> Mapped[str]:
        """The reason, or a placeholder if it is redacted. A cut or gift publishes it as a part of its own."""
        reason = case(
            (
                true() == cls.is_cut,
                redact_column(cls.reason, "cycle", cls.cycle_id, "money.cut", "said", at=cls.state_since),
            ),
            (
                literal("") != cls.donor,
                redact_column(cls.reason, "cycle", cls.cycle_id, "money.gift", "said", at=cls.state_since),
            ),
            else_=redact_column(
                cls.reason, "cycle", cls.cycle_id, "money.top_up", "facts", at=cls.state_since
            ),
        )
        return column_property(reason, deferred=True)


enforce_transitions("top_up", MACHINE)
never_deleted("top_up")
add_check_trigger(
    "top_up_fixed",
    "top_up",
    when="UPDATE",
    sqlite_if=(
        "OLD.state <> 'recorded' OR NEW.cycle_id <> OLD.cycle_id OR NEW.amount <> OLD.amount "
        "OR NEW.document <> OLD.document OR NEW.reason <> OLD.reason OR NEW.office <> OLD.office "
        "OR NEW.recorded_by <> OLD.recorded_by OR NEW.is_cut <> OLD.is_cut OR NEW.happened_on <> OLD.happened_on "
        "OR NEW.donor <> OLD.donor"
    ),
)
# The posting needs a confirmed top-up, gift or cut of exactly that amount. A cut may first empty the reserves.
add_check_trigger(
    "posting_top_up",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act IN ('top_up', 'gift', 'cut') AND NOT EXISTS (SELECT 1 FROM top_up t WHERE t.id = NEW.voucher_id "
        "AND t.cycle_id = NEW.cycle_id AND t.state = 'posted' AND t.is_cut = (NEW.act = 'cut') "
        "AND (t.donor <> '') = (NEW.act = 'gift') "
        "AND (t.amount = NEW.amount OR (t.is_cut AND t.amount > NEW.amount "
        "AND (SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'pool')))"
    ),
)
