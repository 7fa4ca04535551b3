"""Views for the supervisors' guide and final report."""

from __future__ import annotations

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people import queries as people_queries
from micro_projects.community.people.rules import ROLES
from micro_projects.execution.project import page_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.announce_actions import uses_receipts
from micro_projects.execution.project.models import Project
from micro_projects.supervision.oversight import forms, queries
from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.supervision.oversight.visits import guide_texts
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write
lazy from micro_projects.supervision.oversight.visits import report_actions, report_queries

ASKED = ("worker", "officer")
"""The staff roles listed, with full names, as a supervisor's contacts."""


@bp.get("/projects/<code>/supervise/guide")
@allow("oversight.read")
def guide(code: str) -> str:
    project = project_queries.project(code)
    actor = get_actor_or_none()
    seats = queries.seats(project.id) if actor else []
    own_seat = next(
        (seat for seat in seats if actor and seat.person_id == actor.id and seat.state == "serving"), None
    )
    return render_template(
        "supervision/oversight/guide.html",
        project=project,
        texts=guide_texts,
        contacts=_list_contacts(project),
        own_seat=own_seat,
        by_receipts=uses_receipts(project),
    )


def _list_contacts(project: Project) -> list[tuple[str, str]]:
    """Return (role label, holders' names) for the staff whom the project's supervisors can contact."""
    holders = people_queries.holders(project.path, now(), ASKED)
    return [
        (_(ROLES[role]), _("、").join(holder.name for holder in holders if holder.role == role))
        for role in ASKED
    ]


@bp.post("/projects/<code>/supervise/guide")
@allow("supervision.read_guide")
def read_guide(code: str) -> ResponseReturnValue:
    with begin_write() as at:
        report_actions.confirm_read(get_actor(), project_queries.project(code), at)
    return redirect(url_for("oversight.tasks_page"), 303)


@bp.get("/projects/<code>/supervise/guide.pdf")
@allow("oversight.read")
def guide_sheet(code: str) -> ResponseReturnValue:
    return documents.send_pdf(lambda: _build_guide_document(code, large=False), f"{code}-guide")


@bp.get("/projects/<code>/supervise/guide-large.pdf")
@allow("oversight.read")
def guide_large(code: str) -> ResponseReturnValue:
    return documents.send_pdf(lambda: _build_guide_document(code, large=True), f"{code}-guide-large")


def _build_guide_document(code: str, *, large: bool) -> Document:
    page = page_queries.load_project_page(code)
    project = page.project
    parts = (
        (_("查看要点"), guide_texts.LOOK_AT[project.kind]),
        (_("您可以"), guide_texts.MAY),
        (_("请不要"), guide_texts.NOT),
    )
    pieces = [
        documents.facts([(_("项目"), f"{project.code} {project.title}"), (_("地点"), project.location)])
    ]
    for title, listed in parts:
        pieces += [documents.heading(title), documents.numbered([_(line) for line in listed])]
    pieces += [documents.heading(_("咨询与联系")), documents.facts(_list_contacts(project))]
    return Document(_("居民监督员须知"), page.place_name, code, project.born_at, pieces, large=large)


@bp.route("/projects/<code>/supervise/report", methods=["GET", "POST"])
@allow("supervision.report")
def report_form(code: str) -> ResponseReturnValue:
    project = project_queries.project(code)
    form = forms.Report()
    report_queries.seat(project.id, get_actor().id)
    return handle_form(
        form,
        lambda at: report_actions.report(
            get_actor(), project, form.looked.data, form.good.data, form.wrong.data, at
        ),
        lambda refused: render_template(
            "supervision/oversight/report.html",
            project=project,
            form=form,
            extra=format_refusal_lines(refused),
        ),
        url_for("oversight.project", code=code),
        within=publish,
    )
