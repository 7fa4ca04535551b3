"""What the ledger hears: cycles opened and ended, rounds frozen and voided."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import url_for
from flask_babel import gettext as _

from micro_projects.cycles import hookspecs as cycle_hooks
from micro_projects.cycles.models import Cycle
from micro_projects.execution import hookspecs as project_hooks
from micro_projects.execution.funds import actions, queries
from micro_projects.execution.funds.desk import desk
from micro_projects.execution.funds.statement import closing_actions
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals import hookspecs as proposal_hooks
from micro_projects.proposals.proposal import queries as proposals
from micro_projects.voting import hookspecs as voting_hooks
from micro_projects.voting.rounds import queries as rounds
from micro_projects.web import hookspecs as web_hooks


def cycle_opened(cycle: Cycle, by: Actor, now: datetime) -> None:
    """C1: the year's money comes in, and what earlier years carried over."""
    actions.open_pool(cycle, by, now)
    closing_actions.bring(cycle, by, now)


def round_frozen(round_: Any, by: Actor, now: datetime) -> None:
    """X1: the round's whole budget is reserved; first comes back what a void one kept, and nobody claims now."""
    for void in rounds.of_cycle(round_.subject.cycle_id)[-2:-1]:
        actions.release_voided(by, void.subject, now)
    actions.reserve(by, round_.subject, round_.budget, now, by_council=round_.resolve_by == "council")


def round_voiding(round_: Any, by: Actor, now: datetime) -> None:
    """Its allowance ends with it."""
    actions.keep_overshoot(by, round_.subject, now)


def round_voided(round_: Any, by: Actor, now: datetime) -> None:
    """P12: it goes back."""
    actions.release_voided(by, round_.subject, now)


def cycle_unfinished(cycle_id: int) -> bool:
    """Money still waits for somebody."""
    return queries.is_unfinished(cycle_id)


def project_links(project: Any, actor: Actor | None) -> list[tuple[str, str]]:
    """Where one reads whose money a project is built with."""
    return [(_("资金来源"), url_for("funds.sources", code=project.code))]


def pool_available(cycle_id: int) -> Money:
    """What a round could be given while none stands: the pool, and what a void one kept for a refusal now final."""
    balances = queries.balances(cycle_id)
    kept = balances.get("reserved", ZERO)
    unclaimed = max(ZERO, kept - queries.under_review(cycle_id)) if kept else ZERO
    return balances.get("pool", ZERO) + unclaimed


def urgent_available(cycle_id: int) -> Money:
    """What an urgent project could take: not what a round's winners were promised."""
    return queries.balance(cycle_id, "urgent_reserve") - queries.promised(cycle_id)


def overshoot_available(cycle_id: int) -> Money:
    """What the last project of a round could take beyond its budget; that is paid once in a cycle."""
    if queries.overshot(cycle_id):
        return ZERO
    ordered = Money.sum(one.estimate for one in proposals.urgent_on_notice(cycle_id))
    return max(ZERO, queries.balance(cycle_id, "urgent_reserve") - ordered)


BINDINGS = (
    voting_hooks.get_round_budget.bind(pool_available),
    proposal_hooks.get_urgent_budget.bind(urgent_available),
    voting_hooks.get_allowed_overshoot.bind(overshoot_available),
    web_hooks.list_desk_items.bind("funds", desk),
    cycle_hooks.cycle_opened.bind(cycle_opened),
    cycle_hooks.cycle_ended.bind(closing_actions.end_year),
    voting_hooks.round_frozen.bind(round_frozen),
    voting_hooks.round_voiding.bind(round_voiding),
    voting_hooks.round_voided.bind(round_voided),
    cycle_hooks.check_cycle_unfinished.bind(cycle_unfinished),
    cycle_hooks.select_cycle_unfinished.bind(queries.cycle_waits),
    project_hooks.collect_project_links.bind(project_links),
)
