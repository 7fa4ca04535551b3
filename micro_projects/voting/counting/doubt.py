"""How many ballots a vote check puts in doubt, and which winners so many could unseat. Pure, and shared with the
verifier.

`benchmarks/vote_check.py` measures what this rule costs honest winners and which thefts pass.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Mapping
from math import comb

from micro_projects.voting.counting.calls import RISK

RULE = "winner_margins"
"""The name under which a check publishes this rule. The checks of release 2.0.0 name none, and follow `calls.judge`."""


def compute_doubt(population: int, asked: int, upheld: int, unreached: int, others_upheld: int = 0) -> int:
    """Return the doubt, in ballots.

    Of `asked` drawn voters, `upheld` denied voting and `unreached` were reached by nobody. `others_upheld` counts
    the denials of voters who came forward themselves, which say nothing about the rest.
    """
    if is_mostly_unconfirmed(asked, upheld, unreached):
        projected = population * (upheld + unreached) // asked
    else:
        projected = project(population, asked, upheld)
    return max(upheld + others_upheld, projected)


def is_mostly_unconfirmed(asked: int, upheld: int, unreached: int) -> bool:
    """Return whether so few drawn voters confirmed that the unreached ones count too.

    Denials count towards the half. Otherwise each owner of a stolen letter who was reached would help the thief.
    A lone denial does not, so that one person's word cannot tip it.
    """
    return 2 * (unreached + (upheld if upheld > 1 else 0)) > asked


def project(population: int, asked: int, found: int) -> int:
    """Return the fewest ballots of `population` that make finding `found` among `asked` likelier than one in twenty."""

    def is_plausible(ballots: int) -> bool:
        samples = sum(
            comb(ballots, drawn) * comb(population - ballots, asked - drawn)
            for drawn in range(found, asked + 1)
        )
        return samples > RISK * comb(population, asked)

    return bisect_left(range(population + 1), True, key=is_plausible)


def list_doubted(margins: Mapping[str, int], doubt: int) -> list[str]:
    """Return the winners whose margin the doubt reaches."""
    return sorted(code for code, margin in margins.items() if margin <= doubt)


def judge(has_doubted_winner: bool, is_proven: bool, recurs: bool) -> str:
    """Return a check's outcome. `recurs`: an earlier vote of the batch was already repeated for false ballots."""
    if has_doubted_winner:
        return "council" if recurs else "revote"
    return "proven" if is_proven else "unproven"
