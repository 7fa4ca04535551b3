"""Translatable messages that are stored as a message id plus values, such as the summary of a disclosure."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any, NamedTuple

from flask_babel import gettext as _

from micro_projects.kernel.money import Money
from micro_projects.kernel.subject import Subject
from micro_projects.web import site_identity
from micro_projects.web.formatting import day, last_minute, moment
from micro_projects.web.i18n.locale import adapt_chinese, language, translate_signed


@dataclass(frozen=True, slots=True)
class Sentence:
    """A Chinese message id with its placeholder values: text, numbers, `Money`, datetimes or nested sentences."""

    msgid: str
    facts: Mapping[str, Any] = field(default_factory=dict)
    entry: str = field(default="", compare=False)
    """Its position in the public log (``1-17``: log key and index), for subscribers to the disclosure event."""

    def kept(self) -> dict[str, Any]:
        """Return the placeholder values in canonical JSON form, for storage."""
        return {name: _serialize_value(value) for name, value in self.facts.items()}

    def chinese(self) -> str:
        """Render the message in Chinese, the binding text."""
        return format_message(self.msgid, self.kept(), "zh")


class AgendaDue(NamedTuple):
    """An item awaiting a council motion: its subject, motion code, title and motion text."""

    subject: Subject
    code: str
    title: Sentence
    text: Sentence
    text_hash: bytes | None = None
    """SHA-256 of the underlying document: a proposal's text, the cycle rules or a round's frozen data."""
    until: datetime | None = None
    """The council's deadline, if the procedure sets one."""
    earliest: datetime | None = None
    """When the notice before the motion can clear; set only if the motion is not due yet."""


def build_message(msgid: str, **facts: Any) -> Sentence:
    """Return a `Sentence` to render later.

    A message that names the programme stores its present name, so signed text survives a renaming.
    """
    if site_identity.SHORT_NAME in msgid and (identity := site_identity.get()).programme:
        facts["programme_zh"] = identity.programme
        facts["programme_en"] = identity.programme_en or identity.programme
    return Sentence(msgid, facts)


def translate_message(message: Sentence) -> str:
    return format_message(_(message.msgid), message.kept(), language())


def format_message(text: str, kept: Mapping[str, Any], lang: str) -> str:
    """Fill the already translated `text` with stored values (see `Sentence.kept`), formatted for `lang`."""
    text = adapt_chinese(text) if lang == "zh" else text
    if kept and (programme := kept.get(f"programme_{lang}")):
        text = site_identity.replace_name(text, programme.replace("%", "%%"), lang)
    return text % {name: _format_value(value, lang) for name, value in kept.items()} if kept else text


def _serialize_value(value: Any) -> Any:
    if isinstance(value, Money):
        return {"money": value.fen}
    if isinstance(value, datetime):
        return {"instant": value.isoformat()}
    if isinstance(value, Sentence):
        return _serialize_value([value])
    if isinstance(value, list) and all(isinstance(message, Sentence) for message in value):
        return {"said": [{"facts": message.kept(), "msgid": message.msgid} for message in value]}
    return value


def _format_value(value: Any, lang: str) -> Any:
    if not isinstance(value, dict):
        return value
    if "names" in value:
        return ("、" if lang == "zh" else ", ").join(value["names"])  # zh only
    if "said" in value:
        messages = [(message["msgid"], message["facts"]) for message in value["said"]]
        texts = [
            format_message(msgid if lang == "zh" else translate_signed(msgid), facts, lang)
            for msgid, facts in messages
        ]
        return ("" if lang == "zh" else " ").join(texts)
    if "money" in value:
        return str(Money(value["money"]))
    if "instant" in value:
        return last_minute(datetime.fromisoformat(value["instant"]), lang=lang)
    if "day" in value:
        at = datetime.fromisoformat(value["day"])
        # a plain date must not be converted from the host's zone
        return day(at if at.tzinfo else at.date(), lang=lang)
    return moment(datetime.fromisoformat(value["moment"]), lang=lang)
