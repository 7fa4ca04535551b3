"""Convert a builder's inputs to plain values for cache keys that are the same in every worker."""

from __future__ import annotations

import functools
import hashlib
import inspect
from collections.abc import Callable, Mapping, Set
from datetime import date, time, timedelta
from decimal import Decimal
from enum import Enum
from functools import lru_cache, partial
from pathlib import Path
from types import FunctionType, MethodType, ModuleType
from typing import TYPE_CHECKING, Any

from flask import Flask
from sqlalchemy import inspect as of_table
from sqlalchemy.exc import NoInspectionAvailable

from micro_projects.kernel.clock import ManualClock

if TYPE_CHECKING:
    import pytest

TESTS = Path(__file__).parent.parent
LEAVES = str | bytes | int | float | Decimal | date | time | timedelta | Path | Enum | None


class Uncacheable(Exception):  # noqa: N818 - no error, a reason to do it again
    """Raised when a value cannot be described for a cache key."""


def describe(value: Any) -> Any:
    """Return a form of `value` whose `repr` identifies it in any process. Raises `Uncacheable` if there is none."""
    if isinstance(value, LEAVES):
        return value
    if isinstance(value, list | tuple):
        return [describe(item) for item in value]
    if isinstance(value, Mapping):
        return "mapping", sorted(((describe(key), describe(item)) for key, item in value.items()), key=repr)
    if isinstance(value, Set):
        return "set", sorted((describe(item) for item in value), key=repr)
    if isinstance(value, Flask | ModuleType):
        return type(value).__name__, value.name if isinstance(value, Flask) else value.__name__
    if isinstance(value, ManualClock):
        return "clock", value.now()
    if isinstance(value, type):
        return "type", value.__module__, value.__qualname__
    if callable(value):
        return _describe_callable(value)
    return _describe_object(value)


def _describe_callable(value: Any) -> Any:
    """Describe a callable by its name, closure and default arguments."""
    if isinstance(value, functools._lru_cache_wrapper):
        value = value.__wrapped__
    if isinstance(value, partial):
        return "partial", describe(value.func), describe(value.args), describe(value.keywords)
    if isinstance(value, MethodType):
        return "method", describe(value.__self__), value.__func__.__qualname__
    if not isinstance(value, FunctionType):
        return _describe_object(value)
    cells = [describe(cell.cell_contents) for cell in value.__closure__ or ()]
    given = describe((value.__defaults__, value.__kwdefaults__))
    return "function", value.__module__, value.__qualname__, value.__code__.co_firstlineno, cells, given


def _describe_object(value: Any) -> Any:
    """Describe an ORM row by its identity, or another object by its attributes. Raises `Uncacheable` if it has none."""
    try:
        return "row", type(value).__qualname__, of_table(value).identity
    except NoInspectionAvailable:
        pass
    names = [name for base in type(value).__mro__ for name in getattr(base, "__slots__", ())]
    held = {**getattr(value, "__dict__", {}), **{n: getattr(value, n) for n in names if hasattr(value, n)}}
    if not held:
        raise Uncacheable(value)
    return (
        "thing",
        type(value).__module__,
        type(value).__qualname__,
        describe(story_attributes(value) if "app" in held else held),
    )


def story_attributes(story: Any) -> dict[str, Any]:
    """Return a story's public attributes, without its application and clock."""
    return {k: v for k, v in vars(story).items() if k not in ("app", "clock") and not k.startswith("_")}


def describe_patches(patches: pytest.MonkeyPatch) -> list[Any]:
    """Describe the attributes and items that a test has patched so far, with their values."""
    attributes = [(describe(on), name, describe(getattr(on, name, None))) for on, name, _ in patches._setattr]
    items = [(describe(key), describe(on.get(key))) for on, key, _ in patches._setitem]
    return [attributes, items]


def source_hash(maker: Callable[..., Any]) -> str:
    """Return a hash of the maker's source file and all test helpers, so that editing any invalidates the cache."""
    file = Path(inspect.unwrap(maker).__code__.co_filename)
    return _hash_with_helpers(file, file.stat().st_mtime_ns)


@lru_cache
def _hash_with_helpers(file: Path, changed: int) -> str:
    """Hash a file together with the test helpers; `changed` only keys the cache."""
    files = [file, *sorted((TESTS / "builders").glob("*.py")), *sorted((TESTS / "support").glob("*.py"))]
    return hashlib.sha256(b"".join(path.read_bytes() for path in files)).hexdigest()
