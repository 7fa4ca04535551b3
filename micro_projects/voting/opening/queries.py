"""The count of a round from what is stored: records, frozen rule, drawn lot. Anyone's recount is this."""

from __future__ import annotations

import json
from collections.abc import Sequence
from dataclasses import replace
from datetime import datetime
from functools import partial

from sqlalchemy import and_, or_, select

from micro_projects.disclosure.log import queries as notices
from micro_projects.disclosure.log.models import Lot, LotPlace
from micro_projects.extensions import db
from micro_projects.kernel.jobs import pause
from micro_projects.voting.counting import Count, Project, RoundData, Rule, Ties, count, distinct
from micro_projects.voting.counting.round_data import Ballot, Number
from micro_projects.voting.counting.ties import TieRule
from micro_projects.voting.counting.why.could_change import Verdict
from micro_projects.voting.counting.why.could_change import could_change as judge
from micro_projects.voting.counting.why.score_reach import Allowed
from micro_projects.voting.freezing import terms as frozen_terms
from micro_projects.voting.opening import explaining
from micro_projects.voting.rounds import queries, record_content
from micro_projects.voting.rounds.models import Round, RoundProject

_TIES: dict[str, TieRule] = {"lot": "lot", "file": "file", "cost": "cost", "id": "id"}


def uncounted() -> list[tuple[int, datetime]]:
    """Opened rounds that can be counted, and since when: their opening, or the draw between equals."""
    tie = and_(Lot.subject_id == Round.id, Lot.subject_kind == "round", Lot.purpose == "tie")
    query = (
        select(Round.id, Round.opened_at, Lot.drawn_at)
        .outerjoin(Lot, tie)
        .where(Round.state == "reconciled", Round.resolve_by == "residents")
        .where(or_(Lot.id.is_(None), Lot.drawn_at.is_not(None)))
        .order_by(Round.id)
    )
    return [(key, drawn or opened) for key, opened, drawn in db.session.execute(query) if opened]


def counted(round_: Round) -> Count:
    """Count the round's cast-vote records."""
    data, rule, ties = what_is_counted(round_)
    return count(data, rule, replace(ties, joint=round_.state == "reconciled"))


def could_change(round_: Round, missing: int, surplus: int) -> Verdict:
    """Whether so many ballots more or less, whatever they say, could fund others than the count of the records."""
    data, rule, ties = what_is_counted(round_)
    ties = replace(ties, joint=round_.state != "adopted")
    allowed = Allowed(round_.most, round_.points, round_.form == "budgeted")
    least = partial(_frozen_least, round_)  # it moves with the number of ballots
    return judge(data, rule, ties, allowed, missing=missing, surplus=surplus, least=least, between=pause)


def what_is_counted(round_: Round) -> tuple[RoundData, Rule, Ties]:
    lines = queries.projects(round_.id)
    ballots: list[Ballot] = []
    for content, times in queries.contents(round_.id):
        ballots += [record_content.ballot(content)] * times
    data = RoundData(
        tuple(Project(line.code, line.cost.fen, line.title, line.withdrawn) for line in lines),
        distinct(ballots),
        round_.budget.fen,
        frozen_terms.COUNTED_AS[round_.form],
        _borda_top(round_),
    )
    return data, rule_of(round_, lines, data.cast), ties_of(round_, lines)


def _borda_top(round_: Round) -> int | None:
    """k of the Borda count k, k−1, …: how many may be ranked; of an imported round what its file said, if it did."""
    if not round_.imported or round_.form != "ranked":
        return frozen_terms.borda_top(round_.form, round_.most)
    found: int | None = json.loads(round_.frozen_json).get("borda_top")
    return found


def rule_of(round_: Round, lines: Sequence[RoundProject], ballots: int) -> Rule:
    """The frozen rule with its parameters."""
    groups = [(line.code, line.exclusive_group) for line in lines]
    return frozen_terms.counting_rule(
        round_.rule, _least(round_, ballots), groups, round_.overshoot, round_.add_step.fen
    )


def _least(round_: Round, ballots: int) -> Number | None:
    """What is written (after the count, or in an imported file), else as frozen for these many ballots."""
    if round_.least is not None:
        return explaining.figure(round_.least)
    return _frozen_least(round_, ballots)


def _frozen_least(round_: Round, ballots: int) -> Number | None:
    """The threshold for so many ballots."""
    return frozen_terms.least_of(round_.rule, round_.least_floor, round_.least_share, ballots)


def ties_of(round_: Round, lines: Sequence[RoundProject]) -> Ties:
    """Who comes first among equals: of a file its order; of a round lower cost, then the lot once drawn."""
    lot = queries.tie_lot(round_.id) if round_.tie_rule == "lot" else None
    if lot is None or lot.drawn_at is None:
        return Ties(_TIES[round_.tie_rule])
    by_id = {line.id: line.code for line in lines}
    return Ties("lot", {by_id[place.member_id]: place.rank or 0 for place in lot_places(lot.id)})


def lot_places(lot_id: int) -> Sequence[LotPlace]:
    """The population of a lot."""
    return notices.lot_places(lot_id)
