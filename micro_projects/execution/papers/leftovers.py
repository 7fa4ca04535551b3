"""Projects that an earlier release began with forms which no longer exist. They finish on paper.

What was finished on screen already counts as a fact, so only an unpaid claim becomes a draft.
"""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import exists, func, select

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.disclosure.redactions.redacted_columns import or_blank
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.purchases.payee_queries import get_payee
from micro_projects.execution.on_screen.purchases.queries import find_claim, list_receipts
from micro_projects.execution.papers.models import Paper, PaperLine, PaperScan
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.impossible_tasks import IS_IMPOSSIBLE, IS_PURCHASE, end_impossible_tasks
from micro_projects.execution.project.machine import FOLLOWS_PAPERS, KEPT
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR

UNSETTLED = tuple(state for state in FOLLOWS_PAPERS if state != "settled")
_HAS_PAPERS = exists().where(Paper.project_id == Project.id)


def draft_claim(claim: PaymentRequest) -> Paper:
    """Return an unpaid claim as a draft. It has no day and no signers, because nobody has paid yet."""
    payee = get_payee(claim)
    paper = Paper(
        project_id=claim.project_id,
        kind="release" if claim.kind in KEPT else "payment",
        amount=claim.amount - claim.withheld,
        withheld=claim.withheld,
        party=payee.name,
    )
    if payee.kind == "staff":
        paper.kind, paper.payee_id = "reimbursement", payee.person_id
    else:
        paper.contractor_id = payee.id
    receipts = list_receipts(claim.id)
    paper.lines = [
        PaperLine(
            name=or_blank(receipt.seller_told),
            amount=receipt.amount,
            day=receipt.issued_on,
            invoice_number=receipt.number,
            share=receipt.share,
        )
        for receipt, _scan in receipts
    ]
    if payee.kind == "seller":  # its name may have been redacted on the receipts
        paper.party = paper.lines[0].name
    file_ids = dict.fromkeys([claim.file_id, *(scan.id for _receipt, scan in receipts)])
    paper.scans = [PaperScan(file_id=file_id) for file_id in file_ids if file_id]
    return paper


def list_left_over() -> list[str]:
    """Return a key for each project with an impossible task or an undrafted claim: its id and its last task's."""
    task_ids = select(ProjectTask.project_id).join(Project, Project.id == ProjectTask.project_id)
    is_undrafted = IS_PURCHASE & Project.state.in_(UNSETTLED) & ~_HAS_PAPERS
    last_task = select(func.max(ProjectTask.id)).where(ProjectTask.project_id == Project.id)
    query = select(Project.id, last_task.scalar_subquery()).where(
        Project.id.in_(task_ids.where(IS_IMPOSSIBLE).correlate(None)) | is_undrafted
    )
    return [f"{project_id}:{last_task_id}" for project_id, last_task_id in db.session.execute(query)]


def prepare_for_papers(key: str, now: datetime) -> None:
    """End the tasks that nobody can do any more, and draft a purchase's claim, which can no longer be released."""
    project = project_queries.by_id(int(key.partition(":")[0]))
    end_impossible_tasks(project, now)
    claim = find_claim(project.id) if project.purchase else None
    if (
        claim
        and claim.state != "released"
        and not db.session.scalar(select(Project.id).where(Project.id == project.id, _HAS_PAPERS))
    ):
        db.session.add(draft_claim(claim))
        write_audit_entry(CLOCK_ACTOR, "project.save_draft_papers", project.ref, now, count=1)
