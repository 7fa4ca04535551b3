"""What waits for finance, and for firms: one statement each."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, Integer, case, cast, exists, func, null, select, union_all
from sqlalchemy.orm import aliased

from micro_projects.community.journal.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.community.places.queries import subjects_below
from micro_projects.db.expressions import in_or_below, inline_literal, starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.execution.bank.accounts.queries import counts, last_entered, working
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
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.funds.freezes import queries as freezes
from micro_projects.execution.funds.models import Posting
from micro_projects.execution.funds.pledges.models import Pledge
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.procurement.tie_queries import found_tied
from micro_projects.execution.project.models import Project, Wait
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import MOST
from micro_projects.web.formatting import ZONE


class ToCheck(NamedTuple):
    """An account that waits for finance's call."""

    payee: str
    code: str
    """A firm's credit code; a project's code."""
    pledge: int | None
    """The number of the contribution it is for; None: it is a firm's."""
    tail: str
    entered_at: datetime

    @property
    def page(self) -> tuple[str, dict[str, str | int]]:
        """Where finance checks it: an endpoint and its values."""
        if self.pledge is None:
            return "bank.check_account", {"credit_code": self.code}
        return "bank.check_refund_account", {"code": self.code, "number": self.pledge}


def to_check(by: Actor) -> Sequence[ToCheck]:
    """Accounts of firms and contributors in somebody's places, longest waiting first: one statement."""
    return [one for one, _ in checks(by)]


def checks(by: Actor) -> Sequence[tuple[ToCheck, bool]]:
    """The same, each with whether another one calls back: they entered it, are tied to it, or an administrator."""
    rows = db.session.execute(*_to_check(by))
    return [(ToCheck(*row), bool(own) or "admin" in by.roles) for *row, own in rows]


@built_once
def _to_check(actor: Actor) -> Executable:
    works = select(working(in_places(actor)).c.contractor_id)
    account, own = (PayeeAccount.tail, PayeeAccount.entered_at), PayeeAccount.person_id == actor.id
    firms = (
        select(
            Contractor.name,
            Contractor.credit_code,
            cast(null(), Integer),
            *account,
            own | found_tied(actor.id),
        )
        .join(Contractor, Contractor.id == PayeeAccount.contractor_id)
        .where(PayeeAccount.state == inline_literal("entered"), PayeeAccount.contractor_id.in_(works))
    )
    others = (
        select(Pledge.name, SubjectRow.code, Pledge.number, *account, own)
        .join(Pledge, Pledge.id == PayeeAccount.pledge_id)
        .join(SubjectRow, SubjectRow.id == Pledge.project_id)
        .where(PayeeAccount.state == inline_literal("entered"), in_places(actor))
    )
    return union_all(firms, others).order_by("entered_at").limit(MOST)


class Waiting(NamedTuple):
    """How much waits at one place's account."""

    place: str
    code: str
    size: int


def _kept(by: Actor) -> ColumnElement[bool]:
    """Accounts of places whose finance somebody keeps, also those that nothing is paid from any more."""
    return in_or_below(PayingAccount.path, by.paths("finance"))


class ToPay(NamedTuple):
    """Payments that wait at one place, and whether there is an account to pay them from."""

    place: str
    code: str
    size: int
    due_at: datetime | None
    is_payable: bool


def to_order(by: Actor) -> Sequence[ToPay]:
    """What waits for an order, by the account that pays it; without one by the place that can open it.

    That is the office, or the community where others of the office have accounts of their own.
    A payment is due when its release was, which a hold puts off; frozen money waits for nobody,
    and a limit that ran out meanwhile is none.
    """
    return [ToPay(*row) for row in db.session.execute(*_to_order(by))]


@built_once
def _to_order(actor: Actor) -> Executable:
    where = (SubjectRow.path, SubjectRow.place_id)
    limit = select(func.max(Wait.due_at)).where(
        Wait.project_id == PaymentRequest.project_id,
        Wait.what == "release_payment",
        Wait.ref_id == PaymentRequest.id,
    )
    until = func.coalesce(limit.correlate(PaymentRequest).scalar_subquery(), PaymentRequest.due_at)
    due = case((~freezes.was_in_force(until, SubjectRow.id, SubjectRow.cycle_id), until)).label("due_at")
    free = ~freezes.in_force(SubjectRow.id, SubjectRow.cycle_id)
    theirs = PaymentRequest.project_id.in_(subjects_below("project", actor.paths("finance")))
    left = union_all(
        left_to_order(theirs).with_only_columns(*where, due).where(free).order_by(None),
        refunds_to_order().with_only_columns(*where, null()).where(free).order_by(None),
    ).subquery()
    office, other = aliased(Place), aliased(PayingAccount)
    apart = exists().where(other.closed_at.is_(None), starts_with(other.path, office.path)).correlate(office)
    name, code = func.coalesce(Place.name, office.name), func.coalesce(Place.code, office.code)
    return (
        select(name, code, func.count(), func.min(left.c.due_at), func.max(PayingAccount.id).is_not(None))
        .select_from(left)
        .join(office, starts_with(left.c.path, office.path) & office.path.in_(actor.paths("finance")))
        .outerjoin(
            PayingAccount, starts_with(left.c.path, PayingAccount.path) & PayingAccount.closed_at.is_(None)
        )
        .outerjoin(Place, Place.id == func.coalesce(PayingAccount.place_id, case((apart, left.c.place_id))))
        .where(PayingAccount.id.is_(None) | _kept(actor))
        .group_by(name, code)
    )


def to_decide(by: Actor) -> Sequence[Waiting]:
    """Lines of the bank that wait for a decision, by account."""
    return [Waiting(*row) for row in db.session.execute(*_to_decide(by))]


@built_once
def _to_decide(actor: Actor) -> Executable:
    kept = select(PayingAccount.id).where(_kept(actor)).correlate(None)  # else the lines of all are read
    return (
        select(Place.name, Place.code, func.count())
        .select_from(BankLine)
        .join(PayingAccount, PayingAccount.id == BankLine.account_id)
        .join(Place, Place.id == PayingAccount.place_id)
        .where(BankLine.account_id.in_(kept), unmatched(), ~is_pending())
        .group_by(Place.name, Place.code)
    )


class Work(NamedTuple):
    """One account of a place, and what is open about it."""

    account: PayingAccount
    undecided: int
    """Lines that nobody has said what they are."""
    on_the_way: int
    """Payments that the bank has and its lines do not show."""
    until: date | None
    """The last day of its statements."""

    @property
    def is_whole(self) -> bool:
        """Whether the statements of an account that was replaced reach the day on which it was closed."""
        closed = self.account.closed_at
        return self.until is not None and (closed is None or self.until >= closed.astimezone(ZONE).date())


def accounts(place_id: int) -> Sequence[Work]:
    """Every account a place paid from, the one in use first; each with its own open work: one statement."""
    every = [Work(*row) for row in db.session.execute(*_accounts(place_id))]
    last = last_entered(one.account for one in every)
    reached = sorted((one.until, last[one.account.id].id) for one in every if one.until)
    until = {account: day for day, account in reached}
    return [one._replace(until=until.get(last[one.account.id].id)) for one in every]


@built_once
def _accounts(place_id: int) -> Executable:
    lines = select(func.count()).where(BankLine.account_id == PayingAccount.id, unmatched())
    shown = exists().where(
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
            ~shown,
        )
    )
    until = select(func.max(BankStatement.until)).where(BankStatement.account_id == PayingAccount.id)
    said = (one.correlate(PayingAccount).scalar_subquery() for one in (lines, ordered, until))
    return (
        select(PayingAccount, *said)
        .where(PayingAccount.place_id == place_id)
        .order_by(PayingAccount.id.desc())
    )


def lacks_account(by: Actor) -> bool:
    """Whether somebody's firm has a contract, but nowhere to be paid."""
    live = exists().where(PayeeAccount.contractor_id == Contractor.id, counts(Contractor.name))
    query = (
        select(Contractor.id)
        .join(Contract, Contract.contractor_id == Contractor.id)
        .where(Contractor.person_id == by.id, ~live)
    )
    return db.session.scalar(query.limit(1)) is not None


class ToEnter(NamedTuple):
    """Money goes back to a contributor, and nobody knows where to."""

    name: str
    project: str
    title: str
    pledge: int


def to_enter(by: Actor) -> Sequence[ToEnter]:
    """Contributions of somebody's places that go back, without an account."""
    return [ToEnter(*row) for row in db.session.execute(*_to_enter(by))]


@built_once
def _to_enter(actor: Actor) -> Executable:
    live = exists().where(PayeeAccount.pledge_id == Pledge.id, counts(Pledge.name))
    return (
        refunds_to_order()
        .with_only_columns(Pledge.name, SubjectRow.code, Project.title, Pledge.number)
        .where(in_or_below(SubjectRow.path, actor.paths("officer", "worker")), ~live)
        .order_by(None)
        .distinct()
        .limit(MOST)
    )
