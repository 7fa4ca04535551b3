"""Keep NUL characters out of requests: nobody types them, and PostgreSQL rejects them."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from flask import Flask, abort, current_app, g, request
from werkzeug.datastructures import ImmutableMultiDict, MultiDict


def init(app: Flask) -> None:
    """Install the filter; call this before registering anything else that reads the request."""
    app.before_request(_remove_nul)


def skip_form_parsing[View: Callable[..., Any]](view: View) -> View:
    """Mark a view that reads `request.stream` itself, whatever content type the client claims."""
    view.reads_raw_body = True  # type: ignore[attr-defined]
    return view


def _remove_nul() -> None:
    """Strip NUL from the query, cookies and form; a path that contains one is not found."""
    request.args = _strip_nul(request.args)
    request.cookies = _strip_nul(request.cookies)
    if "\0" in request.path:
        abort(404)
    view = current_app.view_functions.get(request.endpoint or "")
    if view is not None and not getattr(view, "reads_raw_body", False):
        request.form = _strip_nul(request.form)
        g.parsed_form = request.form


def _strip_nul(values: MultiDict[str, str]) -> ImmutableMultiDict[str, str]:
    pairs = values.items(multi=True)
    return ImmutableMultiDict([(name.replace("\0", ""), value.replace("\0", "")) for name, value in pairs])
