"""Former definitions of `micro_projects.voting.counting`."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from micro_projects.voting.counting.equal_shares.engine import shares_of
from micro_projects.voting.counting.equal_shares.method import Method
from micro_projects.voting.counting.file_count import as_json, count_file
from micro_projects.voting.counting.rule_types import ScoredRound
from micro_projects.voting.counting.tally import file_bytes

# From voting.counting.equal_shares.method


def winners(standing: ScoredRound, *, rising: bool, completed: bool) -> tuple[str, ...]:
    """Count a voting round by the method of equal shares and return only the funded project ids, skipping the tie
    analysis for speed.
    """
    method = Method(standing, shares_of(standing.data, standing.rule), rising, completed)
    return method.outcome(method.ranks()).winners


# From voting.counting.equal_shares.numpy

MOST_VOTERS = 2**52
"""Largest voter count that a float represents exactly."""


# From voting.counting.tally


def tally(
    path: str | Path, rule: str | None = None, ties: str | None = None, budget: str | int | None = None
) -> dict[str, Any]:
    """Count the round file at `path` and return a JSON-ready result.

    Keys: rule, budget, ballots, votes, scores, winners (in funding order), spent, ties, explanations, and notes if
    there were anomalies or `greedy` replaced an unknown rule. Raises `Refused` for an unreadable file, an unknown
    rule or tie rule, or an invalid budget.
    """
    return as_json(count_file(file_bytes(Path(path)), rule, ties, budget))
