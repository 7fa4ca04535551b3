"""Pure functions on the text of the minutes: its check code, and tracking, limiting and replaying rewordings."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from datetime import datetime
from difflib import SequenceMatcher
from typing import Any, NamedTuple, Protocol

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.word_diff import Change, changes

_RESULT = re.compile(r"(赞成|反对|弃权|表决|不在场)[：\d]|通过$|通过\d|法定人数")  # zh only
_SENTENCE = re.compile("[^。]*。|[^。]+")  # zh only
UNCHANGED = Refusal("minutes_unchanged", N_("本段内容未作修改。"), N_("请在原文上修改后再提出更正。"), 422)


class StoredCorrection(Protocol):
    """A stored correction, whose `text` is the entire paragraph as it should read."""

    number: int
    paragraph: int
    text: str
    at: datetime
    state: str
    decided_at: datetime | None


class TrackedCorrection(NamedTuple):
    """A correction's number and its differences from the paragraph it was proposed for."""

    number: int
    changes: list[Change]


def paragraph_text_at(draft: str, suggested: Iterable[StoredCorrection], at: datetime | None = None) -> str:
    """Return the last correction accepted by `at` (by default now), or else the draft."""
    accepted = [
        correction
        for correction in suggested
        if correction.state == "accepted"
        and correction.decided_at is not None
        and (at is None or correction.decided_at <= at)
    ]
    last = max(accepted, key=lambda correction: (correction.decided_at, correction.number), default=None)
    return last.text if last is not None else draft


def diff_corrections(
    drafts: Sequence[str], suggested: Sequence[StoredCorrection]
) -> dict[int, TrackedCorrection]:
    """Return each correction's diff against its paragraph as it read when proposed, keyed by correction number."""
    diffs = {}
    for correction in suggested:
        siblings = [
            other
            for other in suggested
            if other.paragraph == correction.paragraph and other.number != correction.number
        ]
        base = paragraph_text_at(drafts[correction.paragraph - 1], siblings, correction.at)
        diffs[correction.number] = TrackedCorrection(correction.number, changes(base, correction.text))
    return diffs


def shorten_hash(digest: str) -> str:
    """Return a hash's check code: its first two groups of eight digits, as notices print them."""
    return f"{digest[:8]} {digest[8:16]}"


def find_scan_hash(paragraphs: Iterable[Iterable[Mapping[str, Any]]]) -> str | None:
    """Return the hash of the scan that stored minutes name, whatever has replaced that file since."""
    return next(
        (part["facts"]["scan"] for row in paragraphs for part in row if "scan" in part["facts"]), None
    )


def extract_results(paragraph: str) -> str:
    """Return the sentences of a paragraph that give a vote's count, voters or outcome."""
    return "。".join(sentence for sentence in paragraph.split("。") if _RESULT.search(sentence))  # zh only


def replay_rewording(text: str, *, old: str, new: str) -> str:
    """Return a rebuilt paragraph with the edits that turned `old` into `new`, except in sentences that it lacks."""
    if text == old:
        return new
    before, after = _SENTENCE.findall(old), _SENTENCE.findall(new)
    for action, start, end, first, last in SequenceMatcher(None, before, after, autojunk=False).get_opcodes():
        removed, added = before[start:end], after[first:last]
        if action == "insert":
            anchor = before[start - 1] if start else ""
            addition = "".join(added)
            text = text.replace(anchor, anchor + addition, 1) if anchor in text else text + addition
        elif len(removed) == len(added):
            for sentence, reworded in zip(removed, added, strict=True):
                text = text.replace(sentence, reworded, 1)
        else:
            text = text.replace("".join(removed), "".join(added), 1)
    return text
