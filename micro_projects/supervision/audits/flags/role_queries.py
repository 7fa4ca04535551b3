"""The auditor's list of people who hold, or held, incompatible roles."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from micro_projects.community.people.role_conflict_queries import format_role, list_conflicts
from micro_projects.kernel.tuples import unpacks_until


@unpacks_until("until_on")
class CombinedRoles(NamedTuple):
    """A flag row: a person, two incompatible roles and the period of overlap."""

    name: str
    first: str
    second: str
    from_on: date
    until_on: date | None
    key: str = ""
    """Identifies the two roles in any language."""


def list_combined_roles(paths: Sequence[str]) -> list[CombinedRoles]:
    """Return the incompatible role combinations in the areas, current ones first.

    Ended ones stay listed so that resigning cannot hide them.
    """
    return [
        CombinedRoles(
            one.first.name,
            format_role(one.first),
            format_role(one.second),
            one.from_on,
            one.until_on,
            " ".join(f"{a.person} {a.role} {a.path} {a.from_on}" for a in (one.first, one.second)),
        )
        for one in list_conflicts(paths)
    ]
