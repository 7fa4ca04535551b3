"""Explain why each project was or was not funded, in figures that can be recomputed from the ballots."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from types import MappingProxyType
from typing import Any

from micro_projects.voting.counting.explanations.explanation_data import Explanation
from micro_projects.voting.counting.explanations.greedy import explain_greedy
from micro_projects.voting.counting.rules import Count

ProgressCallback = Callable[[int, int], object]
"""A progress callback, called with (projects explained, total)."""


def explain(
    counted: Count,
    report: ProgressCallback = lambda done, of: None,
    between: Callable[[], object] = lambda: None,
) -> dict[str, Explanation]:
    """Return each project's explanation by id, in rank order. Under Equal Shares this is far slower than counting.

    `report` receives progress. `between` is called before each recount; under Add1 one project may take minutes.
    """
    return EXPLAINERS[counted.rule.name](counted, report, between)


def _explain_greedy(counted: Count, *_: object) -> dict[str, Explanation]:
    return explain_greedy(counted)


def _explain_shares(counted: Count, *args: Any) -> dict[str, Explanation]:
    """Explain an Equal Shares count. The import is deferred so that greedy explanations do not load numpy."""
    from micro_projects.voting.counting.explanations.shares import explain_shares

    return explain_shares(counted, *args)


EXPLAINERS: Mapping[str, Callable[..., dict[str, Explanation]]] = MappingProxyType(
    dict.fromkeys(("greedy", "greedy_no_skip", "greedy_threshold"), _explain_greedy)
    | dict.fromkeys(("mes", "mes+greedy", "mes_add1", "mes_add1+greedy"), _explain_shares)
)
"""The explanation function for each rule name in `rules.RULES`."""
