"""Statistics for comparing with peers. A deviation is in standard deviations, so that different flags share a scale."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from math import exp, lgamma, log
from statistics import NormalDist, median

OUTLIER = 3.5
"""The robust z-score from which a single value is flagged."""
MIN_PEERS = 3
MIN_CASES = 3
"""Fewer cases are no pattern."""


def group_by[T, K](rows: Iterable[T], key: Callable[[T], K]) -> dict[K, list[T]]:
    groups = defaultdict(list)
    for row in rows:
        groups[key(row)].append(row)
    return dict(groups)


def measure_spread(values: Sequence[float], least: float) -> tuple[float, float]:
    """Return the median and a standard deviation of at least `least`, both unaffected by outliers."""
    middle = median(values)
    return middle, max(least, 1.4826 * median(abs(value - middle) for value in values))


def compute_fisher_tail(hits: int, cases: int, peer_hits: int, peers: int) -> float:
    """Return the chance of at least `hits` among `cases` if they are like the peers (Fisher's exact test)."""
    total = hits + peer_hits
    ways = _log_choose(cases + peers, total)
    return sum(
        exp(_log_choose(cases, n) + _log_choose(peers, total - n) - ways)
        for n in range(hits, min(cases, total) + 1)
    )


def compute_binomial_tail(hits: int, cases: int, rate: float) -> float:
    """Return the chance of at least `hits` among `cases` at a positive rate."""
    if rate >= 1:
        return 1.0
    return sum(
        exp(_log_choose(cases, n) + n * log(rate) + (cases - n) * log(1 - rate))
        for n in range(hits, cases + 1)
    )


def _log_choose(n: int, k: int) -> float:
    return lgamma(n + 1) - lgamma(k + 1) - lgamma(n - k + 1)


def is_significant(chance: float, comparisons: int) -> bool:
    """Return whether a chance is small enough to flag. The bar rises with the comparisons made (Bonferroni)."""
    return chance <= min(0.002, 0.01 / comparisons)


def convert_to_deviation(chance: float) -> float:
    """Return the z-score that is as unlikely as `chance`."""
    return -NormalDist().inv_cdf(min(max(chance, 1e-300), 0.5))
