"""Pure statistics on opinion groups: statements typical of each, consensus statements and small-count suppression.

Counts have the shape groups x statements x (agree, disagree, pass). Shares are smoothed as (n + 1) / (answers + 2),
so that three answers do not weigh like three hundred. As in Polis, significance is a one- or two-proportion z-test
at 90%.
"""

from __future__ import annotations

from dataclasses import dataclass
from math import prod, sqrt
from typing import TYPE_CHECKING

if TYPE_CHECKING:  # import NumPy only when groups are needed
    import numpy as np
    from numpy.typing import NDArray

    from micro_projects.deliberation.viewpoints.groups.grouping import Labels, Matrix

type Counts = NDArray[np.int64]
AGREED = 0
DISAGREED = 1
SURE = 1.2816
"""Critical z value of a one-sided test at 90%."""
MOST_SHOWN = 5
JOINS_FROM = 0.6
"""Minimum smoothed share, in every group, for a statement to count as consensus."""
FEWEST = 5
"""Counts below this are never shown."""


@dataclass(frozen=True, slots=True)
class ConsensusStatement:
    """A consensus statement: its index, the side all groups take, and its score (the product of their shares)."""

    statement: int
    side: int
    score: float


@dataclass(frozen=True, slots=True)
class TypicalStatement:
    """A statement that distinguishes one group, which agrees or disagrees with it more than the others do."""

    statement: int
    side: int
    score: float


def counts(matrix: Matrix, of: Labels, groups: int) -> Counts:
    """Count answers by group, statement and choice (agree, disagree, pass), ignoring ungrouped participants."""
    import numpy as np

    from micro_projects.deliberation.viewpoints.groups.grouping import AGREE, DISAGREE, PASS

    answers = (AGREE, DISAGREE, PASS)
    group_counts = [
        [(matrix[of == group] == answer).sum(axis=0) for answer in answers] for group in range(groups)
    ]
    return (
        np.array(group_counts, dtype=np.int64)
        .reshape(groups, len(answers), matrix.shape[1])
        .transpose(0, 2, 1)
    )


def share(n: int, answers: int) -> float:
    """Return the Laplace-smoothed proportion of `n` in `answers`; 0.5 if there are no answers."""
    return (n + 1) / (answers + 2)


def more_than_half(n: int, answers: int) -> float:
    """Return the z-score for the proportion of `n` in `answers` exceeding one half, with add-one smoothing."""
    return 2 * sqrt(answers + 1) * ((n + 1) / (answers + 1) - 0.5)


def more_than_elsewhere(n: int, answers: int, other_n: int, other_answers: int) -> float:
    """Return the pooled two-proportion z-score for a group's share exceeding the others', with add-one smoothing."""
    group_total = answers + 1
    other_total = other_answers + 1
    pooled = (n + 1 + other_n + 1) / (group_total + other_total)
    if pooled >= 1:
        return 0.0
    difference = (n + 1) / group_total - (other_n + 1) / other_total
    return difference / sqrt(pooled * (1 - pooled) * (1 / group_total + 1 / other_total))


def shared(table: Counts) -> list[ConsensusStatement]:
    """Return the statements on which every group clearly takes the same side, strongest first."""
    consensus = []
    for statement in range(table.shape[1]):
        answered = [int(table[group, statement].sum()) for group in range(len(table))]
        for side in (AGREED, DISAGREED):
            shares = [share(int(table[g, statement, side]), n) for g, n in enumerate(answered)]
            if shares and min(shares) >= JOINS_FROM:
                consensus.append(ConsensusStatement(statement, side, prod(shares)))
    return sorted(consensus, key=lambda item: (-item.score, item.statement))


def typical(table: Counts) -> list[list[TypicalStatement]]:
    """Return, for each opinion group of a survey, up to five statements on which it takes a side significantly more
    than half the time and more than the other groups.

    A group with none gets its best non-significant candidate, if any. The result is empty for fewer than two
    groups.
    """
    return [_find_typical_statements(table, group) for group in range(len(table))] if len(table) > 1 else []


def _find_typical_statements(table: Counts, group: int) -> list[TypicalStatement]:
    """Return the statements that best distinguish a group.

    Put agreements first. If none is statistically significant, return the best candidate, if any.
    """
    others = table.sum(axis=0) - table[group]
    significant = []
    best = None
    for statement in range(table.shape[1]):
        answered = int(table[group, statement].sum())
        elsewhere = int(others[statement].sum())
        if not answered:
            continue
        for side in (AGREED, DISAGREED):
            group_count = int(table[group, statement, side])
            other_count = int(others[statement, side])
            majority_z = more_than_half(group_count, answered)
            difference_z = more_than_elsewhere(group_count, answered, other_count, elsewhere)
            ratio = share(group_count, answered) / share(other_count, elsewhere)
            candidate = TypicalStatement(
                statement, side, ratio * difference_z * share(group_count, answered) * majority_z
            )
            if majority_z > SURE and difference_z > SURE:
                significant.append(candidate)
            elif majority_z > 0 and difference_z > 0 and (best is None or candidate.score > best.score):
                best = candidate
    top = sorted(significant, key=lambda candidate: (-candidate.score, candidate.statement))[:MOST_SHOWN]
    top.sort(key=lambda candidate: candidate.side)  # list agreements before disagreements
    return top or ([best] if best else [])


def spread(table: Counts) -> list[float]:
    """Return how divisive each statement is.

    Divisiveness is the gap between the groups' highest and lowest smoothed share of agreement.
    """
    shares = (table[:, :, AGREED] + 1) / (table.sum(axis=2) + 2)
    return [float(x) for x in shares.max(axis=0) - shares.min(axis=0)] if len(table) else []


def mask_small_counts(row: list[int]) -> list[int | None]:
    """Mask a survey's per-group answer counts for privacy: return them with those under five replaced by None.

    If only one is suppressed, the next smallest is too, so that the total does not reveal it.
    """
    hidden = {index for index, count in enumerate(row) if count < FEWEST}
    if len(hidden) == 1 and len(row) > 1:
        hidden.add(
            min(
                (index for index in range(len(row)) if index not in hidden),
                key=lambda index: (row[index], index),
            )
        )
    return [None if index in hidden else count for index, count in enumerate(row)]


def total(row: list[int]) -> int | None:
    """Return None if the sum is under five, as that could identify someone."""
    return sum(row) if sum(row) >= FEWEST else None
