"""Find the people who could really stand in, by asking for the next steps as if they had been named."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from micro_projects.community.next_steps.collector import list_stated_steps
from micro_projects.community.next_steps.remedies import list_missing_roles
from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people.appointments.queries import load_unproven
from micro_projects.community.people.appointments.rules import are_two_people
from micro_projects.community.people.leave import queries as leave_queries
from micro_projects.community.people.leave import rules as leave_rules
from micro_projects.community.people.leave.models import Leave
from micro_projects.community.people.rules import MONEY_ROLES
from micro_projects.community.places.models import Place
from micro_projects.kernel.actor import Actor, Holding
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import require
from micro_projects.web.access import NOT_ALLOWED


@dataclass(frozen=True, slots=True)
class Purpose:
    """What a substitute is wanted for: a record's stuck step, or else a role that nobody can fill today."""

    record: str = ""
    step: str = ""
    role: str = ""


@dataclass(frozen=True, slots=True)
class Opening:
    """A role that needs a substitute, why, and who can be named, the most suitable first."""

    role: str
    cause: str
    leave: Leave | None
    step: NextStep | None
    candidates: Sequence[Actor]
    suits_viewer: bool
    """Whether the person asking could stand in, if a colleague named them."""


def find_opening(by: Actor, place: Place, purpose: Purpose, now: datetime) -> Opening | None:
    """Return the opening that `by` can fill, or None if no substitute is needed."""
    step = None
    if purpose.step:
        step = _find_stuck_step(by, place, purpose, now)
        roles = list_missing_roles(step) if step else []
    else:
        unfilled = leave_queries.load_colleagues(place, now).list_unfilled_roles(place.path)
        roles = [purpose.role] if purpose.role in unfilled and place.level == "community" else []
    if not roles:
        return None
    openings = [
        _build_opening(by, place, role, step, now)
        for role in roles
        if leave_rules.may_appoint(by, role, place.path)
    ]
    require(openings, NOT_ALLOWED)
    return min(openings, key=lambda opening: (not opening.candidates, opening.leave is None))


def filter_able(people: Sequence[Actor], step: NextStep, scope: Scope) -> list[Actor]:
    """Return those of the people who could, in `scope`, take the step or apply its own remedy."""
    namesakes = _list_steps(scope, step.record.code, step.name)
    same = [other for other in namesakes if (other.page, other.facts) == (step.page, step.facts)]
    takers = {person_id for other in same or namesakes for person_id in _get_takers(other)}
    return [person for person in people if person.id in takers]


def _build_opening(by: Actor, place: Place, role: str, step: NextStep | None, now: datetime) -> Opening:
    staff = leave_queries.load_colleagues(place, now, neighbouring_role=role)
    people = [
        person
        for person in staff.actors.values()
        if person.id in staff.available and leave_rules.may_substitute(person, role, place.path)
    ]
    if role in MONEY_ROLES:
        # A newly activated colleague may stand in; payments have their own wait for new accounts.
        unproven = load_unproven([by.id, *staff.actors], now, with_new_accounts=False)
        people = [
            person for person in people if person.id == by.id or are_two_people(by.id, person, unproven)
        ]
    if step and people:
        lent = Holding(role, place.id, place.path, acting=True)
        assumed = tuple(replace(person, holdings=(*person.holdings, lent)) for person in people)
        people = filter_able(people, step, Scope({place.id: place.path}, now, assumed=assumed))
    others = [person for person in people if person.id != by.id]
    holder_ids = {person.id for person in staff.actors.values() if role in person.roles_in(place.path)}
    if holder_ids & staff.available:
        cause = "recusal"
        leave = None
    else:
        leave = next(iter(leave_queries.list_leaves(holder_ids, now)), None)
        cause = "leave" if leave else "vacancy"
    # Whoever resigned or was removed from the office is only the last resort.
    former_ids = leave_queries.find_former_holders(place.path, role, now)
    candidates = [person for person in others if person.id not in former_ids] or others
    return Opening(
        role, cause, leave, step, leave_rules.shortlist(candidates, role, place.path), others != people
    )


def _find_stuck_step(by: Actor, place: Place, purpose: Purpose, now: datetime) -> NextStep | None:
    """Look where the task came from: the board, or the viewer's own list. A record's page leaves steps out."""
    paths = {place.id: place.path}
    for scope in (Scope(paths, now), Scope(paths, now, by)):
        for step in _list_steps(scope, purpose.record, purpose.step):
            if step.is_stuck(now) and not _get_takers(step):
                return step
    return None


def _list_steps(scope: Scope, code: str, name: str) -> list[NextStep]:
    return [step for step in list_stated_steps(scope) if (step.record.code, step.name) == (code, name)]


def _get_takers(step: NextStep) -> frozenset[int]:
    return step.people or (step.remedy.people if step.remedy else frozenset())
