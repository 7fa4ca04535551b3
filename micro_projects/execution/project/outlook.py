"""What residents can expect next of a project, and when."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.community.next_steps.outlook import describe_next_date
from micro_projects.execution.project.page_queries import ProjectPage
from micro_projects.execution.project.updates.wording import join_lines, list_lines
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import ZONE, day, last_minute

_COMING = {
    **dict.fromkeys(("approved", "funded"), N_("资金已预留，确定实施方后即可开始。")),
    "procuring": N_("选定承接单位并签订合同后，即可开始实施。"),
    **dict.fromkeys(("contracted", "executing"), N_("项目完成后将组织验收，并公示结果。")),
    "suspended": N_("项目恢复实施后，将在项目页公布相关情况。"),
    **dict.fromkeys(("acceptance", "rectifying"), N_("验收合格后，将公布结果和实际花费。")),
    **dict.fromkeys(("accepted", "settling"), N_("账目结清后，将公布实际花费，并邀请居民评价。")),
    "settled": N_("社区将邀请居民评价这个项目。"),
    "evaluating": N_("评价结束后公布结果。"),
}
_UNSEEN_PAGES = ("projects.payment", "projects.request_payment")
"""Steps on these pages move money, and change nothing that a resident would notice."""


def describe_outlook(page: ProjectPage, now: datetime, steps: Iterable[NextStep] = ()) -> list[str]:
    """Return a sentence on what comes next and, if known, one on when. Nothing once the project is over."""
    project = page.project
    if project.state not in _COMING or project.stopped_at or project.is_unfinished:
        return []
    if page.situation.status:
        return [join_lines(list_lines(page.situation, page.agreed_end, now.astimezone(ZONE).date()))]
    noticeable = (step for step in steps if step.get_form(now).endpoint not in _UNSEEN_PAGES)
    when = _describe_planned_date(page, now) or describe_next_date(noticeable, now)
    return [_(_COMING[project.state]), *filter(None, [when])]


def _describe_planned_date(page: ProjectPage, now: datetime) -> str:
    """Return the date that the project's own records promise, unless it has passed."""
    state = page.project.state
    today = now.astimezone(ZONE).date()
    if state == "evaluating" and page.evaluation and now < page.evaluation.closes_at:
        return str(_("评价将于%(end)s截止。", end=last_minute(page.evaluation.closes_at)))
    planned = page.project.planned_on if state == "funded" else None
    if state in ("contracted", "executing") and page.standing:
        planned = page.standing.due_on
    elif state in ("contracted", "executing") and page.contract:
        planned = page.contract.ends_on
    return (
        str(_("计划于%(day)s完成。", day=day(planned, weekday=False))) if planned and today <= planned else ""
    )
