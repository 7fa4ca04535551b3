"""Route for apologies for absence, posted from the chair's page or a member's page."""

from __future__ import annotations

from flask import request
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.council.apologies import actions
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.live.views import redirect_to_session, ticked_or_me
from micro_projects.deliberation.council.sessions import queries
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.transactions import begin_write


@bp.post("/sessions/<code>/apologies")
@allow("session.excuse")
def excuse(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    people, for_self = ticked_or_me(session)
    action = actions.come_after_all if "after_all" in request.form else actions.excuse
    with begin_write() as at:
        action(get_actor(), session, people, at)
    return redirect_to_session(code, for_self)
