"""Views for reading service requests and reporting a problem with a project."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import render_template, request, url_for

from micro_projects.community.people.roll.helped import still_helped
from micro_projects.community.places import queries as places
from micro_projects.execution.project import queries as projects
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import require
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.service_requests import (
    actions,
    forms,
    page_queries,
    queries,
    rules,
    visiting,
)
from micro_projects.neighbourhood.service_requests.models import Matter
from micro_projects.neighbourhood.service_requests.pages import list_page, matter_page
from micro_projects.proposals.proposal.showing import attempt
from micro_projects.web import paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_create


@bp.get("/matters/<code>")
@allow("matter.read")
def matter(code: str) -> Any:
    """Show a service request with its status and history."""
    return render_template("neighbourhood/matter.html", **matter_page(queries.matter(code), now()))


@bp.get("/c/<place>/matters")
@allow("matter.read")
def of_place(place: str) -> Any:
    """List a community's service requests with outcome statistics."""
    community, part = places.community(place), request.args.get("show", "")
    figures = page_queries.figures(community.id)
    rows = page_queries.of_place(community.id, part, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, key=lambda line: line.matter.id)
    here = url_for("neighbourhood.of_place", place=place)
    shown = list_page(page, part, here, place=community, figures=figures, total=page_queries.total(figures))
    most = page_queries.PROJECTS
    projects = page_queries.reportable(community.id, most + 1)
    return render_template(
        "neighbourhood/place.html", projects=projects[:most], more_projects=len(projects) > most, **shown
    )


@bp.get("/projects/<code>/matters")
@allow("matter.read")
def of_project(code: str) -> Any:
    """List the service requests about one project."""
    about, part = projects.project(code), request.args.get("show", "")
    rows = page_queries.of_subject(about.id, part, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, key=lambda line: line.matter.id)
    here = url_for("neighbourhood.of_project", code=code)
    return render_template("neighbourhood/project.html", **list_page(page, part, here, about=about))


@bp.get("/matters/mine")
@allow("matter.mine")
def mine() -> Any:
    """List the current user's own service requests."""
    rows = page_queries.of_reporter(get_actor().id, paging.after_id(), paging.SIZE + 1)
    page = paging.page(rows, key=lambda line: line.matter.id)
    return render_template("neighbourhood/mine.html", **list_page(page, "", url_for("neighbourhood.mine")))


# Reporting


@bp.get("/matters/new")
@allow("matter.report")
def report() -> Any:
    """Show the form for reporting a problem with a project."""
    about = _about()
    return _report_page(about, _form(about, formdata=None, resident=request.args.get("resident")))


@bp.post("/matters/new")
@allow("matter.report")
def report_post() -> Any:
    """Submit a report about a project. Anonymous reports are rate limited by IP address."""
    about, signed_in = _about(), get_actor_or_none() is not None
    extra, status = (
        ([], 200) if signed_in else attempt(lambda: visiting.count_report(request.remote_addr or ""))
    )
    if extra:
        return _report_page(about, _form(about), extra), status
    return _send(about.code, _form(about))


def _send(about: str, form: forms.Report) -> Any:
    """Validate the report form, create the service request and redirect to it."""
    by, stranger = get_actor_or_none(), form.stranger(get_actor_or_none() is not None)

    def report(at: datetime) -> tuple[Matter, bool]:
        """Create the service request; return it and whether its reporter has no account."""
        known = still_helped(form.resident.data) if "resident" in form else None
        made = actions.report(
            by or actions.VISITOR,
            projects.project(about),
            form.topic.data,
            form.text.data,
            at,
            photo=form.photo.prepared,
            stranger=None if known else stranger,
            resident=known.entry if known else None,
        )
        return made, stranger is not None and known is None

    def sent(reported: tuple[Matter, bool]) -> str:
        """Remember a reporter without an account in the session and return the request's URL."""
        made, without_account = reported
        if without_account:
            visiting.follow(made.reporter_id)
        return url_for("neighbourhood.matter", code=made.code, sent=1)

    return handle_form(
        form,
        report,
        lambda refused: _report_page(projects.project(about), form, format_refusal_lines(refused)),
        sent,
        within=begin_create,
    )


def _about() -> Project:
    """Return the project named by the ``about`` query argument. Raises `Refused` (404) if there is none."""
    code = request.args.get("about", "")
    require(code, rules.NO_ABOUT)
    return projects.project(code)


def _form(about: Project, **kwargs: Any) -> forms.Report:
    """Build the report form with the fields that suit the current user."""
    who = get_actor_or_none()
    worker = may(who, "matter.help", about.place_id, about.path)
    return forms.Report(signed_in=who is not None, worker=worker, **kwargs)


def _report_page(about: Project, form: forms.Report, extra: Any = ()) -> str:
    """Render the report form with the project's recent open service requests."""
    lines = page_queries.of_subject(about.id, "open", 0, 5)
    return render_template(
        "neighbourhood/report.html", about=about, form=form, extra=extra, lines=lines, rules=rules
    )
