"""The public page of a year's budget and batches."""

from __future__ import annotations

from typing import Any

from flask import render_template

from micro_projects.community.places import queries as places
from micro_projects.cycles import queries as cycles
from micro_projects.cycles.rules import NO_CYCLE, STATES
from micro_projects.execution.funds.blueprint import bp
from micro_projects.execution.funds.statement.total_queries import load_totals
from micro_projects.execution.funds.year import queries
from micro_projects.kernel.refusal import require
from micro_projects.web.access import allow


@bp.get("/c/<place>/<int:year>/batches")
@allow("funds.read")
def year_budget(place: str, year: int) -> Any:
    """Show the year's budget, what each batch has used and what is left."""
    community = places.community(place)
    batches = cycles.list_batches(community.id, year)
    require(batches, NO_CYCLE)
    return render_template(
        "execution/funds/year.html",
        place=community,
        year=year,
        batches=batches,
        states=STATES,
        by_batch=load_totals([one.id for one in batches]),
        totals=queries.load_year_totals(community.id, year),
    )
