"""One message for the staff's chat group: who owes what by when.

A chat is forwarded and kept, so the message is the same whoever copies it. It has the tasks' fixed labels, public
titles and the names of office holders, and nothing about a confidential record.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence
from datetime import datetime

from flask import current_app
from flask_babel import gettext as _

from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.community.next_steps.collector import collect_steps
from micro_projects.community.next_steps.display import build_url, describe_step
from micro_projects.community.next_steps.rules import is_late
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.next_steps import Link, NextStep, Remedy
from micro_projects.portal.board import queries
from micro_projects.portal.task_groups import group_steps, remove_codes
from micro_projects.web.formatting import ZONE, get_place_name, moment, short_day, short_deadline

MOST_JOBS = 15
"""Keeps the message within what a chat shows and anybody reads."""
_OFFICES = ROLES.keys() - {"contractor"}
_TASK_LIST = Link("front.desk")


def write_reminder(area: Place, now: datetime) -> str:
    """Return the message for an area, most urgent job first; empty if nobody owes anything."""
    places = {place.id: place for place in place_queries.below([area.path])}
    scope = Scope({key: place.path for key, place in places.items()}, now)
    packages = set(next_step_hookspecs.list_next_steps.kinds()) - queries.NOT_PUBLIC
    owed = [step for step in collect_steps(scope, packages) if _is_owed_by_staff(step, now)]
    jobs = [job for alike in group_steps(owed, now) for job in _split_by_people(alike, now)]
    if not jobs:
        return ""
    by_people: dict[frozenset[int], list[list[NextStep]]] = defaultdict(list)
    for job in jobs[:MOST_JOBS]:
        by_people[_get_duty(job[0], now).people].append(job)
    names = queries.load_names({person for people in by_people for person in people})
    paragraphs = [_("【%(place)s待办提醒】%(day)s", place=get_place_name(area), day=short_day(now))]
    for people, own_jobs in by_people.items():
        heading = _("、").join(names[person] for person in sorted(people)) + _("：")
        paragraphs.append("\n".join([heading, *(_describe_job(job, area, places, now) for job in own_jobs)]))
    paragraphs.append(_("其他事项请看各自的待办：%(url)s", url=_build_address(_TASK_LIST)))
    return "\n\n".join(paragraphs)


def _get_duty(step: NextStep, now: datetime) -> NextStep | Remedy:
    return step.remedy if step.remedy and step.is_stuck(now) else step


def _is_owed_by_staff(step: NextStep, now: datetime) -> bool:
    duty = _get_duty(step, now)
    is_due = not step.optional and (step.is_ready(now) or step.begins)
    return is_due and not step.record.confidential and bool(duty.people) and duty.roles <= _OFFICES


def _split_by_people(steps: Sequence[NextStep], now: datetime) -> list[list[NextStep]]:
    jobs: dict[tuple[int, frozenset[int]], list[NextStep]] = defaultdict(list)
    for step in steps:
        jobs[step.record.place_id, _get_duty(step, now).people].append(step)
    return list(jobs.values())


def _describe_job(steps: Sequence[NextStep], area: Place, places: Mapping[int, Place], now: datetime) -> str:
    """Describe like steps by the most urgent one. Several lead to the task list, which has a link for each."""
    first = steps[0]
    place = places[first.record.place_id]
    title = remove_codes(first.record.title, place.code)
    parts = (
        describe_step(first, None, now).words.title,
        "" if place.id == area.id else get_place_name(place),
        _("%(title)s等%(n)d项", title=title, n=len(steps)) if steps[1:] else title,
        _describe_deadline(first, now),
    )
    address = _build_address(_TASK_LIST if steps[1:] else first.get_form(now))
    return f"- {' · '.join(filter(None, parts))}\n{address}"


def _describe_deadline(step: NextStep, now: datetime) -> str:
    if step.is_stuck(now):
        return str(_("无人可办，请协调"))
    if step.due is None:
        return ""
    if step.begins:
        return moment(step.due)
    if is_late(step, now, ZONE):
        return str(_("已逾期，原定%(end)s", end=short_deadline(step.due)))
    return str(_("截止：%(end)s", end=short_deadline(step.due)))


def _build_address(page: Link) -> str:
    return f"{current_app.extensions['settings'].base_url}{build_url(page)}"
