"""Read public notices and object to them."""

from __future__ import annotations

from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.authentication import require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1 import queries
from micro_projects.api.v1.paging import BatchQuery, build_page, define_page
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Code,
    Created,
    Flag,
    PageUrl,
    build_url,
    describe,
)
from micro_projects.api.validation import as_submission, require_valid
from micro_projects.disclosure.forms import ObjectionForm
from micro_projects.disclosure.log import models
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.disclosure.log.notice_kinds import KINDS
from micro_projects.disclosure.notices import current_text, display, page_queries
from micro_projects.disclosure.objections.views import offer_subjects, read_objection
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
lazy from micro_projects.disclosure.objections import actions


class Notice(Schema):
    """A public notice in a list."""

    code = fields.String()
    community = fields.String()
    kind = Choice(KINDS)
    title = fields.String()
    summary = fields.String()
    posted_at = fields.DateTime()
    ends_at = fields.DateTime(
        allow_none=True, **describe("The end of the objection period, if there is one.")
    )
    url = PageUrl("notices.notice")


class NoticeSubject(Schema):
    """A record that a notice covers."""

    code = fields.String()
    open_objections = fields.Integer(attribute="open")


class NoticeDetail(Notice):
    """A notice with its content."""

    corrections_url = PageUrl("notices.show_corrections")
    subjects = fields.List(fields.Nested(NoticeSubject))
    facts = fields.Dict(
        allow_none=True, **describe("As in the public log, corrected, and without what has been redacted.")
    )


class NewObjection(Body):
    """An objection to a notice."""

    about = Code(required=True, **describe("The code of one of the notice's subjects, or procedure."))
    text = fields.String(required=True, **describe("Only the handler reads it."))
    affected = fields.String(**describe("How the objector is affected; required of those not on the roll."))
    shielded = Flag(load_default=False, **describe("Keep the objector's identity private."))


@v1.get("/notices")
@allow("notice.read")
@v1.arguments(BatchQuery, location="query")
@v1.response(200, define_page(Notice))
def list_notices(query: dict[str, Any]) -> dict[str, Any]:
    """List public notices, newest first."""
    rows = queries.list_notices(query)
    return build_page(
        [_present_notice(row["Notice"], row["LogEntry"], row["community"]) for row in rows], query
    )


@v1.get("/notices/<code>")
@allow("notice.read")
@v1.response(200, NoticeDetail)
def get_notice(code: str) -> dict[str, Any]:
    """Get a notice and its content."""
    posted = page_queries.load_notice_page(code)
    facts = page_queries.facts_of(page_queries.parts(posted.entry))
    return _present_notice(posted.notice, posted.entry, posted.place.code) | {
        "subjects": log_queries.subjects(posted.notice.id),
        "facts": current_text.read_notice(posted.notice, posted.entry, facts)[1],
    }


def _present_notice(notice: models.Notice, entry: models.LogEntry, community: str) -> dict[str, Any]:
    """Return a notice's heading in the reader's language."""
    plain = {name: getattr(notice, name) for name in ("id", "code", "kind", "posted_at", "ends_at")}
    return plain | {
        "community": community,
        "title": display.title(notice),
        "summary": current_text.read_summary(notice, entry),
    }


@v1.post("/notices/<code>/objections")
@allow("objection.file")
@require_token("object")
@v1.arguments(NewObjection)
@v1.response(201, Created)
def file_objection(body: dict[str, Any], code: str) -> dict[str, Any]:
    """Object to a notice. What the objection concerns is on hold until it is decided."""
    notice = log_queries.notice(code)
    form = offer_subjects(
        ObjectionForm(**as_submission(body, shielded="y" if body["shielded"] else None)), notice
    )
    require_valid(form)
    objection = write_once(
        lambda at: actions.file_objection(get_actor(), notice, read_objection(form, notice), at).code,
        creates=True,
    )
    return {"code": objection, "url": build_url("notices.objection", code=objection)}
