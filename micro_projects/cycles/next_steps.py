"""The next steps of batches: planning, adoption, opening and the dates that they wait for."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from functools import partial
from typing import NamedTuple

from flask_babel import gettext as _
from sqlalchemy import Executable, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import (
    assign_step,
    build_community_record,
    involves_viewer,
    offer_to_viewer,
)
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.cycles import queries, rules
from micro_projects.cycles.hookspecs import AwaitedMotion, select_rule_pack_released
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.db.query_cache import built_once
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.web.formatting import ZONE

BEGIN_ONE = N_("%(place)s尚未启动本年度工作，居民暂时无法提交提案，请筹备新年度工作")
OPEN_IT = N_("核对并启动%(year)d年第%(batch)d批")
PLAN_WAITS = N_("%(year)d年第%(batch)d批待居民议事会表决")
RULES_WAIT = N_("待实施细则公示生效后开始征集提案")

label_task("cycle.plan", NC_("task", "筹备新年度"), Button.PREPARE)
label_task("cycle.open", NC_("task", "启动批次"), Button.CHECK)


class OpenBatch(NamedTuple):
    """An unfinished batch with its rules and dates."""

    cycle: Cycle
    record: OpenRecord
    ruleset: Ruleset
    starts: dict[str, datetime]
    """The start of each phase."""
    cut_off: datetime
    awaits_rules: bool = False
    """Whether it is open, but the notice of its rules (C1) has yet to take effect."""


def load_batches(scope: Scope) -> dict[int, OpenBatch]:
    """Return the unfinished batches by id, oldest first, except plans that can no longer be opened."""
    batches: dict[int, OpenBatch] = {}
    for cycle, phase, starts_at, ends_at, is_released in db.session.execute(
        *_select_batches(scope.place_ids)
    ):
        if queries.is_plan_expired(cycle, scope.now):
            continue
        if cycle.id not in batches:
            page = Link("front.cycle", cycle.url_args)
            record = OpenRecord(
                kind="batch",
                code=cycle.code,
                title=cycle.label,
                stage=rules.STATES[cycle.state],
                place_id=cycle.place_id,
                page=page,
                cycle_id=cycle.id,
            )
            batches[cycle.id] = OpenBatch(
                cycle, record, cycle.pack, {}, ends_at, cycle.state == "open" and not is_released
            )
        batches[cycle.id].starts[phase] = starts_at
    return batches


@built_once
def _select_batches(place_ids: Sequence[int]) -> Executable:
    """Select each unfinished batch with its phases, proposing first."""
    return (
        select(Cycle, Phase.name, Phase.starts_at, Phase.ends_at, select_rule_pack_released())
        .join_from(Cycle, SubjectRow, SubjectRow.id == Cycle.id)
        .join(Phase, Phase.cycle_id == Cycle.id)
        .where(
            SubjectRow.place_id.in_(place_ids),
            SubjectRow.kind == Cycle.KIND,
            Cycle.state.in_(("planned", "moved", "open")),
        )
        .order_by(Cycle.ordinal, Phase.name != "proposing")
    )


def list_steps(scope: Scope) -> list[NextStep]:
    """Return each unfinished batch's step and, for a moderator, the planning of a new year."""
    if not involves_viewer(scope):
        return []
    steps = [_build_batch_step(scope, batch) for batch in scope.load_once(load_batches).values()]
    holdings = scope.viewer.holdings if scope.viewer else ()
    year = scope.now.astimezone(ZONE).year
    planned_ids = {
        batch.record.place_id for batch in scope.load_once(load_batches).values() if batch.cycle.year >= year
    }
    idle_ids = [
        holding.place_id
        for holding in holdings
        if holding.role == "moderator" and holding.place_id in scope.paths.keys() - planned_ids
    ]
    for place in queries.list_communities_without_cycle(idle_ids, year) if idle_ids else ():
        record = build_community_record(scope, place.id, _("筹备新年度"), rules.STATES["dropped"])
        page = Link("cycles.plan", {"place": place.code})
        steps.append(
            offer_to_viewer(
                scope,
                record,
                role="moderator",
                name="cycle.plan",
                what=BEGIN_ONE,
                page=page,
                facts={"place": place.name},
            )
        )
    return steps


def _build_batch_step(scope: Scope, batch: OpenBatch) -> NextStep:
    cycle = batch.cycle
    wait = partial(NextStep, "cycle.wait", batch.record)
    if cycle.state == "planned":
        return wait(PLAN_WAITS, facts={"year": cycle.year, "batch": cycle.batch})
    if cycle.state == "moved":
        page = Link("cycles.opening", cycle.url_args)
        return assign_step(
            scope,
            batch.record,
            get_roles("cycle.open"),
            name="cycle.open",
            what=OPEN_IT,
            page=page,
            facts={"year": cycle.year, "batch": cycle.batch},
        )
    if scope.now < batch.starts["proposing"]:
        return wait(N_("等待提案征集开始"), not_before=batch.starts["proposing"])
    if scope.now < batch.cut_off:
        return (
            wait(RULES_WAIT) if batch.awaits_rules else wait(N_("等待提案征集截止"), not_before=batch.cut_off)
        )
    return wait(N_("等待本批次提案和项目办结"))


def list_awaited_motions(scope: Scope) -> list[AwaitedMotion]:
    """Return the plans that the council has to adopt."""
    batches = scope.load_once(load_batches).values()
    return [
        AwaitedMotion("cycle.open", batch.cycle.id, batch.record)
        for batch in batches
        if batch.cycle.state == "planned"
    ]
