"""The next step of an invited provider that waits for its activation code."""

from __future__ import annotations

from collections.abc import Sequence

from sqlalchemy import (
    Executable,
    exists,
    select,
)

from micro_projects.community.audit_trail.models import AuditEntry
from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.community.people import office_queries
from micro_projects.community.people.activation.models import Activation
from micro_projects.community.people.models import Account
from micro_projects.db.query_cache import built_once
from micro_projects.execution.contractors.models import Contractor
from micro_projects.execution.contractors.providers.origin_queries import is_invitation
from micro_projects.execution.money.funds.step_people import Assigner
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

_PERMISSION = "project.issue_provider_code"

label_task("provider.hand_over_code", NC_("task", "向单位发放激活码"), Button.ISSUE, detail="")


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the handing over of each first code, by somebody other than the inviter."""
    if scope.code or not scope.is_for(get_roles(_PERMISSION)):
        return []
    rows = db.session.execute(*_select_waiting(scope.place_ids)).all()
    just_reset = office_queries.load_reset_waits(scope.actors, scope.now) if rows else {}
    assigner = Assigner(scope, [row.id for row in rows])
    steps = []
    for row in rows:
        page = Link("projects.speaker", {"credit_code": row.credit_code})
        step = NextStep(
            "provider.hand_over_code",
            OpenRecord(
                kind="provider",
                code=row.credit_code,
                title=row.name,
                stage=N_("待发放激活码"),
                place_id=row.place_id,
                page=page,
            ),
            N_("联系承接单位并发放激活码"),
        )
        steps.append(
            assigner.assign(step, _PERMISSION, excluding=[row.person_id, *just_reset], untied_from=row.id)
        )
    return steps


@built_once
def _select_waiting(place_ids: Sequence[int]) -> Executable:
    return (
        select(
            Contractor.id, Contractor.credit_code, Contractor.name, AuditEntry.place_id, AuditEntry.person_id
        )
        .join_from(Contractor, AuditEntry, is_invitation())
        .where(~Contractor.on_paper, AuditEntry.place_id.in_(place_ids))
        .where(~exists().where(Account.person_id == Contractor.person_id))
        .where(~exists().where(Activation.person_id == Contractor.person_id))
        .order_by(Contractor.id)
    )
