"""Which proposals cannot be approved because a meeting is disputed, or a vote that they rest on fell."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import ColumnElement, Select, case, exists, func, null, select, sql

from micro_projects.community.inbox.disputes.models import IS_OPEN, Dispute
from micro_projects.db.query_cache import get_alias
from micro_projects.deliberation.council.motions import repeat_votes
from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal

# By name, since their models belong to a higher package.
_BALLOT = sql.table("round_project", sql.column("round_id"), sql.column("proposal_id"))
_ROUND = sql.table("round", sql.column("id"), sql.column("state"))


def _concerns_proposal() -> ColumnElement[bool]:
    """Return the condition that an `AgendaItem` is about `Proposal`, or about a round with it that is not void."""
    rounds = select(_ROUND.c.id).where(_ROUND.c.id == _BALLOT.c.round_id, _ROUND.c.state != "void")
    rounds = rounds.where(_BALLOT.c.proposal_id == Proposal.id).correlate(Proposal)
    return (AgendaItem.subject_id == Proposal.id) | AgendaItem.subject_id.in_(rounds)


def select_hold_ends() -> Select[datetime | None]:
    """Select when each dispute or fallen vote stopped holding a `Proposal`; NULL until it is decided and repeated."""
    has_fallen = exists().where(Motion.item_id == AgendaItem.id, Motion.awaits_repeat.is_not(None))
    has_fallen = has_fallen.correlate(AgendaItem)
    is_open = Dispute.id.is_not(None) & IS_OPEN
    repeat = get_alias(AgendaItem, "repeated")
    repeated_at = select(func.max(repeat.state_since)).where(
        repeat.subject_id == AgendaItem.subject_id, repeat.purpose == repeat_votes.PURPOSE, has_fallen
    )
    ended_at = func.coalesce(
        repeated_at.correlate(AgendaItem).scalar_subquery(), Dispute.closed_at, AgendaItem.state_since
    )
    holds = (Dispute.session_id == AgendaItem.session_id) & Dispute.holds_approval
    return (
        select(case((~(is_open | has_fallen.where(Motion.awaits_repeat.is_(True))), ended_at), else_=null()))
        .outerjoin_from(AgendaItem, Dispute, holds)
        .where(_concerns_proposal(), AgendaItem.state != "put_off", Dispute.id.is_not(None) | has_fallen)
        .correlate(Proposal)
    )


def check_vote_reversed(proposal_id: int) -> bool:
    """Return whether the council's last word on a proposal, or on its round, was to reject what it had carried."""
    query = (
        select(AgendaItem.subject_id, AgendaItem.purpose, Motion)
        .where(Motion.item_id == AgendaItem.id, Motion.kind == "main", _concerns_proposal())
        .where(Proposal.id == proposal_id, AgendaItem.purpose != "result.void")
        .order_by(Motion.id)
    )
    rows = db.session.execute(query).all()
    fallen = {
        motion.text: (subject_id, purpose)
        for subject_id, purpose, motion in rows
        if motion.state == "voided"
        and purpose != repeat_votes.PURPOSE
        and (motion.ayes or 0) >= (motion.needed or 0)
    }
    is_rejected: dict[tuple[int | None, str] | None, bool] = {}
    for subject_id, purpose, motion in rows:
        if motion.state in ("carried", "granted", "lost", "denied"):
            is_repeat = purpose == repeat_votes.PURPOSE
            question = fallen.get(motion.text) if is_repeat else (subject_id, purpose)
            is_rejected[question] = is_repeat and motion.state in ("lost", "denied")
    return any(is_rejected.get(question) for question in fallen.values())
