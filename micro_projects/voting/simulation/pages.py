"""View data for the rule comparison page."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from flask_babel import gettext as _

from micro_projects.kernel.money import Money
from micro_projects.voting.counting.comparing import Outcome
from micro_projects.voting.counting.round_data import Number
from micro_projects.voting.counting.words.comparing import beside, headline, rule_name
from micro_projects.voting.counting.words.voice import Voice
from micro_projects.voting.rounds.pages import amounts
from micro_projects.voting.simulation.running import Source

ELSEWHERE = ""
"""The grid key for projects whose location names no grid."""


@dataclass(frozen=True, slots=True)
class Side:
    """One rule's name, formatted figures and difference from the base rule."""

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
class Compared:
    """The comparison page's data. `rows` (by project) and `spread` (by grid) have one column per distinct result."""

    first: str
    source: Source
    sides: list[Side]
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
        return [(_("规则 %(n)s", n="、".join(map(str, same))), "text") for same in self.results]

    @property
    def every(self) -> list[dict[str, Any]]:
        """The rows of the projects funded under every rule."""
        return [row for row in self.rows if all(row["marks"])]

    @property
    def none(self) -> list[dict[str, Any]]:
        """The rows of the projects funded under no rule."""
        return [row for row in self.rows if not any(row["marks"])]


def compared(source: Source, outcomes: Sequence[Outcome]) -> Compared:
    """Build the comparison page's data from each rule's outcome."""
    data = outcomes[0].counted.data
    shown = _Amounts(source)
    names = {project.id: project.name for project in data.projects}
    voice = Voice(_, shown.text, names)
    alike: dict[int, list[int]] = {}
    for at, one in enumerate(outcomes):
        alike.setdefault(one.like, []).append(at + 1)
    firsts = [outcomes[at] for at in alike]
    sides = [_side(outcomes, at, shown, voice) for at in range(len(outcomes))]
    return Compared(
        first=headline(outcomes, voice),
        source=source,
        sides=sides,
        rows=_rows(firsts, shown, names),
        spread=_spread(firsts, shown),
        budget=shown.money(data.budget),
        ballots=data.cast,
        turnout=_percent(data.cast * 10_000 // source.roll) if source.roll else "",
        notes=[note.say(_) for note in source.notes],
        results=list(alike.values()),
    )


@dataclass(frozen=True, slots=True)
class _Amounts:
    """Converts a source's amounts to money in its currency."""

    source: Source

    def money(self, value: Number) -> Money:
        """Convert an amount from the simulated round or file to `Money` in its currency, truncated to hundredths."""
        return amounts(self.source.currency)(int(value * 100 / self.source.unit))

    def text(self, value: Number) -> str:
        """Format an amount from the simulated round or file as money in its currency."""
        return str(self.money(value))


def _percent(basis_points: int) -> str:
    """Format basis points as a percentage rounded down to one decimal: ``41.2 %``."""
    return f"{basis_points // 100}.{basis_points % 100 // 10} %"


def _side(outcomes: Sequence[Outcome], at: int, shown: _Amounts, voice: Voice) -> Side:
    """Build the comparison column for the counting rule at index `at`; the first rule is the baseline."""
    one = outcomes[at]
    cast = one.counted.data.cast
    return Side(
        name=rule_name(one.rule, one.counted.data.form, voice),
        base=at == 0,
        says=beside(outcomes, at, voice),
        funded=len(one.counted.winners),
        spent=shown.money(one.spent),
        left=shown.money(one.left),
        over=one.spent > one.counted.data.budget,
        served=_percent(one.served * 10_000 // cast) if cast else "",
        realised="" if one.realised is None else _percent(one.realised),
        lot=bool(one.counted.needs_lot),
    )


def _rows(outcomes: Sequence[Outcome], shown: _Amounts, names: Mapping[str, str]) -> list[dict[str, Any]]:
    """Return a row per project, in the first rule's order, flagging the outcomes that fund it."""
    costs = {project.id: project.cost for project in outcomes[0].counted.data.projects}
    return [
        {
            "name": names[project] or project,
            "cost": shown.money(costs[project]),
            "score": outcomes[0].counted.scores[project],
            "marks": [project in one.winners for one in outcomes],
            "some": len({project in one.winners for one in outcomes}) > 1,
        }
        for project in outcomes[0].counted.order
    ]


def _spread(outcomes: Sequence[Outcome], shown: _Amounts) -> list[dict[str, Any]]:
    """Return a row per grid with each outcome's funded count and cost; projects without a grid come last."""
    parts = sorted(outcomes[0].spread, key=lambda part: (part == ELSEWHERE, part))
    return [
        {
            "name": part or _("未注明网格"),
            "cells": [
                _("%(n)s个，%(money)s", n=one.spread[part].projects, money=shown.text(one.spread[part].money))
                for one in outcomes
            ],
        }
        for part in parts
    ]
