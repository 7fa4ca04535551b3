"""The project ledger (台账) as worksheets, in the reader's language."""

from __future__ import annotations

from collections.abc import Container, Mapping, Sequence
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.cycles.ruleset.definition import KINDS, PROCEDURES
from micro_projects.execution.money.funds.statement.calculation import ProjectTotals
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.updates.queries import load_histories
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_
from micro_projects.reports import queries, rules
from micro_projects.reports.overview import format_batch
from micro_projects.reports.scope import Scope
from micro_projects.reports.spreadsheet import Row, Sheet, build_history_link
from micro_projects.supervision.audits.exceptions.queries import list_exceptions
from micro_projects.supervision.audits.exceptions.rows import ExceptionRecord
from micro_projects.web.formatting import ZONE, day, get_place_name
from micro_projects.web.i18n.locale import translate_for_export

Amounts = list[Money | None]
LABEL_COLUMNS = 11
"""The columns before the amounts."""
AMOUNT_HEADINGS = (
    *(N_("立项金额"), N_("合同金额"), N_("累计安排"), N_("已拨付"), N_("质保金"), N_("结余退回")),
    *(N_("已立项待支付"), N_("已付出"), N_("已拨付，还没有付出"), N_("付出情况未登记")),
    *(
        N_("变更金额"),
        N_("变更后合同金额"),
        N_("提前结束的合同"),
        N_("已追回"),
        N_("其他退回"),
        N_("累计退回"),
    ),
)
"""Offices read these by name and position, so new columns go last."""


def build_ledger(scope: Scope, at: datetime) -> list[Sheet]:
    """Return the ledger at the time `at`. Imported projects outside the accounts get a sheet of their own."""
    booked = rules.group_rows(queries.list_projects(scope, at), lambda project: project.id is not None)
    title = _("%(place)s%(year)d年民生微实事项目台账", place=get_place_name(scope.place), year=scope.year)
    note = _(
        "截至%(day)s。金额单位：元。累计安排（含追加和社会出资）＝已拨付＋质保金＋已立项待支付＋累计退回；"
        "累计退回＝结余退回＋已追回＋其他退回（签约节余、变更核减、违约金、收回的预付款等）。"
        "已拨付不含已追回的款项。合同金额不含提前结束的合同。",
        day=day(at, weekday=False),
    )
    amounts = _load_amounts(scope, booked[True], at)
    exceptions = [row for row in list_exceptions(cycle_ids=scope.select_cycles()) if row.at <= at]
    urgent = {row.code for row in exceptions if row.kind == "urgent"}
    headings = [translate_for_export(heading) for heading in AMOUNT_HEADINGS]
    table = _build_table(scope, apply_updates(booked[True], at), headings, amounts, urgent)
    sheets = [Sheet(_("项目台账"), title, note, *table)]
    if booked[False]:
        note = _("金额单位：元。以下数据来自导入的台账，未经本系统核实，不计入资金账目。")
        table = _build_table(
            scope,
            booked[False],
            [_("立项金额"), _("合同金额"), translate_for_export("已拨付")],
            {row.code: [row.approved, row.contracted, row.reported_paid] for row in booked[False]},
        )
        sheets.append(Sheet(_("台账导入"), title, note, *table))
    if exceptions:
        sheets.append(_build_exception_sheet(title, exceptions))
    return sheets


def apply_updates(
    projects: Sequence[rules.ProjectRow], at: datetime, *, with_ended: bool = False
) -> list[rules.ProjectRow]:
    """Add what the projects' pages take from updates, which can start, pause or finish the work.

    Projects that have ended take only the day of their start, and only `with_ended`.
    """
    skipped = () if with_ended else ("finished", "terminated")
    histories = load_histories([row.id for row in projects if row.id and row.stage not in skipped])
    day = at.astimezone(ZONE).date()
    return [
        rules.apply_history(row, histories[row.id], day) if row.id in histories else row for row in projects
    ]


def _build_exception_sheet(title: str, exceptions: Sequence[ExceptionRecord]) -> Sheet:
    columns = [
        *((_("类别"), 12), (_("编号"), 18), (_("项目名称"), 22), (_("日期"), 11)),
        *((_("提出人"), 12), (_("同意人"), 12), (_("金额"), 14), (_("原因"), 50)),
    ]
    rows = [
        Row(
            [
                _(row.label),
                row.code,
                row.title,
                row.day,
                row.asked_by,
                row.agreed_by,
                row.amount,
                row.reason,
            ]
        )
        for row in exceptions
    ]
    note = _("金额单位：元。更正金额的，列示更正后的金额；仅违约金随之变化的，列示违约金的差额。")
    return Sheet(_("例外事项"), title, note, columns, rows)


def _load_amounts(scope: Scope, projects: Sequence[rules.ProjectRow], at: datetime) -> dict[str, Amounts]:
    """Return the amounts under `AMOUNT_HEADINGS`, by project code."""
    accounts = queries.load_project_accounts(scope, at)
    outstanding = sending_queries.load_outstanding(scope.select_subjects("project"), at)
    recoveries = queries.load_recoveries(scope, at)
    remainders = queries.load_remainders(scope, at)
    amounts: dict[str, Amounts] = {}
    for project in projects:
        assert project.id is not None
        account = accounts.get(project.code) or ProjectTotals(project.code, 0, 0, 0, 0, 0)
        paid = Money(account.paid)
        returned = Money(account.back)
        sending = outstanding[project.id]
        recovered = recoveries.get(project.id, ZERO)
        remainder = remainders.get(project.id, ZERO)
        # A refund on paper stays with its project, and leaves with the remainder.
        remainder = max(min(remainder, returned - recovered), ZERO)
        varied = project.contracted + (project.changes or ZERO) if project.contracted else None
        amounts[project.code] = [
            *(project.approved, project.contracted, Money(account.public + account.others)),
            *(paid, Money(account.retention), remainder, Money(account.balance)),
            *(sending.split(paid)[name] for name in ("sent", "unsent", "unrecorded")),
            *(project.changes, varied, project.ended),
            *(recovered, max(returned - remainder - recovered, ZERO), returned),
        ]
    return amounts


def _build_table(
    scope: Scope,
    projects: Sequence[rules.ProjectRow],
    headings: Sequence[str],
    amounts: Mapping[str, Amounts],
    urgent_codes: Container[str] = (),
) -> tuple[list[tuple[str, int]], list[Row]]:
    """Return the columns and rows of a table of projects, with subtotals by sub-district and a total."""

    def sum_columns(group: Sequence[rules.ProjectRow]) -> list[Money]:
        return [
            Money.sum(amounts[row.code][column] or ZERO for row in group) for column in range(len(headings))
        ]

    def sum_final(group: Sequence[rules.ProjectRow]) -> Money:
        return Money.sum(row.final or ZERO for row in group)

    # Amounts get only the width that they need, so that the printed page stays legible.
    widths = [
        max(7, *(len(str(amount or ZERO)) + 1 for amount in column))
        for column in zip(sum_columns(projects), *amounts.values(), strict=True)
    ]
    columns = [
        *((_("街道"), 11), (_("社区"), 9), (_("项目编号"), 16), (_("项目名称"), 20), (_("类别"), 7)),
        *((_("批次"), 7), (_("适用程序"), 9), (_("状态"), 9), (_("承接单位"), 15)),
        *((_("立项日期"), 11), (_("验收日期"), 11)),
        *zip(headings, widths, strict=True),
        *((_("报销人"), 8), (_("更正记录"), 9)),
        *(
            (_("决算金额"), max(9, len(str(sum_final(projects))) + 1)),
            (_("实施地点"), 16),
            (_("计划完成日期"), 11),
        ),
    ]

    def build_total(name: str, label: str, group: Sequence[rules.ProjectRow]) -> Row:
        labels = [name, label, None, _("%(n)d个项目", n=len(group))]
        labels += [None] * (LABEL_COLUMNS - len(labels))
        return Row([*labels, *sum_columns(group), None, None, sum_final(group), None, None], highlighted=True)

    rows = []
    for subdistrict, group in rules.group_rows(
        projects, lambda project_row: scope.get_subdistrict(project_row.place_id)
    ).items():
        name = get_place_name(subdistrict) if subdistrict.level == "subdistrict" else ""
        for project_row in group:
            names = (
                name,
                get_place_name(scope.areas[project_row.place_id]),
                project_row.code,
                project_row.title,
                _(KINDS[project_row.kind]),
            )
            procedure = _(PROCEDURES[project_row.simplified]) if project_row.batch else ""
            state = _(STATES.get(project_row.state, rules.STAGES[project_row.stage]))
            progress = (
                format_batch(project_row.batch),
                _("应急立项") if project_row.code in urgent_codes else procedure,
                state,
                project_row.contractor,
                project_row.approved_on,
                project_row.completed_on,
            )
            history = build_history_link(project_row.code) if project_row.is_corrected else None
            remarks = (project_row.claimant, history)
            outline = (project_row.final, project_row.location, project_row.due_on)
            rows.append(Row([*names, *progress, *amounts[project_row.code], *remarks, *outline]))
        if name:
            rows.append(build_total(name, _("小计"), group))
    if any(area.level == "subdistrict" for area in scope.areas.values()) or scope.place.level != "community":
        return columns, [*rows, build_total(_("合计"), "", projects)]
    rows.append(build_total("", _("合计"), projects))  # a standalone council has no sub-district to name
    return columns[1:], [row._replace(values=row.values[1:]) for row in rows]
