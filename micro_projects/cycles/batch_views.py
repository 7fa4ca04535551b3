"""The form that opens a year's next batch."""

from __future__ import annotations

from datetime import timedelta

from flask import render_template, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import actions, batch_actions, queries
from micro_projects.cycles.blueprint import bp
from micro_projects.cycles.forms import NextBatch
from micro_projects.cycles.models import Cycle
from micro_projects.kernel.batch import make_slug
from micro_projects.kernel.refusal import require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.preview import publish

DEFAULT_WINDOW = timedelta(days=14)


@bp.route("/c/<place>/<int:year>/batches/new", methods=["GET", "POST"])
@allow("cycle.open_batch")
def next_batch(place: str, year: int) -> ResponseReturnValue:
    community = place_queries.community(place)
    actor = get_actor()
    require(may(actor, "cycle.open_batch", community.id, community.path), NOT_ALLOWED)
    previous = actions.get_latest_batch(community, year, now())
    first_day = batch_actions.find_first_day(previous, now())
    form = NextBatch(cut_off=first_day + DEFAULT_WINDOW)
    return handle_form(
        form,
        lambda at: batch_actions.open_next_batch(actor, community, year, form.cut_off.data, at),
        lambda refused: render_template(
            "cycles/next_batch.html",
            form=form,
            place=community,
            previous=previous,
            needs_notice=batch_actions.needs_notice(previous),
            first_day=first_day,
            slug=make_slug(year, queries.get_next_batch_number(community.id, year)),
            may_plan=may(actor, "cycle.plan", community.id, community.path),
            extra=format_refusal_lines(refused),
        ),
        lambda cycle: url_for("front.cycle", **cycle.url_args),
        within=publish,
    )


@bp.app_template_global()
def next_batch_url(cycle: Cycle) -> str:
    """Return the URL of the form if the user may add a batch to this cycle's year, else ""."""
    allowed = may(get_actor_or_none(), "cycle.open_batch", cycle.place_id, cycle.path)
    if not allowed or cycle.pack_hash is None or queries.is_year_over(cycle, now()):
        return ""
    return url_for("cycles.next_batch", place=cycle.url_args["place"], year=cycle.year)
