"""Views for setting a proposal's map position by click or grid choice, without JavaScript."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import render_template, url_for
from flask.typing import ResponseReturnValue
from wtforms.fields import SelectChoice

from micro_projects.community.places import map_queries
from micro_projects.community.places.map_queries import Edition
from micro_projects.kernel.refusal import Refused, require_found
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.locations import actions, queries, rules
from micro_projects.proposals.locations.forms import SIZES, PointForm
from micro_projects.proposals.locations.queries import Point
from micro_projects.proposals.proposal import page_queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.transitions import is_worker, require_author
from micro_projects.proposals.views import address
from micro_projects.web.access import allow
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.optimistic_lock import Values, guard_edit, record_values


@bp.get("/proposals/<code>/point")
@allow("proposal.set_point")
def point(code: str) -> ResponseReturnValue:
    return _render_location_page(PointForm(), code)


@bp.post("/proposals/<code>/point")
@allow("proposal.set_point")
def set_point(code: str) -> ResponseReturnValue:
    form = PointForm()
    details = page_queries.load_proposal_page(code)
    map_ = _require_map(details.proposal)
    form.grid.choices = _build_grid_choices(map_)
    if not form.validate() or not form.says_something():
        return _render_location_page(form, code), 422

    @guard_edit(form, lambda: _read_position(queries.newest(details.proposal.id)))
    def save(at: datetime) -> None:
        actions.set_point(get_actor(), details.proposal, form.where(map_.drawing.to), at)

    return handle_form(
        None,
        save,
        lambda refused: _render_location_page(form, code, format_refusal_lines(refused)),
        address(code),
    )


def _render_location_page(form: PointForm, code: str, extra: Any = ()) -> str:
    details = page_queries.load_proposal_page(code)
    proposal = details.proposal
    by = get_actor()
    require_author(by, proposal)
    refusal = rules.find_timing_refusal(proposal.state, author=not is_worker(by, proposal.path))
    if refusal:
        raise Refused(refusal)
    map_ = _require_map(proposal)
    current_point = queries.newest(proposal.id)
    record_values(_read_position(current_point))
    form.grid.choices = _build_grid_choices(map_)
    if current_point and not form.is_submitted():
        form.grid.data = current_point.grid
    text = details.version or details.draft
    return render_template(
        "proposals/point.html",
        sheet=details,
        proposal=proposal,
        form=form,
        map=map_,
        current_point=current_point,
        spot=spot(map_, current_point),
        location=text.location if text else "",
        sizes=SIZES,
        size=form.shown_size(),
        extra=list(extra),
        here=url_for("proposals.point", code=code),
    )


def _read_position(current: Point | None) -> Values:
    return {"position": repr((current.lon, current.lat, current.grid)) if current else ""}


def spot(map_: Edition, point_: Point | None) -> tuple[int, int] | None:
    """Return a point's coordinates in the map drawing, or None if it has no exact position."""
    if point_ is None or point_.lon is None or point_.lat is None:
        return None
    return map_.drawing.to.place(point_.lon, point_.lat)


def _require_map(proposal: Proposal) -> Edition:
    return require_found(map_queries.in_force(proposal.place_id), rules.NO_MAP)


def _build_grid_choices(map_: Edition) -> list[SelectChoice]:
    return [SelectChoice(code, grid.said()) for code, grid in map_.grids.items()]
