"""The dossier's sheets on what happened on site: the updates, and each reported fault with its repair."""

from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.updates.queries import load_histories
from micro_projects.execution.project.updates.rules import STATUSES
from micro_projects.neighbourhood.service_requests.fault_queries import Fault, Step, list_faults
from micro_projects.reports.dossier.fact_sheets import format_real_day
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Data, Document


def list_site_documents(project: Project) -> list[tuple[Document, str]]:
    """Return each sheet that has any content, with its note for the table of contents."""
    updates = [
        (
            format_real_day(row.day, row.at),
            _("：").join(filter(None, (row.status and _(STATUSES[row.status]), row.text))),
        )
        for row in load_histories([project.id])[project.id].list_visible()
    ]
    faults = list_faults(project.id)
    unrepaired = sum(not fault.is_repaired for fault in faults)
    sheets = (
        (_("项目进展"), [documents.facts(updates)] if updates else [], ""),
        (
            _("报修和修复记录"),
            [piece for fault in faults for piece in _describe_fault(fault)],
            _("%(count)d件尚未确认修复。", count=unrepaired) if unrepaired else "",
        ),
    )
    return [
        (
            Document(
                title, place_queries.by_id(project.place_id).name, project.code, project.born_at, pieces
            ),
            note,
        )
        for title, pieces, note in sheets
        if pieces
    ]


def _describe_fault(fault: Fault) -> list[Data]:
    check = fault.check and Step(fault.check.visited_on, fault.check.at, fault.check.told)
    steps = ((_("发现"), fault.report), (_("答复或修复"), fault.repair), (_("现场确认"), check))
    lines = [
        (label, f"{format_real_day(step.day, step.at)} {step.text}".strip()) for label, step in steps if step
    ]
    return [documents.heading(fault.request.code), documents.facts([*lines, (_("当前情况"), fault.status)])]
