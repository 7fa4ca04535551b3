"""The ballot ticket: a short-lived signed cookie that records which voting code was typed. It is not a sign-in.

The cookie is path-scoped, HttpOnly and SameSite=Strict. It lasts `rules.TICKET_LIFE`, is deleted when the voter
casts or leaves, and becomes invalid on sign-out. The code is checked again when the ballot is cast.
"""

from __future__ import annotations

import secrets
from datetime import UTC, datetime

from flask import Response, current_app, request
from itsdangerous import BadSignature, URLSafeSerializer

from micro_projects.voting.codes.rules import TICKET_LIFE, Kind, VerifiedCode
from micro_projects.web.logout_marker import get_sign_out_prefix

COOKIE = "ballot-ticket"


def begin(answer: Response, proof: VerifiedCode, path: str, now: datetime) -> None:
    """Set a short-lived signed cookie that admits a verified code's holder to the ballot at `path`."""
    answer.set_cookie(
        COOKIE,
        str(_build_signer().dumps([proof.kind, proof.id, secrets.token_urlsafe(9), path, now.timestamp()])),
        max_age=TICKET_LIFE,
        path=path,
        httponly=True,
        secure=bool(current_app.config["SESSION_COOKIE_SECURE"]),
        samesite="Strict",
    )


def current(kind: Kind, path: str, now: datetime) -> VerifiedCode | None:
    """Return the cookie's (channel, row id), or None unless it is valid for this path and channel."""
    try:
        ticket_kind, id_, visit, ticket_path, issued_at = _build_signer().loads(
            request.cookies.get(COOKIE, "")
        )
    except BadSignature, ValueError, TypeError:
        return None
    age = now - datetime.fromtimestamp(issued_at, UTC)
    is_valid = (ticket_kind, ticket_path) == (kind, path) and age < TICKET_LIFE
    return VerifiedCode(kind, id_, visit) if is_valid else None


def end(answer: Response, path: str) -> None:
    answer.delete_cookie(
        COOKIE,
        path=path,
        httponly=True,
        secure=bool(current_app.config["SESSION_COOKIE_SECURE"]),
        samesite="Strict",
    )


def _build_signer() -> URLSafeSerializer:
    """Return the signer of a code holder's cookie.

    Signing out changes the salt of the cookie that admits a code's holder to the ballot.
    """
    return URLSafeSerializer(str(current_app.secret_key), salt=f"ballot-ticket{get_sign_out_prefix()}")
