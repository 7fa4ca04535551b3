"""A small activity gets one question about risk and none about maintenance."""

from __future__ import annotations

from datetime import datetime

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.actor import Actor
from micro_projects.proposals.conditions import actions, queries
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.proposals.proposal.queries import cycle_of

# Nobody was asked, so the reason states the rule, not a fact about the activity.
_WAIVED_BY_RULE = "按实施细则，小额活动无须管养承诺。"  # zh only


def may_be_activity(proposal: Proposal, ruleset: Ruleset) -> bool:
    """Return whether a proposal is a small activity, or could become one when screening sets its category."""
    cost = max(proposal.estimate, proposal.screened_price or proposal.estimate)
    is_small = proposal.simplified or cost.fen <= ruleset.simplified_limit
    return ruleset.by_kind and is_small and proposal.kind in ("", "service")


def is_activity(proposal: Proposal, ruleset: Ruleset) -> bool:
    return bool(proposal.kind) and may_be_activity(proposal, ruleset)


def waive_maintenance(by: Actor, proposal: Proposal, now: datetime) -> None:
    """Record that an activity's current text needs no maintainer, unless somebody has ever promised one."""
    if not is_activity(proposal, cycle_of(proposal).pack):
        return
    last = queries.promise(proposal.id, "maintainer")
    if last is None or (last.party == "none" and last.version != proposal.version and not last.withdrawn_at):
        actions.record_not_applicable(by, proposal, "maintainer", _WAIVED_BY_RULE, now)
