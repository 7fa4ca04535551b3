"""Statements that are put together once: building one with SQLAlchemy takes longer than asking the database."""

from __future__ import annotations

from collections.abc import Callable
from functools import cache, wraps
from inspect import signature
from typing import Any, ParamSpec, TypeVar, cast

from sqlalchemy import ColumnElement, Executable, bindparam, func

P = ParamSpec("P")
S = TypeVar("S", bound=Executable)


def built_once(build: Callable[P, S]) -> Callable[P, tuple[S, dict[str, Any]]]:
    """Call what `build` makes with values: ``db.session.execute(*_below(path, now))``.

    `build` itself is called once, with a parameter to bind where each value goes: it may compare them, not look.
    """
    expects = signature(build)

    @cache
    def statement() -> S:
        return cast(Callable[..., S], build)(**{name: bindparam(name) for name in expects.parameters})

    @wraps(build)
    def given(*args: P.args, **kwargs: P.kwargs) -> tuple[S, dict[str, Any]]:
        return statement(), expects.bind(*args, **kwargs).arguments

    return given


def starts_with(column: Any, value: Any) -> ColumnElement[bool]:
    """`column.startswith`, for a value that is bound later: every character in it means itself."""
    return cast(ColumnElement[bool], func.substr(column, 1, func.length(value)) == value)
