"""What the next steps of unsent money and of bank lines depend on. Each function runs one query."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import ColumnElement, Executable, case, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.rules import PAYEE_KINDS
from micro_projects.execution.money.bank.accounts.queries import select_engaged_contractors, usable
from micro_projects.execution.money.bank.models import (
    BankLine,
    OrderedPayment,
    PayeeAccount,
    PayingAccount,
    PaymentOrder,
    PaymentReceipt,
)
from micro_projects.execution.money.bank.queries import refunds_to_order
from micro_projects.execution.money.bank.statements.models import BankReview
from micro_projects.execution.money.bank.statements.queries import unmatched
from micro_projects.execution.money.bank.step_rows import (
    PayeeRow,
    PayingAccountRow,
    PaymentRow,
    RefundRow,
)
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.pledges.models import Pledge, PledgeMove
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts import queries as debt_queries
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest, Reversal
from micro_projects.execution.on_screen.payments.queries import unearned_fen
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.rules import RUNNING
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO

_PROJECT = (SubjectRow.code, SubjectRow.place_id, SubjectRow.cycle_id, Project.title)


def list_unsent_payments(place_ids: Sequence[int]) -> Sequence[PaymentRow]:
    """Return the released payments that are neither sent nor being reversed."""
    return db.session.execute(*_select_unsent_payments(place_ids)).all()


def list_payees(place_ids: Sequence[int], project_ids: Sequence[int]) -> Sequence[PayeeRow]:
    """Return the contractors whose account awaits its check, or is missing in a running or given project."""
    return db.session.execute(*_select_payees(place_ids, project_ids)).all()


def list_refunds(place_ids: Sequence[int]) -> Sequence[RefundRow]:
    """Return the refunds to contributors that are in no order."""
    return db.session.execute(*_select_refunds(place_ids)).all()


def list_paying_accounts() -> Sequence[PayingAccountRow]:
    return db.session.execute(*_select_paying_accounts()).all()


def count_open_lines(account_ids: Sequence[int]) -> Sequence[Any]:
    """Count the unreconciled lines by area and by the author of their pending explanation, if any."""
    return db.session.execute(*_select_open_lines(account_ids)).all()


def list_open_orders(account_ids: Sequence[int]) -> Sequence[Any]:
    """Return the orders that have not been handed to the bank."""
    return db.session.execute(*_select_open_orders(account_ids)).all()


def _is_in(place_ids: Sequence[int]) -> ColumnElement[bool]:
    return (SubjectRow.kind == "project") & SubjectRow.place_id.in_(place_ids)


def _uses_bank() -> ColumnElement[bool]:
    """Return `Place.uses("bank")` in SQL, for the area of a `SubjectRow`."""
    return exists().where(
        Place.id == SubjectRow.place_id, ~(" " + Place.unused_features + " ").contains(" bank ")
    )


def _can_enter_account() -> ColumnElement[bool]:
    """Earlier releases also paid staff, sellers and firms on paper, none of whom signs in as a contractor."""
    return ~Contractor.on_paper & Contractor.kind.not_in(PAYEE_KINDS)


def _list_account_columns(
    is_own: ColumnElement[bool], name: Any
) -> tuple[ColumnElement[Any], ColumnElement[Any]]:
    """Return whether a payee has a usable account, and who entered the one that awaits its check."""
    entered_by = select(PayeeAccount.person_id).where(is_own, PayeeAccount.state == inline_literal("entered"))
    return exists().where(is_own, usable(PayeeAccount, name)).label("has_account"), entered_by.label(
        "entered_by"
    )


@built_once
def _select_unsent_payments(place_ids: Sequence[int]) -> Executable:
    state, _method, _day, hold_start, _withdrawn, order_id = sending_queries.list_status_columns()
    release_by = select(func.max(ProjectTask.due_at)).where(
        ProjectTask.project_id == PaymentRequest.project_id,
        ProjectTask.what == "release_payment",
        ProjectTask.ref_id == PaymentRequest.id,
    )
    due = func.coalesce(release_by.correlate(PaymentRequest).scalar_subquery(), PaymentRequest.due_at)
    owners = (SubjectRow.id, SubjectRow.cycle_id)
    # An advance that the contractor has begun to repay was evidently sent, and may be past withdrawing.
    is_repaid = (
        (PaymentRequest.kind == "advance")
        & (debt_queries.select_repaid(Contract.id).scalar_subquery() > ZERO)
        & hold_start.is_not(None)
    )
    # Time under a freeze or a hold is nobody's delay.
    was_stopped = (
        freeze_queries.was_in_force(due, *owners)
        | Contract.ended_at.is_not(None)
        | (Project.state == "terminated")
    )
    return (
        select(*_PROJECT, PaymentRequest.project_id, PaymentRequest.number, PaymentRequest.released_by)
        .add_columns(
            sending_queries.NET_AMOUNT.label("amount"),
            Contractor.id.label("contractor_id"),
            *_list_account_columns(PayeeAccount.contractor_id == Contractor.id, Contractor.name),
            _can_enter_account().label("can_enter_account"),
            state.label("sending"),
            hold_start.is_not(None).label("is_held"),
            order_id.label("order_id"),
            ((PaymentRequest.kind == "advance") & (unearned_fen() > 0)).label("is_unearned"),
            (exists().where(PaymentReceipt.payment_id == PaymentRequest.id) | is_repaid).label(
                "is_confirmed"
            ),
            freeze_queries.in_force(*owners).label("is_frozen"),
            case((~was_stopped, due)).label("due_at"),
            _uses_bank().label("uses_bank"),
        )
        .join_from(SubjectRow, Project, Project.id == SubjectRow.id)
        .join(PaymentRequest, PaymentRequest.project_id == Project.id)
        .join(Contract, Contract.id == PaymentRequest.contract_id)
        .join(Contractor, Contractor.credit_code == PAYEE_CODE)
        .where(_is_in(place_ids), PaymentRequest.state.concat("") == "released", state != "sent")
        .where(~exists().where(Reversal.request_id == PaymentRequest.id, Reversal.decided_at.is_(None)))
    )


@built_once
def _select_payees(place_ids: Sequence[int], project_ids: Sequence[int]) -> Executable:
    engaged = select_engaged_contractors(_is_in(place_ids))
    has_account, entered_by = _list_account_columns(
        PayeeAccount.contractor_id == Contractor.id, Contractor.name
    )
    is_current = exists().where(
        Contract.project_id == Project.id,
        Contract.contractor_id == Contractor.id,
        Contract.ended_at.is_(None),
    )
    is_needed = Project.id.in_(project_ids) | (Project.state.in_(RUNNING) & is_current)
    is_paid_directly = Contractor.kind.in_(PAYEE_KINDS) & exists().where(
        PaymentRequest.project_id == Project.id, PaymentRequest.direct_payee == Contractor.credit_code
    )
    return (
        select(
            *_PROJECT,
            engaged.c.contractor_id,
            engaged.c.project_id,
            entered_by,
            is_current.label("is_current"),
        )
        .add_columns(Contractor.name, Contractor.credit_code, Contractor.person_id, Contractor.kind)
        .join_from(engaged, Contractor, Contractor.id == engaged.c.contractor_id)
        .join(Project, Project.id == engaged.c.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(entered_by.is_not(None) | (is_needed & ~has_account & _can_enter_account()))
        .where(_uses_bank() | is_paid_directly)
    )


@built_once
def _select_refunds(place_ids: Sequence[int]) -> Executable:
    account = _list_account_columns(PayeeAccount.pledge_id == Pledge.id, Pledge.name)
    return (
        refunds_to_order()
        .with_only_columns(*_PROJECT, Pledge.name, Pledge.number, PledgeMove.amount, *account)
        .add_columns(_uses_bank().label("uses_bank"))
        .where(_is_in(place_ids), ~freeze_queries.in_force(SubjectRow.id, SubjectRow.cycle_id))
    )


@built_once
def _select_paying_accounts() -> Executable:
    return select(PayingAccount.id, PayingAccount.closed_at, Place).join(
        Place, Place.id == PayingAccount.place_id
    )


@built_once
def _select_open_lines(account_ids: Sequence[int]) -> Executable:
    return (
        select(PayingAccount.place_id, BankReview.by_id, func.count())
        .join_from(BankLine, PayingAccount, PayingAccount.id == BankLine.account_id)
        .outerjoin(BankReview, (BankReview.line_id == BankLine.id) & BankReview.decided_at.is_(None))
        .where(BankLine.account_id.in_(account_ids), unmatched())
        .group_by(PayingAccount.place_id, BankReview.by_id)
    )


@built_once
def _select_open_orders(account_ids: Sequence[int]) -> Executable:
    line = get_alias(OrderedPayment, "line")
    lines = select(func.count()).where(line.order_id == PaymentOrder.id)
    replaced = lines.where(PayeeAccount.id == line.account_id, PayeeAccount.state != "confirmed")
    sent = lines.where(PaymentRequest.id == line.payment_id, sending_queries.has_bank_evidence())
    return (
        select(PaymentOrder.id, PaymentOrder.number, PaymentOrder.place_id, PaymentOrder.account_id)
        .add_columns(
            lines.where(line.payment_id.is_not(None)).label("payments"), replaced.label("replaced_accounts")
        )
        .where(PaymentOrder.account_id.in_(account_ids), PaymentOrder.state == "made")
        .where(sent.scalar_subquery() < lines.scalar_subquery())
    )
