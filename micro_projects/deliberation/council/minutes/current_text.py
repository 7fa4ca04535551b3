"""The minutes as they read now: drafted again from the corrected record. The signed text never changes."""

from __future__ import annotations

import json
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any, NamedTuple

from micro_projects.deliberation.council.minutes import (
    drafting,
    drafting_record,
    recount,
    rules,
    sentence_templates,
)
from micro_projects.deliberation.council.minutes.drafting import Paragraph
from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.deliberation.council.sessions.stored_messages import chinese, paragraph_shown
from micro_projects.disclosure.corrections import queries as correction_queries
from micro_projects.disclosure.corrections.rules import read_new_values
from micro_projects.disclosure.masks.rules import has_placeholder
from micro_projects.disclosure.redactions.redacted_columns import WITHHELD
from micro_projects.extensions import db
from micro_projects.web.i18n.locale import language

_EMPTIED = [{"msgid": sentence_templates.EMPTIED, "facts": {}}]


class CurrentParagraph(NamedTuple):
    """A paragraph as drafted from the facts, and in Chinese with what people reworded."""

    sentences: Paragraph
    text: str
    published: str = ""
    """What the log says last."""
    is_corrected: bool = False

    @property
    def shown(self) -> str:
        """The paragraph in the reader's language. Only a sentence that somebody retyped stays Chinese."""
        if self.sentences and not self.is_corrected:
            return paragraph_shown(self.sentences)
        if language() == "zh":
            return self.text
        pieces, rest = [], self.text
        for sentence in self.sentences:
            before, found, after = rest.partition(chinese([sentence]))
            if found and (not before or before.endswith("。")):  # zh only
                pieces += [before, paragraph_shown([sentence])]
                rest = after
        return " ".join(filter(None, [*pieces, rest]))


def show_paragraphs(minutes: Minutes) -> list[str]:
    return [paragraph.shown for paragraph in read_minutes(minutes)]


def read_minutes(minutes: Minutes) -> list[CurrentParagraph]:
    """Return the current minutes, or a placeholder if they are redacted."""
    if minutes.is_withheld:
        return [CurrentParagraph([], WITHHELD)]
    session = db.session.get_one(CouncilSession, minutes.session_id)
    if not (session.subject.is_corrected or minutes.has_void_vote):
        return [CurrentParagraph(row, chinese(row)) for row in json.loads(minutes.paragraphs)]
    record = drafting_record.read(session)
    return rebuild_minutes(minutes, record, record.hall.load_attendees())


def rebuild_minutes(
    minutes: Minutes,
    record: drafting_record.Record,
    present: set[int],
    values: Mapping[str, Any] | None = None,
    fallen: Collection[int] = (),
) -> list[CurrentParagraph]:
    """Draft the minutes again with these attendees, and the votes and fallen motions of a pending correction."""
    session = record.hall.session
    history = correction_queries.list_published(session.code)
    changes = [(row.correction.kind, change) for row in history for change in row.facts.get("changes", ())]
    published = read_new_values(change for _kind, change in changes)
    rewordings = defaultdict(list)
    for kind, change in changes:
        if kind == "minutes":
            rewordings[change["field"]].append((change["old_value"], change["new_value"]))
    signed = json.loads(minutes.paragraphs)
    if record.paper and len(signed) > len(drafting.draft(recount.restore_record(record))):
        record = replace(record, lists_replaced_motions=True)
    corrected = recount.correct_record(record, present, values or {}, set(fallen))
    drafts = _keep_signed(
        signed, drafting.draft_with_gaps(recount.restore_record(record)), drafting.draft_with_gaps(corrected)
    )
    if any(row.correction.kind == "meeting" for row in history):  # these values are corrected in place
        drafts[0] = drafting.draft(corrected)[0]
    suggestions = [row.row for row in queries.suggestions(session.id) if row.row.text == row.row.text_told]
    paragraphs = []
    for number, (draft, original) in enumerate(zip(drafts, signed, strict=True), 1):
        name = f"paragraph-{number}"
        agreed = rules.paragraph_text_at(
            chinese(original), [row for row in suggestions if row.paragraph == number]
        )
        text = chinese(draft)
        for old, new in ((chinese(original), agreed), *rewordings[name]):
            text = rules.replay_rewording(text, old=old, new=new) if old and new else text
        last = published.get(name, agreed)
        if not last or (has_placeholder(last) and name in published and not has_placeholder(text)):
            text = last = last or WITHHELD  # only its correction was redacted
        paragraphs.append(CurrentParagraph(draft, text, last, is_corrected=text != agreed))
    return paragraphs


def _keep_signed(
    signed: Sequence[Paragraph], before: Sequence[Paragraph], after: Sequence[Paragraph]
) -> list[Paragraph]:
    """Return the signed paragraphs with only the sentences that the corrections change.

    The others stay as of the meeting's date, although names, later events or the program's wording have moved on.
    """
    pairs = [(old, new) for old, new in zip(before, after, strict=True) if old]
    if len(pairs) != len(signed):  # an earlier release divided the items differently
        pairs = [*pairs[:2], *(([], []) for _row in signed[2:-1]), pairs[-1]]
    paragraphs = []
    for original, (old, new) in zip(signed, pairs, strict=True):
        kept = original if len(original) == len(old) else old
        rebuilt = [kept[old.index(sentence)] if sentence in old else sentence for sentence in new]
        paragraphs.append(original if old == new else rebuilt or _EMPTIED)
    return paragraphs
