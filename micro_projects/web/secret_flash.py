"""What one person alone is shown after a POST (a code, a receipt), kept in their own session: reloading shows it again.

The POST calls `hand` and leads on to a GET of its own address, which asks `handed`. A session is signed but can be
read, so it is encrypted there; it stands in no table, log or address. The next takes its place, signing out ends it.
A program loads nothing again: where the first release answered it with that page, the POST still does (`by_browser`).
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
_KEY, _WHICH = "handed", "n"


def store_secret(at: str, value: Any, now: datetime) -> str:
    """Keep a few words or codes for the page at `at`; an address of it that never shows what is handed later."""
    said = json.dumps([at, now.timestamp(), value], ensure_ascii=False).encode()
    session[_KEY] = _box().encrypt(said, encoder=URLSafeBase64Encoder).decode()
    return f"{at}?{_WHICH}={session[_KEY][:8]}"  # the box begins with its nonce


def read_secret(at: str, now: datetime, life: timedelta | None = LIFE) -> Any:
    """What was last kept, if it is for that address and not older than `life`."""
    box = str(session.get(_KEY, ""))
    if not box.startswith(request.args.get(_WHICH, "")):
        return None
    try:
        said = _box().decrypt(box.encode(), encoder=URLSafeBase64Encoder)
    except (CryptoError, ValueError):
        return None
    where, since, value = json.loads(said)
    return value if where == at and (life is None or now.timestamp() - since < life.total_seconds()) else None


def by_browser() -> bool:
    """Whether a browser sent this form: it asks for a page by name, and for a script it names the origin."""
    return "text/html" in request.headers.get("Accept", "") or "Origin" in request.headers


def take_back(at: str, now: datetime) -> None:
    """Somebody else may come next."""
    if read_secret(at, now, None) is not None:
        del session[_KEY]


def _box() -> SecretBox:
    key = f"handed {current_app.extensions['settings'].secret_key}".encode()
    return SecretBox(hashlib.sha256(key).digest())
