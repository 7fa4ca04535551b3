"""Load what the flags on awards, contracts and exceptions read, in a bounded number of queries."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Any

from sqlalchemy import (
    CompoundSelect,
    Executable,
    case,
    exists,
    func,
    null,
    select,
    tuple_,
    union_all,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.corrections.models import Correction
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.invoices.identity import Identity
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.debts.models import WriteOff
from micro_projects.execution.on_screen.debts.queries import list_debts
from micro_projects.execution.on_screen.payments.models import AdvanceOwed, PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.supervision.audits.exceptions.queries import load_exceptions
from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord
from micro_projects.supervision.audits.flags.contracts.deal_queries import load_deals
from micro_projects.supervision.audits.flags.contracts.rows import (
    Arrears,
    Dealings,
    Document,
    Handling,
    UrgentOrder,
)
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.earlier_rules import Undone
from micro_projects.supervision.audits.flags.paper_queries import PaperWork
from micro_projects.supervision.audits.flags.spending.rows import Claim
from micro_projects.web.formatting import ZONE


def load_dealings(
    paths: Sequence[str],
    claims: Sequence[Claim],
    history: Sequence[Undone],
    on_paper: Mapping[str, PaperWork] = {},
) -> Dealings:
    """Return the areas' deals and exceptions, with the district's debts and repeated documents."""
    exceptions = [record for record in load_exceptions(paths, with_log=False) if record.project_id]
    wishes = {claim.code: claim.wish for claim in claims}
    return Dealings(
        deals=load_deals(paths),
        on_paper=[
            replace(deal, wish=wishes.get(deal.code, ""))
            for work in on_paper.values()
            for deal in work.list_deals()
        ],
        claims=claims,
        exceptions=exceptions,
        orders=_list_orders([record for record in exceptions if record.kind == "urgent"]),
        arrears=_list_arrears(),
        documents=_list_repeated_documents(history),
        handling=_load_handling(exceptions),
    )


def _list_orders(records: Sequence[ExceptionRecord]) -> list[UrgentOrder]:
    if not records:
        return []
    by_project = {record.project_id: record for record in records}
    grounds = execution_hookspecs.select_urgent_grounds().subquery()
    query = (
        select(Project.id, Proposal.state, Cycle.pack_json, grounds.c.is_dangerous, grounds.c.reporter_id)
        .join_from(Project, Proposal, Proposal.id == Project.proposal_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .outerjoin(grounds, grounds.c.proposal_id == Proposal.id)
        .where(Project.id.in_(by_project))
        .order_by(Project.id)
    )
    orders = []
    for row in db.session.execute(query):
        record = by_project[row.id]
        ruleset = Ruleset.thawed(row.pack_json.encode())
        orders.append(
            UrgentOrder(
                record,
                is_dangerous=bool(row.is_dangerous),
                is_own_report=row.reporter_id == record.approver_id == record.asker_id,
                is_refused=row.state in ("not_ratified", "withdrawn"),
                limits=(ruleset.simplified_limit, ruleset.quotations_from),
            )
        )
    return orders


def _list_arrears() -> list[Arrears]:
    ended = union_all(select(AdvanceOwed.project_id), select(Termination.project_id)).subquery()
    debts = [
        debt for debt in list_debts(Contract.project_id.in_(select(ended))) if debt.owed or debt.written_off
    ]
    decided = db.session.scalars(select(WriteOff).where(WriteOff.confirmed.is_(True))) if debts else ()
    days = {row.contract_id: row.decided_at.astimezone(ZONE).date() for row in decided if row.decided_at}
    return [
        Arrears(
            debt.code,
            contract_id=debt.contract_id,
            firm_id=debt.contractor_id,
            amount=(debt.owed + debt.written_off).fen,
            due_on=(debt.due_at - timedelta(seconds=1)).astimezone(ZONE).date(),
            written_off_on=days.get(debt.contract_id),
        )
        for debt in debts
    ]


def _load_handling(exceptions: Sequence[ExceptionRecord]) -> dict[str, Handling]:
    codes = {record.project_id: record.code for record in exceptions}
    payment = PaymentRequest
    query: CompoundSelect[*tuple[Any, ...]] = union_all(
        select(
            Acceptance.project_id,
            Acceptance.confirmed_by.label("person_id"),
            Acceptance.confirmed_at.label("at"),
        ).where(Acceptance.project_id.in_(codes)),
        select(
            payment.project_id, payment.verified_by, case((payment.kind != "advance", payment.released_at))
        ).where(payment.project_id.in_(codes)),
        select(Contract.project_id, Contract.by_id, null()).where(Contract.project_id.in_(codes)),
    )
    steps = group_by(db.session.execute(query), lambda row: row.project_id)
    return {
        code: Handling(
            frozenset(row.person_id for row in steps.get(key, ()) if row.person_id),
            min((row.at for row in steps.get(key, ()) if row.at), default=None),
        )
        for key, code in codes.items()
    }


def _list_repeated_documents(history: Sequence[Undone]) -> list[Document]:
    """Return the documents that may be behind two payments, with the scans that corrections replaced."""
    replaced = {
        (row.record_id, row.values["file_id"])
        for row in history
        if row.kind == "receipt" and "file_id" in row.values
    }
    return [
        Document(
            row.code,
            row.payment_id,
            Identity(row.number, row.seller, row.issued_on, row.amount),
            row.charged.fen,
            row.sha256,
        )
        for row in db.session.execute(*_select_repeated_documents(replaced=tuple(sorted(replaced))))
    ]


@built_once
def _select_repeated_documents(*, replaced: tuple[tuple[int, int], ...]) -> Executable:
    payment = PaymentRequest
    receipt = PurchaseReceipt
    stands = payment.state.not_in(VOID_PAYMENTS)
    receipts = (
        select(
            receipt.project_id,
            receipt.payment_id,
            func.coalesce(File.invoice_number, receipt.number).label("number"),
        )
        .add_columns(
            receipt.seller,
            receipt.issued_on,
            receipt.amount,
            func.coalesce(receipt.share, receipt.amount).label("charged"),
            File.sha256,
        )
        .join_from(receipt, payment, payment.id == receipt.payment_id)
        .where(stands)
    )
    invoices = (
        select(payment.project_id, payment.id, func.coalesce(File.invoice_number, payment.invoice_number))
        .add_columns(
            Contractor.name, Invoice.issued_on, payment.amount, payment.amount.label("charged"), File.sha256
        )
        .join_from(payment, Contractor, Contractor.credit_code == payment.invoice_issuer)
        .outerjoin(Invoice, Invoice.payment_id == payment.id)
        .outerjoin(File, File.id == payment.file_id)
        .where(stands, ~payment.used_before, Contractor.kind != "staff")
    )
    branches = [receipts.join(File, File.id == receipt.file_id), invoices]
    if replaced:  # a correction frees only a receipt that was not yet paid
        was_paid = exists().where(
            Correction.kind == "receipt",
            Correction.record_id == receipt.id,
            Correction.decided_at >= payment.released_at,
        )
        branches.append(
            receipts.join(File, tuple_(receipt.id, File.id).in_(replaced)).where(
                was_paid, File.id.in_([file_id for _receipt_id, file_id in replaced])
            )
        )
    documents = union_all(*branches).cte()
    length = func.length(documents.c.number)
    tail = func.substr(documents.c.number, case((length > 6, length - 5), else_=1))
    numbered = select(documents, tail.label("tail")).cte()
    same_number, same_file = (
        column.in_(select(column).group_by(column).having(func.count() > 1).correlate(None))
        for column in (numbered.c.tail, numbered.c.sha256)
    )
    return (
        select(numbered, SubjectRow.code)
        .join(SubjectRow, SubjectRow.id == numbered.c.project_id)
        .where((same_number & (numbered.c.tail != "")) | same_file)
        .order_by(numbered.c.payment_id)
    )
