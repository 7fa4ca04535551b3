"""Tasks that nobody can do, in projects that an earlier release began with forms which no longer exist."""

from __future__ import annotations

from datetime import datetime

from sqlalchemy import exists, select, update

from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.project.models import Project, ProjectTask
from micro_projects.execution.project.rules import ASKS
from micro_projects.extensions import db

OUTLIVING = ("answer_impression", "draw_evaluation", "evaluate", "terminate_council", "terminate_officer")
"""The tasks that no paper replaces."""
OF_SUPPLIERS = ("deliver", "request_acceptance", "rectify", *ASKS)
IS_PURCHASE = Project.purchase != ""
HAS_PAPER_SUPPLIER = (
    exists()
    .where(Contract.project_id == Project.id, Contract.ended_at.is_(None))
    .where(Contractor.id == Contract.contractor_id, Contractor.on_paper)
    .correlate(Project)
)
"""The SQL condition that staff used to take the contractor's steps for it."""
IS_IMPOSSIBLE = ProjectTask.met_at.is_(None) & (
    (ProjectTask.what == "purchase")
    | (IS_PURCHASE & ProjectTask.what.not_in((*OUTLIVING, "confirm_reversal")))
    | (ProjectTask.what.in_(OF_SUPPLIERS) & HAS_PAPER_SUPPLIER)
)


def end_impossible_tasks(project: Project, now: datetime) -> None:
    tasks = select(ProjectTask.id).join(Project, Project.id == ProjectTask.project_id)
    if task_ids := db.session.scalars(tasks.where(Project.id == project.id, IS_IMPOSSIBLE)).all():
        db.session.execute(update(ProjectTask).where(ProjectTask.id.in_(task_ids)).values(met_at=now))
