"""The public project pool, and the URL for proposing at any time of year."""

from __future__ import annotations

from urllib.parse import urlencode

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.listing.card_queries import load_pool_cards
from micro_projects.proposals.pool import queries
from micro_projects.proposals.pool.display import describe_next_batch
from micro_projects.proposals.proposal.machine import STATES
from micro_projects.web import paging
from micro_projects.web.access import allow
from micro_projects.web.context import now


@bp.get("/c/<place>/pool")
@allow("proposal.read")
def pool(place: str) -> str:
    community = place_queries.community(place)
    rows = queries.list_pooled(community.id, paging.after_id(), paging.SIZE + 1)
    return render_template(
        "proposals/pool.html",
        place=community,
        cycle=cycle_queries.find_in_force(community.id),
        page=paging.page(rows, lambda proposal: proposal.pool_number),
        cards=load_pool_cards([proposal.id for proposal in rows[: paging.SIZE]]),
        states=STATES,
        is_later_page=bool(paging.after_id()),
        next_batch=describe_next_batch(community.id, now()),
    )


@bp.get("/c/<place>/propose")
@allow("proposal.read")
def propose(place: str) -> ResponseReturnValue:
    """Redirect to the proposal form or, before the community's first cycle, to the page that explains why not."""
    cycle = cycle_queries.find_for_new_proposal(place_queries.community(place).id, now())
    if cycle is None or cycle.pack_hash is None:
        return redirect(url_for("proposals.pool", place=place), 303)
    return redirect(url_for("proposals.new", **cycle.url_args), 303)


@bp.before_app_request
def redirect_pool_code() -> ResponseReturnValue | None:
    """Keep shared links and open forms working after a batch has renumbered a pooled proposal."""
    arguments = request.view_args or {}
    code = str(arguments.get("code", ""))
    current = queries.find_current_code(code)
    if current is None or current == code or request.endpoint is None:
        return None
    url = url_for(request.endpoint, **{**arguments, "code": current})
    query = urlencode(request.args)
    return redirect(f"{url}?{query}" if query else url, 308)
