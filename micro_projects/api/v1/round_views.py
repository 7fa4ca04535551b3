"""Voting rounds and their results."""

from __future__ import annotations

from dataclasses import replace
from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.blueprint import v1
from micro_projects.api.v1 import queries
from micro_projects.api.v1.paging import BatchQuery, build_page, define_page
from micro_projects.api.v1.schemas import Choice, PageUrl, PhotoUrl, Reference, describe
from micro_projects.kernel.refusal import require
from micro_projects.voting.ballots import queries as ballot_queries
from micro_projects.voting.results import notice_queries
from micro_projects.voting.results import pages as result_pages
from micro_projects.voting.rounds import ballot_rules, pages, rules
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.voting.samples.check_queries import forces_repeat
from micro_projects.voting.trustees.queries import get_closing_time
from micro_projects.web.access import allow
from micro_projects.web.context import now
lazy from micro_projects.voting.reconciliation.queries import could_change


class RoundQuery(BatchQuery):
    """Filters for rounds."""

    state = Choice(rules.STATES)


class Round(Schema):
    """A voting round in a list."""

    code = fields.String()
    community = fields.String()
    number = fields.Integer()
    state = Choice(rules.STATES)
    title = fields.Function(lambda row: pages.title_of(row["Round"]), metadata={"type": "string"})
    state_label = fields.Function(lambda row: pages.state_of(row["Round"]), metadata={"type": "string"})
    decided_by = Choice(["residents", "council"], attribute="resolve_by")
    imported = fields.Boolean(**describe("Held elsewhere and only recounted here."))
    budget_fen = fields.Integer(attribute="budget.fen")
    currency = fields.String()
    opens_at = fields.DateTime()
    closes_at = fields.DateTime()
    url = PageUrl("voting.round")


class Option(Reference):
    """A project on the ballot."""

    cost_fen = fields.Integer(attribute="cost.fen")
    group = fields.String(**describe("At most one project of a group is funded; usually empty."))
    location = fields.String()
    photo = PhotoUrl(allow_none=True)


class RoundDetail(Round):
    """A round with its ballot."""

    form = Choice(ballot_rules.FORMS, attribute="round.form")
    max_choices = fields.Integer(attribute="round.most", **describe("For approval and ranked ballots."))
    max_points = fields.Integer(attribute="round.points", **describe("The total on a points ballot."))
    unit = Choice(["resident", "household"], attribute="round.unit")
    online = fields.Boolean(attribute="round.on_web", **describe("Whether pages and apps may cast ballots."))
    eligible = fields.Integer(attribute="round.roll_size")
    turnout = fields.Integer()
    options = fields.List(fields.Nested(Option), **describe("Shuffle them for each voter, as the pages do."))


class Outcome(Reference):
    """How one project fared."""

    rank = fields.Integer()
    score = fields.String(**describe("Votes or points: an exact integer or fraction."))
    cost_fen = fields.Integer(attribute="cost.fen")
    funded = fields.Boolean(attribute="wins")
    in_doubt = fields.Boolean(
        **describe("It won the count, but the vote check bars its adoption. Its money is decided again.")
    )
    explanation = fields.String(attribute="why", **describe("Empty if redacted."))


class Result(Schema):
    """A round's result."""

    adopted = fields.Boolean(**describe("Whether the council has confirmed it."))
    disputed = fields.Boolean(
        **describe("A discrepancy could change the winners, so it cannot be confirmed.")
    )
    ballots = fields.Integer(allow_none=True)
    spent_fen = fields.Integer()
    projects = fields.List(fields.Nested(Outcome))


@v1.get("/rounds")
@allow("round.read")
@v1.arguments(RoundQuery, location="query")
@v1.response(200, define_page(Round))
def list_rounds(query: dict[str, Any]) -> dict[str, Any]:
    """List voting rounds, newest first."""
    return build_page(queries.list_rounds(query), query)


@v1.get("/rounds/<code>")
@allow("round.read")
@v1.response(200, RoundDetail)
def get_round(code: str) -> dict[str, Any]:
    """Get a round's ballot and turnout."""
    round_ = round_queries.round_or_404(code)
    return queries.require_one(queries.list_rounds({"code": code})) | {
        "round": round_,
        "closes_at": get_closing_time(round_, now()),
        "turnout": sum(round_queries.turnout(round_.id).values()),
        "options": ballot_queries.lines(round_.id),
    }


@v1.get("/rounds/<code>/result")
@allow("round.read")
@v1.response(200, Result)
def get_result(code: str) -> dict[str, Any]:
    """Get a round's result, once it is counted."""
    round_ = round_queries.round_or_404(code)
    require(round_.state in rules.COUNTED, rules.NOT_COUNTED)
    result = result_pages.build_result_page(round_)
    redacted = "explanations" in notice_queries.load_result_notice(round_).withheld
    return {
        "adopted": round_.state == "adopted",
        "disputed": round_.state == "counted" and (could_change(round_) or forces_repeat(round_)),
        "ballots": round_.ballots,
        "spent_fen": result.spent.fen,
        "projects": [replace(row, why="") if redacted else row for row in result.rows],
    }
