"""Verifiable random draws (公开抽签) that anyone can repeat from the disclosed inputs.

The seed combines three values that nobody knows together in advance: the frozen population, the log's root after
the freeze, and a future public number whose source is announced beforehand.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from hashlib import sha256

from micro_projects.kernel import canonical
from micro_projects.kernel.refusal import N_, Refusal, Refused, require

HASH_BYTES = 32
LONGEST_NUMBER = 64
"""Maximum digits of a public number; lottery results have fewer than twenty."""

NOT_DIGITS = Refusal(
    "lot_number_not_digits",
    N_("公开号码只能由数字 0–9 组成，最多 %(most)s 位。"),
    N_("请按公布的号码逐位填写，保留开头的 0，勿加空格或标点。"),
    422,
)


@dataclass(frozen=True, slots=True)
class Draw:
    """The disclosed inputs and result of a draw. Hashes are 32 raw bytes; `number` keeps its leading zeros."""

    population_hash: bytes
    log_root: bytes
    number: str
    seed: bytes
    order: tuple[str, ...]


def population_hash(codes: Iterable[str]) -> bytes:
    """Hash the canonical JSON list of `codes` in code point order; they must be distinct and NFC."""
    code_list = sorted(codes)
    if not code_list:
        raise ValueError("a lot over nobody")
    if len(set(code_list)) != len(code_list):
        raise ValueError("a code appears twice in the population")
    return canonical.sha256_of(list(code_list))


def seed_of(population: bytes, log_root: bytes, number: str) -> bytes:
    """Return the seed: SHA-256(population hash ‖ log root ‖ length of `number` as big-endian uint16 ‖ its ASCII
    digits).

    Raises `Refused` (422) if `number` is not 1 to 64 digits, and `ValueError` if a hash is not 32 bytes.
    """
    require(number.isascii() and number.isdigit(), NOT_DIGITS, most=LONGEST_NUMBER)
    require(len(number) <= LONGEST_NUMBER, NOT_DIGITS, most=LONGEST_NUMBER)
    if len(population) != HASH_BYTES or len(log_root) != HASH_BYTES:
        raise ValueError("hashes are 32 raw bytes")
    digits = number.encode("ascii")
    return sha256(population + log_root + len(digits).to_bytes(2, "big") + digits).digest()


def order_of(seed: bytes, codes: Iterable[str]) -> tuple[str, ...]:
    """Return `codes` in drawing order: ascending SHA-256(seed ‖ UTF-8 code)."""
    return tuple(sorted(codes, key=lambda code: sha256(seed + code.encode()).digest()))


def draw(codes: Iterable[str], log_root: bytes, number: str) -> Draw:
    """Put `codes` in a verifiable random order, seeded by their hash, the public log's root and a public `number`;
    return the inputs, seed and order.

    Raises `Refused` (422) if `number` is not digits, and `ValueError` for empty or duplicate codes or a malformed
    root.
    """
    code_list = list(codes)
    population = population_hash(code_list)
    seed = seed_of(population, log_root, number)
    return Draw(population, log_root, number, seed, order_of(seed, code_list))


def redraw(disclosed: Draw, codes: Iterable[str]) -> bool:
    """Return whether repeating the draw gives `disclosed`.

    Invalid values give False rather than an exception, as they may come from an untrusted file.
    """
    try:
        return draw(codes, disclosed.log_root, disclosed.number) == disclosed
    except ValueError, Refused:
        return False
