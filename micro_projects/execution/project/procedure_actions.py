"""Moving a project that has outgrown the simplified limit to the standard procedure."""

from __future__ import annotations

from datetime import datetime

from micro_projects.cycles import queries as cycle_queries
from micro_projects.execution.money.funds import queries as funds_queries
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import ZERO, Money
from micro_projects.proposals.proposal.procedure_actions import announce_change

_COST_ACCOUNTS = ("committed", "contracted", "paid", "retention")


def apply_limit(by: Actor, project_id: int, now: datetime) -> None:
    """Move a simplified project to the standard procedure if its money, from any source, now exceeds the limit."""
    project = db.session.get_one(Project, project_id)
    if not project.simplified:
        return
    balances = funds_queries.balances(project.id)
    cost = Money.sum(balances.get(kind, ZERO) for kind in _COST_ACCOUNTS)
    if cost.fen > cycle_queries.ruleset_for(project).simplified_limit:
        project.simplified = False
        announce_change(by, project, project.author_id, cost, now)
