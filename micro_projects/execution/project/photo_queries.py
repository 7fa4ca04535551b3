"""Which public photos stand for a project before, during and after its work, wherever it is shown."""

from __future__ import annotations

from collections.abc import Collection
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, ScalarSelect, Select, case, func, select
from sqlalchemy.orm import aliased

from micro_projects.community.files.models import File
from micro_projects.execution import hookspecs
from micro_projects.execution.on_screen.acceptance.models import Acceptance
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import EvidenceFile, Milestone
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.photos.queries import first as select_proposal_photo

_VISIBLE = File.public & File.width.is_not(None) & File.sealed_alt.is_(None)


class Photos(NamedTuple):
    """A project's photos. An activity changes no place, so it has no `before`."""

    before: File | None = None
    after: File | None = None
    latest: File | None = None
    """Of the work in progress."""


def select_before() -> ColumnElement[str]:
    """Select the token of the outer `Project`'s photo before the work, failing which its proposal's."""
    token = func.coalesce(
        hookspecs.select_posted_photo(Project.id, "before"),
        _select_accepted(Acceptance.before_file_id),
        select_proposal_photo(Project.proposal_id).where(_VISIBLE).correlate(Project),
    )
    return case((Project.kind != "service", token))


def select_after() -> ColumnElement[str]:
    """Select the token of the outer `Project`'s photo of the result."""
    posted = hookspecs.select_posted_photo(Project.id, "after")
    return func.coalesce(posted, _select_accepted(Acceptance.after_file_id))


def select_latest() -> ColumnElement[str]:
    """Select the token of the outer `Project`'s latest photo of work in progress or of a delivery."""
    delivered = (
        select(File.token)
        .join(EvidenceFile, EvidenceFile.file_id == File.id)
        .join(Milestone, Milestone.id == EvidenceFile.milestone_id)
        .join(Contract, Contract.id == Milestone.contract_id)
        .where(Contract.project_id == Project.id, EvidenceFile.evidence_id.is_not(None), _VISIBLE)
        .order_by(File.id.desc())
        .limit(1)
        .correlate(Project)
        .scalar_subquery()
    )
    return func.coalesce(hookspecs.select_posted_photo(Project.id, "progress"), delivered)


def _select_accepted(file_id: Any) -> ScalarSelect[str]:
    query = select(File.token).join_from(Acceptance, File, File.id == file_id)
    query = query.where(Acceptance.project_id == Project.id, _VISIBLE).order_by(Acceptance.id.desc())
    return query.limit(1).correlate(Project).scalar_subquery()


def add_photos(query: Select[*tuple[Any, ...]]) -> Select[*tuple[Any, ...]]:
    """Append the fields of `Photos` to a query of `Project`."""
    for token in (select_before(), select_after(), select_latest()):
        file = aliased(File)
        query = query.add_columns(file).outerjoin(file, file.token == token)
    return query


def load_photos(project_ids: Collection[int]) -> dict[int, Photos]:
    query = add_photos(select(Project.id).select_from(Project).where(Project.id.in_(project_ids)))
    return {project_id: Photos(*files) for project_id, *files in db.session.execute(query)}
