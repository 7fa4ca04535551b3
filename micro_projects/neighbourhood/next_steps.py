"""The next steps of neighbourhood services."""

from __future__ import annotations

from micro_projects.community.next_steps.scope import Scope
from micro_projects.kernel.next_steps import NextStep
from micro_projects.neighbourhood.exchange.next_steps import list_need_steps, list_partner_steps
from micro_projects.neighbourhood.mediation.next_steps import list_legal_steps, list_mediation_steps
from micro_projects.neighbourhood.service_requests.next_steps import list_request_steps


def list_next_steps(scope: Scope) -> list[NextStep]:
    listers = (
        list_request_steps,
        list_need_steps,
        list_partner_steps,
        list_mediation_steps,
        list_legal_steps,
    )
    return [step for list_steps in listers for step in list_steps(scope)]
