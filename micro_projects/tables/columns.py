"""Declarations of import tables: columns, their accepted headings and their cell types."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any
from unicodedata import normalize

from micro_projects.kernel.text import clean_line
from micro_projects.tables.workbook import Value

_OTHER_UNITS = (
    "(?:(?:[十百千]?[亿億萬]|[十百千]万|[十百佰仟])元|[十百千]?[亿億]|[十百千]万|[角分]"  # zh only
    "|[十百千]?[万亿]?(?:[港美欧日韩澳加]元|港[币幣]|美金|英镑|澳门[元币]|新?台币)|HKD|USD|EUR|MOP)"  # zh only
)
MONEY_UNIT = f"(?:[万千]?元|{_OTHER_UNITS})"  # zh only
"""Regex for the money units a table may declare, supported or not."""
_OTHER_UNIT = re.compile(
    rf"(?:[(（\[【/／]|单位[:：]?)\s*(?:人民币)?({_OTHER_UNITS})\s*(?:[)）\]】/／,，]|$)"  # zh only
)
_LIMIT = re.compile(
    r"(?:(?<![\dm.])(?!20\d\d\s)\d[\d.]*|[一二两三四五六七八九十])[\s十百千]*[万千]元?"  # zh only
)
"""Matches an amount such as 5万元, but not a year before the unit or the 2 of m2."""
_SIMPLIFIED = str.maketrans(
    "帐帳賬證號碼電話聯絡繫戶網區職務額餘貸對幣別稱單數價機齡屬樓棟時間備註記開結編鎮員業產權關係層門",  # zh only
    "账账账证号码电话联络系户网区职务额余贷对币别称单数价机龄属楼栋时间备注记开结编镇员业产权关系层门",  # zh only
)
_LONGEST_HEADING = 400
_ASIDE = re.compile(
    r"\([^()]*\([^()]*\)[^()]*\)|"
    rf"[(\[【〔{{].*?[)\]】〕}}]|/(?:人民币)?{MONEY_UNIT}(?=$|[(\[【])|[\s*＊★·:：、_/\-]"  # zh only
)


@dataclass(frozen=True, slots=True)
class ColumnFormat:
    """How a column appears in the imported file."""

    heading: str
    typed: bool = False
    """Whether the file format distinguishes text from numbers, so that text cells are exactly as typed."""


@dataclass(frozen=True, slots=True)
class Kind:
    """A cell type: `read` parses a cell or raises `CellError`; `blank` is the value of an empty cell."""

    read: Callable[[Value, ColumnFormat], Any]
    blank: Any = ""
    merges: bool = True
    """Whether a merged cell's value applies to each of its rows (false for amounts)."""
    words: Mapping[Any, str] = field(default_factory=dict)
    """Display labels for parsed values."""
    looks: Callable[[str], object] | None = None
    """Whether a cell's text is typical of this type; used to recognise a column under an unknown heading."""
    sorts: bool = False
    """Whether a cell that reads as False leaves its row out (`row_kinds.py`)."""


class CellError(Exception):
    """A cell is invalid for its column; `why` is a Chinese message with %(column)s and %(typed)s placeholders."""

    def __init__(self, why: str, typed: object = "", **facts: object) -> None:
        super().__init__(why)
        self.why = why
        self.facts = {"typed": str(typed)[:40], **facts}


@dataclass(frozen=True, slots=True)
class Column:
    """`key` names it in code, `heading` in the template; `aliases` are other headings, best first."""

    key: str
    heading: str
    kind: Kind
    aliases: tuple[str, ...] | str = ()
    required: bool = False
    """Whether the heading must be present and every cell filled."""
    may_be_empty: bool = False
    """For a required column: allow empty cells."""
    looks: Callable[[str], object] | None = None
    """Overrides `Kind.looks`."""

    @property
    def headings(self) -> tuple[str, ...]:
        """Return the template heading followed by its aliases, best match first."""
        others = self.aliases.split() if isinstance(self.aliases, str) else self.aliases
        return (self.heading, *others)


@dataclass(frozen=True)
class Table:
    """The schema of an import table. `sheets` lists the sheet names to prefer in a workbook with several."""

    columns: tuple[Column, ...]
    sheets: tuple[str, ...] = ()
    most: int = 200_000
    """Maximum number of rows."""
    strict: bool = False
    """Whether data under an unknown heading rejects the file instead of adding a note."""
    warn_about: re.Pattern[str] | None = None
    """Remarks in unread columns that suggest leaving a row out."""

    @cached_property
    def names(self) -> dict[str, tuple[str, int]]:
        """Map each normalised heading to its column key and rank (0 is the best match)."""
        return {
            normalize_heading(name): (column.key, rank)
            for column in reversed(self.columns)
            for rank, name in reversed([*enumerate(column.headings)])
        } | {normalize_heading(column.key): (column.key, 0) for column in self.columns}

    @cached_property
    def by_key(self) -> dict[str, Column]:
        return {column.key: column for column in self.columns}

    @property
    def headings(self) -> dict[str, tuple[str, ...]]:
        return {column.key: column.headings for column in self.columns}

    @property
    def needed(self) -> tuple[str, ...]:
        return tuple(column.key for column in self.columns if column.required)

    @property
    def sample(self) -> str:
        """Return a CSV template containing only the heading row."""
        return ",".join(column.heading for column in self.columns) + "\r\n"


def other_unit(heading: str) -> str:
    """Return a heading's unsupported unit or currency, if any, ignoring a unit price's denominator."""
    found = _OTHER_UNIT.search(re.sub("(?<=元)[/／].*", "", heading))  # zh only
    return found[1] if found else ""


def without_limit(heading: str) -> str:
    """Remove a limit such as 5万元 from a heading, so that it is not mistaken for the column's unit."""  # zh only
    return _LIMIT.sub("", heading)


def normalize_heading(heading: object) -> str:
    """Return a heading case-folded and without spaces, punctuation, bracketed text or units; "" if it is not text."""
    if not isinstance(heading, str):
        return ""
    return _ASIDE.sub("", _fold_characters(heading[:_LONGEST_HEADING])).casefold()


def fold_heading(heading: str) -> str:
    """Return a heading case-folded and without spaces, but with its brackets."""
    return _fold_characters(heading).replace(" ", "").casefold()


def _fold_characters(heading: str) -> str:
    """Return a heading in half-width, simplified and visible characters."""
    return normalize("NFKC", clean_line(heading)).translate(_SIMPLIFIED)
