"""Grants, cuts and freezes take both departments: one records, and an independent person in the other confirms."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.people import second_person
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, Refused

OFFICES = {"district": N_("区专员"), "finance": N_("财务")}
"""The two departments, keyed by staff role."""

OTHER_OFFICE = Refusal(
    "other_office",
    N_("您不能确认本部门登记的事项，须由另一部门的其他人员确认。"),
    N_("请转告另一部门的区专员或财务。"),
)


def recording_office(by: Actor, path: str) -> str:
    """Return the department (`district` or `finance`) that `by` records under; the other confirms."""
    return next(office for office in OFFICES if by.holds(frozenset({office}), path))


def find_obstacle(by: Actor, path: str, office: str, person_id: int | None, now: datetime) -> Refused | None:
    """Return why `by` cannot confirm what `person_id` recorded for `office`, or None if they can."""
    if not by.holds(frozenset(OFFICES) - {office}, path):
        return Refused(OTHER_OFFICE)
    return second_person.find_obstacle(by, [person_id], now, OTHER_OFFICE)


def confirming_office(by: Actor, path: str, office: str, person_id: int | None, now: datetime) -> str:
    """Return the department under which `by` confirms what `person_id` recorded for `office`, or raise `Refused`."""
    if refused := find_obstacle(by, path, office, person_id, now):
        raise refused
    return next(other for other in OFFICES if other != office)


def may_send_back(by: Actor, person_id: int | None, now: datetime) -> bool:
    """Its recorder can withdraw an entry. Anybody else must be independent, or they could cancel a court's order."""
    return by.id == person_id or not second_person.find_obstacle(by, [person_id], now, OTHER_OFFICE)


def require_may_send_back(by: Actor, person_id: int | None, now: datetime) -> None:
    if by.id != person_id:
        second_person.require_independent(by, [person_id], now, OTHER_OFFICE)
