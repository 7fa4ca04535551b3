"""Putting addresses together: a page has some thirty, nearly all the same as on the page before."""

from __future__ import annotations

from collections.abc import Callable
from functools import cached_property, lru_cache
from typing import Any

from flask import Flask, Request, has_request_context, request
from flask.sessions import SecureCookieSessionInterface
from flask.templating import Environment
from itsdangerous import URLSafeTimedSerializer
from werkzeug.routing import Rule

from micro_projects.kernel.one_thread import parsing
from micro_projects.web.templating import Templates

KEPT, LONGEST = 2048, 200
"""So many paths are remembered, of values no longer than this."""


_request: Callable[[], Request] = request._get_current_object  # type: ignore[attr-defined]  # without the proxy


class LazyRule(Rule):
    """A route whose address builders are made at their first use: with 600 routes, a third of a second of each start.

    `_compile_builder` is werkzeug's own; should it go by another name one day, starting is only slower again.
    """

    def _compile_builder(self, append_unknown: bool = True) -> Any:
        make = super()._compile_builder
        made: list[Any] = []

        def build(rule: Rule, **values: Any) -> tuple[str, str]:
            if not made:
                with parsing():  # werkzeug does
                    made.append(make(append_unknown))
            answer: tuple[str, str] = made[0](rule, **values)
            return answer

        return build


class _Sessions(SecureCookieSessionInterface):
    """Flask's signed cookie. What signs it is made once, and again when the keys are others."""

    _kept: tuple[object, URLSafeTimedSerializer | None] = (None, None)

    def get_signing_serializer(self, app: Flask) -> URLSafeTimedSerializer | None:
        """As Flask's."""
        keys, kept = (app.secret_key, *(app.config["SECRET_KEY_FALLBACKS"] or ())), self._kept
        if kept[0] != keys:
            kept = self._kept = (keys, super().get_signing_serializer(app))
        return kept[1]


class Application(Flask):
    """Flask with our routes and templates, that remembers the paths it built last."""

    url_rule_class = LazyRule
    jinja_environment = Templates
    session_interface = _Sessions()

    def create_jinja_environment(self) -> Environment:
        """It keeps all templates: there are more than the 400 that it would.

        It seeks no constants to work out beforehand: that is a sixth of compiling, and ours have next to none.
        """
        self.jinja_options = {"cache_size": -1, "optimized": False, **self.jinja_options}
        return super().create_jinja_environment()

    @cached_property
    def _built(self) -> Callable[..., str]:
        build = super().url_for
        return lru_cache(KEPT)(lambda _root, endpoint, *values: build(endpoint, **dict(values)))

    def url_for(self, /, endpoint: str, **values: Any) -> str:
        """As Flask's; remembered where nothing but words and numbers decide it."""
        given = []
        for name, value in values.items():
            if value is None:
                continue
            if name[0] == "_" or not _is_short(value):
                return super().url_for(endpoint, **values)
            given.append((name, value))
        if endpoint[0] == ".":
            return super().url_for(endpoint, **values)
        if not has_request_context():  # an act of the clock or of a command
            return self.url_map.bind("").build(endpoint, dict(given))
        return self._built(_request().root_path, endpoint, *given)


def _is_short(value: object) -> bool:
    return type(value) is int or (type(value) is str and len(value) <= LONGEST)
