"""The five service tiles on a community's page, each with a current summary."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

from flask_babel import gettext as _
from flask_babel import ngettext

from micro_projects.community.places.models import Place
from micro_projects.cycles.labels import format_cycle
from micro_projects.cycles.models import Cycle
from micro_projects.portal.links import link
from micro_projects.portal.queries import CommunityCounts, by_state
from micro_projects.proposals.proposal.machine import MACHINE as PROPOSAL


class ServiceTile(NamedTuple):
    name: str
    words: str
    url: str


def build_tiles(
    place: Place,
    cycle: Cycle | None,
    at_hand: CommunityCounts,
    running: int,
    *,
    earlier: Sequence[Cycle] = (),
    decided: Collection[int | None] = (),
) -> list[ServiceTile]:
    """Return the tiles (name, summary, URL) for the five services on a community's page, omitting any without a
    page.

    `running` is the number of notices open to objection. If the cycle has no active proposals, an `earlier` open
    cycle that is not in `decided` is shown instead.
    """
    proposal_cycle = cycle
    undecided_count = _count_undecided(at_hand.proposals)
    for earlier_cycle in earlier:
        if (
            not undecided_count
            and earlier_cycle.id not in decided
            and (undecided_count := _count_undecided(by_state(earlier_cycle.id)))
        ):
            proposal_cycle = earlier_cycle
    project_year = at_hand.running_year or at_hand.project_year or (cycle.slug if cycle else 0)
    tiles = (
        ServiceTile(
            _("议事决策"),
            ngettext("%(num)d件提案在议", "%(num)d件提案在议", undecided_count)
            if undecided_count
            else _("暂无在议提案"),
            link("proposals.listing", place=place.code, year=proposal_cycle.slug) if proposal_cycle else "",
        ),
        ServiceTile(
            _("服务执行"),
            _describe_projects(at_hand),
            link("projects.projects", place=place.code, year=project_year) if project_year else "",
        ),
        ServiceTile(
            _("评议监督"),
            ngettext("%(num)d份公示可以提异议", "%(num)d份公示可以提异议", running)
            if running
            else _("暂无公示，查看往期"),
            link("notices.of_place", place=place.code),
        ),
        ServiceTile(
            _("矛盾调处"),
            _("邻里纠纷，可以申请调解"),
            link("neighbourhood.mediation", place=place.code) if place.uses("mediation") else "",
        ),
        ServiceTile(
            _("网络信息"),
            ngettext("%(num)d件反映的问题在办", "%(num)d件反映的问题在办", at_hand.matters)
            if at_hand.matters
            else _("身边有问题，欢迎反映"),
            link("neighbourhood.of_place", place=place.code) if place.uses("service_requests") else "",
        ),
    )
    return [tile for tile in tiles if tile.url]


def _describe_projects(activity: CommunityCounts) -> str:
    if activity.running_years > 1:  # the link opens only one year's list
        return str(
            _(
                "%(num)d个项目在办，查看%(cycle)s的项目",
                num=activity.projects,
                cycle=format_cycle(activity.running_year),
            )
        )
    if activity.projects:
        return str(ngettext("%(num)d个项目在办", "%(num)d个项目在办", activity.projects))
    return str(_("暂无在办项目，查看往期项目") if activity.project_year else _("暂无项目"))


def _count_undecided(counts: Mapping[str, int]) -> int:
    """Return the number of proposals in non-final states, given counts by state. Urgent orders are none."""
    return sum(count for state, count in counts.items() if state not in (*PROPOSAL.finals, "urgent"))
