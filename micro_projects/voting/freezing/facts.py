"""The terms that a round freezes, publishes and hashes (P10): projects, budget, counting rule and roll size."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from micro_projects.community.audit_trail.models import SubjectRow
from micro_projects.cycles.models import Cycle
from micro_projects.cycles.ruleset.validation import rule_applies
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_
from micro_projects.voting import hookspecs as voting_hookspecs
from micro_projects.voting.rounds import rules
from micro_projects.voting.rounds.models import RoundProject

NUMBER_SOURCE = N_("抽签名单公布后第一期中国福利彩票3D开奖号码")


def frozen(
    cycle: Cycle,
    subject: SubjectRow,
    lines: Sequence[RoundProject],
    roll_size: int,
    resolve_by: str,
    *,
    simplified: bool = False,
) -> dict[str, Any]:
    """Return the round's frozen terms, except its dates, as published."""
    ruleset = cycle.pack.for_procedure(simplified)
    budget = budget_of(cycle)
    if simplified and resolve_by == "council":  # leave the rest to other batches
        budget = min(budget, Money.sum(line.cost for line in lines))
    return {
        **({"simplified": True} if simplified else {}),
        "round": subject.code,
        "projects": [
            {
                "code": line.code,
                "cost": line.cost.fen,
                "group": line.exclusive_group,
                "text_hash": as_hex(line.text_hash),
            }
            for line in lines
        ],
        "budget": budget.fen,
        "form": ruleset.ballot_form,
        "most": min(ruleset.ballot_choices, len(lines)),
        "points": ruleset.ballot_points if ruleset.ballot_form == "points" else 0,
        "rule": ruleset.rule,
        "least_floor": ruleset.min_score_floor,
        "least_share": ruleset.min_score_share,
        "add_step": ruleset.add_step,
        "overshoot": 0 if simplified else _compute_overshoot_allowance(cycle, budget),
        "ties": ["cost", "lot"],
        "number_source": NUMBER_SOURCE,
        "unit": ruleset.unit,
        "roll_size": roll_size,
        "min_turnout": ruleset.min_turnout,
        "extension_days": ruleset.extension_days,
        "channels": ruleset.channels.split(),
        "entering_days": ruleset.entering_days,
        "receipts": ruleset.receipts,
        "keepers": ruleset.key_keepers,
        "resolve_by": resolve_by,
        "pack_hash": as_hex(cycle.pack_hash),
    }


def budget_of(cycle: Cycle) -> Money:
    """Use the ledger's available funds, including later income, or else the cycle rules' figure."""
    if voting_hookspecs.get_round_budget.is_implemented():
        available: Money = voting_hookspecs.get_round_budget(cycle.id)
        return available
    return cycle.pack.round_budget()


def compute_max_project_cost(cycle: Cycle) -> Money:
    """Return the highest cost one project could be funded at in a round frozen now, including any usable overshoot."""
    ruleset = cycle.pack
    budget = budget_of(cycle)
    if ruleset.ballot_form == "budgeted":
        return budget
    return budget + ruleset.share(_compute_overshoot_allowance(cycle, budget), budget)


def _compute_overshoot_allowance(cycle: Cycle, budget: Money) -> int:
    """Return basis points; 0 if it cannot apply, so that no urgent reserve is held for it."""
    if not rule_applies(cycle.pack, "overshoot"):
        return 0
    return rules.overshoot(cycle.pack.overshoot, budget, _get_urgent_reserve(cycle))


def _get_urgent_reserve(cycle: Cycle) -> Money:
    """Return the urgent reserve available to cover the last project's overshoot."""
    if voting_hookspecs.get_allowed_overshoot.is_implemented():
        available: Money = voting_hookspecs.get_allowed_overshoot(cycle.id)
        return available
    return cycle.pack.share(cycle.pack.urgent_reserve, Money(cycle.pack.pool))


def as_hex(value: bytes | None) -> str | None:
    return None if value is None else value.hex()
