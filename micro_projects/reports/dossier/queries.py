"""The meetings, notices and files that belong to a project."""

from __future__ import annotations

from collections.abc import Sequence
from operator import itemgetter
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, exists, literal, or_, select, union_all

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.models import File
from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.paper_records.models import PaperRecord
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.disclosure.log.models import Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.objections.models import Objection
from micro_projects.disclosure.printouts.models import NoticeSheet
from micro_projects.execution.on_screen.external_awards.models import ExternalAward
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.models import Procurement
from micro_projects.execution.on_screen.purchases.models import PurchaseReceipt
from micro_projects.execution.on_screen.services_and_goods.models import DeliveryLine
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.papers.sheet_models import ScannedPage
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import VOID_PAYMENTS
from micro_projects.extensions import db
from micro_projects.proposals.conditions.models import WrittenPromise
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal.models import Decision, ProposalVersion
from micro_projects.reports.rules import group_rows
from micro_projects.supervision.oversight.outside.queries import select_project_scans
from micro_projects.voting.rounds.models import RoundProject


class Photo(NamedTuple):
    """A public photo, and the code of the notice whose posting it shows, if any."""

    file: File
    notice: str = ""


def _list_subject_ids(project: Project) -> list[int]:
    return [key for key in (project.id, project.proposal_id) if key]


def _select_notices(project: Project) -> Select[int]:
    listed = select(NoticeSubject.notice_id).where(NoticeSubject.subject_id.in_(_list_subject_ids(project)))
    return (
        select(Notice.id).where(Notice.id.in_(listed) | (Notice.owner_code == project.code)).correlate(None)
    )


def _select_sessions(project: Project) -> Select[int]:
    """Return a subquery for the ids of the sessions that dealt with the project, its proposal or its vote."""
    ids = _list_subject_ids(project)
    cycle_rounds = select(SubjectRow.id).where(
        SubjectRow.cycle_id == project.cycle_id, SubjectRow.kind == "round"
    )
    rounds = select(RoundProject.round_id).where(
        RoundProject.round_id.in_(cycle_rounds), RoundProject.proposal_id.in_(ids)
    )
    return select(AgendaItem.session_id).where(
        AgendaItem.subject_id.in_(ids) | AgendaItem.subject_id.in_(rounds)
    )


def list_meetings(project: Project) -> list[tuple[CouncilSession, int | None]]:
    """Return the meetings that have minutes, in order, each with the file id of its confirmed signed record."""
    scan = select(PaperRecord.scan_id).where(
        PaperRecord.session_id == CouncilSession.id, PaperRecord.confirmed
    )
    query = (
        select(CouncilSession, scan.order_by(PaperRecord.id.desc()).limit(1).scalar_subquery())
        .where(CouncilSession.id.in_(_select_sessions(project)))
        .where(exists().where(Minutes.session_id == CouncilSession.id))
        .order_by(CouncilSession.opened_at)
    )
    return [(session, scan_id) for session, scan_id in db.session.execute(query)]


class PostedNotice(NamedTuple):
    """A notice with its postings, and the hash of its newest sheet unless it has none yet."""

    notice: Notice
    postings: Sequence[PostingReport]
    sheet_hash: bytes | None


def list_notices(project: Project) -> list[PostedNotice]:
    sheet = select(NoticeSheet.sha256).where(NoticeSheet.notice_id == Notice.id, NoticeSheet.form == "a4")
    query = select(Notice, sheet.order_by(NoticeSheet.edition.desc()).limit(1).scalar_subquery())
    rows = db.session.execute(query.where(Notice.id.in_(_select_notices(project))).order_by(Notice.id)).all()
    reports = select(PostingReport).where(PostingReport.notice_id.in_([row[0].id for row in rows]))
    postings = group_rows(db.session.scalars(reports.order_by(PostingReport.id)), lambda row: row.notice_id)
    return [PostedNotice(notice, postings[notice.id], sheet_hash) for notice, sheet_hash in rows]


def list_objections(project: Project) -> list[tuple[Objection, Notice]]:
    """Return the objections to the project, to its proposal or to the procedure of their notices, oldest first."""
    query = (
        select(Objection, Notice)
        .join(Notice, Notice.id == Objection.notice_id)
        .where(Objection.notice_id.in_(_select_notices(project)))
        .where(or_(*map(Objection.concerns, _list_subject_ids(project)), Notice.owner_code == project.code))
    )
    return [(objection, notice) for objection, notice in db.session.execute(query.order_by(Objection.id))]


def list_photos(project: Project) -> list[Photo]:
    """Return the public photos, oldest first; one that shows several notices, once for each."""
    query = select(PostingReport.file_id, Notice.code).join(Notice, Notice.id == PostingReport.notice_id)
    posted = group_rows(
        db.session.execute(query.where(Notice.id.in_(_select_notices(project)))), itemgetter(0)
    )
    return [
        Photo(file, code)
        for file in reversed(file_queries.open_to_all(_match_files(project)))
        if file.is_photo
        for code in [row.code for row in posted[file.id]] or [""]
    ]


def load_signed_files(project: Project) -> dict[int | None, str]:
    """Return the chapter of each document that a step on screen holds, by file id. A replaced upload has none."""
    ids = _list_subject_ids(project)
    own = [(model.file_id, model.proposal_id.in_(ids)) for model in (PriorReview, Decision, WrittenPromise)]
    procurements = select(Procurement.id).where(Procurement.project_id == project.id)
    is_live = (PaymentRequest.project_id == project.id) & PaymentRequest.state.not_in(VOID_PAYMENTS)
    later = [
        (ExternalAward.file_id, ExternalAward.procurement_id.in_(procurements)),
        (DeliveryLine.sheet_file_id, DeliveryLine.project_id == project.id),
        (PaymentRequest.file_id, is_live),
        (PurchaseReceipt.file_id, PurchaseReceipt.payment_id.in_(select(PaymentRequest.id).where(is_live))),
    ]
    selects = (
        select(column, literal(chapter)).where(condition, column.is_not(None))
        for chapter, sources in (("application", own), ("papers", later))
        for column, condition in sources
    )
    return {row[0]: row[1] for row in db.session.execute(union_all(*selects))}


def _match_files(project: Project) -> ColumnElement[bool]:
    """Return the condition for the files of the project, its proposal, its sessions and its notices."""
    ids = _list_subject_ids(project)
    return or_(
        File.subject_id.in_(ids),
        File.subject_id.in_(_select_sessions(project)),
        File.id.in_(
            select(PostingReport.file_id).where(PostingReport.notice_id.in_(_select_notices(project)))
        ),
        File.id.in_(select(PaperScan.file_id).join(Paper).where(Paper.project_id == project.id)),
        File.id.in_(select(PriorReview.file_id).where(PriorReview.proposal_id.in_(ids))),
        File.id.in_(select(Decision.file_id).where(Decision.proposal_id.in_(ids))),
        File.id.in_(select(WrittenPromise.file_id).where(WrittenPromise.proposal_id.in_(ids))),
        File.id.in_(select_project_scans(project.id)),
    )


def list_attachments(project: Project) -> Sequence[File]:
    """Return the dossier's files, public or not, except redacted and hidden ones."""
    scans = select(PaperScan.file_id).join(Paper).where(Paper.project_id == project.id)
    # A page that an earlier release took off a draft still names its project, but may be another's paper.
    is_scan = File.id.in_(scans) | exists().where(ScannedPage.file_id == File.id)
    is_confirmed = File.id.in_(scans.where(Paper.confirmed_at.is_not(None)))
    return file_queries.list_unrestricted(_match_files(project) & (~is_scan | is_confirmed))


def load_scanned_papers(project: Project) -> dict[int, tuple[Paper, bool]]:
    """Return the confirmed paper that each scan shows, and whether it still counts, by file id."""
    query = select(PaperScan.file_id, Paper, STANDS).join_from(PaperScan, Paper)
    query = query.where(Paper.project_id == project.id, Paper.confirmed_at.is_not(None))
    return {
        file_id: (paper, bool(stands))
        for file_id, paper, stands in db.session.execute(query.order_by(Paper.number))
    }


def load_posted_notices(project: Project) -> dict[int | None, str]:
    """Return the kind of notice whose posting each photo shows, by file id."""
    query = select(PostingReport.file_id, Notice.kind).join(Notice, Notice.id == PostingReport.notice_id)
    return {
        row.file_id: row.kind
        for row in db.session.execute(query.where(Notice.id.in_(_select_notices(project))))
    }


def load_vouchers(project: Project) -> dict[int | None, tuple[int, str]]:
    """Return the payment's number and the document's own number for each invoice and receipt, by file id."""
    invoices = select(PaymentRequest.file_id, PaymentRequest.number, PaymentRequest.invoice_number)
    receipts = select(PurchaseReceipt.file_id, PaymentRequest.number, PurchaseReceipt.number).join_from(
        PurchaseReceipt, PaymentRequest, PaymentRequest.id == PurchaseReceipt.payment_id
    )
    of_project = PaymentRequest.project_id == project.id
    rows = db.session.execute(invoices.where(of_project).union_all(receipts.where(of_project)))
    return {file_id: (payment, number) for file_id, payment, number in rows}


def find_final_text(project: Project) -> ProposalVersion | None:
    query = select(ProposalVersion).where(ProposalVersion.proposal_id.in_(_list_subject_ids(project)))
    return db.session.scalars(query.order_by(ProposalVersion.number.desc()).limit(1)).first()
