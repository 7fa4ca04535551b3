"""The public page of a year's budget and batches."""

from __future__ import annotations

from datetime import date

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.rules import NO_CYCLE, STATES
from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.form_handling import build_breadcrumbs
from micro_projects.execution.money.funds.forms import RecordReturn
from micro_projects.execution.money.funds.instalments.queries import sum_received
from micro_projects.execution.money.funds.statement import closing_actions
from micro_projects.execution.money.funds.statement.total_queries import load_totals
from micro_projects.execution.money.funds.year import open_items, queries
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import require
from micro_projects.web import context
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.form_handling import handle_form
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import translate_message
from micro_projects.web.preview import publish
lazy from micro_projects.execution.money.funds.year import obstacle_queries, return_actions


@bp.get("/c/<place>/<int:year>/batches")
@allow("funds.read")
def year_budget(place: str, year: int) -> str:
    """Show the year's budget, what each batch has used, what is open and what keeps the year from closing."""
    community = place_queries.community(place)
    batches = cycle_queries.list_batches(community.id, year)
    require(batches, NO_CYCLE)
    finished = all(batch.state in ("ended", "dropped") for batch in batches)
    may_close = finished and may(get_actor_or_none(), "funds.close_year_early", community.id, community.path)
    positions = open_items.list_positions([batch.id for batch in batches])
    is_closed = queries.is_closed(batches[0].id)
    return render_template(
        "execution/funds/year.html",
        place=community,
        year=year,
        batches=batches,
        may_close=may_close and bool(queries.list_closable(None, batches[0].id)),
        states=STATES,
        is_closed=is_closed,
        may_compare=may(get_actor_or_none(), "bank.compare", community.id, community.path),
        may_record_instalment=may(
            get_actor_or_none(), "funds.record_instalment", community.id, community.path
        ),
        may_return=may(get_actor_or_none(), "funds.record_return", community.id, community.path),
        is_ending=finished or context.now().astimezone(ZONE).date() >= date(year, 12, 1),
        positions=positions,
        obstacles=[] if is_closed else obstacle_queries.list_obstacles(batches, context.now()),
        translate=translate_message,
        open_items=open_items.list_open_items(positions),
        sending=open_items.sum_sending(positions),
        sending_by_batch={
            batch.id: open_items.sum_sending(
                [position for position in positions if position.cycle_id == batch.id]
            )
            for batch in batches
        },
        received=sum_received([batches[0].id]),
        by_batch=load_totals([batch.id for batch in batches]),
        totals=queries.load_year_totals(community.id, year),
    )


@bp.route("/c/<place>/<int:year>/batches/return", methods=["GET", "POST"])
@allow("funds.record_return")
def record_return(place: str, year: int) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    require(may(get_actor(), "funds.record_return", cycle.place_id, cycle.path), NOT_ALLOWED)
    unspent = queries.load_year_totals(cycle.place_id, year).unspent
    form = RecordReturn(amount=unspent)
    back = url_for("funds.year_budget", place=place, year=year)
    return handle_form(
        form,
        lambda now: return_actions.record_return(
            get_actor(), cycle, form.amount.data or ZERO, form.sent_on.data, form.voucher.data, now
        ),
        lambda refused: render_template(
            "execution/funds/form.html",
            form=form,
            back=back,
            extra=format_refusal_lines(refused),
            title=_("登记结余退回财政"),
            lede=_(
                "未使用结余共%(sum)s。请在实际退回后按凭证登记，可分次登记。以下三项和您的姓名将立即公开。",
                sum=unspent,
            ),
            label=_("登记并公开"),
            trail=build_breadcrumbs(place_queries.place(place), year),
        ),
        back,
    )


@bp.post("/c/<place>/<int:year>/batches/close")
@allow("funds.close_year_early")
def close_year(place: str, year: int) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    with publish() as now:
        closing_actions.close_year_early(get_actor(), cycle, now)
    return redirect(url_for("funds.year_budget", place=place, year=year), 303)
