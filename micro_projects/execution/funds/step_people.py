"""Who can take a step that concerns money."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from dataclasses import replace
from datetime import datetime
from functools import cached_property

from sqlalchemy import select

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people import matching
from micro_projects.community.people.rules import NEW_PASSWORD_WAIT
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.next_steps.queries import load_barred_signers
from micro_projects.execution.procurement.conflict_queries import bidders
from micro_projects.execution.procurement.models import Award, BidderTie, Quotation
from micro_projects.execution.procurement.rules import Overseer, ties
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import NextStep

_DECIDERS = frozenset({"finance", "officer", "district", "admin"})
_INVOLVED = _DECIDERS | {"worker", "contractor", "moderator"}


def is_wanted(scope: Scope) -> bool:
    """Return whether the scope's viewer, if any, could take or remedy a step about money."""
    return scope.is_for(_INVOLVED)


def _load_new_signers(scope: Scope) -> dict[int, datetime]:
    """Return until when each person whose password was set by somebody else may not sign."""
    return {person_id: until for person_id, until in load_barred_signers(scope.now).items() if until}


class Assigner:
    """Applies the actions' rules on ties and independent signers to many steps, in a constant number of queries."""

    def __init__(self, scope: Scope, contractor_ids: Collection[int | None] = ()) -> None:
        """Prepare for steps that concern any of these contractors."""
        self.scope = scope
        self._contractor_ids = list(set(filter(None, contractor_ids)))

    @cached_property
    def _tied(self) -> dict[int, set[int | None]]:
        """The people for whom `conflict_queries.is_tied` holds, by contractor id."""
        contractors = db.session.scalars(
            select(Contractor).where(Contractor.id.in_(self._contractor_ids))
        ).all()
        tied: dict[int, set[int | None]] = defaultdict(set)
        stored = select(BidderTie.contractor_id, BidderTie.person_id).where(
            Quotation.contractor_id.in_(self._contractor_ids),
            Award.quotation_id == Quotation.id,
            BidderTie.procurement_id == Quotation.procurement_id,
            BidderTie.contractor_id == Quotation.contractor_id,
        )
        for contractor_id, person_id in db.session.execute(stored):
            tied[contractor_id].add(person_id)
        staff_ids = [actor.id for actor in self.scope.actors.values() if actor.roles & _DECIDERS]
        staff = [Overseer(person_id, "", marks) for person_id, marks in matching.marks_of(staff_ids).items()]
        for contractor, bidder in zip(contractors, bidders(contractors, self.scope.now), strict=True):
            tied[contractor.id] |= {contractor.person_id, *(tie.person for tie in ties([bidder], staff))}
        return tied

    @property
    def _new_signers(self) -> dict[int, datetime]:
        return self.scope.load_once(_load_new_signers)

    def assign(
        self,
        step: NextStep,
        permission: str,
        *,
        excluding: Collection[int | None] = (),
        untied_from: int | None = None,
        signs: bool = False,
        path: str = "",
    ) -> NextStep:
        """Give a step to those who have `permission`, in the step's own roles if it names any.

        `signs` asks for an independent signer; `path` is the area of a paying account above the record's.
        """
        roles = step.roles or get_roles(permission)
        actors = self.scope.actors
        barred = {*excluding, *(self._tied[untied_from] if untied_from else ())}
        people = frozenset(
            person_id
            for person_id in self.scope.find_people(roles, step.record.place_id, excluding=barred)
            if not (signs and "admin" in actors[person_id].roles)
            and (not path or actors[person_id].holds(roles, path))
        )
        if signs and people:
            if ready := people.difference(self._new_signers):
                people = ready
            else:
                step = replace(
                    step,
                    not_before=min(self._new_signers[person_id] for person_id in people),
                    wait_reason=NEW_PASSWORD_WAIT,
                )
        return replace(step, roles=roles, people=people)
