"""The steps on screen, as facts."""

from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, Select, case, exists, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import inline_literal
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.facts.sources import Source, select_row, to_money
from micro_projects.execution.money.funds.models import LedgerAccount, Posting
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem, CheckItemEvent
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.debts.models import Repayment
from micro_projects.execution.on_screen.external_awards.models import ExternalAward
from micro_projects.execution.on_screen.milestones.models import Milestone, MilestoneCheck
from micro_projects.execution.on_screen.payments.models import PAYEE_CODE, PaymentRequest, Recovery
from micro_projects.execution.on_screen.procurement.models import Award, Quotation
from micro_projects.execution.on_screen.sending.models import Sending
from micro_projects.execution.on_screen.settlement.models import Settlement
from micro_projects.execution.project.models import Project

PAYMENT_KIND = case(
    (PaymentRequest.kind.in_(("retention", "mending")), inline_literal("release")),
    (Contractor.kind == "staff", inline_literal("reimbursement")),
    else_=inline_literal("payment"),
)
"""The kind of fact that a payment request becomes, given its payee's row."""


def list_sources() -> list[Source]:
    return [*_list_agreements(), *_list_work(), *_list_money()]


def _list_agreements() -> list[Source]:
    """A purchase's contract row is only a spending limit."""
    has_warranty = Contract.ended_at.is_(None) & ~(Project.by_kind & (Project.kind == "service"))
    firm = {"party": Contractor.name, "contractor_id": Contractor.id}

    def join_contract(query: Select[*tuple[Any, ...]]) -> Select[*tuple[Any, ...]]:
        query = query.join(Contractor, Contractor.id == Contract.contractor_id)
        return query.join(Project, Project.id == Contract.project_id).where(Project.purchase == "")

    award = (
        select_row(
            Award.project_id,
            "comparison",
            day=ExternalAward.awarded_on,
            at=Award.at,
            amount=Award.amount,
            **firm,
        )
        .join(Contractor, Contractor.id == Award.contractor_id)
        .join(Quotation, Quotation.id == Award.quotation_id)
        .outerjoin(ExternalAward, ExternalAward.procurement_id == Quotation.procurement_id)
        .where(Award.cancelled_at.is_(None))
    )
    frozen_rules = select(Cycle.pack_json).where(SubjectRow.id == Project.id, Cycle.id == SubjectRow.cycle_id)
    contract = select_row(
        Contract.project_id,
        "contract",
        day=Contract.signed_on,
        at=Contract.at,
        amount=Contract.amount,
        deal=-Contract.id,
        until=Contract.ends_on,
        retention_share=Contract.retention,
        warranty_months=case((has_warranty, Contract.warranty_months)),
        rules=case((has_warranty & Contract.warranty_months.is_(None), frozen_rules.scalar_subquery())),
        reference=Contract.number,
        **firm,
    )
    change = select_row(
        Variation.project_id,
        "change",
        at=Variation.effective_at,
        amount=Variation.amount,
        deal=-Variation.contract_id,
        changes_scope=Variation.scope,
    ).join(Contract, Contract.id == Variation.contract_id)
    ending = select_row(Contract.project_id, "ending", at=Contract.ended_at, deal=-Contract.id, **firm)
    return [
        Source(["comparison"], award),
        Source(["contract"], join_contract(contract)),
        Source(["change"], join_contract(change).where(Variation.state == "effective")),
        Source(["ending"], join_contract(ending).where(Contract.ended_at.is_not(None))),
    ]


def _list_work() -> list[Source]:
    later = aliased(Acceptance)
    is_latest = ~exists().where(later.project_id == Acceptance.project_id, later.number > Acceptance.number)
    is_cosigned, is_confirmed = Acceptance.cosigned_at.is_not(None), Acceptance.confirmed_at.is_not(None)
    following, done_at = aliased(Milestone), func.coalesce(Milestone.done_at, Milestone.delivered_at)
    leaves_work = exists().where(
        following.project_id == Milestone.project_id,
        (following.state == "planned") | (func.coalesce(following.done_at, following.delivered_at) > done_at),
        following.state != "dropped",
    )
    delivery = select_row(Milestone.project_id, "delivery", at=done_at, is_partial=leaves_work)
    visit = select_row(
        Milestone.project_id,
        "inspection",
        day=MilestoneCheck.checked_on,
        at=MilestoneCheck.at,
        is_passed=MilestoneCheck.passed,
    )
    visit = visit.join(MilestoneCheck, MilestoneCheck.milestone_id == Milestone.id)
    cosigned = select_row(
        Acceptance.project_id,
        "inspection",
        day=_select_checked_on(CheckItemEvent.id.desc(), "passed", "not_applicable"),
        at=Acceptance.cosigned_at,
        is_passed=is_cosigned,
    )
    failed = select_row(
        Acceptance.project_id,
        "acceptance",
        day=_select_checked_on(CheckItemEvent.id, "failed"),
        at=func.coalesce(Acceptance.failed_at, Acceptance.requested_at),
        is_passed=~Acceptance.did_not_pass(),
    )
    passed = select_row(
        Acceptance.project_id,
        "acceptance",
        day=Acceptance.accepted_on,
        at=Acceptance.confirmed_at,
        is_passed=is_confirmed,
        in_use_on=Acceptance.in_use_on,
    )
    return [
        Source(["delivery"], delivery.where(Milestone.state.in_(("delivered", "inspected", "verified")))),
        Source(["inspection"], visit.where(MilestoneCheck.kind == "inspection")),
        Source(["inspection"], cosigned.where(is_cosigned)),
        Source(["acceptance"], failed.where(Acceptance.did_not_pass())),
        Source(["acceptance"], passed.where(is_confirmed, is_latest)),
    ]


def _select_checked_on(order: Any, *kinds: str) -> ColumnElement[date | None]:
    """Select the real day of the outer acceptance's first or last inspection with one of these results."""
    query = select(CheckItemEvent.checked_on).join(CheckItem, CheckItem.id == CheckItemEvent.item_id)
    query = query.where(
        CheckItem.acceptance_id == Acceptance.id, CheckItemEvent.kind.in_([*map(inline_literal, kinds)])
    )
    return query.order_by(order).limit(1).correlate(Acceptance).scalar_subquery()


def _list_money() -> list[Source]:
    request = PaymentRequest
    payment = (
        select_row(
            request.project_id,
            PAYMENT_KIND,
            day=Sending.sent_on,
            at=case((Sending.sent_on.is_(None), request.released_at)),
            amount=to_money(request.amount - request.withheld),
            withheld=request.withheld,
            party=Contractor.name,
            contractor_id=Contractor.id,
            deal=-request.contract_id,
            number=request.number,
        )
        .outerjoin(Contractor, Contractor.credit_code == PAYEE_CODE)
        .outerjoin(Sending, Sending.payment_id == request.id)
    )
    account = select_row(
        Settlement.project_id,
        "account",
        at=Settlement.at,
        amount=to_money(Settlement.paid + Settlement.retention + Settlement.owed),
        penalty=Settlement.penalty,
    )
    return [
        Source(["payment", "reimbursement", "release"], payment.where(request.state == "released")),
        Source(["refund"], _select_refunds()),
        Source(["account"], account),
    ]


def _select_refunds() -> Select[*tuple[Any, ...]]:
    """Select repayments from their postings, since older ones have no other row. A mistaken one is struck."""
    is_refund = (Posting.act == "reclaim") & (Posting.credit_id == LedgerAccount.id)
    is_struck = (Posting.act == "strike") & (Posting.debit_id == LedgerAccount.id)
    original, first = aliased(Posting), aliased(Posting)
    # A repayment's row names its first posting, and the contributors' shares follow at the same instant.
    together = select(first.id).where(
        original.id == case((is_refund, Posting.id), else_=Posting.voucher_id),
        first.subject_id == original.subject_id,
        first.at == original.at,
        first.id <= original.id,
    )

    def select_own(column: Any) -> ColumnElement[Any]:
        posting_id = column.class_.posting_id
        own = select(column).where(posting_id.in_(together.correlate(Posting, LedgerAccount)))
        return own.order_by(posting_id.desc()).limit(1).scalar_subquery()

    contracts = select(func.max(Contract.id)).where(Contract.project_id == Posting.subject_id)
    contract_id = func.coalesce(
        select_own(Recovery.contract_id),
        select_own(Repayment.contract_id),
        contracts.where(Contract.ended_at <= Posting.at).scalar_subquery(),
        contracts.scalar_subquery(),
    )
    refund = select_row(
        LedgerAccount.owner_id,
        "refund",
        day=case(
            (is_refund, func.coalesce(select_own(Recovery.received_on), select_own(Repayment.received_on)))
        ),
        at=Posting.at,
        amount=to_money(case((is_refund, Posting.amount), else_=-Posting.amount)),
        deal=-contract_id,
        finding_id=select_own(Recovery.finding_id),
    )
    refund = refund.join(Posting, Posting.subject_id == LedgerAccount.owner_id)
    return refund.where(LedgerAccount.kind == "paid", is_refund | is_struck)
