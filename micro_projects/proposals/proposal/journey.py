"""A proposal's way from idea to finished project: what became of it and what comes next."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from datetime import datetime

from flask_babel import gettext as _

from micro_projects.community.next_steps.outlook import describe_next_date
from micro_projects.disclosure.log.models import Notice
from micro_projects.kernel.next_steps import NextStep
from micro_projects.proposals import hookspecs
from micro_projects.proposals.hookspecs import Delivery
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import ProposalPage
from micro_projects.web.formatting import day, last_minute


def find_delivery(
    proposal: Proposal, timeline: Iterable[Mapping[str, object]], now: datetime
) -> Delivery | None:
    """Return what became of the proposal's project, if its timeline has one."""
    return hookspecs.describe_delivery(proposal, now) if any("project" in row for row in timeline) else None


def describe_outlook(
    page: ProposalPage, notices: Iterable[Notice], steps: Iterable[NextStep], now: datetime
) -> list[str]:
    """Return a sentence on what comes next before approval and, if known, one on when."""
    state = page.proposal.state
    is_waiting = state in ("seconded", "screened_in")  # the cycle's diagram shows what follows
    if not (coming := _describe_coming(page)) and not is_waiting:
        return []
    if ends := [notice.ends_at for notice in notices if notice.ends_at and now < notice.ends_at]:
        when = _("本次公示于%(end)s截止。", end=last_minute(max(ends)))
    elif is_waiting and now < page.window_ends:
        when = _("本批提案征集于%(end)s截止。", end=last_minute(page.window_ends))
    else:
        when = describe_next_date(steps, now)
    awaits_vote = state in ("deliberating", "advanced") and not page.proposal.simplified
    if not when and awaits_vote and page.voting_starts and now < page.voting_starts:
        when = _("表决最早在%(day)s开始。", day=day(page.voting_starts, weekday=False))
    return list(filter(None, (coming, when)))


def _describe_coming(page: ProposalPage) -> str:
    ruleset = page.cycle.pack.for_procedure(page.proposal.simplified)
    coming = ""
    match page.proposal.state:
        case "submitted":
            coming = _("附议人数达到要求后，将在%(days)d个工作日内完成初审。", days=ruleset.screening_days)
        case "deliberating" | "advanced" if ruleset.resolve_by == "council":
            coming = _("商议结果公示后，由居民议事会表决是否实施。")
        case "deliberating" | "advanced":
            coming = _("商议结果公示后，由居民投票决定是否实施。")
        case "on_ballot" | "selected":
            coming = _("入选提案经公示、审定后开始实施。")
    return coming
