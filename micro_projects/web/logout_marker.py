"""Count the turns of a shared browser, so that each user's pages, forms and flows end with their turn.

A turn ends when somebody signs out, switches person or puts a secret away, or when somebody else signs in. Session
expiry does not count, so this uses its own cookie. The cookie is only a counter: a unique value would link the user
who signed out to later anonymous activity. `static/js/turn.js` reads it.
"""

from __future__ import annotations

import re
from datetime import timedelta

from flask import after_this_request, current_app, redirect, request, session
from werkzeug.wrappers import Response

_COOKIE = "left"
_NEW_TURN = "micro_projects.turn"


def end_turn() -> None:
    """Make the browser leave the pages that it has shown so far, and refill none of their forms."""
    if _NEW_TURN in request.environ:
        return
    request.environ[_NEW_TURN] = read_turn() + 1

    @after_this_request
    def count(response: Response) -> Response:
        response.set_cookie(
            _COOKIE,
            str(read_turn()),
            max_age=timedelta(days=365),
            secure=bool(current_app.config["SESSION_COOKIE_SECURE"]),
            samesite="Lax",
        )
        return response


def clear_session_and_redirect(address: str) -> Response:
    """Leave nothing of this session, such as a receipt or an open form, to the browser's next user."""
    session.clear()
    end_turn()
    return redirect(address, 303)


def get_sign_out_prefix() -> str:
    """Return a token prefix that changes with each turn in this browser; "" in the first."""
    return f"{read_turn()}." if read_turn() else ""


def read_turn() -> int:
    """Return how many turns have ended in this browser, including one that this request ended."""
    cookie = request.cookies.get(_COOKIE, "")
    return int(request.environ.get(_NEW_TURN, cookie if re.fullmatch("[0-9]{1,9}", cookie) else 0))
