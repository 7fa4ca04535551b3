"""Queries for imported projects."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.db.expressions import in_or_below
from micro_projects.execution.imported import rules
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import require_found


def get_by_code(code: str) -> ImportedProject:
    """Return an imported project by its own code or that of its continuation. Raises `Refused` (404)."""
    continued = select(SubjectRow.id).where(SubjectRow.kind == "project", SubjectRow.code == code)
    query = select(ImportedProject).where(
        (ImportedProject.code == code) | ImportedProject.project_id.in_(continued)
    )
    return require_found(db.session.scalar(query), rules.NOT_FOUND)


def list_current(place_ids: Collection[int]) -> Sequence[ImportedProject]:
    query = select(ImportedProject).where(
        ImportedProject.place_id.in_(place_ids), ImportedProject.withdrawn_at.is_(None)
    )
    return db.session.scalars(query.order_by(ImportedProject.id)).all()


def count_all(place_id: int) -> int:
    return db.session.scalar(select(func.count()).where(ImportedProject.place_id == place_id)) or 0


def list_own_titles(place_ids: Collection[int]) -> list[tuple[int, int, str]]:
    """Return (community id, year, title) of the projects that were proposed here."""
    query = (
        select(SubjectRow.place_id, Cycle.year, Project.title)
        .join_from(Project, SubjectRow, SubjectRow.id == Project.id)
        .join(Cycle, Cycle.id == SubjectRow.cycle_id)
        .where(SubjectRow.place_id.in_(place_ids), Project.proposal_id.is_not(None))
    )
    return [(place_id, year, title) for place_id, year, title in db.session.execute(query)]


def list_waiting(paths: Sequence[str], limit: int) -> Sequence[ImportedProject]:
    """Return running projects whose balances are unconfirmed."""
    row = ImportedProject
    query = select(row).where(
        in_or_below(row.path, paths),
        row.stage.in_(rules.RUNNING),
        row.project_id.is_(None),
        row.withdrawn_at.is_(None),
    )
    return db.session.scalars(query.order_by(row.id).limit(limit)).all()


def find_imported_contract(project_id: int) -> Contract | None:
    """Return the contract in force if the project brought it along, so that no award stands behind it."""
    query = (
        select(Contract)
        .join(ImportedProject, ImportedProject.project_id == Contract.project_id)
        .where(Contract.project_id == project_id, Contract.award_id.is_(None), Contract.ended_at.is_(None))
        .where(ImportedProject.contracted.is_not(None))
    )
    return db.session.scalar(query)


def find_paid_before(contract: Contract) -> Money:
    """Return what had been paid under a contract before it was imported; zero for one awarded here."""
    query = select(ImportedProject.paid).where(ImportedProject.project_id == contract.project_id)
    return ZERO if contract.award_id else db.session.scalar(query) or ZERO
