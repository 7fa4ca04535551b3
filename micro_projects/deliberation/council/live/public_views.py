"""Public live views of a session: the projector page, the mobile page and the polling endpoint."""

from __future__ import annotations

import json

from flask import Response, render_template, request
from flask.typing import ResponseReturnValue

from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.sessions import queries
from micro_projects.web.access import allow
from micro_projects.web.context import now
lazy from micro_projects.deliberation.council.live import state_cache


@bp.get("/sessions/<code>/projector")
@allow("session.read")
def projector(code: str) -> ResponseReturnValue:
    """Show the read-only projector view of a session: current item, motion, quorum, speaker and result."""
    return _render_live_page("deliberation/council/live/projector.html", code)


@bp.get("/sessions/<code>/live")
@allow("session.read")
def live_page(code: str) -> ResponseReturnValue:
    return _render_live_page("deliberation/council/live/live.html", code)


def _render_live_page(template: str, code: str) -> str:
    session, place = queries.session_and_place(code)
    return render_template(template, session=session, place=place, **state_cache.build_template_context(code))


@bp.get("/sessions/<code>/state")
@allow("session.read")
def state(code: str) -> ResponseReturnValue:
    """Return a council session's public state as JSON, for pages that poll every second.

    Responds 304 from memory if the client's ETag is current, without loading the signed-in user. A `view` query
    argument of ``wall`` or ``phone`` adds that view's rendered HTML.
    """
    snapshot = state_cache.newest(code)
    view = request.args.get("view", "")
    tag = snapshot.tag_shown
    response = Response(status=304)
    if not request.if_none_match.contains(tag):
        fields = [f'"version":{snapshot.version}', f'"tag":{json.dumps(tag)}']
        fields += [f'"now":{json.dumps(now().isoformat())}', f'"state":{snapshot.text}']
        if view in state_cache.VIEWS:
            fields.append(f'"html":{json.dumps(str(snapshot.html(view)), ensure_ascii=False)}')
        response = Response("{" + ",".join(fields) + "}", mimetype="application/json")
    response.set_etag(tag)
    response.headers["Cache-Control"] = "private, no-cache"
    response.headers["Vary"] = "Cookie"
    return response
