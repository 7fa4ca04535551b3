"""Fast path for large ``.pb`` files: parse identical vote rows once.

Invalid files fall back to row-by-row parsing.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from micro_projects.voting.counting.figures import parse_exact
from micro_projects.voting.counting.pabulib.table import Table
from micro_projects.voting.counting.round_data import Ballot, Form, Number

CODES = ("voter_twice", "empty_ballot", "project_twice", "not_choose_1")
"""The kinds of irregular row, in detection order."""

SEPARATOR = "\0"
"""Joins a ballot's ids into a string that sorts like the tuple, because no id has a lower character."""


@dataclass(frozen=True, slots=True)
class DistinctBallots:
    """Sorted distinct ballots with their counts. `odd`: kind of irregularity → (row count, first line)."""

    ballots: tuple[tuple[Ballot, int], ...]
    odd: dict[str, tuple[int, int]]


def distinct_ballots(table: Table, kind: str, form: Form, projects: frozenset[str]) -> DistinctBallots | None:
    """Return None if a row of VOTES is invalid or a project id contains `SEPARATOR`."""
    votes = table.column("vote")
    if any(SEPARATOR in project for project in projects):
        return None
    irregularities: dict[str, tuple[int, int]] = {}
    _note_duplicate_voters(table, irregularities)
    cells: Sequence[object] = votes
    if form == "points":
        cells = pairs = list(zip(votes, table.column("points"), strict=True))
        parsed = _parse_votes_with_points(Counter(pairs), projects, kind)
    else:
        parsed = _parse_votes_without_points(Counter(votes), projects, kind, in_order=form == "ranked")
    if parsed is None:
        return None
    for code, rows in parsed[1].items():
        indexes = [index for index, cell in enumerate(cells) if cell in rows]
        irregularities[code] = (len(indexes), table.rows[indexes[0]].line)
    ordered_codes = sorted(irregularities, key=lambda code: (irregularities[code][1], CODES.index(code)))
    return DistinctBallots(parsed[0], {code: irregularities[code] for code in ordered_codes})


def _list_irregularities(choices: list[str], kind: str) -> list[str]:
    """Return the irregularity codes for a ballot that names these projects."""
    codes = [] if choices else ["empty_ballot"]
    if len(set(choices)) < len(choices):
        codes.append("project_twice")
    if kind == "choose-1" and len(choices) != 1:
        codes.append("not_choose_1")
    return codes


def _note_duplicate_voters(table: Table, irregularities: dict[str, tuple[int, int]]) -> None:
    """Record rows with a repeated voter id in `irregularities`. The ids are not retained."""
    voters = table.column("voter_id")
    if len(set(voters)) == len(voters):
        return
    seen: set[str] = set()
    indexes = []
    for index, voter in enumerate(voters):
        if voter in seen:
            indexes.append(index)
        seen.add(voter)
    irregularities["voter_twice"] = (len(indexes), table.rows[indexes[0]].line)


_ParsedVotes = tuple[tuple[tuple[Ballot, int], ...], dict[str, set[object]]]
"""The distinct ballots, and the cells of irregular rows by kind."""


def _parse_project_ids(cell: str, projects: frozenset[str]) -> list[str] | None:
    """Return the project ids in a vote cell, or None if one is unknown."""
    choices = cell.split(",")
    if projects.issuperset(choices):
        return choices
    choices = [item.strip() for item in choices if item.strip()]
    return choices if projects.issuperset(choices) else None


def _parse_votes_without_points(
    cell_counts: Counter[str], projects: frozenset[str], kind: str, *, in_order: bool
) -> _ParsedVotes | None:
    """Parse a Pabulib file's vote cells that have no points. Return the distinct ballots with their counts and the
    irregular cells by kind, or None if a project is unknown.

    `in_order`: the ballots are ranked.
    """
    irregularities: dict[str, set[object]] = {}
    counts: dict[str, int] = {}
    for cell, count in cell_counts.items():
        choices = cell.split(",")
        unique = set(choices)
        # Rare, so handled separately.
        if len(unique) < len(choices) or kind == "choose-1" or not unique <= projects:
            cleaned = _parse_project_ids(cell, projects)
            if cleaned is None:
                return None
            choices = cleaned
            for code in _list_irregularities(choices, kind):
                irregularities.setdefault(code, set()).add(cell)
        if not in_order:
            choices.sort()
        key = SEPARATOR.join(choices)
        counts[key] = counts.get(key, 0) + count
    ballots = ((Ballot(tuple(key.split(SEPARATOR)) if key else ()), counts[key]) for key in sorted(counts))
    return tuple(ballots), irregularities


def _parse_votes_with_points(
    cell_counts: Counter[tuple[str, str]], projects: frozenset[str], kind: str
) -> _ParsedVotes | None:
    """Return the distinct ballots with counts and the irregular cells by kind; None if one is invalid."""
    irregularities: dict[str, set[object]] = {}
    parsed_points: dict[str, Number] = {}
    counts: Counter[tuple[tuple[str, ...], tuple[Number, ...]]] = Counter()
    for pair, count in cell_counts.items():
        choices = _parse_project_ids(pair[0], projects)
        points = [item.strip() for item in pair[1].split(",") if item.strip()]
        if choices is None or len(points) != len(choices):
            return None
        for text in points:
            if text not in parsed_points:
                try:
                    parsed_points[text] = parse_exact(text)
                except ValueError:
                    return None
        for code in _list_irregularities(choices, kind):
            irregularities.setdefault(code, set()).add(pair)
        sorted_pairs = sorted(
            (project, parsed_points[text]) for project, text in zip(choices, points, strict=True)
        )
        counts[
            tuple(project for project, _ in sorted_pairs), tuple(amount for _, amount in sorted_pairs)
        ] += count
    return tuple((Ballot(*key), counts[key]) for key in sorted(counts)), irregularities
