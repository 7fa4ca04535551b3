"""Queries that only the former task lists of proposals and rounds used."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime

from sqlalchemy import ColumnElement, Executable, Select, exists, func, or_, select, union

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.places.models import Place
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import in_or_below, starts_with
from micro_projects.db.query_cache import built_once
from micro_projects.deliberation.discussion.opinions.queries import (
    AwaitedOpinions,
    _has_opinion,
    _load_awaited,
    unassessed,
)
from micro_projects.deliberation.discussion.questions.models import Answer, Question
from micro_projects.deliberation.discussion.questions.rules import AUTHOR, OFFICES_ASKED
from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.deliberation.moderation.models import ModerationDecision, ModerationReview, Report
from micro_projects.deliberation.moderation.rules import CHAIN
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.tasks import MOST
from micro_projects.proposals import due_queries
from micro_projects.proposals.pool.queries import _BATCH, _is_upcoming, _select_batches
from micro_projects.proposals.proposal import procedure
from micro_projects.proposals.proposal.endings import ENDED_STATES
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import is_impartial
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.queries import select_to_vote
from micro_projects.voting.trustees.models import KeyShare
from micro_projects.voting.trustees.queries import AFTER, _match_trustee_rounds
from micro_projects.voting.trustees.rules import ROLES

# From deliberation.discussion.opinions.queries


def awaited_below(paths: Sequence[str], person_id: int | None = None) -> list[AwaitedOpinions]:
    """Return the proposals under `paths` that lack opinions, except those in which `person_id` has an interest."""
    return _load_awaited(_select_unassessed_in_areas(paths, person_id)) if paths else []


def awaited_of_counsel(paths: Sequence[str], person_id: int | None = None) -> list[AwaitedOpinions]:
    """Return the proposals under `paths` that lack a legality opinion, oldest first, for a counsel's task list.

    Capped at `MOST`, since a counsel may serve a district. Excludes those in which `person_id` has an interest.
    """
    if not paths:
        return []
    query = _select_unassessed_in_areas(paths, person_id).where(~_has_opinion("legality"))
    return _load_awaited(query.order_by(None).order_by(Proposal.state_since, Proposal.id).limit(MOST))


def _select_unassessed_in_areas(
    paths: Sequence[str], person_id: int | None
) -> Select[Proposal, datetime, Cycle]:
    """Build the query for proposals in the areas under `paths` that lack a professional opinion, excluding those in
    which `person_id` has a conflict of interest.
    """
    query = unassessed().where(in_or_below(SubjectRow.path, paths))
    return query if person_id is None else query.where(is_impartial(person_id))


# From deliberation.moderation.review_queries


def waiting_below(actor: Actor) -> list[ModerationReview]:
    """Return the undecided moderation reviews assigned to the actor's roles, earliest deadline first.

    Excludes those where the actor is the author, a reporter or an earlier decider.
    """
    holdings = [holding for holding in actor.holdings if holding.role in CHAIN]
    if not holdings:
        return []
    below = or_(
        *(
            (ModerationReview.office == holding.role)
            & ModerationReview.path.startswith(holding.path, autoescape=True)
            for holding in holdings
        )
    )
    is_involved = or_(
        ModerationReview.author_id == actor.person_id,
        exists().where(Report.review_id == ModerationReview.id, Report.reporter_id == actor.person_id),
        exists().where(
            ModerationDecision.review_id == ModerationReview.id, ModerationDecision.by_id == actor.person_id
        ),
    )
    query = select(ModerationReview).where(
        ModerationReview.state.in_(("open", "appealed")), below, ~is_involved
    )
    return list(db.session.scalars(query.order_by(ModerationReview.due_at, ModerationReview.id).limit(MOST)))


# From deliberation.discussion.questions.queries


def owed_by(actor: Actor, most: int) -> list[tuple[Question, str]]:
    """Return up to `most` (question, proposal title) pairs that the actor must answer, earliest deadline first."""
    if not (actor.rolls or actor.paths(*OFFICES_ASKED)):
        return []
    return [(row[0], row[1]) for row in db.session.execute(*_select_owed_by(actor, most))]


@built_once
def _select_owed_by(actor: Actor, most: int) -> Executable:
    """Build the query for visible, unanswered questions that the actor must answer, earliest deadline first."""
    owes: list[ColumnElement[bool]] = [
        (Question.to_role == holding.role) & starts_with(SubjectRow.path, holding.path)
        for holding in actor.holdings
        if holding.role in OFFICES_ASKED
    ]
    if actor.rolls:
        owes.append((Question.to_role == AUTHOR) & (Proposal.author_id == actor.person_id))
    return (
        select(Question, Proposal.title)
        .join(Proposal, Proposal.id == Question.proposal_id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .outerjoin(Answer, Answer.question_id == Question.id)
        .where(
            Answer.question_id.is_(None),
            Proposal.state.not_in(ENDED_STATES),
            Question.id.not_in(moderation_queries.hidden_ids("question")),
            or_(*owes),
        )
        .order_by(Question.answer_by, Question.id)
        .limit(most)
    )


# From voting.trustees.queries


def list_for_tasks(actor: Actor) -> list[tuple[Round, list[KeyShare]]]:
    """Return the undecrypted rounds, with their shares, in which `actor` holds a trustee role or a share.

    One query.
    """
    query = (
        select(Round, KeyShare)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .outerjoin(KeyShare, KeyShare.round_id == Round.id)
        .where(
            *_match_trustee_rounds("frozen", *AFTER),
            Round.opened_at.is_(None),
            Round.resolve_by == "residents",
        )
        .order_by(Round.id)
    )
    by_round: dict[int, tuple[Round, list[KeyShare]]] = {}
    for round_, share in db.session.execute(query):
        round_shares = by_round.setdefault(round_.id, (round_, []))[1]
        round_shares.extend(filter(None, [share]))
    return [
        (round_, shares)
        for round_, shares in by_round.values()
        if actor.holds(ROLES, round_.path) or any(share.person_id == actor.person_id for share in shares)
    ]


def list_rounds_to_vote_or_return_share(actor: Actor, now: datetime) -> Sequence[Round]:
    """Return open rounds in which `actor` has yet to vote and closed ones whose key share they still hold.

    One query.
    """
    return db.session.scalars(
        *_select_rounds_to_vote_or_return_share([roll.entry_id for roll in actor.rolls], actor.id, now)
    ).all()


@built_once
def _select_rounds_to_vote_or_return_share(
    entry_ids: Sequence[int], person_id: int, now: datetime
) -> Select[Round]:
    """Build the query for rounds in which a person can vote or still has a key share to return."""
    to_vote = select_to_vote(entry_ids, now).with_only_columns(Round.id).order_by(None)
    with_share = select(Round.id).join(KeyShare, KeyShare.round_id == Round.id)
    with_share = with_share.where(*_match_trustee_rounds(*AFTER), Round.opened_at.is_(None))
    with_share = with_share.where(KeyShare.person_id == person_id, KeyShare.returned_at.is_(None))
    round_ids = union(to_vote.correlate(None), with_share.correlate(None))
    return select(Round).where(Round.id.in_(round_ids)).order_by(Round.closes_at)


# From proposals.pool.queries


def count_without_batch(place_ids: Sequence[int], now: datetime) -> list[tuple[str, int, int]]:
    """Return (community code, community id, number waiting) where proposals wait and no batch is coming."""
    coming = _select_batches().where(_BATCH.place_id.in_(place_ids), _is_upcoming(now))
    query = (
        select(Place.code, Place.id, func.count())
        .select_from(Proposal)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Place, Place.id == SubjectRow.place_id)
        .where(Proposal.state == "pooled", Place.id.in_(place_ids))
        .where(Place.id.not_in(coming.with_only_columns(_BATCH.place_id).correlate(None)))
        .group_by(Place.code, Place.id)
    )
    return [(row[0], row[1], row[2]) for row in db.session.execute(query)]


# From deliberation.council.summaries.queries


def list_open_cycles(paths: Sequence[str]) -> list[Cycle]:
    """Return the cycles in these areas that may have proposals awaiting a summary."""
    cycle_ids = (
        select(SubjectRow.cycle_id)
        .join(Proposal, Proposal.id == SubjectRow.id)
        .where(
            in_or_below(SubjectRow.path, paths), Proposal.simplified, Proposal.state.in_(procedure.DISCUSSED)
        )
    )
    query = select(Cycle).where(
        Cycle.id.in_(cycle_ids), Cycle.state == "open", ~due_queries.round_over(Cycle.id, True)
    )
    return [
        cycle for cycle in db.session.scalars(query.order_by(Cycle.id)) if procedure.closes_by_summary(cycle)
    ]
