"""Read departures from the public log."""

from __future__ import annotations

import json
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, and_, select

from micro_projects.disclosure.departures.rules import ENTRY_KIND
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject
from micro_projects.web.i18n.locale import language, translate_signed
from micro_projects.web.i18n.messages import format_message


class Departure(NamedTuple):
    """A disclosed departure of the meeting or project with this `code`."""

    code: str
    url: str
    msgid: str
    facts_json: str
    """The summary's arguments; empty if it is redacted."""
    reason: str

    @property
    def summary(self) -> str:
        """What happened instead of the plan, in the reader's language."""
        if not self.facts_json:
            return str(_("（这句话已依法遮盖）"))
        return format_message(translate_signed(self.msgid), json.loads(self.facts_json), language())


def list_departures(subject: Subject) -> list[Departure]:
    return list_matching(and_(LogEntry.subject_kind == subject.kind, LogEntry.subject_id == subject.id))


def list_matching(condition: ColumnElement[bool]) -> list[Departure]:
    is_reason = and_(
        ContentPart.log_id == LogEntry.log_id,
        ContentPart.index == LogEntry.index,
        ContentPart.name == "said-1",
    )
    query = (
        select(LogEntry, Log.code, ContentPart)
        .join_from(LogEntry, Log, Log.id == LogEntry.log_id)
        .outerjoin(ContentPart, is_reason)
        .where(condition, LogEntry.kind == ENTRY_KIND)
    )
    rows = sorted(db.session.execute(query), key=lambda row: (row[0].log_id, row[0].index))
    return [
        Departure(
            code=entry.subject_code or "",
            url=f"/disclosures/{log_code}/{entry.index}",
            msgid=entry.sentence,
            facts_json=entry.shown_facts,
            reason=_read_reason(part),
        )
        for entry, log_code, part in rows
    ]


def _read_reason(part: ContentPart | None) -> str:
    if part is None:
        return ""
    return REDACTED if part.shown_body is None else part.shown_body.decode()
