"""Recognising goods and names in free text, with the words in `vocabulary.toml`."""

from __future__ import annotations

import re
import tomllib
from functools import lru_cache
from pathlib import Path
from unicodedata import normalize

from micro_projects.kernel.text import bigrams

_VOCABULARY = tomllib.loads(Path(__file__).with_name("vocabulary.toml").read_text(encoding="utf-8"))
PATTERNS: dict[str, re.Pattern[str]] = {
    name: re.compile(words, re.VERBOSE) for name, words in _VOCABULARY["patterns"].items()
}
_GOODS = {name: re.compile(words) for name, words in _VOCABULARY["goods"].items()}
_BEFORE_NAME = "(?:^|[市区县镇者人:( ]|师傅|老师)"  # zh only


def find_word(pattern: str, text: str) -> str:
    match = PATTERNS[pattern].search(text)
    return match[0] if match else ""


@lru_cache(maxsize=4096)
def classify_goods(text: str) -> frozenset[str]:
    return frozenset(name for name, pattern in _GOODS.items() if pattern.search(text))


def share_word(one: str, other: str) -> bool:
    """Return whether two texts have a pair of characters in common, other than a number."""
    return any(not term.isdigit() for term in set(bigrams(one)).intersection(bigrams(other)))


def is_unrelated(item: str, promise: str) -> bool:
    """Return whether an item shares neither a telling character nor a kind of goods with the promise."""
    telling = set(PATTERNS["common_characters"].sub("", item))
    return (
        bool(telling)
        and telling.isdisjoint(promise)
        and classify_goods(item).isdisjoint(classify_goods(promise))
    )


@lru_cache(maxsize=256)
def split_negative_list(negative_list: str) -> tuple[str, ...]:
    """Return the things that a community's own negative list names."""
    return tuple(term for term in PATTERNS["list_filler"].split(negative_list) if len(term) > 1)


def normalize_name(name: str) -> str:
    """Return a seller's name without spacing, punctuation and legal form."""
    return PATTERNS["legal_form"].sub("", normalize("NFKC", name)).casefold()


def bears_name(seller: str, name: str) -> bool:
    """Return whether a seller is, or is named after, a person. Two characters must begin a word to count."""
    key = normalize_name(name)
    seller_key = normalize_name(seller)
    if len(key) < 2 or key not in seller_key:
        return False
    return (
        len(key) > 2
        or seller_key.startswith(key)
        or bool(re.search(_BEFORE_NAME + re.escape(key), normalize("NFKC", seller)))
    )
