"""The cookie that keeps a resident signed in after the browser closes.

It is separate from the session cookie, so that receipts and codes kept there still end with the browser.
"""

from __future__ import annotations

from datetime import timedelta

from flask import Response, after_this_request, current_app, request
from itsdangerous import BadSignature, URLSafeSerializer

LIFE = timedelta(days=365)
_COOKIE = "remembered"
_SHARED_COOKIE = "shared"
_SHARED_LIFE = timedelta(days=31)


def remember_user(user_id: str) -> None:
    """Store a Flask-Login id in this browser. The id itself says when it expires."""
    _set_cookie(_COOKIE, _build_signer().dumps(user_id), LIFE)


def read_remembered_user() -> str:
    """Return the Flask-Login id stored in this browser, or ""."""
    if _COOKIE not in request.cookies:
        return ""
    try:
        return str(_build_signer().loads(request.cookies[_COOKIE]))
    except BadSignature:
        return ""


def forget_user() -> None:
    """Remove the stored id from this browser."""
    if _COOKIE in request.cookies:
        _set_cookie(_COOKIE, "", timedelta(0))


def mark_as_shared() -> None:
    """Mark this browser as a counter or booth, which remembers nobody until a month after its last such use."""
    forget_user()
    _set_cookie(_SHARED_COOKIE, "1", _SHARED_LIFE)


def is_shared() -> bool:
    """Return whether this browser recently served as a counter or booth."""
    return _SHARED_COOKIE in request.cookies


def _set_cookie(name: str, value: str, life: timedelta) -> None:
    """Set a cookie on this request's response."""

    @after_this_request
    def add_cookie(response: Response) -> Response:
        secure = bool(current_app.config["SESSION_COOKIE_SECURE"])
        response.set_cookie(name, value, max_age=life, httponly=True, secure=secure, samesite="Lax")
        return response


def _build_signer() -> URLSafeSerializer:
    """Return the serializer that signs the stored id."""
    return URLSafeSerializer(str(current_app.secret_key), salt="remembered-phone")
