"""Collect a project's dossier. Its text comes from the public log, so redactions apply by construction."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from sqlalchemy import ColumnElement, Select, and_, exists, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files import queries as file_queries
from micro_projects.community.files.models import File
from micro_projects.deliberation.council.sessions.models import AgendaItem
from micro_projects.disclosure.log.models import ContentPart, LogEntry, Notice, NoticeSubject, PostingReport
from micro_projects.disclosure.objections.models import Objection
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.papers.facts import STANDS
from micro_projects.execution.papers.mark_rules import PETTY
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.payments.models import PaymentRequest
from micro_projects.execution.project.actions import get_ruleset
from micro_projects.execution.project.models import Project
from micro_projects.execution.purchases.models import PurchaseReceipt
from micro_projects.execution.services_and_goods.rules import may_purchase
from micro_projects.extensions import db
from micro_projects.kernel.disclosure import disclosure_kinds
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.conditions.models import WrittenPromise
from micro_projects.proposals.prior_review.models import PriorReview
from micro_projects.proposals.proposal.models import Decision, ProposalVersion
from micro_projects.reports.dossier import rules
from micro_projects.voting.rounds.models import RoundProject


class Photo(NamedTuple):
    """A public photo, and the code of the notice whose posting it shows, if any."""

    file: File
    notice: str = ""


@dataclass(slots=True)
class Section:
    """The records of one chapter."""

    title: str
    status: str = "complete"
    entries: list[LogEntry] = field(default_factory=list)
    photos: list[Photo] = field(default_factory=list)


def load_sections(project: Project) -> dict[str, Section]:
    """Return the project's records by chapter, each with its status."""
    sections = {key: Section(chapter.title) for key, chapter in rules.CHAPTERS.items()}
    if project.purchase:
        sections["contract"].title = N_("报销额度")
    notices = db.session.scalars(select(Notice).where(Notice.id.in_(_select_notices(project)))).all()
    query = select(Paper.number, Paper.kind, STANDS).where(Paper.project_id == project.id)
    papers = db.session.execute(query).all() if project.on_paper else []
    chapters = {number: rules.CHAPTER_OF_PAPER[kind] for number, kind, _stands in papers}
    for entry in _list_entries(project, notices):
        chapter = disclosure_kinds[entry.kind].chapter
        if entry.kind.startswith("project.paper"):
            chapter = chapters.get(json.loads(entry.sentence_facts or "{}").get("number"), chapter)
        if chapter:
            sections[chapter].entries.append(entry)
    _add_photos(project, notices, sections)
    documented = _find_posted_kinds(notices)
    imported = select(ImportedProject.stage).where(ImportedProject.project_id == project.id)
    stage = "" if project.proposal_id else db.session.scalar(imported) or ""
    urgent = any(notice.kind == "E8" for notice in notices)
    present = {
        "proposal": project.proposal_id is not None,
        "progress": bool(sections["progress"].photos),
        "other": bool(sections["other"].entries),
    }
    present |= {chapters[number]: True for number, _kind, stands in papers if stands}
    optional = _list_optional_chapters(project)
    for key, section in sections.items():
        if not present.get(
            key, any(disclosure_kinds[entry.kind].completes_chapter for entry in section.entries)
        ):
            section.status = rules.explain_absence(key, project.state, urgent=urgent, imported_at_state=stage)
            if key in optional and section.status != "imported":
                section.status = "not_needed"
        elif key in ("D1", "D2", "D3") and key not in documented:
            section.status = "no_photo"
    is_requested = exists().where(PaymentRequest.project_id == project.id)
    if sections["payments"].status == "not_due" and db.session.scalar(select(is_requested)):
        sections["payments"].status = "under_way"
    return sections


def _list_optional_chapters(project: Project) -> tuple[str, ...]:
    """Return the chapters for which the rules ask no paper of this project."""
    if not project.on_paper:
        return ()
    is_small = may_purchase(project.paperwork, project.procedure_amount, get_ruleset(project))
    optional = ("procurement", "contract", "progress") if is_small else ("progress",)
    return (*optional, "acceptance") if project.is_unfinished or project.approved <= PETTY else optional


def _list_subject_ids(project: Project) -> list[int]:
    """Return the ids of the project and, unless it was imported, its proposal."""
    return [key for key in (project.id, project.proposal_id) if key]


def _select_notices(project: Project) -> Select[int]:
    """Return a subquery for the ids of the notices that list the project or its proposal."""
    return select(NoticeSubject.notice_id).where(NoticeSubject.subject_id.in_(_list_subject_ids(project)))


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


def list_other_items(project: Project) -> defaultdict[str, list[int]]:
    """Return the numbers of the agenda items about other projects by session, except any voted on with this one."""
    query = select(SubjectRow.code, AgendaItem).join(SubjectRow, SubjectRow.id == AgendaItem.session_id)
    rows = db.session.execute(query.where(AgendaItem.session_id.in_(_select_sessions(project)))).all()
    ids = _list_subject_ids(project)
    own = {(code, n) for code, item in rows if item.subject_id in ids for n in (item.number, item.taken_with)}
    others = defaultdict(list)
    for code, item in rows:
        if item.subject_kind in ("proposal", "project") and (code, item.number) not in own:
            others[code].append(item.number)
    return others


def _list_entries(project: Project, notices: Sequence[Notice]) -> Sequence[LogEntry]:
    """Return the log entries about the project and its proposal, with their notices, objections and minutes."""
    ids = _list_subject_ids(project)
    kind = LogEntry.subject_kind
    subject = LogEntry.subject_id
    objections = select(Objection.code).where(
        Objection.notice_id.in_([notice.id for notice in notices]),
        Objection.subject_id.is_(None),  # objections to the procedure are filed under the cycle
        LogEntry.sentence_facts.contains(Objection.code),
    )
    condition = or_(
        and_(kind.in_(("project", "proposal")), subject.in_(ids)),
        and_(
            kind == "session",
            subject.in_(_select_sessions(project)),
            LogEntry.kind.in_(("session.minutes", "departure", "correction")),
        ),
        and_(LogEntry.kind == "correction", LogEntry.subject_code.in_([notice.code for notice in notices])),
        and_(kind == "cycle", subject == project.cycle_id, objections.exists()),
        and_(kind == "cycle", subject == project.cycle_id, LogEntry.kind == "deliberation.session_required"),
        and_(kind == "cycle", subject == project.cycle_id, LogEntry.kind.startswith("prior_review.")),
        *(and_(LogEntry.log_id == notice.log_id, LogEntry.index == notice.log_index) for notice in notices),
    )
    entries = db.session.scalars(select(LogEntry).where(condition))
    return sorted(entries, key=lambda entry: (entry.log_id, entry.index))


def _add_photos(project: Project, notices: Sequence[Notice], sections: dict[str, Section]) -> None:
    by_id = {notice.id: notice for notice in notices}
    query = select(PostingReport.file_id, PostingReport.notice_id).where(PostingReport.notice_id.in_(by_id))
    postings = [(file_id, by_id[key]) for file_id, key in db.session.execute(query) if file_id]
    for file in reversed(file_queries.open_to_all(_match_files(project))):
        if not file.is_photo:
            continue
        posted = [notice for file_id, notice in postings if file_id == file.id]
        for notice in posted:
            chapter = disclosure_kinds[f"notice.{notice.kind}"].chapter or "other"
            sections[chapter].photos.append(Photo(file, notice.code))
        if not posted:
            key = {project.id: "progress", project.proposal_id: "proposal"}.get(file.subject_id, "other")
            sections[key].photos.append(Photo(file))


def _find_posted_kinds(notices: Sequence[Notice]) -> set[str]:
    query = select(Notice.kind).join(PostingReport, PostingReport.notice_id == Notice.id)
    return set(db.session.scalars(query.where(Notice.id.in_(notice.id for notice in notices))))


def _match_files(project: Project) -> ColumnElement[bool]:
    """Return the condition for the files of the project, its proposal, its sessions and its notices."""
    ids = _list_subject_ids(project)
    return or_(
        File.subject_id.in_(ids),
        File.subject_id.in_(_select_sessions(project)),
        File.id.in_(
            select(PostingReport.file_id).where(PostingReport.notice_id.in_(_select_notices(project)))
        ),
        File.id.in_(select(PriorReview.file_id).where(PriorReview.proposal_id.in_(ids))),
        File.id.in_(select(Decision.file_id).where(Decision.proposal_id.in_(ids))),
        File.id.in_(select(WrittenPromise.file_id).where(WrittenPromise.proposal_id.in_(ids))),
    )


def list_attachments(project: Project) -> Sequence[File]:
    """Return the dossier's files, public or not, except redacted and hidden ones."""
    scans = select(PaperScan.file_id).join(Paper).where(Paper.project_id == project.id)
    unconfirmed = scans.except_(scans.where(Paper.confirmed_at.is_not(None)))
    return file_queries.list_unrestricted(_match_files(project) & File.id.not_in(unconfirmed))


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


def load_parts(entries: Sequence[LogEntry]) -> dict[tuple[int, int], dict[str, ContentPart]]:
    """Return the text and facts of log entries by (log id, index) and part name."""
    query = select(ContentPart).where(
        ContentPart.log_id.in_({entry.log_id for entry in entries}),
        ContentPart.index.in_({entry.index for entry in entries}),
        (ContentPart.media == "text/plain") | (ContentPart.name == "facts"),
    )
    parts: dict[tuple[int, int], dict[str, ContentPart]] = defaultdict(dict)
    for part in db.session.scalars(query):
        parts[part.log_id, part.index][part.name] = part
    return parts


def find_final_text(project: Project) -> ProposalVersion | None:
    """Return the last version of the project's proposal, if it has one."""
    query = select(ProposalVersion).where(ProposalVersion.proposal_id.in_(_list_subject_ids(project)))
    return db.session.scalars(query.order_by(ProposalVersion.number.desc()).limit(1)).first()
