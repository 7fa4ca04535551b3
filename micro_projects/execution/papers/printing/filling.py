"""Put values in the place of a Word file's ``{{placeholders}}``. A name is looked up, never evaluated.

`docx` is imported where it is used: it is large, and rarely needed.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from copy import deepcopy
from io import BytesIO
from itertools import count
from typing import Any, Literal, NamedTuple
from unicodedata import normalize

from lxml import etree

from micro_projects.execution.papers.printing import code_placement, refusals
from micro_projects.execution.papers.printing.cleaning import W
from micro_projects.execution.papers.printing.measuring import DRAWING, EMU, VML, measure_room
from micro_projects.kernel.refusal import require
from micro_projects.tables.reproducible_output import pin_timestamps

MOST_PLACEHOLDERS = 300
MOST_REPEATED = 30
_MOST_REPEATED_ELEMENTS = 3000
_PLACEHOLDER = re.compile(r"[{｛]{2}([^{}｛｝]{0,60})[}｝]{2}")  # zh only
_BROKEN = re.compile(r"[{｛]{2}[^{｛]{0,12}|[^}｝]{0,12}[}｝]{2}")  # zh only
_NAME = re.compile(r"(\D*?)([1-9][0-9]?)?(?:\.(.+))?")
"""A value or list, the number of one of its rows, and a column."""
_NOT_XML = re.compile("[\x00-\x08\x0b-\x1f\ufffe\uffff]")
_W14 = "{http://schemas.microsoft.com/office/word/2010/wordml}"
_OFFICE = "{urn:schemas-microsoft-com:office:office}"


class Picture(NamedTuple):
    """A JPEG or PNG, and the millimetres that it may take."""

    body: bytes
    width: float
    height: float


class Rows(NamedTuple):
    """A list. Its name alone stands for the first column."""

    columns: Sequence[str]
    rows: Sequence[Sequence[str | Picture]]


Values = Mapping[str, str | Picture | Rows]


class Template:
    """A file that `cleaning.clean` admitted, or one of ours. It is filled once."""

    code_fault: Literal["", "moved", "margin_grown", "no_room"] = ""
    """Once filled: whether the code was added because its placeholder would not show it, or displaced anything."""

    def __init__(self, body: bytes) -> None:
        from docx import Document
        from docx.parts.hdrftr import FooterPart, HeaderPart

        self._document: Any = Document(BytesIO(body))
        require(0 < len(self._document.sections) <= 20, refusals.NOT_WORD)
        parts = self._document.part.package.iter_parts()
        self._stories = [
            self._document.part,
            *(part for part in parts if isinstance(part, HeaderPart | FooterPart)),
        ]
        self._broken = [piece for part in self._stories for piece in _join_placeholders(part.element)]
        self._slots = {text: part for part in self._stories for text in _find_slots(part.element)}
        self._names = [name for text in self._slots for name in _list_names(text)]
        require(self._names, refusals.NO_PLACEHOLDER)
        require(len(self._names) + len(self._broken) <= MOST_PLACEHOLDERS, refusals.TOO_BIG)
        taken = {one.get("id") for part in self._stories for one in part.element.iter(DRAWING + "docPr")}
        self._drawing_ids = (number for number in count(100_000) if str(number) not in taken)

    def list_unknown(self, values: Values) -> list[str]:
        """Return the names that have no value, and text that looks like half a placeholder."""
        return list(dict.fromkeys([*(n for n in self._names if _look_up(values, n) is None), *self._broken]))

    def fill(self, values: Values, code: Picture | None) -> bytes:
        """Return the filled file. Unless a placeholder shows the picture `code`, it is put where there is room."""
        row_numbers = self._repeat_rows(values)
        drawn_codes = []
        for text, part in self._slots.items():
            pieces: list[str | Picture] = []
            for index, piece in enumerate(_PLACEHOLDER.split(text.text)):
                pieces += (
                    (_look_up(values, _fold(piece), row_numbers.get(text)) or ()) if index % 2 else [piece]
                )
            drawn_codes += self._replace(text, part, pieces, code)
        if code and not code_placement.is_any_seen(self._document, drawn_codes):
            has_placeholder = any(_look_up(values, name) == [code] for name in self._names)
            fault = code_placement.add_code(
                self._document, lambda part, size: self._draw(part, Picture(code.body, size, size))
            )
            self.code_fault = fault or ("moved" if has_placeholder else "")
        output = BytesIO()
        self._document.save(output)
        return pin_timestamps(output)

    def read_body(self) -> list[list[list[tuple[str, int]]] | str]:
        """Return each paragraph's text, and each table as rows of (text, columns spanned)."""
        return [
            [[_read_cell(cell) for cell in row.iterfind(W + "tc")] for row in block.iterfind(W + "tr")]
            if block.tag == W + "tbl"
            else _read_text(block)
            for block in self._document.element.body
        ]

    def _repeat_rows(self, values: Values) -> dict[Any, int]:
        """Copy each table row that names a list's column once per item. Return the item that each text shows."""
        counts: dict[Any, int] = {}
        for text in self._slots:
            row = next(text.iterancestors(W + "tr"), None)
            for found in filter(None, map(_NAME.fullmatch, _list_names(text))):
                listed = values.get(found[1])
                if row is not None and found[3] and not found[2] and isinstance(listed, Rows):
                    counts[row] = max(counts.get(row, 1), len(listed.rows))
        require(
            not any(outer in counts for row in counts for outer in row.iterancestors()), refusals.MISPLACED
        )
        names = [name for row in counts for text in _find_slots(row) for name in _list_names(text)]
        size = sum(1 for row in counts for _element in row.iter())
        require(len(names) <= MOST_REPEATED and size <= _MOST_REPEATED_ELEMENTS, refusals.TOO_BIG)
        numbers = {}
        for row, times in counts.items():
            part = self._slots[_find_slots(row)[0]]
            for number in range(times, 0, -1):
                copy = _add_copy(row, self._drawing_ids) if number > 1 else row
                for text in _find_slots(copy):
                    self._slots[text], numbers[text] = part, number
        return numbers

    def _replace(
        self, text: Any, part: Any, pieces: Sequence[str | Picture], code: Picture | None
    ) -> list[Any]:
        """Put the pieces into the run that holds `text`, so that they take its formatting. Return the codes drawn."""
        drawn_codes = []
        for piece in pieces:
            if isinstance(piece, Picture):
                room, least = measure_room(text), code_placement.SIZES[-1]
                if piece == code and min(room) < least:
                    continue
                width, height = (max(side, least) for side in room)
                drawing = self._draw(
                    part, Picture(piece.body, min(piece.width, width), min(piece.height, height))
                )
                text.addprevious(drawing)
                drawn_codes += [drawing] * (piece == code)
                # Official documents often fix the line height, which would cut the picture to a strip.
                next(text.iterancestors(W + "p")).get_or_add_pPr().get_or_add_spacing().attrib.update(
                    {W + "line": "240", W + "lineRule": "auto"}
                )
                continue
            for index, line in enumerate(_NOT_XML.sub("", piece).split("\n")):
                if index:
                    text.addprevious(text.makeelement(W + "br"))
                text.addprevious(text.makeelement(W + "t"))
                _set_text(text.getprevious(), line)
        for row in text.iterancestors(W + "tr"):
            for height in row.iterfind(f"{W}trPr/{W}trHeight[@{W}hRule='exact']"):
                height.set(W + "hRule", "atLeast")  # or a long value would be cut off unnoticed
        text.getparent().remove(text)
        return drawn_codes

    def _draw(self, part: Any, picture: Picture) -> Any:
        from docx.oxml import OxmlElement
        from docx.oxml.shape import CT_Inline

        link, image = part.get_or_add_image(BytesIO(picture.body))
        scale = min(picture.width / image.px_width, picture.height / image.px_height) / EMU
        size: list[Any] = [round(pixels * scale) for pixels in (image.px_width, image.px_height)]
        drawing = OxmlElement("w:drawing")
        drawing.append(CT_Inline.new_pic_inline(next(self._drawing_ids), link, image.filename, *size))
        return drawing


def _fold(name: str) -> str:
    return "".join(normalize("NFKC", name).split()).replace("。", ".")  # zh only


def _list_names(text: Any) -> list[str]:
    return [_fold(name) for name in _PLACEHOLDER.findall(text.text or "")]


def _find_slots(root: Any) -> list[Any]:
    return [text for text in root.iter(W + "t") if _list_names(text)]


def _set_text(element: Any, text: str) -> None:
    element.text = text
    element.set("{http://www.w3.org/XML/1998/namespace}space", "preserve")


def _join_placeholders(root: Any) -> Iterator[str]:
    """Move each placeholder into the run in which its name starts, and yield what is left of incomplete ones.

    Word and WPS start a new run wherever the language, the font or the editing session changed.
    """
    paragraphs: dict[Any, list[Any]] = {}
    for text in root.iter(W + "t"):  # a text box's paragraphs lie within another paragraph
        paragraph = next(text.iterancestors(W + "p"), None)
        require(paragraph is not None, refusals.NOT_WORD)
        paragraphs.setdefault(paragraph, []).append(text)
    for texts in paragraphs.values():
        whole = "".join(text.text or "" for text in texts)
        yield from _BROKEN.findall(_PLACEHOLDER.sub("", whole))
        if not _PLACEHOLDER.search(whole):
            continue
        owners = [text for text in texts for _character in text.text or ""]
        for found in _PLACEHOLDER.finditer(whole):
            owners[found.start() : found.end()] = [owners[found.start(1)]] * len(found[0])
        characters: dict[Any, list[str]] = {text: [] for text in texts}
        for owner, character in zip(owners, whole, strict=True):
            characters[owner].append(character)
        for text, kept in characters.items():
            _set_text(text, "".join(kept))


def _look_up(values: Values, name: str, row_number: int | None = None) -> list[str | Picture] | None:
    """Return what a name stands for, or None if it is unknown."""
    if not (found := _NAME.fullmatch(name)) or (value := values.get(found[1])) is None:
        return None
    if not isinstance(value, Rows):
        return [value] if found[1] == name else None
    if (column := found[3] or value.columns[0]) not in value.columns:
        return None
    number = int(found[2]) if found[2] else row_number
    rows = value.rows[number - 1 : number] if number else value.rows
    cells = [row[value.columns.index(column)] for row in rows]
    return [piece for cell in cells for piece in ("、" if isinstance(cell, str) else " ", cell)][
        1:
    ]  # zh only


def _add_copy(row: Any, drawing_ids: Iterator[int]) -> Any:
    """Insert a copy after a table row, without what must be unique. A cell merged downwards goes on."""
    copy = deepcopy(row)
    # The copy's shapes use the types that the row itself defines.
    etree.strip_elements(copy, W + "bookmarkStart", W + "bookmarkEnd", VML + "shapetype")
    etree.strip_attributes(copy, _W14 + "paraId", _W14 + "textId", _OFFICE + "spid")
    for drawing in copy.iter(DRAWING + "docPr"):
        drawing.set("id", str(next(drawing_ids)))
    for shape in copy.iter(VML + "*"):
        if "id" in shape.attrib:
            shape.set("id", f"shape{next(drawing_ids)}")
    for merge in copy.findall(f"{W}tc/{W}tcPr/{W}vMerge"):
        merge.attrib.clear()
        etree.strip_elements(merge.getparent().getparent(), W + "r")
    row.addnext(copy)
    return copy


def _read_text(element: Any) -> str:
    marks = {W + "p": "\n", W + "br": "\n", W + "tab": " ", W + "drawing": "▣"}
    shown = deepcopy(element)
    etree.strip_elements(shown, "{*}Fallback")  # the same text box again, for old programs
    return "".join(marks.get(one.tag, one.text or "") for one in shown.iter(W + "t", *marks)).strip()


def _read_cell(cell: Any) -> tuple[str, int]:
    span = cell.find(f"{W}tcPr/{W}gridSpan")
    columns = "1" if span is None else span.get(W + "val", "")[:2]
    return _read_text(cell), int(columns) if columns.isdecimal() else 1
