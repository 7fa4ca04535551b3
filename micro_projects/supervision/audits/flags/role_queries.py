"""The auditor's list of people who hold, or held, incompatible roles."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date
from typing import NamedTuple

from micro_projects.community.people.role_conflict_queries import format_role, list_conflicts


class CombinedRoles(NamedTuple):
    """A flag row: a person, two incompatible roles and the period of overlap."""

    name: str
    first: str
    second: str
    from_on: date
    until_on: date | None


def list_combined_roles(paths: Sequence[str]) -> list[CombinedRoles]:
    """Return the incompatible role combinations in the areas, current ones first.

    Ended ones stay listed so that resigning cannot hide them.
    """
    return [
        CombinedRoles(
            one.first.name, format_role(one.first), format_role(one.second), one.from_on, one.until_on
        )
        for one in list_conflicts(paths)
    ]
