"""Serialise translatable messages for storage, and render stored ones in the reader's language."""

from __future__ import annotations

import json
from collections.abc import Iterable
from typing import Any

from flask_babel import gettext as _

from micro_projects.deliberation.council.minutes.models import Minutes
from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import Refused
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import last_minute
from micro_projects.web.i18n.locale import language, translate_signed
from micro_projects.web.i18n.messages import Sentence, format_message


def facts_of(sentence: Sentence) -> str:
    return canonical.dump(sentence.kept()).decode()


def format_stored_message(msgid: str, facts: str) -> str:
    return format_message(translate_signed(msgid), json.loads(facts), language())


def chinese(paragraph: Iterable[dict[str, Any]]) -> str:
    """Render a paragraph of the minutes, stored as message ids with arguments, in Chinese, the binding language."""
    return "".join(
        format_message(part["msgid"], _render_nested_messages(part["facts"], "zh"), "zh")
        for part in paragraph
    )


def _render_nested_messages(facts: dict[str, Any], lang: str) -> dict[str, Any]:
    """Return message arguments with any nested messages rendered in `lang`, without their final punctuation."""
    return {name: _render_nested_message(value, lang) for name, value in facts.items()}


def _render_nested_message(value: Any, lang: str) -> Any:
    """Render a nested stored message without its final punctuation; return any other value unchanged."""
    if not isinstance(value, dict) or "msgid" not in value:
        return value
    msgid = value["msgid"]
    return format_message(msgid if lang == "zh" else translate_signed(msgid), value["facts"], lang).rstrip(
        "。.；;，,"
    )  # zh only


def paragraph_shown(paragraph: Iterable[dict[str, Any]]) -> str:
    """Render a paragraph of the minutes, stored as message ids with arguments, in the request's language."""
    lang = language()
    parts = [(part["msgid"], _render_nested_messages(part["facts"], lang)) for part in paragraph]
    return ("" if lang == "zh" else " ").join(
        format_message(translate_signed(msgid), facts, lang) for msgid, facts in parts
    )


def serialize_paragraph(*sentences: Sentence) -> list[dict[str, Any]]:
    """Return a JSON-ready list of dicts with `msgid` and `facts`."""
    return [{"msgid": sentence.msgid, "facts": sentence.kept()} for sentence in sentences]


def sentence_shown(sentence: Sentence) -> str:
    """Render a `Sentence` in the request's language, exactly as it would appear once stored."""
    return format_stored_message(sentence.msgid, facts_of(sentence))


def format_item_error(number: int, error: str) -> str:
    return str(_("第%(n)d项：%(error)s", n=number, error=error))


def format_item_refusal(refused: Refused | None) -> list[str]:
    """Return a refusal as error lines, with the agenda item that `refusals.name_item` added, if any."""
    number = refused.facts.get("agenda_item") if refused else None
    return [format_item_error(number, line) if number else line for line in format_refusal_lines(refused)]


def format_minutes_status(minutes: Minutes, drafted: bool) -> str:
    """Return the translated status line of the minutes, used on both the web page and the PDF."""
    if drafted:
        until = last_minute(minutes.due_at)
        return str(_("本纪要由系统根据会议记录起草，正在核对、签署，截止时间为%(until)s。", until=until))
    if minutes.on_paper:
        return str(_("纪要由召集人按纸面记录补录，经另一位到会成员确认后公开。"))
    if minutes.by_rotation and not minutes.reservation:
        return str(_("纪要已由召集人和轮值成员签署并公开。"))
    if without_chair(minutes):
        return str(_("纪要已由成员签署，现已公开并生效。保留意见：主持会议的召集人已离任，未签署。"))
    if minutes.reservation:
        return str(_("纪要已公开并生效。保留意见：两次签署期限届满，仍未签齐。"))
    return str(_("纪要已由召集人和抽签成员签署并公开。"))


def without_chair(minutes: Minutes) -> bool:
    """Return whether the minutes became final with a reservation because their chair had left office."""
    early = minutes.round == 1 or (minutes.stood_at is not None and minutes.stood_at < minutes.due_at)
    return minutes.reservation and early


def is_late(minutes: Minutes, drafted: bool) -> bool:
    """Return whether the minutes missed their first deadline and are still unsigned or carry a reservation."""
    return minutes.round > 1 and (minutes.reservation or drafted)
