"""The task list (待办): tasks collected from every package, ordered by deadline."""

from __future__ import annotations

from datetime import UTC, datetime, timedelta
from typing import Any

from flask import current_app
from flask_babel import gettext as _

from micro_projects.bulk_work.links import list_task_links
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places import queries as places
from micro_projects.front import queries
from micro_projects.front.links import link
from micro_projects.front.place_names import called
from micro_projects.front.progress import progress
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import MOST, DeskItem
from micro_projects.proposals.proposal import page_queries as proposal_pages
from micro_projects.proposals.proposal.life import OF_ANY_CYCLE, STEPS, TONES
from micro_projects.web import hookspecs as web_hooks
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import Sentence, format_message

_NEVER = datetime.max.replace(tzinfo=UTC)
_COMING = 5
"""The maximum number of communities whose cycle is shown on an empty task list."""
_STOPPED = STEPS["proposal.stop"]


def desk(who: Actor, now: datetime) -> dict[str, Any]:
    """Return the template context of a user's task list: own tasks by deadline, tasks waiting on others and recent
    proposals.
    """
    known = _collect_items(who, now)
    lines = [_line(item, now) for item in known if not item.waits]
    return {
        "lines": lines,
        "bulk_tables": list_task_links(who, known),
        "others": [_line(item, now) | {"late": False, "today": False} for item in known if item.waits],
        "most": MOST if len(known) >= MOST else 0,
        "late": sum(line["late"] for line in lines),
        "today": sum(line["today"] for line in lines),
        "roles": sorted({_(ROLES[h.role]) for h in who.holdings if h.role in ROLES}),
        "oversees": bool(who.roles & {"officer", "district", "finance", "auditor"}),
        "is_firm": "contractor" in who.roles,
        "belongs": bool(who.rolls or who.bound_by),
        "coming": _coming(who, now) if not lines else [],
        "mine": [
            {
                "title": p.title or _("未命名的草稿"),
                "url": link("proposals.proposal", code=p.code),
                "state": _(_STOPPED if stopped else OF_ANY_CYCLE[p.state]),
                "tone": "ended" if stopped else TONES.get(p.state, "ended"),
            }
            for p, stopped in proposal_pages.newest_and_stopped(who.id)
        ],
    }


def list_tasks(who: Actor, now: datetime) -> list[dict[str, Any]]:
    """Return the template rows of the tasks that wait for the user."""
    return [_line(item, now) for item in _collect_items(who, now) if not item.waits]


def _collect_items(who: Actor, now: datetime) -> list[DeskItem]:
    """Return every package's tasks for the user, by deadline."""
    items: list[DeskItem] = []
    for package in web_hooks.list_desk_items.kinds():
        items += web_hooks.list_desk_items(package, who, now)
    items.sort(key=lambda item: item.deadline or _NEVER)
    return [item for item in items if item.endpoint in current_app.view_functions]


def _line(item: DeskItem, now: datetime) -> dict[str, Any]:
    """Convert a task item to a template row with its text, URL and overdue and due-today flags."""
    due, today = item.deadline, now.astimezone(ZONE).date()
    last = (due if item.begins else due - timedelta.resolution).astimezone(ZONE).date() if due else None
    late = due is not None and due <= now and not (item.begins and last == today)
    return {
        "what": _filled(item.what, item),
        "url": link(item.endpoint, **item.args),
        "deadline": due,
        "late": late,
        "today": not late and last == today,
        "begins": item.begins,
        "blocked": [_filled(condition, item) for condition in item.blocked],
    }


def _filled(msgid: str, item: DeskItem) -> str:
    """Translate a message and fill in the task item's parameters."""
    text = _(msgid)
    facts = {name: called(value) if name == "place" else value for name, value in item.facts.items()}
    return format_message(text, Sentence(msgid, facts).kept(), language()) if "%(" in text else text


def _coming(who: Actor, now: datetime) -> list[Any]:
    """Return the cycle progress of the user's communities, for display when the task list is empty."""
    here = {r.path for r in who.rolls} | {h.path for h in who.bound_by}
    mine = [
        p for p in places.communities() if any(p.path.startswith(h) or h.startswith(p.path) for h in here)
    ]
    if len(mine) > _COMING:
        runs = queries.begun()
        mine = sorted((p for p in mine if p.id in runs), key=lambda p: not runs[p.id])[:_COMING]
    years = queries.newest_cycles([p.id for p in mine])
    cycle_ids = [y.cycle.id for y in years.values()]
    shown = queries.notices(cycle_ids, "", now) if years else []
    _sessions, rounds = queries.meetings("", now, cycle_ids)
    return [progress(p, years[p.id], shown, rounds, now) for p in mine if p.id in years]
