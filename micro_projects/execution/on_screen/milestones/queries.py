"""Queries for milestone evidence, inspection history and reused photos."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import Select, func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.db.query_cache import built_once, get_alias
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.milestones.models import (
    Evidence,
    EvidenceFile,
    Milestone,
    MilestoneCheck,
)
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db


class AttachedFile(NamedTuple):
    row: EvidenceFile
    file: File


class HistoryEntry(NamedTuple):
    """An entry in a milestone's history: a submission, inspection or verification."""

    at: datetime
    what: str
    """`evidence`, `inspection` or `verification`."""
    passed: bool | None
    text: str
    by: str
    photo: File | None
    """The photo taken at an inspection."""
    files: Sequence[AttachedFile] = ()
    """The files of a submission."""
    checked_on: date | None = None


def draft_files(milestone_id: int) -> Sequence[AttachedFile]:
    query = (
        select(EvidenceFile, File)
        .join(File, File.id == EvidenceFile.file_id)
        .where(
            EvidenceFile.milestone_id == milestone_id,
            EvidenceFile.evidence_id.is_(None),
            EvidenceFile.withdrawn_at.is_(None),
        )
        .order_by(File.id)
    )
    return [AttachedFile(*row) for row in db.session.execute(query)]


def history(milestone_id: int) -> Sequence[HistoryEntry]:
    attached: dict[int | None, list[AttachedFile]] = defaultdict(list)
    for row in db.session.execute(*_select_submitted_files(milestone_id)):
        attached[row[0].evidence_id].append(AttachedFile(*row))
    rows = [
        HistoryEntry(evidence.at, "evidence", None, evidence.text, name, None, attached[evidence.id])
        for evidence, name in db.session.execute(*_select_submissions(milestone_id))
    ]
    rows += [
        HistoryEntry(check.at, check.kind, check.passed, check.text, name, photo, checked_on=check.checked_on)
        for check, name, photo in db.session.execute(*_select_checks(milestone_id))
    ]
    return sorted(rows, key=lambda row: row.at)


@built_once
def _select_submitted_files(milestone_id: int) -> Select[EvidenceFile, File]:
    return (
        select(EvidenceFile, File)
        .join(File, File.id == EvidenceFile.file_id)
        .where(EvidenceFile.milestone_id == milestone_id, EvidenceFile.evidence_id.is_not(None))
        .order_by(File.id)
    )


@built_once
def _select_submissions(milestone_id: int) -> Select[Evidence, str]:
    return (
        select(Evidence, Person.public_name)
        .join(Person, Person.id == Evidence.by_id)
        .where(Evidence.milestone_id == milestone_id)
    )


@built_once
def _select_checks(milestone_id: int) -> Select[MilestoneCheck, str, File]:
    return (
        select(MilestoneCheck, Person.public_name, File)
        .join(Person, Person.id == MilestoneCheck.by_id)
        .outerjoin(File, File.id == MilestoneCheck.file_id)
        .where(MilestoneCheck.milestone_id == milestone_id)
    )


def count_submissions(milestone_id: int) -> int:
    """Count across all the project's contracts; inspection forms use the count as a version."""
    return db.session.scalar(*_select_submission_count(milestone_id)) or 0


@built_once
def _select_submission_count(milestone_id: int) -> Select[int]:
    """Build the query counting evidence submissions for this milestone number across the project's contracts."""
    current = get_alias(Milestone, "this")
    query = (
        select(func.count())
        .select_from(current)
        .join(Milestone, (Milestone.project_id == current.project_id) & (Milestone.number == current.number))
        .join(Evidence, Evidence.milestone_id == Milestone.id)
    )
    return query.where(current.id == milestone_id)


def fingerprints(milestone_id: int) -> dict[str, list[str]]:
    """Return the SHA-256 hashes of the latest submission's `photos` and `documents`, for the public log."""
    files = db.session.scalars(*_select_fingerprints(milestone_id)).all()
    return {
        "documents": [file.sha256.hex() for file in files if not file.is_photo],
        "photos": [file.sha256.hex() for file in files if file.is_photo],
    }


@built_once
def _select_fingerprints(milestone_id: int) -> Select[File]:
    last = select(func.max(Evidence.id)).where(Evidence.milestone_id == milestone_id).scalar_subquery()
    query = (
        select(File)
        .join(EvidenceFile, EvidenceFile.file_id == File.id)
        .where(EvidenceFile.evidence_id == last)
    )
    return query.order_by(File.id)


class PhotoUse(NamedTuple):
    """The project and milestone for which a photo was first submitted."""

    code: str
    project: str
    number: int
    milestone: str


def used_before(attached: Iterable[AttachedFile]) -> Mapping[int, PhotoUse]:
    """Return the first use in any project of each photo, by file id, comparing content hashes."""
    photos = [attachment.file for attachment in attached if attachment.file.is_photo]
    if not photos:
        return {}
    firsts: dict[bytes, tuple[int, PhotoUse]] = {}
    for row in db.session.execute(*_select_used_before([photo.sha256 for photo in photos])):
        firsts.setdefault(row[1], (row[0], PhotoUse(*row[2:])))
    first_uses = ((photo.id, firsts.get(photo.sha256)) for photo in photos)
    return {file_id: first[1] for file_id, first in first_uses if first and first[0] != file_id}


@built_once
def _select_used_before(hashes: Sequence[bytes]) -> Select[int, bytes, str, str, int, str]:
    return (
        select(File.id, File.sha256, SubjectRow.code, Project.title, Milestone.number, Milestone.title)
        .join(EvidenceFile, EvidenceFile.file_id == File.id)
        .join(Milestone, Milestone.id == EvidenceFile.milestone_id)
        .join(Project, Project.id == Milestone.project_id)
        .join(SubjectRow, SubjectRow.id == Project.id)
        .where(File.sha256.in_(hashes), EvidenceFile.evidence_id.is_not(None))
        .order_by(EvidenceFile.evidence_id, File.id)
    )


def first_with(project_id: int, number: int, token: str) -> Milestone | None:
    """Each contract has a milestone of this number; return the one that first had the photo `token`."""
    picture = select(File.sha256).where(File.token == token).correlate(None).scalar_subquery()
    query = (
        select(Milestone)
        .join(EvidenceFile, EvidenceFile.milestone_id == Milestone.id)
        .join(File, File.id == EvidenceFile.file_id)
        .where(Milestone.project_id == project_id, Milestone.number == number)
        .where(File.sha256 == picture, EvidenceFile.evidence_id.is_not(None))
    )
    return db.session.scalar(query.order_by(File.id).limit(1))


def list_entered_later(project_id: int, at: datetime) -> Sequence[Milestone]:
    """Return a project's verified milestones that were complete at `at`, but entered only afterwards."""
    query = select(Milestone).join(Contract, Contract.id == Milestone.contract_id)
    query = query.where(Contract.project_id == project_id, Milestone.state == "verified")
    return db.session.scalars(
        query.where(Milestone.done_at <= at, Milestone.delivered_at > at).order_by(Milestone.id)
    ).all()
