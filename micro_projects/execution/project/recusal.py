"""Who may not do a task of one project. `next_steps.people` applies the same rule to many."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from datetime import datetime

from micro_projects.execution.contractors import conflict_queries
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.on_screen.procurement.queries import list_barred_from_withdrawal
from micro_projects.execution.on_screen.settlement.queries import list_handlers
from micro_projects.execution.project import step_rules
from micro_projects.execution.project.hook_queries import list_recused_people
from micro_projects.execution.project.models import Project
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import Refusal, Refused
from micro_projects.web.context import now as read_now


def find_barred(
    project: Project, what: str, person_ids: Collection[int], now: datetime, *records: object
) -> dict[int, Refusal]:
    """Return those of the people who may not do the task, and why. A payment's task takes the request first."""

    def find_group(group: str) -> Iterable[int | None]:
        if group == "project":  # no opening of quotations has recorded the ties of an imported one
            tied = conflict_queries.tied_to_winner(project.id, person_ids if project.is_imported else (), now)
            return list_recused_people(project.id) | tied
        if group == "bidders":
            return list_barred_from_withdrawal(project.id)
        if group == "handlers":
            return list_handlers(project.id)
        request = records[0]
        assert isinstance(request, PaymentRequest)
        applies = (group == "repairer") == (request.mending_id is not None)
        return conflict_queries.barred_from(project, request, now) if applies else ()

    barred = step_rules.find_barred(what, records, find_group)
    return {person_id: barred[person_id] for person_id in person_ids if person_id in barred}


def require_unbarred(by: Actor, project: Project, what: str, *records: object) -> None:
    """Raise `Refused` (403) if the actor would check their own work, or has an interest."""
    if refusal := find_barred(project, what, [by.id], read_now(), *records).get(by.id):
        raise Refused(refusal)
