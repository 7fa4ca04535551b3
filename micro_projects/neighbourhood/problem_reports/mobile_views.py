"""Views for answering a service request on site from a mobile phone."""

from __future__ import annotations

from datetime import datetime

from flask.typing import ResponseReturnValue

from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.problem_reports import mobile_pages
from micro_projects.neighbourhood.service_requests import handler_actions, queries
from micro_projects.neighbourhood.service_requests.forms import Answer
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.optimistic_lock import require_unchanged
lazy from micro_projects.supervision.oversight.phone.submissions import Ids, handle_submission


@bp.get("/supervise/matters/<code>")
@allow("matter.answer")
def phone_answer(code: str) -> ResponseReturnValue:
    return mobile_pages.page(queries.by_code(code), get_actor())


@bp.post("/supervise/matters/<code>")
@allow("matter.answer")
def send_answer(code: str) -> ResponseReturnValue:
    service_request = queries.by_code(code)
    form = Answer()

    def save_answer(at: datetime) -> Ids:
        """Save the answer to the service request and return (None, None, id of its new history entry)."""
        require_unchanged(queries.get_history_version(queries.load_history(service_request)))
        photo = form.photo.prepared
        alt = form.alt.data or ""
        handler_actions.answer(get_actor(), service_request, form.text.data, at, photo=photo, alt=alt)
        return None, None, queries.list_history_entries(service_request.id)[-1].id

    return handle_submission(service_request, form, save_answer)
