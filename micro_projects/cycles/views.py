"""Views for planning and opening a cycle (C1). The cycle's own page is in `front`."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from itertools import count
from typing import Any

from flask import redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue
from flask_babel import gettext as _

from micro_projects.community.places import queries as place_queries
from micro_projects.community.places.models import Place
from micro_projects.cycles import actions, hookspecs, queries, rules, schedule
from micro_projects.cycles.blueprint import bp
from micro_projects.cycles.forms import OpenCycle, PlanCycle, build_initial_data, ruleset_to_form_data
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset import validation
from micro_projects.kernel.batch import Slug, make_slug
from micro_projects.kernel.clock import YEARS
from micro_projects.kernel.refusal import Refused, require
from micro_projects.web.access import NOT_ALLOWED, allow, may
from micro_projects.web.context import get_actor, get_actor_or_none, now
from micro_projects.web.converters import parse_integer
from micro_projects.web.errors import format_refusal_lines
from micro_projects.web.formatting import ZONE
from micro_projects.web.optimistic_lock import guard_edit, record_values
from micro_projects.web.preview import publish
from micro_projects.web.transactions import begin_write
lazy from micro_projects.cycles import plan_form_help
lazy from micro_projects.cycles.presets import DEFAULT_PRESET, build_ruleset, offer_new_rules
lazy from micro_projects.cycles.ruleset import display


@bp.get("/c/<place>/cycles/new")
@allow("cycle.plan")
def plan(place: str) -> ResponseReturnValue:
    """Show the planning form for the next year without a cycle, prefilled with the previous or default rules."""
    community = _get_permitted_community(place)
    latest = next(iter(queries.of_place(community.id)), None) if community.preset else None
    if latest and queries.is_setup_plan(community, latest):
        require(not hookspecs.check_on_agenda(latest.id), rules.ON_AGENDA)
    return _render_plan_page(_build_plan_form(community), community)


def _get_permitted_community(place: str) -> Place:
    community = place_queries.community(place)
    require(may(get_actor(), "cycle.plan", community.id, community.path), NOT_ALLOWED)
    return community


def _build_plan_form(community: Place) -> PlanCycle:
    """Build the cycle planning form for the next year without a cycle, prefilled from the rejected or previous
    cycle and overlaid with any submitted data. While the wizard's plan awaits adoption, the form edits that.
    """
    today = now().astimezone(ZONE).date()
    cycles = queries.of_place(community.id)
    if year := _get_batch_year():
        ruleset = actions.get_latest_batch(community, year, now()).pack
    elif cycles and queries.is_setup_plan(community, cycles[0]):
        return PlanCycle(data=record_values(_read_plan(cycles[0])))
    else:
        taken_years = {cycle.year for cycle in cycles if cycle.state != "dropped"}
        year = next(
            candidate for candidate in count((today + schedule.LEAD).year) if candidate not in taken_years
        )
        earlier = (
            cycle
            for cycle in cycles
            if (cycle.year, cycle.batch) == (year, 1) or (cycle.pack_hash and cycle.year < year)
        )
        preset = build_ruleset(community.preset or DEFAULT_PRESET, community.first_budget)
        ruleset = next((cycle.pack for cycle in earlier), preset)
    ruleset = offer_new_rules(ruleset, community.preset or DEFAULT_PRESET, (cycle.pack for cycle in cycles))
    earliest = schedule.find_earliest_start(ruleset, queries.ruleset_of(community.id), now())
    return PlanCycle(data=build_initial_data(year, earliest, ruleset))


def _read_plan(cycle: Cycle) -> dict[str, Any]:
    data = {"year": cycle.year, **dict(ruleset_to_form_data(cycle.pack))}
    for name, phase in queries.phases(cycle.id).items():
        data[f"{name}_from"] = phase.starts_at.astimezone(ZONE).date()
        if phase.ends_at:
            data[f"{name}_to"] = phase.ends_at.astimezone(ZONE).date() - timedelta(days=1)
    return data


def _read_latest_plan(community: Place) -> dict[str, Any]:
    cycles = queries.of_place(community.id)
    return _read_plan(cycles[0]) if cycles else {}


@bp.app_template_global()
def may_edit_plan(place: Place, cycle: Cycle) -> bool:
    return may(get_actor_or_none(), "cycle.plan", place.id, place.path) and queries.is_setup_plan(
        place, cycle
    )


def _get_batch_year() -> int | None:
    """Return the year named by ``?batch_of=``, which plans a further batch instead of a new year."""
    return parse_integer(request.args.get("batch_of", ""))


def _get_batch(form: PlanCycle, community: Place) -> int:
    return queries.get_next_batch_number(community.id, form.year.data) if _get_batch_year() else 1


def _find_previous(form: PlanCycle, community: Place) -> Cycle | None:
    """Return the cycle whose rules the plan is compared with."""
    return queries.before(community.id, make_slug(form.year.data, _get_batch(form, community)))


def _render_plan_page(form: PlanCycle, community: Place, extra: Sequence[str] = ()) -> str:
    before = _find_previous(form, community) if form.year.data in YEARS else None
    return render_template(
        "cycles/plan.html",
        form=form,
        batch_of=_get_batch_year(),
        place=community,
        previous_cycle=before,
        groups=plan_form_help.build_field_groups(form, before),
        extra=extra,
    )


@bp.post("/c/<place>/cycles/new")
@allow("cycle.plan")
def plan_post(place: str) -> ResponseReturnValue:
    """Validate the plan and show a preview; once confirmed, create the cycle and redirect to it."""
    community = _get_permitted_community(place)
    form = _build_plan_form(community)
    if not form.validate():
        return _render_plan_page(form, community), 422
    if form.back.data:
        return _render_plan_page(form, community)
    form.follow_budget()
    if form.take(validation.faults(form.pack())):
        return _render_plan_page(form, community), 422
    form.follow_cut_off()
    earliest = schedule.find_earliest_start(form.pack(), queries.ruleset_of(community.id), now())
    if (
        now().astimezone(ZONE).date() <= form.proposing_to.data < earliest
        and form.proposing_from.data <= form.proposing_to.data
    ):
        form.proposing_to.errors = [
            _(
                "因须先开会表决并公示规则，提案征集最早于%(day)s开始。请将征集截止日期调整至该日之后。",
                day=earliest.isoformat(),
            )
        ]
        return _render_plan_page(form, community), 422
    planned = (community, form.year.data, form.pack(), form.dates())
    batch = _get_batch(form, community)
    try:
        if not form.confirm.data:
            actions.require_valid_plan(*planned, now(), batch=batch)
            return _render_preview(form, community)
        with begin_write() as at, guard_edit(form, lambda: _read_latest_plan(community)):
            cycle = actions.plan(get_actor(), *planned, at, batch=batch)
    except Refused as refused:
        return _render_plan_page(form, community, format_refusal_lines(refused)), refused.refusal.status
    return redirect(url_for("front.cycle", **cycle.url_args), 303)


def _render_preview(form: PlanCycle, community: Place) -> str:
    ruleset = form.pack()
    before = _find_previous(form, community)
    return render_template(
        "cycles/preview.html",
        slug=make_slug(form.year.data, _get_batch(form, community)),
        earliest=schedule.find_earliest_start(ruleset, queries.ruleset_of(community.id), now()),
        form=form,
        batch_of=_get_batch_year(),
        place=community,
        previous_cycle=before,
        changed=display.changed(ruleset, before.pack if before else None),
        parts=display.parts(ruleset, before=before.pack if before else None),
    )


@bp.get("/c/<place>/<cycle:year>/open")
@allow("cycle.open")
def opening(place: str, year: Slug) -> str:
    """Show the officer the rules and dates that opening the cycle will publish."""
    community = place_queries.community(place)
    cycle = queries.cycle(place, year)
    before = queries.before(community.id, year)
    require(may(get_actor(), "cycle.open", cycle.place_id, cycle.path), NOT_ALLOWED)
    phases = queries.phases(cycle.id)
    effective_at = schedule.find_effective_time(cycle, now()) if cycle.state == "moved" else None
    delay = schedule.count_opening_delay(phases["proposing"], effective_at) if effective_at else 0
    return render_template(
        "cycles/open.html",
        form=OpenCycle(),
        place=community,
        cycle=cycle,
        phases=phases,
        effective_at=effective_at,
        delay=timedelta(days=delay),
        previous_cycle=before,
        parts=display.parts(cycle.pack, before=before.pack if before else None),
    )


@bp.post("/c/<place>/<cycle:year>/open")
@allow("cycle.open")
def open_cycle(place: str, year: Slug) -> ResponseReturnValue:
    """Open the cycle, which freezes its rules and posts them for public notice, then redirect to it."""
    cycle = queries.cycle(place, year)
    with publish() as at:
        actions.open_cycle(get_actor(), cycle, at)
    return redirect(url_for("front.cycle", place=place, year=year), 303)
