"""Queries behind the bank overview page."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import Executable, Integer, cast, exists, func, null, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.conflict_queries import found_tied
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.accounts.queries import (
    last_entered,
    select_engaged_contractors,
)
from micro_projects.execution.money.bank.models import (
    BankLine,
    BankMatch,
    BankStatement,
    OrderedPayment,
    PayeeAccount,
    PayingAccount,
    PaymentOrder,
)
from micro_projects.execution.money.bank.queries import PAID_OUT, in_places
from micro_projects.execution.money.bank.statements.queries import unmatched
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.money.funds.pledges.models import Pledge
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.tasks import MOST
from micro_projects.web.formatting import ZONE


class AccountToVerify(NamedTuple):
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
    contractor_ids = select(select_engaged_contractors(in_places(actor)).c.contractor_id)
    account = (PayeeAccount.tail, PayeeAccount.entered_at)
    is_own = PayeeAccount.person_id == actor.id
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


class AccountWorkload(NamedTuple):
    account: PayingAccount
    undecided: int
    """The number of unmatched, unexplained lines."""
    on_the_way: int
    """The number of payments sent to the bank but not yet on a statement."""
    until: date | None
    """The last day covered by its statements."""

    @property
    def is_whole(self) -> bool:
        """Whether statements were imported and, if the account is closed, they reach its closing day."""
        closed = self.account.closed_at
        return self.until is not None and (closed is None or self.until >= closed.astimezone(ZONE).date())


def accounts(place_id: int) -> Sequence[AccountWorkload]:
    """Return an area's paying accounts, newest first, with their open work and last statement day."""
    workloads = [AccountWorkload(*row) for row in db.session.execute(*_select_account_workloads(place_id))]
    last = last_entered(workload.account for workload in workloads)
    reached = sorted(
        (workload.until, last[workload.account.id].id) for workload in workloads if workload.until
    )
    until = {account: day for day, account in reached}
    return [workload._replace(until=until.get(last[workload.account.id].id)) for workload in workloads]


@built_once
def _select_account_workloads(place_id: int) -> Executable:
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
