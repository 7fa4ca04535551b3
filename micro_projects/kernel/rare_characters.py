"""Rare characters in Chinese names, which Python does not count as letters."""

from __future__ import annotations

import re
import unicodedata

RARE = "\ue000-\uf8ff\u2e80-\u2eff\U00020000-\U0003fffd\U000f0000-\U0010fffd"
"""Regex ranges: private-use codes, which population registers use, and every present or future CJK extension."""

_RARE = re.compile(f"[{RARE}]")
_GBK_TAIL = b"".join(bytes((0xFE, low)) for low in range(0x50, 0xA1) if low != 0x7F).decode("gb18030")
_STANDARD = {0xE815 + n: ord(char) for n, char in enumerate(_GBK_TAIL)} | {
    # encoded in Unicode after the edition of GB 18030 that Python implements
    0xE816: 0x20087,
    0xE817: 0x20089,
    0xE818: 0x200CC,
    0xE831: 0x215D7,
    0xE83B: 0x2298F,
    0xE855: 0x241FE,
}


def standardize_characters(name: str) -> str:
    """Replace GBK's private-use codes with the standard characters, which fonts can print."""
    return name.translate(_STANDARD)


def is_letter(char: str) -> bool:
    """Return whether a character is a letter, a digit or a rare Chinese character."""
    return char.isalnum() or _RARE.match(char) is not None


def fold_letters(text: str) -> str:
    """Return only the letters and digits of a text, with case and width folded."""
    return "".join(char for char in unicodedata.normalize("NFKC", text).casefold() if is_letter(char))
