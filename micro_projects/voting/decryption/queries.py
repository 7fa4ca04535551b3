"""Count a round from its stored records, frozen rule and tie-breaking draw. Recounts use the same code."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from sqlalchemy import and_, or_, select

from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.models import DrawEntrant, RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.jobs import pause
from micro_projects.voting.counting import Count, Project, RoundData, Rule, Ties, count, distinct
from micro_projects.voting.counting.explanations.could_change import Verdict
from micro_projects.voting.counting.explanations.could_change import could_change as judge
from micro_projects.voting.counting.explanations.score_bounds import BallotLimits
from micro_projects.voting.counting.margin import Contest
from micro_projects.voting.counting.round_data import Ballot, Number
from micro_projects.voting.counting.ties import TieRule
from micro_projects.voting.decryption import explanation_json
from micro_projects.voting.freezing import terms as freezing_terms
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import Round, RoundProject

_TIES: dict[str, TieRule] = {"lot": "lot", "file": "file", "cost": "cost", "id": "id"}


def uncounted() -> list[tuple[int, datetime]]:
    """Return (round id, ready since), where a round is ready from decryption or its tie draw."""
    tie = and_(
        RandomDraw.subject_id == Round.id, RandomDraw.subject_kind == "round", RandomDraw.purpose == "tie"
    )
    query = (
        select(Round.id, Round.opened_at, RandomDraw.drawn_at)
        .outerjoin(RandomDraw, tie)
        .where(Round.state == "reconciled", Round.resolve_by == "residents")
        .where(or_(RandomDraw.id.is_(None), RandomDraw.drawn_at.is_not(None)))
        .order_by(Round.id)
    )
    return [
        (round_id, drawn_at or opened_at)
        for round_id, opened_at, drawn_at in db.session.execute(query)
        if opened_at
    ]


def counted(round_: Round) -> Count:
    """Count the round's cast-vote records under its frozen rule."""
    data, rule, ties = what_is_counted(round_)
    return count(data, rule, replace(ties, joint=round_.state == "reconciled"))


def could_change(round_: Round, missing: int, surplus: int) -> Verdict:
    """Decide whether any `missing` extra or `surplus` fewer ballots could change the winners."""
    data, rule, ties = what_is_counted(round_)
    ties = replace(ties, joint=round_.state != "adopted")
    limits = BallotLimits(round_.most, round_.points, round_.form == "budgeted")
    min_score_for = partial(_compute_min_score, round_)  # The threshold depends on the number of ballots.
    return judge(
        data, rule, ties, limits, missing=missing, surplus=surplus, least=min_score_for, between=pause
    )


def load_contest(round_: Round, missing: int, surplus: int) -> Contest:
    """Load a counted round for proofs about false ballots, given how many are known to be missing or surplus."""
    winners = (line for line in queries.result(round_.id) if line.allocation and line.allocation.funded)
    return Contest(
        *what_is_counted(round_),
        BallotLimits(round_.most, round_.points, round_.form == "budgeted"),
        frozenset(line.project.code for line in winners),
        partial(_compute_min_score, round_),
        missing,
        surplus,
        pause,
    )


def what_is_counted(round_: Round) -> tuple[RoundData, Rule, Ties]:
    """Load the inputs of a round's count: projects and ballots, the counting rule and the tie-breaking order."""
    lines = queries.projects(round_.id)
    ballots: list[Ballot] = []
    for content, times in queries.contents(round_.id):
        ballots += [record_content.ballot(content)] * times
    data = RoundData(
        tuple(Project(line.code, line.cost.fen, line.title, line.withdrawn) for line in lines),
        distinct(ballots),
        round_.budget.fen,
        freezing_terms.COUNTED_AS[round_.form],
        _get_borda_top(round_),
    )
    return data, rule_of(round_, lines, data.cast), ties_of(round_, lines)


def _get_borda_top(round_: Round) -> int | None:
    """A first preference scores the ranking limit or, in an imported round, the file's value if any."""
    if not round_.imported or round_.form != "ranked":
        return freezing_terms.borda_top(round_.form, round_.most)
    top: int | None = json.loads(round_.frozen_json).get("borda_top")
    return top


def rule_of(round_: Round, lines: Sequence[RoundProject], ballots: int) -> Rule:
    """Build the round's frozen counting rule, with the threshold for this many `ballots`."""
    groups = [(line.code, line.exclusive_group) for line in lines]
    return freezing_terms.counting_rule(
        round_.rule, _get_min_score(round_, ballots), groups, round_.overshoot, round_.add_step.fen
    )


def _get_min_score(round_: Round, ballots: int) -> Number | None:
    """Return the stored score threshold (after a count or import), else the frozen formula's value for `ballots`."""
    if round_.least is not None:
        return explanation_json.figure(round_.least)
    return _compute_min_score(round_, ballots)


def _compute_min_score(round_: Round, ballots: int) -> Number | None:
    """Compute the score threshold for this many ballots from the round's frozen terms."""
    return freezing_terms.compute_threshold(round_.rule, round_.least_floor, round_.least_share, ballots)


def ties_of(round_: Round, lines: Sequence[RoundProject]) -> Ties:
    """Return the round's tie-breaking rule, including the drawn order once the random draw has been held."""
    draw = queries.tie_lot(round_.id) if round_.tie_rule == "lot" else None
    if draw is None or draw.drawn_at is None:
        return Ties(_TIES[round_.tie_rule])
    by_id = {line.id: line.code for line in lines}
    return Ties("lot", {by_id[entrant.member_id]: entrant.rank or 0 for entrant in lot_places(draw.id)})


def lot_places(lot_id: int) -> Sequence[DrawEntrant]:
    return log_queries.draw_entrants(lot_id)
