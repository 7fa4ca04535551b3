"""Views for reporters to track a service request and say whether it is solved."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.sign_in import sessions
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.neighbourhood.blueprint import bp
from micro_projects.neighbourhood.service_requests import (
    guest_reporters,
    page_queries,
    queries,
    reply_actions,
    rules,
)
from micro_projects.neighbourhood.service_requests.forms import TrackingCodeForm
from micro_projects.neighbourhood.service_requests.pages import (
    build_request_page,
    find_acting_reporter,
    reply_form,
)
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import require_unchanged
from micro_projects.web.transactions import begin_write


@bp.get("/matters/follow")
@allow("matter.follow")
def follow() -> str:
    return render_template("neighbourhood/follow.html", form=TrackingCodeForm(formdata=None))


@bp.post("/matters/follow")
@allow("matter.follow")
def follow_post() -> ResponseReturnValue:
    form = TrackingCodeForm()
    if not form.validate():
        return render_template("neighbourhood/follow.html", form=form), 422
    try:
        person = guest_reporters.find_by_tracking_code(form.code.data, request.remote_addr or "")
    except Refused as refused:
        form.code.errors = format_refusal_lines(refused)
        return render_template("neighbourhood/follow.html", form=form), refused.refusal.status
    guest_reporters.remember_reporter(person)
    line = page_queries.of_reporter(person, 0, 1)[0]
    return redirect(url_for("neighbourhood.matter", code=line.matter.code), 303)


@bp.post("/matters/leave")
@allow("matter.follow")
def leave() -> ResponseReturnValue:
    """Forget the tracking code on a shared device; for an anonymous visitor, clear the whole session."""
    if get_actor_or_none() is None:
        return sessions.sign_out(url_for("neighbourhood.follow"))
    guest_reporters.forget_reporter()
    return redirect(url_for("neighbourhood.follow"), 303)


@bp.post("/matters/<code>/reply")
@allow("matter.reply")
def reply(code: str) -> ResponseReturnValue:
    form = reply_form(queries.by_code(code))

    def save_reply(at: datetime) -> None:
        service_request = queries.by_code(code)
        by, helper = find_acting_reporter(service_request)
        by = require_found(by, rules.NOT_REPORTER)
        require_unchanged(queries.get_history_version(queries.load_history(service_request)))
        reply_actions.record_reply(by, service_request, form.yes, form.text.data or "", at, helper=helper)

    return handle_form(
        form,
        save_reply,
        lambda refused: _render_request_page(code, reply=form, extra=format_refusal_lines(refused)),
        url_for("neighbourhood.matter", code=code, resident=request.form.get("resident") or None),
        within=begin_write,
    )


def _render_request_page(code: str, **context: Any) -> str:
    return render_template(
        "neighbourhood/service_request.html", **build_request_page(queries.by_code(code), now(), **context)
    )
