"""Cluster survey participants into opinion groups. Pure NumPy, deterministic and independent of row order.

The input is an int8 matrix of participants by statements, holding `AGREE`, `DISAGREE`, `PASS` or `MISSING`.
Unanswered statements are dropped and other missing answers take the statement's mean. The rows are projected onto
two principal components and clustered by k-means from fixed starts, with k from 2 to 5 chosen by silhouette.
Participants' coordinates never leave this module.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

AGREE = 1
PASS = 0
DISAGREE = -1
MISSING = 2
ENOUGH = 7
"""Answers a participant needs in order to be grouped; all statements if there are fewer."""
MOST_GROUPS = 5
SMALLEST = 5
"""Minimum group size. Smaller groups are merged into the nearest one, so that nobody can be singled out."""
STARTS = 24
MOST_ROUNDS = 300
SEED = 20260302
BLOCK = 1024
"""Rows of the distance matrix held in memory at a time."""

Matrix = NDArray[np.int8]
Points = NDArray[np.float64]
Labels = NDArray[np.intp]


@dataclass(frozen=True, slots=True)
class Groups:
    """A clustering result. `of` gives each participant's group: 0 is the largest, -1 means too few answers."""

    of: Labels
    sizes: tuple[int, ...]
    silhouettes: dict[int, float]
    """Silhouette score for each number of groups tried, before small groups were merged."""


def find(matrix: Matrix, smallest: int = SMALLEST) -> Groups:
    """Cluster survey participants (rows) into opinion groups of at least `smallest` by their answers to statements
    (columns), and return each one's group and the group sizes.

    There is a single group if nothing separates them; those with too few answers get -1.
    """
    answered = matrix != MISSING
    enough = answered.sum(axis=1) >= min(ENOUGH, max(1, int(answered.any(axis=0).sum())))
    rows = np.flatnonzero(enough)
    group_of_row = np.full(len(matrix), -1, dtype=np.intp)
    if not len(rows):
        return Groups(group_of_row, (), {})
    rows = rows[np.lexsort(matrix[rows].T[::-1])] if matrix.shape[1] else rows
    points = components(impute_missing(matrix[rows]))
    labels, silhouettes = cluster(points)
    labels = renumber_by_size(points, merge_small_groups(points, labels, smallest))
    group_of_row[rows] = labels
    return Groups(group_of_row, tuple(int(n) for n in np.bincount(labels)), silhouettes)


def impute_missing(matrix: Matrix) -> Points:
    """Drop unanswered statements, and fill other gaps with the statement's mean."""
    answered = matrix != MISSING
    answered_columns = answered.any(axis=0)
    values = matrix[:, answered_columns].astype(np.float64)
    present = answered[:, answered_columns]
    sums = np.where(present, values, 0.0).sum(axis=0)
    return np.where(present, values, sums / present.sum(axis=0))


def components(values: Points, n: int = 2) -> Points:
    """Project rows onto the first `n` principal components, each signed so that its largest weight is positive."""
    centred = values - values.mean(axis=0)
    _, _, weights = np.linalg.svd(centred, full_matrices=False)
    weights = weights[:n]
    if not len(weights):
        return np.zeros((len(values), n))
    largest = np.abs(weights).argmax(axis=1)
    signs = np.where(weights[np.arange(len(weights)), largest] < 0, -1.0, 1.0)
    points = centred @ (weights * signs[:, None]).T
    return np.pad(points, ((0, 0), (0, n - points.shape[1])))


def cluster(points: Points) -> tuple[Labels, dict[int, float]]:
    """Try k from 2 to 5; return the labels with the best silhouette (lowest k on a tie) and all scores."""
    distinct = len(np.unique(points.round(9), axis=0))
    labels_by_k = {k: k_means(points, k) for k in range(2, min(MOST_GROUPS, distinct, len(points) - 1) + 1)}
    if not labels_by_k:
        return np.zeros(len(points), dtype=np.intp), {}
    scores = dict(zip(labels_by_k, silhouettes(points, list(labels_by_k.values())), strict=True))
    best = max(scores, key=lambda k: (round(scores[k], 9), -k))
    return labels_by_k[best], scores


def k_means(points: Points, k: int) -> Labels:
    """Return the labels of the lowest-inertia run of Lloyd's algorithm among several deterministic starts."""
    best: Labels | None = None
    least = np.inf
    for centres in _generate_initial_centres(points, k):
        labels, spread = _run_k_means(points, centres)
        if spread < least * (1 - 1e-9):
            best = labels
            least = spread
    assert best is not None
    return best


def _generate_initial_centres(points: Points, k: int) -> Iterator[Points]:
    """Yield sets of initial centres: one by farthest-first traversal, the rest by k-means++ with a fixed seed."""
    first = int(_compute_squared_distances(points, points.mean(axis=0)[None])[:, 0].argmax())
    yield _choose_centres(points, k, first, None)
    generator = np.random.default_rng(SEED + k)
    for _ in range(STARTS - 1):
        yield _choose_centres(points, k, int(generator.integers(len(points))), generator)


def _choose_centres(points: Points, k: int, first: int, generator: np.random.Generator | None) -> Points:
    """Choose `k` initial k-means centres from `first`: farthest-first, or k-means++ if a generator is given."""
    chosen = [first]
    near = _compute_squared_distances(points, points[[first]])[:, 0]
    while len(chosen) < k:
        if generator is None:
            chosen.append(int(near.argmax()))
        else:
            chosen.append(int(generator.choice(len(points), p=near / near.sum())))
        near = np.minimum(near, _compute_squared_distances(points, points[[chosen[-1]]])[:, 0])
    return points[chosen]


def _run_k_means(points: Points, centres: Points) -> tuple[Labels, float]:
    """Run k-means from `centres`; return the labels and the sum of squared distances."""
    k = len(centres)
    labels = np.full(len(points), -1, dtype=np.intp)
    for _ in range(MOST_ROUNDS):
        squares = _compute_squared_distances(points, centres)
        nearest = squares.argmin(axis=1)
        if (nearest == labels).all():
            break
        labels = nearest
        sizes = np.bincount(labels, minlength=k)
        sums = np.stack(
            [np.bincount(labels, points[:, d], minlength=k) for d in range(points.shape[1])], axis=1
        )
        farthest = points[squares.min(axis=1).argmax()]
        centres = np.where(sizes[:, None] > 0, sums / np.maximum(sizes, 1)[:, None], farthest)
    return labels, float(_compute_squared_distances(points, centres)[np.arange(len(points)), labels].sum())


def _compute_squared_distances(points: Points, centres: Points) -> Points:
    """Return the squared distance from each point (row) to each centre (column)."""
    return np.stack([((points - centre) ** 2).sum(axis=1) for centre in centres], axis=1)


def silhouettes(points: Points, labellings: list[Labels]) -> list[float]:
    """Return the mean silhouette score (Rousseeuw 1987) of each labelling, computing the distances only once."""
    sums = [np.zeros((len(points), int(labels.max()) + 1)) for labels in labellings]
    members = [np.eye(int(labels.max()) + 1)[labels] for labels in labellings]
    for start in range(0, len(points), BLOCK):
        part = points[start : start + BLOCK]
        distances = np.sqrt(sum((part[:, d, None] - points[None, :, d]) ** 2 for d in range(points.shape[1])))
        for total, member in zip(sums, members, strict=True):
            total[start : start + BLOCK] = distances @ member
    return [_compute_silhouette(*pair) for pair in zip(sums, labellings, strict=True)]


def _compute_silhouette(sums: Points, labels: Labels) -> float:
    """Return the mean silhouette score, given each point's summed distances to each cluster."""
    sizes = np.bincount(labels, minlength=sums.shape[1])
    rows = np.arange(len(labels))
    alone = sizes[labels] == 1
    within = sums[rows, labels] / np.maximum(sizes[labels] - 1, 1)
    others = np.where(sizes > 0, sums / np.maximum(sizes, 1), np.inf)
    others[rows, labels] = np.inf
    nearest = others.min(axis=1)
    wider = np.maximum(np.maximum(within, nearest), np.finfo(float).tiny)
    return float(np.where(alone, 0.0, (nearest - within) / wider).mean())


def merge_small_groups(points: Points, labels: Labels, smallest: int) -> Labels:
    """Return the labels after merging each group under `smallest` members into its nearest one, smallest first."""
    labels = labels.copy()
    while True:
        unique_labels, sizes = np.unique(labels, return_counts=True)
        if len(unique_labels) < 2 or sizes.min() >= smallest:
            return labels
        centres = np.stack([points[labels == label].mean(axis=0) for label in unique_labels])
        smallest_index = min(range(len(unique_labels)), key=lambda n: (sizes[n], *centres[n]))
        distances = ((centres - centres[smallest_index]) ** 2).sum(axis=1)
        distances[smallest_index] = np.inf
        labels[labels == unique_labels[smallest_index]] = unique_labels[distances.argmin()]


def renumber_by_size(points: Points, labels: Labels) -> Labels:
    """Return the labels renumbered by descending group size, with ties broken by centre position."""
    unique_labels, sizes = np.unique(labels, return_counts=True)
    centres = [points[labels == label].mean(axis=0).round(9) for label in unique_labels]
    order = sorted(range(len(unique_labels)), key=lambda n: (-sizes[n], *centres[n]))
    names = np.empty(len(unique_labels), dtype=np.intp)
    names[order] = np.arange(len(unique_labels))
    return names[np.searchsorted(unique_labels, labels)]
