"""The officer's step for hidden content that is still in the signed log."""

from __future__ import annotations

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.next_steps.scope import Scope, get_roles
from micro_projects.disclosure.masks.models import Mask
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

REQUEST = N_("决定是否请求遮盖")
WAITING = N_("已隐藏，日志中仍有原文")

label_task("redaction.request", NC_("task", "决定是否遮盖"), Button.DECIDE, detail="")


def list_mask_steps(scope: Scope) -> list[NextStep]:
    """Return a step for each hidden record whose signed copies nobody has dealt with."""
    query = select(Mask).where(Mask.pending_ground.is_not(None), Mask.place_id.in_(scope.place_ids))
    roles = get_roles("redaction.request")
    steps = []
    for mask in db.session.scalars(query):
        link = Link("notices.show_signed_copies", {"cause": mask.cause})
        title = _("公开日志里的原文")
        record = OpenRecord(
            kind="redaction",
            code=mask.cause,
            title=title,
            stage=WAITING,
            place_id=mask.place_id,
            page=link,
            confidential=True,
        )
        people = scope.find_people(roles, mask.place_id)
        steps.append(
            NextStep("redaction.request", record, REQUEST, roles=roles, people=people, due=mask.due_at)
        )
    return steps
