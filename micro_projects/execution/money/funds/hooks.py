"""Hook implementations of the ledger: available budgets and reactions to cycle and round events."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import url_for
from flask_babel import gettext as _

from micro_projects.community.next_steps import hookspecs as next_step_hookspecs
from micro_projects.cycles import hookspecs as cycle_hookspecs
from micro_projects.cycles.models import Cycle
from micro_projects.disclosure import hookspecs as disclosure_hookspecs
from micro_projects.execution import hookspecs as execution_hookspecs
from micro_projects.execution.money.funds import actions, queries
from micro_projects.execution.money.funds.correctable_days import list_day_records
from micro_projects.execution.money.funds.instalments.correctable import list_instalment_records
from micro_projects.execution.money.funds.next_steps import list_funds_steps
from micro_projects.execution.money.funds.statement import closing_actions
from micro_projects.execution.money.funds.year import queries as year_queries
from micro_projects.execution.money.funds.year.correctable import list_account_records
from micro_projects.execution.on_screen.debts.next_steps import list_debt_steps
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals import hookspecs as proposal_hookspecs
from micro_projects.proposals.proposal import queries as proposal_queries
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.voting.rounds import queries as round_queries


def cycle_opened(cycle: Cycle, by: Actor, now: datetime) -> None:
    """Post the year's grant with its first batch, and any money carried over from earlier years (C1)."""
    if cycle.batch == 1:
        actions.open_pool(cycle, by, now)
    closing_actions.bring_forward(cycle, by, now)


def round_frozen(round_: Any, by: Actor, now: datetime) -> None:
    """Reserve a frozen round's budget (X1), first releasing unclaimed money left from the round before."""
    for previous_round in round_queries.of_cycle(round_.subject.cycle_id)[-2:-1]:
        actions.release_voided(by, previous_round.subject, now)
    actions.reserve(by, round_.subject, round_.budget, now, by_council=round_.resolve_by == "council")


def round_voiding(round_: Any, by: Actor, now: datetime) -> None:
    """Prepare the ledger for voiding a round.

    Cover from the urgent reserve the proposals under review that exceed the round's budget.
    """
    actions.keep_overshoot(by, round_.subject, now)


def round_voided(round_: Any, by: Actor, now: datetime) -> None:
    """Return a voided round's budget to the pool (P12)."""
    # After a late objection, the reserved money may already belong to the other procedure's round.
    if not any(other.id > round_.id for other in round_queries.of_cycle(round_.subject.cycle_id)):
        actions.release_voided(by, round_.subject, now)


def cycle_unfinished(cycle_id: int) -> bool:
    """Return whether the cycle still has reserved, committed or frozen money."""
    return queries.is_unfinished(cycle_id)


def project_links(project: Any, actor: Actor | None) -> list[tuple[str, str]]:
    return [(_("资金来源"), url_for("funds.sources", code=project.code))]


def pool_available(cycle_id: int) -> Money:
    """Add up the pool, unclaimed money from a voided round and what other batches can spare."""
    balances = queries.balances(cycle_id)
    reserved = balances.get("reserved", ZERO)
    unclaimed = max(ZERO, reserved - queries.under_review(cycle_id)) if reserved else ZERO
    return balances.get("pool", ZERO) + unclaimed + year_queries.find_spare_elsewhere(cycle_id, "pool")


def _find_urgent_reserve(cycle_id: int) -> Money:
    """Return the year's urgent reserve, less what other batches have promised or put on public notice."""
    available = queries.balance(cycle_id, "urgent_reserve")
    for other in year_queries.list_other_batches(cycle_id):
        on_notice = Money.sum(proposal.estimate for proposal in proposal_queries.urgent_on_notice(other.id))
        available += queries.balance(other.id, "urgent_reserve") - queries.promised(other.id) - on_notice
    return available


def urgent_available(cycle_id: int) -> Money:
    """Return the urgent reserve available to urgent projects, less what is promised to the round's winners."""
    return _find_urgent_reserve(cycle_id) - queries.promised(cycle_id)


def overshoot_available(cycle_id: int) -> Money:
    """Return the urgent reserve less urgent proposals on notice; zero if the cycle has overshot once."""
    if queries.overshot(cycle_id):
        return ZERO
    on_notice = Money.sum(proposal.estimate for proposal in proposal_queries.urgent_on_notice(cycle_id))
    return max(ZERO, _find_urgent_reserve(cycle_id) - on_notice)


BINDINGS = (
    disclosure_hookspecs.list_correctable.bind("cycle", list_account_records),
    disclosure_hookspecs.list_correctable.bind("cycle", list_instalment_records),
    disclosure_hookspecs.list_correctable.bind("cycle", list_day_records),
    disclosure_hookspecs.list_correctable.bind("project", list_day_records),
    voting_hookspecs.get_round_budget.bind(pool_available),
    proposal_hookspecs.get_urgent_budget.bind(urgent_available),
    voting_hookspecs.get_allowed_overshoot.bind(overshoot_available),
    next_step_hookspecs.list_next_steps.bind("funds", list_funds_steps),
    next_step_hookspecs.list_next_steps.bind("debts", list_debt_steps),
    voting_hookspecs.find_batches_awaiting_budget.bind(year_queries.find_held_elsewhere),
    voting_hookspecs.check_budget_held_elsewhere.bind(year_queries.is_held_elsewhere),
    cycle_hookspecs.check_year_closed.bind(year_queries.is_closed),
    cycle_hookspecs.cycle_opened.bind(cycle_opened),
    cycle_hookspecs.cycle_ended.bind(closing_actions.close_finished_year),
    voting_hookspecs.round_frozen.bind(round_frozen),
    voting_hookspecs.round_voiding.bind(round_voiding),
    voting_hookspecs.round_voided.bind(round_voided),
    cycle_hookspecs.check_cycle_unfinished.bind(cycle_unfinished),
    cycle_hookspecs.select_cycle_unfinished.bind(queries.cycle_waits),
    execution_hookspecs.collect_project_links.bind(project_links),
)
