"""Tell a clerk what has become of each file and page of their recent piles."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.files.models import File
from micro_projects.execution.facts.rules import LABELS
from micro_projects.execution.papers import pile_notes, pile_queries
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.papers.pile_models import Pile, PileFile
from micro_projects.execution.papers.sheet_models import ScannedPage
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.web.formatting import moment
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import Sentence, translate_message

_WHOLE_SHOWN = timedelta(hours=12)
_KEPT_PAGES = N_("前%(count)d页已保存。")


class Label(NamedTuple):
    text: str
    tone: str
    note: str = ""


class Outcome(NamedTuple):
    """A page's name, and where it is now, as a status label with any reason."""

    name: str
    label: str
    tone: str
    note: str


class Progress(NamedTuple):
    pile: Pile
    outcomes: list[Outcome]
    refused: list[str]
    being_read: list[PileFile]
    missing: list[PileFile]
    repeated: int


def list_progress(place_id: int, person_id: int, now: datetime) -> list[Progress]:
    piles = [
        pile
        for pile in pile_queries.list_piles(place_id, person_id)
        if not pile.is_whole or now - pile.touched_at < _WHOLE_SHOWN
    ]
    file_ids = [file_id for pile in piles for file_id in pile.file_ids]
    labels = _label_pages(place_id, file_ids, min(pile.begun_at for pile in piles)) if file_ids else {}
    return [
        Progress(
            pile,
            [outcome for file in pile.files for outcome in _list_outcomes(file, labels)],
            [_explain_refusal(file) for file in pile.files if file.refusal],
            [file for file in pile.files if file.is_being_read(now)],
            [file for file in pile.files if not (file.is_settled or file.is_being_read(now))],
            sum(page.is_repeat for file in pile.files for page in file.pages),
        )
        for pile in piles
    ]


def _label_pages(place_id: int, file_ids: Sequence[int], since: datetime) -> dict[int, Label]:
    """Say where each page is, by the id of its file. None was removed before `since`."""
    query = (
        select(ScannedPage, File, Paper.project_id, Paper.kind, Paper.amount)
        .join_from(ScannedPage, File, File.id == ScannedPage.file_id)
        .outerjoin(PaperScan, PaperScan.file_id == ScannedPage.file_id)
        .outerjoin(Paper, Paper.id == PaperScan.paper_id)
        .where(ScannedPage.file_id.in_(file_ids))
    )
    projects = pile_queries.load_projects(place_id)
    labels, loose = {}, []
    for page, file, project_id, kind, amount in db.session.execute(query):
        if project_id not in projects:
            loose.append((page, file))
            continue
        paper = " · ".join(map(str, filter(None, (projects[project_id].title, _(LABELS[kind]), amount))))
        labels[file.id] = Label(paper if page.sheet_id else _("附于：%(paper)s", paper=paper), "done")
    notes = pile_notes.explain_loose(loose, projects)
    for page, file in loose:
        text = _("待确认是否为附件") if page.may_follow_id else _("待手动归类")
        labels[file.id] = Label(text, "waiting", notes.get(page.id, ""))
    if removed := set(file_ids) - labels.keys():
        for file_id, (name, at) in pile_queries.load_removals(place_id, since).items():
            if file_id in removed:
                note = _("%(name)s于%(when)s移除", name=name, when=moment(at))
                labels[file_id] = Label(_("已移除"), "ended", note)
    return labels


def _list_outcomes(file: PileFile, labels: Mapping[int, Label]) -> list[Outcome]:
    outcomes = []
    for number, page in enumerate(file.pages, 1):
        name = file.name if file.page_count == 1 else f"{file.name} · {_('第%(number)d页', number=number)}"
        label = labels.get(page.file_id or 0, Label(_("已移除"), "ended"))
        if page.is_repeat:
            whereabouts = " · ".join(filter(None, (label.text, label.note))) if page.file_id else ""
            label = Label(_("此前已经上传"), "ended", whereabouts)
        outcomes.append(Outcome(name, *label))
    return outcomes


def _explain_refusal(file: PileFile) -> str:
    why, next_step, facts = json.loads(file.refusal)
    sentences = [Sentence(msgid, facts) for msgid in (why, next_step) if msgid]
    if file.pages:
        sentences.append(Sentence(_KEPT_PAGES, {"count": len(file.pages)}))
    return file.name + _("：") + (" " if language() == "en" else "").join(map(translate_message, sentences))
