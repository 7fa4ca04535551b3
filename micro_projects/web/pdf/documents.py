"""Build simple PDF documents (minutes, attendance sheets, checklists) from blocks.

Documents are always in Chinese, the binding language, and the same content gives the same bytes.
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from datetime import datetime
from typing import Any

from flask import Response, request
from flask_babel import gettext as _

from micro_projects.web import site_identity
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.downloads import save_as
from micro_projects.web.i18n.locale import force_chinese
from micro_projects.web.pdf.render import typeset

NARROW = 8.5
"""Columns up to this width, in Chinese characters, never wrap."""
LEAST = 2.0
"""Minimum width of a wrapping column. A table that cannot fit is printed as labelled records instead."""
Data = dict[str, Any]


@dataclass(frozen=True, slots=True)
class Document:
    """A document: title, issuer (`office`), footer text (`mark`), date and content blocks."""

    title: str
    office: str
    mark: str
    dated: datetime
    pieces: Sequence[Data]
    watermark: str = ""
    """A word across every page, behind the text."""
    large: bool = False
    """Whether to use large print."""


def send_pdf(document: Callable[[], Document], name: str) -> Response:
    """Render `document` in Chinese as `<name>.pdf`. Raises `Refused` (503) if the server is busy."""
    with force_chinese():
        content = document()
    with acquire_slot():
        return pdf(typeset_document(content), name)


def typeset_document(content: Document) -> bytes:
    with force_chinese():
        data = {
            **frame(content.title, content.office, content.mark),
            "roomy": True,
            "pieces": list(content.pieces),
        }
        data["watermark"] = str(content.watermark)
        if content.large:
            data["paper"] = "large"
    return typeset("document", data, dated=content.dated)


def frame(title: str, office: str, mark: str) -> Data:
    """Return the template data common to all printed documents: title, issuer, footer text and operator."""
    return {
        "title": title,
        "office": str(_("%(office)s · 民生微实事", office=office)),
        "mark": mark,
        "operator": site_identity.get().signature,
    }


def pdf(made: bytes, name: str, sha256: bytes | None = None) -> Response:
    """Return PDF bytes as an inline response, with their hash as ETag.

    Caches must revalidate the ETag every time, because the content may be redacted later.
    """
    response = Response(made, mimetype="application/pdf")
    save_as(response, f"{name}.pdf", inline=True)
    response.set_etag((sha256 or hashlib.sha256(made).digest()).hex())
    response.cache_control.no_cache = True
    response.make_conditional(request)
    return response


# Content blocks


def lead(text: str) -> Data:
    """Return a block for the document's opening summary."""
    return {"kind": "lead", "text": str(text)}


def prose(text: str) -> Data:
    return {"kind": "prose", "text": str(text)}


def heading(text: str) -> Data:
    return {"kind": "heading", "text": str(text)}


def facts(lines: Sequence[tuple[Any, Any]]) -> Data:
    """Return a block of (label, value) lines, omitting empty values."""
    return {"kind": "facts", "lines": [[str(label), str(value)] for label, value in lines if value]}


def numbered(texts: Sequence[str], notes: Sequence[Sequence[str]] = ()) -> Data:
    """Return a block of numbered paragraphs, with `notes[n]` below `texts[n]`."""
    item_notes = [list(map(str, notes[index])) if index < len(notes) else [] for index in range(len(texts))]
    return {"kind": "numbered", "items": [[str(text), item_notes[index]] for index, text in enumerate(texts)]}


def table(
    title: str, columns: Sequence[tuple[Any, str]], rows: Sequence[Sequence[Any]], *, by_hand: bool = False
) -> Data:
    """Return a table block; `columns` are (label, kind). With `by_hand`, rows are tall enough to write in."""
    texts = [[str(cell) for cell in row] for row in rows]
    return {"kind": "table", "by_hand": by_hand, **listing(title, columns, texts)}


def blanks(label: str, lines: int) -> Data:
    return {"kind": "blanks", "text": str(label), "lines": lines}


def signatures(labels: Sequence[str]) -> Data:
    return {"kind": "signatures", "labels": [str(label) for label in labels]}


def keep_with_next(piece: Data) -> Data:
    """Return a block whose end stays on the page on which the next block begins."""
    return piece | {"sticky": True}


def issued_by(office: str, day: str) -> Data:
    return {"kind": "issuer", "office": str(office), "day": day}


def listing(title: str, columns: Sequence[tuple[Any, str]], rows: Sequence[Sequence[str]]) -> Data:
    """Return a table's template data, with computed column widths; `columns` are (label, kind)."""
    texts = [[str(label), *(row[index] for row in rows)] for index, (label, _kind) in enumerate(columns)]
    weights = [_compute_column_width(kind, texts[index]) for index, (_label, kind) in enumerate(columns)]
    min_widths = [
        max(map(width, texts[index])) if weight == "auto" else LEAST for index, weight in enumerate(weights)
    ]
    return {
        "title": str(title),
        "columns": [[str(label), kind, weights[index]] for index, (label, kind) in enumerate(columns)],
        "least": sum(min_widths) + len(min_widths)
        if set(weights) != {"auto"}
        else 0,  # includes cell padding
        "rows": [list(row) for row in rows],
    }


def _compute_column_width(kind: str, texts: Sequence[str]) -> str | float:
    """Return a column's width: ``auto`` if narrow, else a weight that grows sublinearly with its content."""
    if kind == "blank":
        return 3.0
    widths = [width(text) for text in texts]
    if max(widths) <= NARROW:
        return "auto"
    return float(round(max(4.0, (sum(widths) / len(widths) + max(widths)) / 2) ** 0.6, 2))


def width(text: str) -> float:
    """Estimate the width of the text's longest line, in Chinese characters."""
    return max(
        (sum(0.56 if char.isascii() else 1.0 for char in line) for line in text.split("\n")), default=0
    )
