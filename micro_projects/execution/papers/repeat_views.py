"""What other templates say about papers, chiefly to the confirmer before they count."""

from __future__ import annotations

from collections.abc import Collection
from datetime import timedelta

from flask_babel import gettext as _

from micro_projects.execution.blueprint import bp
from micro_projects.execution.money.funds.queries import LedgerLine
from micro_projects.execution.papers import facts, marks, queries, repeats, rules
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.queries import project as get_project
from micro_projects.web import formatting

_NEAR = timedelta(days=7)


@bp.app_template_global()
def describe_repeats(project_id: int) -> dict[int, dict[str, str]]:
    """Return, by paper id, each warning with the code of the other claim's project. Waiting papers count too."""
    return {
        paper_id: {_(repeats.HINTS[row.reason], code=row.code): row.code for row in rows}
        for paper_id, rows in repeats.find_repeats([project_id], facts.STANDS | queries.WAITING).items()
    }


@bp.app_template_global()
def describe_consequences(project: Project, waiting: Collection[Paper]) -> dict[int, list[str]]:
    """Return, by paper id, the warnings about what confirming these papers would show, also on earlier ones."""
    coming, standing, money = marks.foresee_marks(project, list(waiting))
    present = marks.load_marks([project.id])
    sums = {"cost": formatting.money(standing.cost), "money": formatting.money(money)}
    warnings = {
        paper_id: [
            _("确认后项目费用共%(cost)s，超出已批准的%(money)s，请核对金额。", **sums)
            if code == "over_money"
            else _("确认后将公开标注：%(mark)s", mark=_(marks.MARKS[code]))
            for code in codes
            if code not in present.get(paper_id, ())
            and (code != "over_money" or any(paper.id == paper_id for paper in waiting))
        ]
        for paper_id, codes in coming.items()
    }
    paying = [paper for paper in waiting if paper.kind in rules.SPENDING and not paper.withdraws_id]
    alike = queries.list_payments_of([paper.amount for paper in paying]) if paying else ()
    for paper in paying:
        if any(_is_near(paper, other) for other in alike):
            warnings.setdefault(paper.id, []).append(
                _("前后七天内另有一笔付款的收款人和金额相同，请核对是否重复。")
            )
    return warnings


def _is_near(paper: Paper, other: Paper) -> bool:
    assert paper.day is not None and other.day is not None
    return (
        other.id not in (paper.id, paper.replaces_id)
        and other.amount == paper.amount
        and abs(other.day - paper.day) <= _NEAR
        and rules.is_same_party(paper.party, other.party)
    )


@bp.app_template_global()
def describe_withdrawals(lines: Collection[LedgerLine]) -> dict[int, str]:
    """Return, by posting number, the label of each of a batch's lines that mirrors a withdrawn paper."""
    keys = [(line.subject_code, line.number) for line in lines if line.act == "paper"]
    return {
        posting: _("撤回登记有误的第%(number)d号单据（冲销，无实际收付）", number=paper)
        for posting, paper in (queries.list_mirrors(keys) if keys else ())
    }


@bp.app_template_global()
def is_on_paper(code: str) -> bool:
    return get_project(code).on_paper
