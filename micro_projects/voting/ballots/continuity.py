"""Let a voter leave the ballot and find it as it was, without storing anything on the server.

The order of projects is derived from the browser's session, so it cannot be worked out once that has ended.
The choices stay in the browser tab (js/keep_choices.js). A booth tablet keeps neither.
"""

from __future__ import annotations

import hmac
from random import Random, SystemRandom

from flask import current_app, session
from flask_wtf.csrf import generate_csrf


def derive_key(round_code: str, voter_key: str) -> str:
    """Return an opaque name for this voter's ballot in this session; empty if `voter_key` is."""
    if not voter_key:
        return ""
    generate_csrf()  # puts a random value in the session, which signing in or out replaces
    message = f"ballot {session.get('csrf_token')} {round_code} {voter_key}"
    return hmac.digest(str(current_app.secret_key).encode(), message.encode(), "sha256").hex()[:32]


def make_shuffler(key: str) -> Random:
    """Return a generator that always gives the same order for a key, and a new one each time without."""
    return Random(key) if key else SystemRandom()  # nosec B311 - only the order on screen
