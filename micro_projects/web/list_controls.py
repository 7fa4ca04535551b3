"""Filters and sorting of lists, carried in the query string."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from urllib.parse import quote, urlencode

from flask import request
from flask_babel import gettext as _

_PRESERVED_ARGS = ("part", "kind", "year", "sort", "q")


def read_choice(name: str, choices: Collection[str]) -> str:
    value = request.args.get(name, "")
    return value if value in choices else ""


def list_options(labels: Mapping[str, str]) -> list[tuple[str, str]]:
    return [(value, _(label)) for value, label in labels.items()]


def build_list_url(**changes: str) -> str:
    """Return the URL of this list's first page, with its filters kept except for `changes`."""
    arguments = {name: request.args.get(name, "")[:80] for name in _PRESERVED_ARGS} | changes
    query = urlencode({name: value for name, value in arguments.items() if value})
    return f"{quote(request.path)}?{query}".rstrip("?")
