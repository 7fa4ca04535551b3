"""The steps in which a contractor claims what it has earned, and later its retention."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator

from micro_projects.community.next_steps.scope import Scope
from micro_projects.execution.next_steps.people import PeopleFinder
from micro_projects.execution.next_steps.queries import OpenProject, load_open_projects
from micro_projects.execution.next_steps.rows import ContractRow, TaskRow
from micro_projects.execution.on_screen.contracts.models import Contract
from micro_projects.execution.on_screen.settlement import queries as settlement_queries
from micro_projects.execution.on_screen.settlement.rules import compute_penalty_holdback
from micro_projects.execution.project import queries, rules
from micro_projects.execution.project.warranty import queries as warranty_queries
from micro_projects.extensions import db
from micro_projects.kernel.clock import midnight
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.next_steps import NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.web.formatting import ZONE

CLAIM = N_("申请付款（当前可申请%(amount)s）")
CLAIM_RETENTION = N_("质保期满后申请退还质保金%(amount)s")
DEFECTS_OPEN = N_("尚有发现事项或质保期内的问题未办结。")

label_task("payment.request", NC_("task", "申请付款"), Button.REQUEST)
label_task("payment.request_retention", NC_("task", "申请退还质保金"), Button.REQUEST)


def compute_claimable(project: OpenProject, scope: Scope) -> Money:
    """Return what the current contractor can request today for its advance and verified work."""
    contract = project.contract
    if (
        contract is None
        or project.row.on_paper
        or project.row.purchase
        or project.row.state not in rules.RUNNING
    ):
        return ZERO
    work = max(contract.verified + contract.verified_varied - contract.work_requested, ZERO)
    earned = work + max(_compute_advance_left(contract), ZERO)
    if not earned or any(task.what == "terminate_officer" for task in project.tasks):  # no penalty then
        return earned
    left = (
        contract.advance
        + contract.planned
        + contract.varied
        - contract.advance_requested
        - contract.work_requested
    )
    return max(min(earned, left - _compute_holdback(project, contract, scope)), ZERO)


def _compute_advance_left(contract: ContractRow) -> Money:
    """Return the advance that can still be claimed; negative if more was claimed than an early end allows."""
    limit = rules.compute_advance_limit(contract.advance, contract.progress, ends_early=contract.ends_early)
    return limit - contract.advance_requested


def is_unearned_advance(project: OpenProject, task: TaskRow) -> bool:
    """Return whether a task would claim, verify or release an advance that an early end has left unearned."""
    if task.payment_kind != "advance":
        return False
    contract = next((row for row in project.contracts if row.id == task.contract_id), None)
    if contract is None or not contract.ends_early:
        return False
    left = _compute_advance_left(contract)
    if task.what == "request_again":
        return left <= ZERO
    return task.what in ("verify_payment", "release_payment") and left < ZERO


def _compute_holdback(project: OpenProject, contract: ContractRow, scope: Scope) -> Money:
    """Return what stays unpaid to cover a late penalty. Only work accepted late needs further queries."""
    now = scope.now
    if project.row.state in rules.REPORTED:
        return compute_penalty_holdback(contract.amount, contract.penalty, contract.penalty_most)
    if not contract.penalty or (contract.presented_at or now) < midnight(contract.ends_on, ZONE, 1):
        return ZERO
    if not (scope.code or project.row.termination_open) and contract.id in scope.load_once(_load_penalties):
        return scope.load_once(_load_penalties)[contract.id]
    return settlement_queries.kept_for_penalty(
        queries.by_id(project.row.id), db.session.get_one(Contract, contract.id), now
    )


def _load_penalties(scope: Scope) -> dict[int, Money]:
    projects = scope.load_once(load_open_projects)
    ids = [
        project.contract.id
        for project in projects
        if project.contract and project.row.state in ("accepted", "settling")
    ]
    return settlement_queries.load_accepted_penalties(ids, scope.now)


def _load_repairs(scope: Scope) -> dict[int, list[tuple[int, int, Money]]]:
    """Return (order id, representative, what may still be requested) for the repair orders, by project id."""
    repairs = defaultdict(list)
    ids = [project.row.id for project in scope.load_once(load_open_projects)]
    for order, person_id, status in warranty_queries.list_repairs(ids, scope.now):
        repairs[order.project_id].append((order.id, person_id, status.to_ask))
    return repairs


def list_claim_steps(finder: PeopleFinder, project: OpenProject, claimable: Money) -> Iterator[NextStep]:
    """Yield the claims for which no task is open, including those after a returned request."""
    row = project.row
    page = project.build_link("projects.request_payment")
    repeated = {
        task.contract_id
        for task in project.tasks
        if task.what == "request_again" and not is_unearned_advance(project, task)
    }
    if claimable and project.contract and project.contract.id not in repeated:
        step = NextStep("payment.request", project.record, CLAIM, page, {"amount": claimable})
        yield finder.assign_provider(step, project, project.contract)
    if any(
        contract.has_repair if finder.scope.code else contract.has_returned_repair
        for contract in project.contracts
    ):
        yield from _list_repair_claims(finder, project)
    if row.retention_until is None or row.state in rules.BEING_ACCEPTED:
        return
    for contract in project.contracts:
        amount = contract.withheld - contract.retention_requested
        if contract.has_repair and contract.ended_at is None:
            amount -= Money.sum(
                reserved for *_order, reserved in finder.scope.load_once(_load_repairs)[row.id]
            )
        if amount > ZERO and contract.id not in repeated:
            step = NextStep(
                "payment.request_retention",
                project.record,
                CLAIM_RETENTION,
                page,
                {"amount": amount},
                not_before=midnight(row.retention_until, ZONE),
                blocked=(DEFECTS_OPEN,) if project.get_related("defect") else (),
            )
            yield finder.assign_provider(step, project, contract)


def _list_repair_claims(finder: PeopleFinder, project: OpenProject) -> Iterator[NextStep]:
    """Yield what repairing companies may still request after a first request. It lapses if they do not."""
    unclaimed = {task.ref_id for task in project.tasks if task.what == "mend"}
    page = project.build_link("projects.request_payment")
    for order_id, person_id, amount in finder.scope.load_once(_load_repairs)[project.row.id]:
        if amount and order_id not in unclaimed:
            step = NextStep("payment.request", project.record, CLAIM, page, {"amount": amount}, optional=True)
            yield finder.assign_repairer(step, project, person_id)
