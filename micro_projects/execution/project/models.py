"""The project, and what it is waiting for."""

from datetime import date, datetime

from sqlalchemy import CheckConstraint, ForeignKey, Index, text
from sqlalchemy.orm import Mapped, mapped_column

from micro_projects.community.journal.models import HasState, IsSubject
from micro_projects.db.triggers import add_check_trigger, enforce_transitions, never_deleted
from micro_projects.disclosure.log.models import not_let_go
from micro_projects.execution.project.machine import MACHINE
from micro_projects.extensions import Base
from micro_projects.kernel.money import Money


class Project(IsSubject, HasState, Base):
    """An approved proposal being carried out (项目). Its code is the proposal's."""

    __tablename__ = "project"
    __table_args__ = (
        CheckConstraint("approved > 0 AND approved <= cap", name="approved"),
        Index("ix_project_state_id", "state", "id"),
    )
    KIND = "project"

    proposal_id: Mapped[int] = mapped_column(ForeignKey("proposal.id"), unique=True)
    author_id: Mapped[int] = mapped_column(ForeignKey("person.id"))
    title: Mapped[str]
    kind: Mapped[str]
    """``service``, ``goods``, ``works``."""
    location: Mapped[str]
    approved: Mapped[Money]
    """What was resolved and approved; never changed."""
    cap: Mapped[Money]
    """The most a project of its kind may cost, supplements included."""
    born_at: Mapped[datetime]
    in_use_on: Mapped[date | None]
    retention_until: Mapped[date | None]
    """The first day on which the retention may be released (X11)."""


class Wait(Base):
    """What a project waits for, on whom, until when: shown to everybody, escalated when overdue."""

    __tablename__ = "project_wait"
    __table_args__ = (
        Index("ix_project_wait_project_id_met_at", "project_id", "met_at"),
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
    """The milestone, payment or other part waited for; 0 for the project itself."""
    title: Mapped[str]
    holder: Mapped[str]
    """A key of `rules.HOLDERS`."""
    since: Mapped[datetime]
    due_at: Mapped[datetime | None]
    met_at: Mapped[datetime | None]
    overdue_at: Mapped[datetime | None]
    """When it was disclosed as overdue."""


enforce_transitions("project", MACHINE)
for table in ("project", "project_wait"):
    never_deleted(table)
add_check_trigger(
    "project_resolved",
    "project",
    when="UPDATE",
    sqlite_if="NEW.approved <> OLD.approved OR NEW.cap <> OLD.cap OR NEW.proposal_id <> OLD.proposal_id",
)

# Invariant 2: no contract before the newest E1, no settlement before the newest E3 let go.
for source, target, kind in (("procuring", "contracted", "E1"), ("accepted", "settling", "E3")):
    add_check_trigger(
        f"project_{kind.lower()}",
        "project",
        when="UPDATE",
        columns="state",
        sqlite_if=f"OLD.state = '{source}' AND NEW.state = '{target}' AND " + not_let_go(kind),
    )
# X4: the weights of the contract in force are one whole.
add_check_trigger(
    "project_weights",
    "project",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'contracted' AND OLD.state <> NEW.state AND (SELECT COALESCE(SUM(m.weight), 0) "
        "FROM milestone m JOIN contract c ON c.id = m.contract_id "
        "WHERE c.project_id = NEW.id AND c.ended_at IS NULL) <> 100"
    ),
)
# X5, X8: no acceptance while a milestone of the contract in force is not verified.
add_check_trigger(
    "project_all_verified",
    "project",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'acceptance' AND OLD.state = 'executing' AND EXISTS (SELECT 1 "
        "FROM milestone m JOIN contract c ON c.id = m.contract_id "
        "WHERE c.project_id = NEW.id AND c.ended_at IS NULL AND m.state <> 'verified')"
    ),
)
# X8: accepted is what the officer confirmed and a maintainer took over.
add_check_trigger(
    "project_handed_over",
    "project",
    when="UPDATE",
    columns="state",
    sqlite_if=(
        "NEW.state = 'accepted' AND OLD.state <> NEW.state AND NOT EXISTS (SELECT 1 FROM acceptance a "
        "WHERE a.project_id = NEW.id AND a.confirmed_at IS NOT NULL AND a.maintainer IS NOT NULL "
        "AND a.number = (SELECT MAX(b.number) FROM acceptance b WHERE b.project_id = NEW.id))"
    ),
)
# Invariant 8: contracted + supplements <= resolved + supplements <= cap, whoever writes the posting.
_ALLOWED = (
    "NEW.act = '{act}' AND NOT EXISTS (SELECT 1 FROM project j WHERE j.id = NEW.subject_id AND {rest} {is_} "
    "(SELECT COALESCE(SUM(p.amount), 0) FROM posting p WHERE p.subject_id = NEW.subject_id AND p.act = NEW.act))"
)
for act, rest, is_ in (
    ("commit", "j.approved - NEW.amount", "="),  # once, and exactly what was resolved
    ("supplement", "j.cap - j.approved - NEW.amount", ">="),
):
    add_check_trigger(
        f"posting_{act}", "posting", when="INSERT", sqlite_if=_ALLOWED.format(act=act, rest=rest, is_=is_)
    )
# The urgent reserve pays for what was ordered as urgent, and for nothing that could wait for a vote.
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
# Invariant 9: no money to a contractor without a request that three people carried, for exactly that amount.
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
# X7: what is taken back is a payment that was reversed, whole, to where it came from.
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
