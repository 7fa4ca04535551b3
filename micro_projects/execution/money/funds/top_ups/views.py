"""Views to record, show, confirm and reject top-ups, gifts and budget cuts."""

from __future__ import annotations

from datetime import datetime

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.labels import format_period
from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.funds import two_person_rule
from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.form_handling import (
    build_breadcrumbs,
    build_year_breadcrumbs,
    handle_funds_form,
)
from micro_projects.execution.money.funds.forms import RecordCut, RecordGift, RecordTopUp
from micro_projects.execution.money.funds.pledges import queries as pledge_queries
from micro_projects.execution.money.funds.top_ups import queries, rules
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.refusal import require
from micro_projects.web import context
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.preview import DECLINE_IS_FINAL, add_warning, publish
lazy from micro_projects.execution.money.funds.top_ups import actions, cut_queries


@bp.route("/c/<place>/<cycle:year>/money/top-ups/new", methods=["GET", "POST"])
@allow("funds.record_top_up")
def new_top_up(place: str, year: Slug) -> ResponseReturnValue:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    form = RecordTopUp()
    require(may(get_actor(), "funds.record_top_up", cycle.place_id, cycle.path), NOT_ALLOWED)

    def record_top_up(now: datetime) -> int:
        amount = form.amount.data or ZERO
        document = form.document.data or ""
        reason = form.reason.data or ""
        return actions.record(
            get_actor(), cycle, amount, document, reason, now, day=form.happened_on.data
        ).number

    return handle_funds_form(
        form,
        record_top_up,
        url_for("funds.money", place=place, year=year),
        then=lambda number: url_for("funds.top_up", place=place, year=year, number=number),
        title=_("登记%(cycle)s的追加拨款", cycle=format_period(year)),
        lede=_("请按区里的拨款文件登记，经另一部门人员确认后计入年度资金并公开。"),
        label=_("登记并提交另一部门确认"),
        trail=build_breadcrumbs(community, year),
    )


@bp.get("/c/<place>/<int:year>/gifts")
@allow("funds.read")
def show_gifts(place: str, year: int) -> str:
    """List a year's gifts, and lead staff to the form for either kind."""
    community = place_queries.place(place)
    batches = cycle_queries.list_batches(community.id, cycle_queries.cycle(place, year).year)
    batch_ids = [batch.id for batch in batches]
    may_agree = may(get_actor_or_none(), "funds.agree", community.id, community.path)
    return render_template(
        "execution/funds/gifts.html",
        trail=build_year_breadcrumbs(community, year),
        year=year,
        gifts=queries.list_gifts(batch_ids),
        contributions=pledge_queries.list_contributions(batch_ids),
        open_batch=next((batch for batch in reversed(batches) if batch.state == "open"), None),
        may_record=may(get_actor_or_none(), "funds.record_top_up", community.id, community.path),
        may_agree=may_agree,
        projects=pledge_queries.list_running_projects(batch_ids) if may_agree else [],
    )


@bp.route("/c/<place>/<cycle:year>/money/gifts/new", methods=["GET", "POST"])
@allow("funds.record_top_up")
def record_gift(place: str, year: Slug) -> ResponseReturnValue:
    cycle = cycle_queries.cycle(place, year)
    require(may(get_actor(), "funds.record_top_up", cycle.place_id, cycle.path), NOT_ALLOWED)
    form = RecordGift()
    return handle_funds_form(
        form,
        lambda now: (
            actions.record(
                get_actor(),
                cycle,
                form.amount.data or ZERO,
                document=form.document.data,
                reason=form.reason.data,
                now=now,
                donor=form.donor.data,
                day=form.happened_on.data,
            ).number
        ),
        url_for("funds.show_gifts", place=place, year=cycle.year),
        then=lambda number: url_for("funds.top_up", number=number, **cycle.url_args),
        title=_("登记给年度资金的捐赠"),
        lede=_("已到账、不指定项目的捐赠在此登记。经另一人确认后，计入年度资金并公开。"),
        label=_("登记并提请确认"),
        trail=build_breadcrumbs(place_queries.place(place), year),
    )


@bp.route("/c/<place>/<cycle:year>/money/cuts/new", methods=["GET", "POST"])
@allow("funds.record_top_up")
def record_cut(place: str, year: Slug) -> ResponseReturnValue:
    cycle = cut_queries.find_granted_batch(cycle_queries.cycle(place, year))
    require(may(get_actor(), "funds.record_top_up", cycle.place_id, cycle.path), NOT_ALLOWED)
    form = RecordCut()
    return handle_funds_form(
        form,
        lambda now: (
            actions.record(
                get_actor(),
                cycle,
                form.amount.data or ZERO,
                document=form.document.data,
                reason=form.reason.data,
                now=now,
                is_cut=True,
                day=form.happened_on.data,
            ).number
        ),
        url_for("funds.money", place=place, year=year),
        then=lambda number: url_for("funds.top_up", number=number, **cycle.url_args),
        title=_("登记资金调减或收回"),
        lede=_(
            "上级压减预算，或在年度结账前收回余款的，在此登记。目前最多可以调减%(limit)s。",
            limit=cut_queries.find_largest_cut(cycle),
        ),
        label=_("登记并提请确认"),
        trail=build_breadcrumbs(place_queries.place(place), year),
    )


@bp.get("/c/<place>/<cycle:year>/money/top-ups/<int:number>")
@allow("funds.read")
def top_up(place: str, year: Slug, number: int) -> str:
    """Show a top-up; until it is posted, only district and finance staff can see it."""
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    row = queries.by_number(cycle.id, number)
    is_staff = _can_confirm_top_ups(cycle)
    require(is_staff or row.state == "posted", rules.NO_TOP_UP)
    obstacle, may_send_back = None, False
    if is_staff and row.state == "recorded":
        by, now = get_actor(), context.now()
        obstacle = two_person_rule.find_obstacle(by, cycle.path, row.office, row.recorded_by, now)
        may_send_back = not obstacle or two_person_rule.may_send_back(by, row.recorded_by, now)
    return render_template(
        "execution/funds/cut.html" if row.is_cut else "execution/funds/top_up.html",
        limit=cut_queries.find_largest_cut(cycle) if row.is_cut and row.state == "recorded" else None,
        trail=build_breadcrumbs(community, year),
        place=community,
        cycle=cycle,
        top_up=row,
        is_reversed=row.state == "posted" and row not in queries.list_changes(cycle.id),
        is_staff=is_staff,
        is_recorder=is_staff and get_actor().id == row.recorded_by,
        may_confirm=is_staff and not obstacle,
        may_send_back=may_send_back,
        obstacle=format_refusal_lines(obstacle),
        states=rules.STATES,
        offices=two_person_rule.OFFICES,
    )


def _can_confirm_top_ups(cycle: Cycle) -> bool:
    return may(get_actor_or_none(), "funds.confirm_top_up", cycle.place_id, cycle.path)


@bp.post("/c/<place>/<cycle:year>/money/top-ups/<int:number>/confirm")
@allow("funds.confirm_top_up")
def confirm_top_up(place: str, year: Slug, number: int) -> ResponseReturnValue:
    with publish() as at:
        cycle = cycle_queries.cycle(place, year)
        actions.confirm(get_actor(), cycle, queries.by_number(cycle.id, number), at)
    return redirect(url_for("funds.top_up", place=place, year=year, number=number), 303)


@bp.post("/c/<place>/<cycle:year>/money/top-ups/<int:number>/decline")
@allow("funds.confirm_top_up")
def decline_top_up(place: str, year: Slug, number: int) -> ResponseReturnValue:
    with publish() as at:
        cycle = cycle_queries.cycle(place, year)
        add_warning(_(DECLINE_IS_FINAL))
        actions.decline(get_actor(), cycle, queries.by_number(cycle.id, number), at)
    return redirect(url_for("funds.top_up", place=place, year=year, number=number), 303)


@bp.app_template_global()
def label_gifts_link(cycle: Cycle) -> str:
    """Name the page of gifts for what the reader can do there."""
    acts = ("funds.agree", "funds.record_top_up")
    may_record = any(may(get_actor_or_none(), act, cycle.place_id, cycle.path) for act in acts)
    return str(_("登记捐赠或出资") if may_record else _("捐赠和出资"))
