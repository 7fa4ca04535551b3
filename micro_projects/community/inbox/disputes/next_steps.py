"""The next steps of an open dispute: its answer and, if it is upheld, the correction."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial

from micro_projects.community.inbox.disputes import queries, rules
from micro_projects.community.inbox.disputes.actions import load_record
from micro_projects.community.inbox.disputes.models import IS_OPEN, Dispute
from micro_projects.community.inbox.disputes.records import DisputedRecord
from micro_projects.community.next_steps.assignment import assign_step, get_place_code, involves_viewer
from micro_projects.community.next_steps.scope import Scope
from micro_projects.kernel.next_steps import Link, NextStep
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task

label_task("dispute.answer", NC_("task", "向本人核实记录"), Button.ANSWER)
label_task("dispute.correct", NC_("task", "更正有误的记录"), Button.EDIT, detail="")
label_task("dispute.check", NC_("task", "核对更正后的记录"), Button.CHECK, detail="")
label_task("dispute.mark", NC_("task", "标注有误的记录"), Button.DECIDE)


def list_steps(scope: Scope) -> list[NextStep]:
    if not involves_viewer(scope, "worker", "auditor", *rules.MEMBERS):
        return []
    disputes = queries.list_disputes(IS_OPEN, Dispute.place_id.in_(scope.place_ids))
    return [step for dispute in disputes for step in _iter_steps(scope, load_record(dispute))]


def _iter_steps(scope: Scope, disputed: DisputedRecord) -> Iterator[NextStep]:
    dispute = disputed.dispute
    record = disputed.describe(scope)
    roles, people = disputed.find_examiners(scope)
    page = Link("letters.answer_dispute", {"number": dispute.id})
    examine = partial(NextStep, record=record, page=page, roles=roles, people=people)
    if not dispute.outcome:
        yield examine("dispute.answer", what=N_("向本人核实记录并答复"), due=dispute.due_at)
    elif disputed.awaits_check():
        yield examine("dispute.check", what=N_("核对更正是否与核查结果一致"))
    elif not disputed.find_ending():
        if repairers := disputed.repairing_roles:
            form = disputed.find_repair_page(get_place_code(scope, dispute.place_id))
            yield assign_step(scope, record, repairers, "dispute.correct", N_("更正有误的记录"), form)
        yield examine("dispute.mark", what=N_("如无法更正，公开标注该记录"), optional=bool(repairers))
