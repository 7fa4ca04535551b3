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
            object_pairs_hook=_reject_duplicate_keys,
            parse_float=_reject_float,
            parse_constant=_reject_float,
            parse_int=_parse_integer,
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


def _reject_duplicate_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    result = dict(pairs)
    if len(result) != len(pairs):
        raise Malformed("a key given twice")
    return result


def _reject_float(_literal: str) -> Any:
    raise Malformed("a number with a point")


def _parse_integer(literal: str) -> int:
    """Parse a JSON integer. Raises `Malformed` beyond 2^53-1."""
    if len(literal) > _LONGEST_INT or abs(int(literal)) > LARGEST_INT:
        raise Malformed("a number past 2^53-1")
    return int(literal)


def mapping(value: Any, key: str = "") -> dict[str, Any]:
    field = _get_field(value, key)
    if not isinstance(field, dict):
        raise Malformed(key or "object")
    return field


def get_list(value: Any, key: str) -> list[Any]:
    field = _get_field(value, key)
    if not isinstance(field, list):
        raise Malformed(key)
    return field


def text(value: Any, key: str) -> str:
    field = _get_field(value, key)
    if not isinstance(field, str):
        raise Malformed(key)
    return field


def number(value: Any, key: str, least: int = 0) -> int:
    field = _get_field(value, key)
    if not isinstance(field, int) or isinstance(field, bool) or not least <= field <= LARGEST_INT:
        raise Malformed(key)
    return field


def flag(value: Any, key: str) -> bool:
    field = _get_field(value, key)
    if not isinstance(field, bool):
        raise Malformed(key)
    return field


def texts(value: Any, key: str) -> list[str]:
    field = get_list(value, key)
    if not all(isinstance(item, str) for item in field):
        raise Malformed(key)
    return field


def numbers(value: Any, key: str) -> list[int]:
    """Return `value[key]`. Raises `Malformed` unless it is a list of positive integers."""
    return [number({key: item}, key, 1) for item in get_list(value, key)]


def digest(value: Any, key: str) -> bytes:
    return hash_of(text(value, key), key)


def hash_of(written: str, key: str) -> bytes:
    """Decode 64 lower-case hex digits to 32 bytes. Raises `Malformed`, naming `key`, for anything else."""
    try:
        decoded = bytes.fromhex(written)
    except ValueError:
        raise Malformed(key) from None
    if len(decoded) != 32 or decoded.hex() != written:
        raise Malformed(key)
    return decoded


def instant(value: Any, key: str) -> datetime:
    return time_of(text(value, key), key)


def time_of(written: str, key: str) -> datetime:
    """Parse an ISO 8601 time with a UTC offset, in the years 1900 to 2900. Raises `Malformed`, naming `key`."""
    try:
        parsed = datetime.fromisoformat(written)
        if parsed.utcoffset() is None or not 1900 <= parsed.year <= 2900:
            raise Malformed(key)
    except ValueError:
        raise Malformed(key) from None
    return parsed


def _get_field(value: Any, key: str) -> Any:
    if not key:
        return value
    if not isinstance(value, dict) or key not in value:
        raise Malformed(key)
    return value[key]
