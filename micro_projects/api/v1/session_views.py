"""Council sessions."""

from __future__ import annotations

from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.blueprint import v1
from micro_projects.api.v1 import queries
from micro_projects.api.v1.paging import CommunityQuery, build_page, define_page
from micro_projects.api.v1.schemas import Choice, Notes, PageUrl, StateLabel, describe
from micro_projects.deliberation.council.sessions import queries as session_queries
from micro_projects.deliberation.council.sessions import rules, stored_messages
from micro_projects.deliberation.council.sessions.quotations import correct_quotations
from micro_projects.web.access import allow
lazy from micro_projects.deliberation.council.minutes.current_text import show_paragraphs


class Session(Schema):
    """A council session in a list."""

    code = fields.String()
    community = fields.String()
    starts_at = fields.DateTime()
    venue = fields.String()
    state = Choice(rules.SESSION_STATES)
    state_label = StateLabel(rules.SESSION_STATES)
    url = PageUrl("council.session")


class AgendaItem(Schema):
    """An item on a session's agenda."""

    number = fields.Integer()
    title = fields.String()
    subject = fields.String(**describe("The code of the proposal or other record; may be empty."))
    state = Choice(rules.ITEM_STATES)
    state_label = StateLabel(rules.ITEM_STATES)


class SessionDetail(Session):
    """A session with its agenda and minutes."""

    corrections_url = PageUrl("notices.show_corrections")
    notes = Notes()
    agenda = fields.List(fields.Nested(AgendaItem))
    minutes = fields.List(fields.String(), **describe("Paragraphs; empty until the minutes are published."))


@v1.get("/sessions")
@allow("session.read")
@v1.arguments(CommunityQuery, location="query")
@v1.response(200, define_page(Session))
def list_sessions(query: dict[str, Any]) -> dict[str, Any]:
    """List council sessions, newest first."""
    return build_page(queries.list_sessions(query), query)


@v1.get("/sessions/<code>")
@allow("session.read")
@v1.response(200, SessionDetail)
def get_session(code: str) -> dict[str, Any]:
    """Get a session's agenda and published minutes."""
    row = queries.require_one(queries.list_sessions({"code": code}))
    minutes = session_queries.minutes(row["id"]) if row["state"] == "stood" else None
    agenda = [
        {
            "number": item.number,
            "title": stored_messages.format_stored_message(
                item.title, correct_quotations(item.title_facts, item)
            ),
            "subject": item.subject_code,
            "state": item.state,
        }
        for item in queries.list_agenda(row["id"])
    ]
    return row | {"agenda": agenda, "minutes": show_paragraphs(minutes) if minutes else []}
