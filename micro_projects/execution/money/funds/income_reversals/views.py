"""Views listing recorded income and for proposing, confirming and rejecting its reversal."""

from __future__ import annotations

from collections.abc import Callable
from datetime import datetime
from typing import Any

from flask import render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.people import second_person
from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.funds.blueprint import bp
from micro_projects.execution.money.funds.correctable_days import MoneyDay
from micro_projects.execution.money.funds.form_handling import build_breadcrumbs, handle_funds_form
from micro_projects.execution.money.funds.forms import ReversalReasonForm
from micro_projects.execution.money.funds.rules import ACT_WORDS
from micro_projects.kernel.batch import Slug
from micro_projects.kernel.refusal import require
from micro_projects.web import context
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.forms import Form
from micro_projects.web.optimistic_lock import record_version, require_unchanged
lazy from micro_projects.execution.money.funds.income_reversals import actions, queries, rules


@bp.get("/c/<place>/<cycle:year>/money/strikes")
@allow("funds.read")
def strikes(place: str, year: Slug) -> str:
    """List a cycle's reversible and reversed income entries, newest first, optionally for one project."""
    community = place_queries.place(place)
    cycle = cycle_queries.cycle(place, year)
    project_code = request.args.get("project", "")
    entries = [
        entry for entry in queries.of_cycle(cycle.id) if project_code in ("", entry.first.subject.code)
    ][::-1]
    return render_template(
        "execution/funds/income_reversals.html",
        trail=build_breadcrumbs(community, year),
        url_args={"place": place, "year": year},
        entries=entries,
        contradicted=queries.contradicted_by_bank(cycle, entries),
        acts=ACT_WORDS,
    )


@bp.get("/c/<place>/<cycle:year>/money/strikes/<int:number>")
@allow("funds.read")
def strike(place: str, year: Slug, number: int) -> str:
    """Show an income entry, its reversal status and the actions open to the viewer."""
    cycle = cycle_queries.cycle(place, year)
    actor = get_actor_or_none()
    entry = queries.income_entry(cycle.id, number)
    decides = may(actor, "funds.confirm_strike", cycle.place_id, cycle.path)
    may_confirm = queries.may_confirm(actor, cycle, entry, context.now())
    obstacle = queries.obstacle(cycle, entry) if decides and not entry.is_struck else None
    if may_confirm and entry.open and not obstacle:
        obstacle = second_person.find_obstacle(
            get_actor(), [entry.open.proposed_by], context.now(), rules.OTHER_PERSON
        )
    return render_template(
        "execution/funds/income_reversal.html",
        trail=_build_reversal_breadcrumbs(place, year),
        url_args={"place": place, "year": year, "number": number},
        income=entry,
        contradicted=queries.contradicted_by_bank(cycle, [entry]),
        obstacle=format_refusal_lines(obstacle),
        may_propose=may(actor, "funds.propose_strike", cycle.place_id, cycle.path),
        may_confirm=may_confirm,
        day_record={"code": entry.first.subject.code, "kind": MoneyDay.kind, "number": number}
        if decides and entry.first.posting.happened_at and not entry.is_struck
        else None,
        may_decline=queries.may_decline(actor, cycle, entry, context.now()),
        acts=ACT_WORDS,
    )


def _build_reversal_breadcrumbs(place: str, year: Slug) -> list[tuple[str, str]]:
    crumb = (_("错账更正"), url_for("funds.strikes", place=place, year=year))
    return [*build_breadcrumbs(place_queries.place(place), year), crumb]


def _handle_reversal_form(
    place: str,
    year: Slug,
    number: int,
    act: str,
    form: Form,
    action: Callable[[Cycle, datetime], Any],
    **page_context: Any,
) -> ResponseReturnValue:
    """Show or process a form about reversing the ledger income entry `number`, after checking the permission `act`.

    `action` runs on a valid POST, unless another reversal was proposed after the page was shown.
    """
    cycle = cycle_queries.cycle(place, year)
    require(may(get_actor(), act, cycle.place_id, cycle.path), NOT_ALLOWED)
    entry = queries.income_entry(cycle.id, number)
    require(entry.open or act == "funds.propose_strike", rules.NOT_OPEN)
    record_version(len(entry.strikes))

    def run_if_unchanged(now: datetime) -> None:
        """Refuse if a reversal of the entry was proposed after the page was loaded."""
        require_unchanged(len(queries.income_entry(cycle.id, number).strikes))
        action(cycle, now)

    return handle_funds_form(
        form,
        run_if_unchanged,
        url_for("funds.strike", place=place, year=year, number=number),
        template="execution/funds/income_reversal_form.html",
        trail=_build_reversal_breadcrumbs(place, year),
        income=entry,
        acts=ACT_WORDS,
        **page_context,
    )


@bp.route("/c/<place>/<cycle:year>/money/strikes/<int:number>/new", methods=["GET", "POST"])
@allow("funds.propose_strike")
def propose_strike(place: str, year: Slug, number: int) -> ResponseReturnValue:
    form = ReversalReasonForm()
    return _handle_reversal_form(
        *(place, year, number, "funds.propose_strike", form),
        lambda cycle, now: actions.propose(get_actor(), cycle, number, form.reason.data or "", now),
        title=_("冲销第%(n)d号账目", n=number),
        lede=_(
            "经另一人确认后，系统将用一笔等额的反向账目抵销原账目并予以公开，原账目仍保留。如有实际到账的款项，"
            "请重新登记。"
        ),
        label=_("提出冲销"),
    )


@bp.route("/c/<place>/<cycle:year>/money/strikes/<int:number>/confirm", methods=["GET", "POST"])
@allow("funds.confirm_strike")
def confirm_strike(place: str, year: Slug, number: int) -> ResponseReturnValue:
    return _handle_reversal_form(
        *(place, year, number, "funds.confirm_strike", Form()),
        lambda cycle, now: actions.confirm(get_actor(), cycle, number, now),
        title=_("确认冲销第%(n)d号账目", n=number),
        lede=_("请核对银行流水和凭据。确认后将全额冲销，并连同理由公开。"),
        label=_("确认有误并冲销"),
    )


@bp.route("/c/<place>/<cycle:year>/money/strikes/<int:number>/decline", methods=["GET", "POST"])
@allow("funds.confirm_strike")
def decline_strike(place: str, year: Slug, number: int) -> ResponseReturnValue:
    form = ReversalReasonForm()
    return _handle_reversal_form(
        *(place, year, number, "funds.confirm_strike", form),
        lambda cycle, now: actions.decline(get_actor(), cycle, number, form.reason.data or "", now),
        title=_("不予冲销第%(n)d号账目", n=number),
        lede=_("原登记仍然有效，账目不变。"),
        label=_("退回，不冲销"),
    )
