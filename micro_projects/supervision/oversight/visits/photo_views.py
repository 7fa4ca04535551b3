"""Views for posting an update on a project and for seeing them all."""

from __future__ import annotations

from flask import render_template
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.disclosure.corrections.queries import list_published
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.card_queries import FINISHED
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.execution.project.updates.queries import load_histories
from micro_projects.execution.project.updates.rules import STATUSES
from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.supervision.oversight.visits import actions, photo_queries
from micro_projects.supervision.oversight.visits.update_forms import UpdateForm
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor

bp.add_app_template_global(photo_queries.list_dated_photos)
bp.add_app_template_global(actions.may_post_photo)


@bp.app_template_global()
def has_corrected_update(code: str, update_id: int) -> bool:
    return any(row.correction.record_id == update_id for row in list_published(code, "update"))


@bp.get("/projects/<code>/photos")
@allow("oversight.read")
def show_photos(code: str) -> str:
    project = project_queries.project(code)
    photos = photo_queries.list_dated_photos(project.id)
    updates = load_histories([project.id])[project.id].list_visible()[::-1]
    return render_template(
        "supervision/oversight/photos.html",
        project=project,
        photos=photos,
        updates=updates,
        statuses=STATUSES,
    )


@bp.route("/projects/<code>/photos/new", methods=["GET", "POST"])
@allow("inspection.post_photo")
def post_photo(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    by = get_actor()
    actions.require_poster(by, project)
    form = UpdateForm(shows="after" if project.state in FINISHED else "progress")
    return handle_project_form(
        project,
        "inspection.post_photo",
        form,
        lambda at: actions.post_update(
            by, project, form.read_progress(), at, photo=form.photo.prepared, shows=form.shows.data
        ),
        title=_("发布进展"),
        lede=_("用一句话告诉居民现在的情况。无需扫描件，也无需他人确认。"),
        label=_("下一步：预览将公开的内容"),
        files=True,
    )
