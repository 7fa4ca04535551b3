"""Faster variants of library classes and functions, which are now the libraries' own."""

from __future__ import annotations

from flask.templating import Environment
from flask_sqlalchemy.session import Session
from jinja2.runtime import Context
from markupsafe import Markup, escape
from sqlalchemy.util import LRUCache
from werkzeug.routing import Rule
from wtforms.widgets import html_params

# The limits of the former URL cache.
KEPT = 2048
LONGEST = 200

Compiled = LRUCache
LazyRule = Rule
MacroContext = Context
OneDatabase = Session
Templates = Environment


def as_text(value: object) -> str:
    """Escape a value for HTML. A string or integer that needs no escaping gives a plain string."""
    escaped = escape(value)
    return str(value) if type(value) in (str, int) and escaped == str(value) else escaped


def attributes(**given: object) -> Markup:
    """Render HTML attributes."""
    return Markup(html_params(**given))  # nosec B704 - html_params escapes the values
