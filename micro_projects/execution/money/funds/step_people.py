"""Who can take a step that concerns money."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from functools import cached_property

from micro_projects.community.next_steps.assignment import keep_signers
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.execution.contractors.conflict_queries import find_tied
from micro_projects.execution.contractors.models import Contractor
from micro_projects.kernel.next_steps import NextStep

_DECIDERS = frozenset({"finance", "officer", "district", "admin"})
_INVOLVED = _DECIDERS | {"worker", "contractor", "moderator"}


def is_wanted(scope: Scope) -> bool:
    """Return whether the scope's viewer, if any, could take or remedy a step about money."""
    return scope.is_for(_INVOLVED)


class Assigner:
    """Applies the actions' rules on ties and independent signers to many steps, in a constant number of queries."""

    def __init__(self, scope: Scope, contractor_ids: Collection[int | None] = ()) -> None:
        self.scope = scope
        self._contractor_ids = list(set(filter(None, contractor_ids)))

    @cached_property
    def _tied(self) -> dict[int, set[int | None]]:
        staff_ids = [actor.id for actor in self.scope.actors.values() if actor.roles & _DECIDERS]
        return find_tied(Contractor.id.in_(self._contractor_ids), staff_ids, self.scope.now)

    def assign(
        self,
        step: NextStep,
        permission: str,
        *,
        excluding: Collection[int | None] = (),
        untied_from: int | None = None,
        signs: bool = False,
        second_to: Collection[int | None] = (),
        path: str = "",
    ) -> NextStep:
        """Give a step to those who have `permission`, in the step's own roles if it names any.

        `signs` asks for an independent signer, and `second_to` for one who is also independent of these people.
        `path` is the area of a paying account above the record's.
        """
        roles = step.roles or get_roles(permission)
        actors = self.scope.actors
        barred = {*excluding, *(self._tied.get(untied_from, ()) if untied_from else ())}
        people = frozenset(
            person_id
            for person_id in self.scope.find_people(roles, step.record.place_id, excluding=barred)
            if not path or actors[person_id].holds(roles, path)
        )
        step = replace(step, roles=roles, people=people)
        return keep_signers(self.scope, step, second_to) if signs or second_to else step
