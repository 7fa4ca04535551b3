"""The consistency check for invariant 9: supervisors were drawn and do not supervise their own projects."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import and_, exists, or_, select

from micro_projects.community.journal.models import SubjectRow
from micro_projects.disclosure.log.models import Lot, LotPlace
from micro_projects.execution.firms.models import Contractor
from micro_projects.execution.procurement.models import Award
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.supervision.oversight.models import Supervisor

CHECK = "9 three people"


def seats() -> Iterator[Finding]:
    """Yield a finding for each supervisor who is the project's author or contractor, or was not drawn for it."""
    contracts_for = exists().where(
        Award.project_id == Supervisor.project_id,
        Award.cancelled_at.is_(None),
        Award.contractor_id == Contractor.id,
        Contractor.person_id == Supervisor.person_id,
        Supervisor.state == "serving",
    )
    drawn = exists().where(
        Lot.id == Supervisor.lot_id,
        Lot.drawn_at.is_not(None),
        Lot.purpose == "supervisors",
        Lot.subject_id == Supervisor.project_id,
        LotPlace.lot_id == Lot.id,
        LotPlace.member_id == Supervisor.person_id,
    )
    query = (
        select(SubjectRow.code, Supervisor.person_id)
        .join(Project, Project.id == Supervisor.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(or_(Project.author_id == Supervisor.person_id, and_(contracts_for), ~drawn))
    )
    for code, person in db.session.execute(query):
        yield Finding(CHECK, f"project {code}: person {person} may not supervise it")


CHECKS = (seats,)
