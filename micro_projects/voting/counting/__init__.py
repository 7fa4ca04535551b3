"""Count participatory-budgeting ballots (计票) and explain the result: pure, exact and deterministic.

`count(RoundData, Rule, Ties)` applies a greedy rule (`greedy`) or the Method of Equal Shares (`equal_shares`) and
returns a `Count`; `explain(Count)` gives the reasons for each project. `pabulib` reads and writes published rounds,
`messages` turns explanations into sentences, and `tally` is the command that counts a file. Nothing here uses the
database, Flask or the time. Start with `round_data.py`, then `rules.py`.
"""

from micro_projects.voting.counting.explanations.explain import explain
from micro_projects.voting.counting.explanations.explanation_data import Explanation
from micro_projects.voting.counting.round_data import Ballot, Number, Project, RoundData, distinct
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.rules import RULES, Count, count
from micro_projects.voting.counting.ties import Tie, Ties

__all__ = [
    "RULES",
    "Ballot",
    "Count",
    "Explanation",
    "Number",
    "Project",
    "RoundData",
    "Rule",
    "Tie",
    "Ties",
    "count",
    "distinct",
    "explain",
]
