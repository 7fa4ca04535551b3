"""The task of correcting a year's account that was published incomplete."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from flask_babel import gettext as _

from micro_projects.community.next_steps.scope import Scope
from micro_projects.cycles.labels import format_period
from micro_projects.execution.money.funds.year import account_queries, open_items
from micro_projects.execution.money.funds.year.correctable import OlderYearAccount
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("funds.correct_account", NC_("task", "更正全年决算"), Button.EDIT)


def is_incomplete(batch_count: int, positions: Iterable[open_items.ProjectPosition]) -> bool:
    """Return whether an older account left out a batch, or money that has yet to come back."""
    return batch_count > 1 or any(
        position.amounts["owed"] or position.amounts["unrecovered"] for position in positions
    )


def list_account_steps(scope: Scope) -> Iterator[NextStep]:
    """Yield a step for each incomplete account. Once it is requested, the correction has its own."""
    years = account_queries.list_years_without_account(scope.place_ids)
    single_ids = [cycle.id for cycle, batch_count in years if batch_count == 1]
    positions = open_items.list_positions(single_ids) if single_ids else []
    for cycle, batch_count in years:
        if not is_incomplete(
            batch_count, (position for position in positions if position.cycle_id == cycle.id)
        ):
            continue
        kind = OlderYearAccount.kind
        roles = OlderYearAccount.roles
        title = _("%(cycle)s全年决算", cycle=format_period(cycle.year))
        page = Link("funds.statement", cycle.url_args)
        yield NextStep(
            "funds.correct_account",
            OpenRecord(
                kind,
                cycle.code,
                title,
                stage=N_("等待更正"),
                place_id=cycle.place_id,
                page=page,
                cycle_id=cycle.id,
            ),
            N_("已公开的决算遗漏了部分批次或欠款，请更正"),
            Link("notices.correct_record", {"code": cycle.code, "kind": kind, "number": 1}),
            roles=roles,
            people=scope.find_people(roles, cycle.place_id),
        )
