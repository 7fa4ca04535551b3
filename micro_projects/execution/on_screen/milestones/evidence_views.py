"""Views in which the contractor uploads evidence and submits a milestone (X5)."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.activities import delivery_record
from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.milestones import queries as milestone_queries
from micro_projects.execution.on_screen.services_and_goods.forms import MAX_ROWS, DeliverLines
from micro_projects.execution.project import queries
from micro_projects.execution.project.form_handling import handle_project_form, require_project_permission
from micro_projects.execution.project.forms import DeliverMilestone, EvidenceForm
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.idempotency import forget_submissions
from micro_projects.web.preview import REMOVAL_IS_FINAL, ask_first
from micro_projects.web.transactions import begin_create, begin_write
lazy from micro_projects.execution.on_screen.milestones import actions, evidence_actions
lazy from micro_projects.execution.on_screen.services_and_goods.sign_in_sheets import (
    attach_sheets,
    require_not_sheet,
)


@bp.route("/projects/<code>/milestones/<int:number>/deliver", methods=["GET", "POST"])
@allow("project.deliver")
def deliver(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    require_project_permission(project, "project.deliver")
    held = delivery_record.suggest_lines(project, now())
    form: DeliverMilestone
    if project.paperwork == "works":
        form = DeliverMilestone(
            text=delivery_record.summarise_attendance(held), done_on=now().astimezone(ZONE).date()
        )
    else:
        form = DeliverLines(project.paperwork, lines=held[:MAX_ROWS])
    milestone = queries.milestone(project.id, number)
    attached = milestone_queries.draft_files(milestone.id)

    def submit_milestone(at: datetime) -> None:
        attach_sheets(project, form, at)
        lines = form.read_lines() if isinstance(form, DeliverLines) else ()
        actions.deliver(
            get_actor(), project, milestone, form.text.data or "", at, lines, done_on=form.done_on.data
        )

    return handle_project_form(
        project,
        "project.deliver",
        form,
        submit_milestone,
        title=_("提交节点“%(title)s”", title=milestone.title),
        states=("executing",),
        previewed=project.paperwork != "works",  # works publish one fixed sentence
        template="execution/milestones/deliver.html",
        files=project.paperwork == "service",
        milestone=milestone,
        attached=attached,
        earlier_uses=milestone_queries.used_before(attached),
        upload_form=EvidenceForm(formdata=None),
        back=url_for("projects.milestone", code=code, number=number),
    )


@bp.route("/projects/<code>/milestones/<int:number>/files", methods=["GET", "POST"])
@allow("project.deliver")
def add_file(code: str, number: int) -> ResponseReturnValue:
    project = queries.project(code)
    form = EvidenceForm()
    milestone = queries.milestone(project.id, number)
    require_project_permission(project, "project.deliver")

    def render_page(refused: Refused | None) -> str:
        return render_template(
            "execution/milestones/add_file.html",
            project=project,
            code=code,
            milestone=milestone,
            form=form,
            extra=format_refusal_lines(refused),
        )

    def attach_upload(at: datetime) -> None:
        assert form.file.prepared is not None  # The field is required.
        require_not_sheet(project, form.alt.data or "")
        details = (form.alt.data or "", form.file.told, form.spot.data)
        evidence_actions.add(get_actor(), project, milestone, form.file.prepared, *details, at)

    return handle_form(
        form,
        attach_upload,
        render_page,
        url_for("projects.deliver", code=code, number=number),
        within=begin_create,
    )


@bp.post("/projects/<code>/milestones/<int:number>/files/<token>/withdraw")
@allow("project.deliver")
@ask_first(REMOVAL_IS_FINAL)
def withdraw_file(code: str, number: int, token: str) -> ResponseReturnValue:
    forget_submissions()
    project = queries.project(code)
    milestone = queries.milestone(project.id, number)
    with begin_write() as at:
        evidence_actions.withdraw(get_actor(), project, milestone, token, at)
    return redirect(url_for("projects.deliver", code=code, number=number), 303)
