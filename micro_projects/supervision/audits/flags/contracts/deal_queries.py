"""Load the areas' awards and contracts, in five queries."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from datetime import date, datetime, timedelta
from typing import Any

from sqlalchemy import (
    BigInteger,
    Executable,
    case,
    cast,
    exists,
    func,
    select,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.bank.models import PayeeAccount
from micro_projects.execution.money.invoices.contents import load_contents
from micro_projects.execution.money.invoices.models import Invoice
from micro_projects.execution.on_screen.acceptance.models import Acceptance, Impression, ImpressionAnswer
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.external_awards.models import ExternalAward
from micro_projects.execution.on_screen.milestones.models import (
    Evidence,
    EvidenceFile,
    Milestone,
    MilestoneCheck,
)
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award, BidderTie, Procurement, Quotation
from micro_projects.execution.on_screen.procurement.rules import WITHDRAWN
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.supervision.audits.flags.contracts.rows import (
    Bill,
    Change,
    Deal,
    Offer,
    Stage,
)
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.scope import is_district, subjects
from micro_projects.web.formatting import ZONE

_DEFAULTS = Ruleset()


def load_deals(paths: Sequence[str]) -> list[Deal]:
    """Return the awards that stand or were signed, and the imported contracts."""
    whole = is_district(paths)
    offers = group_by(db.session.execute(*_select_offers(paths, whole=whole)), lambda row: row.project_id)
    deals = []
    for row in db.session.execute(*_select_deals(paths, whole=whole)):
        deals.append(deal := _build_deal(row))
        if row.quotation_id:
            _add_offers(deal, row, offers.get(row.project_id, ()))
    _add_performance({deal.contract_id: deal for deal in deals if deal.contract_id}, paths)
    return deals


def _to_day(at: datetime | None) -> date | None:
    return at.astimezone(ZONE).date() if at else None


@built_once
def _select_deals(below: Sequence[str], *, whole: bool) -> Executable:
    signed = aliased(Contract)
    stands = Award.cancelled_at.is_(None) | exists().where(
        signed.project_id == Award.project_id, signed.award_id == Award.id
    )
    # Awards are indexed by their quotation, not by their project.
    awards = (
        select(Award.id).join_from(Procurement, Quotation).join(Award, Award.quotation_id == Quotation.id)
    )
    own_awards = awards.where(Procurement.project_id == Project.id, stands).correlate(Project)
    latest = select(func.max(Acceptance.id)).where(Acceptance.project_id == Project.id).correlate(Project)
    return (
        select(
            SubjectRow.code, Project.id.label("project_id"), Project.title, Project.kind, Project.urgent_start
        )
        .add_columns(
            cast(Project.approved, BigInteger).label("approved"), Cycle.pack_json, ProposalVersion.wish
        )
        .add_columns(
            Contractor.name, Contractor.id.label("firm_id"), Award.quotation_id, Award.reason, Award.at
        )
        .add_columns(cast(Award.amount, BigInteger).label("price"), Award.by_id.label("awarded_by"))
        .add_columns(Quotation.procurement_id, Quotation.days, Quotation.text.label("offer_text"))
        .add_columns(Procurement.need, Procurement.text.label("invitation"), ExternalAward.awarded_on)
        .add_columns(Contract.id.label("contract_id"), Contract.by_id, Contract.signed_on, Contract.starts_on)
        .add_columns(func.coalesce(Contract.planned_on, Contract.ends_on).label("ends_on"))
        .add_columns(
            cast(Contract.amount, BigInteger).label("amount"),
            cast(Contract.advance, BigInteger).label("advance"),
        )
        .add_columns(
            Acceptance.text.label("completion"),
            Acceptance.after_file_id,
            *_select_signs(),
            *_select_account_signs(),
        )
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .outerjoin(Award, Award.id.in_(own_awards))
        .outerjoin(
            Contract, (Contract.project_id == Project.id) & Contract.award_id.is_not_distinct_from(Award.id)
        )
        .join(Contractor, Contractor.id == func.coalesce(Contract.contractor_id, Award.contractor_id))
        .outerjoin(Quotation, Quotation.id == Award.quotation_id)
        .outerjoin(Procurement, Procurement.id == Quotation.procurement_id)
        .outerjoin(ExternalAward, ExternalAward.procurement_id == Procurement.id)
        .outerjoin(Acceptance, (Acceptance.id == latest.scalar_subquery()) & Contract.ended_at.is_(None))
        .outerjoin(Proposal, Proposal.id == Project.proposal_id)
        .outerjoin(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(subjects("project", below, whole), Project.purchase == "")
        .order_by(Project.id, Award.id)
    )


def _select_signs() -> list[Any]:
    """Select a deal's ties, the end of its award notice, and the faults that acceptance left unanswered."""
    bidder = aliased(Contractor)
    is_own_tie = BidderTie.procurement_id == Procurement.id
    firms = select(func.aggregate_strings(bidder.name, "\n")).where(
        is_own_tie,
        BidderTie.other_id.is_not(None),
        bidder.id.in_((BidderTie.contractor_id, BidderTie.other_id)),
    )
    people = select(func.aggregate_strings(Person.public_name, "\n")).where(
        is_own_tie, Person.id == BidderTie.person_id, BidderTie.contractor_id == Contractor.id
    )
    notice = select(func.min(Notice.ends_at)).where(
        NoticeSubject.subject_id == Project.id,
        Notice.id == NoticeSubject.notice_id,
        Notice.kind == "E1",
        Notice.posted_at >= Award.at,
    )
    faults = select(func.count(Impression.id)).where(
        Impression.project_id == Acceptance.project_id,
        Impression.fault,
        Impression.at <= Acceptance.confirmed_at,
        ~exists().where(ImpressionAnswer.impression_id == Impression.id),
    )
    return [
        firms.label("tied_firms"),
        people.label("tied_people"),
        notice.label("notice_ends_at"),
        faults.label("open_faults"),
    ]


def _select_account_signs() -> list[Any]:
    """Select when a verified account was replaced with money still to pay, and whether staff share an account."""
    account = PayeeAccount
    other = aliased(PayeeAccount)
    staff = aliased(Contractor)
    replacements = select(account.id).where(
        other.contractor_id == account.contractor_id,
        other.id < account.id,
        other.state != "refused",
        other.checked_at.is_not(None),
        other.number_index != account.number_index,
        account.state != "refused",
    )
    is_paid_later = exists().where(
        PaymentRequest.contract_id == Contract.id,
        PaymentRequest.kind != "retention",
        PaymentRequest.state.not_in(VOID_PAYMENTS),
        func.coalesce(PaymentRequest.released_at, account.entered_at) >= account.entered_at,
    )
    changed = select(func.max(account.entered_at)).where(
        account.id.in_(replacements.correlate(None)),
        account.contractor_id == Contractor.id,
        account.entered_at >= Contract.at,
        is_paid_later.correlate_except(PaymentRequest),
    )
    sharing = select(account.contractor_id).where(
        other.number_index == account.number_index, staff.id == other.contractor_id, staff.kind == "staff"
    )
    return [changed.label("account_changed_at"), Contractor.id.in_(sharing).label("has_staff_account")]


def _join_names(lines: str | None) -> str:
    return " / ".join(sorted(set((lines or "").splitlines())))


def _build_deal(row: Any) -> Deal:
    ruleset = Ruleset.thawed(row.pack_json.encode())
    waited = row.notice_ends_at and not row.urgent_start
    return Deal(
        code=row.code,
        title=row.title,
        kind=row.kind,
        approved=row.approved,
        firm=row.name,
        price=row.price or row.amount,
        amount=row.amount or 0,
        wish=row.wish or "",
        limit=ruleset.quotations_from,
        scale=min(
            1,
            ruleset.quotations_from / _DEFAULTS.quotations_from,
            ruleset.caps[row.kind] / _DEFAULTS.caps[row.kind],
        ),
        needed=row.need or 1,
        invitation=row.invitation or "",
        offer_text=row.offer_text or "",
        offered_days=row.days or 0,
        reason=row.reason or "",
        has_tied_bidders=bool(row.tied_firms),
        has_tied_official=bool(row.tied_people),
        tied_firms=_join_names(row.tied_firms),
        tied_people=_join_names(row.tied_people),
        awarded_on=row.awarded_on or _to_day(row.at),
        notice_until=_to_day(row.notice_ends_at - timedelta(seconds=1)) if waited else None,
        signed_on=row.signed_on,
        starts_on=row.starts_on,
        ends_on=row.ends_on,
        advance=row.advance or 0,
        completion_text=row.completion or "",
        completion_has_photo=bool(row.after_file_id),
        open_faults=row.open_faults,
        account_changed_on=_to_day(row.account_changed_at),
        has_staff_account=bool(row.has_staff_account),
        contract_id=row.contract_id,
        firm_id=row.firm_id,
        hirer_ids=(row.awarded_by, row.by_id),
    )


@built_once
def _select_offers(below: Sequence[str], *, whole: bool) -> Executable:
    was_replaced = exists().where(
        Contract.project_id == Procurement.project_id,
        Contract.contractor_id == Contractor.id,
        Contract.ended_at.is_not(None),
    )
    # Withdrawing an invitation must not hide the prices that it revealed.
    is_withdrawn = Procurement.void_why == WITHDRAWN
    lost_award = exists().where(Award.quotation_id == Quotation.id, Award.cancelled_reason == WITHDRAWN)
    return (
        select(
            Procurement.project_id, Quotation.procurement_id, Quotation.id, Contractor.name, Quotation.text
        )
        .add_columns(cast(Quotation.amount, BigInteger).label("amount"), was_replaced.label("was_replaced"))
        .add_columns((is_withdrawn | lost_award).label("was_withdrawn"))
        .join_from(Procurement, SubjectRow, SubjectRow.id == Procurement.project_id)
        .join(Quotation, Quotation.procurement_id == Procurement.id)
        .join(Contractor, Contractor.id == Quotation.contractor_id)
        .where(
            subjects("project", below, whole),
            Procurement.opened_at.is_not(None),
            Procurement.void_at.is_(None) | is_withdrawn,
        )
        .order_by(Quotation.id)
    )


def _add_offers(deal: Deal, award: Any, quotations: Sequence[Any]) -> None:
    for row in quotations:
        if row.id == award.quotation_id or row.procurement_id > award.procurement_id:
            continue
        is_rival = row.procurement_id == award.procurement_id
        if row.amount:
            offers = deal.rivals if is_rival else deal.earlier_offers
            offers.append(Offer(row.name, row.amount, row.text or "", row.was_replaced))
            if row.was_withdrawn:
                deal.withdrawn_prices.add(row.amount)
        elif is_rival and row.name != deal.firm:
            deal.withdrawn += 1


def _add_performance(deals: Mapping[int, Deal], paths: Sequence[str]) -> None:
    whole = is_district(paths)
    for key, weight, fen, at, text, has_files, taken_at, remarks in db.session.execute(
        *_select_stages(paths, whole=whole)
    ):
        if deal := deals.get(key):
            deal.stages.append(
                Stage(weight, fen, _to_day(at), text or "", has_files, _to_day(taken_at), remarks or "")
            )
    for key, amount, at, days, reason, is_alone in db.session.execute(*_select_changes(paths, whole=whole)):
        if deal := deals.get(key):
            deal.changes.append(Change(amount.fen, at.astimezone(ZONE).date(), days, reason, bool(is_alone)))
    for key, number, amount, day, seller, reading, differences in db.session.execute(
        *_select_bills(paths, whole=whole)
    ):
        if deal := deals.get(key):
            contents = load_contents(reading)
            items = "\n".join(contents.items) if contents else ""
            deal.bills.append(Bill(number, amount.fen, day, seller, items, bool(differences)))


@built_once
def _select_stages(below: Sequence[str], *, whole: bool) -> Executable:
    text = (
        select(Evidence.text)
        .where(Evidence.milestone_id == Milestone.id)
        .order_by(Evidence.id.desc())
        .limit(1)
    )
    submitted = (EvidenceFile.milestone_id == Milestone.id) & EvidenceFile.evidence_id.is_not(None)
    remarks = select(func.aggregate_strings(MilestoneCheck.text, " ")).where(
        MilestoneCheck.milestone_id == Milestone.id,
        MilestoneCheck.passed,
        MilestoneCheck.at >= Milestone.delivered_at,
    )
    completed_at = func.coalesce(Milestone.done_at, Milestone.delivered_at)
    return (
        select(Milestone.contract_id, Milestone.weight, cast(Milestone.amount, BigInteger))
        .add_columns(case((Milestone.state.not_in(("planned", "dropped")), completed_at)))
        .add_columns(text.scalar_subquery(), exists().where(submitted))
        .add_columns(
            select(func.min(EvidenceFile.taken_at)).where(submitted).scalar_subquery(),
            remarks.scalar_subquery(),
        )
        .join_from(Milestone, SubjectRow, SubjectRow.id == Milestone.project_id)
        .join(Project, Project.id == SubjectRow.id)
        .where(subjects("project", below, whole), Project.purchase == "")
        .order_by(Milestone.number)
    )


@built_once
def _select_changes(below: Sequence[str], *, whole: bool) -> Executable:
    return (
        select(
            Variation.contract_id, Variation.amount, Variation.proposed_at, Variation.days, Variation.reason
        )
        .add_columns(~Variation.council & (Variation.proposed_by == Variation.decided_by))
        .join_from(Variation, SubjectRow, SubjectRow.id == Variation.project_id)
        .where(subjects("project", below, whole), Variation.effective_at.is_not(None))
        .order_by(Variation.number)
    )


@built_once
def _select_bills(below: Sequence[str], *, whole: bool) -> Executable:
    """Select the contractors' own invoices. A corrected date does not remove a lead."""
    payment = PaymentRequest
    earliest = case((Invoice.right_day < Invoice.issued_on, Invoice.right_day), else_=Invoice.issued_on)
    return (
        select(
            payment.contract_id,
            payment.number,
            payment.amount,
            earliest,
            Invoice.seller,
            File.invoice_reading,
            payment.invoice_differences,
        )
        .join_from(Invoice, payment, payment.id == Invoice.payment_id)
        .join(SubjectRow, SubjectRow.id == payment.project_id)
        .outerjoin(File, File.id == payment.file_id)
        .where(
            subjects("project", below, whole),
            payment.state.not_in(VOID_PAYMENTS),
            payment.mending_id.is_(None),
        )
        .order_by(payment.number)
    )
