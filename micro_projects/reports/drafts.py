"""First drafts of the annual report and the audit report. Figures are filled in; judgements are left to the author."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.reports import overview, queries
from micro_projects.reports.compliance.export import describe_cell
from micro_projects.reports.compliance.queries import list_compliance
from micro_projects.reports.compliance.rules import STEPS
from micro_projects.reports.register.export import describe_progress, get_deadline
from micro_projects.reports.register.queries import Entry, list_entries, load_totals
from micro_projects.reports.scope import Scope
from micro_projects.reports.word_document import Draft
from micro_projects.supervision.audits import queries as audit_queries
from micro_projects.supervision.audits.models import Audit
from micro_projects.supervision.audits.rules import OUTCOMES
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.findings.rules import OFFICES
from micro_projects.supervision.oversight.rules import RAISED_AS, SEVERITIES
from micro_projects.web.formatting import day, get_place_name, moment, money


def write_annual_report(scope: Scope, now: datetime) -> bytes:
    """Return a DOCX draft of an area's annual report."""
    name = get_place_name(scope.place)
    draft = Draft(_("%(place)s%(year)d年民生微实事年度报告（草稿）", place=name, year=scope.year), now)
    draft.add_text(_("数据截至%(at)s。", at=moment(now)))
    _add_year(draft, scope, now)
    _add_findings(draft, queries.list_year_findings(scope), now)
    draft.add_heading(_("经验和下一步工作"))
    draft.add_prompt(_("请填写主要做法、存在的不足和下一年度的安排。"))
    return draft.save()


def write_year_audit_report(scope: Scope, now: datetime) -> bytes:
    """Return a DOCX draft of an audit report on an area's whole year."""
    name = get_place_name(scope.place)
    draft = Draft(_("%(place)s%(year)d年民生微实事审计报告（草稿）", place=name, year=scope.year), now)
    draft.add_heading(_("审计范围"))
    draft.add_prompt(_("请填写审计依据、范围和方法。"))
    return _finish_audit_report(draft, [scope], queries.list_year_findings(scope), now)


def write_audit_report(audit: Audit, scopes: Sequence[Scope], now: datetime) -> bytes:
    """Return a DOCX draft for a registered audit, with its samples, its findings and the years in `scopes`."""
    draft = Draft(_("审计报告（草稿）：%(title)s", title=audit.title), now)
    draft.add_heading(_("审计范围"))
    period = " – ".join(day(date, weekday=False) for date in (audit.since_on, audit.until_on))
    draft.add_text(f"{audit.code} · {get_place_name(audit_queries.place_of(audit))} · {period}")
    draft.add_text(audit.questions)
    draft.add_heading(_("抽样结果"))
    outcomes = Counter(
        (key[0], result) for key, result in audit_queries.outcomes(audit_queries.papers(audit.id)).items()
    )
    draft.add_table(
        [_("序号"), _("总体数量"), _("样本数量"), *map(_, OUTCOMES.values())],
        [
            [
                sample.number,
                sample.population,
                sample.size,
                *(outcomes[sample.number, result] for result in OUTCOMES),
            ]
            for sample in audit_queries.samples(audit.id)
        ],
    )
    return _finish_audit_report(draft, scopes, queries.list_audit_findings(audit.id), now)


def _finish_audit_report(
    draft: Draft, scopes: Sequence[Scope], findings: Sequence[Finding], now: datetime
) -> bytes:
    """Add the figures, the findings and room for the opinion, and return the file."""
    draft.add_text(_("数据截至%(at)s。", at=moment(now)))
    for scope in scopes:
        _add_year(draft, scope, now)
    _add_findings(draft, findings, now)
    draft.add_heading(_("审计评价和建议"))
    draft.add_prompt(_("请填写审计评价、处理意见和建议。"))
    return draft.save()


def _add_year(draft: Draft, scope: Scope, now: datetime) -> None:
    """Add the figures of the overview page and of the compliance report."""
    report = overview.load_overview(scope, now)
    figures = {name: overview.format_figure(report.total, name) for name in overview.FIGURES}
    draft.add_heading(_("%(year)d年资金和项目情况", year=scope.year))
    draft.add_text(
        _(
            "全年资金总额%(budget)s，已拨付%(paid)s，支出进度%(rate)s。共有项目%(projects)s个，其中已完成%(finished)s个，逾期%(late)s个。",
            **figures,
        )
    )
    if imported := sum(project.id is None for project in report.projects):
        draft.add_text(_("项目数含导入的%(n)d个项目；其金额未经本系统核实，不计入资金账目。", n=imported))
    draft.add_table(
        [_("指标"), _("数值")], [[_(overview.FIGURES[key]), text] for key, text in figures.items()]
    )
    for attribute, label in overview.BREAKDOWNS.items() if report.projects else ():
        rows = [
            [group.label, group.projects, money(group.approved)] for group in report.group_projects(attribute)
        ]
        draft.add_table([_(label), _("项目数"), _("立项金额")], rows)
    if len(report.communities) > 1:
        columns = ("budget", "paid", "rate", "projects", "late")
        draft.add_heading(_("各社区情况"), 2)
        draft.add_table(
            [_("社区"), *(_(overview.FIGURES[name]) for name in columns)],
            [
                [get_place_name(place), *(overview.format_figure(summary, name) for name in columns)]
                for place, summary in report.communities
            ],
        )
    draft.add_heading(_("逾期项目"), 2)
    draft.add_table(
        [_("项目名称"), _("逾期事项"), _("责任方"), _("逾期天数")],
        [[f"{task.code} {task.title}", *overview.describe_task(task, now)] for task in report.late],
    )
    _add_compliance(draft, scope, now)


def _add_compliance(draft: Draft, scope: Scope, now: datetime) -> None:
    """Add the exceptions of the compliance report."""
    rows = list_compliance(scope, now)
    failed = [row for row in rows if row.exceptions]
    draft.add_heading(_("公开合规检查"), 2)
    draft.add_text(_("共%(total)d个项目，其中%(n)d个有例外。", total=len(rows), n=len(failed)))
    lines = [
        [f"{row.code} {row.title}", _(step), describe_cell(cell)]
        for row in failed
        for step, cell in zip(STEPS, row.cells, strict=True)
        if cell.failures
    ]
    if lines:
        draft.add_table([_("项目名称"), _("环节"), _("例外情况")], lines)


def _add_findings(draft: Draft, findings: Sequence[Finding], now: datetime) -> None:
    """Add each finding with its state of rectification, as in the register."""
    condition = Finding.id.in_([finding.id for finding in findings])
    totals = load_totals(condition, now)
    draft.add_heading(_("发现的问题和整改情况"))
    draft.add_text(
        _(
            "共%(n)d条发现事项，逾期%(late)d条。涉及金额%(amount)s，已追回%(recovered)s。",
            n=totals.findings,
            late=totals.overdue,
            amount=money(totals.amount),
            recovered=money(totals.recovered),
        )
    )
    draft.add_table(
        [_("编号"), _("发现事项"), _("整改情况")],
        [_describe_finding(entry, now) for entry in list_entries(condition)],
    )


def _describe_finding(entry: Entry, now: datetime) -> list[str]:
    """Return a finding's three cells; more columns would not fit a portrait page."""
    finding, deadline = entry.finding, get_deadline(entry.finding)
    details = {
        _("责任方"): _(OFFICES[finding.office]),
        _("期限"): day(deadline, weekday=False) if deadline else "",
        _("涉及金额"): money(finding.amount) if finding.amount else "",
        _("已追回"): money(entry.recovered) if entry.recovered else "",
    }
    lines = [label + _("：") + value for label, value in details.items() if value]
    return [
        f"{finding.code}\n{_(RAISED_AS[finding.raised_as])} · {_(SEVERITIES[finding.severity])}",
        finding.told,
        "\n".join([describe_progress(finding, now), *lines]),
    ]
