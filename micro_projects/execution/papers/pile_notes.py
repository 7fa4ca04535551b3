"""Say why a page is not with its paper, and what a paper may still lack."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping

from flask_babel import gettext as _
from sqlalchemy import func, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.files.models import File
from micro_projects.community.people.models import Person
from micro_projects.execution.facts.rules import LABELS
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.papers.pile_models import Pile
from micro_projects.execution.papers.pile_queries import IS_LOOSE
from micro_projects.execution.papers.sheet_models import LOOSE_TITLE, MOST_SCANS, PrintedSheet, ScannedPage
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db

_SHEET_ID = func.coalesce(ScannedPage.sheet_id, ScannedPage.follows_id, ScannedPage.may_follow_id)


def explain_loose(
    pages: Iterable[tuple[ScannedPage, File]], projects: Mapping[int, Project]
) -> dict[int, str]:
    """Say, by page id, why a loose page is not with the draft that its code names or whose sheet it followed."""
    linked = {page.id: (page, file) for page, file in pages if page.nearest_sheet_id}
    if not linked:
        return {}
    scan_count = select(func.count()).where(PaperScan.paper_id == Paper.id).scalar_subquery()
    query = (
        select(ScannedPage.id, PrintedSheet, Paper, scan_count)
        .join_from(ScannedPage, PrintedSheet, PrintedSheet.id == _SHEET_ID)
        .outerjoin(Paper, Paper.id == PrintedSheet.paper_id)
        .where(ScannedPage.id.in_(linked))
    )
    notes = {}
    for key, sheet, paper, count in db.session.execute(query):
        page, file = linked[key]
        if sheet.project_id is None and page.sheet_id:
            notes[key] = _("这是立项前打印的申报表。留在这里即可，立项后会自动归入该项目。")
        elif sheet.project_id is None and page.may_follow_id:
            notes[key] = _("紧随立项前打印的申报表上传。如是它的附件，请在立项后归入。")
        elif sheet.project_id is None:
            notes[key] = _("紧随立项前打印的申报表上传，立项后会随它归入该项目。")
        elif sheet.project_id not in projects and page.sheet_id:
            notes[key] = _("这是其他社区的单据，请交给该社区上传。")
        elif sheet.project_id not in projects:
            notes[key] = _("紧随其他社区的单据上传。如是它的附件，请一并交给该社区。")
        else:
            name = f"{projects[sheet.project_id].title} · {_(LABELS[sheet.kind])}"
            heading = name if page.sheet_id else _("紧随“%(paper)s”上传", paper=name)
            notes[key] = heading + _("：") + _explain_left_out(page, file, paper, count)
    return notes


def _explain_left_out(page: ScannedPage, file: File, paper: Paper | None, scan_count: int) -> str:
    if paper is None:
        return _("草稿已删除。如仍需登记，请新建一份单据。")
    if paper.confirmed_at and page.sheet_id:
        return _("这份单据已经确认。如与登记的不同，请在项目的单据页更正。")
    if paper.confirmed_at:
        return _("这份单据已经确认，未再添加附件。如需补上，请在项目的单据页更正。")
    if paper.entered_at:
        return _("这份单据已提交核对。如归入这一页，须重新提交。")
    if page.may_follow_id:
        return _("请确认这一页是不是它的附件。")
    if file.alt != LOOSE_TITLE:
        return _("这一页已从草稿中取下。")
    if scan_count >= MOST_SCANS and not page.sheet_id:
        return _("草稿已满%(most)d页，不再自动添加附件。如是它的附件，请手动归入。", most=MOST_SCANS)
    return _("上传时这份单据已提交或页数已满，未自动添加。现在可以手动归入。")


def describe_outstanding(papers: Iterable[Paper], asked: Collection[int] = ()) -> dict[int, list[str]]:
    """Warn, by paper id, of pages that may yet belong to unconfirmed papers. `asked` are page ids to leave out."""
    warnings: dict[int, list[str]] = defaultdict(list)
    paper_ids = [paper.id for paper in papers if paper.scans and not paper.confirmed_at]
    if not paper_ids:
        return warnings
    piles = (
        select(Paper.id, Person.public_name, Pile)
        .join_from(Pile, PrintedSheet, PrintedSheet.id == Pile.sheet_id)
        .join(Person, Person.id == Pile.by_id)
        .join(Paper, Paper.id == PrintedSheet.paper_id)
        .join(SubjectRow, SubjectRow.id == Paper.project_id)
        .where(Paper.id.in_(paper_ids), Pile.place_id == SubjectRow.place_id)
        .order_by(Pile.id)
    )
    for paper_id, name, pile in db.session.execute(piles).unique():
        if count := pile.count_lacking_at_end():
            warnings[paper_id].append(
                _(
                    "%(name)s的上传尚未完成：这份单据之后还有%(count)d个文件没有保存，可能是它的附件。请先向上传人核实。",
                    name=name,
                    count=count,
                )
            )
    loose = (
        select(Paper.id, Person.public_name, func.count())
        .join_from(ScannedPage, PrintedSheet, PrintedSheet.id == _SHEET_ID)
        .join(Paper, Paper.id == PrintedSheet.paper_id)
        .join(SubjectRow, SubjectRow.id == Paper.project_id)
        .join(File, File.id == ScannedPage.file_id)
        .join(Person, Person.id == File.by_id)
        .where(Paper.id.in_(paper_ids), ScannedPage.place_id == SubjectRow.place_id)
        .where(IS_LOOSE, ScannedPage.id.not_in(asked))
        .group_by(Paper.id, Person.id, Person.public_name)
        .order_by(Person.id)
    )
    for paper_id, name, count in db.session.execute(loose):
        warnings[paper_id].append(
            _("%(name)s上传的%(count)d页紧随这份单据或带有它的二维码，尚未归类。", name=name, count=count)
        )
    return warnings
