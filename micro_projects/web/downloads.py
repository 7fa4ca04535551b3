"""Content-Disposition headers for downloads with non-ASCII file names."""

from __future__ import annotations

import re
from urllib.parse import quote

from flask import Response

WORD = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"
_UNSAFE_CHARS = re.compile(r'[^ -~]|["%\\]')


def save_as(answer: Response, name: str, *, inline: bool = False) -> None:
    """Set the file name in ASCII encoding (RFC 6266). With `inline`, the browser displays the file."""
    ascii_name = _UNSAFE_CHARS.sub("_", name)
    utf8_parameter = "" if ascii_name == name else f"; filename*=UTF-8''{quote(name, safe='')}"
    answer.headers["Content-Disposition"] = (
        f'{"inline" if inline else "attachment"}; filename="{ascii_name}"{utf8_parameter}'
    )
