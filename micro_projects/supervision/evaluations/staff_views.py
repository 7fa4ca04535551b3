"""Staff views for collecting evaluation answers by phone, on paper and at the counter."""

from __future__ import annotations

from datetime import datetime
from functools import partial

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.models import Person, RollEntry
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.models import Project
from micro_projects.execution.project.parties import require_no_conflict_of_interest
from micro_projects.extensions import db
from micro_projects.kernel.refusal import Refused, require, require_found
from micro_projects.supervision.evaluations import answer_actions, answer_box, queries, rules
from micro_projects.supervision.evaluations.answer_actions import CALL_AGAIN
from micro_projects.supervision.evaluations.blueprint import bp
from micro_projects.supervision.evaluations.forms import Answer, StaffAnswerForm
from micro_projects.voting.ballots.pages import build_uncached_response
from micro_projects.web import paging
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_write
lazy from micro_projects.supervision.evaluations import printing
lazy from micro_projects.voting.codes.printing import build_pdf_response

_PAGE_SIZE = 100
"""Invitees are listed, and their questionnaires printed, so many at a time: they may be a whole roll."""


def _read_page_ranks(evaluation: Evaluation) -> range:
    first = min(max(paging.after_id(), 0), evaluation.asked) + 1
    return range(first, first + _PAGE_SIZE)


def _load_permitted_evaluation(code: str) -> tuple[Project, Evaluation]:
    """Return the project and its newest evaluation, if the user may record its answers."""
    project = project_queries.project(code)
    permit(get_actor(), "evaluation.record", project.place_id, project.path)
    require_no_conflict_of_interest(get_actor(), project)
    return project, require_found(queries.newest(project.id), rules.NOT_ASKING)


@bp.get("/projects/<code>/evaluation/asked")
@allow("evaluation.record")
def asked(code: str) -> ResponseReturnValue:
    return _render_invitees_by_code(code)


def _render_invitees_by_code(code: str, refused: Refused | None = None) -> ResponseReturnValue:
    return _render_invitees(*_load_permitted_evaluation(code), refused)


def _render_invitees(
    project: Project, evaluation: Evaluation, refused: Refused | None
) -> ResponseReturnValue:
    ranks = _read_page_ranks(evaluation)
    page = render_template(
        "supervision/evaluations/asked.html",
        project=project,
        evaluation=evaluation,
        invitees=queries.list_invitee_page(evaluation.id, ranks),
        ranks=ranks,
        answers=queries.count_answers(evaluation.id),
        channels=rules.CHANNELS,
        is_open=evaluation.closed_at is None and now() < evaluation.closes_at,
        refused=format_refusal_lines(refused),
    )
    return page, refused.refusal.status if refused else 200


@bp.post("/projects/<code>/evaluation/call")
@allow("evaluation.record")
def next_call(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    return handle_form(
        None,
        lambda at: answer_actions.give_call(get_actor(), project, at),
        lambda refused: _render_invitees_by_code(code, refused),
        url_for("evaluations.call", code=code),
    )


@bp.get("/projects/<code>/evaluation/call")
@allow("evaluation.record")
def call(code: str) -> ResponseReturnValue:
    return _render_call_page(code, Answer(formdata=None))


def _render_call_page(code: str, form: Answer, refused: Refused | None = None) -> ResponseReturnValue:
    project, evaluation = _load_permitted_evaluation(code)
    invitation = queries.being_called(evaluation.id, get_actor().id, now() - CALL_AGAIN)
    if invitation is None:
        return _render_invitees(project, evaluation, refused)
    if _read_submitted_rank() not in (
        None,
        invitation.rank,
    ):  # the submitted answers belong to another resident
        form = Answer(formdata=None)
    person = db.session.get_one(RollEntry, invitation.entry_id).person_id
    page = render_template(
        "supervision/evaluations/call.html",
        project=project,
        invitation=invitation,
        name=db.session.get_one(Person, person).public_name,
        phone=people_queries.secret(person, "phone"),
        form=form,
        extra=format_refusal_lines(refused),
    )
    return build_uncached_response(page, refused.refusal.status if refused else 200)


def _read_submitted_rank() -> int | None:
    return parse_integer(request.form.get("rank", ""))


@bp.post("/projects/<code>/evaluation/call/note")
@allow("evaluation.record")
def note_call(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = Answer()
    outcome = request.form.get("outcome", "answered")
    spoke = outcome not in ("unreached", "declined")

    def save_outcome(at: datetime) -> None:
        result, answers = ("answered", form.said()) if spoke else (outcome, None)
        answer_actions.note_call(get_actor(), project, result, answers, at, rank=_read_submitted_rank())

    def next_call(_: None) -> str:
        try:
            with begin_write() as at:
                answer_actions.give_call(get_actor(), project, at)
        except Refused:  # nobody left to call
            return url_for("evaluations.asked", code=code)
        return url_for("evaluations.call", code=code)

    return handle_form(
        form if spoke else None, save_outcome, partial(_render_call_page, code, form), next_call
    )


@bp.post("/projects/<code>/evaluation/slips")
@allow("evaluation.record")
def slips(code: str) -> ResponseReturnValue:
    """Send a PDF of questionnaires for one page's invitees who have not answered. It is not stored."""
    project, evaluation = _load_permitted_evaluation(code)
    recipients = queries.list_invitee_page(evaluation.id, _read_page_ranks(evaluation), only_pending=True)
    try:
        require(recipients and evaluation.closed_at is None, rules.NOTHING_TO_PRINT)
        file = printing.slips(project, evaluation, recipients, now())
        with begin_write() as at:
            answer_actions.print_slips(get_actor(), project, evaluation, len(recipients), at)
    except Refused as refused:
        return _render_invitees_by_code(code, refused)
    return build_pdf_response(file, f"{code}-evaluation-{evaluation.number}")


@bp.get("/projects/<code>/evaluation/enter")
@allow("evaluation.record")
def entering(code: str) -> ResponseReturnValue:
    return _render_entry_form(code, StaffAnswerForm(formdata=None))


@bp.post("/projects/<code>/evaluation/enter")
@allow("evaluation.record")
def enter(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = StaffAnswerForm()
    return handle_form(
        form,
        lambda at: answer_actions.record(get_actor(), project, form.who.data, form.said(), at),
        lambda refused: _render_entry_form(code, form, refused),
        url_for("evaluations.entering", code=code, entered=1),
    )


def _render_entry_form(code: str, form: StaffAnswerForm, refused: Refused | None = None) -> str:
    project, evaluation = _load_permitted_evaluation(code)
    return render_template(
        "supervision/evaluations/enter.html",
        project=project,
        evaluation=evaluation,
        form=form,
        extra=format_refusal_lines(refused),
        entered=request.method != "POST" and "entered" in request.args,
        counts=queries.count_by_channel(evaluation.id),
        is_open=evaluation.closed_at is None and now() < evaluation.closes_at,
    )


@bp.get("/projects/<code>/evaluation/confirm")
@allow("evaluation.confirm")
def show_unconfirmed(code: str) -> ResponseReturnValue:
    """List the answers that colleagues entered, to be checked against the questionnaires or with the residents."""
    return _render_unconfirmed(project_queries.project(code))


@bp.post("/projects/<code>/evaluation/confirm")
@allow("evaluation.confirm")
def confirm(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    return handle_form(
        None,
        lambda at: answer_actions.confirm(get_actor(), project, set(request.form.getlist("chosen")), at),
        lambda refused: _render_unconfirmed(project, refused),
        url_for("evaluations.show_unconfirmed", code=code),
    )


def _render_unconfirmed(project: Project, refused: Refused | None = None) -> ResponseReturnValue:
    rows = answer_actions.list_to_confirm(get_actor(), project)
    shown = rows[:_PAGE_SIZE]
    page = render_template(
        "supervision/evaluations/confirm.html",
        project=project,
        rows=shown,
        count=len(rows),
        answers=answer_box.read_box(rows[0][0].evaluation_id).by_staff if rows else {},
        names=people_queries.secrets([entry.person_id for _, entry in shown], "name"),
        typists=people_queries.names([mark.by_id for mark, _ in shown if mark.by_id]),
        channels=rules.CHANNELS,
        marks=rules.MARKS,
        errors=format_refusal_lines(refused),
    )
    return build_uncached_response(page, refused.refusal.status if refused else 200)
