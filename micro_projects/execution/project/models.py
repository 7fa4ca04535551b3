"""Models for projects and their tasks, and triggers that enforce project invariants."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, false, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.audit_trail.models import HasState, IsSubject
from micro_projects.db.text_copies import Attribute, Titled, declare_copy
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.db.user_text import UserText
from micro_projects.disclosure.log.models import build_not_released_sql
from micro_projects.execution.project.machine import MACHINE, PAPER_STEPS
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_


class Project(IsSubject, HasState, Titled, Base):
    """An approved proposal being delivered (项目). It has the same code as the proposal."""

    __tablename__ = "project"
    __table_args__ = (
        CheckConstraint("approved > 0 AND approved <= cap", name="approved"),
        Index("ix_project_state_id", "state", "id"),
    )
    KIND = "project"

    proposal_id: Mapped[int | None] = mapped_column(ForeignKey("proposal.id"), unique=True)
    """None, like the author, for a project imported from an office's ledger."""
    author_id: Mapped[int | None] = mapped_column(ForeignKey("person.id"))
    title: Mapped[UserText]
    kind: Mapped[str]
    """`service`, `goods` or `works`."""
    location: Mapped[UserText]
    approved: Mapped[Money]
    """The approved amount; it never changes."""
    asked: Mapped[Money | None] = mapped_column(default=None)
    """The amount before the council reduced it; None if it did not."""
    cap: Mapped[Money]
    """The most a project of its kind may cost, supplements included."""
    simplified: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it follows the simplified procedure."""
    born_at: Mapped[datetime]
    """When it was really approved: the start of that day, if it was entered later."""
    in_use_on: Mapped[date | None]
    retention_until: Mapped[date | None]
    """The first day on which the retention may be released (X11)."""
    by_kind: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether its cycle's rules adapt the paperwork to services and goods."""
    small_repair: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it was approved as works that its cycle's rules treat as a small repair."""
    purchase: Mapped[str] = mapped_column(default="", server_default="")
    """`shop`, `self_run` or `repair` if staff paid and are reimbursed against receipts; otherwise empty."""
    planned_on: Mapped[date | None] = mapped_column(default=None)
    """The announced day of a self-run activity or a shop's delivery."""
    urgent_start: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether it is an urgent project whose notices E8 and E1 hold its payments instead of its start."""
    stopped_at: Mapped[datetime | None] = mapped_column(default=None)
    """When an upheld objection or the council's refusal stopped further work on such a project."""
    on_paper: Mapped[bool] = mapped_column(default=False, server_default=false())
    """Whether its state follows its register of papers. There is no way back."""

    @property
    def procedure_amount(self) -> Money:
        """The amount that thresholds apply to. A reduction must not be a way around them."""
        return self.asked or self.approved

    @property
    def is_off_screen(self) -> bool:
        """Whether only papers can take it further: it is on paper, or an earlier release recorded it as a purchase."""
        return self.on_paper or bool(self.purchase)

    @property
    def is_unfinished(self) -> bool:
        """Whether its final account on paper says that it stopped unfinished. Nobody then evaluates it."""
        return self.on_paper and self.state == "settled" and self.in_use_on is None

    @property
    def payee_label(self) -> str:
        """What to call the party that is paid: a reimbursed worker is no contractor."""
        return N_("报销人") if self.purchase else N_("承接单位")

    @property
    def paperwork(self) -> str:
        """The kind whose records and checklists apply. Older rules treat every project as works."""
        return self.kind if self.by_kind else "works"

    @property
    def checklist_kind(self) -> str:
        """The kind whose acceptance checklist applies; a repair paid against receipts has its own."""
        return "repair" if self.purchase == "repair" else self.kind

    @property
    def is_imported(self) -> bool:
        """Whether the project began elsewhere, so that its earlier steps were not disclosed here."""
        return self.proposal_id is None

    @classmethod
    def get_family_keys(cls) -> tuple[Attribute, Attribute]:
        return cls.id, cls.proposal_id


declare_copy(Project.title, Project.location, key=Project.id)


IS_RUNNING = Project.state.not_in(MACHINE.finals) & ~(
    Project.on_paper & (Project.state == "settled") & Project.in_use_on.is_(None)
)
"""The SQL condition that a project has steps left. One that `is_unfinished` ends with its final account."""


class ProjectTask(Base):
    """A project task with its responsible party and deadline. It is public and is escalated when overdue."""

    __tablename__ = "project_wait"
    __table_args__ = (
        Index("ix_project_wait_project_id_met_at_due_at", "project_id", "met_at", "due_at"),
        Index("ix_project_wait_met_at_due_at", "met_at", "due_at"),
        Index(
            "uq_project_wait_open",
            "project_id",
            "what",
            "ref_id",
            unique=True,
            sqlite_where=text("met_at IS NULL"),
            postgresql_where=text("met_at IS NULL"),
        ),
    )

    id: Mapped[int] = mapped_column(primary_key=True)
    project_id: Mapped[int] = mapped_column(ForeignKey("project.id"))
    what: Mapped[str]
    """A key of `rules.WAITS`."""
    ref_id: Mapped[int]
    """The id of the milestone, payment or other record concerned; 0 for the project itself."""
    title: Mapped[str]
    holder: Mapped[str]
    """A key of `rules.HOLDERS`."""
    since: Mapped[datetime]
    due_at: Mapped[datetime | None]
    met_at: Mapped[datetime | None]
    overdue_at: Mapped[datetime | None]
    """When it was published as overdue."""
    missed_at: Mapped[datetime | None] = mapped_column(default=None)
    """The first deadline that passed before `due_at` was extended."""
    held_at: Mapped[datetime | None] = mapped_column(default=None)
    """Since when it has had no deadline, because nobody could do it."""
    done_at: Mapped[datetime | None] = mapped_column(default=None)
    """The end of the day on which the work was really done, if that was before `met_at`."""


def _add_screen_trigger(name: str, sqlite_if: str, columns: str = "state") -> None:
    """Register a condition of the steps taken on screen. A paper that breaks it is marked instead."""
    add_check_trigger(
        name, "project", when="UPDATE", columns=columns, sqlite_if=f"NOT NEW.on_paper AND ({sqlite_if})"
    )


enforce_transitions("project", MACHINE)
# Invariant 1: only a project on paper skips stages, and it never leaves that route.
_ON_SCREEN = sorted(
    {f"'{row.source}>{row.target}'" for row in MACHINE.steps if row not in PAPER_STEPS}
    | {"'funded>contracted'"}
)
"""The last is a former purchase, which `project_purchase` guards."""
_add_screen_trigger(
    "project_on_screen",
    "OLD.on_paper OR (NEW.state <> OLD.state "
    f"AND (OLD.state || '>' || NEW.state) NOT IN ({', '.join(_ON_SCREEN)}))",
    "state, on_paper",
)
for table in ("project", "project_wait"):
    never_deleted(table)
add_check_trigger(
    "project_resolved",
    "project",
    when="UPDATE",
    sqlite_if="NEW.approved <> OLD.approved OR NEW.cap <> OLD.cap "
    "OR COALESCE(NEW.asked, 0) <> COALESCE(OLD.asked, 0) "
    "OR COALESCE(NEW.proposal_id, 0) <> COALESCE(OLD.proposal_id, 0)",
)

# Invariant 2: a contract needs the latest E1 notice to have taken effect, and settlement the latest E3.
for kind, transition in (
    ("E1", "NOT OLD.urgent_start AND OLD.state = 'procuring' AND NEW.state = 'contracted'"),
    ("E3", "OLD.state = 'accepted' AND NEW.state = 'settling'"),
):
    _add_screen_trigger(f"project_{kind.lower()}", f"{transition} AND " + build_not_released_sql(kind))
# An urgent project's payments wait instead. An upheld objection never releases its notice, but stops the project.
add_check_trigger(
    "posting_urgent_held",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'pay' AND EXISTS (SELECT 1 FROM project j "
        "JOIN notice_subject s ON s.subject_id IN (j.id, j.proposal_id) JOIN notice n ON n.id = s.notice_id "
        "WHERE j.id = NEW.subject_id AND j.urgent_start AND j.stopped_at IS NULL AND n.kind IN ('E1', 'E8') "
        "AND NOT EXISTS (SELECT 1 FROM notice_subject r JOIN notice m ON m.id = r.notice_id "
        "WHERE r.subject_id = s.subject_id AND m.kind = n.kind AND r.released_at IS NOT NULL))"
    ),
)
# No project becomes urgent later, and a stopped one neither resumes nor signs a contract.
add_check_trigger(
    "project_urgent",
    "project",
    when="UPDATE",
    sqlite_if=(
        "NEW.urgent_start <> OLD.urgent_start OR (OLD.stopped_at IS NOT NULL AND (NEW.stopped_at IS NULL "
        "OR (NOT NEW.on_paper AND OLD.state = 'procuring' AND NEW.state = 'contracted')))"
    ),
)
# Only a small purchase gets a contract without an award notice, and a project cannot become one later.
add_check_trigger(
    "project_purchase",
    "project",
    when="UPDATE",
    sqlite_if=(
        "(NOT NEW.on_paper AND OLD.state = 'funded' AND NEW.state = 'contracted' AND NEW.purchase = '') "
        "OR (NEW.purchase <> OLD.purchase "
        "AND (OLD.state <> 'funded' OR NOT OLD.by_kind OR (OLD.kind = 'works' AND NOT OLD.small_repair)))"
    ),
)
# X4: the current contract's milestone weights must total 100.
_add_screen_trigger(
    "project_weights",
    sqlite_if=(
        "NEW.state = 'contracted' AND OLD.state <> NEW.state AND (SELECT COALESCE(SUM(m.weight), 0) "
        "FROM milestone m JOIN contract c ON c.id = m.contract_id "
        "WHERE c.project_id = NEW.id AND c.ended_at IS NULL) <> 100"
    ),
)
# X5, X8: acceptance requires every milestone of the current contract to be verified. A small purchase, or a small
# project's only delivery, is verified during acceptance.
_add_screen_trigger(
    "project_all_verified",
    sqlite_if=(
        "((NEW.purchase = '' AND NEW.state = 'acceptance' AND OLD.state = 'executing') "
        "OR NEW.state = 'accepted') AND EXISTS (SELECT 1 "
        "FROM milestone m JOIN contract c ON c.id = m.contract_id "
        "WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified' "
        "AND NOT (NEW.state = 'acceptance' AND NEW.simplified AND m.weight = 100 AND m.state = 'delivered'))"
    ),
)
# X8: the `accepted` state requires the officer's confirmation and a maintainer.
_add_screen_trigger(
    "project_handed_over",
    sqlite_if=(
        "NEW.state = 'accepted' AND OLD.state <> NEW.state AND NOT EXISTS (SELECT 1 FROM acceptance a "
        "WHERE a.project_id = NEW.id AND a.confirmed_at IS NOT NULL AND a.maintainer IS NOT NULL "
        "AND a.number = (SELECT MAX(b.number) FROM acceptance b WHERE b.project_id = NEW.id))"
    ),
)
# Invariant 8: contracted + supplements <= approved + supplements <= cap.
_ALLOWED = (
    "NEW.act = '{act}' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND {rest} {is_} "
    "(SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act))"
)
for act, rest, is_ in (
    ("commit", "j.approved - NEW.amount", "="),  # Committed once, and exactly the approved amount.
    ("supplement", "j.cap - j.approved - NEW.amount", ">="),
):
    add_check_trigger(
        f"posting_{act}", "posting", when="INSERT", sqlite_if=_ALLOWED.format(act=act, rest=rest, is_=is_)
    )
# The urgent reserve may be committed only to urgent proposals.
add_check_trigger(
    "posting_urgent",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'commit' AND (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'urgent_reserve' "
        "AND NOT EXISTS (SELECT 1 FROM project j JOIN proposal p ON p.id = j.proposal_id "
        "WHERE j.id = NEW.subject_id AND p.state IN ('urgent', 'ratified', 'not_ratified'))"
    ),
)
# Invariant 9: a payment posting needs a released request for exactly that amount.
add_check_trigger(
    "posting_ordered",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act IN ('pay', 'release_retention') AND NOT EXISTS (SELECT 1 FROM payment_request r "
        "WHERE r.id = NEW.voucher_id AND r.project_id = NEW.subject_id AND r.state = 'released' AND NEW.amount = "
        "CASE WHEN (SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'retention' "
        "THEN r.withheld ELSE r.amount - r.withheld END)"
    ),
)
# X7: a reversal posting must return a reversed payment in full to the account it came from.
add_check_trigger(
    "posting_reversed",
    "posting",
    when="INSERT",
    sqlite_if=(
        "NEW.act = 'reverse' AND NOT EXISTS (SELECT 1 FROM payment_request r "
        "WHERE r.id = NEW.voucher_id AND r.project_id = NEW.subject_id AND r.state = 'reversed' AND NEW.amount = "
        "CASE WHEN (SELECT kind FROM ledger_account WHERE id = NEW.credit_id) = 'retention' "
        "THEN r.withheld ELSE r.amount - r.withheld END AND (r.kind IN ('retention','mending')) = "
        "((SELECT kind FROM ledger_account WHERE id = NEW.debit_id) = 'retention'))"
    ),
)
# Only a confirmed import may start at a later stage or have opening balances.
_NOT_IMPORTED = "NOT EXISTS (SELECT 1 FROM imported_project i WHERE i.project_id = NEW.{column})"
add_check_trigger(
    "project_imported",
    "project",
    when="UPDATE",
    columns="state",
    sqlite_if="OLD.state = 'approved' AND NEW.state IN ('contracted', 'executing') AND "
    + _NOT_IMPORTED.format(column="id"),
)
add_check_trigger(
    "posting_opening",
    "posting",
    when="INSERT",
    sqlite_if="NEW.act = 'opening' AND " + _NOT_IMPORTED.format(column="subject_id"),
)
