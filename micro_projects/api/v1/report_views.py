"""Report a problem in the neighbourhood or with a project, which opens a service request."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from marshmallow import fields

from micro_projects.api.authentication import require_token
from micro_projects.api.blueprint import v1
from micro_projects.api.idempotency import write_once
from micro_projects.api.v1.schemas import (
    Body,
    Choice,
    Code,
    Created,
    Flag,
    Position,
    build_url,
    describe,
    describe_text,
    read_position,
)
from micro_projects.api.v1.uploads import UploadId, load_photo
from micro_projects.api.validation import as_submission, require_valid, spell_boolean
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.project import queries as project_queries
from micro_projects.neighbourhood.duty_lists import queries as duty_list_queries
from micro_projects.neighbourhood.problem_reports import actions as problem_report_actions
from micro_projects.neighbourhood.problem_reports.forms import ProblemReportForm
from micro_projects.neighbourhood.service_requests import actions, rules
from micro_projects.neighbourhood.service_requests.forms import Report
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor


class _Report(Body):
    text = fields.String(required=True, **describe_text(rules.LONGEST, "Becomes public."))
    photo = UploadId()


class CommunityReport(_Report):
    """A problem in the neighbourhood."""

    grid = Code()
    position = fields.Nested(Position)
    dangerous = Flag(**describe("Whether someone could get hurt; required if the text suggests so."))


class ProjectReport(_Report):
    """A problem with a project."""

    topic = Choice(rules.TOPICS, required=True)


@v1.post("/communities/<place>/reports")
@allow("api.use")
@require_token("report")
@v1.arguments(CommunityReport)
@v1.response(201, Created)
def report_in_community(body: dict[str, Any], place: str) -> dict[str, Any]:
    """Report a problem in the neighbourhood."""
    community = place_queries.community(place)
    form = ProblemReportForm(
        signed_in=True,
        worker=False,
        grids=place_queries.grids(community.id),
        duties=duty_list_queries.duties(community.path),
        **as_submission(body, dangerous=spell_boolean(body.get("dangerous"))),
    )
    require_valid(form, public=["text"])
    if position := read_position(body):
        form.mark(*position)

    def report(at: datetime) -> str:
        """Open the service request and return its code."""
        duty = form.get_duty()
        photo = load_photo(body)
        return problem_report_actions.report(
            get_actor(), community, form.text.data, at, duty=duty, spot=form.spot(), photo=photo
        ).code

    request_code = write_once(report, creates=True)
    return {"code": request_code, "url": build_url("neighbourhood.matter", code=request_code)}


@v1.post("/projects/<code>/reports")
@allow("api.use")
@require_token("report")
@v1.arguments(ProjectReport)
@v1.response(201, Created)
def report_on_project(body: dict[str, Any], code: str) -> dict[str, Any]:
    """Report a problem with a project."""
    project = project_queries.project(code)
    form = Report(signed_in=True, worker=False, **as_submission(body))
    require_valid(form, public=["text"])

    def report(at: datetime) -> str:
        """Open the service request and return its code."""
        return actions.report(
            get_actor(), project, form.topic.data, form.text.data, at, photo=load_photo(body)
        ).code

    request_code = write_once(report, creates=True)
    return {"code": request_code, "url": build_url("neighbourhood.matter", code=request_code)}
