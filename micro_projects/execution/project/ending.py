"""How a project is going or how it ended, for its proposal's page and its sharing picture."""

from __future__ import annotations

from datetime import datetime

from flask_babel import gettext as _

from micro_projects.execution.project import outlook, page_queries
from micro_projects.execution.project.card_queries import FINISHED
from micro_projects.execution.project.machine import STATES, TONES
from micro_projects.execution.project.page_queries import ProjectPage
from micro_projects.execution.project.summary import describe_concern
from micro_projects.kernel.refusal import N_
from micro_projects.proposals.hookspecs import Delivery, Ending
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.real_days import find_first_entry
from micro_projects.web.formatting import ZONE, format_yuan

_FINISHED_SENTENCES = {
    "works": N_("工程已完工并通过验收。"),
    "goods": N_("物品已到位并通过验收。"),
    "service": N_("各项活动和服务都已完成。"),
}


def get_resident_status(state: str) -> tuple[str, str]:
    """Return a project's untranslated label and tone for its author, to whom the closing paperwork is no stage."""
    if state == "stopped":
        return N_("已停止，未完成"), "ended"
    if state == "unfinished":
        return N_("已决算，没有完成的记录"), "ended"
    if state == "closed_with_reservations":
        return N_("已办完，有保留意见"), "held"
    return (N_("已办成"), "done") if state in FINISHED else (STATES[state], TONES[state])


def describe_delivery(proposal: Proposal, now: datetime) -> Delivery:
    """Return what became of a proposal that has a project."""
    page = page_queries.load_project_page(proposal.code, brief=True, with_background=True)
    project = page.project
    is_unfinished = bool(page.standing and page.standing.final is not None and not page.standing.done_on)
    state = "unfinished" if is_unfinished else page.situation.get_shown_state(project.state)
    label, tone = get_resident_status("stopped" if project.is_unfinished else state)
    is_finished = project.state in FINISHED and not (project.stopped_at or is_unfinished)
    evaluation = page.evaluation
    return Delivery(
        label=label,
        tone=tone,
        outlook=outlook.describe_outlook(page, now),
        is_stopped=project.state == "terminated" or project.stopped_at is not None or project.is_unfinished,
        takes_ratings=bool(evaluation and not evaluation.closed_at and now < evaluation.closes_at),
        ending=_build_ending(page, proposal) if is_finished else None,
    )


def _build_ending(page: ProjectPage, proposal: Proposal) -> Ending:
    project = page.project
    is_unsolved = page.result is not None and page.result.solved is False
    is_success = project.state != "closed_with_reservations" and not is_unsolved
    cost = format_yuan(page.cost)
    standing = page.standing
    is_settled = standing.final is not None if standing else page.settlement is not None
    finished = _FINISHED_SENTENCES[project.kind]
    if standing and not standing.done_on:
        finished = N_("已决算，没有验收合格的记录")
    concern = describe_concern(project) or _("项目已办结，但仍有保留意见。")
    photos = page.background
    return Ending(
        is_success=is_success,
        sentence=_(finished) if is_success else concern,
        photo=photos.after or photos.latest,
        before=photos.before if photos.after else None,
        figures=(
            (_("实际花费") if is_settled else _("花费（待决算）"), cost),
            (_("全程用时"), _("共%(days)d天", days=_count_days(page, proposal))),
            _describe_rating(page),
        ),
        provider=page.provider,
        has_contributions=bool(page.contributed),
        remark=_("内容或金额有变动，详见项目记录。") if _differs_from_proposal(page) else "",
    )


def _differs_from_proposal(page: ProjectPage) -> bool:
    """The title still names what was proposed, such as ten lamps when eight were put up."""
    return page.background.is_rescoped or bool(page.standing and page.standing.is_partly_delivered)


def _count_days(page: ProjectPage, proposal: Proposal) -> int:
    """Count the days from submission to acceptance; at least one."""
    entered_at = find_first_entry(proposal) or page.project.born_at
    proposed_on = proposal.handed_in_on or entered_at.astimezone(ZONE).date()
    accepted = (page.acceptance.confirmed_at if page.acceptance else None) or page.project.state_since
    ended_on = accepted.astimezone(ZONE).date()
    if page.acceptance and page.acceptance.accepted_on:
        ended_on = page.acceptance.accepted_on
    if page.standing:
        ended_on = page.standing.accepted_on or page.standing.days.get("account", ended_on)
    return max(1, (ended_on - proposed_on).days)


def _describe_rating(page: ProjectPage) -> tuple[str, str]:
    """Return the residents' rating or, without one, what the participants said."""
    result = page.result
    acceptance = page.acceptance
    if result and result.satisfaction and result.answers:
        mark = f"{result.satisfaction / result.answers:.1f}"
        return _("%(count)d位居民评分", count=result.answers), _("%(mark)s分（满分5分）", mark=mark)
    if acceptance and acceptance.participants_asked:
        return _("参加者评价"), _(
            "%(asked)d人中%(satisfied)d人满意",
            asked=acceptance.participants_asked,
            satisfied=acceptance.participants_satisfied,
        )
    return _("居民评分"), _("评价人数不足") if result else _("暂无评分")
