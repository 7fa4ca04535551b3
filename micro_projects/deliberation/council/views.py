"""The council's public session list and session page. Other pages are in the subpackages."""

from __future__ import annotations

from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.convening.pages import session_page, sessions_page
from micro_projects.web.access import allow


@bp.get("/c/<place>/sessions")
@allow("session.read")
def sessions(place: str) -> ResponseReturnValue:
    return sessions_page(place_queries.community(place))


@bp.get("/sessions/<code>")
@allow("session.read")
def session(code: str) -> ResponseReturnValue:
    return session_page(code)
