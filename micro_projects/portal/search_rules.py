"""Pure tokenisation of indexed text, and near misses of a query."""

from __future__ import annotations

import re

from micro_projects.kernel.chinese import to_simplified
from micro_projects.kernel.search import MOST_ASKED
from micro_projects.kernel.search import expand_query as expand_query
from micro_projects.kernel.search import extract_topic as extract_topic
from micro_projects.kernel.search import tokenize_query as tokenize_query
from micro_projects.kernel.text import CJK, bigrams

MOST_INDEXED = 2_000
"""The maximum characters of a body that are indexed."""
LONGEST_TERM = 600
"""The maximum length of an indexed term. PostgreSQL rejects keys over 2,704 bytes."""
_SIGN = "[0-9A-Za-z０-９Ａ-Ｚａ-ｚ]"
_BESIDE_SIGN = re.compile(f"(?<={_SIGN})[{CJK}]|[{CJK}](?={_SIGN})")
"""Matches a Chinese character next to a digit or letter (3栋, 第2网格), which a query yields as a single-character
term.
"""  # zh only


def indexed(title: str, body: str) -> list[str]:
    """Return bigrams and words, plus single characters from the title or next to a digit or letter."""
    title = to_simplified(title)
    body = to_simplified(body[:MOST_INDEXED])
    singles = [term for character in (*title, *_BESIDE_SIGN.findall(body)) for term in bigrams(character)]
    return sorted(term for term in {*bigrams(title), *singles, *bigrams(body)} if len(term) <= LONGEST_TERM)


SHORTEST = 3
"""The minimum query length for tolerating one wrong character."""


def list_typo_variants(typed: str) -> list[list[str]]:
    """Return term lists for a Chinese query with each character left out in turn, to tolerate one typo."""
    plain = "".join(to_simplified(typed).split())[:MOST_ASKED]
    if len(plain) < SHORTEST or any(character.isascii() for character in plain):
        return []  # dropping a digit would give a different number
    variants = [tokenize_query(f"{plain[:index]} {plain[index + 1 :]}") for index in range(len(plain))]
    return [terms for terms in variants if any(len(term) > 1 for term in terms)]
