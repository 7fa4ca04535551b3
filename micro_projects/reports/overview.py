"""The figures of the overview page, which the report drafts repeat."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime
from operator import attrgetter
from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.labels import format_cycle
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.execution.money.funds.statement.totals import Totals
from micro_projects.execution.money.funds.year.queries import load_totals_by_year
from micro_projects.execution.project.rules import HOLDERS, WAITS, held_by
from micro_projects.kernel.batch import make_slug
from micro_projects.kernel.garbage_collection import pause_collection
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.reports import queries, rules
from micro_projects.reports.scope import Scope
from micro_projects.web.formatting import ZONE, money

FIGURES = {
    "budget": N_("资金合计"),
    "committed": N_("已安排，待拨付"),
    "retention": N_("质保金"),
    "paid": N_("已拨付"),
    "rate": N_("支出进度"),
    "projects": N_("项目数"),
    "finished": N_("已完成"),
    "late": N_("逾期项目"),
    "days": N_("提案到验收天数"),
    "turnout": N_("投票率"),
    "satisfaction": N_("满意度（满分5分）"),
}
"""Labels for the attributes of `rules.Summary`."""
BREAKDOWNS = {"stage": N_("按阶段"), "kind": N_("按类别"), "batch": N_("按批次")}
"""Labels for the attributes of `rules.ProjectRow` by which projects are grouped and filtered."""


class Group(NamedTuple):
    """The projects that share a stage, kind or batch."""

    value: str | int
    label: str
    projects: int
    approved: Money


@dataclass(frozen=True, slots=True)
class Overview:
    """A year's figures for an area and each of its communities."""

    total: rules.Summary
    communities: list[tuple[Place, rules.Summary]]
    projects: list[rules.ProjectRow]
    late: list[queries.LateTask]
    accounts: tuple[Totals, ...] = ()
    """The year's money in each community that opened it."""

    def group_projects(self, attribute: str, year: int | None = None) -> list[Group]:
        """Count and sum the projects by a key of `BREAKDOWNS`."""
        groups = rules.group_rows(self.projects, attrgetter(attribute))
        labels: dict[str | int, str]
        if attribute == "batch":
            labels = {batch: format_batch(batch, year) for batch in sorted(groups)}
        else:
            labels = {key: _(name) for key, name in (KINDS if attribute == "kind" else rules.STAGES).items()}
        return [
            Group(value, label, len(groups[value]), Money.sum(row.approved for row in groups[value]))
            for value, label in labels.items()
        ]

    def sort_communities(self, figure: str, *, descending: bool) -> list[tuple[Place, rules.Summary]]:
        """Return the communities ordered by a key of `FIGURES`; those without the figure come last."""
        by_has_figure = rules.group_rows(self.communities, lambda row: getattr(row[1], figure) is not None)
        return (
            sorted(by_has_figure[True], key=lambda row: getattr(row[1], figure), reverse=descending)
            + by_has_figure[False]
        )


@pause_collection()
def load_overview(scope: Scope, now: datetime) -> Overview:
    ids = [community.id for community in scope.communities]
    totals = load_totals_by_year(ids)
    projects = queries.list_outlines(scope, now)
    late = queries.list_late_tasks(SubjectRow.cycle_id.in_(scope.select_cycles()), now)
    turnout = queries.load_turnout(scope)
    by_place = rules.group_rows(projects, lambda row: row.place_id)
    late_codes = {task.code for task in late}

    def summarise(place_ids: list[int]) -> rules.Summary:
        return rules.summarise(
            [totals[key, scope.year] for key in place_ids if (key, scope.year) in totals],
            [project for key in place_ids for project in by_place[key]],
            late_codes,
            [turnout[key] for key in place_ids if key in turnout],
        )

    accounts = tuple(total for (_place, year), total in totals.items() if year == scope.year)
    return Overview(
        summarise(ids), [(scope.areas[key], summarise([key])) for key in ids], projects, late, accounts
    )


def format_figure(summary: rules.Summary, figure: str) -> str:
    value = getattr(summary, figure)
    if value is None or isinstance(value, Money):
        return money(value)
    return format(value, {"rate": ".1%", "turnout": ".1%", "satisfaction": ".1f"}.get(figure, ","))


def format_batch(batch: int, year: int | None = None) -> str:
    """Return the label of a `ProjectRow.batch`. The exported ledger gives it without the `year`."""
    if batch and year:
        return format_cycle(make_slug(year, batch))
    return str(_("第%(n)d批", n=batch) if batch else _("台账导入"))


def describe_task(task: queries.LateTask, now: datetime) -> tuple[str, str, int]:
    """Return what is overdue, who must do it, and which day of the delay today is."""
    last_day = (task.due_at - datetime.resolution).astimezone(ZONE).date()
    days = max(1, (now.astimezone(ZONE).date() - last_day).days)
    return (
        _(WAITS[task.what], title=task.detail),
        _(HOLDERS[held_by(task.what, task.holder, task.purchase)]),
        days,
    )
