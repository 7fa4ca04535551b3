"""A named tuple that has gained fields is still the tuple that released programs unpack, as `os.stat_result` is."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

T = TypeVar("T", bound=type)


def unpacks_until(last: str) -> Callable[[T], T]:
    """``@unpacks_until("state")`` on a NamedTuple: fields after `state` are given as ever, and read by name only.

    Length, indices, comparison, hash, `_fields` and `_asdict` know nothing of them, though a type checker thinks so.
    """

    def decorate(whole: T) -> T:
        return cast(T, _shortened(whole, last))

    return decorate


def _shortened(whole: Any, last: str) -> type:
    length = whole._fields.index(last) + 1
    first, later = whole._fields[:length], whole._fields[length:]

    def cut(cls: Any, values: Any) -> Any:
        made = tuple.__new__(cls, values[:length])
        made._later = values[length:]
        return made

    @wraps(whole.__new__)
    def new(cls: Any, *args: Any, **named: Any) -> Any:
        return cut(cls, whole(*args, **named))

    def replace(self: Any, /, **changed: Any) -> Any:
        return cut(type(self), whole._make(self + self._later)._replace(**changed))

    members = {
        "__module__": whole.__module__,
        "__doc__": whole.__doc__,
        "__match_args__": first,
        "__new__": new,
        "__replace__": replace,
        "__repr__": lambda self: repr(whole(*self, *self._later)),
        "_fields": first,
        "_field_defaults": {name: value for name, value in whole._field_defaults.items() if name in first},
        "_make": classmethod(lambda cls, values: cls(*values)),
        "_replace": replace,
    }
    return type(whole.__name__, (whole,), members | {name: _later(at) for at, name in enumerate(later)})


def _later(at: int) -> property:
    return property(lambda self: self._later[at])
