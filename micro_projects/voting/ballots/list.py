"""The ballot's project list: random order, filtering, exclusive groups and side-by-side comparison."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from random import Random
from typing import NamedTuple

from flask import url_for
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.voting.ballots.forms import BallotForm
from micro_projects.voting.ballots.queries import BallotLine, ProjectText
from micro_projects.voting.rounds import pages

SIDE_BY_SIDE = 3
"""Maximum number of projects compared; more do not fit side by side."""
COSTS = (5_000_00, 10_000_00, 50_000_00, 100_000_00, 200_000_00)
"""The cost limits (fen) that the filter can offer."""
ONE_OF = N_("本项目与%(titles)s不能同时实施，最多入选一个")
_EXCERPT = 220
FULL_TEXTS = 40_000
"""The most characters of proposal text on a ballot, about 0.6 s on a slow phone. Beyond it, excerpts are shown."""
_NUMBER_BOUNDARY = r"(?!(?<=\d)\d|(?<=[一二三四五六七八九十])[一二三四五六七八九十])"  # zh only
"""Regex that matches anywhere except between two digits (Arabic or Chinese)."""


class BallotItem(NamedTuple):
    """One project in the ballot's list.

    `typed`: the rank or points entered. `excludes`: a sentence naming the projects it is mutually exclusive with.
    `number`: its marker on the map, 0 without a map. `grid`: its grid, if known.
    """

    code: str
    title: str
    cost: Money
    kind: str
    location: str
    url: str
    checked: bool
    typed: str
    excludes: str
    number: int = 0
    grid: str = ""
    photo: str = ""

    @property
    def note(self) -> str:
        """Why the title cannot be read; empty if it can."""
        return pages.explain_masked_title(self.title, self.code)


@dataclass(frozen=True, slots=True)
class ProjectFilter:
    """A filter on the project list. Empty fields match everything; `cost` is a maximum in fen."""

    words: str = ""
    grid: str = ""
    kind: str = ""
    cost: int = 0

    def finds(self, line: BallotLine) -> bool:
        text = f"{line.title} {line.location} {line.code}".lower()
        return (
            all(word in text for word in self.words.lower().split())
            and mentions_grid(line.location, self.grid)
            and self.kind in ("", line.kind)
            and (not self.cost or line.cost.fen <= self.cost)
        )


def mentions_grid(location: str, grid: str) -> bool:
    """Return whether a location mentions the grid, as a whole number (网格12 is not 网格1)."""  # zh only
    return (
        grid in location
        and re.search(_NUMBER_BOUNDARY + re.escape(grid) + _NUMBER_BOUNDARY, location) is not None
    )


def build_filter(words: str, grid: str, kind: str, cost: str) -> ProjectFilter:
    """Build a filter for the ballot's project list from the submitted fields, ignoring an invalid category or cost."""
    amount = int(cost) if cost.isdecimal() and len(cost) < 12 else 0
    return ProjectFilter(words, grid, kind if kind in KINDS else "", amount)


class FilterOptions(NamedTuple):
    """The filter options: grids named in a location, categories present, and cost limits that split the list."""

    grids: list[str]
    kinds: list[tuple[str, str]]
    costs: list[Money]


def build_filter_options(place_id: int, lines: Sequence[BallotLine]) -> FilterOptions:
    """Return the filter options for these projects, omitting categories and cost limits that would match them all."""
    if not lines:
        return FilterOptions([], [], [])
    grids = [
        grid.name
        for grid in place_queries.grids(place_id)
        if any(mentions_grid(line.location, grid.name) for line in lines)
    ]
    kinds = [(kind, _(label)) for kind, label in KINDS.items() if any(line.kind == kind for line in lines)]
    costs = [line.cost.fen for line in lines]
    cost_limits = [Money(fen) for fen in COSTS if min(costs) <= fen < max(costs)]
    return FilterOptions(grids, kinds if len(kinds) > 1 else [], cost_limits)


def order(said: str, lines: Sequence[BallotLine], chance: Random) -> list[BallotLine]:
    """Return the ballot's projects in the voter's order.

    Use the space-separated positions in `said`, or shuffle if it is invalid; no seed is stored.
    """
    by_position = {str(line.place): line for line in lines}
    positions = said.split()
    if len(positions) == len(lines) and set(positions) == by_position.keys():
        return [by_position[position] for position in positions]
    shuffled = list(lines)
    chance.shuffle(shuffled)
    return shuffled


def encode_order(lines: Sequence[BallotLine]) -> str:
    """Encode a project order for a hidden field, as positions in the frozen list. It reveals no choice."""
    return " ".join(str(line.place) for line in lines)


class FilteredProjects(NamedTuple):
    """The projects matching the filter (`items`), and chosen ones that do not match but stay visible (`kept`)."""

    items: list[BallotItem]
    kept: list[BallotItem]


def filter_projects(
    lines: Sequence[BallotLine], form: BallotForm, ballot_form: str, sought_: ProjectFilter
) -> FilteredProjects:
    """Return the ballot's items that match the filter.

    Chosen projects stay visible even if they do not match the filter.
    """
    chosen_codes = set(form.named(ballot_form))
    ranks_or_points = form.page.data.beside
    rivals = _map_exclusive_rivals(lines)
    matching: list[BallotItem] = []
    chosen_unmatched: list[BallotItem] = []
    is_unfiltered = sought_ == ProjectFilter()
    for line in lines:
        matches = is_unfiltered or sought_.finds(line)
        if matches or line.code in chosen_codes:
            (matching if matches else chosen_unmatched).append(
                _build_item(line, line.code in chosen_codes, ranks_or_points, rivals)
            )
    return FilteredProjects(matching, chosen_unmatched)


def _build_item(
    line: BallotLine, chosen: bool, ranks_or_points: Mapping[str, str], rivals: Mapping[str, str]
) -> BallotItem:
    return BallotItem(
        line.code,
        line.title,
        line.cost,
        line.kind,
        line.location,
        url_for("proposals.proposal", code=line.code),
        chosen,
        ranks_or_points.get(line.code, ""),
        _(ONE_OF, titles=rivals[line.code]) if line.code in rivals else "",
        photo=url_for("files.photo", token=line.photo, width=480) if line.photo else "",
    )


def _map_exclusive_rivals(lines: Sequence[BallotLine]) -> dict[str, str]:
    """Map each project in an exclusive group to the joined titles of the group's other projects."""
    rivals = {}
    for line in lines:
        if line.group:
            others = [other.title for other in lines if other.group == line.group and other is not line]
            rivals[line.code] = _("、").join(f"“{title}”" for title in others)
    return {code: titles for code, titles in rivals.items() if titles}


def list_exclusive_conflicts(chosen: Sequence[BallotLine]) -> list[str]:
    """Return one string of titles for each exclusive group from which several projects were chosen."""
    groups: dict[str, list[str]] = {}
    for line in chosen:
        if line.group:
            groups.setdefault(line.group, []).append(f"“{line.title}”")
    return [_("、").join(titles) for titles in groups.values() if len(titles) > 1]


class ComparisonRow(NamedTuple):
    """One row of the comparison table: a label and a value for each project."""

    label: str
    values: list[str]


def side_by_side(shown: Sequence[BallotLine], texts: Mapping[str, ProjectText]) -> list[ComparisonRow]:
    """Build the comparison table for the projects, omitting rows that are empty for all of them."""
    rivals = _map_exclusive_rivals(shown)
    empty_text = ProjectText("", "", "", "")
    project_texts = [texts.get(line.code, empty_text) for line in shown]
    rows = [
        ComparisonRow(_("费用"), [str(line.cost) for line in shown]),
        ComparisonRow(_("类别"), [_(KINDS[line.kind]) if line.kind else "" for line in shown]),
        ComparisonRow(_("地点"), [line.location for line in shown]),
        ComparisonRow(_("要解决的问题"), [_make_excerpt(text.problem) for text in project_texts]),
        ComparisonRow(_("解决方案"), [_make_excerpt(text.wish) for text in project_texts]),
        ComparisonRow(_("受益对象"), [_make_excerpt(text.beneficiaries) for text in project_texts]),
        ComparisonRow(_("不可同时实施"), [rivals.get(line.code, "") for line in shown]),
    ]
    return [row for row in rows if any(row.values)]


def shorten_texts(texts: Mapping[str, ProjectText]) -> Mapping[str, ProjectText]:
    """Return the ballot's texts in full, or excerpts of all if together they would make the page slow."""
    if sum(len(text.problem) + len(text.wish) for text in texts.values()) <= FULL_TEXTS:
        return texts
    return {
        code: text._replace(problem=_make_excerpt(text.problem), wish=_make_excerpt(text.wish))
        for code, text in texts.items()
    }


def _make_excerpt(text: str) -> str:
    collapsed = " ".join(text.split())
    return collapsed if len(collapsed) <= _EXCERPT else f"{collapsed[:_EXCERPT]}…"
