"""Render a Typst template from ``templates/print`` as a reproducible PDF.

Data is passed as JSON through `sys_inputs`, so user input is never interpreted as markup. Only the packaged Chinese
fonts are used. Output is PDF/A-2a (archival) and PDF/UA-1 (accessible).
"""

from __future__ import annotations

import json
import re
import shutil
import struct
import unicodedata
from base64 import b64encode
from collections.abc import Iterator, Mapping, Sequence
from datetime import datetime
from functools import cache, lru_cache
from pathlib import Path
from typing import Any

import pylopdf_fonts_zh_cn
lazy import segno

from micro_projects.kernel.rare_characters import standardize_characters
from micro_projects.paths import top
from micro_projects.web import site_identity
from micro_projects.web.formatting import ZONE
from micro_projects.web.pdf import compiler
from micro_projects.web.trial import is_trial

TEMPLATES = top() / "templates" / "print"
STANDARDS: list[str] = ["ua-1", "a-2a"]
PPI = 200.0
"""Resolution of PNG output, in pixels per inch."""
SUBSTITUTE = "〓"
"""Printed in place of a character the fonts lack; a note on the document gives its code point."""
LONGEST_WORD = 24
"""Longest run of letters before a line-break opportunity is inserted."""
_LETTER = r"[!-~\u00a1-\u1fff\u2100-\u2bff]"
_NO_BREAK = re.compile(rf"{_LETTER}{{{LONGEST_WORD}}}(?={_LETTER})")
_SIGN = r"[^\s\u200b0-9A-Za-z_\u00c0-\u036f\u3400-\u9fff]"
_WIDE_RUN = re.compile(rf"{_SIGN}{{{LONGEST_WORD // 2}}}(?={_SIGN})")
"""Punctuation, symbols and other scripts may be twice as wide, and no line begins with ！ or ）."""
_BREAK = "\u200b"
_CODE_POINT_LIMIT = 0x30000
"""Number of code points checked: no packaged font goes beyond the first three planes."""
_PAGES = re.compile(rb"/Type\s*/Pages\s*/Count (\d+)")  # the demo's stored PDFs have the spaces
_LINE_ENDS = re.compile("\r\n|[\r\u2028\u2029]")
_MIXED_FRACTION = re.compile(
    r"(?<=[\d\u2150-\u215e])(?=[\u2150-\u215f\u2189])|(?<=[\u2150-\u215e\u2189])(?=\d)"
)
"""Matches the gap between a digit and a fraction, so that 1⅓ does not become 11/3."""
_SUPER_OR_SUBSCRIPT = re.compile(r"(?:([¹²³\u2070-\u207f]+)|(?<=\d)[\u2080-\u208e]+)(?=(\d)?)")
"""Matches superscripts and numeric subscripts, so that 10⁵ does not become 105."""


def typeset(template: str, data: Mapping[str, Any], *, dated: datetime, images: Sequence[str] = ()) -> bytes:
    """Render ``templates/print/<template>.typ`` with JSON-compatible `data` and return the PDF.

    `dated` is the document's timestamp; the same data and date always give the same bytes. `images` are our own
    SVG documents, which reach the template unaltered.
    """
    return _compile_template(
        template, data, dated, images, pdf_standards=STANDARDS, timestamp=int(dated.timestamp())
    )


def typeset_with_pages(template: str, data: Mapping[str, Any], folder: Path, *, dated: datetime) -> Path:
    """Render a template that places pages of the PDFs in `folder`, which Typst cannot do under `STANDARDS`.

    The result can be large, so it is written into the same folder.
    """
    for name in ("_frame", template):
        shutil.copyfile(TEMPLATES / f"{name}.typ", folder / f"{name}.typ")
    output = folder / f"{template}.pdf"
    where = {"input": str(folder / f"{template}.typ"), "root": str(folder), "output": str(output)}
    _compile_template(template, data, dated, (), timestamp=int(dated.timestamp()), **where)
    return output


def picture(template: str, data: Mapping[str, Any], *, dated: datetime, images: Sequence[str] = ()) -> bytes:
    """Render a one-page print template as a PNG."""
    return _compile_template(template, data, dated, images, format="png", ppi=PPI)


def _compile_template(
    template: str, data: Mapping[str, Any], dated: datetime, images: Sequence[str] = (), **options: Any
) -> bytes:
    """Compile a print template with sanitised `data`; `how` gives the Typst output options."""
    local = dated.astimezone(ZONE)
    stamp = [local.year, local.month, local.day, local.hour, local.minute, local.second]
    clean = _make_printable(dict(data))
    payload = {**clean, "dated": stamp, "missing": [_format_code_point(char) for char in unprintable(data)]}
    inputs = {
        "data": json.dumps(payload, ensure_ascii=False),
        "images": json.dumps(images),
        "logo": _embed_logo(),
        "trial": json.dumps(is_trial()),
    }
    return compiler.run(
        {"input": str(TEMPLATES / f"{template}.typ"), "root": str(TEMPLATES), "sys_inputs": inputs, **options}
    )


def embed_photo(jpeg: bytes, width: int, height: int) -> str:
    """Wrap a photo in SVG for `images`, as Typst's inputs are text."""
    size = f'width="{width}" height="{height}"'
    image = f'<image {size} href="data:image/jpeg;base64,{b64encode(jpeg).decode()}"/>'
    return f'<svg xmlns="http://www.w3.org/2000/svg" {size}>{image}</svg>'


def _embed_logo() -> str:
    """Return the operator's logo inside an SVG, as Typst's inputs are text; "" if there is none."""
    if not (logo := site_identity.get().logo):
        return ""
    size = 'width="200" height="100"'
    source = f"data:image/jpeg;base64,{b64encode(logo).decode()}"
    image = f'<image {size} preserveAspectRatio="xMinYMid" href="{source}"/>'
    return f'<svg xmlns="http://www.w3.org/2000/svg" {size}>{image}</svg>'


def typeset_on_one_page(template: str, data: Mapping[str, Any], *, dated: datetime) -> bytes:
    """Render a PDF like `typeset`, switching to a denser layout if that makes it fit on one page."""
    normal = typeset(template, data, dated=dated)
    if pages(normal) != 2:  # three pages will not become one
        return normal
    dense = typeset(template, {**data, "dense": True}, dated=dated)
    return dense if pages(dense) == 1 else normal


def pages(pdf: bytes) -> int:
    tree = _PAGES.search(pdf)
    assert tree is not None
    return int(tree.group(1))


def unprintable(data: Any) -> list[str]:
    """Return the distinct characters in `data` that the fonts lack, sorted by code point."""
    return sorted({char for text in _iter_strings(data) for char in set(text) if _is_unprintable(char)})


def _format_code_point(char: str) -> str:
    return f"U+{ord(char):04X}"


def _iter_strings(data: Any) -> Iterator[str]:
    if isinstance(data, str):
        yield data
    elif isinstance(data, Mapping):
        for value in data.values():
            yield from _iter_strings(value)
    elif isinstance(data, list | tuple):
        for value in data:
            yield from _iter_strings(value)


def _make_printable(data: Any) -> Any:
    """Remove invisible characters, replace those the fonts lack, and make long words breakable."""
    if isinstance(data, str):
        return printable(data)
    if isinstance(data, Mapping):
        return {str(key): _make_printable(value) for key, value in data.items()}
    if isinstance(data, list | tuple):
        return [_make_printable(value) for value in data]
    return data


def printable(text: str) -> str:
    """Return `text` adapted to the packaged fonts.

    Invisible characters are removed, missing ones are simplified (⅔ to 2/3, 10⁵ to 10^5) or replaced by
    `SUBSTITUTE`, and long words get break opportunities.
    """
    lines = _MIXED_FRACTION.sub(" ", _LINE_ENDS.sub("\n", text).replace("\t", " "))
    lines = _SUPER_OR_SUBSCRIPT.sub(_rewrite_super_or_subscript, lines)
    lines = _WIDE_RUN.sub(lambda run: run.group() + _BREAK, "".join(map(_choose_printed_form, lines)))
    return _NO_BREAK.sub(lambda word: word.group() + _BREAK, lines)


def _rewrite_super_or_subscript(match: re.Match[str]) -> str:
    """Rewrite a superscript or subscript that the fonts lack with ``^`` or ``_``."""
    if all(map(_has_glyph, match[0])):
        return match[0]
    return ("^" if match[1] else "_") + unicodedata.normalize("NFKC", match[0]) + (" " if match[2] else "")


@cache
def _choose_printed_form(char: str) -> str:
    """Return what to print for a character: itself, nothing, a plainer spelling or `SUBSTITUTE`."""
    if char == "\n" or _has_glyph(char):
        return char
    return (
        "" if _is_invisible(char) else _find_printable_equivalent(char) or SUBSTITUTE + _format_pinyin(char)
    )


def _format_pinyin(char: str) -> str:
    """Return a rare Chinese character's pinyin in brackets, so that a name can still be read out; else ""."""
    if not 0x20000 <= ord(char) < 0x40000:
        return ""
    from pypinyin import pinyin  # imported lazily to keep start-up fast

    reading = "".join(readings[0] for readings in pinyin(char, errors="ignore"))
    return f"({reading})" if reading and all(map(_has_glyph, reading)) else ""


def _is_invisible(char: str) -> bool:
    is_variation_selector = 0xFE00 <= ord(char) <= 0xFE0F or 0xE0000 <= ord(char) < 0xF0000
    return is_variation_selector or unicodedata.category(char) in ("Cc", "Cf")


def _find_printable_equivalent(char: str) -> str:
    normalized = unicodedata.normalize("NFKC", standardize_characters(char)).replace("\u2044", "/")
    return normalized if all(map(_has_glyph, normalized)) else ""


def _is_unprintable(char: str) -> bool:
    """Return whether a character would be printed as `SUBSTITUTE`."""
    return (
        _choose_printed_form(char)[:1] == SUBSTITUTE != char and not _LINE_ENDS.match(char) and char != "\t"
    )


@lru_cache(maxsize=16)  # all pages of a notice share one QR code
def draw_qr_code(address: str, error: str = "m") -> str:
    """Return inline SVG. Error correction level M keeps long URLs compact but tolerates smudges."""
    return _render_qr_svg(segno.make(address, error=error, micro=False))


def draw_secret_qr_code(address: str) -> str:
    """Return inline SVG for a secret. It is not cached, and random data needs no mask selection."""
    return _render_qr_svg(segno.make(address, error="m", micro=False, mask=0))


def _render_qr_svg(code: segno.QRCode) -> str:
    svg: str = code.svg_inline(scale=1, border=4, omitsize=True)
    return svg


# Font coverage


def _has_glyph(char: str) -> bool:
    return ord(char) < _CODE_POINT_LIMIT and bool(_load_glyph_coverage()[ord(char)])


@cache
def _load_glyph_coverage() -> bytes:
    """Return one byte per code point: 1 where both packaged fonts have a glyph."""
    fonts = (pylopdf_fonts_zh_cn.sans_path(), pylopdf_fonts_zh_cn.serif_path())
    sans, serif = (int.from_bytes(_parse_cmap_coverage(_read_cmap(font)), "big") for font in fonts)
    return (sans & serif).to_bytes(_CODE_POINT_LIMIT, "big")


def _read_cmap(font: Path) -> bytes:
    with font.open("rb") as file:
        (tables,) = struct.unpack_from(">H", file.read(12), 4)
        for _ in range(tables):
            tag, _sum, offset, size = struct.unpack(">4sIII", file.read(16))
            if tag == b"cmap":
                file.seek(offset)
                return file.read(size)
    raise ValueError(f"{font.name} has no cmap")


def _parse_cmap_coverage(cmap: bytes) -> bytes:
    """Return one byte per code point: 1 where a format 12 subtable of the ``cmap`` has a glyph (OpenType 1.9)."""
    (count,) = struct.unpack_from(">H", cmap, 2)
    coverage = bytearray(_CODE_POINT_LIMIT)
    for index in range(count):
        (offset,) = struct.unpack_from(">I", cmap, 4 + 8 * index + 4)
        (subtable_format,) = struct.unpack_from(">H", cmap, offset)
        if subtable_format != 12:
            continue
        (groups,) = struct.unpack_from(">I", cmap, offset + 12)
        for group in range(groups):
            first, last, glyph = struct.unpack_from(">III", cmap, offset + 16 + 12 * group)
            first += glyph == 0  # glyph 0 is the missing-character glyph
            coverage[first : min(last + 1, _CODE_POINT_LIMIT)] = b"\x01" * (
                min(last + 1, _CODE_POINT_LIMIT) - first
            )
    return bytes(coverage)
