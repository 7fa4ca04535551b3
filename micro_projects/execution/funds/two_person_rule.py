"""Pure two-person rule for funds: one department records and a different person in the other confirms."""

from __future__ import annotations

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, Refusal, require

OFFICES = {"district": N_("区专员"), "finance": N_("财务")}
"""The two departments, keyed by staff role."""

OTHER_OFFICE = Refusal(
    "other_office",
    N_("您不能确认本部门登记的事项，须由另一部门的其他人员确认。"),
    N_("请转告区专员或财务，该事项已列入其待办。"),
)


def recording_office(by: Actor, path: str) -> str:
    """Return the department (`district` or `finance`) that `by` records under; the other confirms."""
    return next(office for office in OFFICES if by.holds(frozenset({office}), path))


def may_confirm(by: Actor, path: str, office: str, person_id: int) -> bool:
    """`by` must be another person, in the department (district or finance) other than `office`."""
    return by.id != person_id and by.holds(frozenset(OFFICES) - {office}, path)


def confirming_office(by: Actor, path: str, office: str, person_id: int) -> str:
    """Return the department (`district` or `finance`) under which `by` confirms a funds entry that `person_id`
    recorded for `office`.

    Raises `Refused` unless `by` is another person in the other department.
    """
    require(may_confirm(by, path, office, person_id), OTHER_OFFICE)
    return next(other for other in OFFICES if other != office and by.holds(frozenset({other}), path))
