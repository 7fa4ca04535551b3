"""Who chaired and attended, read from the minutes so that the heading agrees with their text."""

from __future__ import annotations

from collections.abc import Collection, Sequence

from flask_babel import gettext as _

from micro_projects.deliberation.council.minutes import rules, sentence_templates
from micro_projects.deliberation.council.minutes.current_text import CurrentParagraph
from micro_projects.deliberation.council.minutes.models import Suggestion
from micro_projects.deliberation.council.sessions import stored_messages

_ATTENDANCE = 2
"""The number of the paragraph on attendance."""


def describe_attendance(
    paragraphs: Sequence[CurrentParagraph], suggestions: Sequence[Suggestion]
) -> list[tuple[str, str]]:
    """Return labelled lines of names. An attendance that members reworded before signing is quoted whole."""
    if len(paragraphs) < _ATTENDANCE:
        return []
    stored = [paragraph.sentences for paragraph in paragraphs]

    def list_names(msgids: Collection[str]) -> list[str]:
        sentences = (
            sentence for paragraph in stored for sentence in paragraph if sentence["msgid"] in msgids
        )
        return list(
            dict.fromkeys(name for sentence in sentences for name in sentence["facts"]["names"]["names"])
        )

    lines = [(_("主持人"), stored[0][0]["facts"].get("chair", ""))]
    attendance = paragraphs[_ATTENDANCE - 1]
    drafted = stored_messages.paragraph_shown(attendance.sentences)
    current = attendance.shown
    if not attendance.is_corrected:
        readable = [row for row in suggestions if row.paragraph == _ATTENDANCE and row.text == row.text_told]
        current = rules.paragraph_text_at(drafted, readable)
    if current != drafted or not list_names(sentence_templates.CAME.values()):
        return [*lines, (_("到会名单"), current)]
    present = list_names([*sentence_templates.CAME.values(), *sentence_templates.LATE.values()])
    absent = list_names([sentence_templates.ABSENT])
    return [
        *lines,
        (_("出席（%(n)d人）", n=len(present)), _("、").join(present)),
        (_("缺席（%(n)d人）", n=len(absent)), _("、").join(absent)),
    ]
