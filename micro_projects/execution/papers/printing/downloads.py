"""Answer with a Word file."""

from collections.abc import Callable, Mapping
from typing import Any

from flask import Response

from micro_projects.execution.papers.printing import placeholders, queries
from micro_projects.execution.papers.printing.filling import Template
from micro_projects.web.concurrency_limit import acquire_slot
from micro_projects.web.downloads import WORD, save_as


def send_form(
    path: str, template_kind: str, name: str, gather: Callable[[], Mapping[str, Any]], sheet_code: str = ""
) -> Response:
    """Fill the template of the area at `path`. `sheet_code` is the QR code's text."""
    with acquire_slot():
        body = placeholders.fill(Template(queries.read_template(path, template_kind)), gather(), sheet_code)
    return send_word(body, name)


def send_word(body: bytes, name: str) -> Response:
    response = Response(body, mimetype=WORD)
    save_as(response, f"{name}.docx")
    return response
