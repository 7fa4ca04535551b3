"""Track sign-outs on shared browsers, so that forms and flows begun by the previous user become invalid.

Session expiry does not count, so this uses its own cookie. The cookie is only a counter: a unique value would link
the user who signed out to later anonymous activity.
"""

from __future__ import annotations

import re
from datetime import timedelta

from flask import after_this_request, current_app, redirect, request, session
from werkzeug.wrappers import Response

_COOKIE = "left"


def clear_session_and_redirect(address: str) -> Response:
    """Leave nothing of this session, such as a receipt or an open form, to the browser's next user."""
    session.clear()

    @after_this_request
    def count(response: Response) -> Response:
        response.set_cookie(
            _COOKIE,
            str(_read_sign_out_count() + 1),
            max_age=timedelta(days=365),
            httponly=True,
            secure=bool(current_app.config["SESSION_COOKIE_SECURE"]),
            samesite="Lax",
        )
        return response

    return redirect(address, 303)


def get_sign_out_prefix() -> str:
    """Return a token prefix that changes at each sign-out in this browser; "" before the first."""
    return f"{_read_sign_out_count()}." if _read_sign_out_count() else ""


def _read_sign_out_count() -> int:
    cookie = request.cookies.get(_COOKIE, "")
    return int(cookie) if re.fullmatch("[0-9]{1,9}", cookie) else 0
