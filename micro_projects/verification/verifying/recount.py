"""Recount a voting round from untrusted published records, using the application's own counting code."""

from __future__ import annotations

import csv
import io
from dataclasses import dataclass, field
from fractions import Fraction
from functools import partial
from typing import Any

from micro_projects.kernel.refusal import Refused
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.limits import MOST_BALLOTS, MOST_PROJECTS
from micro_projects.voting.counting import Ballot, Project, RoundData, Rule, Ties, count, distinct
from micro_projects.voting.counting.explanations.score_bounds import BallotLimits
from micro_projects.voting.counting.margin import Contest
from micro_projects.voting.freezing.terms import COUNTED_AS, borda_top, compute_threshold, counting_rule
from micro_projects.voting.rounds.ballot_rules import Terms, require_ballot

_HEAD = ["record_id", "choices", "points"]
_RECEIPT = "receipt"


@dataclass(frozen=True, slots=True)
class Result:
    ballots: int
    order: list[str]
    votes: dict[str, int]
    winners: list[str]
    spent: int
    costs: dict[str, int]
    needs_lot: bool
    scores: dict[str, int] = field(default_factory=dict)


def ballots_of(records: bytes, frozen: dict[str, Any]) -> tuple[list[Ballot], str]:
    """Check `records.csv` against the frozen rules; return (ballots, fault code or empty string)."""
    try:
        rows = list(csv.reader(io.StringIO(records.decode("utf-8"), newline=""), strict=True))
    except UnicodeDecodeError, csv.Error:
        return [], "records_unreadable"
    header = [*_HEAD, _RECEIPT] if frozen.get("receipts") is True else _HEAD
    if (
        not rows
        or rows[0] != header
        or any(len(row) != len(header) for row in rows)
        or len(rows) > MOST_BALLOTS
    ):
        return [], "records_unreadable"
    if len({row[0] for row in rows[1:]}) != len(rows) - 1:
        return [], "record_twice"
    receipts = [row[3] for row in rows[1:] if len(row) > 3 and row[3]]
    if len(set(receipts)) != len(receipts):
        return [], "receipt_twice"
    terms = _parse_terms(frozen)
    ballots = []
    for _, choices, points, *_ in rows[1:]:
        ballot = Ballot(tuple(choices.split()), tuple(_parse_points(value) for value in points.split()))
        if not _is_valid_ballot(terms, ballot):
            return [], "record_wrong"
        ballots.append(ballot)
    return ballots, ""


def _parse_terms(frozen: dict[str, Any]) -> Terms:
    costs = {
        strict_json.text(line, "code"): strict_json.number(line, "cost")
        for line in strict_json.get_list(frozen, "projects")
    }
    form = strict_json.text(frozen, "form")
    if form not in COUNTED_AS:
        raise strict_json.Malformed("form")
    return Terms(
        form,
        costs,
        strict_json.number(frozen, "most"),
        _get_optional_int(frozen, "points"),
        strict_json.number(frozen, "budget"),
    )


def _is_valid_ballot(terms: Terms, ballot: Ballot) -> bool:
    """Return whether a ballot is valid under `terms` and already in its normalised form."""
    try:
        return require_ballot(terms, ballot) == ballot
    except Refused:
        return False


def count_again(frozen: dict[str, Any], ballots: list[Ballot], lot: dict[str, int] | None) -> Result:
    """Recount a voting round's ballots by the rules frozen before voting and return the result.

    `lot` holds the tie-break ranks: None if no draw was prepared, and empty if its order is unknown. Raises
    `Refused` or `ValueError` if the rules are inconsistent.
    """
    data, rule = _read_count(frozen, ballots)
    result = count(data, rule, Ties("lot", lot or {}, joint=lot == {}))
    return Result(
        data.cast,
        list(result.order),
        dict(result.votes),
        list(result.winners),
        int(result.spent),
        {project.id: int(project.cost) for project in data.projects},
        bool(result.needs_lot),
        {code: int(score) for code, score in result.scores.items()},
    )


def _read_count(frozen: dict[str, Any], ballots: list[Ballot]) -> tuple[RoundData, Rule]:
    lines = strict_json.get_list(frozen, "projects")
    if len(lines) > MOST_PROJECTS:
        raise strict_json.Malformed("projects")
    terms = _parse_terms(frozen)
    rule = counting_rule(
        strict_json.text(frozen, "rule"),
        least_score(frozen, len(ballots)),
        [(strict_json.text(line, "code"), strict_json.text(line, "group")) for line in lines],
        _get_optional_int(frozen, "overshoot"),
        _get_optional_int(frozen, "add_step"),
    )
    data = RoundData(
        tuple(Project(code, cost) for code, cost in terms.costs.items()),
        distinct(ballots),
        terms.budget,
        COUNTED_AS[terms.form],
        borda_top(terms.form, terms.most),
    )
    return data, rule


def build_contest(
    frozen: dict[str, Any], ballots: list[Ballot], lot: dict[str, int] | None, winners: list[str]
) -> Contest:
    """Return a recounted round as the vote check sees it, before any ballot difference."""
    terms = _parse_terms(frozen)
    return Contest(
        *_read_count(frozen, ballots),
        Ties("lot", lot or {}),
        BallotLimits(terms.most, terms.points, terms.form == "budgeted"),
        frozenset(winners),
        partial(least_score, frozen),
    )


def least_score(frozen: dict[str, Any], ballots: int) -> int | None:
    """Return the minimum winning score under the frozen terms for this many ballots, or None if there is none."""
    floor = None if frozen.get("least_floor") is None else strict_json.number(frozen, "least_floor")
    return compute_threshold(
        strict_json.text(frozen, "rule"), floor, _get_optional_int(frozen, "least_share"), ballots
    )


def _get_optional_int(frozen: dict[str, Any], name: str) -> int:
    return strict_json.number(frozen, name) if frozen.get(name) is not None else 0


def _parse_points(text: str) -> int | Fraction:
    try:
        points = Fraction(text) if len(text) <= 20 else None
    except ValueError, ZeroDivisionError:
        points = None
    if points is None:
        raise strict_json.Malformed("points")
    return int(points) if points.denominator == 1 else points
