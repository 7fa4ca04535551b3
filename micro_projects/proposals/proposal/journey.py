"""A proposal's way from idea to finished project: its line of stages and what comes next."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime

from flask_babel import gettext as _
from flask_babel import pgettext

from micro_projects.community.next_steps.outlook import describe_next_date
from micro_projects.disclosure.log.models import Notice
from micro_projects.kernel.next_steps import NextStep
from micro_projects.proposals import hookspecs
from micro_projects.proposals.hookspecs import Delivery
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import ProposalPage
from micro_projects.web.formatting import day, last_minute

_REACHED = {
    **dict.fromkeys(("pooled", "submitted", "seconded", "screened_in"), (0, "now")),
    **dict.fromkeys(("not_seconded", "screened_out"), (0, "stopped")),
    **dict.fromkeys(("deliberating", "deferred", "advanced"), (1, "now")),
    **dict.fromkeys(("not_advanced", "referred"), (1, "stopped")),
    **dict.fromkeys(("on_ballot", "selected", "reconsidering"), (2, "now")),
    **dict.fromkeys(("not_funded", "refused", "refused_finally"), (2, "stopped")),
    "approved": (3, "now"),
}
"""By state: the last stage reached, and its position. Other proposals left this route or never took it."""


def find_delivery(
    proposal: Proposal, timeline: Iterable[Mapping[str, object]], now: datetime
) -> Delivery | None:
    """Return what became of the proposal's project, if its timeline has one."""
    return hookspecs.describe_delivery(proposal, now) if any("project" in row for row in timeline) else None


def build_stage_line(state: str, delivery: Delivery | None) -> list[tuple[str, str]]:
    """Return each stage's name with ``past``, ``now``, ``stopped`` or ``next``."""
    if state not in _REACHED:
        return []
    names = (
        pgettext("journey", "提议"),
        pgettext("journey", "商议"),
        pgettext("journey", "决议"),
        pgettext("journey", "实施"),
        pgettext("journey", "完成"),
    )
    if delivery and delivery.ending:
        return [(name, "past") for name in names]
    reached, position = _REACHED[state]
    if delivery and delivery.is_stopped:
        position = "stopped"
    return [
        (name, "past" if index < reached else position if index == reached else "next")
        for index, name in enumerate(names)
    ]


def describe_outlook(
    page: ProposalPage, notices: Iterable[Notice], steps: Iterable[NextStep], now: datetime
) -> list[str]:
    """Return a sentence on what comes next before approval and, if known, one on when."""
    if not (coming := _describe_coming(page)):
        return []
    state = page.proposal.state
    if ends := [notice.ends_at for notice in notices if notice.ends_at and now < notice.ends_at]:
        when = _("本次公示于%(end)s截止。", end=last_minute(max(ends)))
    elif state in ("seconded", "screened_in") and now < page.window_ends:
        when = _("本批提案征集于%(end)s截止。", end=last_minute(page.window_ends))
    else:
        when = describe_next_date(steps, now)
    awaits_vote = state in ("deliberating", "advanced") and not page.proposal.simplified
    if not when and awaits_vote and page.voting_starts and now < page.voting_starts:
        when = _("表决最早在%(day)s开始。", day=day(page.voting_starts, weekday=False))
    return [coming, *filter(None, [when])]


def _describe_coming(page: ProposalPage) -> str:
    ruleset = page.cycle.pack.for_procedure(page.proposal.simplified)
    coming = ""
    match page.proposal.state:
        case "submitted":
            coming = _("附议人数达到要求后，将在%(days)d个工作日内完成初审。", days=ruleset.screening_days)
        case "seconded" | "screened_in":
            coming = _("符合条件的提案经公示后，由居民共同商议。")
        case "deliberating" | "advanced" if ruleset.resolve_by == "council":
            coming = _("商议结果公示后，由居民议事会表决是否实施。")
        case "deliberating" | "advanced":
            coming = _("商议结果公示后，由居民投票决定是否实施。")
        case "on_ballot" | "selected":
            coming = _("入选提案经公示、审定后开始实施。")
    return coming
