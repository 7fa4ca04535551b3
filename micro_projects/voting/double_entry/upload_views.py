"""Routes for uploading paper ballots as a table: validate first, then enter all valid rows on confirmation."""

from __future__ import annotations

from flask import Response, redirect, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import pending_files
from micro_projects.kernel.refusal import Refused
from micro_projects.voting.blueprint import bp
from micro_projects.voting.paper.forms import ConfirmForm, UploadForm
from micro_projects.voting.paper.rules import BY_KEY, INVALID
from micro_projects.voting.rounds.models import Round
from micro_projects.web import import_choices, import_feedback, import_questions
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.downloads import save_as
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.import_memory import remember_choices
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.double_entry import actions, table, upload
lazy from micro_projects.voting.paper import queries as paper_queries
lazy from micro_projects.voting.paper.pages import page, round_for

MOST_FAULTS = 500
"""Maximum number of row errors shown."""


@bp.get("/rounds/<code>/paper/upload")
@allow("paper.enter")
def paper_upload_form(code: str) -> ResponseReturnValue:
    return _render_upload_form(round_for(code, "paper.enter"), UploadForm(formdata=None), None)


@bp.get("/rounds/<code>/paper/upload/sample.csv")
@allow("paper.enter")
def paper_sample(code: str) -> ResponseReturnValue:
    round_for(code, "paper.enter")
    response = Response("\ufeff" + table.SAMPLE, mimetype="text/csv")
    save_as(response, "ballots.csv")
    return response


@bp.post("/rounds/<code>/paper/upload")
@allow("paper.enter")
def paper_upload_check(code: str) -> ResponseReturnValue:
    """Validate the uploaded table and show its errors. Valid rows await confirmation; no ballot is entered yet."""
    round_ = round_for(code, "paper.enter")
    form = UploadForm()
    if "token" not in request.form and not form.validate():
        return _render_upload_form(round_, form, None), 422
    data, file = pending_files.read_upload(form.file, f"{_build_upload_key(round_)}:file")
    choices = import_choices.read_column_choices(table.BALLOTS)
    try:
        validated = upload.check(round_, get_actor().id, data, choices)
    except Refused as refused:
        questions = import_questions.build_column_questions(table.BALLOTS, refused, choices)
        return _render_upload_form(round_, form, refused, questions, file), refused.refusal.status
    questions = validated.shown.asked if validated.shown else None
    faults = import_feedback.format_faults(validated.faults, questions.sheet if questions else "")
    token = pending_files.keep(validated.kept(), _build_upload_key(round_)) if validated.good else ""
    html = page(
        "paper_upload_check.html",
        round_,
        form=ConfirmForm(formdata=None, token=token),
        faults=faults[:MOST_FAULTS],
        more=len(faults) - MOST_FAULTS,
        wrong=len({fault.line for fault in validated.faults}),
        good=len(validated.good),
        preview=validated.shown,
        file=file,
    )
    return html, 422 if not validated.good else 200


@bp.post("/rounds/<code>/paper/upload/confirm")
@allow("paper.enter")
def paper_upload_confirm(code: str) -> ResponseReturnValue:
    """Enter the validated rows: all of them, or none if one can no longer be entered."""
    round_ = round_for(code, "paper.enter")
    form = ConfirmForm()
    token = form.token.data or ""
    valid_rows = upload.parse_stored_rows(pending_files.load_pending_file(token, _build_upload_key(round_)))
    with begin_write() as at:
        actions.enter_file(get_actor(), round_, valid_rows, at)
    pending_files.drop(token)
    remember_choices(table.BALLOTS, import_choices.read_column_choices(table.BALLOTS))
    return redirect(url_for("voting.paper_differences", code=code), 303)


def _build_upload_key(round_: Round) -> str:
    """Return the key that ties a stored upload to this round and the signed-in user."""
    return f"paper:{round_.code}:{get_actor().id}"


def _render_upload_form(
    round_: Round,
    form: UploadForm,
    refused: Refused | None,
    questions: import_questions.ColumnQuestions | None = None,
    file: str = "",
) -> str:
    return page(
        "paper_upload.html",
        round_,
        form=form,
        extra=format_refusal_lines(refused),
        asked=questions,
        file=file,
        finish=paper_queries.finish(round_.id),
        invalid=[(key, INVALID[reason]) for key, reason in BY_KEY.items()],
    )
