"""What every page's templates do hundreds of times, at little cost: a message, a macro, a value as text."""

from __future__ import annotations

import re
from collections.abc import Mapping, MutableMapping
from functools import lru_cache
from types import BuiltinFunctionType, FunctionType, MethodType
from typing import Any

from flask import Flask, request
from flask.templating import Environment
from jinja2 import pass_eval_context
from jinja2.compiler import CodeGenerator, Frame
from jinja2.nodes import EvalContext, Template
from jinja2.runtime import Context, Macro
from markupsafe import Markup, escape

from micro_projects.web.language import Counted, catalogue, language

_FUNCTIONS = frozenset({FunctionType, MethodType, BuiltinFunctionType})


class MacroContext(Context):
    """Calls a macro, `_` or a plain function at once; whatever else is asked first what it wants to be given."""

    def call(__self, __obj: Any, *args: Any, **kwargs: Any) -> Any:  # noqa: N805 - as its base has it
        """Call `__obj` with what the template gives it."""
        if __obj is _gettext or type(__obj) is Macro:
            args = (__self.eval_ctx, *args)
        elif type(__obj) not in _FUNCTIONS or hasattr(__obj, "jinja_pass_arg"):
            return super().call(__obj, *args, **kwargs)
        if kwargs:
            kwargs.pop("_block_vars", None)
            kwargs.pop("_loop_vars", None)
        try:
            return __obj(*args, **kwargs)
        except StopIteration:
            return __self.environment.undefined("what was called has nothing more")


@pass_eval_context
def _gettext(evaluated: EvalContext, message: str, /, **values: Any) -> str:
    found = message if not message or language() == "zh" else catalogue().gettext(message)
    return _filled(evaluated, found, values)


@pass_eval_context
def _ngettext(evaluated: EvalContext, one: str, many: str, num: int, /, **values: Any) -> str:
    found = catalogue().ngettext(one, many, num)
    return _filled(evaluated, found, {"num": num, **values})


@pass_eval_context
def _pgettext(evaluated: EvalContext, context: str, message: str, /, **values: Any) -> str:
    return _filled(evaluated, str(catalogue().pgettext(context, message)), values)


@pass_eval_context
def _npgettext(evaluated: EvalContext, context: str, one: str, many: str, num: int, /, **values: Any) -> str:
    found = str(catalogue().npgettext(context, one, many, num))
    return _filled(evaluated, found, {"num": num, **values})


def _filled(evaluated: EvalContext, found: str, values: dict[str, Any]) -> str:
    if type(found) is Counted:
        found = found.agreeing(values)
    text = _safe(found) if evaluated.autoescape else found
    if "%" not in found:
        return text
    return text % values if values else text.replace("%%", "%")


@lru_cache(maxsize=4096)
def _safe(message: str) -> Markup:
    """A message is text: where a field holds our words or somebody's own, theirs come this way too."""
    return Markup(str(escape(message)).replace("&#39;", "'"))  # nosec B704 - attributes stand in double quotes


_MEANS_SOMETHING = re.compile("[&<>\"']").search


def as_text(value: object) -> str:
    """What `escape` says, for what is only joined into a page: most values need neither a change nor a mark."""
    if type(value) is Markup or (type(value) is str and not _MEANS_SOMETHING(value)):
        return value
    return str(value) if type(value) is int else escape(value)


class _Generator(CodeGenerator):
    """Jinja's code writes every value through the name `escape`, and uses it for nothing else."""

    def visit_Template(self, node: Template, frame: Frame | None = None) -> None:  # noqa: N802 - as its base has it
        """The module of a template."""
        super().visit_Template(node, frame)
        self.writeline(f"from {__name__} import as_text as escape")


class Templates(Environment):
    """Templates share the application's globals: Jinja's chain of them is copied key by key at each import."""

    code_generator_class = _Generator
    context_class = MacroContext

    def make_globals(self, d: MutableMapping[str, Any] | None) -> MutableMapping[str, Any]:
        """What a template knows without being given it."""
        return super().make_globals(d) if d else self.globals


def sent_to(endpoint: str, **where: object) -> Mapping[str, str]:
    """What was typed in the form that this page answers, for a field that a template writes itself; else nothing."""
    ours = request.endpoint == endpoint and where.items() <= (request.view_args or {}).items()
    return request.form if ours else {}


def init(app: Flask) -> None:
    """After Flask-Babel, whose functions copy the whole context for each message inside a loop."""
    app.jinja_env.globals.update(_=_gettext, gettext=_gettext, ngettext=_ngettext, sent_to=sent_to)
    app.jinja_env.globals.update(pgettext=_pgettext, npgettext=_npgettext)
