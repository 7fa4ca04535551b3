"""Separation of duties: which roles one person should not hold together. Pure.

A small office may have no alternative, so a combination is warned about and reported to auditors, not refused.
The exception is the one that the law forbids: see `BARRED_BY_LAW`.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable
from datetime import date, timedelta
from itertools import combinations
from typing import NamedTuple

from micro_projects.community.people.independence import HANDLES, overlap
from micro_projects.kernel.refusal import N_, Refusal

_INCOMPATIBLE = {
    "auditor": HANDLES,
    # the administrator creates the approvers' and payers' accounts
    "admin": {"finance", "officer", "district"},
    "finance": {"worker", "officer", "district"},  # finance pays what these roles request or approve
    "affairs": {"committee", "worker", "finance"},  # the affairs committee supervises these roles
    "contractor": (HANDLES | {"affairs"}) - {"contractor"},
}
PAIRS = frozenset(frozenset({role, other}) for role, others in _INCOMPATIBLE.items() for other in others)
WARNING = N_("%(name)s同时担任“%(first)s”和“%(second)s”。两个角色应相互制约，建议由不同人员担任。")
BARRED_BY_LAW = {"affairs": "committee", "committee": "affairs"}
"""Article 36 of the Urban Residents' Committee Organisation Law. Pages refuse it; imports only warn."""
SUPERVISES_ITSELF = Refusal(
    "supervises_itself",
    N_("居委会成员及其近亲属不得担任居务监督委员会成员。"),
    N_("请另选他人，或先结束此人原职务的任期。"),
    422,
)


class Assignment(NamedTuple):
    """A role that somebody holds, or is about to be given, in a place; `until_on` is exclusive."""

    person: Hashable
    name: str
    role: str
    path: str
    place: str
    from_on: date
    until_on: date | None

    @property
    def end(self) -> date:
        """Return the first day without the role. A role granted and ended on the same day counts for that day."""
        if self.until_on == self.from_on:
            return self.from_on + timedelta(days=1)
        return self.until_on or date.max


class Conflict(NamedTuple):
    """Two incompatible roles of one person, in overlapping places and terms."""

    first: Assignment
    second: Assignment

    @property
    def from_on(self) -> date:
        return max(self.first.from_on, self.second.from_on)

    @property
    def until_on(self) -> date | None:
        """Return the earlier of the two roles' end dates, or None if both are open-ended."""
        return min((assignment.until_on for assignment in self if assignment.until_on), default=None)

    def has_ended(self, today: date) -> bool:
        return self.until_on is not None and self.until_on <= today


def find_conflicts(assignments: Iterable[Assignment]) -> list[Conflict]:
    """Return one person's incompatible roles in overlapping areas and terms, latest-ending first."""
    by_person: defaultdict[Hashable, list[Assignment]] = defaultdict(list)
    for assignment in assignments:
        by_person[assignment.person].append(assignment)
    conflicts = [
        Conflict(first, second)
        for held in by_person.values()
        for first, second in combinations(held, 2)
        if frozenset({first.role, second.role}) in PAIRS
        and overlap(first.path, second.path)
        and max(first.from_on, second.from_on) < min(first.end, second.end)
    ]
    return sorted(conflicts, key=lambda conflict: conflict.until_on or date.max, reverse=True)
