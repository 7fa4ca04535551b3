"""What keeps a year from closing, read from the conditions by which its batches end."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import datetime
from typing import NamedTuple

from sqlalchemy import exists, select

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle, Phase
from micro_projects.disclosure.log import queries as log_queries
from micro_projects.execution.money.funds.freezes.queries import in_force
from micro_projects.execution.money.funds.models import LedgerAccount
from micro_projects.execution.project import hook_queries
from micro_projects.execution.project.machine import STATES
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.money import ZERO
from micro_projects.kernel.next_steps import Link
from micro_projects.kernel.refusal import N_
from micro_projects.proposals import due_queries
from micro_projects.voting.rounds import queries as round_queries
from micro_projects.web.i18n.messages import Sentence, build_message

_PROJECT_REASONS = {
    "running": N_("“%(title)s”尚未结项（%(state)s）"),
    "claim": N_("“%(title)s”尚待申请付款，或有预付款尚待退回或撤回"),
    "payment": N_("“%(title)s”尚有付款正在办理"),
}


class Obstacle(NamedTuple):
    """Something that a batch waits for, and the page that says who acts."""

    batch: int
    reason: Sentence
    page: Link


def list_obstacles(batches: Sequence[Cycle], now: datetime) -> list[Obstacle]:
    """Return what the batches of a year wait for, in two queries."""
    by_id = {batch.id: batch for batch in batches}
    obstacles = [*_list_batch_obstacles(by_id, now), *_list_project_obstacles(by_id)]
    return sorted(obstacles, key=lambda obstacle: obstacle.batch)


def _list_batch_obstacles(batches: dict[int, Cycle], now: datetime) -> list[Obstacle]:
    is_open = Cycle.state == "open"
    is_reserved = exists().where(
        LedgerAccount.owner_id == Cycle.id, LedgerAccount.kind == "reserved", LedgerAccount.balance > ZERO
    )
    conditions = {
        N_("正在筹备，不能提前结账"): Cycle.state.in_(("planned", "moved")),
        N_("提案征集至%(until)s截止"): is_open & (Phase.ends_at > now),
        N_("提案尚未办结"): is_open & (Phase.ends_at <= now) & due_queries.cycle_waits(Phase.cycle_id),
        N_("尚有公示未生效或异议未办结"): is_open & log_queries.cycle_waits(Phase.cycle_id),
        N_("表决尚未结束，或其预算尚未退回"): is_open
        & (round_queries.cycle_waits(Phase.cycle_id) | is_reserved),
        N_("资金被依法冻结"): in_force(Cycle.id),
    }
    query = (
        select(Cycle.id, Phase.ends_at, *conditions.values())
        .join_from(Cycle, Phase, Phase.cycle_id == Cycle.id)
        .where(Cycle.id.in_(list(batches)), Phase.name == "proposing")
    )
    return [
        Obstacle(
            batches[cycle_id].batch,
            build_message(reason, until=cut_off),
            Link("front.cycle", batches[cycle_id].url_args),
        )
        for cycle_id, cut_off, *results in db.session.execute(query)
        for reason, applies in zip(conditions, results, strict=True)
        if applies
    ]


def _list_project_obstacles(batches: dict[int, Cycle]) -> list[Obstacle]:
    open_ids = [batch.id for batch in batches.values() if batch.state == "open"]
    conditions = hook_queries.build_unfinished_conditions()
    query = (
        select(SubjectRow.cycle_id, SubjectRow.code, Project.title, Project.state)
        .add_columns(*(condition.label(name) for name, condition in conditions.items()))
        .join_from(SubjectRow, Project, Project.id == SubjectRow.id)
        .where(SubjectRow.kind == Project.KIND, SubjectRow.cycle_id.in_(open_ids))
        .order_by(SubjectRow.code)
    )
    return [
        Obstacle(
            batches[row.cycle_id].batch,
            build_message(_PROJECT_REASONS[name], title=row.title, state=build_message(STATES[row.state])),
            Link("projects.project", {"code": row.code}),
        )
        for row in db.session.execute(query)
        for name in conditions
        if getattr(row, name)
    ]
