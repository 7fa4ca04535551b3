"""Add ``lang="zh"`` to Chinese text in English pages, so that screen readers pronounce it correctly."""

from __future__ import annotations

import re

_HAN = "\u3400-\u9fff"
_PUNCTUATION = "\u3000-\u303f\uff00-\uffef“”‘’…·—0-9 "
_TEXT = rf"[^<>{_HAN}]*+[{_HAN}][^<>]*+"
_HTML_FRAGMENT = re.compile(
    r"<(script|style|svg|textarea|title|select)\b.*?</\1(?=>)"
    rf"|<([a-z][a-z0-9]*+)([^<>]*+)>({_TEXT})(?=</\2>)"
    rf"|>{_TEXT}",
    re.S,
)
"""Matches an element to skip, an element containing only text, or text between elements.

Each branch starts at a bracket and avoids backtracking, because every English page is scanned in full.
"""
_CHINESE_RUN = re.compile(rf"[{_HAN}](?:[{_HAN}{_PUNCTUATION}]*[{_HAN}。！？；：，、）”])?")
_LATIN = re.compile(r"[A-Za-z]{2}")


def mark_chinese_text(html: str) -> str:
    """Return `html` with its Chinese text marked ``lang="zh"``."""
    return _HTML_FRAGMENT.sub(_mark_fragment, html)


def _mark_fragment(match: re.Match[str]) -> str:
    """Mark a match's Chinese with its language; scripts and already marked elements are unchanged."""
    skipped_element, tag, attributes, text = match.groups()
    if skipped_element or " lang=" in (attributes or ""):
        return match[0]
    if tag and not _LATIN.search(text):
        return f'<{tag}{attributes} lang="zh">{text}'
    opening_tag = f"<{tag}{attributes}>" if tag else ""
    return opening_tag + _CHINESE_RUN.sub(r'<span lang="zh">\g<0></span>', text if tag else match[0])
