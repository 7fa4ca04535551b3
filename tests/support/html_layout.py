"""Remove the templates' line breaks and indentation from responses, so that assertions do not depend on them."""

from __future__ import annotations

import re

from flask import Flask, Response, request

_BLOCKS = (
    "html|head|meta|link|title|body|header|footer|main|nav|section|article|aside|div|p|h[1-6]|br|ul|ol|li|dl|dt|dd|"
    "table|caption|thead|tbody|tfoot|tr|th|td|form|fieldset|legend|option|details|summary|figure|figcaption|"
    "blockquote|rect|path|circle|line|g|text"
)
_MARKUP = re.compile(
    r"""(<(?:textarea\b.*?</textarea|pre\b.*?</pre|script\b.*?</script|(?:[^">]++|"[^"]*+")*+)>)""", re.S
)
_NO_SPACE_AFTER = re.compile(rf"$|<[^/]|</(?:{_BLOCKS})>")
_NO_SPACE_BEFORE = re.compile(rf"$|<[/!]|<(?:{_BLOCKS})\b")
_ATTRIBUTE = re.compile(r"""(?:[^\s"]++|"[^"]*+")++""")
_INDENTATION = re.compile(r" *\n+ [ \n]*")


def compact_html(html: str) -> str:
    """Join tags onto one line, drop line breaks at the edges of elements and turn other indentation into a space.

    Attribute values, text areas, scripts and the text of ``prose`` elements stay as they are.
    """
    parts = ["", *_MARKUP.split(html), ""]
    for index in range(1, len(parts), 2):
        before, text, after = parts[index - 1 : index + 2]
        if "\n" in before:
            parts[index - 1] = _join_attributes(before)
        if "\n" not in text or 'class="prose' in before:
            continue
        if text.lstrip(" ").startswith("\n") and _NO_SPACE_AFTER.match(before):
            text = text.lstrip(" \n")
        if text.rstrip(" ").endswith("\n") and _NO_SPACE_BEFORE.match(after):
            text = text.rstrip(" \n")
        parts[index] = text and _INDENTATION.sub(" ", text)
    return "".join(parts)


def _join_attributes(markup: str) -> str:
    """Put the first tag of `markup` on one line. Autoescaping leaves no ``>`` in an attribute value."""
    tag, _, content = markup.partition(">")
    return f"{' '.join(_ATTRIBUTE.findall(tag))}>{content}"


def compact_response(_app: Flask, response: Response) -> None:
    """Compact a page for an in-process client. Browsers get the real bytes, and files are never changed."""
    over_socket = "REMOTE_PORT" in request.environ
    is_file = (
        response.is_streamed
        or "Content-Disposition" in response.headers
        or "'sha256-" in response.headers.get("Content-Security-Policy", "")
    )
    if response.mimetype == "text/html" and not over_socket and not is_file:
        response.set_data(compact_html(response.get_data(as_text=True)))
