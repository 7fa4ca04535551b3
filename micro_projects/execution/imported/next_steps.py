"""The next steps of imported projects whose opening balances are not confirmed."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import Select, exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.community.next_steps.assignment import keep_signers
from micro_projects.community.next_steps.scope import Scope
from micro_projects.cycles.models import Cycle
from micro_projects.db.query_cache import built_once
from micro_projects.execution.imported import rules
from micro_projects.execution.imported.models import ImportedProject
from micro_projects.execution.imported.review_queries import Standing, load_standings
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

STAGE = N_("从原有台账导入")
VOUCH = N_("初核期初余额")
CONFIRM = N_("核对并确认期初余额")
_STEPS = {
    "vouching": ("project.vouch_for_balances", VOUCH, frozenset({"worker", "officer", "finance"})),
    "review": ("project.review_import", N_("复核导入的项目"), frozenset({"district"})),
    "confirmation": ("project.confirm_opening", CONFIRM, frozenset({"officer", "finance"})),
}

label_task("project.vouch_for_balances", NC_("task", "初核期初余额"), Button.CHECK)
label_task("project.review_import", NC_("task", "复核导入的项目"), Button.CHECK)
label_task("project.confirm_opening", NC_("task", "确认导入的项目"), Button.CONFIRM)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return a step for each running project that has not been continued, and each ended one without a source."""
    if scope.viewer and not scope.viewer.roles:
        return []
    rows = db.session.scalars(*_select_waiting(scope.place_ids))
    return [
        _build_step(scope, standing)
        for standing in load_standings([row for row in rows if scope.code in ("", row.code)])
        if standing.awaits
    ]


def _build_step(scope: Scope, standing: Standing) -> NextStep:
    row = standing.row
    record = OpenRecord(
        kind="project",
        code=row.code,
        title=row.title,
        stage=STAGE,
        place_id=row.place_id,
        page=Link("projects.show_imported", {"code": row.code}),
    )
    if standing.notice and not standing.is_released:
        return NextStep("project.await_notice", record, N_("待公示生效"), not_before=standing.notice.ends_at)
    name, what, roles = _STEPS[standing.awaits]
    if row.spent and standing.awaits == "confirmation":
        what = N_("确认已办结项目的资金来源")
    people = scope.find_people(roles, row.place_id)
    blocked = () if standing.open_cycle or standing.awaits == "vouching" else (rules.NO_OPEN_CYCLE.why,)
    step = NextStep(name, record, what, roles=roles, people=people, blocked=blocked)
    return keep_signers(scope, step, standing.involved_ids)


@built_once
def _select_waiting(place_ids: Sequence[int]) -> Select[ImportedProject]:
    row = ImportedProject
    is_this_year = exists().where(
        Cycle.id == SubjectRow.id,
        SubjectRow.place_id == row.place_id,
        Cycle.year == row.year,
        Cycle.state == "open",
    )
    query = select(row).where(row.place_id.in_(place_ids), row.stage.in_(rules.RUNNING) | is_this_year)
    return query.where(row.confirmed_at.is_(None), row.withdrawn_at.is_(None)).order_by(row.id)
