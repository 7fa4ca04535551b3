"""Queries for phone submissions and the supervisor's mobile task list."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime
from typing import Any, NamedTuple

from sqlalchemy import Select, and_, func, or_, select
from sqlalchemy.orm import undefer

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.db.query_cache import built_once
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Milestone, MilestoneCheck
from micro_projects.execution.project.hook_queries import has_interest
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.extensions import db
from micro_projects.supervision.oversight import hookspecs as oversight_hookspecs
from micro_projects.supervision.oversight import rules
from micro_projects.supervision.oversight.findings import review_queries
from micro_projects.supervision.oversight.models import Finding, Supervisor
from micro_projects.supervision.oversight.phone.models import PhoneEntry
from micro_projects.supervision.oversight.visits.models import Inspection
from micro_projects.supervision.oversight.visits.report_models import SupervisorReport
from micro_projects.web import context


def address_of(key: str, person_id: int) -> str:
    """Return the URL of the record that the person submitted under an idempotency key, or an empty string."""
    query = (
        select(Inspection.code, SubjectRow.code, Milestone.number, PhoneEntry.turn_id, Contract.ended_at)
        .select_from(PhoneEntry)
        .outerjoin(Inspection, Inspection.id == PhoneEntry.inspection_id)
        .outerjoin(MilestoneCheck, MilestoneCheck.id == PhoneEntry.check_id)
        .outerjoin(Milestone, Milestone.id == MilestoneCheck.milestone_id)
        .outerjoin(Contract, Contract.id == Milestone.contract_id)
        .outerjoin(SubjectRow, SubjectRow.id == Milestone.project_id)
        .where(PhoneEntry.key == key, PhoneEntry.person_id == person_id)
    )
    row = db.session.execute(query).one_or_none()
    if row is None:
        return ""
    visit, project, number, turn, ended = row
    if ended is not None:  # the milestone number now belongs to the next contractor
        return f"/projects/{project}"
    if turn is not None:
        return str(oversight_hookspecs.get_service_request_url(turn))
    return f"/inspections/{visit}" if visit else f"/projects/{project}/milestones/{number}"


def newest_check(milestone_id: int, person_id: int) -> int:
    query = select(func.max(MilestoneCheck.id)).where(
        MilestoneCheck.milestone_id == milestone_id, MilestoneCheck.by_id == person_id
    )
    return db.session.scalars(query).one()


def of_visit(inspection_id: int) -> PhoneEntry | None:
    """Return the phone submission of a visit, or None if it was entered on the ordinary page."""
    return db.session.scalar(select(PhoneEntry).where(PhoneEntry.inspection_id == inspection_id))


class SupervisedProject(NamedTuple):
    """A project that the user supervises or still owes a report on."""

    code: str
    title: str
    location: str
    project_state: str
    seat: Supervisor
    seen_on: date | None
    """The date of the last visit by any supervisor."""
    stands_aside: bool = False


def list_supervised_projects(person_id: int) -> Sequence[SupervisedProject]:
    return [SupervisedProject(*row) for row in db.session.execute(*_select_own(person_id))]


@built_once
def _select_own(person_id: int) -> Select[*tuple[Any, ...]]:
    """Select the projects that a person supervises or owes a report on."""
    seen = (
        select(func.max(Inspection.visited_on))
        .where(Inspection.project_id == Supervisor.project_id, Inspection.shows == "")
        .correlate(Supervisor)
        .scalar_subquery()
    )
    written = select(SupervisorReport.at).where(SupervisorReport.supervisor_id == Supervisor.id).exists()
    return (
        select(SubjectRow.code, Project.title, Project.location, Project.state, Supervisor, seen)
        .add_columns(has_interest(person_id))
        .join(Project, Project.id == Supervisor.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(
            Supervisor.person_id == person_id,
            or_(
                and_(Supervisor.state == "serving", Project.state.not_in(rules.REPORTING)),
                and_(Supervisor.asked_at.is_not(None), ~written),
            ),
        )
        .order_by(Supervisor.id)
        .limit(50)
    )


class PendingTask(NamedTuple):
    project_id: int
    what: str
    title: str
    due_at: datetime | None
    number: int | None
    """The milestone's number, for an inspection."""
    evidence: str | None


def turns(project_ids: Sequence[int], person_id: int = 0) -> Sequence[PendingTask]:
    """Return pending supervisor tasks, earliest due first, except where the person has a conflict."""
    query = (
        select(
            ProjectTask.project_id,
            ProjectTask.what,
            ProjectTask.title,
            ProjectTask.due_at,
            Milestone.number,
            Milestone.evidence,
        )
        .join(Project, Project.id == ProjectTask.project_id)
        .outerjoin(Milestone, (Milestone.id == ProjectTask.ref_id) & (ProjectTask.what == "inspect"))
        .where(
            ProjectTask.project_id.in_(project_ids),
            ProjectTask.holder == "supervisor",
            ProjectTask.met_at.is_(None),
        )
        .where(~has_interest(person_id))
        .order_by(ProjectTask.due_at, ProjectTask.id)
    )
    return [PendingTask(*row) for row in db.session.execute(query)]


def answered(person_id: int) -> Sequence[Finding]:
    return db.session.scalars(*_select_awaiting_review(person_id, review_queries.day(context.now()))).all()


@built_once
def _select_awaiting_review(person_id: int, today: date) -> Select[Finding]:
    query = select(Finding).options(undefer(Finding.told)).join(SubjectRow, SubjectRow.id == Finding.id)
    return query.where(review_queries.waits_for(person_id, today)).order_by(Finding.due_at).limit(50)
