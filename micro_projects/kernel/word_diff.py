"""Word-level diff. Chinese is segmented with a dictionary; numbers, amounts and Latin words are single tokens.

Sentences are compared first, then the words of changed sentences. Work is bounded: a span that exceeds its step
budget is shown as replaced entirely.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence
from itertools import groupby
from typing import Literal, NamedTuple

from micro_projects.kernel.text import CJK

type Kind = Literal["same", "gone", "new"]


class Change(NamedTuple):
    kind: Kind
    text: str


type _Pair = tuple[str, str]
"""A span as (old, new); the two are equal if it is unchanged."""

_SENTENCE = re.compile("(?<=[\u3002\uff01\uff1f\uff1b\n])|(?<=[.!?;])(?=\\s)")
_WORD = f"(?:(?![{CJK}])[^\\W_])+"
_JOINED = "(?:(?<=\\d)[.,:/](?=\\d)|['\u2019_-](?=[^\\W_]))"
_UNIT = "(?:[%\uff05\u2030]|(?<=\\d)(?:[百千万亿]+元?|元))?"  # zh only
_TOKEN = re.compile(
    f"(?P<cjk>[{CJK}]+)|[\u00a5\uffe5$\u20ac]?{_WORD}(?:{_JOINED}{_WORD})*{_UNIT}|[ \\t]+|.", re.DOTALL
)
_NUMERAL = re.compile("([零〇一二三四五六七八九十百千万亿]{2,}元?)")  # zh only
_STEPS = 120_000
"""Step budget for one comparison: about a tenth of a second."""
_MIN_SIMILARITY = 0.3
"""Sentences sharing less than this fraction of their words are shown as replaced entirely."""
_ISLAND = 2
"""Unchanged spans of up to this many characters between two larger changes are merged into them."""


def changes(old: str, new: str) -> list[Change]:
    """Return a deterministic diff: `same` and `gone` spans join to `old`, `same` and `new` to `new`."""
    sentence_pairs = list(_diff_tokens(_SENTENCE.split(old), _SENTENCE.split(new), _STEPS))
    size = 1 + sum(
        len(old_span) + len(new_span) for old_span, new_span in sentence_pairs if old_span != new_span
    )
    pairs: list[_Pair] = []
    for old_span, new_span in sentence_pairs:
        pairs += (
            [(old_span, new_span)]
            if old_span == new_span
            else _diff_words(old_span, new_span, _STEPS * (len(old_span) + len(new_span)) // size)
        )
    return list(_to_changes(pairs))


def words(text: str) -> list[str]:
    """Split text into diff tokens, which concatenate to the original."""
    import rjieba  # imported lazily because its dictionary is slow to load

    tokens: list[str] = []
    for match in _TOKEN.finditer(text):
        if match["cjk"] is None:
            tokens.append(match[0])
            continue
        for index, run in enumerate(_NUMERAL.split(match[0])):
            if run:
                tokens += [run] if index % 2 else rjieba.cut(run)
    return tokens


def _to_changes(pairs: Iterable[_Pair]) -> Iterator[Change]:
    for old_span, new_span in _merge_adjacent(pairs):
        spans: list[tuple[Kind, str]] = (
            [("same", old_span)] if old_span == new_span else [("gone", old_span), ("new", new_span)]
        )
        yield from (Change(kind, text) for kind, text in spans if text)


def _merge_adjacent(pairs: Iterable[_Pair]) -> Iterator[_Pair]:
    for _, group in groupby(
        (span_pair for span_pair in pairs if any(span_pair)), key=lambda pair: pair[0] == pair[1]
    ):
        stretch = list(group)
        yield "".join(old_span for old_span, _ in stretch), "".join(new_span for _, new_span in stretch)


def _diff_words(old: str, new: str, steps: int) -> list[_Pair]:
    """Diff a changed span by word, or return it as one replacement if too little is shared."""
    if not old or not new:
        return [(old, new)]
    pieces = words(old), words(new)
    pairs = list(_diff_tokens(*pieces, steps))
    shared_count = sum(len(words(old_span)) for old_span, new_span in pairs if old_span == new_span)
    return (
        _absorb_small_matches(pairs)
        if shared_count >= _MIN_SIMILARITY * min(map(len, pieces))
        else [(old, new)]
    )


def _absorb_small_matches(pairs: Iterable[_Pair]) -> list[_Pair]:
    """Merge tiny unchanged spans into the changes around them; pure insertions or deletions stay separate."""
    folded: list[_Pair] = []
    for old_span, new_span in _merge_adjacent(pairs):
        if len(folded) > 1 and old_span != new_span and folded[-1][0] == folded[-1][1]:
            (before_a, before_b) = folded[-2]
            (island, _) = folded[-1]
            sides = min(max(len(before_a), len(before_b)), max(len(old_span), len(new_span)))
            size = len(island.strip(" \t"))
            if (
                "\n" not in island
                and (before_a or old_span)
                and (before_b or new_span)
                and (size <= 1 or size <= min(_ISLAND, sides))
            ):
                folded[-2:] = [(before_a + island + old_span, before_b + island + new_span)]
                continue
        folded.append((old_span, new_span))
    return folded


def _diff_tokens(old: Sequence[str], new: Sequence[str], steps: int) -> Iterator[_Pair]:
    """Diff two token sequences and yield (old, new) spans, trimming the common prefix and suffix first."""
    start = 0
    ends = (len(old), len(new))
    while start < min(ends) and old[start] == new[start]:
        start += 1
    tail = 0
    while tail < min(ends) - start and old[-1 - tail] == new[-1 - tail]:
        tail += 1
    yield "".join(old[:start]), "".join(new[:start])
    yield from _diff_trimmed_tokens(old[start : len(old) - tail], new[start : len(new) - tail], steps)
    yield "".join(old[len(old) - tail :]), "".join(new[len(new) - tail :])


def _diff_trimmed_tokens(old: Sequence[str], new: Sequence[str], steps: int) -> Iterator[_Pair]:
    old_index = new_index = 0
    for x, y in [*_find_common_subsequence(old, new, steps), (len(old), len(new))]:
        if (x, y) != (old_index, new_index):
            yield "".join(old[old_index:x]), "".join(new[new_index:y])
        if x < len(old) and y < len(new):
            yield old[x], new[y]
        old_index = x + 1
        new_index = y + 1


def _find_common_subsequence(old: Sequence[str], new: Sequence[str], steps: int) -> list[tuple[int, int]]:
    """Return the index pairs of a longest common subsequence (Myers' algorithm), or [] if it exceeds `steps`."""
    reach = {1: 0}
    trail: list[dict[int, int]] = []
    for depth in range(len(old) + len(new) + 1):
        for k in range(-depth, depth + 1, 2):
            down = k == -depth or (k != depth and reach[k - 1] < reach[k + 1])
            x = start = reach[k + 1] if down else reach[k - 1] + 1
            while x < len(old) and x - k < len(new) and old[x] == new[x - k]:
                x += 1
            steps -= 1 + x - start
            reach[k] = x
            if x >= len(old) and x - k >= len(new):
                return _backtrack(trail, (x, k))
            if steps < 0:
                return []
        trail.append({k: reach[k] for k in range(-depth, depth + 1, 2)})
    return []


def _backtrack(trail: list[dict[int, int]], end: tuple[int, int]) -> list[tuple[int, int]]:
    """Return the matching (old index, new index) pairs in order, from the `trail` of a Myers search."""
    matches: list[tuple[int, int]] = []
    x, k = end
    for depth in range(len(trail), 0, -1):
        reach = trail[depth - 1]
        down = k == -depth or (k != depth and reach[k - 1] < reach[k + 1])
        before = k + 1 if down else k - 1
        start = reach[before] if down else reach[before] + 1
        matches += [(at, at - k) for at in range(x - 1, start - 1, -1)]
        x = reach[before]
        k = before
    matches += [(at, at - k) for at in range(x - 1, -1, -1)]
    return matches[::-1]
