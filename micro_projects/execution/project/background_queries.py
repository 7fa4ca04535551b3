"""What a project's page says of its origin: the approved text, its photo, and disputes that are still open."""

from __future__ import annotations

from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import ScalarSelect, Select, func, or_, select
from sqlalchemy.orm import aliased

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.inbox.disputes.models import IS_OPEN, OF_PAPER_RECORD, Dispute
from micro_projects.deliberation.council.sessions.models import AgendaItem, CouncilSession
from micro_projects.execution import hookspecs
from micro_projects.execution.facts.queries import select_facts
from micro_projects.execution.on_screen.acceptance.models import Acceptance, CheckItem, CheckItemEvent
from micro_projects.execution.on_screen.milestones.models import Milestone, MilestoneCheck
from micro_projects.execution.on_screen.procurement.models import Withdrawal
from micro_projects.execution.on_screen.settlement.models import SettlementDraft
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.photo_queries import add_photos
from micro_projects.execution.project.updates.queries import has_updates
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.proposals.photos import queries as photo_queries
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.voting.rounds.models import RoundProject


class Background(NamedTuple):
    """An imported project has neither text nor photo."""

    version: ProposalVersion | None = None
    photo: File | None = None
    disputed_session: str | None = None
    """The code of a session that dealt with the project, while a member disputes its paper record."""
    account_dispute: str | None = None
    """The state of the draft final account, while the contractor disputes it."""
    inspected_at: datetime | None = None
    checked_at: datetime | None = None
    """When a supervisor last inspected a milestone on screen, and an item of the acceptance."""
    has_withdrawn_award: bool = False
    has_dated_photos: bool = False
    has_updates: bool = False
    is_rescoped: bool = False
    """Whether a change altered the work or lowered its price."""
    before: File | None = None
    after: File | None = None
    latest: File | None = None
    """As in `Photos`."""


def add_background(query: Select[*tuple[Any, ...]]) -> Select[*tuple[Any, ...]]:
    """Append the fields of `Background` to a query of `Project` and its latest `Acceptance`."""
    photo = aliased(File)
    current_version = select(Proposal.version).where(Proposal.id == Project.proposal_id).correlate(Project)
    account_dispute = select(SettlementDraft.state).where(
        SettlementDraft.project_id == Project.id,
        SettlementDraft.state.in_(("disputed", "answered", "insisted")),
        Project.state == "settling",
    )
    inspected_at = (
        select(func.max(MilestoneCheck.at))
        .join_from(Milestone, MilestoneCheck, MilestoneCheck.milestone_id == Milestone.id)
        .where(Milestone.project_id == Project.id, MilestoneCheck.kind == "inspection")
    )
    checked_at = (
        select(func.max(CheckItemEvent.at))
        .join_from(CheckItem, CheckItemEvent, CheckItemEvent.item_id == CheckItem.id)
        .where(CheckItem.acceptance_id == Acceptance.id, CheckItemEvent.kind != "answered")
    )
    withdrawn = select(Withdrawal.id).where(
        Withdrawal.project_id == Project.id, Withdrawal.award_id.is_not(None), Withdrawal.state == "confirmed"
    )
    changes = select_facts("change").c
    rescoping = select(changes.project_id).where(
        changes.project_id == Project.id, changes.changes_scope | (changes.amount < ZERO)
    )
    return add_photos(
        query.add_columns(
            ProposalVersion,
            photo,
            _select_disputed_session(),
            account_dispute.correlate(Project).scalar_subquery(),
            inspected_at.correlate(Project).scalar_subquery(),
            checked_at.correlate(Acceptance).scalar_subquery(),
            withdrawn.correlate(Project).exists(),
            hookspecs.select_posted_photo(Project.id, None).is_not(None),
            has_updates(),
            rescoping.correlate(Project).exists(),
        )
        .outerjoin(
            ProposalVersion,
            (ProposalVersion.proposal_id == Project.proposal_id)
            & (ProposalVersion.number == current_version.scalar_subquery()),
        )
        .outerjoin(photo, photo.token == photo_queries.first(Project.proposal_id).correlate(Project))
    )


def _select_disputed_session() -> ScalarSelect[str]:
    """Look among the sessions on the project, its proposal and the result that selected it."""
    session = aliased(SubjectRow)
    rounds = select(RoundProject.round_id).where(RoundProject.proposal_id == Project.proposal_id)
    return (
        select(session.code)
        .join_from(Dispute, session, session.id == Dispute.session_id)
        .join(AgendaItem, AgendaItem.session_id == Dispute.session_id)
        .where(
            IS_OPEN,
            OF_PAPER_RECORD,
            or_(
                AgendaItem.subject_id.in_((Project.id, Project.proposal_id)),
                AgendaItem.subject_id.in_(rounds.correlate(Project)),
            ),
        )
        .order_by(Dispute.session_id)
        .limit(1)
        .correlate(Project)
        .scalar_subquery()
    )


def find_termination_vote(project_id: int, entered_at: datetime) -> datetime:
    """Return when the council decided on the termination. A meeting on paper is entered after it ended."""
    query = (
        select(CouncilSession.ended_at)
        .join(AgendaItem, AgendaItem.session_id == CouncilSession.id)
        .where(AgendaItem.subject_id == project_id, AgendaItem.purpose == "project.terminate")
        .where(AgendaItem.state == "decided")
        .order_by(AgendaItem.id.desc())
    )
    return min(db.session.scalar(query.limit(1)) or entered_at, entered_at)
