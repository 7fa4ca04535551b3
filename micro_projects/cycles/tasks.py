"""Task-list warnings about required staff roles that are vacant or about to expire."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from micro_projects.community.people.deaths.queries import list_vacated_duties
from micro_projects.community.people.queries import list_ancestor_paths
from micro_projects.community.people.rules import ROLES, first_day_unheld
from micro_projects.community.places.name_matching import LEVELS
from micro_projects.cycles import queries, rules
from micro_projects.cycles.queries import StaffTerm
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.kernel.tasks import MOST, TaskItem
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import Sentence, build_message

APPOINT = N_("%(place)s目前无人担任“%(role)s”：请登记续任或接任人员")
AWAIT = N_("%(place)s目前无人担任“%(role)s”：待管理员登记续任或接任人员")
RENEW = N_("%(place)s自%(day)s起将无人担任“%(role)s”：请登记续任或接任人员")
AWAIT_RENEWAL = N_("%(place)s自%(day)s起将无人担任“%(role)s”：待管理员登记续任或接任人员")
AND = N_("%(one)s”“%(other)s")
LAST = N_("%(place)s自%(day)s起将没有管理员，届时无法授予角色：请提前登记续任或接任的管理员")
NONE_LEFT = N_("%(place)s目前没有管理员：请联系运维人员按运维手册登记")
SPEAKER = N_(
    "承接单位经办人%(name)s在%(place)s的任期即将届满，自%(day)s起无法代表单位办理业务：如需继续担任，请登记续任"
)
TOLD = ("admin", "officer", "district")

Terms = defaultdict[tuple[str, str | None, int | None], list[StaffTerm]]
"""Terms of office, keyed by area path, role and (for contractor representatives) person id."""

label_task(APPOINT, NC_("task", "填补空缺职务"), Button.RECORD)
label_task(AWAIT, NC_("task", "等待填补空缺"), Button.VIEW)
label_task(RENEW, NC_("task", "登记续任或接任"), Button.RECORD)
label_task(AWAIT_RENEWAL, NC_("task", "等待续任或接任"), Button.VIEW)
label_task(LAST, NC_("task", "登记下一任管理员"), Button.RECORD)
label_task(NONE_LEFT, NC_("task", "联系运维人员"), Button.VIEW)
label_task(SPEAKER, NC_("task", "为经办人续任"), Button.RECORD)


class Gap(NamedTuple):
    """A role vacant from `day`; `place` is where its last term ends, or where it is normally held."""

    place: StaffTerm
    role: str
    day: date
    community: str
    """The code of one affected community."""


def empty_offices(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the items about vacant and expiring roles.

    Vacant and expiring roles are tasks for administrators, and information for other staff.
    """
    paths = actor.paths(*TOLD)
    today = now.astimezone(ZONE).date()
    if not paths:
        return []
    rows = queries.list_staff_terms(paths, today)
    terms: Terms = defaultdict(list)
    for row in rows:
        terms[row.path, row.role, row.speaker_id].append(row)
    gaps = _find_vacancies(rows, terms, today)
    empty = _omit_left_by_death(actor, [gap for gap in gaps if gap.day == today])
    kinds = (
        _build_admin_vacancy_tasks(actor, rows[0], terms, today),
        (_build_vacancy_task(actor, [gap], APPOINT, AWAIT, {}) for gap in empty),
        _build_expiry_tasks(actor, [gap for gap in gaps if gap.day > today]),
        _build_representative_renewal_tasks(actor, rows, terms, today),
    )
    return [item for items in kinds for item in sorted(items, key=_urgency_sort_key)[:MOST]]


def _omit_left_by_death(actor: Actor, gaps: list[Gap]) -> list[Gap]:
    """Omit the vacancies for which a death already asks this administrator to find a successor."""
    vacated = list_vacated_duties() if gaps and "admin" in actor.roles else set()
    return [
        gap
        for gap in gaps
        if (gap.place.path, gap.role) not in vacated or "admin" not in actor.roles_in(gap.place.path)
    ]


def _urgency_sort_key(item: TaskItem) -> tuple[bool, float]:
    """Return the sort key of a task-list item: actionable items first, then by deadline (those without one first)."""
    return item.waits, item.deadline.timestamp() if item.deadline else 0


def _find_first_vacant_day(rows: Sequence[StaffTerm], today: date) -> date | None:
    """Search from `today` on, and return None if the role is never vacant."""
    return first_day_unheld([(row.from_on, row.until_on) for row in rows], today)


def _find_vacancies(rows: Sequence[StaffTerm], terms: Terms, today: date) -> list[Gap]:
    """Return the vacancies in required roles.

    The highest area comes first. A vacancy that affects several communities appears once.
    """
    places = {row.path: row for row in rows}
    gaps: dict[tuple[str, str, date], Gap] = {}
    for community in (place for place in places.values() if place.has_cycle):
        chain = list_ancestor_paths(community.path)
        path_by_level = dict(zip(LEVELS, chain, strict=False))
        for role, level in rules.NEEDED.items():
            role_terms = [row for path in chain for row in terms[path, role, None]]
            if day := _find_first_vacant_day(role_terms, today):
                last = (row.path for row in role_terms if row.until_on == day)
                path = max(last, default=path_by_level.get(level, community.path))
                gaps.setdefault((path, role, day), Gap(places[path], role, day, community.code))
    return sorted(gaps.values(), key=lambda gap: gap.place.path.count("/"))


def _build_expiry_tasks(actor: Actor, gaps: Sequence[Gap]) -> Iterator[TaskItem]:
    """Yield one task-list warning per area and day for staff roles that are about to fall vacant."""
    grouped: defaultdict[tuple[str, date], list[Gap]] = defaultdict(list)
    for gap in gaps:
        grouped[gap.place.path, gap.day].append(gap)
    for (_path, day), group in grouped.items():
        yield _build_vacancy_task(
            actor, group, RENEW, AWAIT_RENEWAL, _build_date_facts(day), midnight(day, ZONE)
        )


def _build_vacancy_task(
    actor: Actor,
    gaps: Sequence[Gap],
    admin_message: str,
    other_message: str,
    facts: dict[str, Any],
    due: datetime | None = None,
) -> TaskItem:
    """Build the item about an area's vacant roles.

    Use `admin_message` if the actor administers the area, and `other_message` if not.
    """
    place = gaps[0].place
    facts = facts | {"place": place.name, "role": _join_role_names([gap.role for gap in gaps])}
    if "admin" in actor.roles_in(place.path):
        return TaskItem(admin_message, "people.place_roles", {"place": place.code}, due, facts)
    return TaskItem(other_message, "front.community", {"place": gaps[0].community}, due, facts, waits=True)


def _build_admin_vacancy_tasks(
    actor: Actor, district: StaffTerm, terms: Terms, today: date
) -> Iterator[TaskItem]:
    """Yield a warning if the district has, or will soon have, no administrator.

    Warn early: once the district has no administrator, only the server operator can appoint one.
    """
    day = _find_first_vacant_day(terms[district.path, "admin", None], today)
    if day is None:
        return
    facts = _build_date_facts(day) | {"place": district.name, "role": build_message(ROLES["admin"])}
    if day == today:
        yield TaskItem(NONE_LEFT, "front.home", {}, None, facts, waits=True)
    elif "admin" in actor.roles_in(district.path):
        yield TaskItem(LAST, "people.place_roles", {"place": district.code}, midnight(day, ZONE), facts)
    else:
        yield TaskItem(AWAIT_RENEWAL, "front.home", {}, midnight(day, ZONE), facts, waits=True)


def _build_representative_renewal_tasks(
    actor: Actor, rows: Sequence[StaffTerm], terms: Terms, today: date
) -> Iterator[TaskItem]:
    """The area's administrator gets a task for each contractor representative whose term is ending."""
    for row in rows:
        if row.speaker_id and row.until_on and "admin" in actor.roles_in(row.path):
            person_terms = [
                term
                for path in list_ancestor_paths(row.path)
                for term in terms[path, row.role, row.speaker_id]
            ]
            if _find_first_vacant_day(person_terms, today) == row.until_on:
                facts = _build_date_facts(row.until_on) | {"place": row.name, "name": row.speaker}
                yield TaskItem(
                    SPEAKER, "people.place_roles", {"place": row.code}, midnight(row.until_on, ZONE), facts
                )


def _join_role_names(roles: Sequence[str]) -> Sentence:
    first = build_message(ROLES[roles[0]])
    return build_message(AND, one=first, other=_join_role_names(roles[1:])) if roles[1:] else first


def _build_date_facts(day: date) -> dict[str, Any]:
    return {"day": {"day": day.isoformat()}}
