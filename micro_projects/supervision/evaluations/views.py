"""Views for a project's evaluation results and the residents' answer form."""

from __future__ import annotations

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.evaluation_models import Evaluation
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.supervision.evaluations import answer_actions, answer_box, display, queries, rules
from micro_projects.supervision.evaluations.blueprint import bp
from micro_projects.supervision.evaluations.forms import Answer
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form


@bp.get("/projects/<code>/evaluation")
@allow("evaluation.read")
def evaluation(code: str) -> str:
    project = project_queries.project(code)
    by = get_actor_or_none()
    rounds = queries.list_rounds(project.id) if project.state != "terminated" else []
    latest = rounds[0].evaluation if rounds else None
    entry = by.roll_entry(project.place_id) if by else None
    own_status = queries.get_resident_status(rounds[0], by.id, entry) if by and entry and rounds else None
    return render_template(
        "supervision/evaluations/evaluation.html",
        project=project,
        rounds=[display.describe_round(round_, now()) for round_ in rounds],
        viewer=own_status,
        min_group=rules.MIN_ANSWERS,
        is_counted=latest is not None and _is_counted(project, latest),
        acceptance=project_queries.acceptance(project.id) if project.kind == "service" else None,
        may_record=may(by, "evaluation.record", project.place_id, project.path)
        and get_actor().id not in list_recused_people(project.id),
    )


@bp.get("/projects/<code>/evaluate")
@allow("evaluation.answer")
def evaluate(code: str) -> ResponseReturnValue:
    return _render_answer_form(project_queries.project(code), Answer(formdata=None))


@bp.post("/projects/<code>/evaluate")
@allow("evaluation.answer")
def answer(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = Answer()
    return handle_form(
        form,
        lambda at: answer_actions.answer(get_actor(), project, form.said(), at),
        lambda refused: _render_answer_form(project, form, refused),
        url_for("evaluations.evaluation", code=code),
    )


def _is_counted(project: Project, evaluation: Evaluation) -> bool:
    by = get_actor_or_none()
    if by is None or (entry_id := by.roll_entry(project.place_id)) is None:
        return False
    return bool(queries.find_invitation(evaluation.id, entry_id)) or queries.admits_later(
        project, evaluation, by.id
    )


def _render_answer_form(project: Project, form: Answer, refused: Refused | None = None) -> str:
    latest = require_found(queries.newest(project.id), rules.NOT_ASKING)
    entry = get_actor().roll_entry(project.place_id)
    return render_template(
        "supervision/evaluations/evaluate.html",
        project=project,
        evaluation=latest,
        form=form,
        extra=format_refusal_lines(refused),
        is_open=latest.closed_at is None and now() < latest.closes_at,
        is_counted=_is_counted(project, latest),
        answered=entry is not None and queries.has_answered(latest.id, entry),
        replaceable=entry is not None and answer_box.find_staff_answer(latest.id, entry) is not None,
    )
