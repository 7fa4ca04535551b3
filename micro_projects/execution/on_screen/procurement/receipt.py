"""The content of a quotation (报价) and its receipt. Pure; also used by `verify`.

The receipt hashes the content with a sealed salt. It reveals nothing before the opening, and anyone can recompute
it from what is published then.
"""

from __future__ import annotations

from dataclasses import asdict, dataclass
from hashlib import sha256
from typing import Any

from micro_projects.kernel import base32, canonical
from micro_projects.kernel.money import Money

_RECEIPT_BITS = 160


@dataclass(frozen=True, slots=True)
class QuotationContent:
    """The plaintext content of a quotation, including the invitation it answers and its salt."""

    project: str
    number: int
    contractor: str
    """The bidder's credit code."""
    fen: int
    days: int
    text: str
    salt: str

    @property
    def amount(self) -> Money:
        return Money(self.fen)

    def canonical(self) -> bytes:
        """Return the quotation's content as the canonical bytes that are encrypted and hashed."""
        value: dict[str, Any] = asdict(self)
        return canonical.dump(value)

    def receipt(self) -> str:
        """The receipt is the first 160 bits of the content's SHA-256, as eight base32 groups of four."""
        bits = int.from_bytes(sha256(self.canonical()).digest()) >> (256 - _RECEIPT_BITS)
        return base32.grouped(base32.encode(bits, _RECEIPT_BITS // 5), 4)
