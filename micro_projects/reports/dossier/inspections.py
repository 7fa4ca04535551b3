"""A dossier's outside inspections and findings, each with its answers and reviews."""

from collections.abc import Iterator, Sequence

from flask_babel import gettext as _

from micro_projects.execution.project.models import Project
from micro_projects.reports.dossier.fact_sheets import build_sheet
from micro_projects.reports.register.export import get_deadline
from micro_projects.supervision.oversight.findings import queries as finding_queries
from micro_projects.supervision.oversight.findings.models import Finding, FindingAnswer
from micro_projects.supervision.oversight.machine import FINDING_STATES
from micro_projects.supervision.oversight.outside import display
from micro_projects.supervision.oversight.outside.queries import Inspected
from micro_projects.supervision.oversight.rules import SEVERITIES
from micro_projects.web.formatting import day, money
from micro_projects.web.pdf.documents import Data


def describe_inspections(project: Project, inspections: Sequence[Inspected]) -> list[Data]:
    """Return a sheet for each outside inspection, then for each other finding that was not withdrawn."""
    own = [
        finding
        for finding, _name in reversed(finding_queries.of_subject(project.id))
        if not (finding.outside_id or finding.dropped)
    ]
    notices = [finding for _inspection, finding in inspections if finding]
    replies = finding_queries.load_replies([finding.id for finding in (*notices, *own)])
    sheets = []
    for inspected in reversed(inspections):
        inspection, notice = inspected
        lines = [
            (_("编号"), inspection.code),
            (_("检查日期"), display.describe_days(inspection.happened_on, inspection.entered_at)),
            (_("检查结果"), display.describe_result(inspected)[0]),
            (_("检查意见"), inspected.text),
            *(_describe_rectification(notice, replies[notice.id]) if notice else ()),
        ]
        sheets.append(build_sheet(display.name_inspection(inspection), lines))
    for finding in own:
        lines = [
            (_("提出方"), display.name_raiser(finding)),
            (_("提出日期"), day(finding.raised_on, weekday=False)),
            (_(SEVERITIES[finding.severity]), finding.told),
            (_("涉及金额"), money(finding.amount) if finding.amount else ""),
            (_("状态"), _(FINDING_STATES[finding.state])),
            *_describe_rectification(finding, replies[finding.id]),
        ]
        sheets.append(build_sheet(_("发现事项%(code)s", code=finding.code), lines))
    return sheets


def _describe_rectification(
    finding: Finding, replies: Sequence[finding_queries.Reply]
) -> Iterator[tuple[str, str]]:
    if deadline := get_deadline(finding):
        yield _("整改期限"), day(deadline, weekday=False)
    for row, text in replies:
        if isinstance(row, FindingAnswer):
            label = _("书面答复")
        else:
            label = _("复查：已办结") if row.settled else _("复查：尚未整改到位")
        yield label, "\n".join(filter(None, (display.describe_days(row.given_on, row.at), text)))
