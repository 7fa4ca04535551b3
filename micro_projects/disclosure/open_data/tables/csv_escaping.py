"""Reversible escaping of CSV cells against spreadsheet formula injection.

Text that a spreadsheet could treat as a formula or reformat as a number gets a leading apostrophe, as does text
that already starts with one. Removing exactly one restores the original.
"""

from __future__ import annotations

import re
import unicodedata

MARK = "'"
FORMULA = frozenset("=+-@＝＋－＠﹦﹢﹣﹫|%")
"""Leading characters that spreadsheets, input methods or importers may treat as a formula or command."""
_FRAGILE_NUMBER = re.compile(r"0[0-9]+|[0-9]{12,}|[0-9]+[Ee][0-9]+")
"""Digit strings that a spreadsheet would corrupt, such as invoice numbers shown as 1.44E+17 or without leading
zeros.
"""
_BREAKS = frozenset("\t\r\n\x0b\x0c\x85\u2028\u2029")


def harmless(cell: str) -> str:
    """Return `cell` with a leading apostrophe if a spreadsheet could run it as a formula or corrupt its digits."""
    return MARK + cell if _needs_escaping(cell) or _FRAGILE_NUMBER.fullmatch(cell) else cell


def restored(cell: str) -> str:
    """Undo the spreadsheet formula escaping of a CSV cell by removing one leading apostrophe."""
    return cell.removeprefix(MARK)


def _needs_escaping(cell: str) -> bool:
    if not cell:
        return False
    if cell[0] == MARK or cell[0] in _BREAKS:
        return True
    visible = cell.lstrip()
    while visible and unicodedata.category(visible[0]) in (
        "Cf",
        "Cc",
        "Zs",
        "Mn",
    ):  # skip invisible characters
        visible = visible[1:].lstrip()
    return bool(visible) and visible[0] in FORMULA
