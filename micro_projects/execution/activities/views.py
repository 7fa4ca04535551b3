"""The residents' pages of activities, which workers also use on a resident's behalf."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from functools import partial
from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people.roll.assisted_resident import helped, require_assisted_resident
from micro_projects.community.places import queries as place_queries
from micro_projects.execution.activities import actions, organisers, queries, rules
from micro_projects.execution.activities.participation_actions import (
    cancel_sign_up,
    check_in,
    rate_activity,
    sign_up,
)
from micro_projects.execution.blueprint import bp
from micro_projects.execution.project import queries as project_queries
from micro_projects.execution.project.models import Project
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.proposals.proposal.transitions import is_worker
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_write

_RESPONSES: dict[str, Callable[..., object]] = {
    "join": sign_up,
    "leave": cancel_sign_up,
    "arrive": check_in,
    "satisfied": partial(rate_activity, satisfied=True),
    "dissatisfied": partial(rate_activity, satisfied=False),
}


@bp.get("/c/<place>/activities")
@allow("project.read")
def list_activities(place: str) -> str:
    community = place_queries.community(place)
    by = get_actor_or_none()
    listings = queries.list_for_community(community.id, by.id if by else None, now())
    return render_template("execution/activities/list.html", place=community, reader=by, listings=listings)


@bp.get("/projects/<code>/activities/<int:number>")
@allow("project.read")
def show_activity(code: str, number: int) -> str:
    return _render_activity(project_queries.project(code), number)


@bp.post("/projects/<code>/activities/<int:number>/<any(join,leave,arrive,satisfied,dissatisfied):response>")
@allow("project.join_activity")
def respond_to_activity(code: str, number: int, response: str) -> ResponseReturnValue:
    """Sign up, cancel, check in or rate, with one button."""
    project = project_queries.project(code)
    entry_code = request.form.get("resident") or None

    def save_response(at: datetime) -> None:
        resident = require_assisted_resident(entry_code)
        activity = queries.get_activity(project, number)
        _RESPONSES[response](get_actor(), activity, at, entry=resident.entry if resident else None)

    return handle_form(
        None,
        save_response,
        partial(_render_activity, project, number),
        url_for("projects.show_activity", code=code, number=number, resident=entry_code, done=response),
        within=begin_write,  # each is idempotent, and an old page must be able to sign up again
    )


def _render_activity(project: Project, number: int, refused: Refused | None = None) -> str:
    by = get_actor_or_none()
    resident = helped(request.values.get("resident")) if by and is_worker(by, project.path) else None
    person_id = resident.entry.person_id if resident else by.id if by else None
    listings = queries.list_for_project(project, person_id, now())
    listing = require_found(
        next((row for row in listings if row.activity.number == number), None), rules.NOT_FOUND
    )
    activity = listing.activity
    is_organiser = organisers.is_organiser(by, project)
    return render_template(
        "execution/activities/activity.html",
        project=project,
        listing=listing,
        activity=activity,
        others=[row for row in listings if row is not listing and not row.is_over],
        reason=_(rules.CAUSES[activity.cause]) if activity.cause else activity.reason_told,
        reader=by,
        resident=resident,
        keeps_list=is_organiser or organisers.is_host(by, activity),
        may_change=is_organiser and actions.can_schedule(project),
        extra=format_refusal_lines(refused),
    )


@bp.app_template_global()
def load_project_activities(project: Project) -> dict[str, Any]:
    """Return the reader, a service's activities as they see them, and whether they may add one."""
    by = get_actor_or_none()
    is_organiser = organisers.is_organiser(by, project)
    return {
        "reader": by,
        "listings": queries.list_for_project(project, by.id if by else None, now()),
        "is_organiser": is_organiser,
        "may_schedule": is_organiser and actions.can_schedule(project),
    }
