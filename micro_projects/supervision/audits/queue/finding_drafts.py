"""Fill in a finding from the lead that the request names."""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime

from flask import request
from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people import independence
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.supervision.audits.flags.examination_actions import record_examination
from micro_projects.supervision.audits.flags.examination_models import FlagExamination
from micro_projects.supervision.audits.flags.lead_views import CHANGED, read_selection
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.findings.queries import contractor_person
from micro_projects.supervision.oversight.hookspecs import FindingDraft
from micro_projects.web.access import may
from micro_projects.web.context import get_actor, now
from micro_projects.web.formatting import day
lazy from micro_projects.supervision.audits.flags.check import LOW
lazy from micro_projects.supervision.audits.flags.spending.catalogue import SpendingLead
lazy from micro_projects.supervision.audits.flags.spending.rows import Expense
lazy from micro_projects.supervision.audits.queue.leads import CHECKS, QueuedLead, load_leads


def draft_finding(subject: SubjectRow) -> FindingDraft | None:
    """Return the draft for the query string's ``flag`` and ``lead``. Only the area's auditors get one."""
    actor = get_actor()
    flag = request.args.get("flag", "")
    key = request.args.get("lead", "")
    if flag not in CHECKS or not may(actor, "audit.read", subject.place_id, subject.path):
        return None
    lead = _find_lead(subject, flag, key)
    if lead is None:
        require(request.method == "POST", CHANGED)  # a finding that is already written stands by itself
        return None

    def close_lead(finding: Finding, at: datetime) -> None:
        """Take the lead off the queue, unless the auditor also handles the area's affairs or did the act."""
        if independence.audits(actor, subject.path) and actor.id not in lead.people:
            place = place_queries.by_id(subject.place_id)
            record_examination(actor, place, flag, key, finding.code, at, finding_id=finding.id)

    raised_codes = [examination.note for examination, _name in lead.entry.notes if examination.finding_id]
    return FindingDraft(
        text="\n".join([lead.sentence, *map(_describe_receipt, _get_receipts(lead))]),
        severity="note" if lead.check.seriousness == LOW else "defect",
        amount=_find_undemanded_loss(subject, lead) or None,
        office=_choose_office(subject, lead),
        url_args={"flag": flag, "lead": key, **read_selection().args},
        on_raised=close_lead,
        earlier_code=raised_codes[-1] if raised_codes else "",
    )


def _find_lead(subject: SubjectRow, flag: str, key: str) -> QueuedLead | None:
    selection = read_selection()
    leads = load_leads(get_actor(), selection.paths, selection.period, now(), only=flag)
    return next((row for row in leads if row.entry.key == key and subject.code in row.subjects), None)


def _get_receipts(lead: QueuedLead | None) -> Mapping[Expense, int]:
    return lead.entry.row.observation.receipts if lead and isinstance(lead.entry.row, SpendingLead) else {}


def _describe_receipt(receipt: Expense) -> str:
    facts = [receipt.seller, receipt.title, day(receipt.day, weekday=False), receipt.number]
    share = _("，本项目分摊%(amount)s", amount=Money(receipt.share)) if receipt.share else ""
    listed = _("，").join(filter(None, [*facts, str(Money(receipt.total))]))
    return str(_("票据：%(facts)s%(share)s。", facts=listed, share=share))


def _find_undemanded_loss(subject: SubjectRow, lead: QueuedLead) -> Money | None:
    """Return the loss that a lead shows, less any of it that a standing finding may already demand."""
    query = select(FlagExamination.flag, FlagExamination.key).outerjoin_from(Finding, FlagExamination)
    is_withdrawn = (Finding.state == "closed") & (Finding.answers == 0)
    query = query.where(Finding.about_id == subject.id, Finding.amount.is_not(None), ~is_withdrawn)
    row = lead.entry.row
    losses = _get_receipts(lead)
    for flag, key in db.session.execute(query).all():
        earlier = _find_lead(subject, flag, key) if losses and flag in CHECKS else None
        taken = _get_receipts(earlier)
        if not (earlier and any(taken.values())) or row.is_corrected or earlier.entry.row.is_corrected:
            return None  # only unchanged receipts tell one sum from another
        losses = {receipt: fen for receipt, fen in losses.items() if not taken.get(receipt)}
    if isinstance(row, SpendingLead):
        return Money(min(row.observation.loss + sum(losses.values()), row.amount))
    is_repair = lead.check.code == "warranty_repair" and row.subjects[0] == subject.code
    return funds_queries.balance(subject.id, "paid") if is_repair and row.shows_loss else None


def _choose_office(subject: SubjectRow, lead: QueuedLead) -> str:
    """Return who claimed the money, for a lead about receipts or invoices; otherwise who handled the step."""
    is_about_claim = isinstance(lead.entry.row, SpendingLead) and lead.check.section == "payments"
    if not is_about_claim or lead.check.code == "doubtful_account":
        return lead.office
    if db.session.get_one(Project, subject.id).purchase:
        return "worker"
    return "contractor" if contractor_person(subject.id) else "officer"
