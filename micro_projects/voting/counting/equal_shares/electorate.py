"""The inputs of an Equal Shares count: integer costs, eligible projects and each ballot's support."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from micro_projects.voting.counting.round_data import Ballot, Number, RoundData
from micro_projects.voting.counting.rule_types import Rule


@dataclass(frozen=True, slots=True)
class Electorate:
    """The voter count and the projects, identified by their index in the data.

    `costs` are integer multiples of `unit`. `open`: projects that are not withdrawn. `groups`: project → its
    exclusive groups.
    """

    voters: int
    unit: Number
    costs: tuple[int, ...]
    open: tuple[int, ...]
    groups: Mapping[int, tuple[str, ...]]

    @classmethod
    def of(cls, data: RoundData, rule: Rule) -> Electorate:
        unit = data.step
        groups = rule.groups()
        return cls(
            data.cast,
            unit,
            tuple(project.cost // unit for project in data.projects),
            tuple(index for index, project in enumerate(data.projects) if not project.withdrawn),
            {
                index: groups[project.id]
                for index, project in enumerate(data.projects)
                if project.id in groups
            },
        )


def list_supported_projects(data: RoundData, ballot: Ballot) -> Iterable[str]:
    """A ballot supports all that it names, each once, or on a points ballot those given more than 0."""
    if data.form == "points":
        return dict.fromkeys(
            project for project, points in zip(ballot.projects, ballot.points, strict=True) if points > 0
        )
    return dict.fromkeys(ballot.projects)
