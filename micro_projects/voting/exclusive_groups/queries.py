"""Queries for exclusive groups and the proposals that can still join one."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field

from sqlalchemy import ColumnElement, Select, and_, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.extensions import db
from micro_projects.kernel.refusal import require_found
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.voting.exclusive_groups.models import ExclusiveGroup, ExclusiveMember
from micro_projects.voting.exclusive_groups.rules import NO_GROUP
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.rules import WAITING

ALIVE = (*WAITING, "advanced", "on_ballot")
"""Proposal states from which the next ballot can still be reached."""
TAKEN = ("approved", "refused", "reconsidering")
"""Proposal states that take a group's one slot: funded or possibly funded, and not undone by voiding a round."""


@dataclass(frozen=True, slots=True)
class Group:
    number: int
    reason: str
    members: list[Proposal] = field(default_factory=list)


def list_active_groups(cycle_id: int) -> list[Group]:
    groups: dict[int, Group] = {}
    for group, proposal in db.session.execute(*_select_active_groups(cycle_id)):
        groups.setdefault(group.number, Group(group.number, group.reason)).members.append(proposal)
    return list(groups.values())


@built_once
def _select_active_groups(cycle_id: int) -> Select[ExclusiveGroup, Proposal]:
    return (
        select(ExclusiveGroup, Proposal)
        .join(ExclusiveMember, ExclusiveMember.group_id == ExclusiveGroup.id)
        .join(Proposal, Proposal.id == ExclusiveMember.proposal_id)
        .where(ExclusiveGroup.cycle_id == cycle_id, ExclusiveGroup.ended_at.is_(None))
        .order_by(ExclusiveGroup.number, Proposal.id)
    )


def place_taken() -> ColumnElement[bool]:
    """Match a proposal whose exclusive rival is approved, or refused but still open to review."""
    own_member = get_alias(ExclusiveMember, "own")
    other_member = get_alias(ExclusiveMember, "other")
    rival = get_alias(Proposal, "rival")
    query = select(own_member.group_id).join(other_member, other_member.group_id == own_member.group_id)
    query = query.join(rival, rival.id == other_member.proposal_id).where(rival.state.in_(TAKEN))
    query = query.where(
        own_member.proposal_id == Proposal.id, own_member.ended_at.is_(None), rival.id != Proposal.id
    )
    return query.correlate(Proposal).exists()


def excluded(proposal_ids: Sequence[int]) -> set[int]:
    """Return the given proposal ids whose exclusive group's one slot is taken by another proposal."""
    return set(db.session.scalars(select(Proposal.id).where(Proposal.id.in_(proposal_ids), place_taken())))


def list_ungrouped_proposals(cycle_id: int) -> Sequence[Proposal]:
    """Return the cycle's proposals that may still reach the ballot and are in no exclusive group, sorted by code."""
    query = (
        select(Proposal)
        .join(SubjectRow, SubjectRow.id == Proposal.id)
        .outerjoin(
            ExclusiveMember,
            and_(ExclusiveMember.proposal_id == Proposal.id, ExclusiveMember.ended_at.is_(None)),
        )
        .where(SubjectRow.cycle_id == cycle_id, Proposal.state.in_(ALIVE), ExclusiveMember.group_id.is_(None))
        .order_by(SubjectRow.code)
    )
    return db.session.scalars(query).all()


def group_or_404(cycle_id: int, number: int) -> ExclusiveGroup:
    query = select(ExclusiveGroup).where(ExclusiveGroup.cycle_id == cycle_id, ExclusiveGroup.number == number)
    return require_found(db.session.scalar(query), NO_GROUP)


def members(group_id: int) -> Sequence[ExclusiveMember]:
    return db.session.scalars(select(ExclusiveMember).where(ExclusiveMember.group_id == group_id)).all()


def next_number(cycle_id: int) -> int:
    query = select(func.max(ExclusiveGroup.number)).where(ExclusiveGroup.cycle_id == cycle_id)
    return (db.session.scalar(query) or 0) + 1


def is_frozen(cycle_id: int) -> bool:
    """Return whether the cycle has a running or adopted round, which locks its exclusive groups."""
    query = select(Round.id).join(SubjectRow, SubjectRow.id == Round.id)
    query = query.where(SubjectRow.cycle_id == cycle_id, Round.state != "void")
    query = query.where(~Round.simplified | (Round.state != "adopted"))  # the standard round is still to come
    return db.session.scalar(query.limit(1)) is not None
