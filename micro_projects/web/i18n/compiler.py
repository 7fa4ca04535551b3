"""Compile a translation file. The wheel's build hook runs this file alone, so it imports nothing of ours."""

from __future__ import annotations

from io import BytesIO
from pathlib import Path

lazy from babel.messages.mofile import write_mo
lazy from babel.messages.pofile import read_po


def compile_po(path: Path) -> bytes:
    with path.open("rb") as po:
        messages = read_po(po, locale="en")
    for message in messages:  # Chinese fonts draw ’ as wide as a character
        message.string = (
            message.string.replace("’", "'")
            if isinstance(message.string, str)
            else tuple(form.replace("’", "'") for form in message.string or ())
        )
    compiled = BytesIO()
    write_mo(compiled, messages)
    return compiled.getvalue()


def load_compiled(path: Path) -> bytes:
    """Return the ``.mo`` that the wheel ships beside a ``.po`` file; a checkout has none, so compile it."""
    shipped = path.with_suffix(".mo")
    return shipped.read_bytes() if shipped.is_file() else compile_po(path)
