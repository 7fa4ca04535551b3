"""Paper: a template of ``templates/print`` and plain data become a PDF, the same bytes every time.

Data reaches the template as JSON through `sys_inputs`, so what a person typed is text and never markup. Only the
packaged Chinese fonts are used, never the machine's. The files are PDF/A-2a and PDF/UA-1 (kept for years, read
aloud). Why this way: ``docs/decisions/sheets.md``.
"""

from __future__ import annotations

import json
import re
import struct
import unicodedata
from collections.abc import Iterator, Mapping
from datetime import datetime
from functools import cache, lru_cache
from pathlib import Path
from typing import Any

import pylopdf_fonts_zh_cn
import segno

from micro_projects.paths import top
from micro_projects.web.formatting import ZONE
from micro_projects.web.pdf import compiler

TEMPLATES = top() / "templates" / "print"
STANDARDS: list[str] = ["ua-1", "a-2a"]
PPI = 200.0
"""Dots an inch of a picture."""
SUBSTITUTE = "〓"
"""Stands where the font has no such character; the sheet says below which one it was."""
LONGEST_WORD = 24
"""Letters without a place to break; after so many one is made."""
_LETTER = r"[!-~\u00a1-\u1fff\u2100-\u2bff]"
_NO_BREAK = re.compile(rf"{_LETTER}{{{LONGEST_WORD}}}(?={_LETTER})")
_SIGN = r"[^\s\u200b0-9A-Za-z_\u00c0-\u036f\u3400-\u9fff]"
_WIDE_RUN = re.compile(rf"{_SIGN}{{{LONGEST_WORD // 2}}}(?={_SIGN})")
"""Punctuation, symbols and other scripts may be twice as wide, and no line begins with ！ or ）."""
_BREAK = "\u200b"
_PLANES = 0x30000
"""Code points that are looked at: no packaged font reaches beyond the first three planes."""
_PAGES = re.compile(rb"/Type/Pages/Count (\d+)")
_LINE_ENDS = re.compile("\r\n|[\r\u2028\u2029]")
_MIXED = re.compile(r"(?<=[\d\u2150-\u215e])(?=[\u2150-\u215f\u2189])|(?<=[\u2150-\u215e\u2189])(?=\d)")
"""Between a number and a fraction that is spelled out: 1⅓ is not 11/3."""
_OFF_THE_LINE = re.compile(r"(?:([¹²³\u2070-\u207f]+)|(?<=\d)[\u2080-\u208e]+)(?=(\d)?)")
"""A power, or an index of a number: 10⁵ is not 105."""


def typeset(template: str, data: Mapping[str, Any], *, dated: datetime) -> bytes:
    """The PDF of ``templates/print/<template>.typ`` with `data` (text, numbers, lists, maps).

    `dated` is the document's date and time stamp: with the same data it gives the same bytes, in any process.
    """
    return _compiled(template, data, dated, pdf_standards=STANDARDS, timestamp=int(dated.timestamp()))


def picture(template: str, data: Mapping[str, Any], *, dated: datetime) -> bytes:
    """The same as a PNG of its one page."""
    return _compiled(template, data, dated, format="png", ppi=PPI)


def _compiled(template: str, data: Mapping[str, Any], dated: datetime, **how: Any) -> bytes:
    local = dated.astimezone(ZONE)
    stamp = [local.year, local.month, local.day, local.hour, local.minute, local.second]
    clean = _clean(dict(data))
    told = {**clean, "dated": stamp, "missing": [_named(char) for char in unprintable(data)]}
    given = {"data": json.dumps(told, ensure_ascii=False)}
    return compiler.run(
        {"input": str(TEMPLATES / f"{template}.typ"), "root": str(TEMPLATES), "sys_inputs": given, **how}
    )


def on_one_side(template: str, data: Mapping[str, Any], *, dated: datetime) -> bytes:
    """The same, set a little smaller when that brings it onto one page; otherwise as many pages as it needs."""
    plain = typeset(template, data, dated=dated)
    if pages(plain) != 2:  # three pages will not become one
        return plain
    dense = typeset(template, {**data, "dense": True}, dated=dated)
    return dense if pages(dense) == 1 else plain


def pages(pdf: bytes) -> int:
    """How many pages a PDF has that was typeset here."""
    tree = _PAGES.search(pdf)
    assert tree is not None
    return int(tree.group(1))


def unprintable(data: Any) -> list[str]:
    """The characters in `data` that the fonts lack, each once, in order of their code."""
    return sorted({char for text in _texts(data) for char in set(text) if _lacking(char)})


def _named(char: str) -> str:
    return f"U+{ord(char):04X}"


def _texts(data: Any) -> Iterator[str]:
    if isinstance(data, str):
        yield data
    elif isinstance(data, Mapping):
        for value in data.values():
            yield from _texts(value)
    elif isinstance(data, list | tuple):
        for value in data:
            yield from _texts(value)


def _clean(data: Any) -> Any:
    """`data` with every text made printable; what is no text stays."""
    if isinstance(data, str):
        return printable(data)
    if isinstance(data, Mapping):
        return {str(key): _clean(value) for key, value in data.items()}
    if isinstance(data, list | tuple):
        return [_clean(value) for value in data]
    return data


def printable(text: str) -> str:
    """`text` as it can be printed: what has no shape (controls, direction marks) is left out, what the fonts lack
    is spelled in plainer characters (⅔ as 2/3, 10⁵ as 10^5) or replaced by `SUBSTITUTE`, and words too long for a
    line may break.
    """
    lines = _MIXED.sub(" ", _LINE_ENDS.sub("\n", text).replace("\t", " "))
    lines = _OFF_THE_LINE.sub(_on_the_line, lines)
    lines = _WIDE_RUN.sub(lambda run: run.group() + _BREAK, "".join(map(_shape, lines)))
    return _NO_BREAK.sub(lambda word: word.group() + _BREAK, lines)


def _on_the_line(found: re.Match[str]) -> str:
    if all(map(_has, found[0])):
        return found[0]
    return ("^" if found[1] else "_") + unicodedata.normalize("NFKC", found[0]) + (" " if found[2] else "")


@cache
def _shape(char: str) -> str:
    if char == "\n" or _has(char):
        return char
    return "" if _shapeless(char) else _spelled(char) or SUBSTITUTE


def _shapeless(char: str) -> bool:
    """Controls, formats (direction marks, joiners) and variation selectors: nothing to see."""
    selects = 0xFE00 <= ord(char) <= 0xFE0F or 0xE0000 <= ord(char) < 0xF0000
    return selects or unicodedata.category(char) in ("Cc", "Cf")


def _spelled(char: str) -> str:
    """The same in plainer characters that the fonts have; empty when there are none."""
    plain = unicodedata.normalize("NFKC", char).replace("\u2044", "/")
    return plain if all(map(_has, plain)) else ""


def _lacking(char: str) -> bool:
    return _shape(char) == SUBSTITUTE != char and not _LINE_ENDS.match(char) and char != "\t"


@lru_cache(maxsize=16)  # a notice's sheets all have the same one
def draw_qr_code(address: str, error: str = "m") -> str:
    """The square code of an address, as an SVG of lines. Its address is long: level M still survives a smudge."""
    return _drawn(segno.make(address, error=error, micro=False))


def drawn_secret(address: str) -> str:
    """The same for a screen, of what is random already: it is not kept, and no mask is better than another."""
    return _drawn(segno.make(address, error="m", micro=False, mask=0))


def _drawn(code: segno.QRCode) -> str:
    drawn: str = code.svg_inline(scale=1, border=4, omitsize=True)
    return drawn


# -- the fonts ------------------------------------------------------------------------------------------


def _has(char: str) -> bool:
    """Whether both fonts have a shape for it."""
    return ord(char) < _PLANES and bool(_covered()[ord(char)])


@cache
def _covered() -> bytes:
    """A byte for each code point: 1 where both fonts have it."""
    fonts = (pylopdf_fonts_zh_cn.sans_path(), pylopdf_fonts_zh_cn.serif_path())
    sans, serif = (int.from_bytes(_code_points(_cmap(font)), "big") for font in fonts)
    return (sans & serif).to_bytes(_PLANES, "big")


def _cmap(font: Path) -> bytes:
    """The ``cmap`` table of an OpenType font."""
    with font.open("rb") as file:
        (tables,) = struct.unpack_from(">H", file.read(12), 4)
        for _ in range(tables):
            tag, _sum, offset, size = struct.unpack(">4sIII", file.read(16))
            if tag == b"cmap":
                file.seek(offset)
                return file.read(size)
    raise ValueError(f"{font.name} has no cmap")


def _code_points(cmap: bytes) -> bytes:
    """What a ``cmap`` covers (OpenType 1.9, format 12), a byte for each code point."""
    (count,) = struct.unpack_from(">H", cmap, 2)
    found = bytearray(_PLANES)
    for n in range(count):
        (offset,) = struct.unpack_from(">I", cmap, 4 + 8 * n + 4)
        (form,) = struct.unpack_from(">H", cmap, offset)
        if form != 12:
            continue
        (groups,) = struct.unpack_from(">I", cmap, offset + 12)
        for group in range(groups):
            first, last, glyph = struct.unpack_from(">III", cmap, offset + 16 + 12 * group)
            first += glyph == 0  # the shape of what is missing
            found[first : min(last + 1, _PLANES)] = b"\x01" * (min(last + 1, _PLANES) - first)
    return bytes(found)
