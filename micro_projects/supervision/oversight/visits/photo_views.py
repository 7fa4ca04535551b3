"""Views for posting a dated photo of a project and for seeing them all."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.card_queries import FINISHED
from micro_projects.execution.project.form_handling import handle_project_form
from micro_projects.supervision.oversight import forms
from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.supervision.oversight.visits import actions, photo_queries
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.formatting import ZONE

bp.add_app_template_global(photo_queries.list_dated_photos)
bp.add_app_template_global(actions.may_post_photo)


@bp.get("/projects/<code>/photos")
@allow("oversight.read")
def show_photos(code: str) -> str:
    project = project_queries.project(code)
    photos = photo_queries.list_dated_photos(project.id)
    return render_template("supervision/oversight/photos.html", project=project, photos=photos)


@bp.route("/projects/<code>/photos/new", methods=["GET", "POST"])
@allow("inspection.post_photo")
def post_photo(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    by = get_actor()
    actions.require_poster(by, project)
    form = forms.PhotoForm(
        taken_on=now().astimezone(ZONE).date(), shows="after" if project.state in FINISHED else "progress"
    )

    def save_photo(at: datetime) -> None:
        photo = form.photo.prepared
        assert photo is not None  # the field is required
        actions.post_photo(by, project, form.taken_on.data, form.shows.data, form.text.data, photo, at)

    return handle_project_form(
        project,
        "inspection.post_photo",
        form,
        save_photo,
        title=_("发一张现场照片"),
        back=url_for("projects.project", code=code, _anchor="photos"),
        lede=_("请避免拍到他人面部和门牌。"),
        label=_("下一步：预览将公开的内容"),
        files=True,
    )
