"""A minimal PDF reader that extracts the codes from this application's voting letters."""

from __future__ import annotations

import re
import zlib

from micro_projects.kernel import base32
from micro_projects.voting.codes.rules import LETTER_LENGTH

_STREAM = re.compile(rb"stream\r?\n(.*?)\r?\nendstream", re.DOTALL)
_GLYPH = re.compile(rb"<([0-9A-F]{4})> <([0-9A-F]{4})>")
_LINE = re.compile(rb"\[((?:(?:\((?:\\.|[^\\()])*\)|<[0-9A-F]*>)[-\d.]*)+)\]TJ", re.DOTALL)
_PART = re.compile(rb"\(((?:\\.|[^\\()])*)\)|<([0-9A-F]*)>", re.DOTALL)
_ESCAPE = re.compile(rb"\\([0-7]{1,3}|.)", re.DOTALL)
_NAMED_ESCAPES = {b"n": b"\n", b"r": b"\r", b"t": b"\t", b"b": b"\b", b"f": b"\f"}


def codes(pdf: bytes) -> list[str]:
    """Return the valid voting codes printed in a PDF of voting letters, in order."""
    streams = [_decompress_stream(match[1]) for match in _STREAM.finditer(pdf)]
    fonts = [dict(_GLYPH.findall(stream)) for stream in streams if b"beginbfchar" in stream]
    lines = [_parse_glyph_ids(line[1]) for stream in streams for line in _LINE.finditer(stream)]
    decoded_lines = (
        "".join(_decode_glyph(font, glyph) for glyph in line) for line in lines for font in fonts
    )
    return [
        line for line in decoded_lines if base32.is_valid_code(base32.normalize_code(line), LETTER_LENGTH)
    ]


def _decompress_stream(stream: bytes) -> bytes:
    """Decompress a PDF stream; return empty bytes if it is not zlib data."""
    try:
        return zlib.decompress(stream)
    except zlib.error:
        return b""


def _parse_glyph_ids(line: bytes) -> list[bytes]:
    """Return the glyph ids of a PDF text array, as four-digit hexadecimal strings."""
    parts = ((match[1], match[2]) for match in _PART.finditer(line))
    raw = b"".join(
        bytes.fromhex(hexed.decode()) if text is None else _ESCAPE.sub(_decode_escape, text)
        for text, hexed in parts
    )
    return [raw[n : n + 2].hex().upper().encode() for n in range(0, len(raw), 2)]


def _decode_escape(match: re.Match[bytes]) -> bytes:
    """Decode one backslash escape in a PDF string."""
    return bytes([int(match[1], 8)]) if match[1].isdigit() else _NAMED_ESCAPES.get(match[1], match[1])


def _decode_glyph(font: dict[bytes, bytes], glyph: bytes) -> str:
    """Return the character for a glyph id in a font's Unicode table."""
    return chr(int(font.get(glyph, b"FFFD"), 16))
