"""The lists: their levels, how a line is found by what a resident writes, which code it keeps. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from typing import Protocol, TypeVar

from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.text import bigrams

KINDS = {"duties": N_("责任清单"), "services": N_("服务清单")}
LETTERS = {"duties": "D", "services": "S"}
"""What a line's code has behind its place's."""
LEVELS = {
    "grid": N_("网格"),
    "worker": N_("社区"),
    "officer": N_("街道"),
    "district": N_("区"),
}
"""The four levels, by the office that answers there (`neighbourhood.service_requests.rules.OFFICES`)."""
RATINGS = {"good": N_("好用"), "fair": N_("一般"), "poor": N_("不好用")}
MOST_LINES = 500
BETWEEN = re.compile(r"[\s、，,；;/]+")
"""What offices put between the words that residents use."""
LIKE = 0.5
"""The share of a name's pairs of characters that words must hold to mean it."""

NO_LINE = Refusal("no_list_line", N_("清单里没有这一项。"), N_("请回到清单查找。"), 404)
TAKEN_OFF = Refusal("list_line_taken_off", N_("这项服务已经撤下，不能再评价。"), N_("请回到清单查找。"))
NOT_FOR_YOU = Refusal(
    "not_your_service",
    N_("只有这里名册上的居民可以评价这项服务。"),
    N_("请到社区服务窗口核对名册。"),
    403,
)
EMPTY = Refusal("list_empty", N_("表里没有一行内容。"), N_("请照样表填好再上传。"), 422)
TWICE = Refusal("list_twice", N_("“%(name)s”在表里写了两次。"), N_("请合成一行，或者改一个名字。"), 422)
UNCHANGED = Refusal(
    "list_unchanged", N_("和现在的清单一模一样。"), N_("没有要更新的；请核对是不是选错了文件。"), 409
)


class Line(Protocol):
    """What is needed to find a line."""

    @property
    def name(self) -> str: ...
    @property
    def said(self) -> str: ...


L = TypeVar("L", bound=Line)


def meant(text: str, lines: Iterable[L]) -> L | None:
    """The one line that words speak of; none when no line fits, or several do equally well.

    The longest word counts that is in the text as it stands; else the name of which most is in it.
    """
    scores = [(_score(text, line), line) for line in lines]
    best = max((score for score, _ in scores), default=0.0)
    fits = [line for score, line in scores if score == best]
    return fits[0] if best and len(fits) == 1 else None


def _score(text: str, line: Line) -> float:
    words = [word for word in (line.name, *BETWEEN.split(line.said)) if word and word in text]
    if words:
        return 1.0 + max(map(len, words))
    pairs, there = {pair for pair in bigrams(line.name) if len(pair) > 1}, set(bigrams(text))
    share = len(pairs & there) / len(pairs) if pairs else 0.0
    return share if share >= LIKE else 0.0


def coded(place: str, kind: str, names: Sequence[str], known: Mapping[str, str]) -> list[str]:
    """A code for each name: the one it has in an earlier edition (`known`: code by name), else the next free."""
    start = f"{place}-{LETTERS[kind]}"
    taken = max((int(code.removeprefix(start)) for code in known.values()), default=0)
    codes = []
    for name in names:
        if name not in known:
            taken += 1
        codes.append(known.get(name) or f"{start}{taken}")
    return codes
