"""Queries for P10: which of a cycle's proposals are ready for the ballot, or may still become so."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, and_, exists, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.audit_trail.time_placeholders import Moment, any_of
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.deliberation.discussion.opinions import queries as opinion_queries
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.disclosure.log.queries import entries_of, newest
from micro_projects.disclosure.objections.models import OPEN_STATES, Objection
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.conditions import queries as condition_queries
from micro_projects.proposals.listing.models import SOME, ProposalCount
from micro_projects.proposals.notice_queries import has_full_notice
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.proposals.proposal.models import DisclosedText, Proposal, ProposalVersion, Rerun
from micro_projects.voting.exclusive_groups.queries import place_taken
from micro_projects.voting.freezing.facts import compute_max_project_cost
from micro_projects.voting.rounds import queries
from micro_projects.voting.rounds.models import Round, RoundProject
from micro_projects.voting.rounds.rules import (
    ANNOUNCED,
    NOT_REPEATED,
    ROLL_DAYS,
    RUNNING,
    UNDER_REVIEW,
    WAITING,
    BallotReadiness,
    repeat_by,
)
from micro_projects.web.formatting import ZONE

_BEFORE_BALLOT = ("screened_in", "deliberating", "advanced")


class CycleDue(NamedTuple):
    """An open cycle with no running or adopted round, and the number of its next round."""

    cycle_id: int
    voting_starts: datetime
    number: int


def without_round(before: datetime, simplified: bool = False) -> Sequence[CycleDue]:
    """Return the open cycles whose voting phase starts by `before` and that have no running or adopted round."""
    return [
        CycleDue(row[0], row[1], row[2] + 1)
        for row in db.session.execute(select_without_round(before, simplified))
    ]


def find_join_deadline(cycle: Cycle) -> datetime | None:
    """Return the earliest time the next vote's roll can be frozen; None if no vote is in sight."""
    procedures = (
        select(Proposal.simplified)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(SubjectRow.cycle_id == cycle.id, Proposal.state.in_(_BEFORE_BALLOT))
    )
    query = (
        select(Notice.simplified, Notice.kind, func.min(func.coalesce(Notice.ends_at, Notice.posted_at)))
        .where(Notice.cycle_id == cycle.id, Notice.kind.in_(("D1", "D2")), Notice.simplified.in_(procedures))
        .group_by(Notice.simplified, Notice.kind)
        .order_by(Notice.kind)
    )
    # The deliberation notice (D2) comes last, and so replaces the proposals' notice.
    ends = {
        simplified: ends_at
        for simplified, _kind, ends_at in db.session.execute(query)
        if cycle.pack.for_procedure(simplified).resolve_by == "residents"
    }
    if False in ends:  # only the standard procedure waits for the voting phase
        ends[False] = max(ends[False], cycle_queries.phases(cycle.id)["voting"].starts_at - ANNOUNCED)
    return min(ends.values(), default=None)


def load_cycles(cycle_ids: Sequence[int]) -> dict[int, Cycle]:
    """Return cycles by id, loaded together: a district has a waiting one in most communities."""
    cycles = db.session.scalars(select(Cycle).where(Cycle.id.in_(cycle_ids))) if cycle_ids else ()
    return {cycle.id: cycle for cycle in cycles}


def select_without_round(before: Moment, simplified: bool = False) -> Select[int, datetime, int]:
    """Build the query for open cycles whose voting phase starts by `before` and that have no running or adopted
    round: (cycle id, start of voting, number of rounds so far).

    An adopted round of the council or of the other procedure counts only once every proposal is decided, and so
    does one that was adopted in part. `simplified` proposals do not wait for the phase.
    """
    round_count = (
        select(func.count())
        .select_from(Round)
        .join(SubjectRow, SubjectRow.id == Round.id)
        .where(SubjectRow.cycle_id == Phase.cycle_id, SubjectRow.kind == Round.KIND)
        .correlate(Phase)
    )
    undecided = select(ProposalCount.cycle_id).where(
        SOME, ProposalCount.in_state.in_((*WAITING, "advanced", "on_ballot"))
    )
    decided_all = ~queries.WITHOUT_VOTE & Round.rest_decided_by.is_(None)
    is_last = ((Round.simplified == simplified) & decided_all) | Phase.cycle_id.not_in(undecided)
    has_round = any_of(round_count.where(Round.state.in_(RUNNING) | and_(Round.state == "adopted", is_last)))
    with_simplified = select(SubjectRow.cycle_id).join(Proposal, Proposal.id == SubjectRow.id)
    with_simplified = with_simplified.where(
        Proposal.state.in_(("advanced", "on_ballot")), Proposal.simplified
    )
    started = Cycle.id.in_(with_simplified) if simplified else Phase.starts_at <= before
    return (
        select(Cycle.id, Phase.starts_at, round_count.scalar_subquery())
        .join(Phase, and_(Phase.cycle_id == Cycle.id, Phase.name == "voting"))
        .where(Cycle.state == "open", started, ~has_round)
        .order_by(Cycle.id)
    )


def awaits_approval(cycle_id: int) -> bool:
    """Return whether winners of a round await approval. They hold the cycle's one reserved budget until then."""
    return bool(proposal_queries.of_cycle(cycle_id, ("selected",)))


def list_idle_cycles(cycle_ids: Sequence[int]) -> Sequence[Cycle]:
    """Return those of the cycles in which no round is running and no winner awaits approval."""
    running = exists().where(
        SubjectRow.cycle_id == Cycle.id,
        SubjectRow.kind == Round.KIND,
        Round.id == SubjectRow.id,
        Round.state.in_(RUNNING),
    )
    selected = exists().where(ProposalCount.cycle_id == Cycle.id, ProposalCount.in_state == "selected", SOME)
    return db.session.scalars(select(Cycle).where(Cycle.id.in_(cycle_ids), ~running, ~selected)).all()


def is_result_open(round_: Round, now: datetime) -> bool:
    """Return whether an adopted round's result notice (D3) is yet to come or to end, or is objected to."""
    posted = newest(round_.id, "D3")
    if posted is None:
        return True
    notice, subject = posted
    if subject.released_at is None and notice.gate_unconfirmed_at and now < notice.gate_unconfirmed_at:
        return True
    notice_ids = select(NoticeSubject.notice_id).filter_by(subject_id=round_.id)
    objected = exists().where(Objection.notice_id.in_(notice_ids), Objection.state.in_(OPEN_STATES))
    return bool(db.session.scalar(select(objected)))


def is_left_to_council(earlier: Sequence[Round]) -> bool:
    """Return whether the round after these is the council's, because their vote was doubted a second time."""
    adopted = [round_ for round_ in earlier if round_.state == "adopted"]
    return bool(adopted) and adopted[-1].rest_decided_by == "council"


def roll_until(round_: Round) -> datetime | None:
    """Return the deadline for correcting the roll of a round voided for it or for false ballots, else None.

    No round freezes before it.
    """
    doubts_roll = round_.void_ground in ("roll", "false_ballots")
    return place_queries.due_after(round_.state_since, ROLL_DAYS) if doubts_roll else None


def review_until(void: Round, now: datetime, states: Sequence[str] = UNDER_REVIEW) -> datetime | None:
    """Return until when the round after `void` waits for money, or None.

    The next round waits if the funds cover no proposal and a refusal under review may free more.
    """
    until = repeat_by(void.state_since, ZONE)
    refused = select(Proposal.id).join(SubjectRow, SubjectRow.id == Proposal.id)
    refused = refused.where(SubjectRow.cycle_id == void.cycle_id, Proposal.state.in_(states))
    if until <= now or db.session.scalar(refused.limit(1)) is None:
        return None
    assert void.cycle_id is not None
    waits = queries.list_by_procedure(void.cycle_id, void.simplified)[-1].id == void.id and lacks_money(void)
    return until if waits else None


def lacks_money(void: Round) -> bool:
    """Return whether the funds left after a void round cover none of the ready proposals; False if none is ready."""
    assert void.cycle_id is not None
    all_candidates = candidates([void.cycle_id], void.simplified)[void.cycle_id]
    ready = [candidate.proposal.id for candidate in all_candidates if candidate.standing.ready]
    if not ready:
        return False
    max_cost = compute_max_project_cost(db.session.get_one(Cycle, void.cycle_id))
    current_opinions = opinion_queries.in_force(ready)
    return not max_cost or all(
        cost_of(version, current_opinions.get(proposal_id)) > max_cost
        for proposal_id, version in versions(ready).items()
    )


def is_not_repeated(void: Round) -> bool:
    """Return whether the public log says that this void round will not be repeated."""
    return any(entry.kind == NOT_REPEATED for entry in entries_of(void.ref))


def cost_of(version: ProposalVersion, opined: opinion_queries.CurrentOpinions | None) -> Money:
    """Return a proposal's cost on the ballot: the opinion's price, else the estimate."""
    return version.estimate if opined is None or opined.price is None else opined.price


class Candidate(NamedTuple):
    """A proposal that is or may yet be on the ballot, with its readiness."""

    proposal: Proposal
    standing: BallotReadiness


def candidates(cycle_ids: Sequence[int], simplified: bool = False) -> dict[int, list[Candidate]]:
    """Return one procedure's ballot candidates by cycle id, sorted by code, in a fixed number of queries."""
    rows = [row for row in _load_with_notice_status(cycle_ids) if row[0].simplified == simplified]
    ids = [proposal.id for proposal, *_ in rows]
    conditions = condition_queries.load_conditions(proposal for proposal, *_ in rows)
    unchanged_ids = _find_unchanged_texts(ids)
    by_cycle: dict[int, list[Candidate]] = defaultdict(list)
    for proposal, posted_at, released_at, holding_objections, excluded, minuted in rows:
        readiness = BallotReadiness(
            state=proposal.state,
            gate=bool(minuted) and released_at is not None and not holding_objections,
            same_text=proposal.id in unchanged_ids,
            conditions=frozenset(line.kind for line in conditions[proposal.id] if line.met),
            d2_at=posted_at,
            excluded=bool(excluded),
        )
        assert proposal.cycle_id is not None
        by_cycle[proposal.cycle_id].append(Candidate(proposal, readiness))
    return by_cycle


def list_lacking_conditions(place_id: int) -> list[Proposal]:
    """Return the proposals that a community's council would now decide, were their conditions met."""
    query = (
        select(Cycle, Proposal.simplified)
        .join(SubjectRow, SubjectRow.cycle_id == Cycle.id)
        .join(Proposal, Proposal.id == SubjectRow.id)
        .where(SubjectRow.place_id == place_id, Cycle.state == "open", Proposal.state == "advanced")
        .order_by(Cycle.id, Proposal.simplified)
    )
    return [
        candidate.proposal
        for cycle, simplified in db.session.execute(query).unique().all()
        if cycle.pack.for_procedure(simplified).resolve_by == "council"
        for candidate in candidates([cycle.id], simplified)[cycle.id]
        if candidate.standing.lacks_only_conditions
    ]


def _load_with_notice_status(
    cycle_ids: Sequence[int],
) -> Sequence[tuple[Proposal, datetime | None, datetime | None, int, bool, bool]]:
    """Return the cycles' ballot candidates with the status of their latest deliberation notice (D2).

    Each row is (proposal, posted at, took effect at, open objections, excluded by its group, council's vote
    published).
    """
    rows = db.session.execute(*_select_with_d2(cycle_ids))
    return [(row[0], row[1], row[2], row[3], row[4], row[5]) for row in rows]


@built_once
def _select_with_d2(cycle_ids: Sequence[int]) -> Select[*tuple[Any, ...]]:
    """Build the query for the cycles' ballot candidates: proposal, when its latest deliberation notice (D2) was
    posted and took effect, its open objections, whether its group excludes it, and whether the council's vote is
    published.
    """
    newest_notice = (
        select(func.max(Notice.id))
        .join(NoticeSubject, NoticeSubject.notice_id == Notice.id)
        .where(NoticeSubject.subject_id == Proposal.id, Notice.kind == "D2")
        .correlate(Proposal)
        .scalar_subquery()
    )
    objected_subject = get_alias(NoticeSubject, "against")
    objected_notice = get_alias(Notice, "of")
    holding_objections = (
        select(func.count())
        .select_from(Objection)
        .join(objected_subject, objected_subject.notice_id == Objection.notice_id)
        .join(objected_notice, objected_notice.id == Objection.notice_id)
        .where(
            objected_subject.subject_id == Proposal.id,
            objected_notice.kind == "D2",
            Objection.holds(Proposal.id),
        )
        .correlate(Proposal)
        .scalar_subquery()
    )
    return (
        select(
            Proposal,
            Notice.posted_at,
            NoticeSubject.released_at,
            holding_objections,
            place_taken(),
            has_full_notice("D2"),
        )
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .outerjoin(Notice, Notice.id == newest_notice)
        .outerjoin(
            NoticeSubject,
            and_(NoticeSubject.notice_id == Notice.id, NoticeSubject.subject_id == Proposal.id),
        )
        .where(SubjectRow.cycle_id.in_(cycle_ids), Proposal.state.in_((*WAITING, "advanced", "on_ballot")))
        .order_by(SubjectRow.code)
    )


def _find_unchanged_texts(proposal_ids: Sequence[int]) -> set[int]:
    """Return the ids of those whose text is that of their latest D2, with no rewrite outstanding."""
    return set(db.session.scalars(*_select_same_text(proposal_ids)))


@built_once
def _select_same_text(proposal_ids: Sequence[int]) -> Select[int]:
    newest_notice = (
        select(func.max(DisclosedText.notice_id))
        .where(DisclosedText.proposal_id == Proposal.id, DisclosedText.kind == "D2")
        .correlate(Proposal)
        .scalar_subquery()
    )
    owes_rewrite = (
        exists().where(Rerun.proposal_id == Proposal.id, Rerun.settled_at.is_(None)).correlate(Proposal)
    )
    return (
        select(Proposal.id)
        .join(
            ProposalVersion,
            and_(ProposalVersion.proposal_id == Proposal.id, ProposalVersion.number == Proposal.version),
        )
        .join(
            DisclosedText,
            and_(DisclosedText.proposal_id == Proposal.id, DisclosedText.notice_id == newest_notice),
        )
        .where(
            Proposal.id.in_(proposal_ids), DisclosedText.text_hash == ProposalVersion.text_hash, ~owes_rewrite
        )
    )


def never_rewritten(proposal_ids: Sequence[int]) -> set[int]:
    """Return the ids of the proposals that were never rewritten.

    Proposals that still owe a new version after an upheld objection cannot be approved.
    """
    query = select(Rerun.proposal_id).where(Rerun.proposal_id.in_(proposal_ids), Rerun.settled_at.is_(None))
    return set(db.session.scalars(query))


def filter_on_live_ballot(proposal_ids: Sequence[int]) -> set[int | None]:
    """Return the given proposal ids that are on the ballot of a round that needs no repeat."""
    query = select(RoundProject.proposal_id).join(Round, Round.id == RoundProject.round_id)
    query = query.where(RoundProject.proposal_id.in_(proposal_ids), Round.state != "void")
    return set(db.session.scalars(query.where(Round.rest_decided_by.is_(None))))


def versions(proposal_ids: Sequence[int]) -> dict[int, ProposalVersion]:
    rows = db.session.scalars(*_select_current_versions(proposal_ids))
    return {row.proposal_id: row for row in rows}


@built_once
def _select_current_versions(proposal_ids: Sequence[int]) -> Select[ProposalVersion]:
    query = select(ProposalVersion).join(
        Proposal,
        and_(Proposal.id == ProposalVersion.proposal_id, Proposal.version == ProposalVersion.number),
    )
    return query.where(Proposal.id.in_(proposal_ids))
