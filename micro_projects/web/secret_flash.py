"""Show a secret (a code, a receipt) after a POST, in a way that survives reloading.

The POST calls `store_secret` and redirects to a GET that calls `read_secret`. The value is encrypted in the session
cookie and never appears in a table, log or URL. The next secret replaces it, and signing out clears it.
"""

from __future__ import annotations

import hashlib
import json
from datetime import datetime, timedelta
from typing import Any

from flask import current_app, request, session
from nacl.encoding import URLSafeBase64Encoder
from nacl.exceptions import CryptoError
from nacl.secret import SecretBox

LIFE = timedelta(minutes=15)
_KEY = "handed"
_WHICH = "n"


def store_secret(at: str, value: Any, now: datetime) -> str:
    """Encrypt `value` into the session for path `at`; return a URL that shows it but no later secret."""
    plaintext = json.dumps([at, now.timestamp(), value], ensure_ascii=False).encode()
    session[_KEY] = _build_cipher().encrypt(plaintext, encoder=URLSafeBase64Encoder).decode()
    return f"{at}?{_WHICH}={session[_KEY][:8]}"  # the ciphertext starts with its nonce


def read_secret(at: str, now: datetime, life: timedelta | None = LIFE) -> Any:
    """Return the session's secret if it was stored for the path `at` within `life` (None: no limit), else None."""
    ciphertext = str(session.get(_KEY, ""))
    if not ciphertext.startswith(request.args.get(_WHICH, "")):
        return None
    try:
        plaintext = _build_cipher().decrypt(ciphertext.encode(), encoder=URLSafeBase64Encoder)
    except CryptoError, ValueError:
        return None
    path, stored_at, value = json.loads(plaintext)
    return (
        value if path == at and (life is None or now.timestamp() - stored_at < life.total_seconds()) else None
    )


def clear_secret(at: str, now: datetime) -> bool:
    """Remove the secret stored for the path `at`, so that the browser's next user cannot see it; False if none."""
    is_stored = read_secret(at, now, None) is not None
    if is_stored:
        del session[_KEY]
    return is_stored


def clear_any_secret() -> None:
    session.pop(_KEY, None)


def _build_cipher() -> SecretBox:
    key = f"handed {current_app.extensions['settings'].secret_key}".encode()
    return SecretBox(hashlib.sha256(key).digest())
