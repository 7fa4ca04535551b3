"""Pure rules for finding and replacing a user's text inside stored values."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Collection, Iterator
from difflib import SequenceMatcher
from typing import Any

HIDDEN = "（已隐藏）"  # zh only
HELD = "（待审核）"  # zh only
REDACTED = "（已遮盖）"  # zh only
PLACEHOLDERS = (HIDDEN, HELD, REDACTED)

DISTINCT_LENGTH = 6
"""A shorter text may occur by chance, so it counts as a copy only on its own, in quotation marks or as a cell."""
_ALIKE = 0.5
"""A passage that keeps less of a text than this has replaced it, rather than reworded it."""
_OPENERS = '“《"\n,;：'  # zh only
_CLOSERS = '”》"\r\n,;（。'  # zh only
_TEXT_KEYS = frozenset(
    {"title", "name", "text", "reason", "topic", "said", "why", "note"}
    | {"lesson", "question", "venue", "terms", "location"}
)
"""Fixed: signed hashes depend on them (`figures`)."""

ARGUMENTS = "arguments"
"""The message arguments of an entry's summary, which are masked and replaced like a part."""
REPLACEMENT = "replacement"
"""The kind of entry that publishes redacted parts again without the passage."""
COPIES = "mask.copies"
"""The kind of entry that signs the masked copies which downloads carry instead of parts with hidden text."""
COPY = "copy-"
"""What a replacement puts before the names of those parts."""

Rewrite = Callable[[str, str], str]
"""Takes a column name or JSON key and its text, and returns the new text."""


def has_placeholder(text: str) -> bool:
    """Return whether any of the text may be masked."""
    return any(placeholder in text for placeholder in PLACEHOLDERS)


def _compile_phrase(phrase: str) -> re.Pattern[str]:
    pattern = re.escape(phrase)
    if len(phrase) < DISTINCT_LENGTH:
        pattern = f"(?<![^{_OPENERS}]){pattern}(?![^{_CLOSERS}])"
    return re.compile(pattern)


def list_spellings(phrase: str) -> set[str]:
    """Return a phrase as plain text, CSV, JSON and JSON within JSON store it."""
    escaped = json.dumps(phrase, ensure_ascii=False)[1:-1]
    return {phrase, phrase.replace('"', '""'), escaped, json.dumps(escaped, ensure_ascii=False)[1:-1]}


def contains_copy(text: str, phrase: str) -> bool:
    """Return whether a text or file repeats the phrase."""
    return any(_compile_phrase(spelling).search(text) for spelling in list_spellings(phrase))


def replace_phrases(text: str, phrases: Collection[str], placeholder: str) -> str:
    """Return the text with each copy of the phrases replaced, the longest first."""
    for phrase in sorted(phrases, key=len, reverse=True):
        if phrase in text:
            text = _compile_phrase(phrase).sub(placeholder, text)
    return text


def remove_numbers(text: str, passages: Collection[str]) -> str:
    """Return a text or JSON without these numbers. A longer number that contains one stays."""
    spellings = {spelling for passage in passages for spelling in list_spellings(passage)}
    for spelling in sorted(spellings, key=len, reverse=True):
        text = re.sub(rf"(?<!\d){re.escape(spelling)}(?!\d)", REDACTED, text)
    return text


def find_rewording(phrase: str, *, old: str, new: str) -> str:
    """Return what a phrase became when `old` was corrected to `new`; empty if it is absent, unchanged or removed."""
    bare = strip_final_stop(phrase)
    if bare == strip_final_stop(old):
        return "" if has_placeholder(new) else new
    found = _compile_phrase(bare).search(old)
    if found is None or bare in new:
        return ""
    reworded = ""
    for tag, start, end, new_start, new_end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if tag == "equal":
            reworded += old[max(start, found.start()) : min(end, found.end())]
        elif start < found.end() and end > found.start():
            reworded += new[new_start:new_end]
    return reworded if SequenceMatcher(None, bare, reworded, autojunk=False).ratio() >= _ALIKE else ""


def rewrite_json(stored: str, rewrite: Rewrite) -> str:
    """Rewrite the prose in stored JSON. Message ids, codes, states and dates are left alone."""
    try:
        value = json.loads(stored)
    except ValueError:
        return stored
    rewritten = _rewrite_value("", value, rewrite)
    return stored if rewritten == value else json.dumps(rewritten, ensure_ascii=False, separators=(",", ":"))


def _rewrite_value(key: str, value: Any, rewrite: Rewrite) -> Any:
    if isinstance(value, list):
        return [_rewrite_value(key, item, rewrite) for item in value]
    if isinstance(value, dict):
        return {
            name: item if name == "msgid" or f"{name}_facts" in value else _rewrite_value(name, item, rewrite)
            for name, item in value.items()
        }
    if not isinstance(value, str):
        return value
    if key.endswith("facts"):
        return rewrite_json(value, rewrite)
    return rewrite(key, value) if is_prose(key, value) else value


def is_prose(key: str, value: str) -> bool:
    """Return whether a string in JSON may be typed text, rather than a code, state, figure or date."""
    return key in _TEXT_KEYS or not value.isascii()


def strip_final_stop(text: str) -> str:
    """Return a text as a sentence quotes it."""
    return text.rstrip("。.;；，, ") or text  # zh only


def iter_part_owners(facts: Any, owner: str) -> Iterator[tuple[str, str]]:
    """Yield (part name, code of the nearest enclosing record) for each separate text in an entry's facts."""
    if isinstance(facts, list):
        for item in facts:
            yield from iter_part_owners(item, owner)
    elif isinstance(facts, dict):
        if facts.keys() == {"part"}:
            yield facts["part"], owner
        code = facts.get("proposal") or facts.get("code")
        yield from iter_part_owners([*facts.values()], code if isinstance(code, str) else owner)
