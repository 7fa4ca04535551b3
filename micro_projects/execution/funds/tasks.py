"""Task list entries for district and finance staff: top-ups, reversals and freezes to confirm."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution.funds import two_person_rule
from micro_projects.execution.funds.freezes import queries as freeze_queries
from micro_projects.execution.funds.top_ups import queries as top_up_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.batch import parse_slug
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

TOP_UP = N_("核对并确认追加拨款%(amount)s（%(document)s）")
STRIKE = N_("核对追加拨款%(amount)s（%(document)s）的冲销，确认或者退回")
FREEZE = N_("核对并确认冻结资金（%(document)s）")
THAW = N_("核对并确认解冻资金（%(document)s）")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the top-ups, top-up reversals and freezes that await `actor`'s confirmation."""
    if not actor.roles & two_person_rule.OFFICES.keys():
        return []
    return _list_top_up_tasks(actor) + _list_freeze_tasks(actor)


def _list_freeze_tasks(actor: Actor) -> list[TaskItem]:
    """Return the actor's tasks to confirm freezing or unfreezing funds."""
    tasks = []
    for row, code, path, _year in freeze_queries.waiting():
        is_thaw = row.state == "thaw_asked"
        asked_by = (row.thaw_asked_by if is_thaw else None) or row.asked_by
        if two_person_rule.may_confirm(actor, path, "district", asked_by):
            args = {**_parse_cycle_code(code), "number": row.number}
            facts = {"document": row.thaw_document if is_thaw else row.document}
            tasks.append(TaskItem(THAW if is_thaw else FREEZE, "funds.freeze", args, facts=facts))
    return tasks


def _list_top_up_tasks(actor: Actor) -> list[TaskItem]:
    """Return the actor's tasks to confirm top-ups or their reversal."""
    tasks = []
    for (row, code, path, _year), reversal in top_up_queries.to_confirm():
        cycle = _parse_cycle_code(code)
        facts = {"amount": row.amount, "document": row.document}
        if reversal is None:
            if two_person_rule.may_confirm(actor, path, row.office, row.recorded_by):
                tasks.append(TaskItem(TOP_UP, "funds.top_up", {**cycle, "number": row.number}, facts=facts))
        elif (
            two_person_rule.may_confirm(actor, path, "finance", reversal.proposed_by)
            and "admin" not in actor.roles
        ):
            tasks.append(TaskItem(STRIKE, "funds.strike", {**cycle, "number": reversal.number}, facts=facts))
    return tasks


def _parse_cycle_code(code: str) -> dict[str, object]:
    """Return the URL arguments of the cycle with this code."""
    place, _, slug = code.rpartition("-")
    return {"place": place, "year": parse_slug(slug)}
