"""Context for the base template: navigation, language and print size."""

from __future__ import annotations

import hmac
from typing import Any

from flask import current_app, request

from micro_projects.front.links import link
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import is_rehearsal
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.i18n.locale import catalogue, language

SERVING = frozenset({"worker"})
"""Roles that staff the assisted-service counter, unless held at grid level. Other users get the help page."""
SIZE_COOKIE = "size"
_COMMUNITY_DEPTH = 3
"""The number of segments in a community's path: district, subdistrict, community."""


def frame() -> dict[str, Any]:
    """Return the base template's context. It runs no queries beyond loading the current user."""
    who, settings, url_for = get_actor_or_none(), current_app.extensions["settings"], current_app.url_for
    return {
        "nav": _navigation(who),
        "whose": _whose(who) if who else "",
        "lang": language(),
        "large_print": request.cookies.get(SIZE_COOKIE) == "large",
        "demo": settings.demo,
        "rehearsal_time": now() if is_rehearsal(current_app.extensions["clock"]) else None,
        "base_url": settings.base_url,
        "settings_url": url_for("front.preferences"),
        "sign_in_url": url_for("people.sign_in", next=_here()),
        "account_url": url_for("people.account"),
        "help_url": url_for("front.help_page"),
        "log_url": link("notices.logs"),
        "open_data_url": link("open_data.index"),
    }


def _whose(who: Actor) -> str:
    """Return an opaque per-user token that separates users' drafts in browser storage."""
    return hmac.digest(str(current_app.secret_key).encode(), f"draft {who.id}".encode(), "sha256").hex()[:12]


def _navigation(who: Actor | None) -> list[dict[str, Any]]:
    """Return the navigation links (label, URL, whether current) for the user's roles."""
    _, url_for = catalogue().gettext, current_app.url_for
    items = [(_("首页"), url_for("front.home"))]
    if who is not None:
        mine = own_community(who)
        if mine:
            items.append((_("我的社区"), url_for("front.community", place=mine)))
            if notices := link("notices.of_place", place=mine):
                items.append((_("公示"), notices))
        items.append((_("待办"), url_for("front.desk")))
        if letters := link("letters.inbox"):
            items.append((_("消息 %(n)d") % {"n": who.unread} if who.unread else _("消息"), letters))
        if "admin" in who.roles:
            items.append((_("账号和角色"), url_for("people.administration")))
        if "auditor" in who.roles and (audit := link("audits.desk")):
            items.append((_("审计"), audit))
    if search := link("front.search"):
        items.append((_("搜索"), search))
    serves = who is not None and any(
        held.role in SERVING and held.path.count("/") <= _COMMUNITY_DEPTH for held in who.holdings
    )
    items.append((_("代办"), url_for("counter.start" if serves else "front.help_page")))
    here = request.path
    return [{"label": label, "url": url, "current": here == url} for label, url in items]


def own_community(who: Actor) -> str:
    """Return the code of the user's community, from the roll or else a role held there; empty if there is none."""
    paths = [r.path for r in who.rolls] + [h.path for h in who.holdings]
    deep = (path.strip("/").split("/") for path in paths)
    return next((parts[_COMMUNITY_DEPTH - 1] for parts in deep if len(parts) == _COMMUNITY_DEPTH), "")


def _here() -> str:
    """Return the URL to come back to after signing in: the current GET page, otherwise the home page."""
    if request.method == "GET" and request.endpoint != "people.sign_in":
        return request.full_path.rstrip("?")
    return current_app.url_for("front.home")
