"""The page on which colleagues vouch for an administrator who has forgotten their password."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.matching import bare
from micro_projects.community.people.recovery import queries
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
lazy from micro_projects.community.people.recovery import actions


@bp.route("/recoveries", methods=["GET", "POST"])
@allow("people.vouch")
def review_recoveries() -> ResponseReturnValue:
    return handle_form(
        None, _decide_request, _render_page, lambda outcome: url_for("people.review_recoveries", done=outcome)
    )


def _decide_request(at: datetime) -> str:
    token = request.form.get("request", "")
    if request.form.get("choice") == "reject":
        actions.reject_request(get_actor(), token, at)
        return "rejected"
    number = bare(request.form.get("check_number", ""))
    return "confirmed" if actions.vouch_for_request(get_actor(), token, number, at) else "vouched"


def _render_page(refused: Refused | None) -> str:
    viewer_id = get_actor().id
    return render_template(
        "community/people/recoveries.html",
        recoveries=[
            row
            for row in queries.list_recoveries(now())
            if viewer_id in {*row.vouchers, row.request.vouched_by, row.request.administrator_id}
        ],
        viewer_id=viewer_id,
        extra=format_refusal_lines(refused),
    )
