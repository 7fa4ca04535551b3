"""Build steps for office holders or for the reader of a task list."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from datetime import datetime
from typing import TypedDict, Unpack

from micro_projects.community.next_steps.scope import Scope
from micro_projects.community.people import second_person
from micro_projects.community.people.household_queries import load_households
from micro_projects.community.people.leave.duty_roster import DutyRoster, load_roster
from micro_projects.community.people.leave.rules import APPOINTERS
from micro_projects.community.people.office_queries import load_barred_signers
from micro_projects.community.people.rules import (
    LOCAL_SECOND_PERSON_ROLES,
    NEW_PASSWORD_WAIT,
    SECOND_PERSON_ROLES,
)
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import Calendar
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord, Remedy


class _OfferDetails(TypedDict, total=False):
    """The fields of `NextStep` that a caller may add."""

    facts: Mapping[str, object]
    due: datetime | None
    missed: datetime | None
    not_before: datetime | None
    wait_reason: str
    blocked: tuple[str, ...]
    begins: bool
    remedy: Remedy | None


class _StepDetails(_OfferDetails, total=False):
    optional: bool


def assign_step(
    scope: Scope,
    record: OpenRecord,
    roles: Collection[str],
    name: str,
    what: str,
    page: Link | None = None,
    *,
    excluding: Collection[int | None] = (),
    since: datetime | None = None,
    **details: Unpack[_StepDetails],
) -> NextStep:
    """Return a step for the available holders of `roles`. `details` are further fields of `NextStep`.

    With `since`, when the work arrived, a passed deadline is extended by the days on which nobody could act.
    """
    people = scope.find_people(roles, record.place_id, excluding=excluding)
    step = NextStep(name, record, what, page, roles=frozenset(roles), people=people, **details)
    if not (since and people and step.due and step.due <= scope.now):
        return step
    due = scope.load_once(_load_roster).extend_deadline(
        scope.paths[record.place_id], roles, since, step.due, scope.now, excluding
    )
    return step if due == step.due else replace(step, due=due, missed=step.due)


def assign_confirmation(
    scope: Scope,
    record: OpenRecord,
    name: str,
    what: str,
    page: Link,
    recorder_ids: Sequence[int | None],
    *,
    excluding: Collection[int] = (),
    due: datetime | None = None,
) -> NextStep:
    """Return one step to confirm several records, one per recorder id: for colleagues, or else the district."""
    barred = second_person.find_barred(recorder_ids, list(scope.actors), scope.now) | set(excluding)
    is_local = scope.find_people(LOCAL_SECOND_PERSON_ROLES, record.place_id, excluding=barred)
    roles = LOCAL_SECOND_PERSON_ROLES if is_local else SECOND_PERSON_ROLES
    facts = {"count": len(recorder_ids)}
    return assign_step(
        scope, record, roles, name, what, page, excluding=barred, facts=facts, due=due, optional=True
    )


def keep_signers(scope: Scope, step: NextStep, first_ids: Collection[int | None] = ()) -> NextStep:
    """Leave a step to those whom `second_person.require_independent` admits after the people in `first_ids`.

    If all their accounts are too new, the step waits for the first of them.
    """
    if first_ids and step.people:
        households = scope.load_once(_load_households)
        apart = (key for key in step.people if households.get(key, {key}).isdisjoint(first_ids))
        step = replace(step, people=frozenset(apart))
    barred = scope.load_once(_load_barred_signers) if step.people else {}
    ready = step.people.difference(barred)
    waiting = {key: until for key in step.people - ready if (until := barred[key])}
    if ready or not waiting:
        return replace(step, people=ready)
    return replace(
        step, people=frozenset(waiting), not_before=min(waiting.values()), wait_reason=NEW_PASSWORD_WAIT
    )


def _load_households(scope: Scope) -> dict[int, set[int]]:
    return load_households(scope.actors)


def _load_barred_signers(scope: Scope) -> dict[int, datetime | None]:
    return load_barred_signers(scope.now)


def _load_roster(scope: Scope) -> DutyRoster:
    return load_roster(scope.paths.values())


def offer_to_viewer(
    scope: Scope,
    record: OpenRecord,
    role: str,
    name: str,
    what: str,
    page: Link | None = None,
    **details: Unpack[_OfferDetails],
) -> NextStep:
    """Return an optional step that only the viewer's own task list shows, such as casting a ballot."""
    people = frozenset({scope.viewer.id} if scope.viewer else ())
    return NextStep(
        name, record, what, page, roles=frozenset({role}), people=people, optional=True, **details
    )


def involves_viewer(scope: Scope, *roles: str) -> bool:
    """Return whether steps for these roles are wanted: by a board, by a holder, or by whoever can name a substitute."""
    return scope.is_for((*roles, *APPOINTERS))


def get_place_code(scope: Scope, place_id: int) -> str:
    return scope.paths[place_id].rstrip("/").rpartition("/")[2]


def build_community_record(scope: Scope, place_id: int, title: str, stage: str) -> OpenRecord:
    code = get_place_code(scope, place_id)
    return OpenRecord(
        kind="community",
        code=code,
        title=title,
        stage=stage,
        place_id=place_id,
        page=Link("front.community", {"place": code}),
    )


def load_calendar(_scope: Scope) -> Calendar:
    """Load the working-day calendar; for `Scope.load_once`."""
    return place_queries.calendar()
