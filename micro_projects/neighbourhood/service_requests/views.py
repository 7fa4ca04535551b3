"""Views for reading service requests and reporting a problem with a project."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.roll.assisted_resident import require_assisted_resident
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import require
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.service_requests import (
    actions,
    forms,
    guest_reporters,
    page_queries,
    queries,
    rules,
)
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.pages import build_request_page, list_page
from micro_projects.proposals.proposal.display import attempt
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_create


@bp.get("/matters/<code>")
@allow("matter.read")
def matter(code: str) -> str:
    return render_template(
        "neighbourhood/service_request.html", **build_request_page(queries.by_code(code), now())
    )


@bp.get("/c/<place>/matters")
@allow("matter.read")
def of_place(place: str) -> str:
    community = place_queries.community(place)
    status_filter = request.args.get("show", "")
    figures = page_queries.figures(community.id)
    rows = page_queries.of_place(community.id, status_filter, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, key=lambda line: line.matter.id)
    page_url = url_for("neighbourhood.of_place", place=place)
    context = list_page(
        page, status_filter, page_url, place=community, figures=figures, total=page_queries.total(figures)
    )
    limit = page_queries.PROJECTS
    projects = page_queries.reportable(community.id, limit + 1)
    return render_template(
        "neighbourhood/place.html", projects=projects[:limit], more_projects=len(projects) > limit, **context
    )


@bp.get("/projects/<code>/matters")
@allow("matter.read")
def of_project(code: str) -> str:
    project = project_queries.project(code)
    status_filter = request.args.get("show", "")
    rows = page_queries.of_subject(project.id, status_filter, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, key=lambda line: line.matter.id)
    page_url = url_for("neighbourhood.of_project", code=code)
    return render_template(
        "neighbourhood/project.html", **list_page(page, status_filter, page_url, project=project)
    )


@bp.get("/matters/mine")
@allow("matter.mine")
def mine() -> str:
    rows = page_queries.of_reporter(get_actor().id, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, key=lambda line: line.matter.id)
    return render_template("neighbourhood/mine.html", **list_page(page, "", url_for("neighbourhood.mine")))


# Reporting


@bp.get("/matters/new")
@allow("matter.report")
def report() -> ResponseReturnValue:
    project = _get_requested_project()
    return _render_report_page(
        project, _build_report_form(project, formdata=None, resident=request.args.get("resident"))
    )


@bp.post("/matters/new")
@allow("matter.report")
def report_post() -> ResponseReturnValue:
    project = _get_requested_project()
    signed_in = get_actor_or_none() is not None
    extra, status = (
        ([], 200) if signed_in else attempt(lambda: guest_reporters.count_report(request.remote_addr or ""))
    )
    if extra:
        return _render_report_page(project, _build_report_form(project), extra), status
    return _submit_report(project.code, _build_report_form(project))


def _submit_report(project_code: str, form: forms.ProjectReport) -> ResponseReturnValue:
    by = get_actor_or_none()
    guest = form.stranger(get_actor_or_none() is not None)

    def create_request(at: datetime) -> tuple[ServiceRequest, bool]:
        """Create the service request; return it and whether its reporter has no account."""
        resident = require_assisted_resident(form.resident.data) if "resident" in form else None
        service_request = actions.report(
            by or actions.VISITOR,
            project_queries.project(project_code),
            form.topic.data,
            form.text.data,
            at,
            photo=form.photo.prepared,
            stranger=None if resident else guest,
            resident=resident.entry if resident else None,
            found_on=form.found_on.data,
        )
        return service_request, guest is not None and resident is None

    def build_result_url(reported: tuple[ServiceRequest, bool]) -> str:
        service_request, without_account = reported
        if without_account:
            guest_reporters.remember_reporter(service_request.reporter_id)
        return url_for("neighbourhood.matter", code=service_request.code, sent=1)

    return handle_form(
        form,
        create_request,
        lambda refused: _render_report_page(
            project_queries.project(project_code), form, format_refusal_lines(refused)
        ),
        build_result_url,
        within=begin_create,
    )


def _get_requested_project() -> Project:
    code = request.args.get("about", "")
    require(code, rules.NO_ABOUT)
    return project_queries.project(code)


def _build_report_form(project: Project, **kwargs: Any) -> forms.ProjectReport:
    actor = get_actor_or_none()
    worker = may(actor, "matter.help", project.place_id, project.path)
    return forms.ProjectReport(signed_in=actor is not None, worker=worker, **kwargs)


def _render_report_page(project: Project, form: forms.ProjectReport, extra: Any = ()) -> str:
    lines = page_queries.of_subject(project.id, "open", 0, 5)
    return render_template(
        "neighbourhood/report.html", project=project, form=form, extra=extra, lines=lines, rules=rules
    )
