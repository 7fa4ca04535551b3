"""Pure helpers that store personal names and user text as separate, individually redactable parts.

Callers mark values in the facts: `{"released_by": mark_person_name(name), "comment": mark_user_text(text)}`. The
logged facts then hold a reference such as `{"part": "person-1"}`, and the text becomes a part with its own salt.
"""

from __future__ import annotations

import json
from collections.abc import Mapping
from typing import Any


class RedactableText(str):
    """A string marked for storage as a separate part of a log entry. It otherwise behaves as a plain string."""

    __slots__ = ("about",)
    about: str

    def __new__(cls, text: str, about: str) -> RedactableText:
        """Mark a string as a separately redactable part; `about` (`person` or `said`) prefixes its name."""
        instance = super().__new__(cls, text)
        instance.about = about
        return instance


def mark_person_name(name: str) -> str:
    """Mark a person's name in an entry's facts so that it can be redacted separately."""
    return RedactableText(name, "person") if name else ""


def mark_user_text(words: str) -> str:
    """Mark user-written text in an entry's facts so that it can be redacted separately."""
    return RedactableText(words, "said") if words else ""


def take_apart(facts: Mapping[str, Any]) -> tuple[dict[str, Any], dict[str, str]]:
    """Move names and user text (`RedactableText` strings) out of a log entry's facts so that each can be redacted
    separately.

    Returns (facts with references such as `{"part": "person-1"}`, texts by part name). Parts are numbered in order
    of appearance, with keys sorted.
    """
    parts: dict[str, str] = {}
    counts: dict[str, int] = {}

    def replace_with_references(value: Any) -> Any:
        """Return a copy of `value`, collecting the text of each redactable string in `parts`."""
        if type(value) is str:
            return value
        if isinstance(value, RedactableText):
            counts[value.about] = counts.get(value.about, 0) + 1
            name = f"{value.about}-{counts[value.about]}"
            parts[name] = str(value)
            return {"part": name}
        if isinstance(value, Mapping):
            return {key: replace_with_references(value[key]) for key in sorted(value)}
        if isinstance(value, list | tuple):
            plain = {*map(type, value)} == {str}  # fast path: a list may hold tens of thousands of codes
            return list(value) if plain else [replace_with_references(item) for item in value]
        return value

    return replace_with_references(facts), parts


class RedactedText(str):
    """The placeholder for a redacted part: an empty string that pages display as "redacted"."""

    __slots__ = ()


WITHHELD = RedactedText()


def put_together(facts: Any, texts: Mapping[str, str | None]) -> Any:
    """Replace each part reference with its text from `texts`, or with `WITHHELD` if it is redacted."""
    if isinstance(facts, dict):
        if is_reference(facts):
            text = texts.get(facts["part"])
            return WITHHELD if text is None else text
        return {key: put_together(value, texts) for key, value in facts.items()}
    if isinstance(facts, list):
        return [put_together(item, texts) for item in facts]
    return facts


def is_reference(value: Mapping[str, Any]) -> bool:
    """A reference such as `{"part": "person-1"}` stands for separately stored text."""
    return len(value) == 1 and isinstance(value.get("part"), str)


def whole_facts(parts: Mapping[str, bytes]) -> dict[str, Any]:
    """Return an entry's facts with names and user text filled in from its parts. Redacted values are empty."""
    if "facts" not in parts:
        return {}
    texts = {name: body.decode() for name, body in parts.items() if name.startswith(("said-", "person-"))}
    facts: dict[str, Any] = put_together(json.loads(parts["facts"]), texts)
    return facts
