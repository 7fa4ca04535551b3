"""Door check-in pages: a screen with a QR code that changes every 30 seconds, and the page that a scan opens."""

from __future__ import annotations

from flask import Response, current_app, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places.models import Place
from micro_projects.deliberation.council.blueprint import bp
from micro_projects.deliberation.council.live import door_rules, refusals
from micro_projects.deliberation.council.sessions import queries
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.kernel.refusal import require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, now
from micro_projects.web.pdf.render import draw_qr_code
from micro_projects.web.transactions import begin_write
lazy from micro_projects.deliberation.council.live import door_actions, state_cache


def _get_permitted_session(code: str) -> tuple[CouncilSession, Place]:
    session, place = queries.session_and_place(code)
    require(may(get_actor(), "session.door", place.id, place.path), NOT_ALLOWED)
    return session, place


@bp.get("/sessions/<code>/door")
@allow("session.door")
def door(code: str) -> str:
    session, place = _get_permitted_session(code)
    return render_template(
        "deliberation/council/live/door.html",
        session=session,
        place=place,
        slot=_get_current_slot(),
        **state_cache.build_template_context(code),
    )


def _get_current_slot() -> int:
    return door_rules.slot(now())


@bp.get("/sessions/<code>/door.svg")
@allow("session.door")
def door_code(code: str) -> ResponseReturnValue:
    session, _ = _get_permitted_session(code)
    text = door_rules.code(door_actions.secret(), session.code, _get_current_slot())
    base: str = current_app.extensions["settings"].base_url
    svg = draw_qr_code(f"{base}{url_for('council.scanned', code=session.code, given=text)}")
    svg = svg.replace("<svg ", '<svg xmlns="http://www.w3.org/2000/svg" ', 1)
    response = Response(svg, mimetype="image/svg+xml")
    response.headers["Cache-Control"] = "no-store"
    return response


@bp.get("/sessions/<code>/door/<given>")
@allow("session.check_in_at_door")
def scanned(code: str, given: str) -> str:
    """Verify a scanned door code and show the button that confirms check-in."""
    session, place = queries.session_and_place(code)
    require(session.state in ("checking_in", "open"), refusals.NOT_CHECKING_IN)
    scan = door_actions.scan_of(get_actor(), session, given, now())
    return render_template("deliberation/council/live/scanned.html", session=session, place=place, scan=scan)


@bp.post("/sessions/<code>/door")
@allow("session.check_in_at_door")
def check_in_at_door(code: str) -> ResponseReturnValue:
    session = queries.session(code)
    with begin_write() as at:
        door_actions.check_in_at_door(get_actor(), session, request.form.get("scan", "")[:80], at)
    return redirect(url_for("council.seat", code=code), 303)
