"""Load the district's records for the peer comparisons, in a fixed number of queries."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from datetime import date, timedelta
from functools import cache
from typing import Any

from sqlalchemy import (
    BigInteger,
    Boolean,
    ColumnElement,
    CompoundSelect,
    Select,
    cast,
    exists,
    func,
    literal,
    null,
    select,
    union,
    union_all,
)
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.recusals.rules import Location
from micro_projects.deliberation.discussion.opinions.models import Opinion, OpinionItem
from micro_projects.execution.contractors.models import Contractor, ContractorMatchHash
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.money.bank.models import PayeeAccount
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem, CheckItemEvent
from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.milestones.models import (
    Evidence,
    EvidenceFile,
    Milestone,
    MilestoneCheck,
)
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Award, Procurement, Quotation
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.settlement.models import PenaltyWaiver
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.proposals.locations.models import ProposalPoint
from micro_projects.proposals.proposal.models import Decision, Proposal, Screening
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.earlier_queries import load_history
from micro_projects.supervision.audits.flags.earlier_rules import (
    Undone,
)
from micro_projects.supervision.audits.flags.money_queries import list_bids
from micro_projects.supervision.audits.flags.paper_queries import (
    PaperWork,
    get_opening,
    get_price,
    get_supplier_key,
    load_paper_works,
)
from micro_projects.supervision.audits.flags.peers.earlier_records import add_history
from micro_projects.supervision.audits.flags.peers.participation_queries import add_activity, add_turnout
from micro_projects.supervision.audits.flags.peers.rows import (
    Party,
    Photo,
    PriceRow,
    ReceiptRow,
    Records,
    Step,
    Work,
)
from micro_projects.supervision.audits.flags.rules import ANSWERS
from micro_projects.supervision.audits.flags.scope import place_name
from micro_projects.supervision.oversight.models import Supervisor
from micro_projects.supervision.oversight.visits.models import Inspection, InspectionPhoto
from micro_projects.web.formatting import ZONE


def load_records(history: Sequence[Undone] | None = None) -> Records:
    """Return the records of the whole district: a community's peers lie outside it."""
    bids = list_bids()
    tenders = group_by(bids, lambda bid: bid.invitation).values()
    contested = {tender[0].code for tender in tenders if len(tender) > 1}
    works = {row.id: _build_work(row, row.code in contested) for row in db.session.execute(_select_works())}
    _add_receipts(works)
    _add_papers(works, load_paper_works())
    records = Records(
        works=list(works.values()),
        steps=_add_people(works),
        bids=bids,
        prices=_list_prices(),
        photos=list(_list_photos(works)),
        imported=list(_list_imported()),
        links=_list_links(),
    )
    add_turnout(records)
    add_activity(records)
    add_history(records, load_history() if history is None else history)
    return records


def load_nearby_records(projects: Sequence[Project], history: Sequence[Undone] = ()) -> Records:
    """Return only the projects and photos of these projects' communities, and of projects with an identical photo."""
    copy = aliased(File)
    places = {project.place_id for project in projects}
    nearby: CompoundSelect[int] = union(
        select(SubjectRow.id).where(SubjectRow.kind == "project", SubjectRow.place_id.in_(places)),
        select(copy.subject_id).where(
            File.subject_id.in_([project.id for project in projects]),
            File.width.is_not(None),
            copy.sha256 == File.sha256,
        ),
    )
    bids = select(func.count(Quotation.amount)).where(Quotation.procurement_id == Procurement.id)
    contested = exists().where(
        Procurement.project_id == Project.id, Procurement.void_at.is_(None), bids.scalar_subquery() > 1
    )
    query = _select_works().add_columns(Project.author_id, contested.label("contested"))
    works = {}
    for row in db.session.execute(query.where(Project.id.in_(select(nearby.subquery())))):
        works[row.id] = _build_work(row, row.contested)
        if row.author_id:
            works[row.id].people.add(Party("author", row.author_id, ""))
    _add_receipts(works, PaymentRequest.project_id.in_(works))
    _add_papers(works, load_paper_works(SubjectRow.id.in_(works)))
    records = Records(
        works=list(works.values()),
        photos=list(_list_photos(works, File.subject_id.in_(works))),
        imported=list(_list_imported(Place.id.in_(places))),
        links=_list_links(),
    )
    add_history(records, history)
    return records


def _select_works() -> Select[*tuple[Any, ...]]:
    """Select each project with its current contract. A reimbursement's contract is only a ceiling and is left out."""
    parent = aliased(Place)
    amount = cast(Variation.amount, BigInteger)
    varied = (
        select(Variation.contract_id, func.sum(amount).filter(amount > 0).label("varied"))
        .add_columns(func.sum(Variation.days).label("extra_days"))
        .where(Variation.effective_at.is_not(None))
        .group_by(Variation.contract_id)
        .subquery()
    )
    waived = select(func.max(cast(PenaltyWaiver.was, BigInteger) - cast(PenaltyWaiver.stands, BigInteger)))
    point = select(func.max(ProposalPoint.id)).where(ProposalPoint.proposal_id == Project.proposal_id)
    current = (Contract.project_id == Project.id) & Contract.ended_at.is_(None) & (Project.purchase == "")
    return (
        select(Project.id, SubjectRow.code, Project.title, Project.kind, Project.location, Project.born_at)
        .add_columns(Project.approved, Project.cap, Project.simplified, Project.purchase, Cycle.pack_json)
        .add_columns(
            SubjectRow.place_id, place_name().label("place"), Place.parent_id, parent.name.label("parent")
        )
        .add_columns(
            Contract.amount, Contract.signed_on, Contract.contractor_id, Contractor.name.label("firm")
        )
        .add_columns(varied.c.varied, varied.c.extra_days, Evaluation.answers, Evaluation.yes)
        .add_columns(ProposalPoint.lon, ProposalPoint.lat, Project.in_use_on, Project.retention_until)
        .add_columns(waived.where(PenaltyWaiver.project_id == Project.id).label("waived"))
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .join(Place, Place.id == SubjectRow.place_id)
        .outerjoin(parent, parent.id == Place.parent_id)
        .outerjoin(Contract, current)
        .outerjoin(Contractor, Contractor.id == Contract.contractor_id)
        .outerjoin(varied, varied.c.contract_id == Contract.id)
        .outerjoin(Evaluation, (Evaluation.project_id == Project.id) & (Evaluation.number == 1))
        .outerjoin(ProposalPoint, ProposalPoint.id == point.correlate(Project).scalar_subquery())
        .order_by(Project.id)
    )


def _build_work(row: Any, contested: bool) -> Work:
    ruleset = Ruleset.thawed(row.pack_json.encode())
    limits = [row.cap.fen]
    if not contested:
        limits.append(ruleset.quotations_from)
    if row.simplified:
        limits.append(ruleset.simplified_limit)
    approved_on = row.born_at.astimezone(ZONE).date()
    has_warranty = row.in_use_on and row.retention_until
    return Work(
        code=row.code,
        title=row.title,
        kind=row.kind,
        community=Party("community", row.place_id, row.place),
        subdistrict=Party("subdistrict", row.parent_id, row.parent),
        day=row.signed_on or approved_on,
        approved=row.approved.fen,
        amount=row.amount.fen if row.amount else 0,
        provider=Party("contractor", row.contractor_id, row.firm) if row.contractor_id else None,
        limits=tuple(limits),
        location=row.location,
        point=None if row.lon is None else Location(row.lon, row.lat),
        varied=int(row.varied or 0),
        extra_days=int(row.extra_days or 0),
        waived=int(row.waived or 0),
        unsolved=1 - row.yes / row.answers if row.yes is not None and row.answers >= ANSWERS else None,
        reimbursed=bool(row.purchase),
        approved_on=approved_on,
        warranty=(row.in_use_on, row.retention_until - timedelta(1)) if has_warranty else None,
    )


def _add_receipts(works: dict[int, Work], *conditions: ColumnElement[bool]) -> None:
    """Give each reimbursed project the total of its receipts, and the seller of the largest as its provider."""
    query = (
        select(
            PurchaseReceipt.id,
            PurchaseReceipt.payment_id,
            PaymentRequest.state,
            PurchaseReceipt.project_id,
            PurchaseReceipt.seller,
            PurchaseReceipt.seller_told,
            func.coalesce(PurchaseReceipt.share, PurchaseReceipt.amount),
        )
        .join(PaymentRequest, PaymentRequest.id == PurchaseReceipt.payment_id)
        .where(*conditions)
        .order_by(PurchaseReceipt.amount, PurchaseReceipt.id)
    )
    for receipt_id, payment_id, state, project, seller, public_name, amount in db.session.execute(query):
        if work := works.get(project):
            shop = Party("shop", "".join(seller.split()), public_name or "")
            work.receipts.append(ReceiptRow(receipt_id, payment_id, shop, amount.fen))
            if state not in VOID_PAYMENTS:
                work.amount += amount.fen
                work.provider = shop


def _add_papers(works: dict[int, Work], on_paper: Mapping[str, PaperWork]) -> None:
    """Give each project on paper the supplier, amount and day that it has none of on screen."""
    for papers in on_paper.values():
        if not (work := works.get(papers.project.id)):
            continue
        work.varied += sum(fen for fen in papers.changes if fen > 0)
        if papers.has_rivals:
            work.limits = tuple(fen for fen in work.limits if fen != papers.ruleset.quotations_from)
        if work.provider:
            continue
        if papers.orders:
            order = papers.orders[-1]
            opening = get_opening(order)
            work.provider = Party(
                "contractor" if opening.contractor_id else "shop", get_supplier_key(order), order.party
            )
            work.amount, work.day = get_price(order).fen, opening.day
        elif expenses := [expense for expense in papers.expenses if expense.seller]:
            largest = max(expenses, key=lambda expense: expense.total)
            work.provider = Party("shop", "".join(largest.seller.split()), largest.seller)
            work.amount, work.reimbursed = sum(expense.charged for expense in expenses), True


def _select_step(
    role: Any, project: Any, person: Any, at: Any = None, since: Any = None, passed: Any = None
) -> Select[*tuple[Any, ...]]:
    """Select who acted on a project in a role and, where known, when, from when they could, and with what result."""
    never = cast(null(), Award.at.type)
    return select(
        (literal(role) if isinstance(role, str) else role).label("role"),
        project.label("project"),
        person.label("person"),
        (never if at is None else at).label("at"),
        (never if since is None else since).label("since"),
        (cast(null(), Boolean) if passed is None else passed).label("passed"),
    )


def _select_steps() -> list[Select[*tuple[Any, ...]]]:
    """Select every kind of involvement in a project."""
    step = _select_step
    pay = PaymentRequest
    check = MilestoneCheck
    final = Acceptance
    delivered = select(func.max(Evidence.at)).where(
        Evidence.milestone_id == check.milestone_id, Evidence.at <= check.at
    )
    proposal = Project.proposal_id
    return [
        step("awarder", Award.project_id, Award.by_id, Award.at),
        step("author", Project.id, Project.author_id),
        step("assistant", Project.id, Proposal.entered_by).where(Proposal.id == proposal),
        step("screener", Project.id, Screening.decided_by, Screening.decided_at).where(
            Screening.proposal_id == proposal
        ),
        step("pricer", Project.id, Opinion.by_id, Opinion.at).where(
            Opinion.proposal_id == proposal, Opinion.kind == "price"
        ),
        step("approver", Project.id, Decision.by_id, Decision.at).where(Decision.proposal_id == proposal),
        step("opener", Procurement.project_id, Procurement.opened_by, Procurement.opened_at),
        step(
            "variation",
            Variation.project_id,
            Variation.decided_by,
            Variation.effective_at,
            Variation.proposed_at,
        ).where(~Variation.council),
        step("waiver", PenaltyWaiver.project_id, PenaltyWaiver.by_id, PenaltyWaiver.at),
        step("supervisor", Supervisor.project_id, Supervisor.person_id).where(
            Supervisor.holding_id.is_not(None)
        ),
        step("visitor", Inspection.project_id, Inspection.by_id, Inspection.at).where(Inspection.shows == ""),
        step(
            check.kind, Milestone.project_id, check.by_id, check.at, delivered.scalar_subquery(), check.passed
        ).where(Milestone.id == check.milestone_id),
        step(
            "cosigner",
            final.project_id,
            final.cosigned_by,
            final.cosigned_at,
            final.requested_at,
            final.failed_at.is_(None),
        ),
        step(
            "acceptor",
            final.project_id,
            final.confirmed_by,
            final.confirmed_at,
            final.requested_at,
            final.failed_at.is_(None),
        ),
        step("buyer", Project.id, pay.requested_by).where(
            pay.project_id == Project.id, Project.purchase != ""
        ),
        step("payment_checker", pay.project_id, pay.verified_by, pay.verified_at, pay.requested_at),
        step("payer", pay.project_id, pay.released_by, pay.released_at, pay.verified_at),
    ]


def _add_people(works: dict[int, Work]) -> list[Step]:
    """Add the people involved to each project, under their public names, and return their timed steps."""
    involved = union_all(*_select_steps()).subquery()
    query = select(involved, Person.public_name).join(Person, Person.id == involved.c.person)
    steps = []
    get_party = cache(Party)
    for role, project, person_id, at, since, passed, name in db.session.execute(query).all():
        if not (work := works.get(project)):  # approved while this page was loading
            continue
        person = get_party(role, person_id, name)
        # These roles exist only on varied projects, so by them every project would seem varied.
        if role not in ("variation", "waiver"):
            work.people.add(person)
        if at:
            minutes = (at - since).total_seconds() / 60 if since else None
            steps.append(Step(work.code, person, at.astimezone(ZONE), minutes, passed))
    return steps


def _list_prices() -> list[PriceRow]:
    latest = select(func.max(Opinion.id)).where(Opinion.kind == "price").group_by(Opinion.proposal_id)
    query = (
        select(
            SubjectRow.code, OpinionItem.item, OpinionItem.unit, OpinionItem.unit_price, OpinionItem.amount
        )
        .join_from(OpinionItem, Opinion, Opinion.id == OpinionItem.opinion_id)
        .join(SubjectRow, SubjectRow.id == Opinion.proposal_id)
        .where(Opinion.id.in_(latest.correlate(None)))
        .order_by(Opinion.id, OpinionItem.number)
    )
    return [
        PriceRow(code, item, unit, price.fen, amount.fen)
        for code, item, unit, price, amount in db.session.execute(query)
    ]


def _list_photos(works: dict[int, Work], *conditions: ColumnElement[bool]) -> Iterator[Photo]:
    """Yield the unredacted photos of milestones, checks, site visits and acceptances."""
    unstaged = literal(""), literal(0)
    used = union_all(
        select(
            Milestone.project_id, EvidenceFile.file_id, literal("milestone").label("series"), Milestone.id
        ).where(Milestone.id == EvidenceFile.milestone_id, EvidenceFile.evidence_id.is_not(None)),
        select(Acceptance.project_id, Acceptance.before_file_id, literal("acceptance"), literal(0)),
        select(Acceptance.project_id, Acceptance.after_file_id, literal("acceptance"), literal(1)),
        select(Milestone.project_id, MilestoneCheck.file_id, *unstaged).where(
            Milestone.id == MilestoneCheck.milestone_id
        ),
        select(Inspection.project_id, InspectionPhoto.file_id, *unstaged).where(
            Inspection.id == InspectionPhoto.inspection_id
        ),
        select(Acceptance.project_id, CheckItemEvent.file_id, *unstaged).where(
            CheckItem.id == CheckItemEvent.item_id, Acceptance.id == CheckItem.acceptance_id
        ),
    ).subquery()
    query = (
        select(
            used,
            File.perceptual_hash,
            File.token,
            File.public,
            EvidenceFile.taken_at,
            EvidenceFile.lon,
            EvidenceFile.lat,
        )
        .join_from(used, File, File.id == used.c.file_id)
        .outerjoin(EvidenceFile, EvidenceFile.file_id == File.id)
        .where(File.width.is_not(None), File.sealed_alt.is_(None), *conditions)
        .order_by(File.id)
    )
    for project, file, series, stage, hashes, token, public, taken, lon, lat in db.session.execute(query):
        if work := works.get(project):
            yield Photo(
                work.code,
                file,
                tuple(int(hex_hash, 16) for hex_hash in (hashes or "").split()),
                series,
                stage,
                taken_on=taken.astimezone(ZONE).date() if taken else None,
                point=None if lon is None else Location(lon, lat),
                url=f"/files/{token}/960" if public else "",
            )


def _list_imported(*conditions: ColumnElement[bool]) -> Iterator[Work]:
    """Yield the ledger lines that did not become projects here. An undated one counts from the middle of its year."""
    query = (
        select(ImportedProject, place_name())
        .join(Place, Place.id == ImportedProject.place_id)
        .where(ImportedProject.project_id.is_(None), ImportedProject.withdrawn_at.is_(None), *conditions)
    )
    for line, name in db.session.execute(query):
        place = Party("community", line.place_id, name)
        fen = (line.contracted or line.budget).fen
        day = line.approved_on or line.finished_on or date(line.year, 7, 1)
        yield Work(line.code, line.title, line.kind, place, place, day, fen, fen, location=line.location)


def _list_links() -> list[tuple[bytes, Party]]:
    """Return the keyed hashes of contractors' present and former accounts, phone numbers and addresses."""
    marks = union(
        select(ContractorMatchHash.mark, ContractorMatchHash.contractor_id).where(
            ContractorMatchHash.kind.in_(("phone", "address"))
        ),
        select(PayeeAccount.number_index, PayeeAccount.contractor_id),
    ).subquery()
    query = select(marks, Contractor.name).join(Contractor, Contractor.id == marks.c.contractor_id)
    rows = db.session.execute(query.where(Contractor.kind != "staff"))
    return [(mark, Party("contractor", contractor_id, name)) for mark, contractor_id, name in rows]
