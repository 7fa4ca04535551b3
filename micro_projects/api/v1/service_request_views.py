"""Follow a reported problem to its answer, and say whether it is solved."""

from __future__ import annotations

from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.authentication import get_private_reader, require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1.paging import PageQuery, build_page, define_page, read_cursor
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Flag,
    Label,
    PageUrl,
    PublicPhoto,
    StateLabel,
    describe,
    describe_text,
)
from micro_projects.api.validation import as_submission, require_valid, spell_boolean
from micro_projects.neighbourhood.service_requests import page_queries, pages, reply_actions, rules
from micro_projects.neighbourhood.service_requests import queries as service_request_queries
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor


class Report(Schema):
    """A reported problem in a list."""

    code = fields.String()
    project = fields.String(allow_none=True, **describe("Null for a problem in the neighbourhood."))
    topic = Choice(rules.TOPICS)
    text = fields.String(**describe("Empty, or a placeholder, if it is hidden or awaits review."))
    state = Choice(rules.STATES)
    state_label = StateLabel(rules.STATES)
    status = fields.String(**describe("Where it stands and who acts next."))
    reported_at = fields.DateTime()
    due_at = fields.DateTime(allow_none=True)
    url = PageUrl("neighbourhood.matter")


class ReportEvent(Schema):
    """A step in handling a report, such as its answer."""

    kind = Choice(rules.ACTS, attribute="row.act")
    title = Label(rules.ACTS, "row.act")
    by = fields.String(attribute="who", **describe("Never names a reporter."))
    text = fields.String(attribute="words")
    photo = PublicPhoto(allow_none=True)
    at = fields.DateTime(attribute="row.at")


class ReportDetail(Report):
    """A report with its answer and history."""

    answer = fields.Nested(ReportEvent, allow_none=True, **describe("The latest answer."))
    history = fields.List(fields.Nested(ReportEvent), **describe("Oldest first."))
    merged_into = fields.String(allow_none=True, **describe("The report under which it is handled."))
    proposal = fields.String(allow_none=True, **describe("The proposal made from it."))


class ReportReply(Body):
    """The reporter's reply to an answer."""

    solved = Flag(required=True)
    text = fields.String(
        **describe_text(rules.LONGEST, "If not solved, what is still wrong. Becomes public.")
    )


@v1.get("/me/reports")
@allow("matter.mine")
@require_token("records")
@v1.arguments(PageQuery, location="query")
@v1.response(200, define_page(Report))
def list_my_reports(query: dict[str, Any]) -> dict[str, Any]:
    """List the problems that the resident reported, newest first."""
    rows = page_queries.of_reporter(get_actor().id, read_cursor(query), query["limit"] + 1)
    return build_page([_present_report(row.matter, row.words, is_own=True) for row in rows], query)


@v1.get("/reports/<code>")
@allow("matter.read")
@v1.response(200, ReportDetail)
def get_report(code: str) -> dict[str, Any]:
    """Get a reported problem and its answer."""
    report = service_request_queries.by_code(code)
    reader = get_private_reader()
    is_own = reader is not None and reader.id in service_request_queries.reporters(report)
    viewer = pages.ViewerRoles(reader if is_own else None, None, handles=False, shows=False)
    history = pages.build_history(service_request_queries.load_history(report), viewer)
    text = next((item.words for item in history if item.row.act == "report"), "")
    proposal = proposal_queries.by_id(report.proposal_id) if report.proposal_id else None
    return _present_report(report, text, is_own=is_own) | {
        "answer": next((item for item in reversed(history) if item.row.act == "answer"), None),
        "history": history,
        "merged_into": service_request_queries.by_id(report.joined_id).code if report.joined_id else None,
        "proposal": proposal.code if proposal and proposal.is_public else None,
    }


def _present_report(report: ServiceRequest, text: str, *, is_own: bool) -> dict[str, Any]:
    plain = {
        name: getattr(report, name) for name in ("id", "code", "topic", "state", "reported_at", "due_at")
    }
    return plain | {
        "project": report.about_code if report.about_id else None,
        "text": text,
        "status": pages.describe_status(report, mine=is_own),
    }


@v1.post("/reports/<code>/reply")
@allow("api.use")
@require_token("manage")
@v1.arguments(ReportReply)
@v1.response(204)
def reply_to_report_answer(body: dict[str, Any], code: str) -> None:
    """Say whether the problem is solved. If not, it is reopened."""
    report = service_request_queries.by_code(code)
    form = pages.reply_form(report, **as_submission(body, solved=spell_boolean(body["solved"])))
    require_valid(form, public=["text"])
    write_once(
        lambda at: reply_actions.record_reply(get_actor(), report, form.yes, form.text.data or "", at),
        creates=True,
    )
