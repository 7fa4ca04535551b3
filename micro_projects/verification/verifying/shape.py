"""Strict JSON parsing and typed field access for untrusted input. Every failure raises `Malformed`."""

from __future__ import annotations

import json
from datetime import datetime
from typing import Any

LARGEST_INT = 2**53 - 1
_LONGEST_INT = 17
"""The maximum length of an integer literal, including its sign."""


class Malformed(ValueError):  # noqa: N818 - reads as what it says
    """A value is missing or has the wrong type. `key` names it."""

    def __init__(self, key: str) -> None:
        """Record that the JSON value named `key` in the verifier's input is missing or has the wrong type."""
        super().__init__(key)
        self.key = key


def load(data: bytes) -> Any:
    """Parse JSON strictly.

    Raises `Malformed` for non-UTF-8 data, duplicate keys, floats, integers beyond 2^53-1, lone surrogates and
    excessive nesting.
    """
    try:
        value = json.loads(
            data.decode("utf-8"),
            object_pairs_hook=_distinct,
            parse_float=_no_float,
            parse_constant=_no_float,
            parse_int=_whole,
        )
        if rb"\u" in data:  # only an escape can produce a lone surrogate
            json.dumps(value, ensure_ascii=False).encode("utf-8")
    except Malformed:
        raise
    except RecursionError:
        raise Malformed("nesting") from None
    except UnicodeError:
        raise Malformed("UTF-8") from None
    except ValueError:
        raise Malformed("JSON") from None
    return value


def _distinct(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    """Build a dict from a JSON object's pairs. Raises `Malformed` for a duplicate key."""
    made = dict(pairs)
    if len(made) != len(pairs):
        raise Malformed("a key given twice")
    return made


def _no_float(_written: str) -> Any:
    """Raise `Malformed` for any non-integer JSON number."""
    raise Malformed("a number with a point")


def _whole(written: str) -> int:
    """Parse a JSON integer. Raises `Malformed` beyond 2^53-1."""
    if len(written) > _LONGEST_INT or abs(int(written)) > LARGEST_INT:
        raise Malformed("a number past 2^53-1")
    return int(written)


def mapping(value: Any, key: str = "") -> dict[str, Any]:
    """Return `value[key]`, or `value` itself if no key is given. Raises `Malformed` unless it is a dict."""
    found = _get(value, key)
    if not isinstance(found, dict):
        raise Malformed(key or "object")
    return found


def get_list(value: Any, key: str) -> list[Any]:
    """Return `value[key]`. Raises `Malformed` unless it is a list."""
    found = _get(value, key)
    if not isinstance(found, list):
        raise Malformed(key)
    return found


def text(value: Any, key: str) -> str:
    """Return `value[key]`. Raises `Malformed` unless it is a string."""
    found = _get(value, key)
    if not isinstance(found, str):
        raise Malformed(key)
    return found


def number(value: Any, key: str, least: int = 0) -> int:
    """Return `value[key]`. Raises `Malformed` unless it is an integer of at least `least`."""
    found = _get(value, key)
    if not isinstance(found, int) or isinstance(found, bool) or not least <= found <= LARGEST_INT:
        raise Malformed(key)
    return found


def flag(value: Any, key: str) -> bool:
    """Return `value[key]`. Raises `Malformed` unless it is a boolean."""
    found = _get(value, key)
    if not isinstance(found, bool):
        raise Malformed(key)
    return found


def texts(value: Any, key: str) -> list[str]:
    """Return `value[key]`. Raises `Malformed` unless it is a list of strings."""
    found = get_list(value, key)
    if not all(isinstance(one, str) for one in found):
        raise Malformed(key)
    return found


def numbers(value: Any, key: str) -> list[int]:
    """Return `value[key]`. Raises `Malformed` unless it is a list of positive integers."""
    return [number({key: one}, key, 1) for one in get_list(value, key)]


def digest(value: Any, key: str) -> bytes:
    """Return `value[key]` decoded to 32 bytes. Raises `Malformed` unless it is 64 lower-case hex digits."""
    return hash_of(text(value, key), key)


def hash_of(written: str, key: str) -> bytes:
    """Decode 64 lower-case hex digits to 32 bytes. Raises `Malformed`, naming `key`, for anything else."""
    try:
        found = bytes.fromhex(written)
    except ValueError:
        raise Malformed(key) from None
    if len(found) != 32 or found.hex() != written:
        raise Malformed(key)
    return found


def instant(value: Any, key: str) -> datetime:
    """Return `value[key]` as a datetime. Raises `Malformed` unless it is ISO 8601 with a UTC offset."""
    return time_of(text(value, key), key)


def time_of(written: str, key: str) -> datetime:
    """Parse an ISO 8601 time with a UTC offset, in the years 1900 to 2900. Raises `Malformed`, naming `key`."""
    try:
        found = datetime.fromisoformat(written)
        if found.utcoffset() is None or not 1900 <= found.year <= 2900:
            raise Malformed(key)
    except ValueError:
        raise Malformed(key) from None
    return found


def _get(value: Any, key: str) -> Any:
    """Return `value[key]`, or `value` itself if `key` is empty. Raises `Malformed` if the key is missing."""
    if not key:
        return value
    if not isinstance(value, dict) or key not in value:
        raise Malformed(key)
    return value[key]
