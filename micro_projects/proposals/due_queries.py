"""Queries that find proposals and cycles with scheduled work due."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    ScalarSelect,
    Select,
    SQLColumnExpression,
    Text,
    case,
    cast,
    exists,
    func,
    literal,
    or_,
    select,
    true,
)

from micro_projects.community.audit_trail.models import AuditEntry, DueWork, SubjectRow
from micro_projects.community.audit_trail.time_placeholders import Moment
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.db.expressions import inline_literal
from micro_projects.db.query_cache import get_alias
from micro_projects.disclosure.log.models import Notice, NoticeSubject
from micro_projects.extensions import db
from micro_projects.proposals import hookspecs
from micro_projects.proposals.listing.models import SOME, ProposalCount, ProposalNumber
from micro_projects.proposals.notice_queries import (
    approval_key,
    select_result_release_time,
)
from micro_projects.proposals.prior_review.queries import IS_PENDING
from micro_projects.proposals.proposal import deferral_queries, rules
from micro_projects.proposals.proposal.models import Proposal, Rerun, ScreeningAppeal

Simplified = bool | SQLColumnExpression[bool]
"""Which procedure is meant. A cycle votes separately on its simplified and its standard proposals."""


class WaitingProposal(NamedTuple):
    """A waiting proposal, with the start of its wait and the cycle whose rules set the deadline."""

    id: int
    since: datetime
    cycle: Cycle


def list_drafts_before(limit: datetime) -> list[tuple[int, datetime, datetime]]:
    """Return (id, cut-off of its cycle, time created) for the drafts where both are no later than `limit`."""
    query = (
        select(Proposal.id, Phase.ends_at, Proposal.state_since)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Phase, (Phase.cycle_id == SubjectRow.cycle_id) & (Phase.name == "proposing"))
        .where(Proposal.state == "draft", Proposal.state_since <= limit, Phase.ends_at <= limit)
    )
    return [(row[0], _get_latest(row[1]), row[2]) for row in db.session.execute(query.order_by(Proposal.id))]


def short_of_seconds(now: datetime) -> list[tuple[Cycle, datetime]]:
    """Return (cycle, end of proposal period) for ended periods that still have proposals seeking seconds."""
    query = select_closed_windows(now).join(Cycle, Cycle.id == Phase.cycle_id)
    rows = db.session.execute(query.with_only_columns(Cycle, Phase.ends_at))
    return [(row[0], _get_latest(row[1])) for row in rows]


def select_closed_windows(now: Moment) -> Select[Phase]:
    """Build a query for ended proposal periods that still have proposals seeking seconds."""
    return _select_phases_with_proposals("proposing", "submitted").where(Phase.ends_at <= now)


def of_cycles(cycle_ids: Collection[int], state: str) -> list[tuple[int, int]]:
    query = select(Proposal.id, SubjectRow.cycle_id).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.cycle_id.in_(cycle_ids), Proposal.state == state)
    return [(row[0], row[1] or 0) for row in db.session.execute(query.order_by(Proposal.id))]


def _has_proposals_in(cycle_id: SQLColumnExpression[int], states: Sequence[str]) -> ColumnElement[bool]:
    count = ProposalCount
    return (
        exists().where(count.cycle_id == cycle_id, count.in_state.in_(states), SOME).correlate_except(count)
    )


def _has_procedure_proposals_in(
    cycle_id: SQLColumnExpression[int], states: Sequence[str], simplified: Simplified
) -> ColumnElement[bool]:
    proposal = get_alias(Proposal, "of procedure")
    listed = get_alias(ProposalNumber, "of procedure")
    # A scalar subquery makes the database read the cycle's list rather than every proposal in these states.
    matches = select(proposal.state.in_(states) & (proposal.simplified == simplified)).where(
        proposal.id == listed.proposal_id
    )
    has_match = exists().where(
        listed.cycle_id == cycle_id, matches.correlate_except(proposal).scalar_subquery()
    )
    return _has_proposals_in(cycle_id, states) & has_match.correlate_except(listed)


def _select_phases_with_proposals(name: str, state: str) -> Select[Phase]:
    """Select the phase `name` of cycles with proposals in `state`.

    This uses a join, because an EXISTS would scan every cycle.
    """
    query = select(Phase).join(ProposalCount, ProposalCount.cycle_id == Phase.cycle_id)
    return query.where(Phase.name == name, ProposalCount.in_state == state, SOME)


def in_state(state: str) -> list[WaitingProposal]:
    query = (
        select(Proposal.id, Proposal.state_since, Cycle)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Proposal.state == state)
        .order_by(Proposal.state_since, Proposal.id)
    )
    return [WaitingProposal(*row) for row in db.session.execute(query)]


def appeals() -> list[WaitingProposal]:
    """Return (proposal id, time of appeal, cycle) for the undecided appeals against screening, oldest first."""
    query = (
        select(Proposal.id, ScreeningAppeal.at, Cycle)
        .join(ScreeningAppeal, ScreeningAppeal.proposal_id == Proposal.id)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(ScreeningAppeal.decided_at.is_(None), Proposal.state == "screened_out")
        .order_by(ScreeningAppeal.at, Proposal.id)
    )
    return [WaitingProposal(*row) for row in db.session.execute(query)]


def office_limit() -> ScalarSelect[datetime | None]:
    """Select the sub-district's deadline to decide an appeal; NULL unless it was passed to them."""
    query: Select[datetime | None] = hookspecs.select_office_deadline("proposal.readmit", Proposal.id)
    return query.scalar_subquery()


def get_office_appeal_deadlines(ids: Collection[int]) -> dict[int, datetime]:
    """Return, by proposal id, the deadlines of those appeals that the sub-district decides in the council's place."""
    query = select(Proposal.id, office_limit()).where(Proposal.id.in_(ids))
    return {proposal_id: until for proposal_id, until in db.session.execute(query) if until} if ids else {}


def get_office_referral_deadlines(ids: Collection[int]) -> dict[int, datetime]:
    """Return, by proposal id, the sub-district's deadlines for deciding whether to refer a refusal to the district."""
    query = select(Proposal.id, select_referral_deadline()).where(Proposal.id.in_(ids))
    return {proposal_id: until for proposal_id, until in db.session.execute(query) if until} if ids else {}


def select_referral_deadline() -> ColumnElement[datetime | None]:
    """Give the sub-district's deadline to refer a refusal to the district, or NULL."""
    limit: Select[datetime | None] = hookspecs.select_office_deadline("proposal.ask_district", Proposal.id)
    was_declined = exists().where(
        AuditEntry.subject_id == Proposal.id, AuditEntry.act == "proposal.not_ask_district"
    )
    return case((~was_declined.correlate(Proposal), limit.scalar_subquery()))


def round_over(cycle_id: SQLColumnExpression[int], simplified: Simplified = False) -> ColumnElement[bool]:
    """Build the SQL condition that a cycle's voting is finished and no later meeting is to decide anything."""
    return _has_voted(cycle_id, simplified) & ~_has_latecomers(cycle_id, simplified)


def _has_voted(cycle_id: SQLColumnExpression[int], simplified: Simplified) -> ColumnElement[bool]:
    """Return the SQL condition that a cycle's vote is over.

    This mirrors `rules.round_over`: there is a result or a decision, and nothing is on a ballot.
    """
    repeated = _has_procedure_proposals_in(cycle_id, rules.UNDER_WAY, simplified) & _is_last_round_void(
        cycle_id, simplified
    )
    to_come = _has_procedure_proposals_in(cycle_id, ("on_ballot",), simplified) | repeated
    return (
        _has_result_notice(cycle_id, simplified)
        | _has_procedure_proposals_in(cycle_id, rules.AFTER_BALLOT, simplified)
    ) & ~to_come


def has_missed_vote(cycle_id: SQLColumnExpression[Any]) -> ColumnElement[bool]:
    """Return the SQL condition that its batch can no longer decide a `Proposal`."""
    return _has_voted(cycle_id, Proposal.simplified) & ~awaits_later_meeting(cycle_id)


def awaits_later_meeting(cycle_id: SQLColumnExpression[Any]) -> ColumnElement[bool]:
    """Return the SQL condition that a `Proposal` missed a council's round and gets another. Residents vote once."""
    return hookspecs.select_has_council_round(cycle_id, Proposal.simplified) & _is_undecided(Proposal)


def _is_undecided(proposal: type[Proposal]) -> ColumnElement[bool]:
    """Build the SQL condition that a proposal is under way, or was deferred only for having missed a meeting."""
    entry = get_alias(AuditEntry, "last deferral")
    copy = get_alias(Proposal, "carried copy")
    is_for_good = select(or_(*(entry.facts.contains(fact) for fact in rules.DEFERRED_FOR_GOOD)))
    is_for_good = is_for_good.where(
        entry.subject_id == proposal.id, entry.act == inline_literal("proposal.defer")
    )
    is_postponed = (
        ~func.coalesce(
            is_for_good.order_by(entry.id.desc()).limit(1).correlate_except(entry).scalar_subquery(), true()
        )
        & ~exists().where(copy.carried_from_id == proposal.id).correlate_except(copy)
        & ~exists()
        .where(Rerun.proposal_id == proposal.id, Rerun.settled_at.is_(None))
        .correlate_except(Rerun)
    )
    return case((proposal.state == "deferred", is_postponed), else_=proposal.state.in_(rules.UNDER_WAY))


def _has_latecomers(cycle_id: SQLColumnExpression[int], simplified: Simplified) -> ColumnElement[bool]:
    """Build the SQL condition that some proposal of a procedure awaits a later meeting."""
    proposal = get_alias(Proposal, "latecomer")
    listed = get_alias(ProposalNumber, "latecomer")
    matches = select((proposal.simplified == simplified) & _is_undecided(proposal)).where(
        proposal.id == listed.proposal_id
    )
    has_match = exists().where(
        listed.cycle_id == cycle_id, matches.correlate_except(proposal).scalar_subquery()
    )
    return hookspecs.select_has_council_round(cycle_id, simplified) & has_match.correlate_except(listed)


def has_latecomers(cycle_id: int, simplified: bool) -> bool:
    """Return whether a later meeting of the council is to decide some of a procedure's proposals."""
    return bool(db.session.scalar(select(_has_latecomers(literal(cycle_id), simplified))))


def list_unfunded(before_year: int) -> list[tuple[int, int]]:
    """Return (id, year) of the proposals of earlier years that still wait for money."""
    query = (
        select(Proposal.id, Cycle.year)
        .join_from(Proposal, SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
    )
    query = query.where(
        Proposal.state == "deferred", Cycle.year < before_year, deferral_queries.lacks_money()
    )
    return [(proposal_id, year) for proposal_id, year in db.session.execute(query)]


def is_list_closed(cycle_id: SQLColumnExpression[int], simplified: Simplified) -> ColumnElement[bool]:
    """Return the SQL condition that no further proposal can join a procedure's vote: it is frozen or over."""
    on_ballot = _has_procedure_proposals_in(cycle_id, ("on_ballot",), simplified)
    return (on_ballot & ~_is_last_round_void(cycle_id, simplified)) | _has_voted(cycle_id, simplified)


def is_counted(cycle_id: int, simplified: bool = False) -> bool:
    return bool(db.session.scalar(select(round_over(literal(cycle_id), simplified))))


def has_result(cycle_id: int, simplified: bool = False) -> bool:
    """Return whether the cycle has published the result of a round that is not void."""
    return bool(db.session.scalar(select(_has_result_notice(literal(cycle_id), simplified))))


def _has_result_notice(cycle_id: SQLColumnExpression[int], simplified: Simplified) -> ColumnElement[bool]:
    """Build the SQL condition that a cycle has a result notice (D3) for a round that is not void."""
    void = exists().where(
        NoticeSubject.notice_id == Notice.id,
        AuditEntry.subject_id == NoticeSubject.subject_id,
        AuditEntry.act == "round.void",
    )
    posted = exists().where(Notice.cycle_id == cycle_id, Notice.kind == "D3", Notice.simplified == simplified)
    return posted.where(~void.correlate(Notice)).correlate_except(Notice)


def is_void(cycle_id: int, simplified: bool = False) -> bool:
    return bool(db.session.scalar(select(_is_last_round_void(literal(cycle_id), simplified))))


def _is_last_round_void(cycle_id: SQLColumnExpression[int], simplified: Simplified) -> ColumnElement[bool]:
    round_subject = get_alias(SubjectRow, "last round")
    last = select(func.max(round_subject.id)).where(
        round_subject.cycle_id == cycle_id, round_subject.kind == "round"
    )
    last = last.where(hookspecs.select_round_simplified(round_subject.id) == simplified)
    is_last_round = AuditEntry.subject_id == last.correlate_except(round_subject).scalar_subquery()
    return exists().where(is_last_round, AuditEntry.act == "round.void").correlate_except(AuditEntry)


def has_deferred(cycle_id: int, simplified: bool = False) -> bool:
    """Return whether the cycle has a deferred proposal that was not carried into a later cycle."""
    return bool(db.session.scalar(select(_has_uncarried_deferral(literal(cycle_id), simplified))))


def _has_uncarried_deferral(
    cycle_id: SQLColumnExpression[int], simplified: Simplified
) -> ColumnElement[bool]:
    """Build the SQL condition that a cycle has a deferred proposal not carried over. Scans only that cycle's list."""
    proposal_id = ProposalNumber.proposal_id
    of_procedure = select(Proposal.state).where(Proposal.id == proposal_id, Proposal.simplified == simplified)
    state = of_procedure.correlate(ProposalNumber).scalar_subquery()
    carried = exists().where(Proposal.carried_from_id == proposal_id).correlate(ProposalNumber)
    query = select(proposal_id).where(ProposalNumber.cycle_id == cycle_id, state == "deferred", ~carried)
    return query.correlate_except(ProposalNumber).exists()


def _awaits_vote(cycle_id: SQLColumnExpression[int], simplified: bool) -> ColumnElement[bool]:
    """Build the SQL condition that proposals of one procedure may still reach a cycle's ballot."""
    others = [state for state in rules.BEFORE_BALLOT if state != "deferred"]
    deferred = _has_proposals_in(cycle_id, ("deferred",)) & _has_uncarried_deferral(cycle_id, simplified)
    return (_has_procedure_proposals_in(cycle_id, others, simplified) | deferred) & ~round_over(
        cycle_id, simplified
    )


def cycle_waits(cycle_id: SQLColumnExpression[int]) -> ColumnElement[bool]:
    """Build the SQL condition that unfinished proposals stop a cycle from ending, mirroring `rules.unfinished`."""
    before = _awaits_vote(cycle_id, simplified=False) | _awaits_vote(cycle_id, simplified=True)
    undisclosed = ~exists().where(Notice.cycle_id == cycle_id, Notice.kind == "D1")
    return undisclosed | _has_proposals_in(cycle_id, rules.UNFINISHED) | before


def without_d1(now: datetime) -> list[tuple[int, datetime]]:
    """Return (cycle id, ready since) for open cycles that finished screening but have no D1 notice."""
    return [(row[0], _get_latest(row[1], row[2])) for row in db.session.execute(select_without_d1(now))]


def select_without_d1(now: Moment) -> Select[int, datetime | None, datetime]:
    """Build the query for open cycles past their proposal period with nothing to screen or review and no notice of
    proposals (D1). Selects cycle id, end of the period and the last proposal state change.
    """
    of_cycle = select(Proposal.id).join(SubjectRow, SubjectRow.id == Proposal.id)
    of_cycle = of_cycle.where(SubjectRow.cycle_id == Phase.cycle_id).correlate(Phase)
    pending = of_cycle.where(Proposal.state.in_(("submitted", "seconded")) | IS_PENDING).exists()
    last = (
        select(func.max(Proposal.state_since))
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .where(SubjectRow.cycle_id == Cycle.id, Proposal.submitted_at.is_not(None))
        .correlate(Cycle)
        .scalar_subquery()
    )
    posted = exists().where(Notice.cycle_id == Phase.cycle_id, Notice.kind == "D1")
    return (
        select(Cycle.id, Phase.ends_at, last)
        .join(Phase, (Phase.cycle_id == Cycle.id) & (Phase.name == "proposing"))
        .where(Cycle.state == "open", Phase.ends_at <= now, ~posted, ~pending)
    )


def d1_over(now: datetime) -> list[tuple[int, datetime]]:
    """Return (cycle id, end time) where the first D1 has ended but screening appeals are still open."""
    return [(row[0], _get_latest(row[1])) for row in db.session.execute(select_d1_over(now))]


def select_d1_over(now: Moment) -> Select[int, datetime | None]:
    """Build the query for (cycle id, end time) of open cycles whose first notice of proposals (D1) has ended and
    whose screening appeals are not closed.

    A notice that waits only for appeals runs until its latest possible release.
    """
    ends_at = case((_has_only_appeals(), Notice.gate_unconfirmed_at), else_=Notice.ends_at)
    return (
        _select_first_proposal_notices()
        .with_only_columns(Notice.cycle_id, ends_at)
        .where(Notice.ends_at <= now, ends_at <= now)
    )


def select_appealable() -> Select[int]:
    """Select first D1 notices that list no eligible proposal, where rejected authors can still appeal."""
    return _select_first_proposal_notices().where(_has_only_appeals())


def _select_first_proposal_notices() -> Select[int]:
    """Select the first D1 notice of each open cycle whose screening appeals are not closed."""
    appeals_closed = exists().where(DueWork.job == rules.APPEALS_CLOSED, DueWork.key == cast(Cycle.id, Text))
    return (
        select(Notice.id)
        .join(Cycle, Cycle.id == Notice.cycle_id)
        .where(Cycle.state == "open", Notice.kind == "D1", Notice.number == 1, ~appeals_closed)
    )


def _has_only_appeals() -> ColumnElement[bool]:
    """Build the SQL condition that a `Notice` lists no subjects and its cycle has proposals rejected at screening."""
    has_subjects = exists().where(NoticeSubject.notice_id == Notice.id).correlate(Notice)
    return ~has_subjects & _has_proposals_in(Notice.cycle_id, ("screened_out",))


def may_appeal(notice: Notice) -> set[int]:
    """Return the authors who have not appealed and whose time to do so ends with this notice."""
    if (notice.kind, notice.number) != ("D1", 1):
        return set()
    query = select(Proposal.author_id).join(SubjectRow, SubjectRow.id == Proposal.id)
    query = query.where(SubjectRow.cycle_id == notice.cycle_id, Proposal.state == "screened_out")
    return set(db.session.scalars(query.where(~exists().where(ScreeningAppeal.proposal_id == Proposal.id))))


def is_latest_open_rerun() -> ColumnElement[bool]:
    """Match an unmet demand for a new text that is its proposal's newest, whose deadline applies."""
    later = get_alias(Rerun, "later")
    newer = exists().where(later.proposal_id == Rerun.proposal_id, later.id > Rerun.id).correlate(Rerun)
    return Rerun.settled_at.is_(None) & ~newer


def list_open_reruns() -> list[Rerun]:
    """Return the outstanding demands for a new text version that still block a proposal, oldest first."""
    query = (
        select(Rerun)
        .join(Proposal, Proposal.id == Rerun.proposal_id)
        .where(is_latest_open_rerun(), Proposal.state.in_(("screened_in", "deliberating")))
    )
    return list(db.session.scalars(query.order_by(Rerun.at, Rerun.id)))


def select_not_begun(now: Moment) -> Select[Phase]:
    """Build a query for started deliberation phases whose cycles still have proposals in ``screened_in``."""
    return _select_phases_with_proposals("deliberating", "screened_in").where(Phase.starts_at <= now)


def may_begin(now: datetime) -> list[tuple[int, datetime]]:
    """Return (proposal id, ready since) for eligible proposals that can now enter deliberation."""
    return [(row[0], _get_latest(row[1], row[2])) for row in db.session.execute(select_may_begin(now))]


def select_may_begin(now: Moment) -> Select[int, datetime | None, datetime]:
    """Build the query for proposals that passed screening and can enter deliberation: their public notice (D1) is
    over, no new text is owed and the phase has started. Selects id, release time and phase start.
    """
    newer = get_alias(Notice, "newer D1")
    listed = get_alias(NoticeSubject, "newer D1")
    superseded = exists().where(
        listed.subject_id == Proposal.id,
        listed.notice_id == newer.id,
        newer.kind == "D1",
        newer.id > Notice.id,
    )
    owed = exists().where(Rerun.proposal_id == Proposal.id, Rerun.settled_at.is_(None))
    return (
        select(Proposal.id, NoticeSubject.released_at, Phase.starts_at)
        .join(NoticeSubject, NoticeSubject.subject_id == Proposal.id)
        .join(Notice, Notice.id == NoticeSubject.notice_id)
        .join(Phase, (Phase.cycle_id == Notice.cycle_id) & (Phase.name == "deliberating"))
        .where(Proposal.state == "screened_in", Notice.kind == "D1")
        .where(NoticeSubject.released_at.is_not(None), Phase.starts_at <= now, ~superseded, ~owed)
        .order_by(Proposal.id)
    )


def approvals() -> dict[str, WaitingProposal]:
    """Return the winners that await approval after notice D3, by their overdue-approval job key."""
    released = select_result_release_time()
    query = (
        select(Proposal.id, released, Cycle, approval_key())
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(Proposal.state == "selected", released.is_not(None))
        .order_by(Proposal.id)
    )
    return {row[3]: WaitingProposal(row[0], _get_latest(row[1]), row[2]) for row in db.session.execute(query)}


def _get_latest(*instants: datetime | None) -> datetime:
    return max(at for at in instants if at is not None)
