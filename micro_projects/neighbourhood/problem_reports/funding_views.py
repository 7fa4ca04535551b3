"""Views for service requests that need funding."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.problem_reports import funding_actions, urgent_actions, urgent_queries
from micro_projects.neighbourhood.problem_reports.available_actions import read_urgent_request
from micro_projects.neighbourhood.problem_reports.forms import UrgentProjectForm
from micro_projects.neighbourhood.service_requests import queries
from micro_projects.neighbourhood.service_requests.forms import Reason
from micro_projects.neighbourhood.service_requests.handler_views import handle_request_form
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.pages import build_request_page
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import Values, guard_edit
from micro_projects.web.preview import publish


@bp.post("/matters/<code>/price")
@allow("matter.price")
def price(code: str) -> ResponseReturnValue:
    form = Reason(prefix="price-")
    return handle_request_form(
        code,
        "price",
        form,
        lambda service_request, at: funding_actions.mark_needs_funding(
            get_actor(), service_request, form.text.data, at
        ),
    )


@bp.post("/matters/<code>/urgent")
@allow("proposal.urge")
def urgent(code: str) -> ResponseReturnValue:
    return _handle_urgent_form(code, urgent_actions.order)


@bp.post("/matters/<code>/urgent/request")
@allow("matter.request_urgent")
def request_urgent_project(code: str) -> ResponseReturnValue:
    return _handle_urgent_form(code, urgent_actions.request_approval)


def _handle_urgent_form(code: str, action: Callable[..., object]) -> ResponseReturnValue:
    form = UrgentProjectForm(prefix="urgent-")

    def read_request() -> Values:
        matter_id = queries.by_code(code).id
        return read_urgent_request(dict(urgent_queries.list_open_requests([matter_id])).get(matter_id))

    @guard_edit(form, read_request)
    def submit_details(service_request: ServiceRequest, at: datetime) -> None:
        details = (form.why.data, form.wish.data, form.kind.data, form.estimate.data)
        early = {"repaired_on": form.repaired_on.data, "early_reason": form.early_reason.data or ""}
        extra = early if action is urgent_actions.order else {}
        action(get_actor(), service_request, *details, at, title=form.title.data or "", **extra)

    return handle_request_form(code, "urgent", form, submit_details)


@bp.post("/matters/<code>/urgent/decline")
@allow("proposal.urge")
def decline_urgent_project(code: str) -> ResponseReturnValue:
    form = Reason(prefix="decline-")
    return handle_request_form(
        code,
        "decline_urgent",
        form,
        lambda service_request, at: urgent_actions.decline_request(
            get_actor(), service_request, form.text.data, at
        ),
    )


@bp.post("/matters/<code>/propose")
@allow("matter.propose")
def propose(code: str) -> ResponseReturnValue:
    return handle_form(
        None,
        lambda at: funding_actions.propose(get_actor(), queries.by_code(code), at),
        lambda refused: render_template(
            "neighbourhood/service_request.html",
            **build_request_page(queries.by_code(code), now(), extra=format_refusal_lines(refused)),
        ),
        lambda proposal: url_for("proposals.edit", code=proposal.code),
        within=publish,
    )
