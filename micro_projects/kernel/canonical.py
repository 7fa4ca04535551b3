"""Canonical JSON: each value has exactly one encoding, so that hashes are reproducible.

This is RFC 8785 restricted to the public log's profile: ASCII keys, NFC strings, integers of at most 53 bits,
booleans, null, lists and dicts, but no floats. For ASCII keys, the RFC's UTF-16 order equals Python's.
"""

from __future__ import annotations

import json
import re
from collections.abc import Iterable
from hashlib import sha256
from unicodedata import is_normalized

type Value = str | int | bool | None | list[Value] | dict[str, Value]
"""A value within the profile."""

LARGEST_INT = 2**53 - 1
"""The largest integer that every JSON parser represents exactly (RFC 7493 §2.2)."""
ENTRY_BYTES = 65_535
"""Maximum size of a log entry, whose length is a uint16 in tiles (C2SP tlog-tiles)."""
DEEPEST = 64
"""Maximum nesting depth: ample for real documents and safe for any parser's stack."""
_JSON = json.JSONEncoder(ensure_ascii=False, sort_keys=True, separators=(",", ":"), allow_nan=False)
_SURROGATE = re.compile("[\ud800-\udfff]")


class NotCanonical(ValueError):  # noqa: N818 - reads as what it says
    """A value or encoding is outside the profile. This indicates a bug or a forgery, not a user error."""


def dump(value: Value) -> bytes:
    """Encode `value` as canonical UTF-8 JSON. Raises `NotCanonical` rather than normalising anything."""
    _check_value(value, "$", 0)
    return _JSON.encode(value).encode()


def load(data: bytes) -> Value:
    """Decode canonical JSON. Raises `NotCanonical` unless `data` is byte for byte the canonical encoding."""
    try:
        value: Value = json.loads(data.decode(), object_pairs_hook=_reject_duplicate_keys)
    except NotCanonical:
        raise
    except (ValueError, RecursionError) as error:
        raise NotCanonical(f"not JSON: {type(error).__name__}") from None
    if dump(value) != data:
        raise NotCanonical("the bytes are not the canonical form of what they say")
    return value


def dump_entry(value: Value) -> bytes:
    """Encode a public log entry as canonical JSON. Raises `NotCanonical` if it cannot be, or exceeds 65,535 bytes."""
    data = dump(value)
    _check_entry_size(data)
    return data


def load_entry(data: bytes) -> Value:
    """Decode a log entry.

    Raise `NotCanonical` if the entry exceeds 65,535 bytes or is not byte for byte canonical JSON.
    """
    _check_entry_size(data)
    return load(data)


def sha256_of(value: Value) -> bytes:
    """Return the raw SHA-256 digest of the value's canonical encoding."""
    return sha256(dump(value)).digest()


def _check_entry_size(data: bytes) -> None:
    if len(data) > ENTRY_BYTES:
        raise NotCanonical(f"an entry of {len(data)} bytes; at most {ENTRY_BYTES}")


def _check_value(value: object, path: str, depth: int) -> None:
    """Reject floats, huge integers, non-NFC text, non-ASCII keys and deep nesting, naming `path`."""
    if depth >= DEEPEST and isinstance(value, list | dict):
        raise NotCanonical(f"{path[:80]}…: nested deeper than {DEEPEST}")
    if isinstance(value, list):
        if {*map(type, value)} == {str} and "".join(
            value
        ).isascii():  # fast path for lists of tens of thousands of codes
            return
        for index, item in enumerate(value):
            if not _is_ascii(item):
                _check_value(item, f"{path}[{index}]", depth + 1)
    elif isinstance(value, dict):
        for key, item in value.items():
            if not (isinstance(key, str) and key.isascii()):
                raise NotCanonical(f"{path}: a key that is not an ASCII string")
            if not _is_ascii(item):
                _check_value(item, f"{path}.{key}", depth + 1)
    else:
        _check_scalar(value, path)


def _is_ascii(value: object) -> bool:
    return isinstance(value, str) and value.isascii()


def _check_scalar(value: object, path: str) -> None:
    if isinstance(value, str):
        _check_string(value, path)
    elif isinstance(value, int):  # includes bool
        if abs(value) > LARGEST_INT:
            raise NotCanonical(f"{path}: a whole number past 2^53-1")
    elif value is not None:
        raise NotCanonical(f"{path}: {type(value).__name__} is outside the profile")


def _check_string(value: str, path: str) -> None:
    # Lone surrogates cannot be encoded in UTF-8. Text is normalised on input (kernel.text), never here, so
    # that the hash covers exactly what was stored.
    if _SURROGATE.search(value):
        raise NotCanonical(f"{path}: half a surrogate pair")
    if not is_normalized("NFC", value):
        raise NotCanonical(f"{path}: a string that is not NFC")


def _reject_duplicate_keys(pairs: Iterable[tuple[str, Value]]) -> dict[str, Value]:
    result: dict[str, Value] = {}
    for key, value in pairs:
        if key in result:
            raise NotCanonical("a key given twice")
        result[key] = value
    return result
