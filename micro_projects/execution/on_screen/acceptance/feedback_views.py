"""Views for residents' feedback on finished work and staff replies (X8)."""

from __future__ import annotations

from datetime import datetime

from flask import url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.deliberation.moderation import queries as moderation_queries
from micro_projects.execution.blueprint import bp
from micro_projects.execution.on_screen.acceptance import feedback_actions
from micro_projects.execution.on_screen.acceptance import queries as acceptance_queries
from micro_projects.execution.on_screen.acceptance.forms import AnswerForm, ImpressionForm
from micro_projects.execution.on_screen.acceptance.views import acceptance_page
from micro_projects.execution.project import queries
from micro_projects.execution.project.form_handling import attach_project_file, handle_project_form
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_create


@bp.post("/projects/<code>/impressions")
@allow("project.say_impression")
def say_impression(code: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = ImpressionForm()

    def record_feedback(at: datetime) -> None:
        resident_input = form.resident.data
        entry = (
            proposal_queries.entry_typed(resident_input, project.place_id, get_actor())
            if resident_input
            else None
        )
        photo = attach_project_file(project, form.photo.prepared, form.alt.data or "", at)
        feedback_actions.say_impression(
            get_actor(), project, form.text.data, form.fault.data, photo, at, entry=entry
        )

    return handle_form(
        form,
        record_feedback,
        lambda refused: acceptance_page(code, form, format_refusal_lines(refused)),
        url_for("projects.acceptance", code=code, _anchor="impressions"),
        within=begin_create,
    )


@bp.route("/projects/<code>/impressions/<token>/answer", methods=["GET", "POST"])
@allow("project.answer_impression")
def answer_impression(code: str, token: str) -> ResponseReturnValue:
    project = queries.project(code)
    form = AnswerForm()
    impression = acceptance_queries.impression(project.id, token)
    hidden = moderation_queries.load_moderation_status({"impression": [impression.id]})[
        "impression", impression.id
    ].hidden
    return handle_project_form(
        project,
        "project.answer_impression",
        form,
        lambda at: feedback_actions.answer_impression(
            get_actor(), project, impression, form.text.data or "", at
        ),
        title=_("答复居民反映的问题"),
        lede="" if hidden else _("居民反映：%(text)s", text=impression.text),
        label=_("答复"),
        back=url_for("projects.acceptance", code=code, _anchor="impressions"),
    )
