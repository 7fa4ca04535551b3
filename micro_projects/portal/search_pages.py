"""The site's own pages as search results."""

from __future__ import annotations

from flask_babel import lazy_gettext as _l

from micro_projects.kernel.chinese import to_simplified
from micro_projects.portal import current_community, menu
from micro_projects.web.context import get_actor_or_none

KEYWORDS = {
    "neighbourhood.mediation": "调解 纠纷 矛盾 吵架 法律 律师 mediat dispute legal",  # zh only
    "neighbourhood.trouble": "报修 维修 坏了 不亮 投诉 反映 随手拍 repair broken report",  # zh only
    "front.list_votes": "投票 选票 结果 vote voting ballot result",  # zh only
    "front.open_proposals": "提案 建议 propos",  # zh only
    "council.sessions": "议事 会议 纪要 旁听 council minutes",  # zh only
    "reports.open_area_overview": "预算 资金 经费 花了 统计 budget money spen statistic",  # zh only
    "neighbourhood.exchange": "互助 志愿 volunteer",  # zh only
}
"""Words that lead to a menu entry besides its label, by endpoint."""
LABELS = {
    "neighbourhood.trouble": _l("随手拍：报修、反映问题"),
    "front.list_votes": _l("投票和投票结果"),
    "reports.open_area_overview": _l("预算、支出和统计"),
}
"""Fuller labels than the menu has room for."""


def find_pages(typed: str) -> list[tuple[str, str]]:
    """Return (label, URL) of the current community's pages that a query asks for."""
    query = to_simplified(typed).casefold()
    entries = [
        entry._replace(label=LABELS.get(entry.endpoint, entry.label))
        for entry in (*menu.SECTIONS, *menu.COMMUNITY_PAGES)
        if query == str(entry.label).casefold()
        or any(word in query for word in KEYWORDS.get(entry.endpoint, "").split())
    ]
    place = current_community.find_current(get_actor_or_none())
    return [(link.label, link.url) for link in menu.build_links(entries, place)]
