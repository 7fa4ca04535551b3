"""Queries for a panel's volunteers, projects and workload."""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Sequence
from datetime import datetime

from sqlalchemy import select

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Account, RollEntry
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.supervision.oversight import queries as oversight_queries
from micro_projects.supervision.oversight.models import Supervision, Supervisor
from micro_projects.supervision.oversight.panel.models import PanelVolunteer, SupervisorPanel
from micro_projects.supervision.oversight.panel.rules import FINISHED


def get_member_code(panel: SupervisorPanel, person_id: int) -> str:
    """Return the code that stands for a person in the panel's public entries, and means nothing elsewhere."""
    return people_queries.vault().index("supervisor_panel", f"{panel.cycle_id}:{person_id}").hex()[:16]


def list_applications(panel: SupervisorPanel) -> Sequence[PanelVolunteer]:
    query = select(PanelVolunteer).where(PanelVolunteer.panel_id == panel.cycle_id)
    return db.session.scalars(query.order_by(PanelVolunteer.rank)).all()


def has_volunteered(panel: SupervisorPanel, person_id: int) -> bool:
    query = select(PanelVolunteer.rank).filter_by(
        panel_id=panel.cycle_id, person_id=person_id, withdrawn_at=None
    )
    return db.session.scalar(query) is not None


def list_volunteers(project: Project, now: datetime) -> list[int]:
    """Return, in order, the volunteers of a project's panel who are still on the roll and hold no barring role."""
    query = (
        select(PanelVolunteer.person_id)
        .join(RollEntry, RollEntry.person_id == PanelVolunteer.person_id)
        .join(Account, Account.person_id == PanelVolunteer.person_id)
        .where(PanelVolunteer.panel_id == project.cycle_id, PanelVolunteer.withdrawn_at.is_(None))
        .where(RollEntry.place_id == project.place_id, RollEntry.removed_at.is_(None))
        .where(Account.closed_at.is_(None))
        .order_by(PanelVolunteer.rank)
    )
    barred = oversight_queries.list_barred_by_role(project.path, now)
    return [person_id for person_id in db.session.scalars(query) if person_id not in barred]


def list_account_holders(people: Collection[int]) -> list[int]:
    """Return those of `people` who have an open account, without which they could record no inspection."""
    query = select(Account.person_id).where(Account.person_id.in_(people), Account.closed_at.is_(None))
    return sorted(db.session.scalars(query))


def list_unfinished_projects(panel: SupervisorPanel) -> Sequence[Project]:
    query = select(Project).join(Supervision, Supervision.project_id == Project.id)
    query = query.where(Supervision.panel_id == panel.cycle_id, Project.state.not_in(FINISHED))
    return db.session.scalars(query.order_by(Project.id)).all()


def count_turns(panel: SupervisorPanel) -> Counter[int]:
    """Count, by person id, the panel's projects that each has been given."""
    query = select(Supervisor.person_id).join(Supervision, Supervision.project_id == Supervisor.project_id)
    return Counter(db.session.scalars(query.where(Supervision.panel_id == panel.cycle_id)).all())


def list_due_reviews(now: datetime) -> Sequence[SupervisorPanel]:
    return db.session.scalars(select(SupervisorPanel).where(SupervisorPanel.review_at <= now)).all()
