"""Store the receipt of a cast ballot in the voter's session, so that reloading the page shows the same receipt.

It is removed on sign-out, by "Done" on a shared phone, and when a booth tablet returns to its start page. A receipt
reveals nothing about the ballot until the count, so it is shown only until the round closes.
"""

from __future__ import annotations

from datetime import datetime, timedelta
from typing import NamedTuple

from micro_projects.voting.rounds.receipts import Receipt
from micro_projects.web.secret_flash import LIFE, read_secret, store_secret


class StoredReceipt(NamedTuple):
    """The confirmation of a cast ballot. `code` is the receipt code, empty if the round gives no receipts."""

    round: str
    code: str = ""
    word: str = ""
    voter: str = ""


def build_receipt(round_code: str, receipt: Receipt | None, word: str) -> StoredReceipt:
    """Build the confirmation for a cast ballot; without a receipt it holds only the round code."""
    return StoredReceipt(round_code, receipt.code, word) if receipt else StoredReceipt(round_code)


def store_receipt(
    at: str, round_code: str, receipt: Receipt | None, word: str, now: datetime, *, voter: str = ""
) -> str:
    """Store a cast ballot's receipt and check word in the session for the page at URL `at`, replacing any earlier
    one. Return the URL that shows them. `voter` names somebody who voted by code, whom nothing else identifies then.
    """
    return store_secret(at, build_receipt(round_code, receipt, word)._replace(voter=voter), now)


def load_receipt(at: str, now: datetime, life: timedelta | None = LIFE) -> StoredReceipt | None:
    """Return the session's receipt for the page at URL `at`, unless it was replaced or has expired."""
    stored = read_secret(at, now, life)
    return StoredReceipt(*stored) if stored and len(stored) == len(StoredReceipt._fields) else None
