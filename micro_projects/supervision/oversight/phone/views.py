"""Views for the supervisor's mobile task list and its offline visit and milestone forms."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import current_app, jsonify, render_template, send_from_directory
from flask.typing import ResponseReturnValue
from flask_wtf.csrf import generate_csrf

from micro_projects.community.people.queries import vault
from micro_projects.execution.on_screen.milestones import queries as milestone_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.form_handling import attach_project_file
from micro_projects.execution.project.forms import Inspect
from micro_projects.kernel.refusal import require
from micro_projects.supervision.oversight import forms, rules
from micro_projects.supervision.oversight import hookspecs as oversight_hookspecs
from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.supervision.oversight.visits import actions as visit_actions
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import NOT_FOUND
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import record_version, require_unchanged
lazy from micro_projects.execution.on_screen.milestones import actions as milestone_actions
lazy from micro_projects.supervision.oversight.phone import queries, tasks
lazy from micro_projects.supervision.oversight.phone.submissions import Ids, for_phone, handle_submission

SCRIPTS = (
    "away",
    "box",
    "day",
    "form",
    "keeping",
    "leaving",
    "patience",
    "photos",
    "sending",
    "tasks",
    "worker",
)
"""The files in ``static/js/supervise``.

They import each other by unversioned names, so browsers must revalidate them.
"""


@bp.get("/supervise")
@allow("supervision.tasks")
def tasks_page() -> str:
    own = queries.list_supervised_projects(get_actor().id)
    at = now()
    others = [
        task
        for hook_tasks in oversight_hookspecs.collect_phone_tasks.emit(get_actor(), at)
        for task in hook_tasks
    ]
    all_tasks = tasks.in_order([*tasks.today(get_actor().id, own), *others])
    return render_template(
        "supervision/oversight/tasks.html",
        projects=own,
        tasks=all_tasks,
        has_other_tasks=bool(others),
        now=at,
        **phone(),
    )


def phone() -> dict[str, Any]:
    """Return the offline pages' template context: an opaque token for the current user, and the script names."""
    return {"owner": vault().index("phone", str(get_actor().id)).hex()[:16], "scripts": SCRIPTS}


@bp.get("/supervise/session")
@allow("supervision.tasks")
def session() -> ResponseReturnValue:
    """The phone fetches the user's token, a CSRF token and the server time before submitting."""
    answer = jsonify(owner=phone()["owner"], token=generate_csrf(), now=now().isoformat())
    answer.headers["Cache-Control"] = "no-store"
    return answer


@bp.get("/supervise/<name>.js")
@allow("oversight.read")
def script(name: str) -> ResponseReturnValue:
    require(name in SCRIPTS, NOT_FOUND)
    answer = send_from_directory(f"{current_app.static_folder}/js/supervise", f"{name}.js", max_age=0)
    answer.headers["Cache-Control"] = "no-cache"
    answer.headers["Service-Worker-Allowed"] = "/supervise"
    return answer


@bp.get("/supervise/<code>/visit")
@allow("inspection.record")
def phone_visit(code: str) -> str:
    project = project_queries.project(code)
    visit_actions.require_serving(get_actor(), project)
    form = forms.Visit(visited_on=now().astimezone(ZONE).date())
    sentence = for_phone(visit_actions.VISITED, code=code, title=project.title)
    return render_template(
        "supervision/oversight/visit_form.html",
        project=project,
        form=form,
        rules=rules,
        sentence=sentence,
        **phone(),
    )


@bp.post("/supervise/<code>/visit")
@allow("supervision.tasks")
def send_visit(code: str) -> ResponseReturnValue:
    """Store a site visit submitted from a phone, idempotently, and respond with JSON."""
    project = project_queries.project(code)
    form = forms.Visit()

    def write(at: datetime) -> Ids:
        """Record the submitted site visit and return (its id, None)."""
        values = (form.visited_on.data, form.found(), form.text.data or "", form.photos())
        return visit_actions.record(get_actor(), project, *values, at).id, None

    return handle_submission(project, form, write)


@bp.get("/supervise/<code>/milestones/<int:number>")
@allow("inspection.record")
def phone_check(code: str, number: int) -> str:
    project = project_queries.project(code)
    visit_actions.require_serving(get_actor(), project)
    milestone = project_queries.milestone(project.id, number)
    record_version(milestone_queries.count_submissions(milestone.id))
    return render_template(
        "supervision/oversight/check_form.html",
        project=project,
        milestone=milestone,
        history=milestone_queries.history(milestone.id),
        form=Inspect(),
        sentence=for_phone(
            milestone_actions.NOT_PASSED, code=code, title=project.title, milestone=milestone.title
        ),
        **phone(),
    )


@bp.post("/supervise/<code>/milestones/<int:number>")
@allow("supervision.tasks")
def send_check(code: str, number: int) -> ResponseReturnValue:
    """Store a milestone inspection submitted from a phone, idempotently, and respond with JSON."""
    project = project_queries.project(code)
    form = Inspect()
    milestone = project_queries.milestone(project.id, number)

    def write(at: datetime) -> Ids:
        """Record the inspection unless the evidence changed since the form was shown; return (None, id)."""
        require_unchanged(milestone_queries.count_submissions(milestone.id))
        photo = attach_project_file(project, form.photo.prepared, form.alt.data or "", at)
        values = (form.passed.data == "yes", form.text.data or "", at, photo)
        milestone_actions.inspect(get_actor(), project, milestone, *values, untrue=form.untrue.data)
        return None, queries.newest_check(milestone.id, get_actor().id)

    return handle_submission(project, form, write)
