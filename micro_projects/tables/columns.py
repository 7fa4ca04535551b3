"""What a table should hold: its columns, by what people call them, and what their cells are."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any
from unicodedata import normalize

from micro_projects.tables.workbook import Value

_OTHER_UNITS = (
    "(?:(?:[十百千]?[亿億萬]|[十百千]万|[十百佰仟])元|[十百千]?[亿億]|[十百千]万|[角分]"  # zh only
    "|[十百千]?[万亿]?(?:[港美欧日韩澳加]元|港[币幣]|美金|英镑|澳门[元币]|新?台币)|HKD|USD|EUR|MOP)"  # zh only
)
MONEY_UNIT = f"(?:[万千]?元|{_OTHER_UNITS})"  # zh only
"""What a table may say that its amounts are in, whether or not that is read."""
_OTHER_UNIT = re.compile(
    rf"(?:[(（\[【/／]|单位[:：]?)\s*(?:人民币)?({_OTHER_UNITS})\s*(?:[)）\]】/／,，]|$)"  # zh only
)
_LIMIT = re.compile(
    r"(?:(?<![\dm.])(?!20\d\d\s)\d[\d.]*|[一二两三四五六七八九十])[\s十百千]*[万千]元?"  # zh only
)
"""Any sum; a year before the unit is none, nor is the 2 of m2."""
_ASIDE = re.compile(
    rf"[(\[【〔{{].*?[)\]】〕}}]|/(?:人民币)?{MONEY_UNIT}(?=$|[(\[【])|[\s*＊★·:：、_/\-]"  # zh only
)


@dataclass(frozen=True, slots=True)
class ColumnFormat:
    """How the file writes a column."""

    heading: str
    typed: bool = False
    """Whether the file tells texts from numbers, so that a text is as it was typed."""


@dataclass(frozen=True, slots=True)
class Kind:
    """What the cells of a column are: `read` gives the value, or raises `Wrong`; `blank` stands for an empty cell."""

    read: Callable[[Value, ColumnFormat], Any]
    blank: Any = ""
    merges: bool = True
    """Whether a merged cell holds for each of its rows; an amount does not."""
    words: Mapping[Any, str] = field(default_factory=dict)
    """What a value is called where people look at it, when that is another word."""


class CellError(Exception):
    """A cell that cannot be what its column says, and why (a Chinese message with %(column)s and %(typed)s)."""

    def __init__(self, why: str, typed: object = "", **facts: object) -> None:
        super().__init__(why)
        self.why = why
        self.facts = {"typed": str(typed)[:40], **facts}


@dataclass(frozen=True, slots=True)
class Column:
    """A column: `key` is its name in code, `heading` the sample's, `aliases` what else people call it, surest first.

    Aliases may be one text with spaces between them.
    """

    key: str
    heading: str
    kind: Kind
    aliases: tuple[str, ...] | str = ()
    required: bool = False
    """The heading must be there and no cell empty."""
    may_be_empty: bool = False
    """For a required column: its cells may be empty all the same."""

    @property
    def headings(self) -> tuple[str, ...]:
        """All that people call it, the surest first."""
        others = self.aliases.split() if isinstance(self.aliases, str) else self.aliases
        return (self.heading, *others)


@dataclass(frozen=True)
class Table:
    """A kind of table. `sheets` are names of the sheet it is on, where a workbook holds several tables."""

    columns: tuple[Column, ...]
    sheets: tuple[str, ...] = ()
    most: int = 200_000
    """Rows; more are refused."""
    strict: bool = False
    """A filled cell under an unknown heading is a fault, not only a note."""

    @cached_property
    def names(self) -> dict[str, tuple[str, int]]:
        """Every heading as `plain` makes it: its column's key, and how sure it is (0 the surest)."""
        return {
            normalize_heading(name): (column.key, rank)
            for column in reversed(self.columns)
            for rank, name in reversed([*enumerate(column.headings)])
        } | {normalize_heading(column.key): (column.key, 0) for column in self.columns}

    @cached_property
    def by_key(self) -> dict[str, Column]:
        """The columns by their key."""
        return {column.key: column for column in self.columns}

    @property
    def headings(self) -> dict[str, tuple[str, ...]]:
        """What people call each column, by its key."""
        return {column.key: column.headings for column in self.columns}

    @property
    def needed(self) -> tuple[str, ...]:
        """The keys of the columns that must be there."""
        return tuple(column.key for column in self.columns if column.required)

    @property
    def sample(self) -> str:
        """An empty table with the right headings, as CSV."""
        return ",".join(column.heading for column in self.columns) + "\r\n"


def other_unit(heading: str) -> str:
    """The unit or currency that a heading names and amounts are not read in; what they are paid for is none."""
    found = _OTHER_UNIT.search(re.sub("(?<=元)[/／].*", "", heading))  # zh only
    return found[1] if found else ""


def without_limit(heading: str) -> str:
    """A heading without a limit that it names (5万元以下): that is not its unit."""  # zh only
    return _LIMIT.sub("", heading)


def normalize_heading(heading: object) -> str:
    """A heading without what only decorates it: spaces within, stars, brackets, units."""
    if not isinstance(heading, str):
        return ""
    return _ASIDE.sub("", normalize("NFKC", heading)).casefold().replace("帐", "账")  # zh only
