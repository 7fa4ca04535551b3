"""What only a person can check in a community's year: whom to ask, where to go, and pictures side by side."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date, datetime

from flask import render_template, request

from micro_projects.community.files.rules import READERS
from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.execution.project.models import Project
from micro_projects.kernel.clock import midnight
from micro_projects.supervision.audits import field_check_queries
from micro_projects.supervision.audits.blueprint import bp
from micro_projects.web.access import allow, permit
from micro_projects.web.context import get_actor, now
from micro_projects.web.formatting import ZONE


@bp.get("/c/<place>/calls")
@allow("audit.read")
def show_calls(place: str) -> str:
    """Show the printable list of people to ask and places to visit for a ``year``."""
    community, year, span = _read_year(place, "audit.read")
    return render_template(
        "supervision/audits/calls.html",
        place=community,
        year=year,
        members=field_check_queries.pick_members(community.id, span, get_actor().id),
        residents=field_check_queries.pick_newcomers(community.id, span),
        sites=field_check_queries.pick_sites(community.id, span),
    )


@bp.get("/c/<place>/pictures")
@allow("audit.compare_pictures")
def compare_pictures(place: str) -> str:
    """Show a ``year``'s signed sheets and board photos, each with the date that it should bear."""
    community, year, span = _read_year(place, "audit.compare_pictures")
    return render_template(
        "supervision/audits/pictures.html",
        place=community,
        year=year,
        sheets=field_check_queries.list_sheets(community.id, span),
        photos=field_check_queries.list_board_photos(community.id, span),
        opens_scans=get_actor().holds(READERS | {"council_member"}, community.path),
    )


@bp.app_template_global()
def list_projects_under_warranty(place_id: int) -> Sequence[Project]:
    """Return a community's projects that their builder must still repair, for whoever orders a repair."""
    return field_check_queries.list_covered_projects(place_id, now().astimezone(ZONE).date())


def _read_year(place: str, permission: str) -> tuple[Place, int, tuple[datetime, datetime]]:
    """Return the permitted community and the requested year, by default this one, with its start and end."""
    community = place_queries.community(place)
    permit(get_actor(), permission, community.id, community.path)
    this_year = now().astimezone(ZONE).year
    year = min(max(request.args.get("year", this_year, type=int), 2000), this_year)
    return community, year, (midnight(date(year, 1, 1), ZONE), midnight(date(year + 1, 1, 1), ZONE))
