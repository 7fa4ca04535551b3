"""The records whose next steps are wanted, and the office holders who could take them."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from datetime import datetime
from functools import cached_property
from typing import cast

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import TABLE


@dataclass(frozen=True)
class Scope:
    """One request for next steps. It loads the office holders once, for all packages."""

    paths: dict[int, str]
    """The path of each area whose records are wanted, by id."""
    now: datetime
    viewer: Actor | None = None
    """Set for a task list: a package may skip work that can give this person neither a step nor a remedy."""
    assumed: tuple[Actor, ...] = ()
    """Possible substitutes with the role that they would get, to find out which steps they could then take."""
    code: str = ""
    """Set for one record's page: a package may skip records that neither have this code nor concern it."""
    reader: Actor | None = None
    """Set for a board: no step is skipped, and conditions too costly to check for all are checked for this person."""

    @property
    def place_ids(self) -> list[int]:
        return list(self.paths)

    def is_for(self, roles: Collection[str]) -> bool:
        """Return whether steps that only these roles take or remedy are wanted: by a board, or by a holder."""
        return self.viewer is None or self.reader is not None or not self.viewer.roles.isdisjoint(roles)

    @cached_property
    def _staff(self) -> leave_queries.Staff:
        paths = {above for path in self.paths.values() for above in people_queries.list_ancestor_paths(path)}
        return leave_queries.load_staff(paths, self.now)

    @cached_property
    def _loaded(self) -> dict[Callable[[Scope], object], object]:
        return {}

    def load_once[Loaded](self, load: Callable[[Scope], Loaded]) -> Loaded:
        """Return the result of `load`, which runs once however many packages need it."""
        if load not in self._loaded:
            self._loaded[load] = load(self)
        return cast(Loaded, self._loaded[load])

    @cached_property
    def actors(self) -> dict[int, Actor]:
        """Everybody who holds a role today in or above the areas, by person id, without their roll entries."""
        return self._staff.actors | {actor.id: actor for actor in self.assumed}

    @cached_property
    def _availability(self) -> dict[int, bool]:
        """Whether a person can act today, for everybody looked up so far."""
        known = {actor.id: True for actor in (*self.assumed, self.viewer) if actor}
        return known | {person_id: person_id in self._staff.available for person_id in self._staff.actors}

    @cached_property
    def _holder_ids(self) -> dict[tuple[str, str], set[int]]:
        """Person ids by role and the path of the area in which they hold it."""
        holder_ids: dict[tuple[str, str], set[int]] = defaultdict(set)
        for actor in self.actors.values():
            for holding in actor.holdings:
                holder_ids[holding.role, holding.path].add(actor.id)
        return holder_ids

    def filter_available(self, person_ids: Iterable[int | None]) -> frozenset[int]:
        """Keep those with a usable account and not on leave. Pass everyone at once to save queries."""
        ids = {person_id for person_id in person_ids if person_id is not None}
        if unknown := [person_id for person_id in ids if person_id not in self._availability]:
            available = leave_queries.find_available(unknown, self.now)
            self._availability.update({person_id: person_id in available for person_id in unknown})
        return frozenset(person_id for person_id in ids if self._availability[person_id])

    def find_holders(self, role: str, place_id: int) -> set[int]:
        """Return everybody who holds a role in or above an area, whether or not they can act today."""
        paths = people_queries.list_ancestor_paths(self.paths[place_id])
        return {person_id for path in paths for person_id in self._holder_ids.get((role, path), ())}

    def find_people(
        self,
        roles: Collection[str],
        place_id: int,
        *,
        excluding: Collection[int | None] = (),
        check: Callable[[Actor], object] | None = None,
    ) -> frozenset[int]:
        """Return the available holders of `roles` for whom `check`, the action's own rule, raises no `Refused`."""
        paths = people_queries.list_ancestor_paths(self.paths[place_id])
        holder_ids = {
            person_id
            for role in roles
            for path in paths
            for person_id in self._holder_ids.get((role, path), ())
        }
        return frozenset(
            person_id
            for person_id in self.filter_available(holder_ids.difference(excluding))
            if check is None or _passes_check(check, self.actors[person_id])
        )


def get_roles(permission: str) -> frozenset[str]:
    """Return the roles that an action's permission admits."""
    return TABLE[permission].roles


def _passes_check(check: Callable[[Actor], object], actor: Actor) -> bool:
    try:
        check(actor)
    except Refused:
        return False
    return True
