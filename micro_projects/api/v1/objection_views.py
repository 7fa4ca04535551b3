"""Follow an objection to its answer, and withdraw, appeal or accept."""

from __future__ import annotations

from typing import Any

from marshmallow import Schema, fields

from micro_projects.api.authentication import get_private_reader, require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1 import own_queries
from micro_projects.api.v1.paging import PageQuery, build_page, define_page
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Label,
    PageUrl,
    StateLabel,
    describe,
    describe_optional,
)
from micro_projects.api.validation import as_submission, require_valid
from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.disclosure import forms
from micro_projects.disclosure.log.models import Notice
from micro_projects.disclosure.objections import holds, models, rules
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.answers import list_answers
from micro_projects.disclosure.objections.views import PROCEDURE
from micro_projects.proposals.proposal.display import translate_sentence
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
lazy from micro_projects.disclosure.objections import actions

_PRIVATE = describe_optional("Only for the objector, with the records scope.")


class Objection(Schema):
    """An objection in a list."""

    code = fields.String()
    notice = fields.String()
    about = fields.String(**describe("The code of one of the notice's subjects, or procedure."))
    objector = fields.String(allow_none=True, **describe("The public name; null if shielded."))
    state = Choice(rules.STATES)
    state_label = StateLabel(rules.STATES)
    next_step = fields.String(allow_none=True, **describe("Who acts next, and by when; null once closed."))
    received_at = fields.DateTime()
    due_at = fields.DateTime(
        allow_none=True, **describe("The handler's deadline; if rejected, the one to appeal.")
    )
    overdue = fields.Boolean()
    ended_by_staff = fields.Boolean(
        **describe("Staff withdrew it, or accepted the answer, for the objector.")
    )
    text = fields.String(**_PRIVATE)
    affected = fields.String(**_PRIVATE)
    url = PageUrl("notices.objection")


class ObjectionAnswer(Schema):
    """The decision at one level."""

    level = fields.Integer(**describe("0 at first, then 1 and 2 on appeal."))
    by = Label(rules.OFFICES, "office")
    outcome = Choice(rules.OUTCOMES)
    outcome_label = Label(rules.OUTCOMES, "outcome")
    text = fields.String(attribute="answer")
    at = fields.DateTime()


class ObjectionDetail(Objection):
    """An objection with its answers."""

    answers = fields.List(fields.Nested(ObjectionAnswer), **describe("Oldest first."))
    appeals = fields.List(fields.String(), **_PRIVATE)


class ObjectionAppeal(Body):
    """Why the objector disagrees with the answer."""

    text = fields.String(required=True, **describe("Only the handler reads it."))


@v1.get("/me/objections")
@allow("api.use")
@require_token("records")
@v1.arguments(PageQuery, location="query")
@v1.response(200, define_page(Objection))
def list_my_objections(query: dict[str, Any]) -> dict[str, Any]:
    """List the resident's objections, newest first."""
    rows = own_queries.list_objections(get_actor().id, query)
    return build_page([_present_objection(*row) for row in rows], query)


@v1.get("/objections/<code>")
@allow("objection.read")
@v1.response(200, ObjectionDetail)
def get_objection(code: str) -> dict[str, Any]:
    """Get an objection and its answers."""
    objection, notice, about, _place = objection_queries.find(code)
    row = _present_objection(objection, notice, about)
    if _is_own(objection):
        row["appeals"] = [appeal.text for appeal in objection_queries.appeals(objection.id)]
    return row | {"answers": list_answers(objection.id)}


def _is_own(objection: models.Objection) -> bool:
    reader = get_private_reader()
    return reader is not None and reader.id == objection.person_id


def _present_objection(
    objection: models.Objection, notice: Notice, about: SubjectRow | None
) -> dict[str, Any]:
    names = ["id", "code", "state", "received_at", "due_at", "ended_by_staff"]
    if _is_own(objection):
        names += ["text", "affected"]
    is_open = objection.state in rules.OPEN
    return {name: getattr(objection, name) for name in names} | {
        "notice": notice.code,
        "about": about.code if about else PROCEDURE,
        "objector": None if objection.shielded else objection.objector,
        "overdue": objection.is_late,
        "next_step": translate_sentence(holds.describe_next_actor(objection)) if is_open else None,
    }


@v1.post("/objections/<code>/withdraw")
@allow("objection.withdraw")
@require_token("manage")
@v1.response(204)
def withdraw_objection(code: str) -> None:
    """Withdraw an objection that has no answer yet. This cannot be undone, so ask first."""
    objection = objection_queries.find(code).objection
    write_once(lambda at: actions.withdraw(get_actor(), objection, at), creates=True)


@v1.post("/objections/<code>/accept")
@allow("objection.accept")
@require_token("manage")
@v1.response(204)
def accept_objection_answer(code: str) -> None:
    """Accept a rejection. This gives up the appeal, so ask first."""
    objection = objection_queries.find(code).objection
    write_once(lambda at: actions.accept(get_actor(), objection, at), creates=True)


@v1.post("/objections/<code>/appeal")
@allow("objection.appeal")
@require_token("manage")
@v1.arguments(ObjectionAppeal)
@v1.response(204)
def appeal_objection(body: dict[str, Any], code: str) -> None:
    """Appeal a rejection to the next level."""
    objection = objection_queries.find(code).objection
    form = forms.Appeal(**as_submission(body))
    require_valid(form)
    write_once(lambda at: actions.appeal(get_actor(), objection, form.text.data, at), creates=True)
