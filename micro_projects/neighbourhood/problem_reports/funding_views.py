"""Views for service requests that need funding."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import render_template, url_for

from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.problem_reports import funding_actions, urgent_actions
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
from micro_projects.web.preview import publish


@bp.post("/matters/<code>/price")
@allow("matter.price")
def price(code: str) -> Any:
    """Mark a service request as needing funding."""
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
def urgent(code: str) -> Any:
    """Order an urgent project for a service request that cannot wait for the vote."""
    form = UrgentProjectForm(prefix="urgent-")

    def order_urgent_project(service_request: ServiceRequest, at: datetime) -> None:
        """Order the urgent project from the form's values."""
        assert form.estimate.data is not None, "it is required"
        details = (form.why.data, form.wish.data, form.kind.data)
        urgent_actions.order(get_actor(), service_request, *details, form.estimate.data, at)

    return handle_request_form(code, "urgent", form, order_urgent_project)


@bp.post("/matters/<code>/propose")
@allow("matter.propose")
def propose(code: str) -> Any:
    """Create a draft proposal from a service request and redirect to its edit page."""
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
