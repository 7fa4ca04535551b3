"""The grid of a year's projects: on the auditor's first page or, for a large area, on a page of its own."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.kernel.garbage_collection import pause_collection
from micro_projects.reports.blueprint import bp
from micro_projects.reports.compliance import cache
from micro_projects.reports.review.glance import Glance, is_large, load_glance
from micro_projects.reports.scope import Scope, load_scope, load_years
from micro_projects.supervision.audits import stored_results
from micro_projects.supervision.audits.flags.lead_views import read_selection
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now
lazy from micro_projects.supervision.audits.queue.leads import QueuedLead, load_last_leads


@dataclass(frozen=True, slots=True)
class Grid:
    """The area and year shown, and the others that the auditor can choose."""

    scope: Scope
    areas: Sequence[Place]
    years: Sequence[int]
    glance: Glance | None = None


@bp.app_template_global()
def load_audit_grid(paths: Sequence[str], leads: Sequence[QueuedLead]) -> Grid | None:
    """Return the grid for the auditor's first page; for a large area, without its projects."""
    grid = choose_grid(paths)
    if grid is None or is_large(grid.scope):
        return grid
    return replace(grid, glance=load_glance(grid.scope, leads, now()))


@bp.get("/audit/grid")
@allow("audit.read")
@pause_collection()
def review_grid() -> ResponseReturnValue:
    """Show the grid alone, with the same leads as the first page."""
    selection = read_selection()
    grid = choose_grid(selection.paths)
    if grid is None:
        return redirect(url_for("audits.desk", **selection.args))
    leads, found_at = load_last_leads(get_actor(), selection.paths, selection.period, now())
    lifetime = stored_results.LIFETIME if found_at else cache.LIFETIME
    grid = replace(grid, glance=load_glance(grid.scope, leads, now(), lifetime))
    return render_template("reports/review/grid.html", **selection.context, grid=grid, found_at=found_at)


def choose_grid(paths: Sequence[str]) -> Grid | None:
    """Return the requested area and year, by default the first area with projects in its latest year with any."""
    areas = [place for place in map(place_queries.at, sorted(paths)) if place.level != "grid"]
    for place in sorted(areas, key=lambda area: area.code != request.args.get("area")):
        if years := [year for year, has_projects in load_years(place).items() if has_projects]:
            year = request.args.get("year", 0, type=int)
            return Grid(load_scope(place.code, year if year in years else years[0]), areas, years)
    return None
