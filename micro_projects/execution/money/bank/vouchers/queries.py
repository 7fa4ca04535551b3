"""Queries for the ledger's payments in a period."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any

from sqlalchemy import BigInteger, Executable, case, func, literal, select, type_coerce

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import starts_with
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.db.types import to_money
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.queries import PAID_OUT
from micro_projects.execution.money.bank.rules import payment_code
from micro_projects.execution.money.bank.vouchers.paper_queries import list_paper_vouchers
from micro_projects.execution.money.bank.vouchers.recovery_queries import list_recovery_vouchers
from micro_projects.execution.money.bank.vouchers.rules import PostedPayment
from micro_projects.execution.money.budget_codes import queries as budget_code_queries
from micro_projects.execution.money.funds.income_reversals.filter_queries import is_not_reversed
from micro_projects.execution.money.funds.income_reversals.models import IncomeReversal
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts.models import Repayment
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, AdvanceOwed, PaymentRequest
from micro_projects.execution.on_screen.payments.queries import unearned_fen
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project.machine import KEPT
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.web.formatting import ZONE


def paid(path: str, since: datetime, until: datetime) -> Sequence[PostedPayment]:
    """Return the payments, reversals and repayments posted in [`since`, `until`), oldest first."""
    rows: list[Any] = [*db.session.execute(*_select_posted_payments(path, since, until))]
    rows += db.session.execute(*_select_repaid_advances(path, since, until))
    for at, *row in db.session.execute(
        *_select_reversed_repayments(path)
    ):  # both the original entry and its counter-entry
        pair = [(row[0], "reclaim", at, *row[3:-2], -row[-2], 0), row]
        rows += [entry for entry in pair if since <= entry[2] < until]
    rows.sort(key=lambda row: row[2])
    codes = (
        budget_code_queries.of_payments([row[0].id for row in rows], {row[3] for row in rows}) if rows else {}
    )
    vouchers = [_build_voucher_payment(row, codes) for row in rows] + list_recovery_vouchers(
        path, since, until
    )
    vouchers += list_paper_vouchers(path, since, until)
    return sorted(vouchers, key=lambda voucher: voucher.on)


@built_once
def _select_posted_payments(path: str, since: datetime, until: datetime) -> Executable:
    """Build the query for contractor payments and reversals posted in a period in and below an area.

    Rows are (payment request, posting type, time, cycle id, project code, title, contractor name, credit code, net
    amount paid, net amount retained).
    """
    debit = get_alias(LedgerAccount, "debit")
    credit = get_alias(LedgerAccount, "credit")

    def sum_into(kind: str) -> Any:
        """Return the SQL sum of the net amount posted into ledger accounts of this kind."""
        net = case((debit.kind == kind, Posting.amount), (credit.kind == kind, -Posting.amount), else_=0)
        return func.sum(net)

    columns = (Posting.act, Posting.at, Posting.cycle_id, SubjectRow.code, Project.title)
    contractor_columns = (Contractor.name, Contractor.credit_code)
    return (
        select(PaymentRequest, *columns, *contractor_columns, sum_into("paid"), sum_into("retention"))
        .join(Posting, Posting.voucher_id == PaymentRequest.id)
        .join(debit, debit.id == Posting.debit_id)
        .join(credit, credit.id == Posting.credit_id)
        .join(Project, Project.id == PaymentRequest.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Contractor, Contractor.credit_code == PAYEE_CODE)
        .where(
            Posting.act.in_((*PAID_OUT, "reverse")),
            starts_with(SubjectRow.path, path),
            Posting.at >= since,
            Posting.at < until,
        )
        .group_by(PaymentRequest.id, *columns, *contractor_columns)
        .order_by(func.min(Posting.id))
    )


@built_once
def _select_repaid_advances(path: str, since: datetime, until: datetime) -> Executable:
    """Build the query for advances that contractors repaid in a period in and below an area, for accounting
    vouchers.

    Rows are (the contract's last advance request, "reclaim", time, cycle id, project code, title, contractor name,
    credit code, negated amount, 0).
    """
    other = get_alias(PaymentRequest, "other")
    last = select(func.max(other.id)).where(
        other.contract_id == Contract.id, other.kind == "advance", other.state == "released"
    )
    terminated = select(func.max(Termination.reclaimed_at)).where(
        Termination.project_id == Contract.project_id, Contract.ended_at.is_(None)
    )
    parts = (
        select(Repayment.contract_id, type_coerce(Repayment.amount, BigInteger).label("fen"), Posting.at)
        .join_from(Repayment, Posting)
        .where(is_not_reversed())
        .subquery()
    )
    fen = func.coalesce(parts.c.fen, unearned_fen())  # older repayments were always in full
    at = func.coalesce(parts.c.at, AdvanceOwed.returned_at, terminated.correlate(Contract).scalar_subquery())
    columns = (literal("reclaim"), at, SubjectRow.cycle_id, SubjectRow.code, Project.title)
    return (
        select(PaymentRequest, *columns, Contractor.name, Contractor.credit_code, -fen, literal(0))
        .select_from(Contract)
        .join(Project, Project.id == Contract.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .join(PaymentRequest, PaymentRequest.id == last.correlate(Contract).scalar_subquery())
        .outerjoin(parts, parts.c.contract_id == Contract.id)
        .outerjoin(AdvanceOwed, AdvanceOwed.contract_id == Contract.id)
        .where(starts_with(SubjectRow.path, path), at >= since, at < until, unearned_fen() > 0)
        .order_by(Contract.id)
    )


@built_once
def _select_reversed_repayments(path: str) -> Executable:
    """Build the query for advance repayments in and below an area that were recorded in error and cancelled, for
    accounting vouchers.

    Rows are (original posting time, advance request, "strike", cancellation time, cycle id, project code, title,
    contractor name, credit code, amount, 0).
    """
    other = get_alias(PaymentRequest, "other")
    last = select(func.max(other.id)).where(
        other.contract_id == Contract.id, other.kind == "advance", other.released_at <= Posting.at
    )
    last = last.where((other.state == "released") | (other.state_since >= IncomeReversal.decided_at))
    columns = (
        literal("strike"),
        IncomeReversal.decided_at,
        SubjectRow.cycle_id,
        SubjectRow.code,
        Project.title,
    )
    contractor_columns = (Contractor.name, Contractor.credit_code)
    return (
        select(Posting.at, PaymentRequest, *columns, *contractor_columns, IncomeReversal.amount, literal(0))
        .select_from(IncomeReversal)
        .join(
            Posting, (Posting.cycle_id == IncomeReversal.cycle_id) & (Posting.number == IncomeReversal.number)
        )
        .join(Contract, Contract.id == IncomeReversal.contract_id)
        .join(Project, Project.id == Contract.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .join(PaymentRequest, PaymentRequest.id == last.correlate_except(other).scalar_subquery())
        .where(IncomeReversal.confirmed.is_(True), starts_with(SubjectRow.path, path))
        .order_by(IncomeReversal.id)
    )


def _build_voucher_payment(row: Any, codes: Any) -> PostedPayment:
    """Attach the payment's budget codes, or else the cycle's."""
    request, action, at, cycle_id, project, title, contractor, credit_code, paid_out, retention = row
    codes_by_cycle = codes.get(request.id) or codes.get(None, {})
    prefix = {"reverse": "冲回", "reclaim": "收回", "strike": "冲销误记的收回"}.get(action, "付")  # zh only
    return PostedPayment(
        payment_code(project, request.number),
        (project, request.number),
        at.astimezone(ZONE).date(),
        f"{prefix}{contractor}：{title}（第{request.number}号请款）",  # zh only
        contractor,
        credit_code,
        "" if request.direct_payee else request.invoice_number,
        to_money(paid_out),
        to_money(retention),
        request.kind in KEPT,
        codes_by_cycle.get(cycle_id),
        cycle_id,
        action in PAID_OUT,
    )
