"""Queries for rounds: projects, turnout, records and results. None reveals a choice before closing."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    Executable,
    Select,
    SQLColumnExpression,
    and_,
    bindparam,
    exists,
    func,
    literal,
    select,
    union_all,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RollEntry
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.ballot_box import queries as box_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject, RandomDraw
from micro_projects.extensions import db
from micro_projects.kernel.batch import Slug, slug_to_ordinal
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.rounds.casting_queries import (
    HALF_IMPORTED,
    NOBODY,
    CastingRound,
    VoterStatus,
    casting_of,
    get_entry_status,
    get_voter_status,
    get_voter_statuses,
    terms,
    voter_of,
)
from micro_projects.voting.rounds.households import channel_of, row_of
from micro_projects.voting.rounds.models import (
    Allocation,
    CastVoteRecord,
    MissingBallot,
    RollMark,
    Round,
    RoundEnrolment,
    RoundMember,
    RoundProject,
    RoundVoter,
    Tally,
)
from micro_projects.voting.rounds.rules import CHANNELS, COUNTED, NO_ROUND, RUNNING
from micro_projects.voting.rounds.void_queries import needs_consent as needs_consent
from micro_projects.voting.rounds.void_queries import open_void_request as open_void_request
from micro_projects.voting.rounds.void_queries import request_or_refuse as request_or_refuse
from micro_projects.voting.rounds.void_queries import void_requests as void_requests
from micro_projects.voting.rounds.void_queries import voided_before as voided_before

__all__ = [
    "NOBODY",
    "CastingRound",
    "VoterStatus",
    "casting_of",
    "get_entry_status",
    "get_voter_status",
    "get_voter_statuses",
    "terms",
    "voter_of",
]


def round_or_404(code: str) -> Round:
    return require_found(db.session.scalar(_BY_CODE, {"code": code}), NO_ROUND)


_BY_CODE = (
    select(Round)
    .join(SubjectRow, SubjectRow.id == Round.id)
    .where(SubjectRow.kind == "round", SubjectRow.code == bindparam("code"), ~HALF_IMPORTED)
)


def by_id(round_id: int) -> Round:
    return db.session.get_one(Round, round_id)


def in_states(*states: str) -> Sequence[Round]:
    query = select(Round).where(Round.state.in_(states), Round.imported.is_(False))
    return db.session.scalars(query.order_by(Round.id)).all()


HAS_KEY = Round.public_key.is_not(None) & Round.key_destroyed_at.is_(None)
WITHOUT_NOTICE = Round.imported.is_(False) & ~(
    exists()
    .where(NoticeSubject.subject_id == Round.id, Notice.id == NoticeSubject.notice_id, Notice.kind == "D3")
    .correlate(Round)
)


ENROLLING = Round.id.in_(select(RoundEnrolment.round_id))


def enrolling(*states: str) -> Sequence[Round]:
    """Return the rounds in these states whose voter rows are not all written yet."""
    query = select(Round).where(Round.state.in_(states), ENROLLING)
    return db.session.scalars(query.order_by(Round.id)).all()


def with_key(*states: str) -> Sequence[Round]:
    """Return the rounds in these states whose private key is not yet destroyed."""
    query = select(Round).where(Round.state.in_(states), HAS_KEY)
    return db.session.scalars(query.order_by(Round.id)).all()


def without_notice(*states: str) -> Sequence[Round]:
    """Return the rounds in these states that have no result notice (D3) yet, excluding imported ones."""
    query = select(Round).where(Round.state.in_(states), WITHOUT_NOTICE)
    return db.session.scalars(query.order_by(Round.id)).all()


def of_cycle(cycle_id: int) -> Sequence[Round]:
    return db.session.scalars(*_select_of_cycle(cycle_id)).all()


def list_by_procedure(cycle_id: int, simplified: bool) -> list[Round]:
    return [round_ for round_ in of_cycle(cycle_id) if round_.simplified == simplified]


def follows_doubt(round_: Round) -> bool:
    """Return whether the round decides the money that an earlier one's doubted winners left."""
    if round_.number == 1 or round_.cycle_id is None:
        return False
    rounds = list_by_procedure(round_.cycle_id, round_.simplified)
    return any(other.rest_decided_by for other in rounds if other.id < round_.id)


WITHOUT_VOTE = (Round.resolve_by == "council") & Round.public_key.is_(None)
"""`Round.without_vote` in SQL."""


def has_council_round(
    cycle_id: SQLColumnExpression[Any], simplified: bool | SQLColumnExpression[bool]
) -> ColumnElement[bool]:
    """Return the SQL condition that a batch's procedure has a round which its rules leave to the council."""
    subject = get_alias(SubjectRow, "council round")
    of_batch = exists().where(
        subject.cycle_id == cycle_id, subject.kind == Round.KIND, Round.id == subject.id
    )
    return of_batch.where(Round.simplified == simplified, WITHOUT_VOTE).correlate_except(subject, Round)


def select_simplified(round_id: SQLColumnExpression[int]) -> SQLColumnExpression[bool]:
    return select(Round.simplified).where(Round.id == round_id).correlate_except(Round).scalar_subquery()


@built_once
def _select_of_cycle(cycle_id: int) -> Select[Round]:
    query = select(Round).join(SubjectRow, SubjectRow.id == Round.id)
    return query.where(SubjectRow.cycle_id == cycle_id).order_by(Round.number)


def of_place(place_id: int, *states: str) -> Sequence[Round]:
    return db.session.scalars(*_select_for_place(place_id, states)).all()


@built_once
def _select_for_place(place_id: int, states: Sequence[str]) -> Select[Round]:
    query = select(Round).join(SubjectRow, SubjectRow.id == Round.id)
    query = query.where(SubjectRow.place_id == place_id, Round.state.in_(states), Round.imported.is_(False))
    return query.order_by(Round.id.desc())


def unfinished(cycle_id: int) -> bool:
    return bool(db.session.scalar(select(cycle_waits(literal(cycle_id)))))


def cycle_waits(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    query = select(Round.id).join(SubjectRow, SubjectRow.id == Round.id).where(SubjectRow.kind == Round.KIND)
    return query.where(SubjectRow.cycle_id == cycle_id, Round.state.in_(RUNNING)).exists()


def next_number(place_id: int, cycle_id: int | None) -> int:
    """Number the cycle's next round or, if `cycle_id` is None, the community's next imported round."""
    query = select(func.max(Round.number)).join(SubjectRow, SubjectRow.id == Round.id)
    same_cycle = SubjectRow.cycle_id.is_(None) if cycle_id is None else SubjectRow.cycle_id == cycle_id
    return (db.session.scalar(query.where(SubjectRow.place_id == place_id, same_cycle)) or 0) + 1


def place_of(round_: Round) -> Place:
    return db.session.get_one(Place, round_.place_id)


def projects(round_id: int) -> Sequence[RoundProject]:
    """Return the round's projects in frozen order, including withdrawn ones."""
    return db.session.scalars(*_select_projects(round_id)).all()


@built_once
def _select_projects(round_id: int) -> Select[RoundProject]:
    query = select(RoundProject).where(RoundProject.round_id == round_id)
    return query.order_by(RoundProject.place)


def turnout(round_id: int) -> dict[str, int]:
    """Return the number of voters by channel, omitting unused channels. This is public at all times."""
    counts = db.session.execute(*_select_turnout(round_id)).one()._asdict()
    return {channel: voted for channel, voted in counts.items() if voted}


@built_once
def _select_turnout(round_id: int) -> Executable:
    """Build the turnout query with filtered counts; GROUP BY would make SQLite sort all the marks."""
    counts = (func.count().filter(RollMark.channel == channel).label(channel) for channel in sorted(CHANNELS))
    return select(*counts).where(RollMark.round_id == round_id)


def proposals_of(round_id: int) -> Sequence[Proposal]:
    query = select(Proposal).join(RoundProject, RoundProject.proposal_id == Proposal.id)
    return db.session.scalars(
        query.where(RoundProject.round_id == round_id).order_by(RoundProject.place)
    ).all()


def list_own_proposals(round_id: int) -> Sequence[Proposal]:
    """Return the round's proposals, except those that a later round has taken over."""
    later = get_alias(RoundProject, "later ballot")
    query = select(Proposal).join(RoundProject, RoundProject.proposal_id == Proposal.id)
    query = query.where(~exists().where(later.proposal_id == Proposal.id, later.round_id > round_id))
    return db.session.scalars(
        query.where(RoundProject.round_id == round_id).order_by(RoundProject.place)
    ).all()


def marks_for_root(round_id: int) -> Sequence[tuple[str, str, bytes]]:
    """Return (entry's random code, channel, salt) for each who voted: the published root's input."""
    query = select(RollEntry.code, RollMark.channel, RollMark.salt)
    query = query.join(RollEntry, RollEntry.id == RollMark.entry_id).where(RollMark.round_id == round_id)
    return [(row[0], row[1], row[2]) for row in db.session.execute(query)]


def sealed(round_id: int) -> Sequence[bytes]:
    return box_queries.list_ballots(round_id)


def sealed_count(round_id: int) -> int:
    return box_queries.count_ballots(round_id)


def count_missing_ballots(round_id: int) -> int:
    """Count the marked voters who said before closing that they have not voted."""
    return db.session.scalar(select(func.count()).where(MissingBallot.round_id == round_id)) or 0


def list_missing_ballots(round_id: int) -> Sequence[int]:
    """Return the voters who said before closing that they have not voted."""
    query = select(MissingBallot.entry_id).filter_by(round_id=round_id)
    return db.session.scalars(query.order_by(MissingBallot.entry_id)).all()


def is_ballot_missing(round_id: int, entry_id: int) -> bool:
    return db.session.get(MissingBallot, (round_id, entry_id)) is not None


def records(round_id: int) -> Sequence[tuple[str, str]]:
    """Return (random id, content) for each cast-vote record, sorted by id."""
    query = select(CastVoteRecord.id, CastVoteRecord.content).where(CastVoteRecord.round_id == round_id)
    return [(row[0], row[1]) for row in db.session.execute(query.order_by(CastVoteRecord.id))]


def contents(round_id: int) -> Sequence[tuple[str, int]]:
    """Return each distinct cast-vote record content with the number of records that have it."""
    query = select(CastVoteRecord.content, func.count()).where(CastVoteRecord.round_id == round_id)
    grouped = query.group_by(CastVoteRecord.content).order_by(CastVoteRecord.content)
    return [(row[0], row[1]) for row in db.session.execute(grouped)]


class ResultRow(NamedTuple):
    """A project with its tally and allocation, which are None until decided."""

    project: RoundProject
    tally: Tally | None
    allocation: Allocation | None

    @property
    def cost(self) -> Money:
        """The project's cost after any reduction by the council."""
        return (self.allocation.reduced_to if self.allocation else None) or self.project.cost

    @property
    def is_in_doubt(self) -> bool:
        return bool(self.allocation and self.allocation.is_in_doubt)

    @property
    def wins(self) -> bool:
        """Whether it is funded, and the vote check leaves it so."""
        return bool(self.allocation and self.allocation.funded and not self.allocation.is_in_doubt)


def list_voted_again(lines: Sequence[ResultRow]) -> list[str]:
    """Return the codes that a doubted winner puts back on the ballot: all but the safe winners and their rivals."""
    if not any(line.is_in_doubt for line in lines):
        return []
    taken_groups = {line.project.exclusive_group for line in lines if line.wins} - {""}
    return [
        line.project.code
        for line in lines
        if not line.wins and line.project.exclusive_group not in taken_groups
    ]


def result(round_id: int) -> Sequence[ResultRow]:
    """Return every project with its tally and allocation, in the counting rule's order."""
    return [ResultRow(*row) for row in db.session.execute(*_select_result(round_id))]


@built_once
def _select_result(round_id: int) -> Executable:
    return (
        select(RoundProject, Tally, Allocation)
        .outerjoin(Tally, Tally.project_id == RoundProject.id)
        .outerjoin(Allocation, Allocation.project_id == RoundProject.id)
        .where(RoundProject.round_id == round_id)
        .order_by(Allocation.place, RoundProject.place)
    )


def listed(place_id: int, year: Slug) -> Sequence[Round]:
    query = select(Round).join(SubjectRow, SubjectRow.id == Round.id)
    query = query.join(Cycle, Cycle.id == SubjectRow.cycle_id)
    query = query.where(SubjectRow.place_id == place_id, Cycle.ordinal == slug_to_ordinal(year))
    return db.session.scalars(query.order_by(Round.id.desc())).all()


def imported(place_id: int) -> Sequence[Round]:
    query = select(Round).join(SubjectRow, SubjectRow.id == Round.id)
    query = query.where(SubjectRow.place_id == place_id, Round.imported, ~HALF_IMPORTED)
    return db.session.scalars(query.order_by(Round.id.desc()).limit(100)).all()


def half_imported(place_id: int, digest: bytes) -> Round | None:
    """Return the community's unfinished import of the file with this digest, or None."""
    query = select(Round).join(SubjectRow, SubjectRow.id == Round.id)
    query = query.where(SubjectRow.place_id == place_id, HALF_IMPORTED, Round.frozen_hash == digest)
    return db.session.scalars(query.limit(1)).first()


def resolved(proposal_id: int) -> tuple[RoundProject, Allocation] | None:
    """Return a proposal's ballot row and allocation in its latest counted or adopted round, or None."""
    row = db.session.execute(*_select_resolved(proposal_id)).first()
    return (row[0], row[1]) if row else None


@built_once
def _select_resolved(proposal_id: int) -> Select[RoundProject, Allocation]:
    query = (
        select(RoundProject, Allocation)
        .join(Round, Round.id == RoundProject.round_id)
        .join(Allocation, Allocation.project_id == RoundProject.id)
        .where(RoundProject.proposal_id == proposal_id, Round.state.in_(COUNTED))
        .order_by(Round.id.desc())
    )
    return query.limit(1)


def on_ballot_of(proposal_id: int) -> tuple[ResultRow, Round] | None:
    """Return a proposal's result row and the latest round that had it on the ballot, or None. One query."""
    row = db.session.execute(*_select_latest_ballot_row(proposal_id)).first()
    return (ResultRow(row[0], row[1], row[2]), row[3]) if row else None


@built_once
def _select_latest_ballot_row(proposal_id: int) -> Executable:
    query = (
        select(RoundProject, Tally, Allocation, Round)
        .join(Round, Round.id == RoundProject.round_id)
        .outerjoin(Tally, Tally.project_id == RoundProject.id)
        .outerjoin(Allocation, Allocation.project_id == RoundProject.id)
        .where(RoundProject.proposal_id == proposal_id)
        .order_by(Round.id.desc())
    )
    return query.limit(1)


def noticed_by(proposal_id: int, notice_id: int) -> int | None:
    """Return the id of the proposal's latest round posted by the time of this D3 notice, or None."""
    return db.session.scalar(*_select_noticed_by(proposal_id, notice_id))


@built_once
def _select_noticed_by(proposal_id: int, notice_id: int) -> Select[int]:
    return (
        select(func.max(RoundProject.round_id))
        .join(NoticeSubject, NoticeSubject.subject_id == RoundProject.round_id)
        .where(RoundProject.proposal_id == proposal_id, NoticeSubject.notice_id <= notice_id)
    )


def tie_lot(round_id: int) -> RandomDraw | None:
    query = select(RandomDraw).where(
        RandomDraw.subject_id == round_id, RandomDraw.subject_kind == "round", RandomDraw.purpose == "tie"
    )
    return db.session.scalar(query.order_by(RandomDraw.id.desc()).limit(1))


def select_to_vote(entry_ids: Sequence[int], now: datetime) -> Select[Round]:
    """Build a query for the open rounds in which these roll entries can vote and have not, by closing time."""
    marked = exists().where(RollMark.round_id == Round.id, RollMark.entry_id == RoundVoter.entry_id)
    query = (
        select(Round)
        .join(RollEntry, RollEntry.id.in_(entry_ids))
        .join(
            RoundVoter,
            and_(RoundVoter.round_id == Round.id, RoundVoter.entry_id == row_of(Round.id, RollEntry.id)),
        )
        .where(Round.state == "open", ~Round.has_lost_box, Round.closes_at > now, ~marked)
    )
    return query.order_by(Round.closes_at)


def need_not_vote(round_id: int, entries: Sequence[int]) -> set[int]:
    """Return the given roll entry ids that need no reminder: they or their household voted, or they have no vote."""
    yet_to_vote = db.session.scalars(*_select_yet_to_vote(round_id, entries))
    return set(entries) - set(yet_to_vote)


@built_once
def _select_yet_to_vote(round_id: int, entries: Sequence[int]) -> Select[*tuple[Any, ...]]:
    voters = select(RoundVoter.entry_id, RoundVoter.entry_id.label("voter")).where(
        RoundVoter.round_id == round_id, RoundVoter.entry_id.in_(entries)
    )
    members = select(RoundMember.entry_id, RoundMember.voter_id).where(
        RoundMember.round_id == round_id, RoundMember.entry_id.in_(entries)
    )
    eligible = union_all(voters, members).subquery()
    return select(eligible.c.entry_id).where(channel_of(round_id, eligible.c.voter).is_(None))
