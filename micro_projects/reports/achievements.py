"""The annual report's chapter on what was built, with photos before and after."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.files import storage
from micro_projects.community.files.rules import WIDTHS
from micro_projects.execution.project import card_queries
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.photo_queries import Photos, add_photos
from micro_projects.extensions import db
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.redacted_text import redact_versions
from micro_projects.reports.rules import ProjectRow
from micro_projects.reports.word_document import Draft
from micro_projects.web.formatting import day, money

MOST = 60
"""Keeps a district's report readable, and small enough to send."""


def add_achievements(draft: Draft, projects: Sequence[ProjectRow]) -> None:
    """Add a paragraph and the photos of each completed project, the dearest first."""
    rows = {row.id: row for row in projects if row.id}
    query = (
        select(Project, ProposalVersion, card_queries.SPENT)
        .select_from(Project)
        .outerjoin(Proposal, Proposal.id == Project.proposal_id)
        .outerjoin(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(Project.id.in_(list(rows)), card_queries.STAGE == "finished")
        .order_by(Project.approved.desc(), Project.id)
        .limit(MOST + 1)
    )
    found = db.session.execute(add_photos(query)).all()
    if not found:
        return
    draft.add_heading(_("办成的实事"))
    if len(found) > MOST:
        draft.add_text(_("以下为金额最大的%(n)d个项目，全部项目见附件。", n=MOST))
    texts = iter(redact_versions([version for _project, version, *_rest in found if version]))
    for project, version, spent, *files in found[:MOST]:
        text = apply_description(project, next(texts)) if version else None
        location = text.location if text else project.location
        completed_on = rows[project.id].completed_on
        draft.add_heading(project.title, 2)
        draft.add_text(_("议定内容：%(wish)s", wish=text.wish) if text else "")
        draft.add_sentences(
            _("地点：%(location)s。", location=location) if location else "",
            _("%(day)s通过验收。", day=day(completed_on, weekday=False)) if completed_on else "",
            _("实际花费%(yuan)s元。", yuan=money(spent).replace("¥", "")) if spent else "",
        )
        draft.add_pictures(list(_read_pictures(Photos(*files))))


def _read_pictures(photos: Photos) -> Iterator[tuple[bytes, str]]:
    """Yield (JPEG, caption): before and after, or else the latest photo."""
    pair = [(photos.before, _("之前")), (photos.after, _("之后"))]
    shown = pair if photos.before and photos.after else [(photos.after or photos.latest, _("现场照片"))]
    for file, caption in shown:
        try:
            if file:
                yield storage.read(file.token, str(WIDTHS[1])), caption
        except FileNotFoundError:  # `doctor` reports lost files
            continue
