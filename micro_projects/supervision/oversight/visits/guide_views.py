"""Views for the supervisors' guide and final report."""

from __future__ import annotations

from typing import Any

from flask import redirect, render_template, url_for
from flask_babel import gettext as _

from micro_projects.community.people import queries as people
from micro_projects.community.people.rules import ROLES
from micro_projects.execution.project import page_queries
from micro_projects.execution.project import queries as projects
from micro_projects.execution.project.models import Project
from micro_projects.supervision.oversight import forms, queries
from micro_projects.supervision.oversight.blueprint import bp
from micro_projects.supervision.oversight.visits import guide_words, report_actions, report_queries
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.pdf import documents
from micro_projects.web.pdf.documents import Document
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write

ASKED = ("worker", "officer")
"""The staff roles listed, with full names, as a supervisor's contacts."""


@bp.get("/projects/<code>/supervise/guide")
@allow("oversight.read")
def guide(code: str) -> Any:
    """Show the supervisors' guide, with a confirmation button for a serving supervisor."""
    about, who = projects.project(code), get_actor_or_none()
    seats = queries.seats(about.id) if who else []
    mine = next((s for s in seats if who and s.person_id == who.id and s.state == "serving"), None)
    return render_template(
        "supervision/oversight/guide.html", project=about, words=guide_words, who=_whom(about), mine=mine
    )


def _whom(about: Project) -> list[tuple[str, str]]:
    """Return (role label, holders' names) for the staff whom the project's supervisors can contact."""
    found = people.holders(about.path, now(), ASKED)
    return [(_(ROLES[role]), _("、").join(one.name for one in found if one.role == role)) for role in ASKED]


@bp.post("/projects/<code>/supervise/guide")
@allow("supervision.read_guide")
def read_guide(code: str) -> Any:
    """Record that the supervisor has read the guide and redirect to their tasks."""
    with begin_write() as at:
        report_actions.confirm_read(get_actor(), projects.project(code), at)
    return redirect(url_for("oversight.tasks_page"), 303)


@bp.get("/projects/<code>/supervise/guide.pdf")
@allow("oversight.read")
def guide_sheet(code: str) -> Any:
    """Send the supervisors' guide as a PDF."""
    return documents.send_pdf(lambda: _sheet(code, large=False), f"{code}-guide")


@bp.get("/projects/<code>/supervise/guide-large.pdf")
@allow("oversight.read")
def guide_large(code: str) -> Any:
    """Send the supervisors' guide as a large-print PDF."""
    return documents.send_pdf(lambda: _sheet(code, large=True), f"{code}-guide-large")


def _sheet(code: str, *, large: bool) -> Document:
    """Build the supervisors' guide document for a project."""
    whole = page_queries.load_project_page(code)
    about = whole.project
    parts = (
        (_("查看要点"), guide_words.LOOK_AT[about.kind]),
        (_("您可以"), guide_words.MAY),
        (_("请不要"), guide_words.NOT),
    )
    pieces = [documents.facts([(_("项目"), f"{about.code} {about.title}"), (_("地点"), about.location)])]
    for title, listed in parts:
        pieces += [documents.heading(title), documents.numbered([_(line) for line in listed])]
    pieces += [documents.heading(_("有事找谁")), documents.facts(_whom(about))]
    return Document(_("居民监督员须知"), whole.place_name, code, about.born_at, pieces, large=large)


@bp.route("/projects/<code>/supervise/report", methods=["GET", "POST"])
@allow("supervision.report")
def report_form(code: str) -> Any:
    """Show or process the form for a supervisor's final report."""
    about, form = projects.project(code), forms.Report()
    report_queries.seat(about.id, get_actor().id)
    return handle_form(
        form,
        lambda at: report_actions.report(
            get_actor(), about, form.looked.data, form.good.data, form.wrong.data, at
        ),
        lambda refused: render_template(
            "supervision/oversight/report.html", project=about, form=form, extra=format_refusal_lines(refused)
        ),
        url_for("oversight.project", code=code),
        within=publish,
    )
