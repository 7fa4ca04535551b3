"""Load what the spending flags read, in a fixed number of queries."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, timedelta
from typing import Any

from sqlalchemy import BigInteger, ColumnElement, Select, cast, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.queries import ids_within
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import get_alias
from micro_projects.deliberation.discussion.opinions.models import Opinion, OpinionItem
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.milestones.models import Evidence, EvidenceFile, Milestone
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.services_and_goods.models import DeliveryLine
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.supervision.audits.flags.earlier_queries import load_history
from micro_projects.supervision.audits.flags.earlier_rules import (
    Undone,
)
from micro_projects.supervision.audits.flags.paper_queries import PaperWork
from micro_projects.supervision.audits.flags.scope import is_district, subjects
from micro_projects.supervision.audits.flags.spending.earlier_spending import (
    StoredReceipt,
    iter_earlier_spending,
)
from micro_projects.supervision.audits.flags.spending.match_rules import HISTORY_DAYS
from micro_projects.supervision.audits.flags.spending.paper_claims import add_papers
from micro_projects.supervision.audits.flags.spending.rows import BudgetRow, Claim, Expense, Line, Spending
from micro_projects.supervision.audits.flags.spending.seller_queries import mark_sellers
from micro_projects.supervision.audits.flags.spending.text_rules import normalize_name
from micro_projects.web.formatting import ZONE

HAS_RECORD = (
    (Project.purchase != "") | Project.on_paper | exists().where(DeliveryLine.project_id == Project.id)
)
"""The condition that a project has papers, receipts, sessions or counted goods."""


def load_spending(
    paths: Sequence[str], history: Sequence[Undone] | None = None, on_paper: Mapping[str, PaperWork] = {}
) -> Spending:
    """Return the areas' claims, with the district's receipts of their time and their earlier versions."""
    in_area = subjects("project", paths, is_district(paths))
    has_record = HAS_RECORD | Project.id.in_(
        [work.project.id for work in on_paper.values() if not work.project.on_paper]
    )
    rows = db.session.execute(_select_claims(paths).where(in_area, has_record))
    claims = {row.code: _build_claim(row) for row in rows}
    if not claims:
        return Spending([], [])
    _add_lines(claims, in_area)
    _add_budgets(claims, in_area & has_record)
    history = load_history() if history is None else history
    since = min(claim.approved_on for claim in claims.values()) - timedelta(HISTORY_DAYS)
    receipts = _list_receipts(since, [row.record_id for row in history if row.kind == "receipt"])
    expenses = [receipt.expense for receipt in receipts if receipt.stands]
    for expense in expenses:
        if claim := claims.get(expense.code):
            claim.expenses.append(expense)
    for code in on_paper.keys() & claims.keys():
        add_papers(claims[code], on_paper[code])
    expenses += (expense for work in on_paper.values() for expense in work.expenses)
    earlier = list(iter_earlier_spending(list(claims.values()), receipts, history))
    rewound = [claim for changed, spending in earlier for claim in spending.claims if claim.code in changed]
    if reimbursed := [claim for claim in (*claims.values(), *rewound) if claim.expenses]:
        mark_sellers(reimbursed, paths)
    return Spending(list(claims.values()), expenses, earlier)


def _select_claims(paths: Sequence[str]) -> Select[*tuple[Any, ...]]:
    """Select projects, each with its approved text and its newest contract on screen."""
    newest = select(func.max(Contract.id)).where(Contract.project_id == Project.id).correlate(Project)
    effective = (Variation.project_id == Project.id) & Variation.effective_at.is_not(None)
    varied = select(func.sum(cast(Variation.amount, BigInteger))).where(
        effective, Variation.contract_id == Contract.id
    )
    claimed = select(func.sum(cast(PaymentRequest.amount, BigInteger))).where(
        PaymentRequest.project_id == Project.id, PaymentRequest.state.not_in(VOID_PAYMENTS)
    )
    own_milestone = (Milestone.project_id == Project.id) & (Milestone.contract_id == Contract.id)
    unfinished = exists().where(own_milestone, Milestone.state.in_(("planned", "dropped")))
    photographed = select(func.min(EvidenceFile.taken_at)).where(
        own_milestone, EvidenceFile.milestone_id == Milestone.id, EvidenceFile.evidence_id.is_not(None)
    )
    satisfied = select(func.max(Acceptance.participants_satisfied)).where(Acceptance.project_id == Project.id)
    rolls = (
        select(RollEntry.place_id, func.count().label("roll_size"))
        .where(RollEntry.removed_at.is_(None), RollEntry.place_id.in_(ids_within(paths)))
        .group_by(RollEntry.place_id)
        .subquery()
    )
    return (
        select(SubjectRow.code, SubjectRow.path, Project.title, Project.kind, Project.approved)
        .add_columns(Project.born_at, Project.planned_on, Project.purchase, Cycle.pack_json, Contract.amount)
        .add_columns(ProposalVersion.wish, ProposalVersion.beneficiaries, Contractor.name, rolls.c.roll_size)
        .add_columns(varied.label("varied"), claimed.label("claimed"), satisfied.label("satisfied"))
        .add_columns(photographed.label("photographed"), Project.proposal_id)
        .add_columns((unfinished | exists().where(effective, Variation.scope)).label("is_open"))
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .outerjoin(Contract, Contract.id == newest.scalar_subquery())
        .outerjoin(Contractor, Contractor.id == Contract.contractor_id)
        .outerjoin(Proposal, Proposal.id == Project.proposal_id)
        .outerjoin(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .outerjoin(rolls, rolls.c.place_id == SubjectRow.place_id)
        .order_by(Project.id)
    )


def _build_claim(row: Any) -> Claim:
    """Convert a row of `_select_claims`. An imported project began, and was partly delivered, elsewhere."""
    ruleset = Ruleset.thawed(row.pack_json.encode())
    began_here, contracted = row.proposal_id is not None, row.amount.fen if row.amount else 0
    return Claim(
        code=row.code,
        title=row.title,
        kind=row.kind,
        path=row.path,
        approved=row.approved.fen,
        approved_on=row.born_at.astimezone(ZONE).date(),
        spent=int(row.claimed or 0) if row.purchase else contracted + int(row.varied or 0),
        wish=row.wish or "",
        beneficiaries=row.beneficiaries or "",
        planned_on=row.planned_on if row.purchase else None,
        is_complete=(began_here or bool(row.purchase)) and not row.is_open,
        limit=ruleset.simplified_limit,
        cap=ruleset.caps[row.kind],
        negative_list=ruleset.negative_list,
        roll_size=row.roll_size or 0,
        satisfied=row.satisfied or 0,
        claimant=row.name or "",
        is_imported=not began_here,
        contracted=contracted,
        first_photo_on=row.photographed.astimezone(ZONE).date() if row.photographed and began_here else None,
    )


def _add_lines(claims: Mapping[str, Claim], in_area: ColumnElement[bool]) -> None:
    later = get_alias(Evidence, "later")
    copy = get_alias(File, "copy")
    other = get_alias(SubjectRow, "other project")
    reused = select(func.min(other.code)).where(
        File.id == DeliveryLine.sheet_file_id,
        copy.sha256 == File.sha256,
        copy.subject_id != File.subject_id,
        other.id == copy.subject_id,
        other.kind == "project",
    )
    query = (
        select(SubjectRow.code, DeliveryLine.delivered_on, DeliveryLine.title_told, DeliveryLine.quantity)
        .add_columns(reused.scalar_subquery(), DeliveryLine.id)
        .join_from(DeliveryLine, SubjectRow, SubjectRow.id == DeliveryLine.project_id)
        .join(Evidence, Evidence.id == DeliveryLine.evidence_id)
        .join(Milestone, Milestone.id == Evidence.milestone_id)
        .where(in_area, Milestone.state.not_in(("planned", "dropped")))
        .where(~exists().where(later.milestone_id == Milestone.id, later.id > Evidence.id))
        .order_by(DeliveryLine.id)
    )
    for code, day, title, quantity, other_code, line_id in db.session.execute(query).all():
        if claim := claims.get(code):
            claim.lines.append(Line(day, title, quantity, other_code or ""))
            claim.line_ids.append(line_id)


def _add_budgets(claims: Mapping[str, Claim], in_area: ColumnElement[bool]) -> None:
    latest = select(func.max(Opinion.id)).where(
        Opinion.proposal_id == Project.proposal_id, Opinion.kind == "price"
    )
    query = (
        select(SubjectRow.code, OpinionItem.item, OpinionItem.unit, OpinionItem.quantity, OpinionItem.amount)
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(OpinionItem, OpinionItem.opinion_id == latest.correlate(Project).scalar_subquery())
        .where(in_area)
        .order_by(OpinionItem.number)
    )
    for code, item, unit, thousandths, amount in db.session.execute(query):
        if claim := claims.get(code):
            claim.budget.append(BudgetRow(item, unit, thousandths // 1000, amount.fen))


def _list_receipts(since: date, corrected_ids: Sequence[int]) -> list[StoredReceipt]:
    """Return the district's standing receipts from this day on, and those of any claim with a corrected one."""
    receipt = PurchaseReceipt
    stands = PaymentRequest.state.not_in(VOID_PAYMENTS)
    wanted = stands & (receipt.issued_on >= since)
    if corrected_ids:
        wanted |= receipt.payment_id.in_(
            select(receipt.payment_id).where(receipt.id.in_(corrected_ids)).correlate(None)
        )
    query = (
        select(receipt.id, receipt.payment_id, receipt.file_id, stands)
        .add_columns(SubjectRow.code, receipt.seller_told, receipt.seller, receipt.title_told, receipt.number)
        .add_columns(receipt.issued_on, cast(receipt.amount, BigInteger))
        .add_columns(func.coalesce(cast(receipt.share, BigInteger), 0), receipt.items, receipt.seller_code)
        .add_columns(receipt.differences != "", func.coalesce(File.perceptual_hash, ""), receipt.buyer)
        .join_from(receipt, SubjectRow, SubjectRow.id == receipt.project_id)
        .join(PaymentRequest, PaymentRequest.id == receipt.payment_id)
        .join(File, File.id == receipt.file_id)
        .where(wanted)
        .order_by(receipt.id)
    )
    return [
        StoredReceipt(
            key, payment_id, file_id, is_standing, Expense(code, shown, normalize_name(seller), *rest)
        )
        for key, payment_id, file_id, is_standing, code, shown, seller, *rest in db.session.execute(query)
    ]
