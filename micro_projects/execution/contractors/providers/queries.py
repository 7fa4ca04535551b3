"""Queries for invited providers and their paper documents."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from sqlalchemy import Select, exists, select

from micro_projects.community.files.models import File
from micro_projects.community.people.models import Account, Person, RoleHolding
from micro_projects.community.places.models import Place
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.providers.models import PaperDocument
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.project.machine import FOLLOWS_PAPERS
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db


def list_papers(project_id: int) -> Sequence[Any]:
    """Return (document, scan, provider's name, clerk's name) for a project's paper documents, oldest first."""
    query = (
        select(PaperDocument, File, Contractor.name, Person.public_name)
        .join(File, File.id == PaperDocument.file_id)
        .join(Contractor, Contractor.id == PaperDocument.contractor_id)
        .join(Person, Person.id == PaperDocument.by_id)
        .where(PaperDocument.project_id == project_id)
    )
    return db.session.execute(query.order_by(PaperDocument.id)).all()


def has_paper(project_id: int, kind: str, by_id: int) -> bool:
    query = select(PaperDocument.id).filter_by(project_id=project_id, kind=kind, by_id=by_id)
    return db.session.scalar(query.limit(1)) is not None


def has_unfinished_contract(contractor_id: int) -> bool:
    """Return whether the provider has a running project that has yet to move to paper."""
    query = select(Contract.id).filter_by(contractor_id=contractor_id, ended_at=None)
    query = query.join(Project, Project.id == Contract.project_id)
    is_running = Project.state.in_(FOLLOWS_PAPERS) & (Project.state != "settled")
    return db.session.scalar(query.where(is_running, ~Project.on_paper).limit(1)) is not None


def find_inviting_area(firm: Contractor) -> Place | None:
    """Return where the provider was invited, if its representative has no account and no other role."""
    query = select(RoleHolding.role, Place).join(Place, Place.id == RoleHolding.place_id)
    query = query.where(
        RoleHolding.person_id == firm.person_id, ~exists().where(Account.person_id == firm.person_id)
    )
    rows = db.session.execute(query).all()
    return rows[0][1] if [role for role, _place in rows] == ["contractor"] else None


def select_paper_provider_ids() -> Select[int]:
    return select(Contractor.person_id).where(Contractor.on_paper)
