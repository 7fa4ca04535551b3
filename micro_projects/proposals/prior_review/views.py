"""The public page of a batch's prior review. It is entered in a bulk table."""

from __future__ import annotations

from flask import render_template

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.kernel.batch import Slug
from micro_projects.proposals.blueprint import bp
from micro_projects.proposals.prior_review import queries, rules
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor_or_none, now


@bp.get("/c/<place>/<cycle:year>/prior-review")
@allow("proposal.read")
def show_prior_review(place: str, year: Slug) -> str:
    cycle = cycle_queries.cycle(place, year)
    return render_template(
        "proposals/prior_review.html",
        place=place_queries.place(place),
        cycle=cycle,
        wait=queries.find_wait(cycle, now()),
        at=now(),
        reviews=queries.list_reviews(cycle.id),
        records=queries.list_records(cycle.id),
        review_results=rules.RESULTS,
        may_record=may(get_actor_or_none(), "proposal.prior_review", cycle.place_id, cycle.path),
    )
