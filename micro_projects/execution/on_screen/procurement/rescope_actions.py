"""The command to change scope or add money when quotations are too few or too expensive (X3, X6)."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution.on_screen.contracts import variation_actions
from micro_projects.execution.on_screen.contracts.models import Variation
from micro_projects.execution.project import award_queries, queries, refusals
from micro_projects.execution.project.machine import FOLLOWS_PAPERS, VARIATION
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import require
from micro_projects.web.access import permit


def list_states(project: Project) -> tuple[str, ...]:
    """Return the states in which a change can be put to the council in this way."""
    if not project.on_paper:
        return ("procuring",)
    # Papers that are typed late can show overspending just before the evaluation begins, or after it.
    return (*FOLLOWS_PAPERS, "evaluating", "closed", "closed_with_reservations")


def rescope(by: Actor, project: Project, amount: Money, scope: bool, reason: str, now: datetime) -> Variation:
    """Propose and return a pre-contract variation of scope or budget; it always needs the council.

    On paper, this is how every change reaches the council. On screen, it is allowed only
    while no invitation is awaiting its opening and no award is in force.
    """
    permit(by, "project.rescope", project.place_id, project.path)
    require(project.state in list_states(project), refusals.NOT_RUNNING)
    require(project.on_paper or award_queries.award(project.id) is None, refusals.AWARD_STANDS)
    invitation = award_queries.procurement(project.id)
    require(not (invitation and invitation.awaits_opening), refusals.NOT_OPENED)
    require(queries.open_variation(project.id) is None, refusals.VARIATION_OPEN)
    require(amount or scope, refusals.NOTHING_VARIED)
    require(reason.strip(), refusals.REASON_NEEDED)
    variation_actions.require_within(project, None, amount)
    variation = Variation(
        project_id=project.id,
        contract_id=None,
        milestone_id=None,
        number=queries.next_number(Variation, project.id),
        amount=amount,
        days=0,
        scope=scope,
        council=True,
        reason=reason,
        proposed_by=by.id,
        proposed_at=now,
        decided_by=None,
        decided_reason=None,
        effective_at=None,
        state=VARIATION.start,
        state_since=now,
    )
    return variation_actions.put_forward(by, project, variation, now)
