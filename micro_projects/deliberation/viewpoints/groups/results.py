"""Pure functions that compute, serialise, display and publish a survey's grouping result."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from micro_projects.deliberation.viewpoints import rules
from micro_projects.deliberation.viewpoints.groups import group_statistics
from micro_projects.deliberation.viewpoints.groups.group_statistics import Counts
from micro_projects.kernel import canonical

if TYPE_CHECKING:  # import NumPy only when groups are needed
    from micro_projects.deliberation.viewpoints.groups.grouping import Labels, Matrix

SIDE_CODES = ("agree", "disagree")
ANSWER_CODES = ("agree", "disagree", "pass")


@dataclass(frozen=True, slots=True)
class Result:
    """`numbers` are statements and `sizes` groups; `left_out` counts people with too few answers."""

    numbers: tuple[int, ...]
    sizes: tuple[int, ...]
    left_out: int
    table: Counts

    @property
    def participants(self) -> int:
        return sum(self.sizes) + self.left_out


def compute_result(matrix: Matrix, numbers: Sequence[int]) -> tuple[Result, Labels]:
    """Cluster an answer matrix; return the aggregate result and each participant's group, which only they may see."""
    from micro_projects.deliberation.viewpoints.groups import grouping

    groups = grouping.find(matrix)
    table = group_statistics.counts(matrix, groups.of, len(groups.sizes))
    left_out = int((groups.of < 0).sum())
    return Result(tuple(numbers), groups.sizes, left_out, table), groups.of


def serialise(result: Result) -> str:
    return canonical.dump(
        {
            "left_out": result.left_out,
            "numbers": list(result.numbers),
            "sizes": list(result.sizes),
            "table": result.table.tolist(),
        }
    ).decode()


def read(content: str) -> Result:
    import numpy as np

    data = json.loads(content)
    table = np.array(data["table"], dtype=np.int64).reshape(len(data["sizes"]), len(data["numbers"]), 3)
    return Result(tuple(data["numbers"]), tuple(data["sizes"]), data["left_out"], table)


@dataclass(frozen=True, slots=True)
class StatementShare:
    """A statement in a list on the results page, with the side taken and that side's share in tenths."""

    number: int
    side: str
    tenths: int
    elsewhere: int = 0
    """Share of that side among all other groups, in tenths."""


@dataclass(frozen=True, slots=True)
class StatementCounts:
    """A statement's row in the results table: counts per group and in total, with None where suppressed."""

    number: int
    cells: dict[str, list[int | None]]
    totals: dict[str, int | None]


@dataclass(frozen=True, slots=True)
class ResultDisplay:
    """The parts of a result that may be displayed without revealing any individual's answers."""

    sizes: tuple[int, ...]
    left_out: int
    shared: list[StatementShare]
    typical: list[list[StatementShare]]
    rows: list[StatementCounts]


def prepare_display(result: Result) -> ResultDisplay:
    """Put the most divisive statements first in the table, and suppress small counts."""
    table = result.table
    everybody = table.sum(axis=0)

    def build_share(
        statement: int, side: int, counts: Counts, others: Counts | None = None
    ) -> StatementShare:
        """Give the share of `counts` that takes `side`, in tenths, and that of `others` if given."""
        tenths = rules.tenths(int(counts[statement, side]), int(counts[statement].sum()))
        other_tenths = (
            rules.tenths(int(others[statement, side]), int(others[statement].sum()))
            if others is not None
            else 0
        )
        return StatementShare(result.numbers[statement], SIDE_CODES[side], tenths, other_tenths)

    def has_enough_answers(statement: int, *tallies: Counts) -> bool:
        """Each tally needs at least five answers, so that showing it identifies nobody."""
        return all(counts[statement].sum() >= group_statistics.FEWEST for counts in tallies)

    divisiveness = group_statistics.spread(table)
    order = sorted(range(len(result.numbers)), key=lambda n: (-divisiveness[n], n)) if divisiveness else []
    return ResultDisplay(
        result.sizes,
        result.left_out,
        [
            build_share(item.statement, item.side, everybody)
            for item in group_statistics.shared(table)
            if has_enough_answers(item.statement, everybody)
        ],
        [
            [
                build_share(item.statement, item.side, table[group], everybody - table[group])
                for item in lines
                if has_enough_answers(item.statement, table[group], everybody - table[group])
            ]
            for group, lines in enumerate(group_statistics.typical(table))
        ],
        [_build_statement_counts(result, statement) for statement in order],
    )


def _build_statement_counts(result: Result, statement: int) -> StatementCounts:
    by_answer = {
        answer: [int(n) for n in result.table[:, statement, index]]
        for index, answer in enumerate(ANSWER_CODES)
    }
    return StatementCounts(
        result.numbers[statement],
        {answer: group_statistics.mask_small_counts(row) for answer, row in by_answer.items()},
        {answer: group_statistics.total(row) for answer, row in by_answer.items()},
    )


def published(result: Result) -> dict[str, canonical.Value]:
    """Return log facts with small counts suppressed, and empty lists if too few took part."""
    too_few = rules.missing(result.participants) > 0 or sum(result.sizes) < group_statistics.FEWEST
    rows = [] if too_few else sorted(prepare_display(result).rows, key=lambda row: row.number)
    return {
        "ungrouped": result.left_out if result.left_out >= group_statistics.FEWEST else None,
        "sizes": [] if too_few else list(result.sizes),
        "counts": [
            {
                "statement": row.number,
                "groups": [
                    {answer: row.cells[answer][group] for answer in ANSWER_CODES}
                    for group in range(len(result.sizes))
                ],
                "total": {answer: row.totals[answer] for answer in ANSWER_CODES},
            }
            for row in rows
        ],
    }
