"""Routes for an area's Atom feed and calendars, covering all its cycles."""

from __future__ import annotations

from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure.open_data.blueprint import bp
from micro_projects.web.access import allow
lazy from micro_projects.disclosure.open_data import cache, responses


@bp.get("/c/<place>/notices.atom")
@allow("open_data.read")
def notices_feed(place: str) -> ResponseReturnValue:
    return _serve_feed(place, "notices.atom")


@bp.get("/c/<place>/notices.ics")
@allow("open_data.read")
def notices_calendar(place: str) -> ResponseReturnValue:
    return _serve_feed(place, "notices.ics")


@bp.get("/c/<place>/sessions.ics")
@allow("open_data.read")
def sessions_calendar(place: str) -> ResponseReturnValue:
    return _serve_feed(place, "sessions.ics")


@bp.get("/sessions/<code>.ics")
@allow("open_data.read")
def session_calendar(code: str) -> ResponseReturnValue:
    return _serve_meeting_calendar(code)


@bp.get("/forums/<code>.ics")
@allow("open_data.read")
def forum_calendar(code: str) -> ResponseReturnValue:
    return _serve_meeting_calendar(code)


def _serve_meeting_calendar(code: str) -> ResponseReturnValue:
    file = cache.meeting(place_queries.place("-".join(code.split("-")[:-2])), code)
    return responses.file_response(file.body, file.sha256, file.at, f"{code}.ics")


def _serve_feed(place: str, name: str) -> ResponseReturnValue:
    file = cache.feed(place_queries.place(place), name)
    return responses.file_response(file.body, file.sha256, file.at, name)
