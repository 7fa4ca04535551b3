"""Links to the list pages of a community and its cycle, grouped by topic."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from flask_babel import gettext as _

from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.portal.links import link
from micro_projects.web import sole_community

type LinkSpec = tuple[str, str, Mapping[str, str | int]]
"""A link: label, endpoint and URL arguments."""
_FEATURES = {
    "bank.differences": "bank",
    "forums.forums": "forums",
    "neighbourhood.indicators": "service_requests",
    "neighbourhood.of_place": "service_requests",
    "open_data.cycle": "open_data",
}


def of_cycle(place: Place, cycle: Cycle) -> list[tuple[str, list[tuple[str, str]]]]:
    """Return the links to a cycle's list pages as (topic, [(label, URL)]), omitting unused features."""
    unused = {endpoint for endpoint, feature in _FEATURES.items() if not place.uses(feature)}
    if sole_community.get().standalone:
        unused.add("deliberation.agenda_opinion")  # the community committee's
    groups = (
        (
            topic,
            [(name, link(target, **url_args)) for name, target, url_args in specs if target not in unused],
        )
        for topic, specs in _list_link_specs(place, cycle)
    )
    available = [(topic, [(name, url) for name, url in rows if url]) for topic, rows in groups]
    return [(topic, rows) for topic, rows in available if rows]


def _list_link_specs(place: Place, cycle: Cycle) -> Sequence[tuple[str, Sequence[LinkSpec]]]:
    place_args: dict[str, str | int] = {"place": place.code}
    cycle_args = place_args | {"year": cycle.slug}
    data_links: list[LinkSpec] = [
        (_("工作成效：年度数据"), "neighbourhood.indicators", place_args | {"year": cycle.year}),
        (_("开放数据"), "open_data.cycle", cycle_args),
    ]
    has_summary = cycle.pack.open_discussion and cycle.pack.procedure == "simplified"
    return [
        (
            _("提案"),
            [
                (_("全部提案"), "proposals.listing", cycle_args),
                (_("项目库"), "proposals.pool", place_args),
                (_("列入投票前须补齐的条件"), "proposals.cycle_conditions", cycle_args),
            ],
        ),
        (
            _("商议"),
            [
                *([(_("公开讨论和商议小结"), "council.show_summary", cycle_args)] if has_summary else []),
                (_("未答复的提问"), "deliberation.questions", cycle_args),
                (_("前置审议"), "proposals.show_prior_review", cycle_args)
                if cycle.pack.prior_review_body
                else (_("社区党委 · 居委会对议题的意见"), "deliberation.agenda_opinion", cycle_args),
                (_("观点征集"), "viewpoints.listing", place_args),
                (_("协商会"), "forums.forums", place_args),
                (_("议事会会议"), "council.sessions", place_args),
                (_("议事会成员"), "council.members", place_args),
                (_("发言隐藏记录"), "conduct.public", place_args),
            ],
        ),
        (
            _("投票和实施"),
            [
                (_("投票轮次"), "voting.index", cycle_args),
                (_("全部项目"), "projects.projects", cycle_args),
                (_("资金"), "funds.money", cycle_args),
                (_("全年预算和批次"), "funds.year_budget", place_args | {"year": cycle.year}),
                (_("账簿与银行对账"), "bank.differences", cycle_args),
            ],
        ),
        (
            _("公开和监督"),
            [
                (_("全部公示"), "notices.of_place", place_args),
                (_("居民监督"), "oversight.place", place_args),
                (_("居民反映"), "neighbourhood.of_place", place_args),
                *(
                    data_links if cycle.pack_hash is not None else ()
                ),  # nothing is public before the cycle opens
            ],
        ),
    ]
