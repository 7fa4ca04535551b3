"""Queries behind the supervision tasks."""

from __future__ import annotations

from collections.abc import Collection, Sequence
from datetime import datetime
from typing import Any, NamedTuple

from sqlalchemy import (
    ColumnElement,
    Executable,
    ScalarSelect,
    Select,
    and_,
    case,
    exists,
    func,
    literal,
    or_,
    select,
)

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.scope import Scope
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.execution.next_steps.queries import is_in_scope, select_records
from micro_projects.execution.on_screen.settlement.models import Termination
from micro_projects.execution.project.hook_queries import has_interest
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.tasks import MOST
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import is_impartial
from micro_projects.supervision.oversight.findings.models import PaymentHold
from micro_projects.supervision.oversight.models import Consent, Finding, Supervision, Supervisor
from micro_projects.supervision.oversight.panel.models import PanelVolunteer
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.queries import PURPOSE
from micro_projects.supervision.oversight.rules import NOT_FREE


class ProjectSupervision(NamedTuple):
    """A project with its call for supervisors, and whether the user serves on it."""

    code: str
    title: str
    call: Supervision
    serves: bool


def _is_vacant() -> ColumnElement[bool]:
    """Return the SQL condition that nobody was found for a project that still needs a supervisor."""
    return Supervision.vacant_since.is_not(None) | (Supervision.panel_id.is_not(None) & has_late_inspection())


def own_projects(actor: Actor, now: datetime) -> Sequence[ProjectSupervision]:
    """Return the projects that the actor supervises, and open calls in their community that they could still join."""
    return [ProjectSupervision(*row) for row in db.session.execute(*_select_own_projects(actor, now))]


@built_once
def _select_own_projects(actor: Actor, now: datetime) -> Executable:
    """Select the projects that the actor supervises or can still volunteer to supervise."""
    serves = select(Supervisor.id).where(
        Supervisor.project_id == Supervision.project_id,
        Supervisor.person_id == actor.id,
        Supervisor.state == "serving",
    )
    return (
        select(SubjectRow.code, Project.title, Supervision, serves.exists())
        .join(Project, Project.id == Supervision.project_id)
        .join(SubjectRow, SubjectRow.id == Supervision.project_id)
        .where(
            or_(and_(serves.exists(), ~has_interest(actor.id)), _is_open_to(actor, now)),
            Project.state.not_in(FINISHED),
        )
        .order_by(Supervision.consent_until)
        .limit(MOST)
    )


def _is_open_to(actor: Actor, now: datetime) -> ColumnElement[bool]:
    """Return the SQL condition that the outer `Supervision` is calling for volunteers, and the actor could be one."""
    answered = select(Consent.person_id).where(
        Consent.project_id == Supervision.project_id, Consent.person_id == actor.id
    )
    joined_panel = select(PanelVolunteer.person_id).where(
        PanelVolunteer.panel_id == Supervision.panel_id, PanelVolunteer.person_id == actor.id
    )
    is_open = and_(
        (Supervision.consent_until > now) | _is_vacant(),
        ~joined_panel.exists(),
        SubjectRow.place_id.in_([roll.place_id for roll in actor.rolls]),
        ~answered.exists(),
        Project.proposal_id.is_(None)
        | select(Proposal.id).where(Proposal.id == Project.proposal_id, is_impartial(actor.id)).exists(),
    )
    if "supervisor" in actor.roles:
        is_open &= _select_supervised_count(actor.id) < Supervision.load
    return is_open


def can_volunteer(project: Project, actor: Actor | None, now: datetime) -> bool:
    """Return whether a resident or visitor can apply to supervise the project. A panel takes members at any time."""
    if project.state in FINISHED or (actor and actor.is_bound_by(NOT_FREE)):
        return False
    if actor is None:
        return db.session.scalar(*_select_public_call(project.id, now)) is not None
    return db.session.scalar(*_select_own_call(project.id, actor, now)) is not None


@built_once
def _select_public_call(project_id: int, now: datetime) -> Executable:
    return select(Supervision.project_id).where(
        Supervision.project_id == project_id,
        Supervision.panel_id.is_not(None) | (Supervision.consent_until > now) | _is_vacant(),
    )


@built_once
def _select_own_call(project_id: int, actor: Actor, now: datetime) -> Executable:
    is_member = exists().where(
        PanelVolunteer.panel_id == Supervision.panel_id,
        PanelVolunteer.person_id == actor.id,
        PanelVolunteer.withdrawn_at.is_(None),
    )
    serves = exists().where(
        Supervisor.project_id == project_id, Supervisor.person_id == actor.id, Supervisor.state == "serving"
    )
    return (
        select(Supervision.project_id)
        .join(Project, Project.id == Supervision.project_id)
        .join(SubjectRow, SubjectRow.id == Supervision.project_id)
        .where(Supervision.project_id == project_id, ~serves)
        .where((Supervision.panel_id.is_not(None) & ~is_member) | _is_open_to(actor, now))
    )


def _select_supervised_count(person_id: int) -> ScalarSelect[int]:
    seat = get_alias(Supervisor, "seat")
    project = get_alias(Project, "its")
    query = select(func.count()).select_from(seat).join(project, project.id == seat.project_id)
    query = query.where(seat.person_id == person_id, seat.state == "serving", project.state.not_in(FINISHED))
    return query.scalar_subquery()


def list_calls(scope: Scope) -> Sequence[Any]:
    """Return the unsettled projects with the state of their calls for supervisors."""
    return db.session.execute(*_select_calls(scope.place_ids, scope.code, by_code=bool(scope.code))).all()


@built_once
def _select_calls(place_ids: Sequence[int], code: str, *, by_code: bool) -> Executable:
    call = Supervision
    is_served = exists().where(Supervisor.project_id == Project.id, Supervisor.state == "serving")
    draw_at = select(func.min(RandomDraw.number_due_at)).where(
        RandomDraw.subject_id == func.coalesce(call.panel_id, Project.id),
        RandomDraw.purpose == PURPOSE,
        RandomDraw.drawn_at.is_(None),
    )
    termination = select(Termination.id).where(Termination.project_id == Project.id)
    return (
        select_records()
        .add_columns(
            termination.where(Termination.closed_at.is_(None)).exists().label("is_ending"),
            termination.with_only_columns(func.max(Termination.closed_at)).label("continued_at"),
        )
        .add_columns(call.panel_id, call.consent_until, call.lot_due_at, call.vacant_since)
        .add_columns(
            is_served.label("is_served"),
            draw_at.label("draw_at"),
            has_late_inspection().label("is_neglected"),
        )
        .join(call, call.project_id == Project.id)
        .where(is_in_scope(place_ids, code, by_code), Project.state.not_in(FINISHED))
        .order_by(Project.id)
    )


def has_late_inspection() -> ColumnElement[bool]:
    """Return the SQL condition that the supervisors of the outer `Supervision` were published as late."""
    return exists().where(
        ProjectTask.project_id == Supervision.project_id,
        ProjectTask.holder == "supervisor",
        ProjectTask.met_at.is_(None),
        ProjectTask.overdue_at.is_not(None),
    )


def select_project_relations(project_ids: Select[int]) -> list[Select[int, str, int]]:
    """Select the projects' supervisors, payment holds and open findings."""
    return [
        select(Supervisor.project_id, literal("supervisor"), Supervisor.person_id).where(
            Supervisor.project_id.in_(project_ids), Supervisor.state == "serving"
        ),
        select(PaymentHold.project_id, literal("hold"), PaymentHold.finding_id).where(
            PaymentHold.project_id.in_(project_ids), PaymentHold.lifted_at.is_(None)
        ),
        select(Finding.about_id, literal("defect"), Finding.id).where(
            Finding.about_id.in_(project_ids), Finding.state != "closed", Finding.severity != "question"
        ),
    ]


def select_project_periods(project_ids: Collection[int]) -> list[Select[*tuple[Any, ...]]]:
    """Select when the projects' payments were held, and when their findings were open."""
    closed_at = case((Finding.state == "closed", Finding.state_since))
    return [
        select(PaymentHold.project_id, literal("hold"), PaymentHold.at, PaymentHold.lifted_at).where(
            PaymentHold.project_id.in_(project_ids)
        ),
        select(Finding.about_id, literal("defect"), Finding.raised_at, closed_at).where(
            Finding.about_id.in_(project_ids), Finding.severity != "question"
        ),
    ]


def list_past_supervisors(project_ids: Collection[int]) -> list[tuple[int, int]]:
    """Return (project id, person id) of those who took their seat."""
    query = select(Supervisor.project_id, Supervisor.person_id).where(
        Supervisor.project_id.in_(project_ids), Supervisor.holding_id.is_not(None)
    )
    return [(project_id, person_id) for project_id, person_id in db.session.execute(query)]
