"""The large-print home page for older residents (长辈版): a few big buttons, the most urgent first."""

from __future__ import annotations

from datetime import datetime
from itertools import chain
from typing import Any, NamedTuple

from flask import url_for
from flask_babel import gettext as _

from micro_projects.community.places.models import Place
from micro_projects.execution.project.machine import STATES as PROJECT_STATES
from micro_projects.kernel.actor import Actor
from micro_projects.portal import current_community, pages, rules
from micro_projects.portal.links import link
from micro_projects.portal.overview import Overview
from micro_projects.web.formatting import build_tel_url, last_minute

MOST = 3
"""The maximum number of community actions, of notices and of projects."""


class LargeButton(NamedTuple):
    label: str
    text: str
    url: str
    first: bool = False
    """Whether it is the main pending action, displayed in red."""


def home(who: Actor | None, now: datetime, preferred: Place | None = None) -> dict[str, Any]:
    context = pages.home(who, now, preferred)
    first = context["first"]
    open_now = context["open_now"]
    buttons = []
    if open_now:
        until = _("截止：%(end)s", end=last_minute(open_now.until)) if open_now.until else open_now.text
        voted = open_now.what in (_(rules.VOTED.what), _(rules.HOUSEHOLD_VOTED.what))
        buttons = [LargeButton(open_now.what, until, open_now.url, not voted)]
        buttons += [LargeButton(label, "", url) for label, url in open_now.more][: MOST - 1]
    place = preferred or (first.place if first else current_community.find_current(who))
    if place and place.uses("service_requests"):
        buttons.append(
            LargeButton(
                _("反映问题"),
                _("灯坏了、垃圾没人收？请告诉社区"),
                url_for("neighbourhood.trouble", place=place.code),
            )
        )
    if who is not None:
        buttons.append(LargeButton(_("我的事项"), _("您的提案、报名和待办"), url_for("front.show_me")))
    if who is None:
        buttons.append(LargeButton(_("登录"), _("登录后即可提案和投票"), link("people.sign_in")))
        hint = _("如需开通账号，请准备好身份证和手机") if place is None or place.needs_id_number else ""
        buttons.append(LargeButton(_("注册"), hint, link("people.register")))
    elif who.unread:
        buttons.append(
            LargeButton(_("查看消息"), _("%(n)d 个事项有新消息", n=who.unread), link("letters.inbox"))
        )
    if place and (tel_url := build_tel_url(place.phone)):
        buttons.append(LargeButton(_("给社区打电话"), place.phone, tel_url))
    buttons.append(LargeButton(_("找人帮忙"), _("社区地址和电话"), url_for("front.help_page")))
    is_featured = first is not None and place is not None and first.place.id == place.id
    overview = context["overview"]
    return {
        "first": first,
        "acts": buttons,
        "place": place,
        "notices": context["running"][:MOST] if is_featured else [],
        "projects": list(chain(*overview.projects.values()))[:MOST] if is_featured else [],
        "schedule": context["schedule"] if is_featured else None,
        "years": _list_money_years(first.cycle.year, overview) if is_featured else [],
        "project_states": PROJECT_STATES,
    }


def _list_money_years(year: int, overview: Overview) -> list[int]:
    """Return the batch's year, once it has money, and the last one before it that finished a project."""
    earlier = [row.year for row in overview.projects["finished"] if row.year < year]
    return [*([year] if overview.totals.total else []), *earlier[:1]]
