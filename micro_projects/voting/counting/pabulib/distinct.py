"""Fast path for large ``.pb`` files: parse identical vote rows once.

Invalid files fall back to row-by-row parsing.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass

from micro_projects.voting.counting.figures import exact
from micro_projects.voting.counting.pabulib.table import Table
from micro_projects.voting.counting.round_data import Ballot, Form, Number

CODES = ("voter_twice", "empty_ballot", "project_twice", "not_choose_1")
"""The kinds of irregular row, in detection order."""

SEPARATOR = "\0"
"""Joins a ballot's ids into a string that sorts like the tuple, because no id has a lower character."""


@dataclass(frozen=True, slots=True)
class Distinct:
    """Sorted distinct ballots with their counts. `odd`: kind of irregularity → (row count, first line)."""

    ballots: tuple[tuple[Ballot, int], ...]
    odd: dict[str, tuple[int, int]]


def distinct_ballots(table: Table, kind: str, form: Form, projects: frozenset[str]) -> Distinct | None:
    """Parse the VOTES table into distinct ballots; return None if a row is invalid or a project id contains
    `SEPARATOR`.
    """
    votes = table.column("vote")
    if any(SEPARATOR in project for project in projects):
        return None
    odd: dict[str, tuple[int, int]] = {}
    _voters(table, odd)
    cells: Sequence[object] = votes
    if form == "points":
        cells = pairs = list(zip(votes, table.column("points"), strict=True))
        found = _with_points(Counter(pairs), projects, kind)
    else:
        found = _without(Counter(votes), projects, kind, in_order=form == "ranked")
    if found is None:
        return None
    for code, rows in found[1].items():
        places = [place for place, cell in enumerate(cells) if cell in rows]
        odd[code] = (len(places), table.rows[places[0]].line)
    in_file = sorted(odd, key=lambda code: (odd[code][1], CODES.index(code)))
    return Distinct(found[0], {code: odd[code] for code in in_file})


def _oddities(named: list[str], kind: str) -> list[str]:
    """Return the irregularity codes for a ballot that names these projects."""
    found = [] if named else ["empty_ballot"]
    if len(set(named)) < len(named):
        found.append("project_twice")
    if kind == "choose-1" and len(named) != 1:
        found.append("not_choose_1")
    return found


def _voters(table: Table, odd: dict[str, tuple[int, int]]) -> None:
    """Record rows with a repeated voter id in `odd`. The ids are not retained."""
    voters = table.column("voter_id")
    if len(set(voters)) == len(voters):
        return
    seen: set[str] = set()
    places = []
    for place, voter in enumerate(voters):
        if voter in seen:
            places.append(place)
        seen.add(voter)
    odd["voter_twice"] = (len(places), table.rows[places[0]].line)


_Found = tuple[tuple[tuple[Ballot, int], ...], dict[str, set[object]]]
"""The distinct ballots, and the cells of irregular rows by kind."""


def _names(cell: str, projects: frozenset[str]) -> list[str] | None:
    """Return the project ids in a vote cell, or None if one is unknown."""
    named = cell.split(",")
    if projects.issuperset(named):
        return named
    named = [item.strip() for item in named if item.strip()]
    return named if projects.issuperset(named) else None


def _without(times: Counter[str], projects: frozenset[str], kind: str, *, in_order: bool) -> _Found | None:
    """Parse a Pabulib file's vote cells that have no points. Return the distinct ballots with their counts and the
    irregular cells by kind, or None if a project is unknown.

    `in_order`: the ballots are ranked.
    """
    odd: dict[str, set[object]] = {}
    found: dict[str, int] = {}
    for cell, n in times.items():
        named = cell.split(",")
        once = set(named)
        # Rare, so handled separately.
        if len(once) < len(named) or kind == "choose-1" or not once <= projects:
            some = _names(cell, projects)
            if some is None:
                return None
            named = some
            for code in _oddities(named, kind):
                odd.setdefault(code, set()).add(cell)
        if not in_order:
            named.sort()
        key = SEPARATOR.join(named)
        found[key] = found.get(key, 0) + n
    ballots = ((Ballot(tuple(key.split(SEPARATOR)) if key else ()), found[key]) for key in sorted(found))
    return tuple(ballots), odd


def _with_points(times: Counter[tuple[str, str]], projects: frozenset[str], kind: str) -> _Found | None:
    """Parse a Pabulib file's (vote, points) cells.

    Return the distinct ballots with their counts and the irregular cells by kind, or None if a cell is invalid.
    """
    odd: dict[str, set[object]] = {}
    read: dict[str, Number] = {}
    found: Counter[tuple[tuple[str, ...], tuple[Number, ...]]] = Counter()
    for pair, n in times.items():
        named = _names(pair[0], projects)
        points = [item.strip() for item in pair[1].split(",") if item.strip()]
        if named is None or len(points) != len(named):
            return None
        for text in points:
            if text not in read:
                try:
                    read[text] = exact(text)
                except ValueError:
                    return None
        for code in _oddities(named, kind):
            odd.setdefault(code, set()).add(pair)
        sorted_pairs = sorted((project, read[text]) for project, text in zip(named, points, strict=True))
        found[tuple(p for p, _ in sorted_pairs), tuple(n for _, n in sorted_pairs)] += n
    return tuple((Ballot(*key), found[key]) for key in sorted(found)), odd
