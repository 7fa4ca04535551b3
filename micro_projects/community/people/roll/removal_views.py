"""The page on which a second person confirms or undoes changes to the roll that would take away votes."""

from __future__ import annotations

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.people import queries
from micro_projects.community.people.blueprint import bp
from micro_projects.community.people.roll.resident_rules import MOVED_AWAY, NOT_IN_FILE, REASONS
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.refusal import Refused
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
lazy from micro_projects.community.people.roll import actions

_MOST_SHOWN = 200


@bp.get("/c/<place>/roll/removals")
@allow("people.confirm_removal")
def show_removals(place: str) -> str:
    return _render_removals(place_queries.community(place))


@bp.post("/c/<place>/roll/removals")
@allow("people.confirm_removal")
def decide_removals(place: str) -> ResponseReturnValue:
    community = place_queries.community(place)
    tokens = set(request.form.getlist("chosen"))
    confirm = request.form.get("decision") == "confirm"
    return handle_form(
        None,
        lambda at: actions.decide_removals(get_actor(), community, tokens, at, confirm=confirm),
        lambda refused: _render_removals(community, refused),
        url_for("people.show_removals", place=community.code),
    )


def _render_removals(community: Place, refused: Refused | None = None) -> str:
    rows = actions.list_removals_to_decide(get_actor(), community)
    shown = rows[:_MOST_SHOWN]
    return render_template(
        "community/people/roll/removals.html",
        place=community,
        rows=shown,
        count=len(rows),
        reasons=(*REASONS, NOT_IN_FILE, MOVED_AWAY),
        names=queries.secrets([entry.person_id for _, entry in shown], "name"),
        recorders=queries.names([removal.by_id for removal, _ in shown if removal.by_id]),
        errors=format_refusal_lines(refused),
    )
