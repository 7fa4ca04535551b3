"""Add fields to a named tuple without breaking code that unpacks it, as `os.stat_result` does."""

from __future__ import annotations

from collections.abc import Callable
from functools import wraps
from typing import Any, TypeVar, cast

T = TypeVar("T", bound=type)


def unpacks_until(last: str) -> Callable[[T], T]:
    """Decorate a NamedTuple so that the fields after `last` can be passed as usual but read only by name.

    Length, indexing, comparison, hash, `_fields` and `_asdict` ignore them, although type checkers assume
    otherwise.
    """

    def decorate(whole: T) -> T:
        """Return a subclass of the named tuple whose later fields are readable only by name."""
        return cast(T, _shortened(whole, last))

    return decorate


def _shortened(whole: Any, last: str) -> type:
    """Return a subclass of the named tuple `whole` whose tuple part ends at the field `last`."""
    length = whole._fields.index(last) + 1
    first = whole._fields[:length]
    later = whole._fields[length:]

    def cut(cls: Any, values: Any) -> Any:
        """Create the shortened named tuple from all field values, storing the later ones outside the tuple."""
        instance = tuple.__new__(cls, values[:length])
        instance._later = values[length:]
        return instance

    @wraps(whole.__new__)
    def new(cls: Any, *args: Any, **named: Any) -> Any:
        """Construct the shortened named tuple from the arguments of the full one."""
        return cut(cls, whole(*args, **named))

    def replace(self: Any, /, **changed: Any) -> Any:
        """Return a copy of the named tuple with fields changed, including those readable only by name."""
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
    """Return a property that reads the field at this index among those stored outside a shortened named tuple."""
    return property(lambda self: self._later[at])
