"""Upgrade steps for projects and contractors."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.execution import job_queries
from micro_projects.execution.contractors.actions import backfill_match_hashes
from micro_projects.execution.on_screen.settlement.actions import draft_missing
from micro_projects.execution.papers import leftovers
from micro_projects.execution.project import queries
from micro_projects.execution.project.termination import termination_actions
from micro_projects.extensions import db
from micro_projects.kernel.actor import CLOCK_ACTOR
from micro_projects.kernel.upgrade_steps import UpgradeStep


def _list_left_running() -> Iterable[str]:
    return map(str, db.session.scalars(job_queries.select_left_running()))


def _clear_up(project_id: str, now: datetime) -> None:
    termination_actions.clear_up(CLOCK_ACTOR, queries.by_id(int(project_id)), now)


STEPS = (
    UpgradeStep("contractor.backfill_hashes", backfill_match_hashes),
    UpgradeStep("project.draft_accounts", draft_missing),
    UpgradeStep("project.clear_up", _clear_up, _list_left_running),
    UpgradeStep("project.leftovers", leftovers.prepare_for_papers, leftovers.list_left_over),
)
