"""Commands on a terminal that does not speak UTF-8: GBK has no ¥ and no ✓, and not every name."""

from __future__ import annotations

import codecs
import io
import json
import sys


def write_anything() -> None:
    """What the terminal has no sign for is written as JSON would have it, ``\\u2713``: nothing is lost."""
    codecs.register_error("as_json", _as_json)
    if isinstance(sys.stdout, io.TextIOWrapper) and sys.stdout.errors == "strict":
        sys.stdout.reconfigure(errors="as_json")


def _as_json(error: UnicodeError) -> tuple[str, int]:
    assert isinstance(error, UnicodeEncodeError)
    return json.dumps(error.object[error.start : error.end])[1:-1], error.end
