"""A project's news: its latest entries in the public log."""

from __future__ import annotations

import re
from typing import Any

from flask_babel import gettext as _
from flask_babel import pgettext
from sqlalchemy import select
from sqlalchemy.orm import load_only

from micro_projects.disclosure.log.models import LogEntry
from micro_projects.disclosure.masks.queries import mask_title
from micro_projects.disclosure.notices.display import sentence
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.web.formatting import day, shorten_amounts

LATEST = 3


def omit_name(text: str, code: str, title: str) -> str:
    """Return a sentence without the project's code and title, for its own page. English then needs an article."""
    name = rf"(?:(?:[Tt]he )?((?:[Uu]rgent )?[Pp]roject))? ?{re.escape(code)} ?[“《]{re.escape(title)}[”》]"
    text = re.sub(name, lambda match: f"the {match[1].lower()}" if match[1] else "", text)
    text = text.removeprefix("the project: ")
    return text[:1].upper() + text[1:]


def mark_recorded(when: str) -> str:
    """Label a formatted time as that of the entry, for an event whose own time nobody entered."""
    return str(pgettext("project", "%(when)s登记", when=when)) if when else ""


def list_news(project: Project) -> list[dict[str, Any]]:
    """Return timeline items for what was last published about a project, newest first."""
    query = (
        select(LogEntry)
        .options(
            load_only(
                LogEntry.kind,
                LogEntry.issued_at,
                LogEntry.sentence,
                LogEntry.sentence_facts,
                LogEntry.shown_instead,
            )
        )
        .where(LogEntry.subject_kind == Project.KIND, LogEntry.subject_id == project.id)
        .order_by(LogEntry.index.desc())
        .limit(LATEST)
    )
    entries = []
    for entry in db.session.scalars(query).all():
        entries.append(entry)
        if entry.kind in ("correction", "project.paper_withdrawn"):  # what came before may be what was wrong
            break
    news = [
        {
            "at": entry.issued_at,
            "when": mark_recorded(day(entry.issued_at)),
            "title": shorten_amounts(
                omit_name(mask_title(project, sentence(entry)), project.code, project.title)
            ),
        }
        for entry in entries
    ]
    return news or [{"at": project.born_at, "when": day(project.born_at), "title": _("已立项")}]
