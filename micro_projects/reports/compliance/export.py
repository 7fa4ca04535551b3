"""The compliance report as sentences and worksheets, in the reader's language."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from datetime import datetime
from functools import cache

from flask_babel import gettext as _

from micro_projects.disclosure.departures.queries import Departure
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.reports.compliance import rules
from micro_projects.reports.compliance.notice_queries import NoticeFailure
from micro_projects.reports.compliance.queries import ComplianceReport, ComplianceRow
from micro_projects.reports.queries import get_local_date
from micro_projects.reports.scope import Scope
from micro_projects.reports.spreadsheet import Link, Row, Sheet
from micro_projects.web.formatting import day, get_place_name, last_minute, moment
from micro_projects.web.i18n.locale import translate_for_export

Translate = Callable[[str], str]


def summarise(report: ComplianceReport) -> str:
    counts = Counter(row.status for row in report.rows)
    summary = _(
        "共%(total)d个项目：记录齐全、按时%(compliant)d个，不合规%(failed)d个，未核查%(unchecked)d个。",
        total=len(report.rows),
        compliant=counts["compliant"],
        failed=counts["exception"],
        unchecked=counts["unchecked"],
    )
    if report.others:
        summary = _("%(summary)s公示和异议另有%(n)d处不合规。", summary=summary, n=len(report.others))
    if report.departures:
        summary = _("%(summary)s已公开与计划不符事项%(n)d项。", summary=summary, n=len(report.departures))
    return str(summary)


def list_exceptions(report: ComplianceReport) -> list[list[str]]:
    """Return the subject, the step and a description of each exception."""
    return [
        [f"{row.title}\n{row.code}", _(step), describe_cell(cell)]
        for row in report.rows
        for step, cell in row.steps
        if row.exceptions and cell.failures
    ] + [
        [other.code, _(KINDS[other.kind].name), _(other.label) + describe_days(other.days)]
        for other in report.others
    ]


def describe_days(days: rules.PostingDays | None) -> str:
    """Return what follows the label of a late or missing posting."""
    if days is None:
        return ""
    if days.recorded_at is None:
        return str(_("（应于%(due)s前张贴）", due=last_minute(days.due_at)))
    recorded, posted = (
        day(on or days.recorded_at, weekday=False) for on in (days.recorded_at, days.posted_on)
    )
    if posted == recorded:
        return str(_("（%(day)s录入）", day=recorded))
    return str(_("（%(posted)s张贴，%(day)s录入）", posted=posted, day=recorded))


def describe_cell(cell: rules.Cell, translate: Translate = _) -> str:
    if cell.note:
        return translate(cell.note)
    failures = [
        (f"{translate(part.form)}{_('：')}" if cell.parts else "")
        + translate(label)
        + describe_days(part.get_failure_days(label))
        for part in cell.parts or (cell,)
        for label, _url in part.failures
    ]
    if cell.parts:
        failures += map(translate, cell.marks)
    failures += (_("尚未登记：%(paper)s", paper=translate(label)) for label in cell.missing)
    if failures:
        return str(_("、").join(failures))
    return translate(rules.PENDING if cell.is_pending else rules.STATUSES["compliant"])


def build_sheets(
    scope: Scope,
    rows: Sequence[ComplianceRow],
    base_url: str,
    now: datetime,
    others: Sequence[NoticeFailure] = (),
    departures: Sequence[Departure] = (),
) -> list[Sheet]:
    """Return a sheet with one row per project, one with the steps that did not pass, and any further lists."""
    title = _("%(place)s%(year)d年公开合规检查", place=get_place_name(scope.place), year=scope.year)
    note = _("数据截至%(at)s。", at=moment(now))
    translate: Translate = cache(translate_for_export)
    summary = []
    details = []
    for row in rows:
        names = (row.code, row.title, get_place_name(scope.areas[row.place_id]))
        links = [Link(describe_cell(cell, translate), base_url + cell.url) for _step, cell in row.steps]
        exceptions = None if row.status == "unchecked" else row.exceptions
        summary.append(
            Row([*names, exceptions, *links, translate(rules.STATUSES[row.status])], bool(row.exceptions))
        )
        if row.status != "compliant":
            details += list(_build_details(row, names, translate))
    project_columns = [(_("项目编号"), 19), (_("项目名称"), 30), (_("社区"), 14)]
    by_step = [
        (_("例外数"), 11),
        *((translate_for_export(step), 17) for step in (*rules.STEPS, rules.DELIVERY)),
        (_("检查结论"), 11),
    ]
    by_check = [(_("环节"), 16), (_("日期"), 11), *((_(labels[0]), 15) for labels in rules.CHECKS.values())]
    counts = summarise(ComplianceReport(rows, others, departures))
    coverage = _("只列出不合规或尚待核查的环节。")
    sheets = [
        Sheet(
            _("公开合规检查"), title, f"{note} {counts} {_(rules.LIMITS)}", project_columns + by_step, summary
        ),
        Sheet(_("逐项结果"), title, f"{note} {coverage}", project_columns + by_check, details),
    ]
    if others:
        lines = [
            Row([Link(other.code, base_url + other.url), translate(KINDS[other.kind].name), _(other.label)])
            for other in others
        ]
        sheets.append(
            Sheet(
                _("其他例外"),
                title,
                note,
                [(_("编号"), 30), (_("环节"), 24), (_("例外情况"), 30)],
                lines,
            )
        )
    if departures:
        lines = [
            Row([Link(departure.code, base_url + departure.url), departure.summary, departure.reason])
            for departure in departures
        ]
        columns = [(_("编号"), 22), (_("实际情况"), 60), (_("原因"), 40)]
        sheets.append(Sheet(_("与计划不符事项"), title, note, columns, lines))
    return sheets


def _build_details(row: ComplianceRow, names: Sequence[str], translate: Translate) -> Iterator[Row]:
    """Yield every check of each step or delivery notice that has not passed them all."""
    labels = {True: _("是"), False: _("否"), None: translate(rules.PENDING)}
    for step, cell in row.steps:
        for part in cell.parts or (cell,):
            if part.failures or part.is_pending:
                results = [
                    labels[part.checks[name].passed] if name in part.checks else None for name in rules.CHECKS
                ]
                label = part.form if cell.parts or part.form == rules.BY_SUMMARY else step
                yield Row([*names, translate(label), get_local_date(part.at), *results], bool(part.failures))
