"""Typed hooks, through which a lower package calls a higher one without importing it (docs/development/hooks.md).

Each class decorates a function that has only a signature and a docstring. A hook has one implementation and an
event any number of listeners; `KindHook` and `KindEvent` keep these separately for each kind of subject.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, NamedTuple

NO_KIND = ""
"""The key under which `Hook` and `Event` keep their functions."""


class Binding(NamedTuple):
    """A function paired with the hook or event it implements. Made by `bind`, which checks its signature."""

    hook: Declaration[..., Any]
    kind: str
    function: Callable[..., object]

    def register(self) -> None:
        self.hook.register(self.kind, self.function)


class Declaration[**P, R]:
    """Base class of hooks and events: a name and the registered functions."""

    def __init__(self, signature: Callable[P, R]) -> None:
        """Declare a hook or event that takes its name and docstring from the function `signature`."""
        self.name = signature.__name__
        self.__doc__ = signature.__doc__
        self.functions: dict[str, tuple[Callable[P, R], ...]] = {}

    def register(self, kind: str, function: Callable[P, R]) -> None:
        """Register a function for `kind`.

        Registering again changes nothing, since a process may create several applications.
        """
        registered = self.functions.get(kind, ())
        if function not in registered:
            self.functions[kind] = (*registered, function)


class BaseHook[**P, R](Declaration[P, R]):
    """A declaration that allows only one function for each kind."""

    def register(self, kind: str, function: Callable[P, R]) -> None:
        if self.functions.get(kind, (function,)) != (function,):
            raise ValueError(f"{self._label(kind)} is implemented twice")
        super().register(kind, function)

    def get_implementation(self, kind: str) -> Callable[P, R]:
        if kind not in self.functions:
            raise LookupError(f"nothing implements {self._label(kind)}")
        return self.functions[kind][0]

    def _label(self, kind: str) -> str:
        return f"{self.name} for {kind}" if kind else self.name


class Hook[**P, R](BaseHook[P, R]):
    """A function that one other package implements."""

    def __call__(self, *args: P.args, **kwargs: P.kwargs) -> R:
        return self.get_implementation(NO_KIND)(*args, **kwargs)

    def bind(self, function: Callable[P, R]) -> Binding:
        return Binding(self, NO_KIND, function)

    def is_implemented(self) -> bool:
        return NO_KIND in self.functions


class KindHook[**P, R](BaseHook[P, R]):
    """A function with one implementation for each kind. Callers pass the kind before the declared arguments."""

    def __call__(self, kind: str, /, *args: P.args, **kwargs: P.kwargs) -> R:
        return self.get_implementation(kind)(*args, **kwargs)

    def bind(self, kind: str, function: Callable[P, R]) -> Binding:
        return Binding(self, kind, function)

    def is_implemented(self, kind: str) -> bool:
        return kind in self.functions

    def kinds(self) -> list[str]:
        return list(self.functions)


class Event[**P, R](Declaration[P, R]):
    """An event that any number of packages can subscribe to."""

    def emit(self, *args: P.args, **kwargs: P.kwargs) -> list[R]:
        """Call the listeners in order of registration and return their results."""
        return [listener(*args, **kwargs) for listener in self.functions.get(NO_KIND, ())]

    def bind(self, listener: Callable[P, R]) -> Binding:
        return Binding(self, NO_KIND, listener)


class KindEvent[**P, R](Declaration[P, R]):
    """An event with separate listeners for each kind. Callers pass the kind before the declared arguments."""

    def emit(self, kind: str, /, *args: P.args, **kwargs: P.kwargs) -> list[R]:
        """Call the listeners for `kind` in order of registration and return their results."""
        return [listener(*args, **kwargs) for listener in self.functions.get(kind, ())]

    def bind(self, kind: str, listener: Callable[P, R]) -> Binding:
        return Binding(self, kind, listener)
