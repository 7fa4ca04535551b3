"""What one version of a dossier holds, in order. Minutes and notices are the very sheets that their own pages print."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime
from typing import NamedTuple

from flask_babel import gettext as _

from micro_projects.community.files.models import File
from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.convening.printing_views import build_minutes
from micro_projects.disclosure.notices import display
from micro_projects.execution.facts.rules import ENCLOSURES
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.queries import list_papers
from micro_projects.execution.project.models import Project
from micro_projects.reports.compliance.queries import ComplianceRow
from micro_projects.reports.dossier import fact_sheets, queries, sheets
from micro_projects.reports.dossier.inspections import describe_inspections
from micro_projects.reports.dossier.objections import describe_objections
from micro_projects.reports.dossier.records import Records, load_records
from micro_projects.reports.dossier.rules import CHAPTERS
from micro_projects.reports.dossier.sheets import format_day
from micro_projects.reports.dossier.site_sheets import list_site_documents
from micro_projects.reports.scope import Scope
from micro_projects.supervision.oversight.outside.display import name_inspection
from micro_projects.supervision.oversight.outside.queries import load_scans
from micro_projects.supervision.oversight.rules import STAGES
from micro_projects.supervision.oversight.visits.photo_queries import list_dated_photos
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf.documents import Data, Document


class Scan(NamedTuple):
    """A stored file, whose content never changes. `aspect` is a photo's height over its width."""

    token: str
    media: str
    sha256: bytes
    aspect: float
    caption: str = ""


@dataclass(frozen=True, slots=True)
class Item:
    """A line of the contents. Its pages are a document or notice, then its scans, then its photos."""

    chapter: str
    title: str
    day: str = ""
    note: str = ""
    document: Document | None = None
    session: str = ""
    """The code of the meeting whose minutes are the `document`."""
    notice: str = ""
    """The code of a notice, whose `edition` changes with its row, as on a correction."""
    edition: object = None
    scans: Sequence[Scan] = ()
    photos: Sequence[Scan] = ()


class Folder(NamedTuple):
    """Plain values only: the cache names a copy by their hash."""

    name: str
    front: Data
    items: Sequence[Item]


def load_folder(
    project: Project, scope: Scope, row: ComplianceRow, now: datetime, *, with_scans: bool
) -> Folder:
    """Return the public version, or the one `with_scans`. `row` is the project's in the compliance report."""
    with force_chinese():
        records = load_records(project)
        signers = fact_sheets.describe_signers(project)
        own = [
            ("application", _("提案和立项"), sheets.describe_proposal(project, signers)),
            (
                "papers",
                _("单据和办理记录一览"),
                sheets.describe_register(records, signers, with_scans=with_scans),
            ),
            (
                "inspections",
                _("检查和整改记录"),
                sheets.print_sheets(describe_inspections(project, records.inspections)),
            ),
            ("rating", _("居民评价"), sheets.describe_rating(project, now)),
        ]
        items = [
            Item(
                key, title, document=Document(title, scope.place.name, project.code, project.born_at, pieces)
            )
            for key, title, pieces in own
            if pieces
        ]
        for item in list_items(records, with_scans=with_scans):
            items.append(replace(item, document=build_minutes(item.session)) if item.session else item)
        front = sheets.describe_front(records, scope, row, with_scans=with_scans)
    items.sort(key=lambda item: list(CHAPTERS).index(item.chapter))
    return Folder(f"{project.id}-{'internal' if with_scans else 'public'}", front, items)


def list_items(records: Records, *, with_scans: bool) -> list[Item]:
    """Return the filed documents, without reading their pages."""
    shelf = _Shelf(records, with_scans)
    on_site = [
        Item("papers", document.title, note=note, document=document)
        for document, note in list_site_documents(records.project)
    ]
    return [
        *shelf.list_meetings(),
        *shelf.list_notices(),
        *shelf.list_objections(),
        *shelf.list_papers(),
        *shelf.list_inspections(),
        *on_site,
        *shelf.list_others(),
    ]


class _Shelf:
    """Every file passes `_take`, which keeps private ones out of the public version."""

    def __init__(self, records: Records, with_scans: bool) -> None:
        self._records = records
        self._project = records.project
        self._with_scans = with_scans
        self._site_photos = {file.id for file in records.site_photos}

    def _take(self, file_id: int | None, caption: str = "") -> list[Scan]:
        file = self._records.files.get(file_id or 0)
        if file is None or not (file.public or self._with_scans):
            return []
        return [Scan(file.token, file.media, file.sha256, (file.height or 1) / (file.width or 1), caption)]

    def _file(self, chapter: str, title: str, day: str, file_ids: Sequence[int]) -> Item:
        scans = [scan for file_id in file_ids for scan in self._take(file_id)]
        note = _("有文件已遮盖或已隐藏。") if self._with_scans else _("原件不公开。")
        return Item(chapter, title, day, note if len(scans) < len(file_ids) else "", scans=scans)

    def list_meetings(self) -> Iterator[Item]:
        for session, scan_id in queries.list_meetings(self._project):
            day = format_day(session.opened_at)
            yield Item("meetings", f"{_('会议纪要')} {session.code}", day, session=session.code)
            if scan_id:
                yield self._file(
                    "meetings", _("签到表和签字记录 %(code)s", code=session.code), day, [scan_id]
                )

    def list_notices(self) -> Iterator[Item]:
        for notice, postings, sheet_hash in self._records.notices:
            captions = [display.describe_posting(row) for row in postings]
            proofs = [self._take(row.file_id, words) for row, words in zip(postings, captions, strict=True)]
            notes = [words for words, proof in zip(captions, proofs, strict=True) if not proof]
            if notice.is_void_for(self._project.code):
                notes.insert(0, _("本公示已作废。"))
            yield Item(
                "rating" if notice.kind == "E5" else "notices",
                f"{display.kind_name(f'notice.{notice.kind}')} {notice.code}",
                format_day(notice.posted_at),
                "".join(notes if sheet_hash else [_("公示正在生成，请稍后重新下载。")]),
                notice=notice.code if sheet_hash else "",
                edition=(sheet_hash, [getattr(notice, column.key) for column in notice.__table__.columns]),
                photos=[photo for proof in proofs for photo in proof],
            )

    def list_objections(self) -> Iterator[Item]:
        project, title = self._project, _("异议和答复")
        if pieces := sheets.print_sheets(describe_objections(project)):
            place = place_queries.by_id(project.place_id)
            yield Item(
                "notices", title, document=Document(title, place.name, project.code, project.born_at, pieces)
            )

    def list_papers(self) -> Iterator[Item]:
        papers = {paper.id: paper for paper in list_papers(Paper.project_id == self._project.id)}
        enclosed = {key for key, file in self._records.files.items() if file.alt in ENCLOSURES}
        for entry in self._records.papers:
            words = [_("第%(number)d号单据", number=entry.number), sheets.name_kind(entry)]
            if entry.fact.kind == "note":
                words.append(entry.text[:30])
            scans = [scan.file_id for scan in papers[entry.fact.paper_id or 0].scans]
            scans = sorted((key for key in scans if key not in self._site_photos), key=enclosed.__contains__)
            chapter = "application" if entry.fact.kind == "application" else "papers"
            yield self._file(chapter, " ".join(words), format_day(entry.fact.day), scans)

    def list_inspections(self) -> Iterator[Item]:
        inspections = [inspected.inspection for inspected in reversed(self._records.inspections)]
        scans = load_scans([inspection.id for inspection in inspections])
        for inspection in inspections:
            file_ids = [file.id for file in scans[inspection.id]]
            yield self._file(
                "inspections", name_inspection(inspection), format_day(inspection.happened_on), file_ids
            )

    def list_others(self) -> Iterator[Item]:
        """Yield the documents of steps on screen, then the photos. A private file's title is private too."""
        files = [file for file in self._records.loose_files if self._take(file.id)]
        chapters, titles = (
            queries.load_signed_files(self._project),
            describe_attachments(self._project, files),
        )
        dated = {photo.file.id: photo for photo in list_dated_photos(self._project.id)}
        captions = []
        for file in files:
            day = file.uploaded_at.astimezone(ZONE).date()
            if file.id in chapters or (file.public and not file.is_photo):
                yield self._file(chapters.get(file.id, "papers"), titles[file.id], format_day(day), [file.id])
            elif post := dated.get(file.id):
                stage = f"{_(STAGES[post.shows])}：" if post.shows else ""
                captions.append((post.day, file.id, stage + post.caption))
            elif file.public or file.id in self._site_photos:
                captions.append((day, file.id, file.alt))
        photos = [
            photo
            for day, key, words in sorted(captions)
            for photo in self._take(key, f"{format_day(day)} {words}")
        ]
        if photos:
            yield Item("photos", _("照片%(n)d张", n=len(photos)), photos=photos)
        if self._site_photos and not self._with_scans:
            yield Item("photos", _("现场照片"), note=_("原件不公开。"))


def describe_attachments(project: Project, attachments: Sequence[File]) -> dict[int, str]:
    """Return each file's caption by id, with its notice or payment, since those captions are all alike."""
    notices = queries.load_posted_notices(project)
    vouchers = queries.load_vouchers(project)
    descriptions = {}
    for file in attachments:
        words = [file.alt]
        if file.id in notices:
            words.insert(0, display.kind_name(f"notice.{notices[file.id]}"))
        elif file.id in vouchers:
            payment, number = vouchers[file.id]
            words = [_("第%(n)d号请款", n=payment), file.alt, number if number not in file.alt else ""]
        descriptions[file.id] = " ".join(filter(None, words))
    return descriptions
