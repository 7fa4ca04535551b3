"""The licence under which open data is published (docs/reference/open-data.md)."""

from __future__ import annotations

from typing import NamedTuple


class Licence(NamedTuple):
    """A licence's short name, canonical URL, and the URLs of its Chinese and English texts."""

    name: str
    url: str
    text_zh: str
    text_en: str


LICENCE = Licence(
    "CC BY 4.0",
    "https://creativecommons.org/licenses/by/4.0/",
    "https://creativecommons.org/licenses/by/4.0/legalcode.zh-hans",
    "https://creativecommons.org/licenses/by/4.0/legalcode.en",
)
