"""Views to record, confirm and lift freezes of funds."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime

from flask import redirect, render_template, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _
from wtforms import SelectChoice

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.labels import format_period
from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.funds import two_person_rule
from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.form_handling import build_breadcrumbs, handle_funds_form, titles
from micro_projects.execution.money.funds.forms import AskFreeze, AskThaw
from micro_projects.execution.money.funds.freezes import actions, queries, rules
from micro_projects.execution.money.funds.freezes.models import MoneyFreeze
from micro_projects.execution.money.funds.pledges.queries import project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import require
from micro_projects.web import context
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.optimistic_lock import record_version, require_unchanged
from micro_projects.web.preview import DECLINE_IS_FINAL, add_warning, publish


@bp.route("/c/<place>/<cycle:year>/money/freezes/new", methods=["GET", "POST"])
@allow("funds.ask_freeze")
def new_freeze(place: str, year: Slug) -> ResponseReturnValue:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    form = AskFreeze()
    require(may(get_actor(), "funds.ask_freeze", cycle.place_id, cycle.path), NOT_ALLOWED)
    scopes = {cycle.code: _describe_freeze_scope(cycle)} | titles(cycle.id)
    form.of.choices = [SelectChoice(code, label) for code, label in scopes.items()]

    def record_freeze(now: datetime) -> int:
        owner = cycle.subject if form.of.data == cycle.code else project(form.of.data)
        document, day = form.document.data or "", form.happened_on.data
        return actions.ask(get_actor(), cycle, owner, form.ground.data, document, now, day).number

    return handle_funds_form(
        form,
        record_freeze,
        url_for("funds.money", place=place, year=year),
        then=lambda number: url_for("funds.freeze", place=place, year=year, number=number),
        title=_("登记冻结资金"),
        lede=_("请按法院或审计机关的文书登记，经财务确认后立即冻结并公开。"),
        label=_("登记，交财务确认"),
        trail=build_breadcrumbs(community, year),
    )


@bp.get("/c/<place>/<cycle:year>/money/freezes/<int:number>")
@allow("funds.read")
def freeze(place: str, year: Slug, number: int) -> str:
    """Show a court or audit freeze of funds; until it is confirmed, only district and finance staff can see it."""
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    actor = get_actor_or_none()
    row, kind, code = queries.by_number(cycle.id, number)
    is_staff = may(actor, "funds.confirm_freeze", cycle.place_id, cycle.path)
    require(is_staff or row.confirmed_by is not None, rules.NO_FREEZE)
    record_version(row.thaw_document)
    obstacle, may_send_back = None, False
    if is_staff and row.state in rules.WAITING:
        by, now = get_actor(), context.now()
        asked_by = row.thaw_asked_by if row.state == "thaw_asked" else row.asked_by
        obstacle = two_person_rule.find_obstacle(by, cycle.path, "district", asked_by, now)
        may_send_back = not obstacle or two_person_rule.may_send_back(by, asked_by, now)
    return render_template(
        "execution/funds/freeze.html",
        trail=build_breadcrumbs(community, year),
        url_args={"place": place, "year": year, "number": number},
        freeze=row,
        kind=kind,
        code=code,
        scope=_("项目%(code)s", code=code) if kind == "project" else _describe_freeze_scope(cycle),
        year=year,
        obstacle=format_refusal_lines(obstacle),
        may_send_back=may_send_back,
        may_request=may(actor, "funds.ask_freeze", cycle.place_id, cycle.path),
        is_staff=is_staff,
        rules=rules,
    )


def _describe_freeze_scope(cycle: Cycle) -> str:
    """Return what a freeze of this cycle covers: the year's money only if there is no other batch."""
    if len(cycle_queries.list_batches(cycle.place_id, cycle.year)) > 1:
        return str(_("%(cycle)s的全部资金（其他批次须分别冻结）", cycle=cycle.label))
    return str(_("%(cycle)s的全部资金（含各项目资金）", cycle=format_period(cycle.slug)))


@bp.route("/c/<place>/<cycle:year>/money/freezes/<int:number>/thaw", methods=["GET", "POST"])
@allow("funds.ask_freeze")
def ask_thaw(place: str, year: Slug, number: int) -> ResponseReturnValue:
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    form = AskThaw()
    row = queries.by_number(cycle.id, number).freeze
    require(may(get_actor(), "funds.ask_freeze", cycle.place_id, cycle.path), NOT_ALLOWED)
    return handle_funds_form(
        form,
        lambda now: actions.ask_thaw(
            get_actor(), cycle, row, form.document.data or "", now, form.happened_on.data
        ),
        url_for("funds.freeze", place=place, year=year, number=number),
        title=_("登记解冻资金"),
        lede=_("请按解除冻结的文书登记，经财务确认后立即解冻并公开。"),
        label=_("登记，交财务确认"),
        trail=build_breadcrumbs(community, year),
    )


STEPS: dict[str, Callable[[Actor, Cycle, MoneyFreeze, datetime], None]] = {
    "confirm": actions.confirm,
    "decline": actions.decline,
    "keep": actions.reject_thaw,
    "lift": actions.thaw,
}


@bp.post("/c/<place>/<cycle:year>/money/freezes/<int:number>/<any(confirm, decline, keep, lift):step>")
@allow("funds.confirm_freeze")
def decide_freeze(place: str, year: Slug, number: int, step: str) -> ResponseReturnValue:
    with publish() as at:
        cycle = cycle_queries.cycle(place, year)
        row = queries.by_number(cycle.id, number).freeze
        if row.state == "thaw_asked":
            require_unchanged(row.thaw_document)
        if step in ("decline", "keep"):
            add_warning(_(DECLINE_IS_FINAL))
        STEPS[step](get_actor(), cycle, row, at)
    return redirect(url_for("funds.freeze", place=place, year=year, number=number), 303)
