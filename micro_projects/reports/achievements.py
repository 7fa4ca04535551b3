"""The annual report's chapters on what became of each project, with photos before and after."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from datetime import date
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.files import storage
from micro_projects.community.files.rules import WIDTHS
from micro_projects.execution.project import card_queries
from micro_projects.execution.project.description_queries import apply_description
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.photo_queries import Photos, add_photos
from micro_projects.execution.project.updates.wording import join_lines
from micro_projects.extensions import db
from micro_projects.kernel.money import Money
from micro_projects.proposals.proposal.models import Proposal, ProposalVersion
from micro_projects.proposals.proposal.redacted_text import redact_versions
from micro_projects.reports.project_stories import Stories
from micro_projects.reports.rules import ProjectRow, group_rows
from micro_projects.reports.word_document import Draft
from micro_projects.web.formatting import day, money

MOST = 60
"""Keeps a district's report readable, and small enough to send."""


class _Entry(NamedTuple):
    project: Project
    stage: str
    version: ProposalVersion | None
    spent: Money | None
    reason: str | None
    """Why the council terminated it."""
    photos: Photos


def add_achievements(draft: Draft, projects: Sequence[ProjectRow], today: date) -> None:
    """Add what became of each project, the dearest first: the completed ones, the dropped ones, and the rest."""
    rows = {row.id: row for row in projects if row.id}
    query = (
        select(
            Project, card_queries.STAGE, ProposalVersion, card_queries.SPENT, card_queries.TERMINATION_REASON
        )
        .select_from(Project)
        .outerjoin(Proposal, Proposal.id == Project.proposal_id)
        .outerjoin(
            ProposalVersion,
            (ProposalVersion.proposal_id == Proposal.id) & (ProposalVersion.number == Proposal.version),
        )
        .where(Project.id.in_(list(rows)))
        .order_by(Project.approved.desc(), Project.id)
    )
    chapters = group_rows(
        (_Entry._make((*row[:5], Photos(*row[5:]))) for row in db.session.execute(add_photos(query))),
        lambda entry: "terminated" if entry.stage == "unfinished" else entry.stage,
    )
    if not chapters:
        return
    stories = Stories([entry.project.id for entries in chapters.values() for entry in entries[:MOST]], today)
    finished = _start_chapter(draft, _("办成的实事"), chapters["finished"])
    texts = iter(redact_versions([entry.version for entry in finished if entry.version]))
    for entry in finished:
        project = entry.project
        text = apply_description(project, next(texts)) if entry.version else None
        location = text.location if text else project.location
        completed_on = rows[project.id].completed_on
        draft.add_heading(project.title, 2)
        if result := stories.describe_result(project):
            draft.add_text(_("实际情况：%(text)s", text=result))
        elif text:
            draft.add_text(_("议定内容：%(wish)s", wish=text.wish))
        if changes := stories.describe_changes(project):
            draft.add_text(_("实施中的变更：%(text)s", text=changes))
        if course := stories.describe_course(project):
            draft.add_text(_("经过：%(text)s", text=course))
        draft.add_sentences(
            _("地点：%(location)s。", location=location) if location else "",
            _("%(day)s通过验收。", day=day(completed_on, weekday=False)) if completed_on else "",
            _describe_cost(entry),
        )
        draft.add_pictures(list(_read_pictures(entry.photos)))
    for entry in _start_chapter(draft, _("终止或未完成的项目"), chapters["terminated"]):
        _add_dropped(draft, entry, stories)
    running = [entry for entry in chapters["running"][:MOST] if stories.describe_situation(entry.project)]
    for entry in _start_chapter(draft, _("在办项目的最新进展"), running):
        draft.add_text(entry.project.title + _("：") + stories.describe_situation(entry.project))


def _start_chapter(draft: Draft, title: str, entries: Sequence[_Entry]) -> Sequence[_Entry]:
    """Return the entries that the chapter has room for. An empty one is left out."""
    if entries:
        draft.add_heading(title)
    if len(entries) > MOST:
        draft.add_text(_("以下为金额最大的%(n)d个项目，全部项目见附件。", n=MOST))
    return entries[:MOST]


def _add_dropped(draft: Draft, entry: _Entry, stories: Stories) -> None:
    project = entry.project
    draft.add_heading(project.title, 2)
    if project.state != "terminated" and not project.is_unfinished:
        draft.add_sentences(
            join_lines([_("已决算，没有完成的记录")]), stories.describe_result(project), _describe_cost(entry)
        )
        return
    reason = entry.reason or stories.find_stop_reason(project)
    outcome = _("项目已终止") if project.state == "terminated" else _("已停止，未完成")
    lines = [outcome, *([_("理由：%(reason)s", reason=reason)] if reason else [])]
    draft.add_sentences(join_lines(lines), _describe_cost(entry))
    if not reason:
        draft.add_prompt(_("请填写项目停止的原因。"))


def _describe_cost(entry: _Entry) -> str:
    return str(_("实际花费%(yuan)s元。", yuan=money(entry.spent).replace("¥", ""))) if entry.spent else ""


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
