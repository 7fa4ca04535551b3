"""View data for the rule comparison page."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from flask_babel import gettext as _

from micro_projects.kernel.money import Money
from micro_projects.voting.counting.comparing import Outcome
from micro_projects.voting.counting.messages.comparing import describe_difference, headline, rule_name
from micro_projects.voting.counting.messages.formatter import Formatter
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.rounds.pages import amounts
from micro_projects.voting.simulation.runner import Source

ELSEWHERE = ""
"""The grid key for projects whose location names no grid."""


@dataclass(frozen=True, slots=True)
class RuleColumn:
    name: str
    base: bool
    says: str
    funded: int
    spent: Money
    left: Money
    over: bool
    served: str
    realised: str
    lot: bool


@dataclass(frozen=True, slots=True)
class ComparisonPage:
    """The comparison page's data. `rows` (by project) and `spread` (by grid) have one column per distinct result."""

    first: str
    source: Source
    sides: list[RuleColumn]
    rows: list[dict[str, Any]]
    spread: list[dict[str, Any]]
    budget: Money
    ballots: int
    turnout: str
    notes: list[str]
    results: list[list[int]]
    """The rule numbers, grouped by identical winners."""

    @property
    def numbers(self) -> list[tuple[str, str]]:
        """A table column for each distinct result, headed by the numbers of the rules that give it."""
        return [
            (_("规则 %(n)s", n="、".join(map(str, rule_numbers))), "text") for rule_numbers in self.results
        ]

    @property
    def every(self) -> list[dict[str, Any]]:
        return [row for row in self.rows if all(row["marks"])]

    @property
    def none(self) -> list[dict[str, Any]]:
        return [row for row in self.rows if not any(row["marks"])]


def build_comparison_page(source: Source, outcomes: Sequence[Outcome]) -> ComparisonPage:
    data = outcomes[0].counted.data
    amount_formatter = _AmountFormatter(source)
    names = {project.id: project.name for project in data.projects}
    formatter = Formatter(_, amount_formatter.text, names)
    rules_by_result: dict[int, list[int]] = {}
    for index, outcome in enumerate(outcomes):
        rules_by_result.setdefault(outcome.like, []).append(index + 1)
    distinct_outcomes = [outcomes[index] for index in rules_by_result]
    columns = [
        _build_rule_column(outcomes, index, amount_formatter, formatter) for index in range(len(outcomes))
    ]
    return ComparisonPage(
        first=headline(outcomes, formatter),
        source=source,
        sides=columns,
        rows=_build_project_rows(distinct_outcomes, amount_formatter, names),
        spread=_build_grid_rows(distinct_outcomes, amount_formatter),
        budget=amount_formatter.money(data.budget),
        ballots=data.cast,
        turnout=_format_percent(data.cast * 10_000 // source.roll) if source.roll else "",
        notes=[note.say(_) for note in source.notes],
        results=list(rules_by_result.values()),
    )


@dataclass(frozen=True, slots=True)
class _AmountFormatter:
    source: Source

    def money(self, value: Number) -> Money:
        return amounts(self.source.currency)(int(value * 100 / self.source.unit))

    def text(self, value: Number) -> str:
        return str(self.money(value))


def _format_percent(basis_points: int) -> str:
    """Format basis points as a percentage rounded down to one decimal: ``41.2 %``."""
    return f"{basis_points // 100}.{basis_points % 100 // 10} %"


def _build_rule_column(
    outcomes: Sequence[Outcome], index: int, amount_formatter: _AmountFormatter, formatter: Formatter
) -> RuleColumn:
    outcome = outcomes[index]
    ballot_count = outcome.counted.data.cast
    return RuleColumn(
        name=rule_name(outcome.rule, outcome.counted.data.form, formatter),
        base=index == 0,
        says=describe_difference(outcomes, index, formatter),
        funded=len(outcome.counted.winners),
        spent=amount_formatter.money(outcome.spent),
        left=amount_formatter.money(outcome.left),
        over=outcome.spent > outcome.counted.data.budget,
        served=_format_percent(outcome.served * 10_000 // ballot_count) if ballot_count else "",
        realised="" if outcome.realised is None else _format_percent(outcome.realised),
        lot=bool(outcome.counted.needs_lot),
    )


def _build_project_rows(
    outcomes: Sequence[Outcome], amount_formatter: _AmountFormatter, names: Mapping[str, str]
) -> list[dict[str, Any]]:
    """Return a row per project, in the first rule's order, flagging the outcomes that fund it."""
    costs = {project.id: project.cost for project in outcomes[0].counted.data.projects}
    return [
        {
            "name": names[project] or project,
            "cost": amount_formatter.money(costs[project]),
            "score": outcomes[0].counted.scores[project],
            "marks": [project in outcome.winners for outcome in outcomes],
            "some": len({project in outcome.winners for outcome in outcomes}) > 1,
        }
        for project in outcomes[0].counted.order
    ]


def _build_grid_rows(outcomes: Sequence[Outcome], amount_formatter: _AmountFormatter) -> list[dict[str, Any]]:
    """Return a row per grid with each outcome's funded count and cost; projects without a grid come last."""
    grids = sorted(outcomes[0].spread, key=lambda grid: (grid == ELSEWHERE, grid))
    return [
        {
            "name": grid or _("未注明网格"),
            "cells": [
                _(
                    "%(n)s个，%(money)s",
                    n=outcome.spread[grid].projects,
                    money=amount_formatter.text(outcome.spread[grid].money),
                )
                for outcome in outcomes
            ],
        }
        for grid in grids
    ]
