"""Why each project was funded or not: one explanation each, plain figures, all of it recomputable."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from types import MappingProxyType
from typing import Any

from micro_projects.compat.keywords import renamed
from micro_projects.voting.counting.rules import Count
from micro_projects.voting.counting.why.explained import Explanation
from micro_projects.voting.counting.why.greedy import explain_greedy

__all__ = ["EXPLAINERS", "Explanation", "explain"]


Report = Callable[[int, int], object]
"""Told how many projects are explained, and of how many."""


@renamed(tell="report")
def explain(
    counted: Count, report: Report = lambda done, of: None, between: Callable[[], object] = lambda: None
) -> dict[str, Explanation]:
    """The explanation of every project, in rank order. Under equal shares it takes far longer than counting.

    `between` is called before each recount: with raised starts one project may take minutes.
    """
    return EXPLAINERS[counted.rule.name](counted, report, between)


def _greedy(counted: Count, *_: object) -> dict[str, Explanation]:
    return explain_greedy(counted)


def _shares(counted: Count, *told: Any) -> dict[str, Explanation]:
    """numpy is loaded here, and only when a count by equal shares is explained."""
    from micro_projects.voting.counting.why.shares import explain_shares

    return explain_shares(counted, *told)


EXPLAINERS: Mapping[str, Callable[..., dict[str, Explanation]]] = MappingProxyType(
    dict.fromkeys(("greedy", "greedy_no_skip", "greedy_threshold"), _greedy)
    | dict.fromkeys(("mes", "mes+greedy", "mes_add1", "mes_add1+greedy"), _shares)
)
"""By the rule's name, as in `rules.RULES`."""
