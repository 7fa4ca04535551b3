"""The page that lists a community's published numbers, for an officer to hide."""

from __future__ import annotations

from datetime import datetime

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.execution.blueprint import bp
from micro_projects.execution.papers.private_numbers import actions, queries
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.forms import Form


@bp.route("/c/<place>/private-numbers", methods=["GET", "POST"])
@allow("redaction.request")
def review_numbers(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    permit(get_actor(), "redaction.request", community.id, community.path)
    form = Form()

    def hide(now: datetime) -> None:
        numbers = queries.find_numbers(community.id).keys() - request.form.getlist("public")
        actions.hide_numbers(get_actor(), community, numbers, now)

    def render(refused: Refused | None) -> str:
        is_open = bool(queries.list_undecided([community.id]))
        redactions = queries.list_redactions(community.id)
        return render_template(
            "execution/papers/private_numbers.html",
            community=community,
            form=form,
            extra=format_refusal_lines(refused),
            is_open=is_open,
            numbers=queries.find_numbers(community.id) if is_open else {},
            requested=next((row for row in redactions if row.state == "requested"), None),
        )

    return handle_form(form, hide, render, url_for("projects.review_numbers", place=place))
