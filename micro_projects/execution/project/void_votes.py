"""Whether a council vote on which a project rests fell with a corrected attendance (invariant 7)."""

from __future__ import annotations

from sqlalchemy import ColumnElement, Exists, exists, or_

from micro_projects.db.query_cache import get_alias
from micro_projects.deliberation.council.sessions.models import AgendaItem, Motion
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project import queries
from micro_projects.execution.project.machine import TERMINABLE
from micro_projects.execution.project.models import Project
from micro_projects.voting.rounds.models import RoundProject


def is_awaiting_vote() -> ColumnElement[bool]:
    """Return the SQL condition that such a vote on the outer `Project` has yet to be repeated."""
    return _has_fallen_vote(Motion.awaits_repeat.is_(True))


def is_reversed() -> ColumnElement[bool]:
    """Return the SQL condition that the new vote was lost, and nothing has settled what becomes of the project.

    A decision on terminating it does, either way, and so does undoing a variation. Accepted work is simply paid.
    """
    repeat = get_alias(Motion, "repeat")
    item = get_alias(AgendaItem, "repeat")
    is_decided = exists().where(
        Termination.project_id == Project.id,
        Termination.contract_id.is_(None),
        (Termination.carried_at >= repeat.state_since)
        | (Termination.carried & Termination.closed_at.is_(None)),
    )
    is_undone = exists().where(
        AgendaItem.subject_id == Project.id,
        Variation.project_id == Project.id,
        Variation.state.not_in(queries.OPEN_VARIATIONS),
        or_(
            (Variation.state == "effective") & (Variation.proposed_at >= repeat.state_since),
            (Variation.state != "effective")
            & Motion.declared_at.between(Variation.proposed_at, Variation.state_since),
        ),
    )
    return Project.state.in_(TERMINABLE) & _has_fallen_vote(
        item.subject_id == AgendaItem.subject_id,
        item.purpose == "motion.repeat",
        repeat.item_id == item.id,
        # The hashes differ if the title was masked between the two votes.
        (repeat.text_hash == Motion.text_hash)
        | ((repeat.text == Motion.text) & (repeat.text_facts == Motion.text_facts)),
        repeat.state.in_(("lost", "denied")),
        ~is_decided.correlate_except(Termination),
        ~is_undone.correlate_except(Variation),
    )


def _has_fallen_vote(*conditions: ColumnElement[bool]) -> ColumnElement[bool]:
    """Look for a void vote that had carried, on the project, its proposal or the result that selected it."""
    fallen: Exists = (
        exists()
        .where(
            Motion.item_id == AgendaItem.id,
            Motion.state == "voided",
            Motion.kind == "main",
            Motion.ayes >= Motion.needed,
            AgendaItem.purpose.not_in(("project.terminate", "result.void")),
            *conditions,
        )
        .correlate(Project)
    )
    return or_(
        fallen.where(AgendaItem.subject_id.in_((Project.id, Project.proposal_id))),
        fallen.where(
            RoundProject.proposal_id == Project.proposal_id, AgendaItem.subject_id == RoundProject.round_id
        ),
    )
