"""Pure rules for lists: levels, matching text to a line, and stable line codes."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Protocol

from micro_projects.kernel.chinese import list_numeral_spellings, to_simplified
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.text import bigrams

KINDS = {"duties": N_("责任清单"), "services": N_("服务清单")}
LETTERS = {"duties": "D", "services": "S"}
"""The letter that follows the area code in a line's code."""
LEVELS = {
    "grid": N_("网格"),
    "worker": N_("社区"),
    "officer": N_("街道"),
    "district": N_("区"),
}
"""The four handling levels, keyed by staff role (`neighbourhood.service_requests.rules.OFFICES`)."""
RATINGS = {"good": N_("好用"), "fair": N_("一般"), "poor": N_("不好用")}
MOST_LINES = 500
BETWEEN = re.compile(r"[\s、，,；;/]+")
"""Separators between keywords."""
LIKE = 0.5
"""The share of a name's character pairs that a text must contain to match it."""

NO_LINE = Refusal("no_list_line", N_("清单中未找到该事项。"), N_("请返回清单查找。"), 404)
TAKEN_OFF = Refusal("list_line_taken_off", N_("该服务已从清单中移除，不能再评价。"), N_("请返回清单查找。"))
NOT_FOR_YOU = Refusal(
    "not_your_service",
    N_("仅本辖区名册上的居民可评价这项服务。"),
    N_("请到社区服务窗口核对名册。"),
    403,
)
EMPTY = Refusal("list_empty", N_("表格内容为空。"), N_("请按样表填写后重新上传。"), 422)
TWICE = Refusal(
    "list_twice", N_("“%(name)s”在表格中重复出现。"), N_("请合并为一行，或修改其中一项的名称。"), 422
)
UNCHANGED = Refusal(
    "list_unchanged", N_("上传内容与现行清单完全相同。"), N_("没有需要更新的内容，请核对是否选错文件。"), 409
)


class MatchableLine(Protocol):
    @property
    def name(self) -> str: ...
    @property
    def said(self) -> str: ...


def find_best_match[L: MatchableLine](text: str, lines: Iterable[L]) -> L | None:
    """Return the list's line that best matches `text`.

    The longest match wins, be it a verbatim keyword or most of a name; a tie gives None.
    """
    text = " ".join(list_numeral_spellings(to_simplified(text)))
    scores = [(_score_match(text, line), line) for line in lines]
    best = max((score for score, _ in scores), default=0.0)
    matches = [line for score, line in scores if score == best]
    return matches[0] if best and len(matches) == 1 else None


def _score_match(text: str, line: MatchableLine) -> float:
    """Score how well `text` matches a line, by about the number of characters matched; 0 for no match."""
    name = to_simplified(line.name)
    keywords = BETWEEN.split(to_simplified(line.said))
    longest = max((len(word) for word in (name, *keywords) if word in text), default=0)
    pairs = {pair for pair in bigrams(name) if len(pair) > 1}
    shared_count = len(pairs & set(bigrams(text)))
    share = shared_count / len(pairs) if pairs else 0.0
    return max(longest, shared_count + share if share >= LIKE else 0.0)


def assign_codes(place: str, kind: str, names: Sequence[str], known: Mapping[str, str]) -> list[str]:
    """Give each name a stable code such as `FT-LH-S3`: its own from `known`, or the next unused."""
    prefix = f"{place}-{LETTERS[kind]}"
    last_number = max((int(code.removeprefix(prefix)) for code in known.values()), default=0)
    codes = []
    for name in names:
        if name not in known:
            last_number += 1
        codes.append(known.get(name) or f"{prefix}{last_number}")
    return codes
