"""The compliance report as worksheets, in the reader's language."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.reports.compliance import rules
from micro_projects.reports.compliance.queries import ComplianceRow
from micro_projects.reports.queries import get_local_date
from micro_projects.reports.scope import Scope
from micro_projects.reports.spreadsheet import Link, Row, Sheet
from micro_projects.web.formatting import get_place_name, moment


def describe_cell(cell: rules.Cell) -> str:
    """Return a step's failed checks, or its status if there are none."""
    if cell.note:
        return str(_(cell.note))
    failures = _("、").join(_(label) for label, _url in cell.failures)
    return str(failures or (_("尚待核查") if cell.is_pending else _("合规")))


def build_sheets(scope: Scope, rows: Sequence[ComplianceRow], base_url: str, now: datetime) -> list[Sheet]:
    """Return a sheet with one row per project, and one with every check of every step."""
    title = _("%(place)s%(year)d年公开合规检查", place=get_place_name(scope.place), year=scope.year)
    note = _("数据截至%(at)s。", at=moment(now))
    project_columns = [(_("项目编号"), 19), (_("项目名称"), 30), (_("社区"), 14)]
    steps, result_labels = (
        [_(step) for step in rules.STEPS],
        {True: _("是"), False: _("否"), None: _("尚待核查")},
    )
    summary, details = [], []
    for row in rows:
        names = (row.code, row.title, get_place_name(scope.areas[row.place_id]))
        links = [Link(describe_cell(cell), base_url + cell.url) for cell in row.cells]
        summary.append(Row([*names, row.exceptions, *links], highlighted=bool(row.exceptions)))
        for step, cell in zip(steps, row.cells, strict=True):
            if cell.checks:
                results = [
                    result_labels[cell.checks[check].passed] if check in cell.checks else None
                    for check in rules.CHECKS
                ]
                label = _(cell.form) if cell.form == rules.BY_SUMMARY else step
                details.append(Row([*names, label, get_local_date(cell.at), *results], bool(cell.failures)))
    by_step = [(_("例外数"), 11), *((step, 17) for step in steps)]
    by_check = [(_("环节"), 16), (_("日期"), 11), *((_(labels[0]), 15) for labels in rules.CHECKS.values())]
    return [
        Sheet(_("公开合规检查"), title, note, project_columns + by_step, summary),
        Sheet(_("逐项结果"), title, note, project_columns + by_check, details),
    ]
