"""The next steps of an open dispute: its answer and, if it is upheld, the correction."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from flask_babel import gettext as _
from sqlalchemy import select

from micro_projects.community.inbox.disputes import queries, repairs, rules
from micro_projects.community.inbox.disputes.models import AWAITS_REPAIR, OwnDispute
from micro_projects.community.next_steps.assignment import assign_step, get_place_code, involves_viewer
from micro_projects.community.next_steps.scope import Scope
from micro_projects.extensions import db
from micro_projects.kernel.next_steps import Link, NextStep, OpenRecord
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("dispute.answer", NC_("task", "向本人核实记录"), Button.ANSWER)
label_task("dispute.correct", NC_("task", "更正有误的记录"), Button.EDIT, detail="")
label_task("dispute.mark", NC_("task", "标注有误的记录"), Button.DECIDE)


def list_steps(scope: Scope) -> list[NextStep]:
    if (scope.code and "-HS" not in scope.code) or not involves_viewer(
        scope, "worker", "auditor", *rules.MEMBERS
    ):
        return []
    is_open = OwnDispute.answered_at.is_(None) | AWAITS_REPAIR
    disputes = db.session.scalars(select(OwnDispute).where(is_open, OwnDispute.place_id.in_(scope.place_ids)))
    return [step for dispute in disputes.all() for step in _iter_steps(scope, dispute)]


def _iter_steps(scope: Scope, dispute: OwnDispute) -> Iterator[NextStep]:
    roles, people = queries.find_examiners(scope, dispute)
    place = get_place_code(scope, dispute.place_id)
    record = OpenRecord(
        kind="dispute",
        code=f"{place}-HS{dispute.id}",
        title=_(rules.KINDS[dispute.kind]),
        stage=N_("等待核实"),
        place_id=dispute.place_id,
        page=Link("letters.answer_dispute", {"number": dispute.id}),
        confidential=True,
    )
    if not dispute.outcome:
        what = N_("向本人核实记录并答复")
        yield NextStep("dispute.answer", record, what, roles=roles, people=people, due=dispute.due_at)
        return
    [told] = repairs.list_unrepaired(OwnDispute.id == dispute.id)
    if repairs.is_settled(told):
        return
    title = f"{record.title} {repairs.describe_person(dispute)}".strip()
    record = replace(record, title=title, stage=rules.AWAITS_REPAIR)
    if repair := rules.REPAIRS.get(dispute.kind):
        page = Link(repair[1], {"code": told.code} if told.code else {"place": place})
        yield assign_step(scope, record, repair[0], "dispute.correct", N_("更正有误的记录"), page)
    what = N_("如无法更正，公开标注该记录")
    yield NextStep("dispute.mark", record, what, roles=roles, people=people, optional=bool(repair))
