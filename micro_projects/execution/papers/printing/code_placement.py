"""Find a form's QR code a place where it covers nothing, nothing covers it, and no text has to move."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from itertools import product, takewhile
from typing import Any, Literal, NamedTuple

from lxml import etree

from micro_projects.execution.papers.printing import measuring
from micro_projects.execution.papers.printing.cleaning import RELATED, W
from micro_projects.execution.papers.printing.measuring import DRAWING, EMU, Box, Page, Position, Span

SIZES = (21, 18, 15)
"""Millimetres, with the code's white border. A smaller one is lost in a photograph that a chat app compressed."""
_EDGE = 4
"""Printers leave this much of the paper blank."""
_ANCHOR = (
    f'<anchor xmlns="{DRAWING[1:-1]}" distT="0" distB="0" distL="0" distR="0" simplePos="0" '
    f'relativeHeight="{0x1DFFFFFF}" behindDoc="0" locked="0" layoutInCell="0" allowOverlap="1">'
    '<simplePos x="0" y="0"/></anchor>'
)
"""Its height is the greatest that Word sorts, which puts it in front."""
_MOST_CHECKED = 10
_OFF = ("0", "false", "off")

type Draw = Callable[[Any, float], Any]
"""Returns the code, at a size, as an inline drawing of a part."""


class _Spot(NamedTuple):
    """Relative to the margins, so that it suits pages of different shapes."""

    across: Position
    down: Position


class _Section(NamedTuple):
    properties: Any
    blocks: list[Any]
    headers: list[Any]
    """Those that are printed, the first page's first, with None for one that is not defined. Likewise `footers`."""
    footers: list[Any]

    @property
    def page(self) -> Page:
        return measuring.measure_page(self.properties)


def is_any_seen(document: Any, drawings: list[Any]) -> bool:
    """Return whether a placeholder's code is sure to show on the first page, by which a pile is divided."""
    first = next(_split_sections(document))
    return any(_is_seen(first, drawing) for drawing in drawings[:_MOST_CHECKED])


def _is_seen(first: _Section, drawing: Any) -> bool:
    page, around = first.page, set(drawing.iterancestors())
    if measuring.is_fallback(drawing) or _is_on(drawing.getparent().find(f"{W}rPr/{W}vanish")):
        return False
    if around.intersection(first.blocks) and not _follows_page_break(drawing):
        down = page.text.down
    elif first.headers[0] in around:
        down = Span(page.header_top, page.header_top + SIZES[0])
    elif first.footers[0] in around:
        down = Span(page.text.down.end - SIZES[0], page.paper.down.end)
    else:
        return False
    floating = dict(measuring.measure_floating(first.blocks, page, page.text.down))
    area = next((box for element, box in floating.items() if element in around), Box(page.text.across, down))
    return not any(
        element not in around and measuring.may_cover(element) and box.overlaps(area)
        for element, box in floating.items()
    )


def add_code(document: Any, draw: Draw) -> Literal["", "margin_grown", "no_room"]:
    """Put the code in the margin of every page, or else on the first page. Return what that cost the layout."""
    sections = list(_split_sections(document))
    if spot := _find_on_every_page(document, sections):
        _add_to_headers(document, spot, draw)
        return ""
    if spot := _find_on_first_page(document, sections[0]):
        _add_to_first_page(document, spot, draw)
        return ""
    _widen_top_margins(document, sections)
    if spot := _find_on_every_page(document, sections):
        _add_to_headers(document, spot, draw)
        return "margin_grown"
    # A header's picture would lie beneath whatever is in the way.
    _add_to_first_page(document, next(_list_spots()), draw)
    return "no_room"


def _split_sections(document: Any) -> Iterator[_Section]:
    has_even_pages = _is_on(document.settings.element.find(W + "evenAndOddHeaders"))
    defined: dict[tuple[str, str], Any] = {}  # a section inherits what it does not define
    blocks: list[Any] = []
    for block in document.element.body:
        blocks.append(block)
        properties = block if block.tag == W + "sectPr" else block.find(f"{W}pPr/{W}sectPr")
        if properties is None:
            continue
        for link in properties.iterchildren(W + "headerReference", W + "footerReference"):
            part = document.part.related_parts.get(link.get(RELATED + "id"))
            defined[link.tag, link.get(W + "type", "default")] = getattr(part, "element", None)
        kinds = ["first"] * _is_on(properties.find(W + "titlePg")) + ["default"] + ["even"] * has_even_pages
        headers, footers = (
            [defined.get((W + tag, kind)) for kind in kinds] for tag in ("headerReference", "footerReference")
        )
        yield _Section(properties, blocks, headers, footers)
        blocks = []


def _list_spots() -> Iterator[_Spot]:
    """Yield the places to try, the best first: large, at the top, and away from the binding."""
    for size in SIZES:
        columns = [("margin", "right", 0), ("rightMargin", "", 1), ("margin", "left", 0)]
        rows = [("page", "", _EDGE), ("margin", "", -size), ("margin", "", 0), ("bottomMargin", "", 1)]
        for row, column in product(rows, columns):
            yield _Spot(Position(*column, size), Position(*row, size))


def _is_free(spot: _Spot, page: Page, taken: list[Box]) -> bool:
    box = measuring.locate(*spot, page)
    is_printed = all(
        paper.start + _EDGE <= span.start and span.end <= paper.end - _EDGE
        for span, paper in zip(box, page.paper, strict=True)
    )
    return is_printed and not any(map(box.overlaps, taken))


def _find_on_every_page(document: Any, sections: list[_Section]) -> _Spot | None:
    spots = list(_list_spots())
    if _is_on(document.settings.element.find(W + "mirrorMargins")):
        spots = [spot for spot in spots if spot.across.base == "margin"]
    for section in sections:
        page = section.page
        if None in section.headers and page.header_top + 1 > page.text.down.start:
            return None  # even an empty header would push the text down
        taken = [measuring.measure_body(section.blocks, page), *_list_taken(document, section)]
        spots = [spot for spot in spots if _is_free(spot, page, taken)]
    return next(iter(spots), None)


def _find_on_first_page(document: Any, section: _Section) -> _Spot | None:
    """Count the room beside the title too."""
    if section.blocks[0].tag == W + "tbl":  # Word keeps a cell's picture within the cell
        return None
    page, body = section.page, measuring.measure_body(section.blocks, section.page)
    taken = list(
        _list_taken(document, section._replace(headers=section.headers[:1], footers=section.footers[:1]))
    )
    columns = section.properties.find(W + "cols")
    if columns is None or columns.get(W + "num", "1") == "1":
        taken += measuring.measure_lines(section.blocks, body.down.start, page, document.styles.element)
        body = Box(body.across, Span(body.down.start + SIZES[0], body.down.end))
    return next((spot for spot in _list_spots() if _is_free(spot, page, [body, *taken])), None)


def _list_taken(document: Any, section: _Section) -> Iterator[Box]:
    """Yield what a section prints besides its running text."""
    page = section.page
    top, bottom = page.text.down
    yield from measuring.measure_borders(section.properties, page)
    stories = [(section.blocks, page.text.down)]
    for header in {*section.headers} - {None}:
        yield from measuring.measure_lines(header, page.header_top, page, document.styles.element)
        stories.append((header, Span(page.header_top, max(top, page.header_top))))
    for footer in {*section.footers} - {None}:
        below = Span(bottom, page.paper.down.end)
        if measuring.has_ink(footer):
            yield Box(measuring.measure_body(footer, page).across, below)
        stories.append((footer, below))
    for blocks, lines in stories:
        yield from (box for _element, box in measuring.measure_floating(blocks, page, lines))


def _widen_top_margins(document: Any, sections: list[_Section]) -> None:
    from docx.shared import Mm

    below = _EDGE + SIZES[-1] + 0.1  # which rounding does not undo
    for setup, section in zip(document.sections, sections, strict=False):
        page = section.page
        setup.top_margin = Mm(max(page.text.down.start, below))
        if any(header is not None and measuring.has_ink(header) for header in section.headers):
            setup.header_distance = Mm(max(page.header_top, below))
        else:
            setup.header_distance = Mm(min(page.header_top, below - 2))


def _add_to_headers(document: Any, spot: _Spot, draw: Draw) -> None:
    from docx.shared import Pt

    parts: dict[Any, Any] = {}
    for section in document.sections:
        headers = [section.header]
        headers += [section.first_page_header] * section.different_first_page_header_footer
        headers += [section.even_page_header] * document.settings.odd_and_even_pages_header_footer
        known = set(document.part.related_parts.values())
        for header in headers:
            if header.part not in known or not header.paragraphs:
                paragraph = (header.paragraphs or [header.add_paragraph()])[0]
                paragraph.style = None  # the Chinese header style draws a line
                paragraph.paragraph_format.line_spacing = Pt(1)
                paragraph.paragraph_format.space_before = paragraph.paragraph_format.space_after = 0
            parts[header.part] = header.part.element.find(W + "p")
    for part, paragraph in parts.items():
        _float(draw(part, spot.across.length), paragraph, spot)


def _add_to_first_page(document: Any, spot: _Spot, draw: Draw) -> None:
    body = document.element.body
    paragraphs = body.findall(f".//{W}p") or [body.add_p()]
    _float(draw(document.part, spot.across.length), paragraphs[0], spot)


def _float(drawing: Any, paragraph: Any, spot: _Spot) -> None:
    anchor = etree.fromstring(_ANCHOR)
    for tag, position in zip(("positionH", "positionV"), spot, strict=True):
        axis = etree.SubElement(anchor, DRAWING + tag, relativeFrom=position.base)
        setting = etree.SubElement(axis, DRAWING + ("align" if position.align else "posOffset"))
        setting.text = position.align or str(round(position.offset / EMU))
    extent, *rest = inline = drawing[0]
    anchor.extend([extent, etree.Element(DRAWING + "wrapNone"), *rest])
    drawing.replace(inline, anchor)
    run = paragraph.makeelement(W + "r")
    run.append(drawing)
    paragraph.insert(int(paragraph.find(W + "pPr") is not None), run)  # before any page break


def _follows_page_break(drawing: Any) -> bool:
    """Besides those that were typed, Word records where it last broke a page."""
    breaks = (W + "br", W + "pageBreakBefore", W + "lastRenderedPageBreak")
    earlier = takewhile(lambda one: one is not drawing, drawing.getroottree().iter(W + "drawing", *breaks))
    return any(
        one.get(W + "type") == "page" if one.tag == W + "br" else one.tag in breaks and _is_on(one)
        for one in earlier
    )


def _is_on(switch: Any) -> bool:
    return switch is not None and switch.get(W + "val") not in _OFF
