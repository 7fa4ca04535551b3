"""Queries for reconciliation: the counts to compare, current differences, the proof, and rounds that must be
voided.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from sqlalchemy import ColumnElement, Exists, Select, case, exists, func, or_, select

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.calendar_rules import Calendar, take_working_days
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.voting.double_entry import queries as double_entry_queries
from micro_projects.voting.paper import queries as paper_queries
from micro_projects.voting.paper.models import PaperFinish
from micro_projects.voting.reconciliation.models import RoundAccount, RoundDifference, RoundProof
from micro_projects.voting.reconciliation.rules import EXPLAIN_DAYS, REMIND_DAYS, PileCount, differing
from micro_projects.voting.rounds import keys, queries, rules
from micro_projects.voting.rounds.models import RollMark, Round, VoidRequest
from micro_projects.voting.samples.check_models import VoteCheck

_UNEXPLAINED = (
    RoundDifference.superseded_at.is_(None),
    RoundDifference.explained_at.is_(None),
    RoundDifference.overdue_at.is_(None),
)


def too_few(round_: Round) -> bool:
    """Return whether turnout was too low even after the extension; no ballot is then decrypted or entered."""
    extended = round_.extended_from is not None
    return _is_turnout_too_low(round_, sum(queries.turnout(round_.id).values()) if extended else None)


def _is_turnout_too_low(round_: Round, voted: int | None) -> bool:
    """Return whether `voted` is below the minimum turnout.

    `voted` is None, which gives False, if voting was not extended.
    """
    return voted is not None and not rules.enough(voted, round_.roll_size, round_.min_turnout)


def lines(round_: Round) -> list[PileCount]:
    """Compute the expected and actual counts for a closed round that is not yet decrypted."""
    marks = queries.turnout(round_.id)
    on_paper = marks.pop("paper", 0)
    piles = [PileCount("sealed", sum(marks.values()), queries.sealed_count(round_.id))]
    if "paper" in round_.channels.split():
        entered = paper_queries.entered(round_.id)
        sheets = paper_queries.account(round_.id)
        accounted_for = sheets.used + sheets.spoiled + sheets.returned
        piles.append(PileCount("paper", on_paper, entered.valid + entered.invalid))
        piles.append(PileCount("sheets", sheets.handed_out, accounted_for))
    return piles


def none_valid(round_: Round, found: Sequence[PileCount]) -> bool:
    """Return whether the round has no valid ballot: none sealed (those are always valid) and no valid paper."""
    sealed = any(line.actual for line in found if line.pile == "sealed")
    return not sealed and not paper_queries.entered(round_.id).valid


def account(round_id: int) -> list[PileCount]:
    """Return the expected and actual counts as stored at reconciliation; empty before it."""
    query = select(RoundAccount).where(RoundAccount.round_id == round_id).order_by(RoundAccount.pile.desc())
    return [PileCount(row.pile, row.expected, row.actual) for row in db.session.scalars(query)]


def in_force(round_id: int) -> Sequence[RoundDifference]:
    """Return the recorded discrepancies, excluding superseded ones."""
    return load_differences([round_id])[round_id]


def first_due(round_id: int) -> datetime | None:
    """Return the deadline for explaining the first discrepancy; later ones get no extra time."""
    return db.session.scalar(
        select(func.min(RoundDifference.due_at)).where(RoundDifference.round_id == round_id)
    )


def last_due(round_id: int) -> datetime | None:
    """Return the round's latest explanation deadline, including outage extensions, or None."""
    return db.session.scalar(
        select(func.max(RoundDifference.due_at)).where(RoundDifference.round_id == round_id)
    )


def first_found(round_id: int) -> RoundDifference:
    """Return the first discrepancy, which started the period for explaining. It must exist."""
    query = select(RoundDifference).where(RoundDifference.round_id == round_id)
    return db.session.scalars(query.order_by(RoundDifference.id).limit(1)).one()


def was_overdue(round_id: int) -> bool:
    """Once an explanation was published as overdue, the round can only be voided."""
    return bool(db.session.scalar(select(_match_overdue_difference(round_id))))


def _match_overdue_difference(round_id: object) -> Exists:
    return exists().where(RoundDifference.round_id == round_id, RoundDifference.overdue_at.is_not(None))


def matches_recorded(rows: Sequence[RoundDifference], found: Sequence[PileCount]) -> bool:
    """Return whether the recorded discrepancies `rows` are exactly those in the counts `found`."""
    recorded = {(row.pile, row.expected, row.actual) for row in rows}
    return recorded == {(line.pile, line.expected, line.actual) for line in differing(found)}


def explained(rows: Sequence[RoundDifference]) -> bool:
    """Return whether every difference in `rows` has a written explanation; True if there are none."""
    return all(row.explained_at is not None for row in rows)


def proof(round_id: int) -> RoundProof | None:
    return db.session.get(RoundProof, round_id)


def could_change(round_: Round) -> bool:
    """Return whether the stored verdict says that a difference could change a winner, or cannot rule it out."""
    verdict = proof(round_.id)
    return verdict is not None and verdict.could


def may_be_adopted(round_: Round) -> bool:
    """Return whether the result may be adopted: no difference was overdue, and any difference is proven harmless."""
    if was_overdue(round_.id):
        return False
    if not differing(account(round_.id)):
        return True
    verdict = proof(round_.id)
    return verdict is not None and not verdict.could


# Deadlines


def entering_until(round_: Round) -> datetime:
    return double_entry_queries.deadline(round_)


def sheets_awaited(round_: Round, now: datetime) -> bool:
    """Blank sheets may still be returned while entry is unfinished and its deadline has not passed."""
    return (
        paper_queries.account(round_.id).missing > 0
        and paper_queries.finish(round_.id) is None
        and first_due(round_.id) is None
        and now < entering_until(round_)
    )


def explaining_until(now: datetime) -> datetime:
    return place_queries.due_after(now, EXPLAIN_DAYS)


def reminded_at(until: datetime, working_days: Calendar) -> datetime:
    """Return when to send the reminder for the deadline `until`: `REMIND_DAYS` working days earlier."""
    return take_working_days(until - timedelta.resolution, REMIND_DAYS, working_days)


# Queries for the scheduler and task lists


class Entering(NamedTuple):
    """A closed round awaiting reconciliation, with the flags the scheduler needs."""

    round: Round
    too_few: bool
    ready: bool
    """The result of `paper.queries.ready` for the round."""


def entering() -> list[Entering]:
    """Return the closed rounds awaiting reconciliation, in one query that counts marks only for extended rounds."""
    marks = select(func.count()).where(RollMark.round_id == Round.id).correlate(Round).scalar_subquery()
    voted = case((Round.extended_from.is_not(None), marks))
    ready = or_(
        exists().where(PaperFinish.round_id == Round.id),
        ~exists().where(RollMark.round_id == Round.id, RollMark.channel == "paper"),
    )
    # A lost box's voters are not all marked, so no difference would be true.
    query = select(Round, voted, ready).where(
        Round.state == "entering", Round.imported.is_(False), ~Round.has_lost_box
    )
    return [
        Entering(row[0], _is_turnout_too_low(row[0], row[1]), bool(row[2]))
        for row in db.session.execute(query.order_by(Round.id))
    ]


def load_differences(round_ids: Collection[int]) -> dict[int, list[RoundDifference]]:
    by_round: dict[int, list[RoundDifference]] = {round_id: [] for round_id in round_ids}
    query = select(RoundDifference).where(
        RoundDifference.round_id.in_(round_ids), RoundDifference.superseded_at.is_(None)
    )
    for row in db.session.scalars(query.order_by(RoundDifference.id)) if by_round else ():
        by_round[row.round_id].append(row)
    return by_round


def unproven() -> Sequence[Round]:
    """Return the counted rounds that have a difference but no verdict on its effect."""
    query = select(Round).where(
        Round.state == "counted", _match_differing_counts(), ~exists().where(RoundProof.round_id == Round.id)
    )
    return db.session.scalars(query.order_by(Round.id)).all()


def list_rounds_to_void() -> Sequence[tuple[Round, int]]:
    """Return (round, number of earlier motions to void it) for rounds with no pending motion that can only be
    voided: a ballot count discrepancy could change a winner or went unexplained, the vote check found false ballots,
    or a restore lost the box.
    """
    may_change_winners = exists().where(RoundProof.round_id == Round.id, RoundProof.could) | exists().where(
        VoteCheck.round_id == Round.id, VoteCheck.outcome == "repeat"
    )
    return _list_without_void_motion(
        Round.state.in_(("entering", "counted")),
        or_(may_change_winners, _match_overdue_difference(Round.id), Round.has_lost_box),
    )


def keyless(now: datetime) -> Sequence[tuple[Round, int]]:
    """Return (round, earlier motions) for rounds past closing with a lost key and no void motion open."""
    past_closing = _list_without_void_motion(
        Round.state.in_(("open", "entering", "reconciled")), Round.closes_at <= now
    )
    return [(round_, motion_count) for round_, motion_count in past_closing if keys.is_lost(round_)]


MOVED_FOR_KEY = Round.state.in_(rules.RUNNING) & exists().where(
    VoidRequest.round_id == Round.id,
    VoidRequest.carried.is_(None),
    VoidRequest.by_id.is_(None),
    VoidRequest.ground == "key",
)
"""Condition: the system's motion to void the round for a lost key is pending."""


def key_found() -> Sequence[Round]:
    """Return the rounds with a pending lost-key motion whose key is back or no longer needed."""
    rounds = db.session.scalars(select(Round).where(MOVED_FOR_KEY).order_by(Round.id)).all()
    return [round_ for round_ in rounds if not keys.is_lost(round_)]


def _list_without_void_motion(*conditions: ColumnElement[bool]) -> Sequence[tuple[Round, int]]:
    """Return the matching rounds with no pending motion to void, each with its number of earlier such motions."""
    motion_count = select(func.count()).select_from(VoidRequest).where(VoidRequest.round_id == Round.id)
    has_pending_motion = exists().where(VoidRequest.round_id == Round.id, VoidRequest.carried.is_(None))
    query = select(Round, motion_count.correlate(Round).scalar_subquery()).where(
        *conditions, ~has_pending_motion
    )
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(Round.id))]


def unexplained() -> Sequence[RoundDifference]:
    """Return the current differences that are neither explained nor overdue, in rounds awaiting reconciliation."""
    query = (
        select(RoundDifference)
        .join(Round, Round.id == RoundDifference.round_id)
        .where(
            Round.state == "entering",
            *_UNEXPLAINED,
        )
    )
    return db.session.scalars(query.order_by(RoundDifference.id)).all()


def to_explain() -> dict[Round, datetime]:
    """Map each round with an unexplained ballot count discrepancy to the deadline for explaining it. One query."""
    return {row[0]: row[1] for row in db.session.execute(*_select_unexplained())}


@built_once
def _select_unexplained() -> Select[Round, datetime]:
    return (
        select(Round, RoundDifference.due_at)
        .join(RoundDifference, RoundDifference.round_id == Round.id)
        .where(Round.state == "entering", *_UNEXPLAINED)
        .order_by(Round.id)
    )


def _match_differing_counts() -> Exists:
    return exists().where(RoundAccount.round_id == Round.id, RoundAccount.expected != RoundAccount.actual)
