"""What the page after casting shows, kept in the voter's own session: reloaded, it shows the same receipt.

It goes with signing out, and at the start of a tablet. Until the count a receipt says nothing of the ballot, so it is
shown until closing only.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import NamedTuple

from micro_projects.voting.rounds.receipts import Receipt
from micro_projects.web.secret_flash import LIFE, read_secret, store_secret


class Kept(NamedTuple):
    """A ballot that was cast; `code` is empty where the round gives no receipts."""

    round: str
    code: str = ""
    word: str = ""
    seal: str = ""


def of(round_code: str, receipt: Receipt | None, word: str) -> Kept:
    """What there is to show of a ballot."""
    return Kept(round_code, receipt.code, word, receipt.seal) if receipt else Kept(round_code)


def keep(at: str, round_code: str, receipt: Receipt | None, word: str, now: datetime) -> str:
    """For the page at that address, instead of what was kept before; the address of this one alone."""
    return store_secret(at, of(round_code, receipt, word), now)


def kept(at: str, now: datetime, life: timedelta | None = LIFE) -> Kept | None:
    """What was cast at that address in this session, if nothing came after it."""
    found = read_secret(at, now, life)
    return Kept(*found) if found else None
