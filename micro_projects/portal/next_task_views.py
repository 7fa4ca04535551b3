"""Offers to staff: the next task after a form, and the news to pass on to residents."""

from __future__ import annotations

from datetime import timedelta
from urllib.parse import unquote, urlsplit

from flask import Response, request, session

from micro_projects.portal import group_news, task_list
from micro_projects.portal.blueprint import bp
from micro_projects.portal.group_news import News
from micro_projects.portal.task_list import TaskGroup
from micro_projects.web.access import get_view_roles
from micro_projects.web.context import get_actor, now
from micro_projects.web.transactions import ACTED

_RESULT_PAGE = "result_page"
_JUST_NOW = timedelta(minutes=1)
_MOST_NEWS = 20
_WITHOUT_OFFER = (
    "front.desk",
    "front.show_board",
    "council.chair",
    "council.door",
    "council.seat",
    "counter.",
    "voting.booth",
    "voting.paper_",
)
"""Endpoint prefixes of the pages that list the tasks anyway, and of work that goes on over many submissions."""


@bp.after_app_request
def remember_result_page(response: Response) -> Response:
    """Note where a staff form leads once it is saved."""
    if response.status_code == 303 and ACTED in request.environ and get_view_roles():
        session[_RESULT_PAGE] = unquote(urlsplit(response.location).path)
    return response


@bp.app_template_global()
def list_following_tasks() -> list[TaskGroup] | None:
    """Return the user's remaining tasks, this record's first; None unless they have just finished one."""
    here = request.script_root + request.path
    # Forgotten only on leaving, because the script that uploads photos fetches the result twice.
    if session.get(_RESULT_PAGE) != here:
        session.pop(_RESULT_PAGE, None)
        return None
    is_from_form = request.method != "POST" and request.referrer
    if not is_from_form or (request.endpoint or "").startswith(_WITHOUT_OFFER):
        return None
    groups = task_list.list_ready_groups(get_actor(), now())
    if any(task["url"] == here for group in groups for task in group.tasks):
        return None  # the next task is on this very page
    code = (request.view_args or {}).get("code")
    return sorted(groups, key=lambda group: (group.first["optional"], group.first["code"] != code))


@bp.app_template_global()
def list_fresh_news() -> list[News]:
    """Return the news for residents that the form which the user has just saved brought about."""
    if session.get(_RESULT_PAGE) != request.script_root + request.path or request.method == "POST":
        return []
    paths = [holding.path for holding in get_actor().holdings]
    fresh = [news for news in group_news.list_news(paths, now()) if now() - news.since < _JUST_NOW]
    return fresh[:_MOST_NEWS]


@bp.app_template_global()
def list_own_news() -> list[News]:
    """Return what now concerns the residents whom the user, as a moderator or worker, keeps informed."""
    paths = get_actor().paths("moderator", "worker")
    return group_news.list_news(paths, now())[:_MOST_NEWS] if paths else []
