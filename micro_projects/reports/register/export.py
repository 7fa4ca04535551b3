"""The register of findings as text and as a worksheet."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from flask_babel import gettext as _

from micro_projects.reports.queries import get_local_date
from micro_projects.reports.register.queries import Entry, Totals
from micro_projects.reports.spreadsheet import Link, Row, Sheet
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.findings.rules import OFFICES
from micro_projects.supervision.oversight.machine import FINDING_STATES
from micro_projects.supervision.oversight.rules import RAISED_AS, SEVERITIES
from micro_projects.web.formatting import get_place_name, moment


def get_deadline(finding: Finding) -> date | None:
    """Return the last day for the next step or, once closed, the deadline that was first set."""
    end = finding.due_at or finding.deadline_at
    return get_local_date(end - datetime.resolution) if end else None


def describe_progress(finding: Finding, now: datetime) -> str:
    """Return a finding's state, with who has yet to answer and how late it is."""
    if finding.dropped:
        return str(_("已撤回"))
    state: str = _(FINDING_STATES[finding.state])
    if finding.pending and len(finding.offices) > 1:
        state += _("：") + _("；").join(_(OFFICES[office]) for office in finding.pending)
    if finding.due_at and finding.due_at <= now:
        state = _("已逾期%(n)d天，%(state)s", n=(now - finding.due_at).days + 1, state=state)
    return state


def build_sheet(title: str, entries: Sequence[Entry], totals: Totals, base_url: str, now: datetime) -> Sheet:
    """Return the register with a row of totals."""
    columns = [
        (_("编号"), 22),
        (_("辖区"), 14),
        (_("项目名称"), 24),
        (_("发现的问题"), 48),
        (_("严重程度"), 12),
        (_("提出方"), 14),
        (_("提出日期"), 12),
        (_("责任方"), 16),
        (_("期限"), 12),
        (_("状态"), 24),
        (_("涉及金额"), 14),
        (_("已追回"), 14),
    ]
    rows = [
        Row(
            [
                Link(finding.code, f"{base_url}/findings/{finding.code}"),
                get_place_name(place),
                project,
                finding.told,
                _(SEVERITIES[finding.severity]),
                _(RAISED_AS[finding.raised_as]),
                get_local_date(finding.raised_at),
                _(OFFICES[finding.office]),
                get_deadline(finding),
                describe_progress(finding, now),
                None if finding.dropped else finding.amount,
                recovered,
            ]
        )
        for finding, place, project, recovered in entries
    ]
    total = Row([_("合计"), *[None] * (len(columns) - 3), totals.amount, totals.recovered], highlighted=True)
    return Sheet(_("整改台账"), title, _("数据截至%(at)s。", at=moment(now)), columns, [*rows, total])
