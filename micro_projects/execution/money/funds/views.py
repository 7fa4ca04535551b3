"""Public views of a cycle's money and postings."""

from __future__ import annotations

from typing import Any

from flask import render_template, request, url_for

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.disclosure.log.models import LogEntry
from micro_projects.execution.money.funds import months, queries, rules
from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.form_handling import build_breadcrumbs, titles
from micro_projects.execution.money.funds.freezes import queries as freeze_queries
from micro_projects.execution.money.funds.freezes import rules as freeze_rules
from micro_projects.execution.money.funds.statement import closing_queries, total_queries
from micro_projects.execution.money.funds.statement.calculation import add_up
from micro_projects.execution.money.funds.statement.summaries import (
    describe_unconfirmed,
    describe_use,
    flow_chart_data,
    translate_figure_label,
)
from micro_projects.execution.money.funds.statement.totals import compute_totals
from micro_projects.execution.money.funds.top_ups import queries as top_up_queries
from micro_projects.execution.money.funds.year import open_items
from micro_projects.kernel.batch import Slug
from micro_projects.web import formatting, paging
from micro_projects.web.access import allow, may
from micro_projects.web.context import get_actor_or_none

NEWEST = 5
"""The number of postings shown on the overview page."""


@bp.get("/c/<place>/<cycle:year>/money")
@allow("funds.read")
def money(place: str, year: Slug) -> str:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    actor = get_actor_or_none()
    statement = add_up(closing_queries.flow_totals(cycle.id))
    positions = open_items.list_positions([cycle.id]) if statement.projects else []
    return render_template(
        "execution/funds/money.html",
        place=community,
        cycle=cycle,
        totals=compute_totals(statement),
        positions=positions,
        summary=describe_use(statement, year, cycle.label),
        sending=open_items.sum_sending(positions) if statement.balances["paid"] else None,
        unconfirmed=describe_unconfirmed(total_queries.find_unconfirmed_grant(cycle.id))
        if community.uses("bank")
        else "",
        flow=flow_chart_data(statement),
        freezes=[row for row in freeze_queries.of_cycle(cycle.id) if row.freeze.confirmed_by],
        in_force=freeze_rules.IN_FORCE,
        closings=closing_queries.closings(cycle.id),
        top_ups=top_up_queries.list_changes(cycle.id),
        may_cut=cycle.state in ("open", "ended")
        and may(actor, "funds.record_top_up", cycle.place_id, cycle.path),
        may_top_up=cycle.state == "open" and may(actor, "funds.record_top_up", cycle.place_id, cycle.path),
        may_record_instalment=may(actor, "funds.record_instalment", cycle.place_id, cycle.path),
        may_freeze=may(actor, "funds.ask_freeze", cycle.place_id, cycle.path),
        lines=queries.postings(cycle.id, limit=NEWEST),
        month_name=formatting.month,
        accounts=rules.ACCOUNTS,
        acts=rules.ACT_WORDS,
    )


@bp.get("/c/<place>/<cycle:year>/money/postings")
@allow("funds.read")
def postings(place: str, year: Slug) -> str:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    month = request.args.get("month", "")
    project_code = request.args.get("project", "")[:80]
    span = months.parse_month(month)
    before = paging.after_id("before")
    rows = queries.postings(cycle.id, before=before, limit=paging.SIZE + 1, about=project_code, span=span)
    page = paging.page(rows, key=lambda line: line.number)
    url_args: dict[str, Any] = {
        "place": place,
        "year": year,
        "month": month if span else None,
        "project": project_code or None,
    }
    time_range = queries.posting_time_range(cycle.id)
    return render_template(
        "execution/funds/postings.html",
        trail=build_breadcrumbs(community, year),
        place=community,
        year=year,
        month_name=formatting.month,
        lines=page.rows,
        months=[start for start, _end in months.between(*time_range)] if time_range else [],
        projects=titles(cycle.id),
        month=span[0] if span else None,
        project_code=project_code,
        accounts=rules.ACCOUNTS,
        acts=rules.ACT_WORDS,
        next_url=url_for("funds.postings", **url_args, before=page.next_key) if page.next_key else "",
        first_url=url_for("funds.postings", **url_args) if before else "",
    )


@bp.app_template_global()
def find_later_bookings_url(entry: LogEntry) -> str:
    """Return the address of a signed month's postings, if papers have added to them since."""
    closing = closing_queries.find_month(entry.log_id, entry.index)
    if closing is None or not queries.count_booked_later(
        closing.cycle_id, closing.starts_at, closing.ends_at
    ):
        return ""
    month = f"{closing.starts_at.astimezone(formatting.ZONE):%Y-%m}"
    return url_for("funds.postings", **cycle_queries.by_id(closing.cycle_id).url_args, month=month)


bp.add_app_template_global(translate_figure_label, "figure_label")
bp.add_app_template_global(top_up_queries.name_donors)
