"""Queries for the sessions, counts and photos submitted under a contract."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from sqlalchemy import Select, exists, func, select

from micro_projects.community.files.models import File
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import Evidence, EvidenceFile, Milestone
from micro_projects.execution.on_screen.services_and_goods.models import DeliveryLine
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db


def _select_submissions(contract_id: int) -> Select[int]:
    """Select each milestone's latest evidence, unless it was returned or the milestone was dropped."""
    return (
        select(func.max(Evidence.id))
        .join(Milestone, Milestone.id == Evidence.milestone_id)
        .where(Milestone.contract_id == contract_id, Milestone.state.not_in(("planned", "dropped")))
        .group_by(Evidence.milestone_id)
    )


def list_lines(contract: Contract) -> Sequence[DeliveryLine]:
    query = select(DeliveryLine).where(
        DeliveryLine.project_id == contract.project_id,
        DeliveryLine.evidence_id.in_(_select_submissions(contract.id)),
    )
    return db.session.scalars(query.order_by(DeliveryLine.delivered_on, DeliveryLine.id)).all()


def list_photos(contract: Contract) -> Sequence[File]:
    query = select(File).join(EvidenceFile, EvidenceFile.file_id == File.id)
    query = query.where(
        EvidenceFile.evidence_id.in_(_select_submissions(contract.id)), File.width.is_not(None)
    )
    return db.session.scalars(query.order_by(File.id)).all()


def list_unphotographed(project_ids: Collection[int]) -> Sequence[Milestone]:
    """Return the submitted milestones whose contract asks for a photo, and which came without one."""
    has_photo = exists().where(
        EvidenceFile.milestone_id == Milestone.id,
        EvidenceFile.evidence_id.is_not(None),
        File.id == EvidenceFile.file_id,
        File.width.is_not(None),
    )
    query = (
        select(Milestone)
        .join(Project, Project.id == Milestone.project_id)
        .where(Project.id.in_(project_ids), Project.purchase == "")
        .where(Milestone.evidence.contains("照片"), ~has_photo)  # zh only
        .where(Milestone.state != "planned", exists().where(Evidence.milestone_id == Milestone.id))
    )
    return db.session.scalars(query.order_by(Milestone.id)).all()


def list_sheets(lines: Sequence[DeliveryLine]) -> list[tuple[DeliveryLine, File]]:
    ids = [line.sheet_file_id for line in lines if line.sheet_file_id]
    files = (
        {file.id: file for file in db.session.scalars(select(File).where(File.id.in_(ids)))} if ids else {}
    )
    return [(line, files[line.sheet_file_id]) for line in lines if line.sheet_file_id]
