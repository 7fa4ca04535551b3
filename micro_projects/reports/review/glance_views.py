"""The grid of a year's projects: on the auditor's first page or, for a large area, on a page of its own."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.reports.blueprint import bp
from micro_projects.reports.review.glance import Glance, is_large, load_glance
from micro_projects.reports.scope import Scope, load_scope, load_years
from micro_projects.supervision.audits.flags.lead_views import read_selection
from micro_projects.supervision.audits.flags.peers.cache import LIFETIME
from micro_projects.supervision.audits.queue.leads import QueuedLead, load_leads
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor, now


@dataclass(frozen=True, slots=True)
class _Grid:
    """The area and year shown, and the others that the auditor can choose."""

    scope: Scope
    areas: Sequence[Place]
    years: Sequence[int]
    glance: Glance | None = None


@bp.app_template_global()
def load_audit_grid(paths: Sequence[str], leads: Sequence[QueuedLead]) -> _Grid | None:
    """Return the grid for the auditor's first page; for a large area, without its projects."""
    grid = _choose_grid(paths)
    return grid if grid is None or is_large(grid.scope) else _fill_grid(grid, leads)


@bp.get("/audit/grid")
@allow("audit.read")
def review_grid() -> ResponseReturnValue:
    """Show the grid alone, with the leads that the first page has just found."""
    selection = read_selection()
    grid = _choose_grid(selection.paths)
    if grid is None:
        return redirect(url_for("audits.desk", **selection.args))
    at = now()
    leads, _found_at = load_leads(
        get_actor(), selection.paths, selection.period, at, reuse_since=at - LIFETIME
    )
    return render_template("reports/review/grid.html", **selection.context, grid=_fill_grid(grid, leads))


def _choose_grid(paths: Sequence[str]) -> _Grid | None:
    """Return the requested area and year, by default the first area with projects in its latest year with any."""
    areas = [place for place in map(place_queries.at, sorted(paths)) if place.level != "grid"]
    for place in sorted(areas, key=lambda area: area.code != request.args.get("area")):
        if years := [year for year, has_projects in load_years(place).items() if has_projects]:
            year = request.args.get("year", 0, type=int)
            return _Grid(load_scope(place.code, year if year in years else years[0]), areas, years)
    return None


def _fill_grid(grid: _Grid, leads: Sequence[QueuedLead]) -> _Grid:
    return _Grid(grid.scope, grid.areas, grid.years, load_glance(grid.scope, leads, now()))
