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
    key: str = ""
    """Identifies the two roles in any language."""
    about: tuple[object, ...] = ()


def list_combined_roles(paths: Sequence[str]) -> list[CombinedRoles]:
    """Return the incompatible roles that one person has held in these areas.

    Current combinations come first. Ended ones stay listed so that resigning cannot hide them.
    """
    return [
        CombinedRoles(
            conflict.first.name,
            format_role(conflict.first),
            format_role(conflict.second),
            conflict.from_on,
            conflict.until_on,
            " ".join(
                f"{assignment.person} {assignment.role} {assignment.path} {assignment.from_on}"
                for assignment in (conflict.first, conflict.second)
            ),
            (conflict.first.person,),
        )
        for conflict in list_conflicts(paths)
    ]
