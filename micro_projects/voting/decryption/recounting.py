"""Recount a round from its stored records and compare with the stored result, for auditors and the CLI.

This is how a count is verified when too few ballots were cast for the records to be published.
"""

from __future__ import annotations

from dataclasses import dataclass

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.voting.decryption import queries as decryption_queries
from micro_projects.voting.rounds import queries, rules
from micro_projects.voting.rounds.models import Round


@dataclass(frozen=True, slots=True)
class Row:
    """One project's stored result beside its recounted one (`*_again`)."""

    code: str
    title: str
    cost: Money
    votes: int
    score: str
    funded: bool
    votes_again: int
    score_again: str
    funded_again: bool

    @property
    def agrees(self) -> bool:
        return (self.votes, self.score, self.funded) == (
            self.votes_again,
            self.score_again,
            self.funded_again,
        )


@dataclass(frozen=True, slots=True)
class Recount:
    """A round's recount. `ballots` is the stored ballot count and `records` the number found now."""

    ballots: int
    records: int
    rows: tuple[Row, ...]

    @property
    def agrees(self) -> bool:
        return self.ballots == self.records and all(row.agrees for row in self.rows)


def recount_round(round_: Round) -> Recount:
    """Recount the residents' ballots and compare with the stored result."""
    require(round_.state in rules.COUNTED and round_.ballots is not None, rules.NOT_COUNTED)
    result = decryption_queries.counted(round_)
    lines = queries.result(round_.id)
    rows = tuple(
        Row(
            code=line.project.code,
            title=line.project.current_title,
            cost=line.project.cost,
            votes=line.tally.votes if line.tally else 0,
            score=line.tally.score if line.tally else "",
            funded=bool(line.allocation and line.allocation.funded),
            votes_again=result.votes[line.project.code],
            score_again=str(result.scores[line.project.code]),
            funded_again=line.project.code in result.winners,
        )
        for line in lines
    )
    assert round_.ballots is not None
    return Recount(round_.ballots, result.data.cast, rows)
