"""Views for the handler of a service request."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any

from flask import make_response, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.problem_reports import urgent_queries
from micro_projects.neighbourhood.service_requests import handler_actions, queries
from micro_projects.neighbourhood.service_requests.forms import Answer, Join, Reason
from micro_projects.neighbourhood.service_requests.models import ServiceRequest
from micro_projects.neighbourhood.service_requests.pages import build_request_page
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import require_unchanged
from micro_projects.web.preview import add_warning, publish, show_text
from micro_projects.web.transactions import begin_form_write, begin_write


@bp.post("/matters/<code>/answer")
@allow("matter.answer")
def answer(code: str) -> ResponseReturnValue:
    form = Answer()

    def save_answer(service_request: ServiceRequest, at: datetime) -> None:
        show_text(form.text.data)
        if not form.progress.data and urgent_queries.list_open_requests([service_request.id]):
            add_warning(_("答复后，待批准的应急申请将被撤销。如仍需抢修，请返回并改为发布进展。"))
        save_final = partial(handler_actions.answer, done_on=form.done_on.data)
        save = handler_actions.post_progress if form.progress.data else save_final
        save(
            get_actor(),
            service_request,
            form.text.data,
            at,
            photo=form.photo.prepared,
            alt=form.alt.data or "",
        )

    return handle_request_form(code, "answer", form, save_answer)


@bp.post("/matters/<code>/return")
@allow("matter.return")
def send_back(code: str) -> ResponseReturnValue:
    form = Reason(prefix="back-")
    return handle_request_form(
        code,
        "send_back",
        form,
        lambda service_request, at: handler_actions.send_back(
            get_actor(), service_request, form.text.data, at
        ),
    )


@bp.post("/matters/<code>/pass-on")
@allow("matter.pass_on")
def pass_on(code: str) -> ResponseReturnValue:
    form = Reason(prefix="on-")
    return handle_request_form(
        code,
        "pass_on",
        form,
        lambda service_request, at: handler_actions.pass_on(get_actor(), service_request, form.text.data, at),
    )


@bp.post("/matters/<code>/join")
@allow("matter.join")
def join(code: str) -> ResponseReturnValue:
    form = Join(others=queries.others_open(queries.by_code(code)))
    return handle_request_form(
        code,
        "join",
        form,
        lambda service_request, at: handler_actions.join(
            get_actor(), service_request, queries.by_code(form.other.data), at
        ),
    )


def handle_request_form(
    code: str, name: str, form: Any, do: Callable[[ServiceRequest, datetime], None], *, public: bool = True
) -> ResponseReturnValue:
    """Handle one form submission on a service request by calling `do` in a write transaction.

    With `public`, the log entries are previewed first. Errors re-render the page with the form under `name`.
    """

    def run_if_unchanged(at: datetime) -> None:
        service_request = queries.by_code(code)
        require_unchanged(queries.get_history_version(queries.load_history(service_request)))
        do(service_request, at)

    return handle_form(
        form,
        run_if_unchanged,
        lambda refused: _render_request_page(code, **{name: form}, extra=format_refusal_lines(refused)),
        url_for("neighbourhood.matter", code=code),
        within=publish if public else begin_form_write,
    )


def _render_request_page(code: str, **context: Any) -> str:
    return render_template(
        "neighbourhood/service_request.html", **build_request_page(queries.by_code(code), now(), **context)
    )


@bp.post("/matters/<code>/show")
@allow("matter.show")
def show(code: str) -> ResponseReturnValue:
    return handle_request_form(
        code,
        "show",
        None,
        lambda service_request, at: handler_actions.show(get_actor(), service_request, at),
        public=False,
    )


@bp.post("/matters/<code>/contact")
@allow("matter.reveal")
def reveal(code: str) -> ResponseReturnValue:
    return handle_form(
        None,
        lambda at: handler_actions.reveal(get_actor(), queries.by_code(code), at),
        lambda refused: _render_request_page(code, contact=None, extra=format_refusal_lines(refused)),
        lambda contact: make_response(_render_request_page(code, contact=contact)),
        within=begin_write,
    )
