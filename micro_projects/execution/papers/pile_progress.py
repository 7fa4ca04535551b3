"""Tell a clerk what has become of each file and page of their recent piles."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.execution.facts.rules import LABELS
from micro_projects.execution.papers import pile_queries
from micro_projects.execution.papers.models import Paper, PaperScan
from micro_projects.execution.papers.pile_models import Pile, PileFile
from micro_projects.execution.papers.sheet_models import ScannedPage
from micro_projects.extensions import db
from micro_projects.kernel.refusal import N_
from micro_projects.web.i18n.locale import language
from micro_projects.web.i18n.messages import Sentence, translate_message

_WHOLE_SHOWN = timedelta(hours=12)
_KEPT_PAGES = N_("前%(count)d页已保存。")


class Outcome(NamedTuple):
    """A page's name, and where it is now, as a status label."""

    name: str
    label: str
    tone: str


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
    file_ids = [key for pile in piles for file in pile.files for key in file.file_ids]
    labels = _label_pages(place_id, file_ids) if file_ids else {}
    return [
        Progress(
            pile,
            [outcome for file in pile.files for outcome in _list_outcomes(file, labels)],
            [_explain_refusal(file) for file in pile.files if file.refusal],
            [file for file in pile.files if file.is_being_read(now)],
            [file for file in pile.files if not (file.is_settled or file.is_being_read(now))],
            sum(file.file_ids.count(0) for file in pile.files),
        )
        for pile in piles
    ]


def _label_pages(place_id: int, file_ids: Sequence[int]) -> dict[int, tuple[str, str]]:
    """Return the label and tone of each page, by the id of its file."""
    query = (
        select(ScannedPage, Paper.project_id, Paper.kind, Paper.amount)
        .outerjoin(PaperScan, PaperScan.file_id == ScannedPage.file_id)
        .outerjoin(Paper, Paper.id == PaperScan.paper_id)
        .where(ScannedPage.file_id.in_(file_ids))
    )
    projects = pile_queries.load_projects(place_id)
    labels = {0: (_("此前已经上传"), "ended")}
    for page, project_id, kind, amount in db.session.execute(query):
        if project_id not in projects:
            labels[page.file_id] = _("待确认是否为附件") if page.may_follow_id else _("待手动归类"), "waiting"
            continue
        paper = " · ".join(map(str, filter(None, (projects[project_id].title, _(LABELS[kind]), amount))))
        labels[page.file_id] = paper if page.sheet_id else _("附于：%(paper)s", paper=paper), "done"
    return labels


def _list_outcomes(file: PileFile, labels: Mapping[int, tuple[str, str]]) -> list[Outcome]:
    return [
        Outcome(
            file.name if file.page_count == 1 else f"{file.name} · {_('第%(number)d页', number=number)}",
            *labels.get(key, (_("已移除"), "ended")),
        )
        for number, key in enumerate(file.file_ids, 1)
    ]


def _explain_refusal(file: PileFile) -> str:
    why, next_step, facts = json.loads(file.refusal)
    sentences = [Sentence(msgid, facts) for msgid in (why, next_step) if msgid]
    if file.filed:
        sentences.append(Sentence(_KEPT_PAGES, {"count": len(file.file_ids)}))
    return file.name + _("：") + (" " if language() == "en" else "").join(map(translate_message, sentences))
