"""Parse the VOTES section of a ``.pb`` file, of any vote type, into distinct ballots with multiplicities."""

from __future__ import annotations

from collections.abc import Iterator

from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.counting.figures import parse_exact
from micro_projects.voting.counting.pabulib import problems
from micro_projects.voting.counting.pabulib.distinct import distinct_ballots
from micro_projects.voting.counting.pabulib.problems import note
from micro_projects.voting.counting.pabulib.table import Row, Table
from micro_projects.voting.counting.round_data import Ballot, Form, Number, distinct
from micro_projects.voting.counting.round_file import Note

VOTE_TYPES: dict[str, Form] = {
    "approval": "approval",
    "choose-1": "approval",
    "ordinal": "ranked",
    "cumulative": "points",
    "scoring": "points",
}


class _IrregularityCounter:
    """Counts of irregular ballots by kind, with the first line of each kind."""

    def __init__(self) -> None:
        self.found: dict[str, tuple[int, int]] = {}

    def add(self, code: str, line: int) -> None:
        times, first = self.found.get(code, (0, line))
        self.found[code] = (times + 1, first)

    def notes(self) -> list[Note]:
        return [note(code, ballots=count, line=line) for code, (count, line) in self.found.items()]


def read_ballots(
    table: Table, kind: str, projects: frozenset[str]
) -> tuple[Form, int | None, tuple[tuple[Ballot, int], ...], list[Note]]:
    """Parse the VOTES table; return (ballot form, top Borda score, distinct ballots with counts, warnings).

    `kind` is the Pabulib vote type. Ordinal ballots with a points column are scored by those points, as published
    scores are; if every ballot gives k, k−1, … they are a Borda count with top score k. Raises `Refused` for an
    unknown project, invalid or mismatched points, or a missing column.
    """
    for column in ("voter_id", "vote"):
        table.require_column(column)
    form = VOTE_TYPES[kind]
    top = None
    if form == "ranked" and any(table.cell(row, "points") for row in table.rows):
        top = _infer_borda_top(table)
        form = "points" if top is None else form
    if form == "points":
        require("points" in table.columns, problems.NO_POINTS, line=table.line + 1, value=kind)
    if fast_result := distinct_ballots(table, kind, form, projects):
        notes = [note(code, ballots=count, line=line) for code, (count, line) in fast_result.odd.items()]
        return form, top, fast_result.ballots, notes
    irregularities = _IrregularityCounter()
    ballots = distinct(_iter_ballots(table, kind, form, projects, irregularities))
    return form, top, ballots, irregularities.notes()


def _infer_borda_top(table: Table) -> int | None:
    """Return k if every ballot gives the points k, k−1, … in order; otherwise None."""
    tops = set()
    for row in table.rows:
        points = _split_items(table.cell(row, "points"))
        choices = _split_items(table.cell(row, "vote"))
        if len(points) != len(choices) or len(set(choices)) != len(choices):
            return None
        if points:
            first = points[0]
            if not first.isascii() or not first.isdigit() or len(first) > 9:
                return None
            tops.add(top := int(first))
            if len(tops) > 1 or top < len(points):
                return None
            if points != [str(top - position) for position in range(len(points))]:
                return None
    return tops.pop() if tops else None


def _iter_ballots(
    table: Table, kind: str, form: Form, projects: frozenset[str], irregularities: _IrregularityCounter
) -> Iterator[Ballot]:
    """Yield each row's ballot. Voter ids are checked for duplicates, then discarded."""
    voters = set()
    for row in table.rows:
        voter = table.cell(row, "voter_id")
        if voter in voters:
            irregularities.add("voter_twice", row.line)
        voters.add(voter)
        choices = _split_items(table.cell(row, "vote"))
        for project in choices:
            require(project in projects, problems.UNKNOWN_PROJECT, line=row.line, project=project[:40])
        if not choices:
            irregularities.add("empty_ballot", row.line)
        if len(set(choices)) < len(choices):
            irregularities.add("project_twice", row.line)
        if kind == "choose-1" and len(choices) != 1:
            irregularities.add("not_choose_1", row.line)
        yield _parse_ballot(table, row, form, choices)


def _parse_ballot(table: Table, row: Row, form: Form, choices: list[str]) -> Ballot:
    """Build a row's ballot, sorting its projects unless it is ranked, so that equivalent ballots compare equal."""
    if form == "approval":
        return Ballot(tuple(sorted(choices)))
    if form == "ranked":
        return Ballot(tuple(choices))
    points = [_parse_points(row.line, text) for text in _split_items(table.cell(row, "points"))]
    lengths_match = len(points) == len(choices)
    require(lengths_match, problems.UNEVEN_POINTS, line=row.line, projects=len(choices), points=len(points))
    pairs = sorted(zip(choices, points, strict=True))
    return Ballot(tuple(project for project, _ in pairs), tuple(amount for _, amount in pairs))


def _split_items(cell: str) -> list[str]:
    return [item.strip() for item in cell.split(",") if item.strip()]


def _parse_points(line: int, text: str) -> Number:
    try:
        return parse_exact(text)
    except ValueError:
        raise Refused(problems.NOT_A_NUMBER, line=line, column="points", value=text[:40]) from None
