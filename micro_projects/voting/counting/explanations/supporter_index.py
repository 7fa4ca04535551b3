"""Build Equal Shares backends for counterfactual rounds without reading the ballots again."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import numpy as np

from micro_projects.voting.counting.equal_shares import numpy as equal_share_numpy
from micro_projects.voting.counting.equal_shares import plain as equal_share_plain
from micro_projects.voting.counting.equal_shares.electorate import Electorate
from micro_projects.voting.counting.equal_shares.engine import MOST_VOTERS, SharesBackend
from micro_projects.voting.counting.explanations.counterfactuals_money import Rows, Supporters
from micro_projects.voting.counting.round_data import Ballot
from micro_projects.voting.counting.rule_types import ScoredRound


class SupporterIndex:
    """An index of who supports what. Ballots with the same support form one *kind*, whose voters have equal
    balances.

    `standing` is the scored round with its ballots replaced by as many blank ones. It is cheap to modify, and is
    counted with a backend from this class.
    """

    def __init__(self, standing: ScoredRound, who: Supporters) -> None:
        data = standing.data
        blank = ((Ballot(()), data.cast),) if data.cast else ()
        self.standing = replace(standing, data=replace(data, ballots=blank))
        supporters = [who.of[project.id] for project in data.projects]
        bits = np.zeros((len(who.weights), len(supporters) // 8 + 1), dtype=np.uint8)
        for index, rows in enumerate(supporters):
            bits[rows, index // 8] |= 1 << index % 8
        kinds, self._kinds = np.unique(bits.view(f"V{bits.shape[1]}").reshape(-1), return_inverse=True)
        self._weights = np.zeros(len(kinds), dtype=np.int64)
        np.add.at(self._weights, self._kinds, who.weights)
        self._backers = [np.unique(self._kinds[rows]) for rows in supporters]
        self._voters = [int(who.weights[rows].sum()) for rows in supporters]

    def shares(self, standing: ScoredRound) -> SharesBackend:
        """Return an Equal Shares backend for the projects of `standing`, with the original voters."""
        return _build_backend(standing, self._weights, self._backers, self._voters)

    def also_chosen(self, project: str, rows: Rows, times: Rows) -> SharesBackend:
        """Let `times[i]` voters of ballot `rows[i]` also support `project`, splitting rows as needed."""
        added_voters = np.zeros_like(self._weights)
        np.add.at(added_voters, self._kinds[rows], times)
        is_split = (added_voters > 0) & (added_voters < self._weights)
        split_indexes = len(added_voters) - 1 + np.cumsum(is_split)
        weights = np.concatenate(
            [np.where(is_split, added_voters, self._weights), (self._weights - added_voters)[is_split]]
        )
        backers = [np.concatenate([kinds, split_indexes[kinds[is_split[kinds]]]]) for kinds in self._backers]
        index = self.standing.places[project]
        backers[index] = np.union1d(backers[index], np.flatnonzero(added_voters))
        voters = self._voters.copy()
        voters[index] = int(weights[backers[index]].sum())
        return _build_backend(self.standing, weights, backers, voters)


def _build_backend(
    scored: ScoredRound, weights: Rows, backers: Sequence[Rows], voters: Sequence[int]
) -> SharesBackend:
    """Build an Equal Shares backend: NumPy, or plain Python above `MOST_VOTERS` voters."""
    electorate = Electorate.of(scored.data, scored.rule)
    if electorate.voters > MOST_VOTERS:
        backer_tuples = tuple(tuple(kinds.tolist()) for kinds in backers)
        return equal_share_plain.Shares(electorate, tuple(weights.tolist()), backer_tuples)
    return equal_share_numpy.Shares(electorate, weights.astype(np.float64), tuple(backers), tuple(voters))
