"""Offices that a community's cycles wait for and nobody holds: one statement."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from micro_projects.community.people.queries import above
from micro_projects.community.people.rules import ROLES
from micro_projects.community.places.naming import LEVELS
from micro_projects.cycles import queries, rules
from micro_projects.cycles.queries import Staffed
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import MOST, DeskItem
from micro_projects.kernel.refusal import N_
from micro_projects.web.sentence import say
from micro_projects.web.show import ZONE

APPOINT = N_("%(place)s现在没有人担任“%(role)s”：请登记续任或接任的人")
AWAIT = N_("%(place)s现在没有人担任“%(role)s”：等管理员登记续任或接任的人")
TOLD = ("admin", "officer", "district")


def empty_offices(actor: Actor, now: datetime) -> list[DeskItem]:
    """A line for each, the widest place first: to do for who appoints there, to know for the offices above."""
    paths = actor.paths(*TOLD)
    if not paths:
        return []
    items = []
    for place, role, community in _empty(queries.staffed(paths, now.astimezone(ZONE).date())):
        facts = {"place": place.name, "role": say(ROLES[role])}
        if "admin" in actor.roles_in(place.path):
            items.append(DeskItem(APPOINT, "people.place_roles", {"place": place.code}, None, facts))
        else:
            items.append(DeskItem(AWAIT, "front.community", {"place": community}, None, facts, waits=True))
    return sorted(items, key=lambda item: item.waits)[:MOST]


def _empty(rows: Sequence[Staffed]) -> list[tuple[Staffed, str, str]]:
    """Where an office is usually held, which it is, and the code of a community that lacks it."""
    places = {row.path: row for row in rows}
    held = {(row.path, row.role) for row in rows}
    empty: dict[tuple[str, str], str] = {}
    for community in (place for place in places.values() if place.has_cycle):
        chain = above(community.path)
        usual = dict(zip(LEVELS, chain, strict=False))
        for role, level in rules.NEEDED.items():
            if not any((path, role) in held for path in chain):
                empty.setdefault((usual.get(level, community.path), role), community.code)
    in_order = sorted(empty, key=lambda one: one[0].count("/"))
    return [(places[path], role, empty[path, role]) for path, role in in_order]
