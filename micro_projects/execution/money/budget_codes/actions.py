"""Commands with which finance staff assign budget codes to grants and payments."""

from __future__ import annotations

from datetime import datetime

from micro_projects.community.audit_trail import actions as audit_trail
from micro_projects.cycles.models import Cycle
from micro_projects.execution.money.budget_codes import queries
from micro_projects.execution.money.budget_codes.models import BudgetCode
from micro_projects.execution.money.budget_codes.rules import Codes
from micro_projects.execution.money.funds.top_ups.models import TopUp
from micro_projects.execution.on_screen.payments.models import PaymentRequest
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.actor import Actor
from micro_projects.web.access import permit


def classify_grant(by: Actor, cycle: Cycle, top_up: TopUp | None, codes: Codes, now: datetime) -> None:
    """Classify the grant, or `top_up` if given. Payments without their own codes use the grant's."""
    permit(by, "project.classify", cycle.place_id, cycle.path)
    _store_codes(by, cycle.id, codes, now, top_up_id=top_up.id if top_up else None)
    audit_trail.write_audit_entry(
        by, "project.classify", cycle.ref, now, top_up=top_up.number if top_up else None
    )


def classify_payment(
    by: Actor, project: Project, request: PaymentRequest, codes: Codes, now: datetime
) -> None:
    """Assign budget codes to one payment, before its release or as a later correction."""
    permit(by, "project.classify", project.place_id, project.path)
    assert project.cycle_id is not None
    _store_codes(by, project.cycle_id, codes, now, payment_id=request.id)
    audit_trail.write_audit_entry(by, "project.classify", project.ref, now, number=request.number)


def store_inherited_codes(by: Actor, project: Project, request: PaymentRequest, now: datetime) -> None:
    """The releaser saw these codes, so later changes to the grant's must not affect the payment."""
    effective = queries.of_payment(project, request)
    if effective is not None and effective.source != "own":
        assert project.cycle_id is not None
        _store_codes(by, project.cycle_id, effective.codes, now, payment_id=request.id)


def _store_codes(
    by: Actor,
    cycle_id: int,
    codes: Codes,
    now: datetime,
    *,
    top_up_id: int | None = None,
    payment_id: int | None = None,
) -> None:
    db.session.add(
        BudgetCode(
            cycle_id=cycle_id,
            top_up_id=top_up_id,
            payment_id=payment_id,
            item=codes.item,
            functional=codes.functional,
            economic=codes.economic,
            department=codes.department,
            by_id=by.id,
            at=now,
        )
    )
    db.session.flush()
