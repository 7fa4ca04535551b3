"""Pure functions that sign and verify the rotating door code and the check-in token issued for a scan."""

from __future__ import annotations

import base64
import hashlib
import hmac
from datetime import datetime

SLOT_SECONDS = 30
"""Seconds between door codes. The previous code is still accepted."""
SCAN_SECONDS = 120
"""Seconds after a scan during which the member can confirm check-in."""


def slot(now: datetime) -> int:
    """Return the index of the 30-second time slot containing `now`."""
    return int(now.timestamp()) // SLOT_SECONDS


def code(secret: str, session: str, at: int) -> str:
    """Return the 16-character code shown in a session's door QR code during time slot `at`."""
    return _sign(secret, "door", session, str(at))


def is_valid_code(secret: str, session: str, given: str, now: datetime) -> bool:
    """Return whether `given` is the session's door code for the current or the previous time slot."""
    current_slot = slot(now)
    return any(
        hmac.compare_digest(given.encode(), code(secret, session, candidate_slot).encode())
        for candidate_slot in (current_slot, current_slot - 1)
    )


def scan(secret: str, session: str, person_id: int, now: datetime) -> str:
    """Return a signed, timestamped token proving that this person scanned a valid door code at `now`."""
    at = str(int(now.timestamp()))
    return f"{at}.{_sign(secret, 'scan', session, str(person_id), at)}"


def is_valid_scan(secret: str, session: str, person_id: int, given: str, now: datetime) -> bool:
    """Return whether `given` is a valid scan token for this person and session, at most `SCAN_SECONDS` old."""
    at, _, signature = given.partition(".")
    if not (at.isascii() and at.isdigit() and len(at) < 12):
        return False
    if not 0 <= int(now.timestamp()) - int(at) <= SCAN_SECONDS:
        return False
    return hmac.compare_digest(
        signature.encode(), _sign(secret, "scan", session, str(person_id), at).encode()
    )


def _sign(secret: str, *parts: str) -> str:
    """Return a truncated HMAC-SHA256 of `parts` in lower-case base32."""
    digest = hmac.new(secret.encode(), "\x1f".join(parts).encode(), hashlib.sha256).digest()
    return base64.b32encode(digest[:10]).decode().lower()
