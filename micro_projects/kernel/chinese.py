"""Equivalent ways of writing Chinese, for matching. Stored text is never converted."""

from __future__ import annotations

import re
from collections.abc import Callable
from contextlib import suppress
from functools import cache

_NUMBER = re.compile(r"[0-9]+|[零一二两三四五六七八九十百]+")  # zh only
_NUMBERED = re.compile(f"({_NUMBER.pattern}) ?(?=号|栋|幢|座|楼|层|期|区|村|巷|路|街|单元|网格)")  # zh only


@cache
def _load_converter(direction: str) -> Callable[[str], str]:
    from opencc import OpenCC

    return OpenCC(direction).convert


def to_simplified(text: str) -> str:
    return text if text.isascii() else _load_converter("t2s")(text)


def list_traditional_spellings(text: str) -> list[str]:
    """Return simplified text as it is written in Hong Kong and in Taiwan."""
    return [_load_converter(direction)(text) for direction in ("s2hk", "s2tw")]


def list_numeral_spellings(text: str) -> list[str]:
    """Return the text, then with the numbers of buildings and the like in digits and in Chinese numerals."""
    digits = _NUMBERED.sub(lambda match: _spell_number(match[1], in_digits=True), text)
    numerals = _NUMBERED.sub(lambda match: _spell_number(match[1], in_digits=False), text)
    return list(dict.fromkeys((text, digits, numerals)))


def _spell_number(number: str, *, in_digits: bool) -> str:
    """Write a number in digits or in Chinese numerals; return it unchanged if it is not one number."""
    import cn2an  # slow to import, and rarely needed

    if number.isascii() != in_digits:
        with suppress(ValueError):
            return str(cn2an.cn2an(number, "normal") if in_digits else cn2an.an2cn(number))
    return number
