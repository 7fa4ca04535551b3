"""What 我的 shows a resident: votes to cast, bookings and their own proposals."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, case, func, select

from micro_projects.db.query_cache import built_once
from micro_projects.execution.activities.queries import Listing, list_for_person
from micro_projects.execution.project.card_queries import UNFINISHED, select_photo
from micro_projects.execution.project.ending import get_resident_status
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.listing.queries import STOPPED
from micro_projects.proposals.notice_queries import find_provisional
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.status_labels import PROVISIONAL, STEPS, TONES, get_state_label
from micro_projects.voting.rounds.models import Round
from micro_projects.voting.rounds.queries import select_to_vote


class OwnProposal(NamedTuple):
    """A proposal with its latest picture and its status, which is its project's once it has one."""

    proposal: Proposal
    photo: str | None
    label: str
    tone: str


class OwnRecords(NamedTuple):
    reader: Actor
    votes: Sequence[Round]
    bookings: Sequence[Listing]
    """Those still to come or to be rated."""
    proposals: Sequence[OwnProposal]


def load_own_records(actor: Actor, now: datetime) -> OwnRecords:
    to_vote = select_to_vote([roll.entry_id for roll in actor.rolls], now)
    return OwnRecords(
        reader=actor,
        votes=db.session.scalars(to_vote.where(Round.resolve_by == "residents")).all(),
        bookings=[
            listing for listing in list_for_person(actor.id, now) if not listing.is_over or listing.can_rate
        ],
        proposals=_list_proposals(actor.id),
    )


@built_once
def _select_proposals(author_id: int) -> Select[*tuple[Any, ...]]:
    return (
        select(
            Proposal,
            func.coalesce(select_photo(), photo_queries.first(Proposal.id)),
            case(
                (UNFINISHED, case((Project.in_use_on.is_(None), "stopped"), else_="unfinished")),
                else_=Project.state,
            ),
            STOPPED,
        )
        .outerjoin_from(Proposal, Project, Project.proposal_id == Proposal.id)
        .where(Proposal.author_id == author_id)
        .order_by(Proposal.id.desc())
    )


def _list_proposals(author_id: int) -> list[OwnProposal]:
    rows = db.session.execute(*_select_proposals(author_id))
    return [
        OwnProposal(proposal, photo, *_get_status(proposal, project_state, is_stopped=bool(stopped)))
        for proposal, photo, project_state, stopped in rows
    ]


def _get_status(proposal: Proposal, project_state: str | None, *, is_stopped: bool) -> tuple[str, str]:
    if is_stopped:
        return STEPS["proposal.stop"], "ended"
    if project_state and proposal.state in ("approved", "ratified"):
        return get_resident_status(project_state)
    if proposal.code in find_provisional([proposal.state]):
        return PROVISIONAL, "running"
    return get_state_label(proposal.state, proposal.prior_review), TONES.get(proposal.state, "ended")
