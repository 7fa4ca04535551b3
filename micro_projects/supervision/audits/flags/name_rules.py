"""Finding similarly named rows without comparing every pair."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable
from itertools import chain, islice

from micro_projects.kernel.text import bigrams

CANDIDATES = 200
"""The most names compared with one name. Those sharing its rarest terms come first."""
PEERS = 60
"""The most rows returned: enough for a steady median."""


def measure_likeness(one: frozenset[str], other: frozenset[str]) -> float:
    """Return the Dice coefficient of two sets of terms, from 0 to 1."""
    return 2 * len(one & other) / (len(one) + len(other) or 1)


class NameIndex[T]:
    """An inverted index of rows by the bigrams of their names."""

    def __init__(self, rows: Iterable[tuple[Hashable, str, T]]) -> None:
        """Index (category, name, row) triples. Only rows of one category are compared."""
        self._rows: dict[tuple[Hashable, frozenset[str]], list[T]] = defaultdict(list)
        self._names: dict[tuple[Hashable, str], list[frozenset[str]]] = defaultdict(list)
        for category, name, row in rows:
            self._rows[category, frozenset(bigrams(name))].append(row)
        for category, terms in self._rows:
            for term in terms:
                self._names[category, term].append(terms)

    def find_similar(self, category: Hashable, name: str, least: float) -> list[T]:
        """Return rows whose names have a likeness of at least `least`, the most similar first."""
        terms = frozenset(bigrams(name))
        sharing = sorted((self._names[category, term] for term in sorted(terms)), key=len)
        likeness = {
            candidate: value
            for candidate in dict.fromkeys(islice(chain([terms], *sharing), CANDIDATES))
            if (value := measure_likeness(terms, candidate)) >= least
        }
        names = sorted(likeness, key=likeness.__getitem__, reverse=True)
        return list(
            islice(chain.from_iterable(self._rows[category, candidate] for candidate in names), PEERS)
        )
