"""The task list (待办): tasks collected from every package, ordered by deadline."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from flask import current_app
from flask_babel import gettext as _

from micro_projects.bulk_work.links import list_task_links
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.tasks import MOST, TaskItem
from micro_projects.portal import queries
from micro_projects.portal.links import link
from micro_projects.portal.place_names import translate_place_name
from micro_projects.portal.progress import progress
from micro_projects.proposals.proposal import page_queries as proposal_page_queries
from micro_projects.proposals.proposal.status_labels import STEPS, TONES, get_state_label
from micro_projects.web import hookspecs as web_hookspecs
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import Sentence, format_message

_NEVER = datetime.max.replace(tzinfo=UTC)
_MAX_COMMUNITIES = 5
"""The maximum number of communities whose cycle is shown on an empty task list."""
_STOPPED = STEPS["proposal.stop"]


def build_page_context(who: Actor, now: datetime) -> dict[str, Any]:
    """Return the template context of a user's task list: own tasks by deadline, tasks waiting on others and recent
    proposals.
    """
    items = _collect_items(who, now)
    lines = [_build_task_row(item, now) for item in items if not item.waits]
    return {
        "lines": lines,
        "bulk_tables": list_task_links(who, items),
        "others": [
            _build_task_row(item, now) | {"late": False, "today": False} for item in items if item.waits
        ],
        "most": MOST if len(items) >= MOST else 0,
        "late": sum(line["late"] for line in lines),
        "today": sum(line["today"] for line in lines),
        "roles": sorted({_(ROLES[holding.role]) for holding in who.holdings if holding.role in ROLES}),
        "oversees": bool(who.roles & {"officer", "district", "finance", "auditor"}),
        "is_firm": "contractor" in who.roles,
        "belongs": bool(who.rolls or who.bound_by),
        "coming": _list_cycle_progress(who, now) if not lines else [],
        "mine": [
            {
                "title": proposal.title or _("未命名的草稿"),
                "url": link("proposals.proposal", code=proposal.code),
                "state": _(_STOPPED if stopped else get_state_label(proposal.state, proposal.prior_review)),
                "tone": "ended" if stopped else TONES.get(proposal.state, "ended"),
            }
            for proposal, stopped in proposal_page_queries.newest_and_stopped(who.id)
        ],
    }


def list_tasks(who: Actor, now: datetime) -> list[dict[str, Any]]:
    """Return the template rows of the tasks that wait for the user."""
    return [_build_task_row(item, now) for item in _collect_items(who, now) if not item.waits]


def _collect_items(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return every package's tasks for the user, by deadline."""
    items: list[TaskItem] = []
    for package in web_hookspecs.list_desk_items.kinds():
        items += web_hookspecs.list_desk_items(package, actor, now)
    items.sort(key=lambda item: item.deadline or _NEVER)
    return [item for item in items if item.endpoint in current_app.view_functions]


def _build_task_row(item: TaskItem, now: datetime) -> dict[str, Any]:
    """Convert a task item to a template row with its text, URL and overdue and due-today flags."""
    due, today = item.deadline, now.astimezone(ZONE).date()
    last_day = (due if item.begins else due - timedelta.resolution).astimezone(ZONE).date() if due else None
    late = due is not None and due <= now and not (item.begins and last_day == today)
    return {
        "what": _format_task_message(item.what, item),
        "url": link(item.endpoint, **item.args),
        "deadline": due,
        "late": late,
        "today": not late and last_day == today,
        "begins": item.begins,
        "blocked": [_format_task_message(condition, item) for condition in item.blocked],
    }


def _format_task_message(msgid: str, item: TaskItem) -> str:
    """Translate a message and fill in the task item's parameters."""
    text = _(msgid)
    facts = {
        name: translate_place_name(value) if name == "place" else value for name, value in item.facts.items()
    }
    return format_message(text, Sentence(msgid, facts).kept(), language()) if "%(" in text else text


def _list_cycle_progress(actor: Actor, now: datetime) -> list[Any]:
    """Return the cycle progress of the user's communities, for display when the task list is empty."""
    paths = {roll.path for roll in actor.rolls} | {holding.path for holding in actor.bound_by}
    communities = [
        place
        for place in place_queries.communities()
        if any(place.path.startswith(path) or path.startswith(place.path) for path in paths)
    ]
    if len(communities) > _MAX_COMMUNITIES:
        is_running = queries.get_open_cycle_flags()
        communities = sorted(
            (place for place in communities if place.id in is_running),
            key=lambda place: not is_running[place.id],
        )[:_MAX_COMMUNITIES]
    years = queries.newest_cycles([place.id for place in communities])
    cycle_ids = [year.cycle.id for year in years.values()]
    notices = queries.notices(cycle_ids, "", now) if years else []
    _sessions, rounds = queries.meetings("", now, cycle_ids)
    return [
        progress(place, years[place.id], notices, rounds, now) for place in communities if place.id in years
    ]
