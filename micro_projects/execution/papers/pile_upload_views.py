"""What `pile.js` asks for: it announces a pile, sends one file in each request, and shows how far that has come."""

from __future__ import annotations

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.files.rules import MAX_PHOTO_BYTES
from micro_projects.execution.blueprint import bp
from micro_projects.execution.papers.pile_forms import read_choices
from micro_projects.execution.papers.pile_views import get_community
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.transactions import begin_write
lazy from micro_projects.execution.papers import pile_progress, pile_upload_actions
lazy from micro_projects.execution.papers.pile_intake import Intake


@bp.post("/c/<place>/scans/begin")
@allow("project.enter_papers")
def begin_pile(place: str) -> ResponseReturnValue:
    community, choices = get_community(place), read_choices()
    with begin_write() as at:
        token, needed = pile_upload_actions.begin_pile(get_actor(), community, choices, at)
    return {"pile": token, "needed": list(needed.items())}


@bp.post("/c/<place>/scans/send")
@allow("project.enter_papers")
def send_pile_file(place: str) -> ResponseReturnValue:
    """Answer once the file is filed or refused."""
    intake = Intake(get_actor(), get_community(place), request.form.get("pile", ""))
    file = request.files.get("file")
    body = None if file is None else file.stream.read(MAX_PHOTO_BYTES + 1)
    intake.receive(request.form.get("position", -1, type=int), body)
    return "", 204


@bp.get("/c/<place>/scans/progress")
@allow("project.enter_papers")
def show_pile_progress(place: str) -> ResponseReturnValue:
    community = get_community(place)
    return render_template(
        "execution/papers/_pile_progress.html",
        community=community,
        piles=pile_progress.list_progress(community.id, get_actor().id, now()),
        sending=request.args.get("sending"),
    )


@bp.post("/c/<place>/scans/dismiss")
@allow("project.enter_papers")
def dismiss_pile(place: str) -> ResponseReturnValue:
    community = get_community(place)
    with begin_write() as at:
        pile_upload_actions.dismiss_pile(get_actor(), community, request.form.get("pile", ""), at)
    return redirect(url_for("projects.show_pile", place=place), 303)
