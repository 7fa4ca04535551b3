"""When the steps on screen that wait for a notice were first taken. A fact knows only its day."""

from typing import Any

from sqlalchemy import Label, func, select

from micro_projects.execution.on_screen.contracts.models import Contract, Variation
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project


def select_first_times() -> list[Label[Any]]:
    """Select `paid_at`, `contracted_at` and `varied_at` for the outer `Project`."""
    paid_at = select(func.min(PaymentRequest.released_at)).where(PaymentRequest.project_id == Project.id)
    awarded = select(func.min(Contract.at)).where(
        Contract.project_id == Project.id, Contract.award_id.is_not(None)
    )
    varied = select(func.min(Variation.effective_at)).where(
        Variation.project_id == Project.id, Variation.council
    )
    return [paid_at.label("paid_at"), awarded.label("contracted_at"), varied.label("varied_at")]
