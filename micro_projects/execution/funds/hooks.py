"""What the ledger hears: cycles opened and ended, rounds frozen and voided."""

from __future__ import annotations

from datetime import datetime
from typing import Any

from flask import url_for
from flask_babel import gettext as _

from micro_projects.cycles.models import Cycle
from micro_projects.execution.funds import actions, queries
from micro_projects.execution.funds.desk import desk
from micro_projects.execution.funds.statement import closing_actions
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.proposal import queries as proposals
from micro_projects.voting.rounds import queries as rounds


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


ANSWERS = {
    ("pool_available", "cycle"): pool_available,
    ("urgent_available", "cycle"): urgent_available,
    ("overshoot_available", "cycle"): overshoot_available,
    ("desk", "funds"): desk,
}
LISTENS = (
    ("cycle_opened", "cycle", cycle_opened),
    ("cycle_ended", "cycle", closing_actions.end_year),
    ("round_frozen", "round", round_frozen),
    ("round_voiding", "round", round_voiding),
    ("round_voided", "round", round_voided),
    ("cycle_unfinished", "cycle", cycle_unfinished),
    ("cycle_waits", "cycle", queries.cycle_waits),
    ("project_links", "project", project_links),
)
