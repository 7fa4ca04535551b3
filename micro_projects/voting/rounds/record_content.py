"""Serialise ballot content as canonical JSON, the format used for encryption, storage and publication. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from fractions import Fraction
from typing import Any

from micro_projects.kernel import canonical
from micro_projects.voting.counting import Ballot
from micro_projects.voting.counting.figures import parse_exact

_BLOCK_SIZE = 64
_HASH_LENGTH = 64
"""The length of a receipt's SHA-256 in hex."""


@dataclass(frozen=True, slots=True)
class Content:
    """A ballot and its receipt's hash in hex; the hash is empty if no receipt was given."""

    ballot: Ballot
    receipt: str = ""


def payload(round_hash: bytes, content: Content) -> bytes:
    """Return the plaintext of a ballot.

    The plaintext includes the round's hash, so that a ballot cannot be moved to another round.
    """
    return canonical.dump(_serialize_content(content) | {"round": round_hash.hex()})


def opened(payload: bytes, round_hash: bytes) -> Content:
    """Parse a decrypted ballot. Raises ValueError if it belongs to another round."""
    value: Any = canonical.load(payload)
    if value["round"] != round_hash.hex():
        raise ValueError("a ballot of another round")
    return _parse_content(value)


def size_for(round_hash: bytes, codes: Sequence[str], points: int) -> int:
    """Return the padded size in bytes that fits any ballot of the round. `points` is the points limit, or 0."""
    largest_ballot = Ballot(tuple(codes), (points,) * len(codes) if points else ())
    size = len(payload(round_hash, Content(largest_ballot, "0" * _HASH_LENGTH))) + 4
    return -(-size // _BLOCK_SIZE) * _BLOCK_SIZE


def record(content: Content) -> str:
    return canonical.dump(_serialize_content(content)).decode()


def read(text: str) -> Content:
    return _parse_content(canonical.load(text.encode()))


def ballot(text: str) -> Ballot:
    return read(text).ballot


def _serialize_content(content: Content) -> dict[str, Any]:
    value: dict[str, Any] = {"choices": list(content.ballot.projects)}
    if content.ballot.points:
        value["points"] = [str(Fraction(amount)) for amount in content.ballot.points]
    if content.receipt:
        value["receipt"] = content.receipt
    return value


def _parse_content(value: Any) -> Content:
    points = tuple(_parse_number(amount) for amount in value.get("points", ()))
    return Content(Ballot(tuple(value["choices"]), points), value.get("receipt", ""))


def _parse_number(text: str) -> int | Fraction:
    return Fraction(text) if "/" in text else parse_exact(text)
