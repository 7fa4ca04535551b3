"""A community's uploaded pages, and the drafts that they belong to."""

from __future__ import annotations

import json
from collections.abc import Collection, Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import ColumnElement, exists, select

from micro_projects.community.audit_trail.models import AuditEntry, SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.execution.papers import queries
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.papers.pile_models import Pile
from micro_projects.execution.papers.printing.rules import APPLYING
from micro_projects.execution.papers.sheet_models import PrintedSheet, ScannedPage
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal

IS_LOOSE = ~exists().where(PaperScan.file_id == ScannedPage.file_id)
"""A page is loose again when its draft is deleted or no longer uses it."""
HAS_PAGES = Paper.id.in_(
    select(PaperScan.paper_id).join(ScannedPage, ScannedPage.file_id == PaperScan.file_id)
)
IS_PRINTED = Paper.id.in_(select(PrintedSheet.paper_id))
IS_DRAFT = Paper.entered_at.is_(None)


class PilePage(NamedTuple):
    """A page with its file, and the sheet that its own code names."""

    page: ScannedPage
    file: File
    sheet: PrintedSheet | None


def list_pages(place_id: int, *conditions: ColumnElement[bool]) -> list[PilePage]:
    query = (
        select(ScannedPage, File, PrintedSheet)
        .join_from(ScannedPage, File, File.id == ScannedPage.file_id)
        .outerjoin(PrintedSheet, PrintedSheet.id == ScannedPage.sheet_id)
        .where(ScannedPage.place_id == place_id, *conditions)
    )
    return [PilePage(*row) for row in db.session.execute(query.order_by(ScannedPage.id))]


def list_doubtful(place_id: int, *conditions: ColumnElement[bool]) -> list[tuple[PrintedSheet, PilePage]]:
    """Return the pages that may or may not belong to the sheet before them, each after that sheet."""
    query = (
        select(PrintedSheet, ScannedPage, File)
        .join_from(ScannedPage, File, File.id == ScannedPage.file_id)
        .join(PrintedSheet, PrintedSheet.id == ScannedPage.may_follow_id)
        .where(ScannedPage.place_id == place_id, *conditions)
    )
    rows = db.session.execute(query.order_by(ScannedPage.id))
    return [(sheet, PilePage(page, file, None)) for sheet, page, file in rows]


def list_awaited_subjects(place_id: int) -> set[int | None]:
    """Return the ids of the projects and proposals with a printed form that has not come back."""
    local = select(SubjectRow.id).filter_by(place_id=place_id)
    is_back = exists().where(ScannedPage.sheet_id == PrintedSheet.id)
    returned = select(PrintedSheet.paper_id).where(PrintedSheet.paper_id.is_not(None), is_back)
    projects = select(Paper.project_id).where(
        Paper.project_id.in_(local), IS_DRAFT, IS_PRINTED, Paper.id.not_in(returned)
    )
    proposals = (
        select(PrintedSheet.proposal_id)
        .join(Proposal, Proposal.id == PrintedSheet.proposal_id)
        .where(
            Proposal.id.in_(local), Proposal.state.in_(APPLYING), PrintedSheet.project_id.is_(None), ~is_back
        )
    )
    return set(db.session.scalars(projects.union(proposals)))


def list_open_papers(place_id: int, *conditions: ColumnElement[bool]) -> list[Paper]:
    """Return a community's unconfirmed papers. Corrections are left out: only their own page may change them."""
    is_local = Paper.project_id.in_(select(SubjectRow.id).filter_by(place_id=place_id, kind="project"))
    is_open = Paper.confirmed_at.is_(None) & Paper.withdraws_id.is_(None) & Paper.replaces_id.is_(None)
    return queries.list_papers(is_local, is_open, *conditions)


def load_projects(place_id: int) -> dict[int, Project]:
    is_local = Project.id.in_(select(SubjectRow.id).filter_by(place_id=place_id, kind="project"))
    return {
        row.id: row for row in db.session.scalars(select(Project).where(is_local).order_by(Project.id.desc()))
    }


def list_piles(place_id: int, person_id: int, *conditions: ColumnElement[bool]) -> Sequence[Pile]:
    """Return a clerk's piles, the one last worked on first."""
    query = select(Pile).filter_by(place_id=place_id, by_id=person_id).where(*conditions)
    return db.session.scalars(query.order_by(Pile.touched_at.desc(), Pile.id.desc())).unique().all()


def find_sheets(codes: Collection[str]) -> Sequence[PrintedSheet]:
    return db.session.scalars(select(PrintedSheet).where(PrintedSheet.code.in_(codes))).all()


def load_removals(place_id: int, since: datetime) -> dict[int, tuple[str, datetime]]:
    """Return who took each page off a community's pile, and when, by the id of its file."""
    query = (
        select(AuditEntry.facts, Person.public_name, AuditEntry.at)
        .join_from(AuditEntry, Person, Person.id == AuditEntry.person_id)
        .where(
            AuditEntry.at >= since, AuditEntry.act == "project.discard_pages", AuditEntry.place_id == place_id
        )
    )
    return {json.loads(facts)["file"]: (name, at) for facts, name, at in db.session.execute(query)}
