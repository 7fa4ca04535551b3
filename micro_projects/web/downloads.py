"""An answer that is a file to be saved: its name may be in any language, and stays text in the header."""

from __future__ import annotations

import re
from urllib.parse import quote

from flask import Response

_NOT_PLAIN = re.compile(r'[^ -~]|["%\\]')


def save_as(answer: Response, name: str, *, inline: bool = False) -> None:
    """Name the file (RFC 6266); `inline`: the browser shows it first. A server refuses any header that is not ASCII."""
    plain = _NOT_PLAIN.sub("_", name)
    whole = "" if plain == name else f"; filename*=UTF-8''{quote(name, safe='')}"
    answer.headers["Content-Disposition"] = (
        f'{"inline" if inline else "attachment"}; filename="{plain}"{whole}'
    )
