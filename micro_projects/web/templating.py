"""Template globals: gettext functions that escape the message itself, because user text may pass through `_()`."""

from __future__ import annotations

from collections.abc import Mapping
from functools import lru_cache
from typing import Any

from flask import Flask, g, request
from jinja2 import pass_eval_context
from jinja2.nodes import EvalContext
from markupsafe import Markup, escape

from micro_projects.web.access import is_offered, is_within_limit
from micro_projects.web.i18n.locale import PluralMessage, adapt_chinese, adapt_to_site, catalogue, language
from micro_projects.web.trial import is_trial


@pass_eval_context
def _gettext(eval_context: EvalContext, message: str, /, **values: Any) -> str:
    translated = message and (adapt_chinese(message) if language() == "zh" else catalogue().gettext(message))
    return _escape_and_fill(eval_context, adapt_to_site(message, translated), values)


@pass_eval_context
def _ngettext(eval_context: EvalContext, singular: str, plural: str, num: int, /, **values: Any) -> str:
    translated = catalogue().ngettext(singular, plural, num)
    return _escape_and_fill(eval_context, translated, {"num": num, **values})


@pass_eval_context
def _pgettext(eval_context: EvalContext, context: str, message: str, /, **values: Any) -> str:
    return _escape_and_fill(eval_context, str(catalogue().pgettext(context, message)), values)


@pass_eval_context
def _npgettext(
    eval_context: EvalContext, context: str, singular: str, plural: str, num: int, /, **values: Any
) -> str:
    translated = str(catalogue().npgettext(context, singular, plural, num))
    return _escape_and_fill(eval_context, translated, {"num": num, **values})


def _escape_and_fill(eval_context: EvalContext, translated: str, values: dict[str, Any]) -> str:
    if type(translated) is PluralMessage:
        translated = translated.agreeing(values)
    text = _escape_message(translated) if eval_context.autoescape else translated
    if "%" not in translated:
        return text
    return text % values if values else text.replace("%%", "%")


@lru_cache(maxsize=4096)
def _escape_message(message: str) -> Markup:
    """Escape a message id as text, since user content may be passed to `_()`."""
    return Markup(str(escape(message)).replace("&#39;", "'"))  # nosec B704 - attributes stand in double quotes


def sent_to(endpoint: str, **view_args: object) -> Mapping[str, str]:
    """Return the form data if it was sent to `endpoint` with `where`, to refill hand-written fields."""
    is_target = request.endpoint == endpoint and view_args.items() <= (request.view_args or {}).items()
    return request.form if is_target else {}


def limit_text(most: int) -> Markup:
    """Return the attribute that gives a hand-written field a counter. The view must refuse longer text."""
    g.has_text_limit = True
    return Markup('data-limit="%d"') % most


def init(app: Flask) -> None:
    """Install the escaping gettext functions. Call after Flask-Babel, whose versions treat messages as safe HTML."""
    app.jinja_env.globals.update(_=_gettext, gettext=_gettext, ngettext=_ngettext, sent_to=sent_to)
    app.jinja_env.globals.update(pgettext=_pgettext, npgettext=_npgettext, limit_text=limit_text)
    app.add_template_global(is_trial)
    app.add_template_global(is_offered)
    app.add_template_global(is_within_limit)
