"""What the user decided about an import file (`Choices`), and how a sheet was understood (`Layout`)."""

from __future__ import annotations

import hashlib
import json
import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from micro_projects.kernel.refusal import N_, Refusal, require, require_found
from micro_projects.tables.columns import fold_heading, normalize_heading
from micro_projects.tables.workbook import Sheet, Value

READ = "read"
SKIP = "skip"
MOST_RANGES = 500
BAD_ROWS = Refusal(
    "bad_row_numbers",
    N_("无法识别行号“%(typed)s”。"),
    N_("请按表格左侧的行号填写，例如 5 或 5,8-12。"),
    422,
)
_RANGE = re.compile("([0-9]{1,7})(?:[-~]([0-9]{1,7}))?")


@dataclass(frozen=True, eq=False)
class Choices(Mapping[str, str]):
    """The user's answers about a file. As a mapping it is `columns`, which importers also accept alone."""

    columns: Mapping[str, str] = field(default_factory=dict)
    """Heading (or ``@C`` for column C, either optionally after ``sheet!``) -> column key, or "" to ignore it."""
    sheets: Mapping[str, str] = field(default_factory=dict)
    """Sheet name -> what it holds (`READ` where there is only one kind of table), or "" to ignore it."""
    meanings: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
    """Column key -> cell text -> the text to read instead."""
    skipped: Mapping[str, str] = field(default_factory=dict)
    """Sheet name ("" for any) -> rows to leave out, such as ``5,8-12``."""
    heading_rows: Mapping[str, str] = field(default_factory=dict)
    """Sheet name ("" for any) -> number of the heading row; 0 if there is none."""
    hidden: str = ""
    """`READ` or `SKIP` for hidden, filtered and struck-out rows; "" if the user has not said."""
    remembered: Mapping[str, Choices] = field(default_factory=dict)
    """The answers given in earlier imports, by the signature of their heading row."""
    recalled: bool = False

    def __getitem__(self, heading: str) -> str:
        return self.columns[heading]

    def __iter__(self) -> Iterator[str]:
        return iter(self.columns)

    def __len__(self) -> int:
        return len(self.columns)

    @classmethod
    def of(cls, told: Mapping[str, str] | None) -> Choices:
        return told if isinstance(told, Choices) else cls(told or {})

    def to_json(self) -> str:
        """Serialise the answers, without the remembered ones."""
        answers = [self.columns, self.sheets, self.meanings, self.skipped, self.heading_rows, self.hidden]
        return json.dumps(answers, ensure_ascii=False)

    @classmethod
    def from_json(cls, text: str) -> Choices:
        """Parse the output of `to_json`, or the plain column mapping that earlier releases stored."""
        stored = json.loads(text)
        return cls(stored) if isinstance(stored, dict) else cls(*stored)

    def recall(self, sheets: Iterable[Sheet]) -> Choices:
        """Return these answers on top of those remembered for a file with the same heading row."""
        if not self.remembered:
            return self
        signatures = (sign_headings(sheet.rows[at]) for sheet in sheets for at in sheet.top_rows)
        earlier = next(
            (self.remembered[signature] for signature in signatures if signature in self.remembered), None
        )
        if earlier is None:
            return self
        reassigned = set(self.columns.values()) - {"", "text"}
        columns = {name: key for name, key in earlier.columns.items() if key not in reassigned}
        return replace(
            self,
            columns=columns | dict(self.columns),
            sheets={**earlier.sheets, **self.sheets},
            meanings={
                key: {**earlier.meanings.get(key, {}), **self.meanings.get(key, {})}
                for key in (*earlier.meanings, *self.meanings)
            },
            remembered={},
            recalled=True,
        )

    def match_columns(self, sheet: str, written: Mapping[int, str]) -> dict[int, str]:
        """Return the chosen key by column index, for a sheet with these headings."""
        if not self.columns:
            return {}
        exact: dict[str, list[int]] = {}
        loose: dict[str, list[int]] = {}
        for place, heading in written.items():
            exact.setdefault(fold_heading(heading), []).append(place)
            loose.setdefault(normalize_heading(heading), []).append(place)
        chosen = {}
        for label, key in self.columns.items():
            name = label.removeprefix(f"{sheet}!")
            if re.fullmatch("@[A-Z]{1,3}", name):
                chosen[parse_letter(name[1:])] = key
            elif name:
                places = exact.get(fold_heading(name)) or loose.get(normalize_heading(name), [])
                chosen |= dict.fromkeys(places, key)
        return chosen

    def list_skipped(self, sheet: Sheet) -> set[int]:
        """Return the zero-based rows to leave out. Raises `Refused` if they are not row numbers of the sheet."""
        typed = f"{self.skipped.get('', '')} {self.skipped.get(sheet.name, '')}"
        parts = [fold_heading(part) for part in re.findall(r"[^\s,，、;；]+", typed)]
        require(len(parts) <= MOST_RANGES, BAD_ROWS, typed=typed.strip()[:40])
        rows: set[int] = set()
        for part in parts:
            match = require_found(_RANGE.fullmatch(part), BAD_ROWS, typed=part[:40])
            first = int(match[1])
            last = int(match[2] or match[1])
            require(0 < first <= min(last, len(sheet.rows)), BAD_ROWS, typed=part)
            rows.update(range(first - 1, min(last, len(sheet.rows))))
        return rows

    def get_heading_row(self, sheet: Sheet) -> int | None:
        """Return the chosen heading row's number, or None if none was chosen or the sheet has no such row."""
        typed = self.heading_rows.get(sheet.name) or self.heading_rows.get("", "")
        return int(typed) if re.fullmatch(r"\d{1,7}", typed) and int(typed) <= len(sheet.rows) else None


@dataclass(frozen=True, slots=True)
class SourceColumn:
    """A column of the file. `label` identifies it in `Choices.columns`; `key` is "" if it is not read."""

    label: str
    heading: str
    key: str
    samples: Sequence[str]
    chosen: bool = False
    guessed: bool = False
    suggestion: str = ""
    """The key that it may be, if the user must decide."""


@dataclass(frozen=True, slots=True)
class Layout:
    """How one sheet was understood. `kind` is "" if it is not read."""

    sheet: str
    kind: str = ""
    choices: Choices = field(default_factory=Choices)
    """The answers that applied, remembered ones included."""
    heading_row: int = 0
    signature: str = ""
    columns: Sequence[SourceColumn] = ()
    has_hidden_rows: bool = False
    same_as: str = ""
    """The earlier sheet whose columns, and the choices about them, stand for this one's."""


def sign_headings(row: Sequence[Value]) -> str:
    """Return a digest by which a later file with the same heading row is recognised."""
    return hashlib.sha256("\t".join(fold_heading(str(cell)) for cell in row).rstrip().encode()).hexdigest()


def letter(place: int) -> str:
    letters = ""
    place += 1
    while place:
        place, rest = divmod(place - 1, 26)
        letters = chr(65 + rest) + letters
    return letters


def parse_letter(letters: str) -> int:
    number = 0
    for char in letters:
        number = number * 26 + ord(char) - 64
    return number - 1
