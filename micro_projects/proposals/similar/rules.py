"""Pure rules for scoring the similarity of proposals by their shared terms."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping, Sequence
from math import sqrt
from typing import NamedTuple
from unicodedata import normalize

from micro_projects.kernel.text import CJK

PROBLEM = 160
"""How many characters of the problem text are compared."""
MOST_TERMS = 60
"""Maximum number of query terms looked up."""
MOST_TYPED = 400
RARE = 2_000
"""A term used by this many proposals counts as common and has a quarter of the weight."""
LOOKED_UP = 12
"""How many of the rarest query terms are used to find candidates."""
CANDIDATES = 60
SHOWN = 5
LEAST = 0.2
"""The minimum similarity score shown."""
OF_TITLE = 2.0
COMMON_WEIGHT = 0.25

_RUN = re.compile(f"[{CJK}]+|(?:(?![{CJK}])[^\\W_])+")
_STOP_WORDS = frozenset(
    "居民 小区 社区 街道 希望 建议 需要 问题 目前 现在 方便 进行 很多 没有 我们 大家 影响 存在 以及 因为 所以 如果 "
    "可以 能够 一些 这个 那个 他们 自己 经常 已经 还有 同时 对于 关于 为了 由于 并且 或者 这里 那里 时候 情况 提案 "
    "解决 加装 安装 增设 设置 "
    "the and for our are was with that this from have has not but they there please want need needs would like very "
    "residents resident community many more into near can".split()
)
"""Stop words."""


def terms(text: str) -> list[str]:
    """Return the distinct search terms of a text, without stop words, single characters or English plural endings."""
    import rjieba  # imported lazily because it loads a dictionary

    distinct: dict[str, None] = {}
    for run in _RUN.findall(normalize("NFKC", text).casefold()):
        for word in rjieba.cut_for_search(run) if re.match(f"[{CJK}]", run) else [_singularize(run)]:
            if len(word) > 1 and word not in _STOP_WORDS:
                distinct[word] = None
    return list(distinct)


def _singularize(word: str) -> str:
    return word[:-1] if len(word) > 3 and word.endswith("s") and not word.endswith("ss") else word


def weights(title: str, problem: str) -> dict[str, float]:
    """Return the weight of each term of a proposal; title terms count double."""
    title_weights = dict.fromkeys(terms(title), OF_TITLE)
    return title_weights | {term: 1.0 for term in terms(problem[:PROBLEM]) if term not in title_weights}


def rarest(known: Mapping[str, int], most: int = LOOKED_UP) -> list[str]:
    """Return up to `most` terms with the lowest non-zero frequency."""
    return sorted((term for term, count in known.items() if count), key=lambda term: (known[term], term))[
        :most
    ]


def likeness(mine: Mapping[str, float], theirs: Mapping[str, float], common: Iterable[str] = ()) -> float:
    """Return the cosine similarity (0 to 1) of two weighted term sets, with `common` terms at a quarter weight."""
    common_terms = frozenset(common)

    def get_weight(side: Mapping[str, float], term: str) -> float:
        return side[term] * (COMMON_WEIGHT if term in common_terms else 1.0)

    shared = sum(get_weight(mine, word) * get_weight(theirs, word) for word in mine.keys() & theirs.keys())
    size = sqrt(
        sum(get_weight(mine, word) ** 2 for word in mine)
        * sum(get_weight(theirs, word) ** 2 for word in theirs)
    )
    return shared / size if size else 0.0


class Text(NamedTuple):
    """What is compared of one proposal."""

    key: int
    title: str
    problem: str


def most_alike(
    mine: Mapping[str, float], others: Iterable[Text], common: Iterable[str] = (), most: int = SHOWN
) -> list[int]:
    """Return up to `most` keys close enough to the weighted terms `mine`, best first, then newest."""
    return [key for score, key in ranked(mine, list(others), frozenset(common)) if score >= LEAST][:most]


def ranked(
    mine: Mapping[str, float], others: Sequence[Text], common: frozenset[str] = frozenset()
) -> list[tuple[float, int]]:
    """Return (similarity score, key) for each proposal text against the weighted search terms `mine`, best first."""
    return sorted(
        ((likeness(mine, weights(other.title, other.problem), common), other.key) for other in others),
        reverse=True,
    )
