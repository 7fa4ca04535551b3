"""Output on terminals that are not UTF-8; GBK, for example, lacks ¥, ✓ and some name characters."""

from __future__ import annotations

import codecs
import io
import json
import sys


def escape_unencodable_output() -> None:
    """Make stdout write unencodable characters as JSON escapes instead of raising an error."""
    codecs.register_error("as_json", _escape_as_json)
    if isinstance(sys.stdout, io.TextIOWrapper) and sys.stdout.errors == "strict":
        sys.stdout.reconfigure(errors="as_json")


def _escape_as_json(error: UnicodeError) -> tuple[str, int]:
    assert isinstance(error, UnicodeEncodeError)
    return json.dumps(error.object[error.start : error.end])[1:-1], error.end
