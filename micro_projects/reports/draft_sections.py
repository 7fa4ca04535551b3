"""What the annual and audit reports say about a budget year and about findings."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from datetime import datetime
from itertools import zip_longest

from flask_babel import gettext as _

from micro_projects.disclosure.corrections.links import build_history_url
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.execution.money.funds.instalments.queries import sum_received
from micro_projects.execution.money.funds.pledges.queries import Contribution, list_contributions
from micro_projects.execution.money.funds.top_ups.queries import Gift, list_gifts
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.kernel.money import ZERO, Money
from micro_projects.reports import overview, queries, reconciliation, rules
from micro_projects.reports.achievements import add_achievements
from micro_projects.reports.compliance.export import list_exceptions, summarise
from micro_projects.reports.compliance.queries import load_report
from micro_projects.reports.compliance.rules import LIMITS
from micro_projects.reports.participation import add_participation
from micro_projects.reports.register.export import (
    describe_progress,
    describe_responses,
    get_deadline,
    name_addressees,
)
from micro_projects.reports.register.queries import Entry, list_entries, load_responses, load_totals
from micro_projects.reports.scope import Scope
from micro_projects.reports.word_document import Draft
from micro_projects.supervision.audits.exceptions import queries as exception_queries
from micro_projects.supervision.oversight.findings.models import Finding
from micro_projects.supervision.oversight.outside.display import name_raiser
from micro_projects.supervision.oversight.rules import SEVERITIES
from micro_projects.web.formatting import ZONE, day, get_place_name, money


def _format_amount(amount: Money | None) -> str:
    """Format an amount for a table whose note names the unit."""
    return money(amount).replace("¥", "")


def _format_yuan(amount: Money) -> str:
    """Format an amount for a sentence: official documents spell out the unit."""
    return str(_("%(yuan)s元", yuan=_format_amount(amount)))


def _name_gift(gift: Gift | Contribution) -> dict[str, str]:
    return {
        "day": day(gift.happened_at, weekday=False),
        "donor": gift.donor,
        "amount": _format_yuan(gift.amount),
    }


class YearSections:
    """The summary, chapter and appendices on one budget year, with the figures of the overview page."""

    def __init__(self, scope: Scope, now: datetime, *, for_audit: bool = True) -> None:
        self._scope = scope
        self._now = now
        self._report = overview.load_overview(scope, now)
        self._compliance = load_report(scope, now)
        self._accounts = queries.load_project_accounts(scope, now)
        records = exception_queries.list_exceptions(cycle_ids=scope.select_cycles())
        self._exceptions = [row for row in records if for_audit or row.kind != "correction" or row.amount]
        self._other_corrections = len(records) - len(self._exceptions)
        self._figures = {
            name: _format_yuan(value)
            if isinstance(value := getattr(self._report.total, name), Money)
            else overview.format_figure(self._report.total, name)
            for name in overview.FIGURES
        }

    def add_summary(self, draft: Draft) -> None:
        """Add the year in one paragraph, leaving out figures without data."""
        total = self._report.total
        figures = self._figures
        imported = sum(project.id is None for project in self._report.projects)
        draft.add_sentences(
            _(
                "%(year)d年共有项目%(projects)s个，其中已完成%(finished)s个，逾期%(late)s个。",
                year=self._scope.year,
                **figures,
            ),
            _("项目数含导入的%(n)d个项目；其金额未经本系统核实，不计入资金账目。", n=imported)
            if imported
            else "",
            _("资金合计%(budget)s，已拨付%(paid)s，支出进度%(rate)s。", **figures)
            if total.budget_before_cuts
            else "",
            _("支出进度按调减前的%(amount)s计算。", amount=_format_yuan(total.budget_before_cuts))
            if total.cuts
            else "",
            _("从提案到验收的用时中位数为%(days)s天。", **figures) if total.days is not None else "",
            _("居民投票率为%(turnout)s。", **figures) if total.turnout is not None else "",
            _("居民满意度平均%(satisfaction)s分（满分5分）。", **figures) if total.satisfaction else "",
        )

    def add_achievements(self, draft: Draft) -> None:
        add_achievements(draft, self._report.projects, self._now.astimezone(ZONE).date())

    def add_chapter(self, draft: Draft) -> None:
        """Add the use of money, the projects' progress, exceptions, the compliance check and participation."""
        draft.add_heading(_("%(year)d年资金和项目情况", year=self._scope.year))
        self._add_money(draft)
        self._add_comparisons(draft)
        if self._report.projects:
            self._add_progress(draft)
        self._add_exception_totals(draft)
        if self._other_corrections:
            draft.add_text(_("另有%(n)d处记录已公开更正，均不涉及金额。", n=self._other_corrections))
        if self._compliance.rows or self._compliance.others:
            draft.add_heading(_("公开合规检查"), 2)
            draft.add_text(summarise(self._compliance))
            draft.add_text(_(LIMITS))
        add_participation(draft, self._scope)

    def list_appendices(self) -> list[tuple[str, Callable[[Draft], None]]]:
        """Return the title and writer of each appendix that has rows."""
        year = self._scope.year
        report = self._report
        has_exceptions = bool(self._compliance.others) or any(row.exceptions for row in self._compliance.rows)
        appendices = (
            (_("%(year)d年项目一览表", year=year), self._add_projects, bool(report.projects)),
            (_("%(year)d年逾期事项表", year=year), self._add_late_tasks, bool(report.late)),
            (_("%(year)d年公开工作不合规情形一览表", year=year), self._add_failed_checks, has_exceptions),
            (_("%(year)d年例外事项明细表", year=year), self._add_exceptions, bool(self._exceptions)),
        )
        return [(title, write) for title, write, has_rows in appendices if has_rows]

    def _add_money(self, draft: Draft) -> None:
        sending = sending_queries.load_outstanding(self._scope.select_subjects("project"))
        outstanding = [
            sending[project.id].limit_to(Money(self._accounts[project.code].paid))
            for project in self._report.projects
            if project.id is not None and project.code in self._accounts
        ]
        unsent = Money.sum(project.unsent for project in outstanding)
        unrecorded = Money.sum(project.unrecorded for project in outstanding)
        recovered = Money.sum(queries.load_recoveries(self._scope, self._now).values())
        total = self._report.total
        draft.add_heading(_("资金使用情况"), 2)
        self._add_reconciliation(draft)
        accounts = self._accounts.values()
        draft.add_sentences(
            _(
                "各项目累计安排%(gross)s，因签约节余、决算结余等累计退回%(back)s。",
                gross=_format_yuan(Money(sum(account.public + account.others for account in accounts))),
                back=_format_yuan(Money(sum(account.back for account in accounts))),
            ),
            _(
                "两项相抵后，实际安排给项目%(allocated)s。其中，已拨付%(paid)s，质保金%(retention)s，"
                "另有%(committed)s已安排，待拨付。",
                allocated=_format_yuan(total.paid + total.retention + total.committed),
                **self._figures,
            ),
            _("拨付的款项中，%(amount)s尚未支付。", amount=_format_yuan(unsent)) if unsent else "",
            _("拨付的款项中，%(amount)s未登记支付情况。", amount=_format_yuan(unrecorded))
            if unrecorded
            else "",
            _("追回资金%(amount)s，已从拨付金额中扣除。", amount=_format_yuan(recovered))
            if recovered
            else "",
        )
        if len(self._report.communities) > 1:
            columns = ("budget", "paid", "rate", "projects", "late")
            draft.add_table(
                [_("社区"), *(_(overview.FIGURES[name]) for name in columns)],
                [
                    [
                        get_place_name(place),
                        *(overview.format_figure(summary, name).replace("¥", "") for name in columns),
                    ]
                    for place, summary in self._report.communities
                ],
                caption=_("各社区情况"),
                widths=(3, 3, 3, 2, 2, 2),
                figures=range(1, 6),
                note=_("金额单位：元。"),
            )

    def _add_reconciliation(self, draft: Draft) -> None:
        year = reconciliation.combine_totals(self._report.accounts)
        sources = reconciliation.list_sources(year)
        uses = reconciliation.list_uses(year)
        if not sources:
            return
        draft.add_sentences(
            _(
                "财政拨款调减%(cuts)s，调减后为%(granted)s。",
                cuts=_format_yuan(year.cuts),
                granted=_format_yuan(year.granted),
            )
            if year.cuts
            else "",
            _(
                "资金合计%(total)s，其中安排给项目%(allocated)s，其余%(rest)s。各项来源和去向见下表。",
                total=_format_yuan(year.total),
                allocated=_format_yuan(year.allocated),
                rest=_format_yuan(year.total - year.allocated),
            ),
        )
        if arrived := sum_received(self._scope.select_cycles()):
            amounts = {"granted": _format_yuan(year.granted_before_cuts), "received": _format_yuan(arrived)}
            draft.add_text(_("核定拨款%(granted)s，已登记到账%(received)s。", **amounts))
        draft.add_sentences(*self._describe_gifts())
        sides = [[(_(label), _format_amount(amount)) for label, amount in side] for side in (sources, uses)]
        rows = [[*source, *use] for source, use in zip_longest(*sides, fillvalue=("", ""))]
        received, used = (
            _format_amount(Money.sum(amount for _label, amount in side)) for side in (sources, uses)
        )
        draft.add_table(
            [_("资金来源"), _("金额"), _("资金去向"), _("金额")],
            [*rows, [_("合计"), received, _("合计"), used]],
            caption=_("资金来源和去向"),
            widths=(3, 2, 3, 2),
            figures=(1, 3),
            totals=(len(rows),),
            note=_("金额单位：元。"),
        )

    def _describe_gifts(self) -> Iterator[str]:
        cycle_ids = self._scope.select_cycles()
        for gift in list_gifts(cycle_ids):
            yield _("%(day)s，%(donor)s捐赠%(amount)s，计入年度资金。", **_name_gift(gift))
        for row in list_contributions(cycle_ids):
            yield _("%(day)s，%(donor)s为“%(title)s”出资%(amount)s。", **_name_gift(row), title=row.title)

    def _add_comparisons(self, draft: Draft) -> None:
        """Add each community's latest comparison with the finance office's list of payments."""
        for place_id, facts in queries.load_comparisons(self._scope).items():
            draft.add_text(
                _(
                    "%(place)s的付款已与财务部门的清单核对：一致%(agreed)d笔，收款人不同%(other)d笔，"
                    "仅账簿有%(ledger)d笔、%(ledger_sum)s，仅清单有%(listed)d笔、%(listed_sum)s。",
                    place=get_place_name(self._scope.areas[place_id]),
                    agreed=facts["agreed_count"],
                    other=facts["other_payee_count"],
                    ledger=facts["only_ledger_count"],
                    ledger_sum=_format_yuan(Money(facts["only_ledger_fen"])),
                    listed=facts["only_list_count"],
                    listed_sum=_format_yuan(Money(facts["only_list_fen"])),
                )
            )
            if facts.get("left_out_count"):  # earlier entries lack it
                draft.add_text(
                    _(
                        "清单中另有%(n)d笔、%(amount)s，审计员选择不计入。",
                        n=facts["left_out_count"],
                        amount=_format_yuan(Money(facts["left_out_fen"])),
                    )
                )

    def _add_progress(self, draft: Draft) -> None:
        draft.add_heading(_("项目实施情况"), 2)
        for attribute, label in overview.BREAKDOWNS.items():
            groups = [
                _(
                    "%(group)s%(n)d个，立项金额%(amount)s",
                    group=group.label,
                    n=group.projects,
                    amount=_format_yuan(group.approved),
                )
                for group in self._report.group_projects(attribute)
                if group.projects
            ]
            if len(groups) > 1 or attribute != "batch":
                draft.add_text(
                    _("%(breakdown)s分，%(groups)s。", breakdown=_(label), groups=_("；").join(groups))
                )

    def _add_projects(self, draft: Draft) -> None:
        projects = self._report.projects
        accounts = self._accounts
        columns = {
            _("立项金额"): {project.code: project.approved for project in projects},
            _("累计安排"): {code: Money(row.public + row.others) for code, row in accounts.items()},
            _("累计退回"): {code: Money(row.back) for code, row in accounts.items()},
            _("安排给项目"): {
                code: Money(row.public + row.others - row.back) for code, row in accounts.items()
            },
            _("已拨付"): {code: Money(row.paid) for code, row in accounts.items()},
        }
        rows: list[list[object]] = [
            [
                number,
                f"{project.title}\n{project.code}",
                get_place_name(self._scope.areas[project.place_id]),
                _(rules.STAGES[project.stage]) + ("" if project.batch else "\n" + _("台账导入")),
                *(_format_amount(column.get(project.code)) for column in columns.values()),
            ]
            for number, project in enumerate(projects, 1)
        ]
        totals = [Money.sum(column.values()) for column in columns.values()]
        corrections = [
            _("%(code)s的更正记录：%(url)s", code=project.code, url=build_history_url(project.code))
            for project in projects
            if project.is_corrected
        ]
        draft.add_table(
            [_("序号"), _("项目名称"), _("社区"), _("状态"), *columns],
            [*rows, ["", _("合计"), "", "", *map(_format_amount, totals)]],
            widths=(12, 53, 27, 28, 24, 24, 24, 24, 24),
            figures=(0, 4, 5, 6, 7, 8),
            totals=(len(rows),),
            note="\n".join(
                [
                    _("金额单位：元。累计安排含追加和社会出资，减去累计退回即为安排给项目的金额。"),
                    *corrections,
                ]
            ),
        )

    def _add_late_tasks(self, draft: Draft) -> None:
        draft.add_table(
            [_("项目名称"), _("逾期事项"), _("责任方"), _("逾期天数")],
            [
                [f"{task.title}\n{task.code}", *overview.describe_task(task, self._now)]
                for task in self._report.late
            ],
            widths=(5, 5, 3, 2),
            figures=(3,),
        )

    def _add_exception_totals(self, draft: Draft) -> None:
        draft.add_heading(_("例外事项"), 2)
        if not self._exceptions:
            draft.add_text(_("本年度未登记应急立项、超支、核销等例外事项。"))
            return
        draft.add_text(_("共登记例外事项%(n)d项，明细见附件。", n=len(self._exceptions)))
        rows = []
        for label, records in rules.group_rows(self._exceptions, lambda record: record.label).items():
            amounts = [record.amount for record in records if record.amount]
            rows.append([_(label), len(records), _format_amount(Money.sum(amounts) if amounts else None)])
        draft.add_table(
            [_("类别"), _("数量"), _("金额")],
            rows,
            caption=_("例外事项"),
            figures=(1, 2),
            note=_("金额单位：元。"),
        )

    def _add_exceptions(self, draft: Draft) -> None:
        draft.add_table(
            [_("日期"), _("类别"), _("事项"), _("提出人"), _("同意人"), _("金额"), _("原因")],
            [
                [
                    queries.get_local_date(record.at),
                    _(record.label),
                    f"{record.title}\n{record.code}".strip() or "—",
                    record.asked_by or "—",
                    record.agreed_by or "—",
                    _format_amount(record.amount),
                    record.reason,
                ]
                for record in self._exceptions
            ],
            widths=(5, 5, 10, 4, 4, 5, 15),
            figures=(0, 5),
            note=_("金额单位：元。"),
        )

    def _add_failed_checks(self, draft: Draft) -> None:
        rows = list_exceptions(self._compliance)
        draft.add_table([_("事项"), _("环节"), _("不合规情形")], rows, widths=(5, 2, 5))
        if departures := self._compliance.departures:
            rows = [[departure.summary, departure.reason] for departure in departures]
            draft.add_table([_("与计划不符事项"), _("原因")], rows, widths=(7, 5))


class FindingSections:
    def __init__(self, findings: Sequence[Finding], now: datetime) -> None:
        condition = Finding.id.in_([finding.id for finding in findings])
        self._now = now
        self._totals = load_totals(condition, now)
        self._entries = sorted(list_entries(condition), key=lambda entry: entry.finding.severity != "serious")
        self._responses = load_responses(condition)

    def add_summary(self, draft: Draft) -> None:
        totals = self._totals
        if totals.findings:
            closed = sum(entry.finding.state == "closed" for entry in self._entries)
            draft.add_sentences(
                _(
                    "共登记发现事项%(n)d条，其中已办结%(closed)d条，逾期%(late)d条。",
                    n=totals.findings,
                    closed=closed,
                    late=totals.overdue,
                ),
                _describe_recovery(totals.amount, totals.recovered, totals.outstanding),
            )

    def add_chapter(self, draft: Draft) -> None:
        """Add each finding under its own title, serious ones first."""
        draft.add_heading(_("发现的问题和整改情况"))
        if not self._entries:
            draft.add_text(_("系统中未登记本报告范围内的发现事项。"))
        for entry in self._entries:
            self._add_finding(draft, entry)

    def _add_finding(self, draft: Draft, entry: Entry) -> None:
        finding = entry.finding
        deadline = get_deadline(entry.finding)
        subject = entry.title or f"{get_place_name(entry.place)} {finding.about_code}"
        draft.add_heading(subject + _("：") + rules.extract_headline(finding.told), 2)
        draft.add_text(
            _(
                "%(day)s，%(who)s提出（%(severity)s，编号%(code)s）：%(text)s",
                day=day(finding.raised_on, weekday=False),
                who=name_raiser(finding),
                severity=_(SEVERITIES[finding.severity]),
                code=finding.code,
                text=finding.told,
            )
        )
        if has_placeholder(finding.text):  # drafts circulate, and each reading of the original is counted
            draft.add_prompt(
                _("原文已隐藏。审计员和责任方可在该发现事项的页面查看，请用可以公开的文字概述。")
            )
        draft.add_sentences(
            _("责任方：%(offices)s。", offices=name_addressees(finding)),
            _("整改期限为%(day)s。", day=day(deadline, weekday=False)) if deadline else "",
            _("目前%(progress)s。", progress=describe_progress(finding, self._now)),
            _describe_recovery(finding.amount or ZERO, entry.recovered or ZERO, entry.outstanding or ZERO),
        )
        draft.add_text(describe_responses(self._responses[finding.id]))


def _describe_recovery(amount: Money, recovered: Money, outstanding: Money) -> str:
    if not amount:
        return (
            str(_("追回资金%(amount)s，已从拨付金额中扣除。", amount=_format_yuan(recovered)))
            if recovered
            else ""
        )
    return str(
        _(
            "涉及金额%(amount)s，已追回%(recovered)s，尚未追回%(outstanding)s。",
            amount=_format_yuan(amount),
            recovered=_format_yuan(recovered),
            outstanding=_format_yuan(outstanding),
        )
    )
