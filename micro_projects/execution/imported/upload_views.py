"""Upload, preview and import a project ledger."""

from __future__ import annotations

from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import pending_files
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles.ruleset.definition import KINDS
from micro_projects.execution.blueprint import bp
from micro_projects.execution.imported import queries, rules
from micro_projects.execution.imported.forms import UploadForm
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.import_choices import read_column_choices
from micro_projects.web.import_feedback import build_preview, format_faults
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.import_questions import build_column_questions
lazy from micro_projects.execution.imported import actions
lazy from micro_projects.execution.imported.ledger_parser import Ledger, read_ledger
lazy from micro_projects.execution.imported.planning import plan_import
lazy from micro_projects.execution.imported.table import LEDGER

PURPOSE = "project_ledger"
MOST_SHOWN = 100


@bp.route("/imported-projects", methods=["GET", "POST"])
@allow("project.import")
def upload_ledger() -> ResponseReturnValue:
    form = UploadForm()
    if not form.validate_on_submit():
        return _render_upload(form), 422 if form.errors else 200
    return _render_preview(form)


@bp.post("/imported-projects/confirm")
@allow("project.import")
def import_ledger() -> ResponseReturnValue:
    form = UploadForm()

    def finish_import(added: int) -> str:
        remember_choices(LEDGER, read_column_choices(LEDGER))
        return url_for("projects.upload_ledger", added=added)

    return handle_form(
        form,
        lambda at, ledger: actions.import_projects(get_actor(), plan_import(ledger, _list_communities()), at),
        lambda _refused: _render_preview(form),
        finish_import,
        ahead=lambda: _read_upload(form),
    )


def _list_communities() -> list[Place]:
    return [
        community
        for community in place_queries.communities()
        if may(get_actor(), "project.import", community.id, community.path)
    ]


def _read_upload(form: UploadForm) -> Ledger:
    """Parse the form's ledger and keep it under the form's token."""
    data, form.token.data = pending_files.read_upload(form.file, PURPOSE)
    return read_ledger(data, read_column_choices(LEDGER))


def _render_preview(form: UploadForm) -> tuple[str, int]:
    """Render what the ledger would add, or its errors with the questions that can settle them."""
    choices = read_column_choices(LEDGER)
    try:
        plan = plan_import(_read_upload(form), _list_communities())
    except Refused as refused:
        questions = build_column_questions(LEDGER, refused, choices)
        return _render_upload(
            form, faults=format_refusal_lines(refused), asked=questions
        ), refused.refusal.status
    preview = build_preview(plan.read, LEDGER, choices)
    if plan.read.faults:
        faults = format_faults(plan.read.faults, plan.read.sheet)[:MOST_SHOWN]
        return _render_upload(form, faults=faults, asked=preview.asked, preview=preview), 422
    page = render_template(
        "execution/imported/preview.html",
        token=form.token.data,
        plan=plan,
        preview=preview,
        max_rows=MOST_SHOWN,
        kinds=KINDS,
        stages=rules.STAGES,
    )
    return page, 200


def _render_upload(form: UploadForm, **feedback: Any) -> str:
    return render_template(
        "execution/imported/upload.html",
        form=form,
        added=request.args.get("added", type=int),
        waiting=queries.list_waiting([holding.path for holding in get_actor().holdings], MOST_SHOWN),
        **{"faults": (), "asked": None, "preview": None, **feedback},
    )
