"""Estimate, in millimetres, what a Word file prints where. A box that cannot be known is drawn too large."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from math import inf
from typing import Any, NamedTuple
from unicodedata import east_asian_width

from micro_projects.execution.papers.printing.cleaning import W

DRAWING = "{http://schemas.openxmlformats.org/drawingml/2006/wordprocessingDrawing}"
VML = "{urn:schemas-microsoft-com:vml}"
EMU = 1 / 36_000
"""The unit of drawings. Pages and tables are measured in twips."""
_POINT = 25.4 / 72
_TWIP = _POINT / 20
_UNITS = {"mm": 1, "cm": 10, "in": 25.4, "pt": _POINT, "pc": 12 * _POINT, "px": 25.4 / 96}
_LENGTH = re.compile(rf"(-?[0-9]{{0,10}}\.?[0-9]{{1,20}})({'|'.join(_UNITS)})?")
_PADDING = 2
"""On each side of a cell's text."""
_BOX_PADDING = (5.1, 2.6)
"""Of a text box, on both sides together."""
_LINE = 6
_MOST_LINES = 10
_MOST_STYLES = 10
_UNEVEN = tuple(W + tag for tag in ("tab", "ptab", "br", "sym", "fitText", "numPr", "pBdr", "shd", "pict"))
_INK = (*(W + tag for tag in ("t", "sym", "fldChar", "fldSimple", "tbl", "pBdr", "pict")), DRAWING + "inline")


class Span(NamedTuple):
    start: float
    end: float

    @property
    def length(self) -> float:
        return self.end - self.start

    def overlaps(self, other: Span) -> bool:
        return min(self.end, other.end) - max(self.start, other.start) > 0.01


class Box(NamedTuple):
    """Measured from the page's top left corner."""

    across: Span
    down: Span

    def overlaps(self, other: Box) -> bool:
        return self.across.overlaps(other.across) and self.down.overlaps(other.down)


class Page(NamedTuple):
    paper: Box
    text: Box
    """What the margins leave."""
    header_top: float


class Position(NamedTuple):
    """Along one side of the page, in the words of `wp:anchor`."""

    base: str
    align: str
    offset: float
    length: float


def measure_page(section: Any) -> Page:
    def read(tag: str, name: str, default: float) -> float:
        return abs(_read_length(section.find(W + tag), W + name, default=default))

    width, height = read("pgSz", "w", 210), read("pgSz", "h", 297)
    left, right, top, bottom = (read("pgMar", side, 25.4) for side in ("left", "right", "top", "bottom"))
    text = Box(Span(left + read("pgMar", "gutter", 0), width - right), Span(top, height - bottom))
    return Page(Box(Span(0, width), Span(0, height)), text, read("pgMar", "header", 12.7))


def measure_body(blocks: Iterable[Any], page: Page) -> Box:
    """Return the text area, with what tables and negative indents take of the side margins."""
    across, overhang = page.text.across, 0.0
    for block in blocks:
        for indent in block.iter(W + "ind", W + "tblInd"):
            sides = (_read_length(indent, W + side) for side in ("left", "right", "start", "end", "w"))
            overhang = max(overhang, -min(sides))
        if block.tag == W + "tbl":
            indent = _read_length(block.find(f"{W}tblPr/{W}tblInd"), W + "w")
            overhang = max(overhang, indent + _measure_table(block) - across.length)
    return Box(Span(across.start - overhang, across.end + overhang), page.text.down)


def measure_lines(blocks: Iterable[Any], top: float, page: Page, styles: Any) -> Iterator[Box]:
    """Yield the paragraphs that start at `top`, then whatever follows them, down to the middle of the page."""
    column, middle = page.text.across, page.paper.down.end / 2
    for number, block in enumerate(one for one in blocks if one.tag in (W + "p", W + "tbl", W + "sdt")):
        if block.tag != W + "p" or number == _MOST_LINES:
            yield Box(measure_body([block], page).across, Span(top, middle))
            return
        formats = list(_list_formats(block, styles))
        fonts = filter(_is_in_line, block.iterfind(f".//{W}r/{W}rPr/{W}sz"))
        sizes = [_read_length(one, W + "val", _POINT / 2) for one in fonts]
        size = max(sizes, default=0) or _read_format(formats, "rPr", "sz", "val", _POINT / 2) or 10 * _POINT
        if has_ink(block):
            yield Box(_measure_text(block, formats, size, column), Span(top, middle))
        line = 1.15 * size  # no font is set closer
        if _find_format(formats, "pPr", "spacing", "lineRule") == "exact":
            line = _read_format(formats, "pPr", "spacing", "line")
        top += line + _read_format(formats, "pPr", "spacing", "after")


def has_ink(element: Any) -> bool:
    return any(one.tag != W + "t" or (one.text or "").strip() for one in element.iter(*_INK))


def measure_borders(section: Any, page: Page) -> Iterator[Box]:
    for side in section.iterfind(f"{W}pgBorders/*"):
        name, space = side.tag.removeprefix(W), _read_length(side, W + "space", _POINT)
        is_from_edge = side.getparent().get(W + "offsetFrom") == "page"
        frame, inwards = (page.paper, space) if is_from_edge else (page.text, -space)
        span = frame.across if name in ("left", "right") else frame.down
        at = span.start + inwards if name in ("left", "top") else span.end - inwards
        line = Span(at - 1, at + 1)
        yield Box(line, page.paper.down) if name in ("left", "right") else Box(page.paper.across, line)


def measure_floating(blocks: Iterable[Any], page: Page, lines: Span) -> Iterator[tuple[Any, Box]]:
    """Yield each floating picture, shape, frame and table. Their paragraphs lie somewhere within `lines`."""
    for block in blocks:
        for element in block.iter(DRAWING + "anchor", VML + "*", W + "framePr", W + "tblpPr"):
            if not is_fallback(element) and (position := _read_position(element)):
                # Within a table, a drawing is positioned from its cell.
                is_in_cell = element.tag != W + "tblpPr" and _find_around(element, W + "tc") is not None
                across, down = position
                yield element, locate(across, down, page, page.text.across if is_in_cell else None, lines)


def locate(
    across: Position, down: Position, page: Page, columns: Span | None = None, lines: Span | None = None
) -> Box:
    return Box(
        _locate(across, page.paper.across, page.text.across, columns),
        _locate(down, page.paper.down, page.text.down, lines),
    )


def may_cover(floating: Any) -> bool:
    """Return whether it lies in front of text that does not make way for it."""
    if floating.tag == DRAWING + "anchor":
        return floating.get("behindDoc") not in ("1", "true") and floating.find("{*}wrapNone") is not None
    return floating.tag.startswith(VML) and not _read_style(floating).get("z-index", "").startswith("-")


def is_fallback(element: Any) -> bool:
    """Return whether it only repeats a drawing for old programs."""
    return _find_around(element, "{*}Fallback") is not None


def measure_room(text: Any) -> tuple[float, float]:
    """Return the width and height beyond which a picture in this text's place would be cut off."""
    width = height = inf
    if (cell := _find_around(text, W + "tc")) is not None:
        width = (_read_length(cell.find(f"{W}tcPr/{W}tcW[@{W}type='dxa']"), W + "w") or inf) - 2 * _PADDING
    if (frame := _find_around(text, W + "p").find(f"{W}pPr/{W}framePr")) is not None:
        width = min(width, _read_length(frame, W + "w") or inf)
        height = _read_length(frame, W + "h") if frame.get(W + "hRule") == "exact" else inf
    if (content := _find_around(text, W + "txbxContent")) is not None:
        shape = _find_around(content, "{*}wsp", VML + "textbox")
        if shape is None:
            return 0, 0
        if shape.tag == VML + "textbox":
            style = _read_style(shape.getparent())
            size = [_read_length(style, side, 0) for side in ("width", "height")]  # a group has its own unit
        else:
            size = [_read_length(shape.find("{*}spPr/{*}xfrm/{*}ext"), side, EMU) for side in ("cx", "cy")]
        other_lines = sum(1 for _line in content.iter(W + "p", W + "br")) - 1
        width = min(width, size[0] - _BOX_PADDING[0])
        height = min(height, size[1] - _BOX_PADDING[1] - other_lines * _LINE)
    return width, height


def _read_position(element: Any) -> list[Position]:
    """Return its position across and down the page; nothing if it does not float."""
    if element.tag == DRAWING + "anchor":
        return _read_anchor(element)
    return _read_old_shape(element) if element.tag.startswith(VML) else _read_frame(element)


def _read_anchor(anchor: Any) -> list[Position]:
    axes = [anchor.find(f".//{DRAWING}position{axis}") for axis in "HV"]
    return [
        Position(
            axis.get("relativeFrom", ""),
            axis.findtext(DRAWING + "align", ""),
            _parse_length(axis.findtext(DRAWING + "posOffset", ""), EMU),
            _read_length(anchor.find(DRAWING + "extent"), side, EMU),
        )
        for axis, side in zip(axes, ("cx", "cy"), strict=True)
        if None not in axes
    ]


def _read_old_shape(shape: Any) -> list[Position]:
    style = _read_style(shape)
    if style.get("position") != "absolute" or shape.getparent().tag == VML + "group":
        return []
    axes = (("horizontal", "column", "left", "width"), ("vertical", "paragraph", "top", "height"))
    return [
        Position(
            style.get(f"mso-position-{axis}-relative", "text")
            .replace("text", text)
            .replace("-margin-area", "Margin"),
            style.get(f"mso-position-{axis}", ""),
            _read_length(style, f"margin-{edge}", _POINT) + _read_length(style, edge, _POINT),
            _read_length(style, side, _POINT),
        )
        for axis, text, edge, side in axes
    ]


def _read_frame(frame: Any) -> list[Position]:
    """Read a paragraph's or a table's position. Both grow with their text."""
    if frame.tag == W + "framePr":
        axes = [("hAnchor", "xAlign", "x"), ("vAnchor", "yAlign", "y")]
        size = [_read_length(frame, W + "w") or 5 * _LINE, _read_length(frame, W + "h") + _LINE]
    else:
        axes = [("horzAnchor", "tblpXSpec", "tblpX"), ("vertAnchor", "tblpYSpec", "tblpY")]
        table = frame.getparent().getparent()
        size = [_measure_table(table), 2 * _LINE * len(table.findall(W + "tr"))]
    return [
        Position(
            frame.get(W + base, "margin").replace("text", text),
            frame.get(W + align, ""),
            _read_length(frame, W + offset),
            length,
        )
        for (base, align, offset), text, length in zip(axes, ("column", "paragraph"), size, strict=True)
    ]


def _measure_table(table: Any) -> float:
    return sum(_read_length(column, W + "w") for column in table.iterfind(f"{W}tblGrid/*"))


def _locate(position: Position, paper: Span, text: Span, anchors: Span | None) -> Span:
    """Return where it may lie. `anchors` is where its paragraph or column may start, if that is not known."""
    before, after = Span(paper.start, text.start), Span(text.end, paper.end)
    bases = {"page": paper, "margin": text, "leftMargin": before, "topMargin": before}
    bases |= {"rightMargin": after, "bottomMargin": after} | ({} if anchors else {"column": text})
    if not (base := bases.get(position.base)):
        start, end = anchors or text
        return Span(start + position.offset, end + position.offset + position.length)
    slack = base.length - position.length
    offsets = {"left": 0, "top": 0, "center": slack / 2, "right": slack, "bottom": slack}
    if position.align in ("inside", "outside"):
        return base
    start = base.start + offsets.get(position.align, position.offset)
    return Span(start, start + position.length)


def _measure_text(paragraph: Any, formats: list[Any], size: float, column: Span) -> Span:
    """Return the part of the column that a paragraph's text takes."""
    text = "".join(one.text or "" for one in paragraph.iter(W + "t") if _is_in_line(one))
    spaced = [_read_length(one, W + "val") for one in paragraph.iterfind(f".//{W}rPr/{W}spacing")]
    extra = max([_read_format(formats, "rPr", "spacing", "val"), *spaced])
    width = sum(extra + size * (0.7 if east_asian_width(one) in ("Na", "H") else 1.05) for one in text)
    width += sum(abs(_read_format(formats, "pPr", "ind", side)) for side in ("left", "right", "firstLine"))
    is_uneven = any(map(_is_in_line, paragraph.iter(*_UNEVEN, DRAWING + "inline")))
    align, slack = _find_format(formats, "pPr", "jc", "val"), column.length - width
    if is_uneven or slack < 0 or align == "distribute":
        return column
    start = column.start + {"center": slack / 2, "right": slack, "end": slack}.get(align, 0)
    return Span(start, start + width)


def _is_in_line(element: Any) -> bool:
    """A floating shape and its text take no room in the line that anchors them."""
    if element.tag == W + "pict" and any(map(_read_old_shape, element.iterchildren(VML + "*"))):
        return False
    return _find_around(element, W + "txbxContent") is None


def _list_formats(paragraph: Any, styles: Any) -> Iterator[Any]:
    """Yield the paragraph, its style and those that it is based on, and the file's defaults."""
    yield paragraph
    by_id = {style.get(W + "styleId"): style for style in styles.iterfind(W + "style")}
    named = paragraph.find(f"{W}pPr/{W}pStyle")
    style = styles.find(f"{W}style[@{W}type='paragraph'][@{W}default='1']")
    style = style if named is None else by_id.get(named.get(W + "val"), style)
    for _depth in range(_MOST_STYLES):
        if style is None:
            break
        yield style
        named = style.find(W + "basedOn")
        style = None if named is None else by_id.get(named.get(W + "val"))
    yield from styles.iterfind(f"{W}docDefaults/*")


def _find_format(formats: list[Any], group: str, tag: str, name: str) -> str:
    found = (one.find(f"{W}{group}/{W}{tag}[@{W}{name}]") for one in formats)
    return next((str(one.get(W + name)) for one in found if one is not None), "")


def _read_format(formats: list[Any], group: str, tag: str, name: str, unit: float = _TWIP) -> float:
    return _parse_length(_find_format(formats, group, tag, name), unit)


def _find_around(element: Any, *tags: str) -> Any:
    return next(element.iterancestors(*tags), None)


def _read_style(shape: Any) -> dict[str, str]:
    pairs = (declaration.partition(":") for declaration in shape.get("style", "").split(";"))
    return {name.strip(): value.strip() for name, _colon, value in pairs}


def _read_length(holder: Any, name: str, unit: float = _TWIP, default: float = 0) -> float:
    return default if holder is None else _parse_length(holder.get(name, ""), unit, default)


def _parse_length(text: str, unit: float, default: float = 0) -> float:
    found = _LENGTH.fullmatch(text.strip())
    return float(found[1]) * _UNITS.get(found[2], unit) if found else default
