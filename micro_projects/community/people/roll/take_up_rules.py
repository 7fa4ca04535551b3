"""How far a community has come in getting its residents to join."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence
from dataclasses import dataclass

from micro_projects.community.people.roll.flat_rules import folded, name_buildings
from micro_projects.community.people.roll.household_rules import door_order

_MOST_FOUNDERS = 30
"""With a longer roll, importing a list is no longer the first thing to do."""


@dataclass(frozen=True, slots=True)
class Share:
    """How many flats or people have an account, out of how many on the roll."""

    joined: int
    total: int


@dataclass(frozen=True, slots=True)
class TakeUp:
    """What is recorded of a community's list, applications and accounts."""

    people: Share
    flats: Share
    buildings: Sequence[tuple[str, Share]]
    has_list: bool
    by_link: bool
    """Whether residents join by the link, rather than with slips."""
    applied: int
    """Applications through the link."""
    admitted: int
    """Confirmed requests for an account."""
    waiting: int
    """Undecided requests of any kind."""

    @property
    def states(self) -> list[str]:
        """The state of importing, inviting and confirming: ``past``, ``now``, ``next`` or ``skipped``."""
        is_invited = self.applied > 0 if self.by_link else 0 < self.people.joined == self.people.total
        done = (self.has_list, is_invited, self.admitted > 0)
        current: int | None
        if self.waiting:
            current = 2
        elif self.has_list or self.people.total > _MOST_FOUNDERS:
            current = None if is_invited else 1
        else:
            current = None if self.applied else 0  # a council without a list can admit people one by one
        undone = ("skipped", "next", "next")
        return ["now" if step == current else "past" if done[step] else undone[step] for step in range(3)]


def count_by_building(flats: Iterable[tuple[str, bool]]) -> list[tuple[str, Share]]:
    """Count flats, each given with whether it has joined, by the building that it names. Those without come last."""
    flats = [*flats]
    names = name_buildings(flat for flat, _has_joined in flats)
    groups: dict[str, list[bool]] = defaultdict(list)
    for flat, has_joined in flats:
        number = folded(names[flat])
        groups[number if number.isdigit() else names[flat]].append(has_joined)
    ordered = sorted(groups, key=lambda name: (not name, door_order(name)))
    return [(name, Share(sum(groups[name]), len(groups[name]))) for name in ordered]
