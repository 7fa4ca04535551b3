"""The cookie that keeps a resident signed in after the browser closes.

It is separate from the session cookie, so that receipts and codes kept there still end with the browser.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta

from flask import Response, after_this_request, current_app, request
from itsdangerous import BadSignature, URLSafeSerializer

LIFE = timedelta(days=365)
"""How long a phone is remembered after its last use."""
_COOKIE = "remembered"
_COOKIE_LIFE = timedelta(days=400)
"""The most that browsers allow. The cookie outlives the sign-in, so that its expiry can be explained."""
_STORED = "micro_projects.remembered"
_SHARED_COOKIE = "shared"
_SHARED_LIFE = timedelta(days=31)


@dataclass(frozen=True, slots=True)
class PhoneCookie:
    """A token for each person on a phone, the current person's first."""

    tokens: tuple[str, ...]
    renewed_at: datetime

    def has_expired(self, now: datetime) -> bool:
        return now >= self.renewed_at + LIFE


def store_tokens(tokens: Sequence[str], now: datetime) -> None:
    """Store these tokens in this browser for a year from `now`; with none, it remembers nobody."""
    if not tokens:
        forget_user()
        return
    _store_value(_build_token_signer().dumps([int(now.timestamp()), *tokens]))


def read_tokens() -> PhoneCookie | None:
    """Return the tokens in this browser, or those that this request has stored."""
    if not (value := _read_value()):
        return None
    try:
        renewed_at, *tokens = _build_token_signer().loads(value)
    except BadSignature:
        return None
    return PhoneCookie(tuple(tokens), datetime.fromtimestamp(renewed_at, UTC))


def forget_user() -> None:
    if _read_value():
        _store_value("")


def _read_value() -> str:
    return str(request.environ.get(_STORED, request.cookies.get(_COOKIE, "")))


def _store_value(value: str) -> None:
    request.environ[_STORED] = value
    _set_cookie(_COOKIE, value, _COOKIE_LIFE if value else timedelta(0))


def mark_as_shared(*, keep_residents: bool = False) -> None:
    """Mark this browser as a counter or booth, which remembers nobody new until a month after its last such use."""
    if not keep_residents:
        forget_user()
    _set_cookie(_SHARED_COOKIE, "1", _SHARED_LIFE)


def is_shared() -> bool:
    """Return whether this browser recently served as a counter or booth."""
    return _SHARED_COOKIE in request.cookies


def _set_cookie(name: str, value: str, life: timedelta) -> None:
    @after_this_request
    def add_cookie(response: Response) -> Response:
        secure = bool(current_app.config["SESSION_COOKIE_SECURE"])
        response.set_cookie(name, value, max_age=life, httponly=True, secure=secure, samesite="Lax")
        return response


def _build_token_signer() -> URLSafeSerializer:
    """Return the serializer that protects the time of renewal, which therefore needs no write to the database.

    Its key comes from the personal-data key, which a restored site keeps. That key opens nothing without a token.
    """
    return URLSafeSerializer(current_app.extensions["vault"].index("cookie", _COOKIE), salt="phone-tokens")
