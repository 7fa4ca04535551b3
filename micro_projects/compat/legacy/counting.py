"""Former definitions of `micro_projects.voting.counting`."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from micro_projects.voting.counting.equal_shares.engine import shares_of
from micro_projects.voting.counting.equal_shares.method import Method
from micro_projects.voting.counting.file_count import as_json, count_file
from micro_projects.voting.counting.standing import ScoredRound
from micro_projects.voting.counting.tally import file_bytes

# From voting.counting.equal_shares.method


def winners(standing: ScoredRound, *, rising: bool, completed: bool) -> tuple[str, ...]:
    """Only who is funded: nothing is looked at twice for ties. For asking often."""
    method = Method(standing, shares_of(standing.data, standing.rule), rising, completed)
    return method.outcome(method.ranks()).winners


# From voting.counting.equal_shares.numpy

MOST_VOTERS = 2**52
"""Up to here a float holds every number of voters exactly."""


# From voting.counting.tally


def tally(
    path: str | Path, rule: str | None = None, ties: str | None = None, budget: str | int | None = None
) -> dict[str, Any]:
    """Count the file at `path`; the result is plain and ready for JSON. Refused: the file cannot be opened or
    read, the rule or tie rule is unknown, the budget no number.

    Keys: rule, budget, ballots, votes, scores, winners (in the order of funding), spent, ties,
    explanations; and notes, where it says what was odd and when `greedy` stands in for an unknown rule.
    """
    return as_json(count_file(file_bytes(Path(path)), rule, ties, budget))
