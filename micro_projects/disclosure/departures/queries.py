"""Read departures from the public log."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Mapping
from datetime import date, datetime
from typing import Any, NamedTuple

from flask_babel import gettext as _
from sqlalchemy import ColumnElement, and_, select

from micro_projects.disclosure.corrections.models import Correction
from micro_projects.disclosure.corrections.queries import load_published
from micro_projects.disclosure.corrections.rules import read_new_values
from micro_projects.disclosure.departures.rules import ENTRY_KIND, is_as_announced, is_short_notice
from micro_projects.disclosure.log.models import ContentPart, Log, LogEntry
from micro_projects.disclosure.masks.rules import REDACTED
from micro_projects.extensions import db
from micro_projects.kernel.subject import Subject
from micro_projects.web.formatting import ZONE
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
    def reason_field(self) -> str:
        """The name under which its reason is corrected."""
        return "departure-" + "-".join(self.url.split("/")[-2:])

    @property
    def arguments(self) -> dict[str, Any]:
        return dict(json.loads(self.facts_json or "{}"))

    @property
    def summary(self) -> str:
        """What happened instead of the plan, in the reader's language."""
        if not self.facts_json:
            return str(_("（这句话已依法遮盖）"))
        return format_message(translate_signed(self.msgid), json.loads(self.facts_json), language())


def list_departures(subject: Subject, *, as_signed: bool = False) -> list[Departure]:
    is_own = and_(LogEntry.subject_kind == subject.kind, LogEntry.subject_id == subject.id)
    return _load_signed(is_own) if as_signed else list_matching(is_own)


def list_matching(condition: ColumnElement[bool]) -> list[Departure]:
    """Return the departures that still hold after their meetings' corrections, as corrected."""
    signed = _load_signed(condition)
    codes = {departure.code for departure in signed}
    values: dict[str, dict[str, Any]] = defaultdict(dict)
    for row in load_published(Correction.kind == "meeting", Correction.code.in_(codes)) if codes else ():
        values[row.correction.code] |= read_new_values(row.facts.get("changes", ()))
    return [corrected for row in signed if (corrected := _correct(row, values[row.code]))]


def _correct(departure: Departure, values: Mapping[str, Any]) -> Departure | None:
    arguments = departure.arguments
    if "starts_at" in values and "at" in arguments:
        start = values["starts_at"]
        announced = arguments.get("announced", {}).get("moment")
        if announced and is_as_announced(
            datetime.fromisoformat(announced), datetime.fromisoformat(start), ZONE
        ):
            return None
        departure = departure._replace(facts_json=json.dumps(arguments | {"at": {"moment": start}}))
    if "noticed" in arguments:
        announced_on = values.get("happened_on", arguments["noticed"]["day"])
        started_at = datetime.fromisoformat(departure.arguments["at"]["moment"])
        if not is_short_notice(date.fromisoformat(announced_on), started_at, arguments["days"], ZONE):
            return None
        corrected = departure.arguments | {"noticed": {"day": announced_on}}
        departure = departure._replace(facts_json=json.dumps(corrected))
    if departure.reason_field in values:
        departure = departure._replace(reason=values[departure.reason_field] or REDACTED)
    return departure


def _load_signed(condition: ColumnElement[bool]) -> list[Departure]:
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
