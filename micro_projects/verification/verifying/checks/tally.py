"""The `tally` check: each round's result must follow from its cast-vote records or the council's votes."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field, replace
from typing import Any

from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import Refused
from micro_projects.verification.verifying import strict_json
from micro_projects.verification.verifying.case import Entry, VerificationRun
from micro_projects.verification.verifying.checks.council_rounds import Agendas, check_funding, read_agendas
from micro_projects.verification.verifying.checks.entry_runner import check_each_entry
from micro_projects.verification.verifying.checks.vote_check import read_margins, read_voted_again
from micro_projects.verification.verifying.limits import MOST_BALLOTS
from micro_projects.verification.verifying.recount import (
    Result,
    ballots_of,
    build_contest,
    count_again,
    least_score,
)
from micro_projects.verification.verifying.report import Checked, ReportLine, fault, report_unchecked
from micro_projects.voting.counting.margin import Contest
from micro_projects.voting.counting.winner_margins import compute_turnout_margin, find_margins

_NOT_FROZEN = {"hash", "public_key"}


@dataclass(slots=True)
class _RoundEntries:
    """The latest entries of each kind about one voting round."""

    frozen: Entry | None = None
    counted: Entry | None = None
    proven: Entry | None = None
    checked: Entry | None = None
    adopted: Entry | None = None
    result: Entry | None = None
    tie: dict[str, Any] | None = None
    lots: dict[str, list[str]] = field(default_factory=dict)
    """The order of each of the round's random draws, keyed by its sorted codes."""


def tally(case: VerificationRun) -> Iterator[ReportLine]:
    """Recount every voting round and report any difference from the published result."""
    rounds: dict[str, _RoundEntries] = {}

    def collect_entry(entry: Entry) -> Iterator[ReportLine]:
        return _collect_round_entry(entry, rounds)

    yield from check_each_entry(case, collect_entry, "round.", "notice.D3", "lot.drawn")
    agendas = read_agendas(case)
    for code, entries in sorted(rounds.items()):
        try:
            yield from _recount_round(case, agendas, code, entries)
        except strict_json.Malformed as error:
            entry = entries.result or entries.counted or entries.frozen
            yield fault(entry.where if entry else code[:64], "malformed", key=error.key[:64])


def _collect_round_entry(entry: Entry, rounds: dict[str, _RoundEntries]) -> Iterator[ReportLine]:
    """Record an entry under its voting round in `rounds`, checking the hash of frozen terms."""
    facts = entry.facts
    assert facts is not None
    if entry.kind == "lot.drawn":
        entries = rounds.get(entry.code)
        if entries is not None:
            order = strict_json.texts(facts, "order")
            entries.lots["\n".join(sorted(order))] = order
        return
    if "round" not in facts:
        return
    entries = rounds.setdefault(strict_json.text(facts, "round"), _RoundEntries())
    if entry.kind == "round.frozen":
        entries.frozen = entry
        expected = canonical.sha256_of(
            {key: value for key, value in facts.items() if key not in _NOT_FROZEN}
        ).hex()
        if strict_json.text(facts, "hash") != expected and "facts" not in entry.masked:  # it covers titles
            yield fault(entry.where, "frozen_hash")
    elif entry.kind == "round.counted":
        entries.counted = entry
    elif entry.kind == "round.proven":
        entries.proven = entry
    elif entry.kind == "round.checked":
        entries.checked = entry
    elif entry.kind == "round.adopted":
        entries.adopted = entry
    elif entry.kind == "round.tie":
        entries.tie = strict_json.mapping(facts, "codes")
    elif entry.kind == "notice.D3":
        entries.result = entry


def _recount_round(
    case: VerificationRun, agendas: Agendas, code: str, entries: _RoundEntries
) -> Iterator[ReportLine]:
    """Recount one round and compare the result, or report why it cannot be recounted."""
    if entries.counted is None and entries.result is None:
        if entries.adopted is not None:
            yield report_unchecked(entries.adopted.where, "by_council", round=code[:64])
        return  # still running or void, so no result to check
    frozen = entries.frozen
    last = entries.result or entries.counted
    assert last is not None
    if frozen is None:
        yield report_unchecked(last.where, "not_frozen", round=code[:64])
        return
    facts = strict_json.mapping(frozen.facts)
    has_records = entries.result is not None and entries.result.records is not None
    left_to_council = not has_records and (last.facts or {}).get("resolve_by") == "council"
    if strict_json.text(facts, "resolve_by") != "residents" or left_to_council:
        if entries.adopted is None or entries.result is None:
            yield report_unchecked(last.where, "by_council", round=code[:64])
        else:
            yield from list(_check_council_result(case, agendas, code, entries)) or [Checked(1)]
        return
    if entries.result is None or entries.result.records is None:
        yield report_unchecked(last.where, "no_records", round=code[:64])
        return
    ballots, problem = ballots_of(entries.result.records, facts)
    if problem:
        yield fault(entries.result.where, problem, round=code[:64])
        return
    try:
        result = count_again(facts, ballots, _get_tie_ranks(entries))
    except Refused, ValueError:
        raise strict_json.Malformed("projects") from None
    if result.needs_lot:
        yield report_unchecked(last.where, "tie_not_drawn", round=code[:64])
        return
    yield from _compare_result(code, entries, result, least_score(facts, len(ballots)))
    yield from _check_margins(
        code, entries, build_contest(facts, ballots, _get_tie_ranks(entries), result.winners)
    )
    yield Checked(1)


def _check_margins(code: str, entries: _RoundEntries, contest: Contest) -> Iterator[ReportLine]:
    """Find a vote check's margins again from the ballots. `check_votes` derives the outcome from them."""
    checked = entries.checked
    if checked is None or entries.frozen is None or "check_rule" not in strict_json.mapping(checked.facts):
        return
    if entries.proven:
        missing, surplus = (strict_json.number(entries.proven.facts, key) for key in ("short", "over"))
        if not (0 <= missing <= MOST_BALLOTS and 0 <= surplus <= MOST_BALLOTS):
            raise strict_json.Malformed("short")
        contest = replace(contest, missing=missing, surplus=surplus)
    voted = sum(strict_json.number(checked.facts, key) for key in ("population", "exempt_ballots"))
    roll, min_turnout = (
        strict_json.number(entries.frozen.facts, key) for key in ("roll_size", "min_turnout")
    )
    turnout_margin = compute_turnout_margin(voted, roll, min_turnout)
    # A smaller figure claims less, and stays true if a later release can prove more.
    published = strict_json.number(checked.facts, "ballot_margin")
    proven = min(published, turnout_margin, contest.prove_margin())
    yield from _check_figure(checked.where, code, "ballot_margin", published, proven)
    if strict_json.number(checked.facts, "doubt"):
        margins = find_margins(contest, turnout_margin)
        yield from _check_figure(checked.where, code, "winner_margins", read_margins(checked), margins)


def _check_council_result(
    case: VerificationRun, agendas: Agendas, code: str, entries: _RoundEntries
) -> Iterator[ReportLine]:
    """Compare a result notice with the council's votes, the frozen costs and the adopted totals."""
    frozen = entries.frozen
    adopted = entries.adopted
    result = entries.result
    assert frozen is not None and adopted is not None and result is not None
    costs, published_costs = (
        {
            strict_json.text(line, "code"): strict_json.number(line, "cost")
            for line in strict_json.get_list(entry.facts, "projects")
        }
        for entry in (frozen, result)
    )
    funded = {
        line["code"]
        for line in strict_json.get_list(result.facts, "projects")
        if strict_json.flag(line, "funded")
    }
    asked = {
        line["code"]: strict_json.number(line, "asked_cost")
        for line in strict_json.get_list(result.facts, "projects")
        if "asked_cost" in line and 0 < line["cost"] < strict_json.number(line, "asked_cost")
    }
    reduced = {project: published_costs[project] for project in asked}
    yield from check_funding(case, agendas, frozen, adopted, funded, reduced=reduced)
    yield from _check_figure(result.where, code, "projects", published_costs | asked, costs)
    for entry, key, expected in (
        (result, "frozen_hash", strict_json.text(frozen.facts, "hash")),
        (adopted, "winners", len(funded)),
        (adopted, "spent", sum(published_costs[project] for project in funded)),
    ):
        yield from _check_figure(entry.where, code, key, strict_json.mapping(entry.facts).get(key), expected)


def _get_tie_ranks(entries: _RoundEntries) -> dict[str, int] | None:
    """Return ranks by project code; None if there was no tie, and empty if the draw is missing."""
    if entries.tie is None:
        return None
    order = entries.lots.get("\n".join(sorted(entries.tie)), [])
    return {strict_json.text(entries.tie, draw_code): rank for rank, draw_code in enumerate(order, 1)}


def _compare_result(
    code: str, entries: _RoundEntries, expected: Result, min_score: int | None
) -> Iterator[ReportLine]:
    """Compare every published figure about a round's result with the recount `expected`."""
    if entries.counted is not None:
        facts = entries.counted.facts
        where = entries.counted.where
        result = strict_json.mapping(facts, "result")
        yield from _check_figure(
            where, code, "ballots", strict_json.number(facts, "ballots"), expected.ballots
        )
        for field_name in ("order", "votes", "spent", *(["scores"] if "scores" in result else [])):
            yield from _check_figure(
                where, code, field_name, result.get(field_name), getattr(expected, field_name)
            )
        yield from _check_figure(where, code, "winners", result.get("winners"), expected.winners)
        score = strict_json.mapping(facts, "least").get("score")
        if min_score is not None or score is not None:
            yield from _check_figure(
                where, code, "least", score, None if min_score is None else str(min_score)
            )
    funded = set(expected.winners)
    if entries.adopted is not None:
        facts = entries.adopted.facts
        where = entries.adopted.where
        funded -= read_voted_again(entries.adopted)
        spent = sum(expected.costs[project] for project in funded)
        yield from _check_figure(where, code, "winners", strict_json.number(facts, "winners"), len(funded))
        yield from _check_figure(where, code, "spent", strict_json.number(facts, "spent"), spent)
    assert entries.result is not None and entries.frozen is not None and entries.frozen.facts is not None
    facts = entries.result.facts
    where = entries.result.where
    yield from _check_figure(where, code, "ballots", facts and facts.get("ballots"), expected.ballots)
    yield from _check_figure(
        where, code, "frozen_hash", facts and facts.get("frozen_hash"), entries.frozen.facts.get("hash")
    )
    lines = {strict_json.text(line, "code"): line for line in strict_json.get_list(facts, "projects")}
    yield from _check_figure(where, code, "projects", sorted(lines), sorted(expected.votes))
    for project, line in lines.items():
        published = (line.get("votes"), line.get("funded"), line.get("cost"))
        recounted = (expected.votes.get(project), project in funded, expected.costs.get(project))
        yield from _check_figure(where, code, project[:40], list(published), list(recounted))
        if "score" in line:
            yield from _check_figure(where, code, project[:40], line["score"], expected.scores.get(project))


def _check_figure(
    where: str, code: str, field_name: str, published: object, expected: object
) -> Iterator[ReportLine]:
    if published != expected:
        yield fault(
            where,
            "tally_other",
            round=code[:64],
            what=field_name,
            said=_truncate(published),
            right=_truncate(expected),
        )


def _truncate(value: object) -> str:
    return str(value)[:80]
