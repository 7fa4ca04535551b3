"""Read and evaluate projects."""

from __future__ import annotations

from operator import itemgetter
from typing import Any

from marshmallow import fields
from marshmallow.validate import OneOf

from micro_projects.api.authentication import require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1 import queries
from micro_projects.api.v1.paging import BatchQuery, build_page, define_page
from micro_projects.api.v1.schemas import (
    OPTIONAL,
    Body,
    Choice,
    Flag,
    Notes,
    PageUrl,
    PhotoUrl,
    Reference,
    StateLabel,
    build_url,
    describe,
)
from micro_projects.api.validation import as_submission, require_valid, spell_boolean
from micro_projects.execution.project import machine, page_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.kernel.refusal import N_
from micro_projects.supervision.evaluations import answer_actions
from micro_projects.supervision.evaluations import queries as evaluation_queries
from micro_projects.supervision.evaluations.forms import Answer
from micro_projects.supervision.evaluations.rules import MARKS
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now

STATES = {**machine.STATES, "imported": N_("从台账导入的项目")}


def _build_project_url(row: dict[str, Any]) -> str:
    endpoint = "projects.show_imported" if row["state"] == "imported" else "projects.project"
    return build_url(endpoint, code=row["code"])


class ProjectQuery(BatchQuery):
    """Filters for projects."""

    state = Choice(STATES)


class Project(Reference):
    """A project in a list."""

    community = fields.String()
    kind = fields.String()
    approved_fen = fields.Integer(attribute="approved.fen")
    state = Choice(STATES)
    state_label = StateLabel(STATES)
    photo = PhotoUrl(allow_none=True)
    url = fields.Function(_build_project_url, metadata={"type": "string", "description": "The web page."})


_LIST_FIELDS = frozenset(Project().fields)


class ProjectDetail(Project):
    """A project with its progress, which an imported one lacks."""

    corrections_url = PageUrl("notices.show_corrections")
    notes = Notes()
    location = fields.String()
    contractor = fields.String(allow_none=True)
    contract_fen = fields.Integer(allow_none=True, **describe("The latest contract, with its variations."))
    due_on = fields.Date(attribute="ends_on", allow_none=True)
    percent_verified = fields.Integer(attribute="done")
    overdue_steps = fields.Integer(attribute="late")
    paid_fen = fields.Integer(**describe("Released in the ledger, less what came back."))
    sent_fen = fields.Integer(**describe("The part of `paid_fen` that has left the account."))
    unsent_fen = fields.Integer(**describe("Released and not yet sent."))
    sending_unrecorded_fen = fields.Integer(
        **describe("Older or imported payments without evidence of sending.")
    )
    owed_fen = fields.Integer(**describe("Advances that former contractors must repay."))
    written_off_fen = fields.Integer(**describe("Advances that are no longer pursued."))
    evaluation_closes_at = fields.DateTime(
        allow_none=True, **describe("Null unless an evaluation is running.")
    )

    def on_bind_field(self, field_name: str, field_obj: fields.Field[Any]) -> None:
        """Document that only the list's fields are always present."""
        field_obj.metadata = {**field_obj.metadata, OPTIONAL: field_name not in _LIST_FIELDS}


class Evaluation(Body):
    """A resident's answers about a finished project."""

    solved = Flag(required=True)
    satisfaction = fields.Integer(
        required=True, strict=True, validate=OneOf(sorted(MARKS)), **describe("5 is best.")
    )


@v1.get("/projects")
@allow("project.read")
@v1.arguments(ProjectQuery, location="query")
@v1.response(200, define_page(Project))
def list_projects(query: dict[str, Any]) -> dict[str, Any]:
    """List projects by descending code."""
    return build_page(queries.list_projects(query), query, itemgetter("code"))


@v1.get("/projects/<code>")
@allow("project.read")
@v1.response(200, ProjectDetail)
def get_project(code: str) -> dict[str, Any]:
    """Get a project and its progress."""
    row = queries.require_one(queries.list_projects({"code": code}))
    if row["state"] == "imported":
        return row
    latest = evaluation_queries.newest(row["id"])
    row["evaluation_closes_at"] = latest.closes_at if latest and latest.closed_at is None else None
    page = page_queries.load_project_page(code, brief=True)
    contracted = page.contract.amount + page.variations if page.contract else None
    if standing := page.standing:
        contracted = standing.contracted + standing.changes if standing.contracted else None
    row |= {
        "contract_fen": None if contracted is None else contracted.fen,
        "paid_fen": page.balances["paid"].fen,
        "sent_fen": page.sent.fen,
        "unsent_fen": page.outstanding.unsent.fen,
        "sending_unrecorded_fen": page.outstanding.unrecorded.fen,
        "owed_fen": sum(debt.owed.fen for debt in page.debts),
        "written_off_fen": sum(debt.written_off.fen for debt in page.debts),
    }
    return row | queries.load_progress(row["id"], row["place_id"], now())


@v1.post("/projects/<code>/evaluation")
@allow("evaluation.answer")
@require_token("evaluate")
@v1.arguments(Evaluation)
@v1.response(204)
def evaluate_project(body: dict[str, Any], code: str) -> None:
    """Evaluate a finished project, once and anonymously."""
    project = project_queries.project(code)
    form = Answer(
        **as_submission(body, solved=spell_boolean(body["solved"]), satisfaction=str(body["satisfaction"]))
    )
    require_valid(form)
    write_once(lambda at: answer_actions.answer(get_actor(), project, form.said(), at), secret=True)
