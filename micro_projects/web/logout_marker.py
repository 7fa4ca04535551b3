"""Somebody leaves a browser to the next person: what was begun in it before is over.

A sign-in that runs out ends nothing of this kind. So leaving has a cookie of its own, which outlasts sessions; it only
counts, for a number of its own would connect whoever signed out with what is done there without an account.
"""

from __future__ import annotations

import re
from datetime import timedelta

from flask import current_app, redirect, request, session
from flask_login import logout_user
from werkzeug.wrappers import Response

_COOKIE = "left"


def leave_for(address: str) -> Response:
    """Forget whoever was here, and lead on."""
    logout_user()
    session.clear()
    answer = redirect(address, 303)
    answer.set_cookie(
        _COOKIE,
        str(_times() + 1),
        max_age=timedelta(days=365),
        httponly=True,
        secure=bool(current_app.config["SESSION_COOKIE_SECURE"]),
        samesite="Lax",
    )
    return answer


def last_leaving() -> str:
    """Another each time that somebody leaves this browser; empty before the first."""
    return f"{_times()}." if _times() else ""


def _times() -> int:
    said = request.cookies.get(_COOKIE, "")
    return int(said) if re.fullmatch("[0-9]{1,9}", said) else 0
