"""The next step of an open dispute."""

from __future__ import annotations

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.inbox.disputes import queries, rules
from micro_projects.community.inbox.disputes.models import OwnDispute
from micro_projects.community.next_steps.assignment import get_place_code, involves_viewer
from micro_projects.community.next_steps.scope import Scope
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("dispute.answer", NC_("task", "向本人核实记录"), Button.ANSWER)


def list_steps(scope: Scope) -> list[NextStep]:
    """Return the answer that each open dispute waits for."""
    if (scope.code and "-HS" not in scope.code) or not involves_viewer(
        scope, "affairs", "auditor", rules.MEMBER
    ):
        return []
    query = select(OwnDispute).where(
        OwnDispute.answered_at.is_(None), OwnDispute.place_id.in_(scope.place_ids)
    )
    return [_build_step(scope, dispute) for dispute in db.session.scalars(query).all()]


def _build_step(scope: Scope, dispute: OwnDispute) -> NextStep:
    role, people = queries.find_examiners(scope, dispute)
    record = OpenRecord(
        kind="dispute",
        code=f"{get_place_code(scope, dispute.place_id)}-HS{dispute.id}",
        title=_(rules.KINDS[dispute.kind]),
        stage=N_("等待核实"),
        place_id=dispute.place_id,
        page=Link("letters.answer_dispute", {"number": dispute.id}),
        confidential=True,
    )
    what = N_("向本人核实记录并答复")
    return NextStep(
        "dispute.answer", record, what, roles=frozenset({role}), people=people, due=dispute.due_at
    )
