"""File uploaded pages with their drafts. Whoever adds a page to a paper has typed it, and cannot confirm it."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.files.actions import StoredUpload, attach_file
from micro_projects.community.files.models import File
from micro_projects.community.places.models import Place
from micro_projects.execution.facts.rules import LABELS
from micro_projects.execution.papers import actions, pile_queries
from micro_projects.execution.papers.models import Paper, PaperScan, PaperTypist
from micro_projects.execution.papers.pile_queries import PilePage
from micro_projects.execution.papers.sheet_models import PrintedSheet, ScannedPage
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.web.access import permit

_LOOSE_TITLE = N_("单据扫描页")
_SAME_PILE = timedelta(minutes=10)
"""A pile may arrive in several requests, or one photograph at a time."""
_MOST_SCANS = 20


class Arrival(NamedTuple):
    """A stored page. See `files.pages.Page`."""

    upload: StoredUpload
    has_code: bool = False


def file_pile(by: Actor, place: Place, arrivals: Sequence[Arrival], now: datetime) -> int:
    """Add each coded page, and the pages that follow it, to its draft. Return how many were uploaded before."""
    permit(by, "project.enter_papers", place.id, place.path)
    sheets = {
        sheet.code: sheet for sheet in pile_queries.find_sheets([page.upload.sheet_code for page in arrivals])
    }
    drafts = {paper.id: paper for paper in pile_queries.list_open_papers(place.id, pile_queries.IS_DRAFT)}
    digests = File.sha256.in_([page.upload.sha256 for page in arrivals])
    seen = {row.file.sha256 for row in pile_queries.list_pages(place.id, digests)}
    sheet = _find_last_sheet(by, place, now)
    filed: dict[Paper, list[File]] = {}
    repeated = 0
    for arrival in arrivals:
        if arrival.has_code:
            sheet = sheets.get(arrival.upload.sheet_code)
        if arrival.upload.sha256 in seen:
            repeated += 1
            continue
        seen.add(arrival.upload.sha256)
        draft = drafts.get(sheet.paper_id or 0) if sheet else None
        if draft and not arrival.has_code and len(draft.scans) + len(filed.get(draft, ())) >= _MOST_SCANS:
            draft = None
        file = attach_file(by, arrival.upload, None, place.id, place.path, _LOOSE_TITLE, now, public=False)
        link = {"sheet_id" if arrival.has_code else "follows_id": sheet.id if sheet else None}
        db.session.add(ScannedPage(place_id=place.id, file_id=file.id, **link))
        if draft:
            filed.setdefault(draft, []).append(file)
    for paper, files in filed.items():
        add_scans(by, db.session.get_one(Project, paper.project_id), paper, files, now)
    return repeated


def _find_last_sheet(by: Actor, place: Place, now: datetime) -> PrintedSheet | None:
    """Return the sheet that this person's last page was or followed, if they uploaded it a moment ago."""
    recent = pile_queries.list_pages(place.id, File.by_id == by.id, File.uploaded_at > now - _SAME_PILE)
    sheet_id = recent and (recent[-1].page.sheet_id or recent[-1].page.follows_id)
    return db.session.get(PrintedSheet, sheet_id) if sheet_id else None


def add_scans(by: Actor, project: Project, paper: Paper, files: Sequence[File], now: datetime) -> None:
    """Add loose pages to a new or unconfirmed paper, which is then a draft."""
    permit(by, "project.enter_papers", project.place_id, project.path)
    attach_pages(project, paper, files)
    actions.save_drafts(by, project, [paper], now)


def attach_pages(project: Project, paper: Paper, files: Sequence[File]) -> None:
    typists = {typist.person_id for typist in paper.typists}
    paper.typists += [PaperTypist(person_id=key) for key in {file.by_id for file in files} - typists]
    paper.scans += [PaperScan(file_id=file.id) for file in files]
    for file in files:
        file.subject_id = project.id
        if not file.is_withheld:
            file.alt = LABELS[paper.kind]


def discard_pages(by: Actor, place: Place, pages: Sequence[PilePage], now: datetime) -> None:
    """Take loose pages off the pile. Like any upload, their files stay on record."""
    permit(by, "project.enter_papers", place.id, place.path)
    for row in pages:
        write_audit_entry(by, "project.discard_pages", None, now, place=place.id, file=row.file.id)
        db.session.delete(row.page)
