"""The `draw` check: a forum's participants must follow from the drawn order, published strata and quotas."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import Any

from micro_projects.deliberation.forums import draw_rules
from micro_projects.deliberation.forums.draw_rules import Cell, Quota
from micro_projects.kernel.random_draw import population_hash as hash_of
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.limits import MOST_CODES
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked


@dataclass(slots=True)
class ForumDrawState:
    """The published inputs of one forum draw, and who has been invited or has dropped out so far."""

    cells: dict[str, Cell]
    dimensions: list[str]
    limits: tuple[Quota, ...]
    seats: int
    order: list[str] = field(default_factory=list)
    asked: list[str] = field(default_factory=list)
    gone: set[str] = field(default_factory=set)


def draw(case: VerificationRun) -> Iterator[ReportLine]:
    """Repeat each forum's participant selection and replacements, and report any difference."""
    by_population: dict[str, ForumDrawState] = {}
    by_forum: dict[str, ForumDrawState] = {}

    def check_entry(entry: Entry) -> Iterator[ReportLine]:
        if entry.kind == "forum.population":
            state = _parse_population(entry)
            by_population[strict_json.text(entry.facts, "population")] = state
            by_forum[entry.code] = state
            yield from _check_quotas(entry, state)
        elif entry.kind == "lot.drawn" and strict_json.text(entry.facts, "population") in by_population:
            by_population[strict_json.text(entry.facts, "population")].order = strict_json.texts(
                entry.facts, "order"
            )
        elif entry.kind == "forum.drawn":
            yield from _check_selection(entry, by_forum.get(entry.code))
        elif entry.kind == "forum.replaced":
            yield from _check_replacement(entry, by_forum.get(entry.code))

    def note_redacted(entry: Entry) -> None:
        """Forget the forum's selection state, so that its later steps count as unchecked."""
        if entry.kind in ("forum.population", "forum.replaced"):
            by_forum.pop(entry.code, None)  # the next invitee depends on all earlier ones

    kinds = ("forum.population", "forum.drawn", "forum.replaced", "lot.drawn")
    yield from check_each_entry(case, check_entry, *kinds, untold=note_redacted)


def _parse_population(entry: Entry) -> ForumDrawState:
    facts = entry.facts
    dimensions = strict_json.texts(facts, "balanced_by")
    if any(dimension not in draw_rules.DIMENSIONS for dimension in dimensions):
        raise strict_json.Malformed("balanced_by")
    cells: dict[str, Cell] = {}
    for cell in strict_json.get_list(facts, "cells"):
        categories = tuple(strict_json.text(cell, dimension) for dimension in dimensions)
        cells |= dict.fromkeys(strict_json.texts(cell, "codes"), categories)
    if not cells or len(cells) > MOST_CODES:
        raise strict_json.Malformed("cells")
    seats = strict_json.number(facts, "places", 1)
    limits = tuple(
        Quota(
            strict_json.text(quota, "balanced"),
            strict_json.text(quota, "category"),
            strict_json.number(quota, "at_least"),
            strict_json.number(quota, "at_most"),
        )
        for quota in strict_json.get_list(facts, "quotas")
    )
    return ForumDrawState(cells, dimensions, limits, seats)


def _check_quotas(entry: Entry, state: ForumDrawState) -> Iterator[ReportLine]:
    """Strata must match the population and not be identifiably small; quotas must be proportional."""
    if hash_of(state.cells).hex() != strict_json.text(entry.facts, "population"):
        yield fault(entry.where, "population")
    if state.limits != draw_rules.quotas(state.cells, state.dimensions, state.seats):
        yield fault(entry.where, "quotas")
    if draw_rules.merge_small_strata(state.cells) != state.cells:
        yield fault(entry.where, "small_cells")
    yield Checked(1)


def _check_selection(entry: Entry, state: ForumDrawState | None) -> Iterator[ReportLine]:
    """Check a forum's published participants against a repeat of the selection."""
    if state is None or set(state.order) != set(state.cells):
        yield report_unchecked(entry.where, "not_prepared")
        return
    published = strict_json.texts(entry.facts, "drawn")
    picked = draw_rules.pick(state.order, state.cells, state.dimensions, state.limits, state.seats)
    if list(picked.chosen) != published:
        yield fault(entry.where, "picked")
    state.asked = published
    yield Checked(1)


def _check_replacement(entry: Entry, state: ForumDrawState | None) -> Iterator[ReportLine]:
    """Check that the person invited to replace a forum participant is the one the rules select."""
    if state is None or not state.asked:
        yield report_unchecked(entry.where, "not_prepared")
        return
    state.gone.add(strict_json.text(entry.facts, "gone"))
    remaining = [code for code in state.asked if code not in state.gone and code in state.cells]
    expected = draw_rules.replacement(
        state.order, state.cells, state.dimensions, state.limits, remaining, state.asked
    )
    published: Any = strict_json.mapping(entry.facts).get("asked_next")
    if published != expected:
        yield fault(entry.where, "picked")
    if isinstance(published, str):
        state.asked = [*state.asked, published]
    yield Checked(1)
