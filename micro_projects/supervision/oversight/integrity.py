"""Consistency checks: supervisors were drawn and are independent (invariant 9); recoveries are in the ledger (8)."""

from __future__ import annotations

from collections.abc import Iterator

from sqlalchemy import and_, exists, or_, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.people.models import RoleHolding
from micro_projects.disclosure.log.models import DrawEntrant, RandomDraw
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.money.funds.income_reversals.queries import of_cycle
from micro_projects.execution.money.funds.models import Posting
from micro_projects.execution.on_screen.payments.models import Recovery
from micro_projects.execution.on_screen.procurement.models import Award
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.check_result import Finding
from micro_projects.supervision.oversight.models import Supervision, Supervisor
from micro_projects.supervision.oversight.panel.models import PanelVolunteer, SupervisorPanel
from micro_projects.supervision.oversight.rules import NAMED_TIER

CHECK = "9 three people"


def seats() -> Iterator[Finding]:
    """Yield a finding for each supervisor who is the project's author or contractor, or was not drawn or assigned."""
    contracts_for = exists().where(
        Award.project_id == Supervisor.project_id,
        Award.cancelled_at.is_(None),
        Award.contractor_id == Contractor.id,
        Contractor.person_id == Supervisor.person_id,
        Supervisor.state == "serving",
    )
    drawn = exists().where(
        RandomDraw.id == Supervisor.lot_id,
        RandomDraw.drawn_at.is_not(None),
        RandomDraw.purpose == "supervisors",
        RandomDraw.subject_id == Supervisor.project_id,
        DrawEntrant.lot_id == RandomDraw.id,
        DrawEntrant.member_id == Supervisor.person_id,
    )
    has_panel = exists().where(
        Supervision.project_id == Supervisor.project_id,
        SupervisorPanel.cycle_id == Supervision.panel_id,
        SupervisorPanel.formed_at.is_not(None) | (Supervisor.tier == NAMED_TIER),
    )
    volunteered = exists().where(
        PanelVolunteer.panel_id == SubjectRow.cycle_id, PanelVolunteer.person_id == Supervisor.person_id
    )
    stood_in = exists().where(
        RoleHolding.person_id == Supervisor.person_id, RoleHolding.role == "council_member"
    )
    assigned = has_panel & (volunteered | stood_in)
    query = (
        select(SubjectRow.code, Supervisor.person_id)
        .join(Project, Project.id == Supervisor.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(or_(Project.author_id == Supervisor.person_id, and_(contracts_for), ~(drawn | assigned)))
    )
    for code, person in db.session.execute(query):
        yield Finding(
            CHECK,
            f"project {code}: person {person} supervises it, but is its author or contractor, or was not drawn",
        )


def check_recoveries() -> Iterator[Finding]:
    query = select(SubjectRow.code, Recovery.amount, Posting).join_from(Recovery, Posting)
    rows = db.session.execute(query.join(SubjectRow, SubjectRow.id == Recovery.finding_id)).all()
    cycles = {posting.cycle_id for _, _, posting in rows}
    posted = {entry.first.posting.id: entry.amount for cycle in cycles for entry in of_cycle(cycle)}
    for code, amount, posting in rows:
        if posting.act != "reclaim" or posted.get(posting.id, posting.amount) != amount:
            yield Finding("8 ledger", f"finding {code}: its recovery differs from posting {posting.number}")


CHECKS = (seats, check_recoveries)
