"""A project's progress and payments, as its pages show them."""

from __future__ import annotations

from typing import Any

from flask_babel import gettext as _
from marshmallow import Schema, fields

from micro_projects.api.blueprint import v1
from micro_projects.api.v1.paging import PageQuery, build_page, define_page, read_cursor
from micro_projects.api.v1.schemas import (
    Choice,
    Event,
    Label,
    PublicPhoto,
    build_url,
    describe,
)
from micro_projects.execution.facts.outcomes import BREACH_LABELS, MISSING_LABELS
from micro_projects.execution.facts.rules import LABELS
from micro_projects.execution.on_screen.sending import queries as sending_queries
from micro_projects.execution.on_screen.sending import rules as sending_rules
from micro_projects.execution.pages import project_page
from micro_projects.execution.project import page_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.machine import MILESTONE_STATES, PAYMENT_KINDS, PAYMENT_STATES
from micro_projects.web.access import allow
from micro_projects.web.context import now


class Milestone(Schema):
    """A part of the contracted work."""

    number = fields.Integer(attribute="milestone.number")
    title = fields.String(attribute="milestone.title")
    percent = fields.Integer(attribute="milestone.weight", **describe("Its share of the work."))
    amount_fen = fields.Integer(attribute="milestone.amount.fen")
    state = Choice(MILESTONE_STATES, attribute="milestone.state")
    state_label = Label(MILESTONE_STATES, "milestone.state")
    due_on = fields.Date(attribute="milestone.due_on")
    days_late = fields.Integer()
    verified_at = fields.DateTime(attribute="milestone.verified_at", allow_none=True)
    photo = PublicPhoto(allow_none=True, **describe("The latest one."))


class NextStep(Schema):
    """Who acts next."""

    what = fields.String()
    who = fields.String(**describe("Empty if it waits only for a date or another step."))
    due_at = fields.DateTime(attribute="step.due", allow_none=True)
    overdue = fields.Boolean(attribute="late")


class MissingPaper(Schema):
    """A paper that could explain another, and is not recorded. It is no breach."""

    rule = Choice(MISSING_LABELS, attribute="code")
    label = Label(MISSING_LABELS, "code")
    amount_fen = fields.Integer(attribute="amount.fen")
    since = fields.Date()


class Balance(Schema):
    """A contract, or a payee without one."""

    party = fields.String()
    agreed_fen = fields.Integer(attribute="agreed.fen", **describe("As signed, with its changes."))
    settled_fen = fields.Function(
        lambda row: None if row.settled is None else row.settled.fen,
        allow_none=True,
        metadata={"type": "integer"},
    )
    invoiced_fen = fields.Integer(attribute="invoiced.fen")
    paid_fen = fields.Integer(attribute="paid.fen", **describe("Before refunds."))
    retained_fen = fields.Integer(attribute="retained.fen")
    refunded_fen = fields.Integer(attribute="refunded.fen")
    owed_fen = fields.Integer(attribute="owed.fen", **describe("Still to be paid, apart from the retention."))
    ended_on = fields.Date(allow_none=True)


class Paper(Schema):
    """A confirmed paper or, without a number, a step from before the project moved to paper."""

    number = fields.Integer(allow_none=True)
    kind = Choice(LABELS, attribute="fact.kind")
    kind_label = Label(LABELS, "fact.kind")
    happened_on = fields.Date(attribute="fact.day")
    entered_on = fields.Date(allow_none=True)
    amount_fen = fields.Integer(attribute="fact.amount.fen")
    retained_fen = fields.Integer(attribute="fact.withheld.fen", **describe("Kept back beside the amount."))
    party = fields.String(**describe("The supplier or payee."))
    passed = fields.Boolean(attribute="fact.is_passed", allow_none=True)
    signers = fields.List(fields.String())
    marks = fields.List(Choice(BREACH_LABELS), **describe("The rules that it did not keep."))
    missing = fields.List(fields.Nested(MissingPaper), **describe("What it needs that is not recorded yet."))
    withdrawn = fields.Function(lambda entry: entry.withdrawal is not None, metadata={"type": "boolean"})


class Progress(Schema):
    """Where a project stands."""

    status = fields.String()
    cost = fields.String(**describe("A sentence on what it costs and who delivers it."))
    pause_reason = fields.String(allow_none=True)
    next_steps = fields.List(fields.Nested(NextStep))
    milestones = fields.List(fields.Nested(Milestone))
    papers = fields.List(fields.Nested(Paper), **describe("As they happened. Empty unless it is on paper."))
    balances = fields.List(fields.Nested(Balance), **describe("Empty unless it is on paper."))
    photo_before = PublicPhoto(allow_none=True)
    photo_after = PublicPhoto(allow_none=True)
    news = fields.List(fields.Nested(Event), **describe("The latest disclosures, newest first."))


class Payment(Schema):
    """A request for payment and what became of it."""

    number = fields.Integer(attribute="request.number")
    kind = Choice(PAYMENT_KINDS, attribute="request.kind")
    purpose = fields.String()
    amount_fen = fields.Integer(attribute="request.amount.fen")
    retained_fen = fields.Integer(
        attribute="request.withheld.fen", **describe("The part kept for the warranty.")
    )
    state = Choice(PAYMENT_STATES, attribute="request.state")
    state_label = Label(PAYMENT_STATES, "request.state")
    requested_at = fields.DateTime(attribute="request.requested_at")
    released_at = fields.DateTime(attribute="request.released_at", allow_none=True)
    verified_by = fields.String(allow_none=True)
    released_by = fields.String(allow_none=True)
    sending = Choice(
        sending_rules.STATES, allow_none=True, **describe("Whether released money has left the account.")
    )
    sent_on = fields.Date(allow_none=True)
    on_hold = fields.Boolean(**describe("Released, but not to be sent because the contract has ended."))
    url = fields.String(**describe("The web page."))


@v1.get("/projects/<code>/progress")
@allow("project.read")
@v1.response(200, Progress)
def get_project_progress(code: str) -> dict[str, Any]:
    """Get a project's milestones, photos, news and next steps. A project in the state imported has none (404)."""
    shown = project_page(code, now())
    page = shown["project_page"]
    rows = shown["plan"].rows if shown["plan"] else []
    return {
        "status": shown["headline"] or shown["state_label"],
        "cost": shown["cost_sentence"],
        "pause_reason": page.situation.explanation.text if page.situation.is_paused else None,
        "next_steps": shown["steps"],
        "milestones": [
            row._asdict() | {"photo": shown["milestone_photos"][row.milestone.id]} for row in rows
        ],
        "papers": shown["register"],
        "balances": page.standing.payees if page.standing else [],
        "photo_before": page.background.before,
        "photo_after": page.background.after,
        "news": shown["news"],
    }


@v1.get("/projects/<code>/payments")
@allow("project.read")
@v1.arguments(PageQuery, location="query")
@v1.response(200, define_page(Payment))
def list_payments(query: dict[str, Any], code: str) -> dict[str, Any]:
    """List a project's payment requests, oldest first. A project in the state imported has none (404).

    Payments recorded on paper are among the `papers` of its progress.
    """
    project = project_queries.project(code)
    statuses = sending_queries.load_statuses(project.id)
    lines = page_queries.payments(project.id, read_cursor(query), query["limit"] + 1)
    items = [_present_payment(code, line, statuses.get(line.request.id)) for line in lines]
    return build_page(items, query, lambda item: item["request"].number)


def _present_payment(
    code: str, line: page_queries.PaymentLine, sending: sending_queries.SendingStatus | None
) -> dict[str, Any]:
    return {
        "request": line.request,
        "purpose": line.milestone or _(PAYMENT_KINDS[line.request.kind]),
        "verified_by": line.verified_by,
        "released_by": line.released_by,
        "sending": sending.state if sending else None,
        "sent_on": sending.sent_on if sending else None,
        "on_hold": sending is not None and sending.is_held,
        "url": build_url("projects.payment", code=code, number=line.request.number),
    }
