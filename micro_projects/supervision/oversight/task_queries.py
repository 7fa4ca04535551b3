"""Queries behind the supervision tasks."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, Executable, ScalarSelect, and_, case, false, func, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.expressions import in_or_below
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contracts.models import Contract
from micro_projects.execution.project.hook_queries import has_interest
from micro_projects.execution.project.machine import MACHINE as PROJECT
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.tasks import MOST
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.page_queries import is_impartial
from micro_projects.supervision.oversight.findings import review_queries
from micro_projects.supervision.oversight.findings.rules import ANY_HANDLER, HANDLERS, OFFICES, SUPERIORS
from micro_projects.supervision.oversight.models import Consent, Finding, Supervision, Supervisor
from micro_projects.supervision.oversight.panel.models import PanelVolunteer
from micro_projects.supervision.oversight.panel.rules import FINISHED
from micro_projects.supervision.oversight.rules import RAISED_AS
from micro_projects.web import context


class ProjectSupervision(NamedTuple):
    """A project with its call for supervisors, and whether the user serves on it."""

    code: str
    title: str
    call: Supervision
    serves: bool


def list_draws_to_prepare(actor: Actor, now: datetime) -> Sequence[ProjectSupervision]:
    """Return the projects in the actor's areas whose call for volunteer supervisors has closed and whose random
    draw must be prepared, or for which a panel has found nobody.
    """
    return [
        ProjectSupervision(row[0], row[1], row[2], False)
        for row in db.session.execute(*_select_draws_to_prepare(actor, now))
    ]


@built_once
def _select_draws_to_prepare(actor: Actor, now: datetime) -> Executable:
    """Build the query for projects in the actor's areas whose supervisor draw must be prepared."""
    return (
        select(SubjectRow.code, Project.title, Supervision)
        .join(Project, Project.id == Supervision.project_id)
        .join(SubjectRow, SubjectRow.id == Supervision.project_id)
        .where(
            Supervision.lot_due_at.is_not(None) | _is_vacant(),
            Supervision.consent_until <= now,
            Project.state.not_in(PROJECT.finals),
            in_or_below(SubjectRow.path, actor.paths("worker", "moderator")),
        )
        .order_by(Supervision.lot_due_at)
        .limit(MOST)
    )


def _is_vacant() -> ColumnElement[bool]:
    """Return the SQL condition that a panel has found nobody for a project that still needs a supervisor."""
    return Supervision.vacant_since.is_not(None) & Project.state.not_in(FINISHED)


def own_projects(actor: Actor, now: datetime) -> Sequence[ProjectSupervision]:
    """Return the projects that the actor supervises, and open calls in their community that they could still join."""
    return [ProjectSupervision(*row) for row in db.session.execute(*_select_own_projects(actor, now))]


@built_once
def _select_own_projects(actor: Actor, now: datetime) -> Executable:
    """Build the query for projects that the actor supervises or can still volunteer to supervise.

    Selects code, title, the call for supervisors and whether they serve.
    """
    serves = select(Supervisor.id).where(
        Supervisor.project_id == Supervision.project_id,
        Supervisor.person_id == actor.id,
        Supervisor.state == "serving",
    )
    answered = select(Consent.person_id).where(
        Consent.project_id == Supervision.project_id, Consent.person_id == actor.id
    )
    joined_panel = select(PanelVolunteer.person_id).where(
        PanelVolunteer.panel_id == Supervision.panel_id, PanelVolunteer.person_id == actor.id
    )
    can_volunteer = and_(
        (Supervision.consent_until > now) | _is_vacant(),
        ~joined_panel.exists(),
        SubjectRow.place_id.in_([roll.place_id for roll in actor.rolls]),
        ~answered.exists(),
        Project.proposal_id.is_(None)
        | select(Proposal.id).where(Proposal.id == Project.proposal_id, is_impartial(actor.id)).exists(),
    )
    if "supervisor" in actor.roles:
        can_volunteer &= _select_supervised_count(actor.id) < Supervision.load
    return (
        select(SubjectRow.code, Project.title, Supervision, serves.exists())
        .join(Project, Project.id == Supervision.project_id)
        .join(SubjectRow, SubjectRow.id == Supervision.project_id)
        .where(or_(and_(serves.exists(), ~has_interest(actor.id)), can_volunteer))
        .order_by(Supervision.consent_until)
        .limit(MOST)
    )


def _select_supervised_count(person_id: int) -> ScalarSelect[int]:
    """Return a subquery counting the unfinished projects that a person supervises."""
    seat, project = get_alias(Supervisor, "seat"), get_alias(Project, "its")
    query = select(func.count()).select_from(seat).join(project, project.id == seat.project_id)
    query = query.where(
        seat.person_id == person_id, seat.state == "serving", project.state.not_in(PROJECT.finals)
    )
    return query.scalar_subquery()


def findings(actor: Actor, now: datetime | None = None) -> Sequence[Finding]:
    """Return the findings awaiting the actor's answer or review, earliest due first."""
    return [finding for finding, own in list_finding_tasks(actor, now or context.now()) if own]


def list_finding_tasks(actor: Actor, now: datetime) -> list[tuple[Finding, bool]]:
    """Return the findings that the actor must answer or review (True), then overdue ones to chase (False)."""
    rows = db.session.execute(*_select_finding_tasks(actor, review_queries.day(now), now))
    return [(finding, bool(own)) for finding, own in rows]


@built_once
def _select_finding_tasks(actor: Actor, today: date, now: datetime) -> Executable:
    """Build the query for `list_finding_tasks`."""
    to_review = review_queries.waits_for(actor.id, today) if actor.roles & RAISED_AS.keys() else false()
    awaits_actor = or_(_awaits_answer(actor), to_review)
    to_chase = and_(Finding.due_at <= now, in_or_below(SubjectRow.path, actor.paths(*SUPERIORS)))
    is_own = case((awaits_actor, 1), else_=0).label("own")
    query = select(Finding, is_own).join(SubjectRow, SubjectRow.id == Finding.id)
    query = query.where(Finding.state.in_(("raised", "answered")), or_(awaits_actor, to_chase))
    return query.order_by(is_own.desc(), Finding.due_at).limit(MOST)


def _awaits_answer(actor: Actor) -> ColumnElement[bool]:
    """Return the SQL condition that one of the actor's offices has yet to answer a finding."""
    contracts = (
        select(Contract.project_id)
        .join(Contractor, Contractor.id == Contract.contractor_id)
        .where(Contractor.person_id == actor.id, Contract.ended_at.is_(None))
    )
    conditions = []
    for office in sorted(actor.roles & OFFICES.keys()):
        awaited = Finding.awaiting.contains(office)
        unnamed = Finding.awaiting.contains(ANY_HANDLER) & ~Finding.addressees.contains(office)
        if office in HANDLERS:
            awaited |= unnamed
        elif office == "finance":  # not stored as an addressee by earlier releases
            awaited |= unnamed & Finding.payment.is_not(None)
        if office == "contractor":
            conditions.append(awaited & Finding.about_id.in_(contracts))
        else:
            conditions.append(awaited & in_or_below(SubjectRow.path, actor.paths(office)))
    return and_(Finding.state == "raised", Finding.raised_by != actor.id, or_(false(), *conditions))
