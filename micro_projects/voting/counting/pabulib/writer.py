"""Write a counted round as a ``.pb`` file that Pabulib's checker accepts.

Under the greedy rules, projects are listed in rank order with ties already broken, because the checker breaks ties
by file order. Parameters that the format has no keys for go in the comment (declared_terms.py).
"""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction
from math import ceil, floor

from micro_projects.voting.counting.declared_terms import DeclaredTerms, comment
from micro_projects.voting.counting.figures import decimal
from micro_projects.voting.counting.pabulib.format import (
    COMPUTED,
    LISTS,
    MAY_BE_EMPTY,
    META_KEYS,
    METHODS,
    PROJECT_COLUMNS,
    cell,
    join_comments,
    normalize_metadata,
    require_writable,
)
from micro_projects.voting.counting.pabulib.reading import WITHDRAWN_COST
from micro_projects.voting.counting.pabulib.rule_names import ExportedFigures, choose_rule_name
from micro_projects.voting.counting.round_data import Ballot, Number, RoundData
from micro_projects.voting.counting.rule_types import Rule
from micro_projects.voting.counting.rules import Count

VOTE_TYPES = {"approval": "approval", "ranked": "ordinal", "points": "scoring"}
OWN_COLUMNS = ("project_id", "cost", "votes", "score", "name", "selected")

Columns = Mapping[str, Mapping[str, str]]
"""Extra PROJECTS columns: column → project id → text."""


@dataclass(frozen=True, slots=True)
class BallotRecord:
    """A cast-vote record to publish: its random id, ballot and voting method (``internet``, ``paper`` or empty)."""

    id: str
    ballot: Ballot
    method: str = ""


def write(
    counted: Count,
    about: Mapping[str, str],
    cast: Sequence[BallotRecord] | None = None,
    *,
    unit: int = 1,
    columns: Columns | None = None,
    comments: Iterable[str] = (),
) -> str:
    """Return a counted round as the text of a ``.pb`` file, to be saved as UTF-8.

    `about` holds META's descriptive keys (description, country, unit, instance, dates and optional ones); keys
    derived from the count are added. With ``max_sum_points``, a points round is ``cumulative``, otherwise
    ``scoring``. `unit` is the number of minor units per currency unit (100 for fen). Without `cast`, ballots get
    serial numbers. Raises `Refused` if the format cannot express the round or the count still needs a random draw.
    """
    data = counted.data
    require_writable(not counted.needs_lot, "lot", ", ".join(counted.order))
    records = _number_ballots(data) if cast is None else list(cast)
    records = sorted((record for record in records if record.ballot.projects), key=lambda record: record.id)
    empty_count = (data.cast if cast is None else len(cast)) - len(records)
    exported = _build_exported_figures(counted, unit, len(records))
    meta = normalize_metadata(about)
    meta |= _compute_meta(counted, exported, meta, len(records))
    all_comments = [
        *comments,
        *_build_comments(counted, empty_count, meta["rule"]),
        comment(_build_declared_terms(counted, exported, empty_count, unit)),
    ]
    meta["comment"] = join_comments(all_comments)
    _check_lengths(meta, records)
    out = io.StringIO()
    writer = csv.writer(out, delimiter=";", lineterminator="\n")
    writer.writerows([["META"], ["key", "value"], *([key, meta[key]] for key in META_KEYS if key in meta)])
    writer.writerows([["PROJECTS"], *_build_project_rows(counted, exported, columns or {})])
    writer.writerows([["VOTES"], *_build_vote_rows(data, records)])
    return out.getvalue()


def _build_exported_figures(result: Count, unit: int, ballots: int) -> ExportedFigures:
    """Convert a count to the file's figures.

    Use currency units, file order, and the marker cost for unfundable projects.
    """
    budget = Fraction(result.data.budget, unit)
    by_id = {project.id: project for project in result.data.projects}
    order = result.order if result.rule.name.startswith("greedy") else tuple(by_id)
    costs = {}
    over_budget_costs = {}
    for key in order:
        project = by_id[key]
        cost = Fraction(by_id[key].cost, unit)
        if not project.withdrawn and cost > budget:
            over_budget_costs[key] = cost
        uses_marker_cost = project.withdrawn or key in over_budget_costs
        costs[key] = Fraction(WITHDRAWN_COST) if uses_marker_cost else cost
        require_writable(floor(costs[key]) > 0, "0 < cost", key)
    integral = all(score.denominator == 1 for score in result.scores.values())
    has_scores = result.data.form != "approval" and integral
    overshooting = frozenset(
        allocation_step.project
        for allocation_step in result.allocation.turns
        if allocation_step.outcome.endswith("_over")
    )
    return ExportedFigures(
        order, costs, over_budget_costs, budget, ballots, has_scores, integral, overshooting
    )


def _build_declared_terms(
    result: Count, exported: ExportedFigures, empty_count: int, unit: int
) -> DeclaredTerms:
    """Return the counting parameters to embed in the file, in currency units."""
    rule = result.rule
    data = result.data
    step = None if rule.step is None else Fraction(rule.step) / unit
    if step is None and unit != 1:
        step = Fraction(1, unit)
    min_score = result.allocation.threshold if rule.name.startswith("greedy") else rule.min_score
    scaled_rule = Rule(
        rule.name, min_score, rule.exclusive, rule.overshoot, step, Fraction(rule.whole) / unit
    )
    top = data.borda_top if data.form == "ranked" else None
    over_budget_costs: dict[str, Number] = {**exported.beyond}
    return DeclaredTerms(scaled_rule, result.standing.ties, top, empty_count, over_budget_costs)


def _number_ballots(data: RoundData) -> list[BallotRecord]:
    """Return one record per ballot, numbered in an order unrelated to when they were cast."""
    width = len(str(data.cast))
    ballots = [ballot for ballot, times in data.ballots for _ in range(times)]
    return [BallotRecord(str(number).zfill(width), ballot) for number, ballot in enumerate(ballots, start=1)]


def _compute_meta(
    result: Count, exported: ExportedFigures, meta: Mapping[str, str], ballots: int
) -> dict[str, str]:
    data = result.data
    min_score = result.allocation.threshold
    computed = {"num_projects": str(len(data.projects)), "num_votes": str(ballots)}
    computed |= {"budget": decimal(exported.budget), "vote_type": VOTE_TYPES[data.form]}
    computed["rule"] = choose_rule_name(result, exported)
    if "max_length" in meta:
        computed["max_length"] = str(min(int(meta["max_length"]), len(data.projects)))
    if data.form == "approval" and computed.get("max_length") == "1":
        computed |= {"vote_type": "choose-1", "min_length": "1"}
    if data.form == "points" and "max_sum_points" in meta:
        computed["vote_type"] = "cumulative"
    if min_score is not None and exported.whole and computed["rule"] not in ("greedy", "unknown"):
        computed["min_project_score_threshold"] = str(ceil(min_score))
    if floor(exported.budget) >= sum(floor(cost) for cost in exported.costs.values()):
        computed["fully_funded"] = "1"
    assert computed.keys() <= COMPUTED | {"min_length", "max_length"}
    return computed


METHODS_IN_WORDS = {
    "mes": "the Method of Equal Shares with cost utilities",
    "mes_add1": "the Method of Equal Shares with cost utilities, every share raised step by step (Add1)",
}


def _build_comments(result: Count, empty_count: int, rule_name: str) -> list[str]:
    """Describe in English what META cannot: the rule, empty ballots, groups, overshoot and ties."""
    comments = []
    method, _, completed = result.rule.name.partition("+")
    if method in METHODS_IN_WORDS:
        completion_text = ", then greedily with what remained" if completed else ""
        comments.append(f"Counted by {METHODS_IN_WORDS[method]}{completion_text}.")
    elif rule_name == "greedy-custom":
        comments.append(f"Counted by {method}, with the terms below.")
    if empty_count:
        comments.append(f"Ballots without any project were counted as cast and left out here: {empty_count}.")
    for group, members in sorted(result.rule.exclusive.items()):
        comments.append(f"At most one of these is funded ({group}): {', '.join(sorted(members))}.")
    for allocation_step in result.allocation.turns:
        if allocation_step.outcome.endswith("_over"):
            comments.append(
                f"Project {allocation_step.project} exceeds what remained; a reserve pays the rest (2)."
            )
    if result.ties:
        comments.append("The terms say how ties were decided.")
    return comments


def _check_lengths(meta: Mapping[str, str], records: list[BallotRecord]) -> None:
    """Raise `Refused` unless every record fits META's length limits and has a unique id and a valid voting method."""
    min_length = int(meta.get("min_length", 1))
    max_length = int(meta.get("max_length", meta["num_projects"]))
    seen_ids = set()
    for record in records:
        require_writable(
            min_length <= len(record.ballot.projects) <= max_length,
            "min_length ≤ vote ≤ max_length",
            record.id,
        )
        require_writable(record.id == cell(record.id) and record.id not in seen_ids, "voter_id", record.id)
        require_writable(record.method in ("", *METHODS), "internet, paper", record.method)
        seen_ids.add(record.id)


def _build_project_rows(result: Count, exported: ExportedFigures, columns: Columns) -> list[list[str]]:
    for column, texts in columns.items():
        require_writable(column in PROJECT_COLUMNS and column not in OWN_COLUMNS, "column", column)
        is_filled = column in MAY_BE_EMPTY or all(texts.get(project, "").strip() for project in result.order)
        require_writable(is_filled, "empty", column)
    own_columns = [name for name in OWN_COLUMNS if exported.scored or name != "score"]
    header = [name for name in PROJECT_COLUMNS if name in columns or name in own_columns]
    names = {project.id: project.name for project in result.data.projects}
    rows = [header]
    for key in exported.order:
        require_writable(key == cell(key, items=True) and "," not in key, "project_id", key)
        row = {
            "project_id": key,
            "cost": decimal(exported.costs[key]),
            "votes": str(result.votes[key]),
            "score": str(result.scores[key]),
            "name": cell(names[key]) or key,
            "selected": "2" if key in exported.over else "1" if key in result.winners else "0",
        }
        row |= {name: cell(texts.get(key, ""), items=name in LISTS) for name, texts in columns.items()}
        rows.append([row[column] for column in header])
    return rows


def _build_vote_rows(data: RoundData, records: list[BallotRecord]) -> list[list[str]]:
    """Return the VOTES rows: the header, then each ballot, its projects by descending points if it has any."""
    top = data.borda_top if data.form == "ranked" else None
    has_points = data.form == "points" or top is not None
    has_methods = bool(records) and all(record.method for record in records)
    rows = [
        ["voter_id", "vote", *(["points"] if has_points else []), *(["voting_method"] if has_methods else [])]
    ]
    for record in records:
        ballot = record.ballot
        points = ballot.points if top is None else tuple(range(top, top - len(ballot.projects), -1))
        choices = list(ballot.projects)
        if data.form == "points":
            pairs = sorted(zip(points, choices, strict=True), key=lambda pair: (-pair[0], pair[1]))
            points = tuple(amount for amount, _ in pairs)
            choices = [project for _, project in pairs]
        row = [record.id, ",".join(choices)]
        row += [",".join(decimal(amount) for amount in points)] if has_points else []
        rows.append(row + ([record.method] if has_methods else []))
    return rows
