"""Decorators that keep existing calls working after a function's parameters have changed."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

F = TypeVar("F", bound=Callable[..., Any])


def renamed(**now_called: str) -> Callable[[F], F]:
    """Decorate a function or class to accept old keyword names: ``@renamed(held="office")`` passes ``held=`` as
    `office`.
    """

    def decorate(target: F) -> F:
        """Wrap a function, or a class's ``__init__``, to accept its old keyword names."""
        if isinstance(target, type):
            target.__init__ = decorate(target.__init__)  # type: ignore[misc]
            return target

        @wraps(target)
        def call(*args: Any, **named: Any) -> Any:
            """Call the wrapped function with old keyword names replaced by the current ones."""
            return target(*args, **{now_called.get(name, name): value for name, value in named.items()})

        call.renamed = now_called  # type: ignore[attr-defined]
        return cast(F, call)

    return decorate


def accept_old_call(is_old: Callable[..., bool], adapter: Callable[..., Any]) -> Callable[[F], F]:
    """Decorate a function so that calls whose arguments satisfy `is_old` become ``adapter(function, *arguments)``."""

    def decorate(function: F) -> F:
        @wraps(function)
        def call(*args: Any, **kwargs: Any) -> Any:
            if is_old(*args, **kwargs):
                return adapter(function, *args, **kwargs)
            return function(*args, **kwargs)

        return cast(F, call)

    return decorate
