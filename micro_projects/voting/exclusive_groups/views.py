"""The moderator's routes for exclusive groups."""

from __future__ import annotations

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import Refused, require
from micro_projects.voting.blueprint import bp
from micro_projects.voting.exclusive_groups.forms import GroupForm
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.transactions import begin_write
lazy from micro_projects.voting.exclusive_groups import actions, queries


@bp.get("/c/<place>/<cycle:year>/groups")
@allow("ballot.group")
def groups(place: str, year: Slug) -> ResponseReturnValue:
    return _render_groups(place, _require_managed_cycle(place, year), GroupForm(formdata=None), None)


def _require_managed_cycle(place: str, year: Slug) -> Cycle:
    cycle = cycle_queries.cycle(place, year)
    require(may(get_actor(), "ballot.group", cycle.place_id, cycle.path), NOT_ALLOWED)
    return cycle


def _render_groups(place: str, cycle: Cycle, form: GroupForm, refused: Refused | None) -> ResponseReturnValue:
    form.offer(queries.list_ungrouped_proposals(cycle.id))
    page = render_template(
        "voting/groups.html",
        form=form,
        cycle=cycle,
        place=place_queries.community(place),
        groups=queries.list_active_groups(cycle.id),
        frozen=queries.is_frozen(cycle.id),
        refused=format_refusal_lines(refused),
    )
    return (page, refused.refusal.status if refused else 422) if refused or form.errors else page


@bp.post("/c/<place>/<cycle:year>/groups")
@allow("ballot.group")
def make_group(place: str, year: Slug) -> ResponseReturnValue:
    cycle = _require_managed_cycle(place, year)
    form = GroupForm()
    return handle_form(
        form,
        lambda at: actions.make(get_actor(), cycle, form.reason.data, form.proposals.data, at),
        lambda refused: _render_groups(place, cycle, form, refused),
        url_for("voting.groups", place=place, year=year),
    )


@bp.post("/c/<place>/<cycle:year>/groups/<int:number>/end")
@allow("ballot.ungroup")
def end_group(place: str, year: Slug, number: int) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    with begin_write() as at:
        actions.end(get_actor(), cycle, queries.group_or_404(cycle.id, number), at)
    return redirect(url_for("voting.groups", place=place, year=year), 303)
