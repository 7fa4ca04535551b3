"""File uploaded pages with their drafts. Whoever adds a page to a paper has typed it, and cannot confirm it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from sqlalchemy import update

from micro_projects.community.audit_trail.actions import write_audit_entry
from micro_projects.community.files.actions import StoredUpload, attach_file, discard_after_commit
from micro_projects.community.files.models import File
from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.places.models import Place
from micro_projects.disclosure.redactions.queries import load_withheld_hashes
from micro_projects.execution.facts.rules import LABELS
from micro_projects.execution.papers import actions, pile_queries
from micro_projects.execution.papers.models import Paper, PaperScan, PaperTypist
from micro_projects.execution.papers.pile_models import FiledPage, Pile
from micro_projects.execution.papers.pile_queries import PilePage
from micro_projects.execution.papers.sheet_models import LOOSE_TITLE, MOST_SCANS, PrintedSheet, ScannedPage
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, require
from micro_projects.web.access import permit
from micro_projects.web.i18n.messages import build_message
from micro_projects.web.optimistic_lock import CHANGED

_REMOVED = N_("%(name)s移除了您上传、尚未归类的%(count)d页单据。如仍需要，请重新上传。")
SAME_PILE = timedelta(minutes=10)
"""A clerk with a phone may upload one photograph at a time."""


class Arrival(NamedTuple):
    """A stored page. See `files.pages.Page`."""

    upload: StoredUpload
    has_code: bool = False


def file_pages(
    by: Actor, place: Place, pile: Pile, arrivals: Sequence[Arrival], now: datetime, *, must_ask: bool
) -> list[FiledPage]:
    """Add each coded page, and the pages that follow it, to its draft.

    A page without a code could be a sheet whose code is covered. So it waits for an answer, with all that follow it,
    while a form of another project has yet to come back. With `must_ask`, those before the first code always wait.
    """
    permit(by, "project.enter_papers", place.id, place.path)
    sheets = {
        sheet.code: sheet for sheet in pile_queries.find_sheets([page.upload.sheet_code for page in arrivals])
    }
    digests = File.sha256.in_([page.upload.sha256 for page in arrivals])
    seen: dict[bytes, int | None] = {
        row.file.sha256: row.file.id for row in pile_queries.list_pages(place.id, digests)
    }
    seen |= dict.fromkeys(load_withheld_hashes())
    sheet = db.session.get(PrintedSheet, pile.sheet_id) if pile.sheet_id else None
    is_doubtful = pile.is_doubtful
    certain: list[tuple[PrintedSheet, PilePage]] = []
    filed = []
    for upload, has_code in arrivals:
        if has_code:
            sheet, is_doubtful, must_ask = sheets.get(upload.sheet_code), False, False
        if upload.sha256 in seen:
            filed.append(FiledPage(file_id=seen[upload.sha256], is_repeat=True))
            discard_after_commit(upload.token)
            continue
        is_doubtful |= must_ask or not (has_code or upload.invoice_number)
        file = attach_file(by, upload, None, place.id, place.path, LOOSE_TITLE, now, public=False)
        link = "sheet_id" if has_code else "may_follow_id" if is_doubtful else "follows_id"
        page = ScannedPage(place_id=place.id, file_id=file.id, **{link: sheet.id if sheet else None})
        if must_ask:
            page.follows_id = page.may_follow_id
        db.session.add(page)
        seen[upload.sha256] = file.id
        filed.append(FiledPage(file_id=file.id))
        if sheet and not is_doubtful:
            certain.append((sheet, PilePage(page, file, sheet if has_code else None)))
    pile.sheet_id, pile.is_doubtful = sheet.id if sheet else None, is_doubtful
    _add_to_drafts(by, place, certain, now)
    is_recent = (File.by_id == by.id) & (File.uploaded_at > pile.begun_at - SAME_PILE)
    if doubtful := pile_queries.list_doubtful(place.id, is_recent):
        awaited = pile_queries.list_awaited_subjects(place.id)
        asked = {sheet for sheet, row in doubtful if row.page.follows_id}
        cleared = [
            (sheet, row)
            for sheet, row in doubtful
            if sheet not in asked and awaited <= {sheet.project_id or sheet.proposal_id}
        ]
        _add_to_drafts(by, place, _clear_doubts(cleared), now)
    return filed


def _clear_doubts(pages: Sequence[tuple[PrintedSheet, PilePage]]) -> Sequence[tuple[PrintedSheet, PilePage]]:
    for sheet, row in pages:
        row.page.follows_id, row.page.may_follow_id = sheet.id, None
    return pages


def _add_to_drafts(
    by: Actor, place: Place, pages: Sequence[tuple[PrintedSheet, PilePage]], now: datetime
) -> None:
    """Add each page to its sheet's draft, if there is one with room for it."""
    if not pages:
        return
    named = Paper.id.in_({sheet.paper_id for sheet, _row in pages})
    drafts = {
        paper.id: paper for paper in pile_queries.list_open_papers(place.id, pile_queries.IS_DRAFT, named)
    }
    filed: dict[Paper, list[File]] = {}
    for sheet, row in pages:
        draft = drafts.get(sheet.paper_id or 0)
        if draft and (row.sheet or len(draft.scans) + len(filed.get(draft, ())) < MOST_SCANS):
            filed.setdefault(draft, []).append(row.file)
    for paper, files in filed.items():
        add_scans(by, db.session.get_one(Project, paper.project_id), paper, files, now)


def answer_doubts(by: Actor, place: Place, answers: Mapping[int, bool], now: datetime) -> None:
    """Add pages to the drafts that they followed, or leave them to be sorted. `answers` is by page id."""
    permit(by, "project.enter_papers", place.id, place.path)
    pages = pile_queries.list_doubtful(place.id, ScannedPage.id.in_(answers))
    require(len(pages) == len(answers), CHANGED)
    for _sheet, row in pages:
        row.page.follows_id = row.page.may_follow_id = None
    _add_to_drafts(
        by, place, _clear_doubts([(sheet, row) for sheet, row in pages if answers[row.page.id]]), now
    )


def add_scans(by: Actor, project: Project, paper: Paper, files: Sequence[File], now: datetime) -> None:
    """Add loose pages to a new or unconfirmed paper, which is then a draft."""
    permit(by, "project.enter_papers", project.place_id, project.path)
    attach_pages(project, paper, files)
    actions.save_drafts(by, project, [paper], now)
    is_added = ScannedPage.file_id.in_([file.id for file in files])
    doubtful = update(ScannedPage).where(is_added, ScannedPage.may_follow_id.is_not(None))
    db.session.execute(doubtful.values(follows_id=None, may_follow_id=None))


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
        row.file.subject_id = None  # or it would be in the dossier of a draft that once had it
        db.session.delete(row.page)
    for uploader_id, count in Counter(row.file.by_id for row in pages if row.file.by_id != by.id).items():
        message = build_message(_REMOVED, name=by.name, count=count)
        send_notification([uploader_id], message, f"/c/{place.code}/scans", now)
