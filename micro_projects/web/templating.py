"""What every page's templates do hundreds of times, at little cost: a message in the reader's language, a macro."""

from __future__ import annotations

from collections.abc import MutableMapping
from functools import lru_cache
from typing import Any

from flask import Flask
from flask.templating import Environment
from jinja2 import pass_eval_context
from jinja2.nodes import EvalContext
from jinja2.runtime import Context, Macro
from markupsafe import Markup

from micro_projects.web.language import catalogue, language


class MacroContext(Context):
    """Calls a macro, or `_`, at once; whatever else is called is asked first what it wants to be given."""

    def call(__self, __obj: Any, *args: Any, **kwargs: Any) -> Any:  # noqa: N805 - as its base has it
        """Call `__obj` with what the template gives it."""
        if __obj is not _gettext and type(__obj) is not Macro:
            return super().call(__obj, *args, **kwargs)
        kwargs.pop("_block_vars", None)
        kwargs.pop("_loop_vars", None)
        return __obj(__self.eval_ctx, *args, **kwargs)


@pass_eval_context
def _gettext(evaluated: EvalContext, message: str, /, **values: Any) -> str:
    found = message if language() == "zh" else catalogue().gettext(message)
    return _filled(evaluated, found, values)


@pass_eval_context
def _ngettext(evaluated: EvalContext, one: str, many: str, num: int, /, **values: Any) -> str:
    found = catalogue().ngettext(one, many, num)
    return _filled(evaluated, found, {"num": num, **values})


def _filled(evaluated: EvalContext, found: str, values: dict[str, Any]) -> str:
    text = _safe(found) if evaluated.autoescape else found
    return text % values if "%" in found else text


_safe = lru_cache(maxsize=4096)(Markup)
"""Messages are ours; the values that fill them are escaped."""


class Templates(Environment):
    """Templates share the application's globals: Jinja's chain of them is copied key by key at each import."""

    context_class = MacroContext

    def make_globals(self, d: MutableMapping[str, Any] | None) -> MutableMapping[str, Any]:
        """What a template knows without being given it."""
        return super().make_globals(d) if d else self.globals


def init(app: Flask) -> None:
    """After Flask-Babel, whose functions copy the whole context for each message inside a loop."""
    app.jinja_env.globals.update(_=_gettext, gettext=_gettext, ngettext=_ngettext)
