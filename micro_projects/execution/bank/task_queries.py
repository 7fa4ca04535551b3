"""Queries behind the banking tasks and the bank overview page."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, Integer, case, cast, exists, func, null, select, union_all
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import subjects_below
from micro_projects.db.expressions import in_or_below, inline_literal, starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.execution.bank.accounts.queries import (
    is_usable_or_pending,
    last_entered,
    select_engaged_contractors,
)
from micro_projects.execution.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    OrderedPayment,
    PayeeAccount,
    PayingAccount,
    PaymentOrder,
)
from micro_projects.execution.bank.queries import PAID_OUT, in_places, left_to_order, refunds_to_order
from micro_projects.execution.bank.statements.queries import unmatched
from micro_projects.execution.bank.statements.review_queries import is_pending
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.funds.freezes import queries as freeze_queries
from micro_projects.execution.funds.models import Posting
from micro_projects.execution.funds.pledges.models import Pledge
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.procurement.conflict_queries import found_tied
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.tasks import MOST
from micro_projects.web.formatting import ZONE


class AccountToVerify(NamedTuple):
    """A payee account awaiting call-back verification."""

    payee: str
    code: str
    """The contractor's credit code or, for a refund account, the project code."""
    pledge: int | None
    """The pledge number for a refund account; None for a contractor's account."""
    tail: str
    entered_at: datetime

    @property
    def page(self) -> tuple[str, dict[str, str | int]]:
        """The endpoint and URL arguments of the account's verification page."""
        if self.pledge is None:
            return "bank.check_account", {"credit_code": self.code}
        return "bank.check_refund_account", {"code": self.code, "number": self.pledge}


def to_check(by: Actor) -> Sequence[AccountToVerify]:
    """Return the payee accounts awaiting verification in the actor's finance areas, oldest first."""
    return [account for account, _ in checks(by)]


def checks(by: Actor) -> Sequence[tuple[AccountToVerify, bool]]:
    """Return (payee bank account awaiting call-back verification, whether someone else must verify it) pairs for
    the actor's finance areas, oldest first.

    The flag is set if the actor entered the account, has a conflict of interest or is an administrator.
    """
    rows = db.session.execute(*_select_accounts_to_verify(by))
    return [(AccountToVerify(*row), bool(is_own) or "admin" in by.roles) for *row, is_own in rows]


@built_once
def _select_accounts_to_verify(actor: Actor) -> Executable:
    """Build the query for contractor and refund accounts awaiting verification in the actor's finance areas."""
    contractor_ids = select(select_engaged_contractors(in_places(actor)).c.contractor_id)
    account, is_own = (PayeeAccount.tail, PayeeAccount.entered_at), PayeeAccount.person_id == actor.id
    contractor_accounts = (
        select(
            Contractor.name,
            Contractor.credit_code,
            cast(null(), Integer),
            *account,
            is_own | found_tied(actor.id),
        )
        .join(Contractor, Contractor.id == PayeeAccount.contractor_id)
        .where(
            PayeeAccount.state == inline_literal("entered"), PayeeAccount.contractor_id.in_(contractor_ids)
        )
    )
    refund_accounts = (
        select(Pledge.name, SubjectRow.code, Pledge.number, *account, is_own)
        .join(Pledge, Pledge.id == PayeeAccount.pledge_id)
        .join(SubjectRow, SubjectRow.id == Pledge.project_id)
        .where(PayeeAccount.state == inline_literal("entered"), in_places(actor))
    )
    return union_all(contractor_accounts, refund_accounts).order_by("entered_at").limit(MOST)


class UnreconciledCount(NamedTuple):
    """An area and its number of unreconciled bank lines."""

    place: str
    code: str
    size: int


def _is_in_finance_area(by: Actor) -> ColumnElement[bool]:
    """Return the SQL condition that a `PayingAccount`, open or closed, is in one of the actor's finance areas."""
    return in_or_below(PayingAccount.path, by.paths("finance"))


class UnorderedCount(NamedTuple):
    """An area's count of unordered payments, their earliest due date and whether it has a paying account."""

    place: str
    code: str
    size: int
    due_at: datetime | None
    is_payable: bool


def to_order(by: Actor) -> Sequence[UnorderedCount]:
    """Return, per paying area, how many released payments and refunds are not yet in a bank payment order.

    Without a paying account they are listed under the area that should register one: the finance office, or the
    community if its siblings have their own. The due date is the earliest release deadline. Frozen payments, and
    deadlines that fell during a freeze, are left out.
    """
    return [UnorderedCount(*row) for row in db.session.execute(*_select_unordered_counts(by))]


@built_once
def _select_unordered_counts(actor: Actor) -> Executable:
    """Build the query that counts, per paying area, the payments and refunds not yet in a bank payment order.

    Rows are (area name, area code, count, earliest due date, whether it has a paying account).
    """
    place_columns = (SubjectRow.path, SubjectRow.place_id)
    limit = select(func.max(ProjectTask.due_at)).where(
        ProjectTask.project_id == PaymentRequest.project_id,
        ProjectTask.what == "release_payment",
        ProjectTask.ref_id == PaymentRequest.id,
    )
    until = func.coalesce(limit.correlate(PaymentRequest).scalar_subquery(), PaymentRequest.due_at)
    due = case((~freeze_queries.was_in_force(until, SubjectRow.id, SubjectRow.cycle_id), until)).label(
        "due_at"
    )
    not_frozen = ~freeze_queries.in_force(SubjectRow.id, SubjectRow.cycle_id)
    in_area = PaymentRequest.project_id.in_(subjects_below("project", actor.paths("finance")))
    unordered = union_all(
        left_to_order(in_area).with_only_columns(*place_columns, due).where(not_frozen).order_by(None),
        refunds_to_order().with_only_columns(*place_columns, null()).where(not_frozen).order_by(None),
    ).subquery()
    office, other = aliased(Place), aliased(PayingAccount)
    has_separate_account = (
        exists().where(other.closed_at.is_(None), starts_with(other.path, office.path)).correlate(office)
    )
    name, code = func.coalesce(Place.name, office.name), func.coalesce(Place.code, office.code)
    return (
        select(
            name, code, func.count(), func.min(unordered.c.due_at), func.max(PayingAccount.id).is_not(None)
        )
        .select_from(unordered)
        .join(office, starts_with(unordered.c.path, office.path) & office.path.in_(actor.paths("finance")))
        .outerjoin(
            PayingAccount,
            starts_with(unordered.c.path, PayingAccount.path) & PayingAccount.closed_at.is_(None),
        )
        .outerjoin(
            Place,
            Place.id
            == func.coalesce(PayingAccount.place_id, case((has_separate_account, unordered.c.place_id))),
        )
        .where(PayingAccount.id.is_(None) | _is_in_finance_area(actor))
        .group_by(name, code)
    )


def to_decide(by: Actor) -> Sequence[UnreconciledCount]:
    """Return the number of unreconciled bank lines per area for which the actor does finance."""
    return [UnreconciledCount(*row) for row in db.session.execute(*_select_unreconciled_counts(by))]


@built_once
def _select_unreconciled_counts(actor: Actor) -> Executable:
    """Build the query that counts unmatched bank lines per area, excluding those awaiting review."""
    account_ids = (
        select(PayingAccount.id).where(_is_in_finance_area(actor)).correlate(None)
    )  # avoids scanning all accounts' lines
    return (
        select(Place.name, Place.code, func.count())
        .select_from(BankLine)
        .join(PayingAccount, PayingAccount.id == BankLine.account_id)
        .join(Place, Place.id == PayingAccount.place_id)
        .where(BankLine.account_id.in_(account_ids), unmatched(), ~is_pending())
        .group_by(Place.name, Place.code)
    )


class AccountWorkload(NamedTuple):
    """A paying account with its outstanding reconciliation work."""

    account: PayingAccount
    undecided: int
    """The number of unmatched, unexplained lines."""
    on_the_way: int
    """The number of payments sent to the bank but not yet on a statement."""
    until: date | None
    """The last day covered by its statements."""

    @property
    def is_whole(self) -> bool:
        """Whether bank statements were imported for this paying account and, if it is closed, they reach its
        closing day.
        """
        closed = self.account.closed_at
        return self.until is not None and (closed is None or self.until >= closed.astimezone(ZONE).date())


def accounts(place_id: int) -> Sequence[AccountWorkload]:
    """Return an area's paying bank accounts, newest first, each with its counts of unreconciled lines and payments
    in transit, and the last day its statements cover.
    """
    workloads = [AccountWorkload(*row) for row in db.session.execute(*_select_account_workloads(place_id))]
    last = last_entered(workload.account for workload in workloads)
    reached = sorted(
        (workload.until, last[workload.account.id].id) for workload in workloads if workload.until
    )
    until = {account: day for day, account in reached}
    return [workload._replace(until=until.get(last[workload.account.id].id)) for workload in workloads]


@built_once
def _select_account_workloads(place_id: int) -> Executable:
    """Build the query for an area's paying accounts with their unmatched lines, payments in transit and last
    statement day.
    """
    lines = select(func.count()).where(BankLine.account_id == PayingAccount.id, unmatched())
    is_matched = exists().where(
        BankMatch.posting_id == Posting.id,
        BankMatch.undone_at.is_(None),
        Posting.voucher_id == OrderedPayment.payment_id,
        Posting.act.in_(PAID_OUT),
    )
    ordered = (
        select(func.count())
        .select_from(OrderedPayment)
        .join(PaymentOrder, PaymentOrder.id == OrderedPayment.order_id)
        .where(
            PaymentOrder.account_id == PayingAccount.id,
            PaymentOrder.state == "sent",
            OrderedPayment.payment_id.is_not(None),
            OrderedPayment.dropped_at.is_(None),
            ~is_matched,
        )
    )
    until = select(func.max(BankStatement.until)).where(BankStatement.account_id == PayingAccount.id)
    subqueries = (query.correlate(PayingAccount).scalar_subquery() for query in (lines, ordered, until))
    return (
        select(PayingAccount, *subqueries)
        .where(PayingAccount.place_id == place_id)
        .order_by(PayingAccount.id.desc())
    )


def lacks_account(by: Actor) -> bool:
    """Return whether the actor's company has a contract but no usable or pending bank account."""
    live = exists().where(PayeeAccount.contractor_id == Contractor.id, is_usable_or_pending(Contractor.name))
    query = (
        select(Contractor.id)
        .join(Contract, Contract.contractor_id == Contractor.id)
        .where(Contractor.person_id == by.id, ~live)
    )
    return db.session.scalar(query.limit(1)) is not None


class RefundWithoutAccount(NamedTuple):
    """A refund that cannot be paid because the contributor has no account on record."""

    name: str
    project: str
    title: str
    pledge: int


def to_enter(by: Actor) -> Sequence[RefundWithoutAccount]:
    """Return the pending refunds in the actor's areas that have no payee account."""
    return [RefundWithoutAccount(*row) for row in db.session.execute(*_select_refunds_without_account(by))]


@built_once
def _select_refunds_without_account(actor: Actor) -> Executable:
    """Build the query for pending refunds in the actor's areas that have no payee account."""
    live = exists().where(PayeeAccount.pledge_id == Pledge.id, is_usable_or_pending(Pledge.name))
    return (
        refunds_to_order()
        .with_only_columns(Pledge.name, SubjectRow.code, Project.title, Pledge.number)
        .where(in_or_below(SubjectRow.path, actor.paths("officer", "worker")), ~live)
        .order_by(None)
        .distinct()
        .limit(MOST)
    )
