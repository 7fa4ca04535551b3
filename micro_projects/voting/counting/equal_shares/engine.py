"""Choose the Equal Shares backend: numpy if it is installed, otherwise plain fractions."""

from __future__ import annotations

from collections.abc import Sequence
from fractions import Fraction
from typing import Any, Protocol

from micro_projects.voting.counting.equal_shares import plain
from micro_projects.voting.counting.equal_shares.electorate import Electorate
from micro_projects.voting.counting.equal_shares.purchase_loop import Run, SharesRun
from micro_projects.voting.counting.round_data import RoundData
from micro_projects.voting.counting.rule_types import Rule

MOST_VOTERS = 2**52
"""The largest voter count handled with floats, which hold it exactly; above it, plain fractions are used."""


class SharesBackend(Protocol):
    """Runs Equal Shares from any per-voter budget; `backers` has each project's distinct ballots."""

    @property
    def electorate(self) -> Electorate: ...

    @property
    def backers(self) -> Sequence[Any]: ...

    def votes(self, project: int) -> int: ...

    def run(
        self, start: Fraction, rank: Sequence[int], lower: SharesRun | None = None, prove: bool = False
    ) -> SharesRun | None: ...

    def fresh(self, start: Fraction, rank: Sequence[int] = ()) -> Run: ...


def shares_of(data: RoundData, rule: Rule) -> SharesBackend:
    """Build the Equal Shares backend for `data`. numpy is imported lazily, so greedy counts never load it."""
    electorate = Electorate.of(data, rule)
    if electorate.voters <= MOST_VOTERS:
        try:
            from micro_projects.voting.counting.equal_shares import numpy
        except ImportError:  # Without numpy the result is the same, only slower.
            pass
        else:
            return numpy.Shares.of(data, electorate)
    return plain.Shares.of(data, electorate)
