"""Task list entries for projects, by role and deadline."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution import task_queries
from micro_projects.execution.project import award_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.batch import parse_slug
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

TITLES = {
    "procure": N_("项目“%(project)s”：邀请报价"),
    "purchase": N_("项目“%(project)s”：购买、自办或请人维修，办完登记报销"),
    "claim_receipts": N_("项目“%(project)s”：更正票据，重新报销"),
    "open": N_("项目“%(project)s”：开启报价"),
    "award": N_("项目“%(project)s”：确定中选单位"),
    "contract": N_("项目“%(project)s”：签订合同"),
    "start": N_("项目“%(project)s”：登记开工"),
    "deliver": N_("项目“%(project)s”：提交节点“%(title)s”"),
    "inspect": N_("项目“%(project)s”：查验节点“%(title)s”"),
    "verify": N_("项目“%(project)s”：核实节点“%(title)s”"),
    "resume": N_("项目“%(project)s”：暂停中，何时恢复"),
    "request_acceptance": N_("项目“%(project)s”：申请验收"),
    "rectify": N_("项目“%(project)s”：整改“%(title)s”"),
    "reinspect": N_("项目“%(project)s”：到现场复验“%(title)s”"),
    "cosign": N_("项目“%(project)s”：到现场验收会签"),
    "accept": N_("项目“%(project)s”：确认验收"),
    "answer_impression": N_("项目“%(project)s”：答复居民说的毛病"),
    "settle": N_("项目“%(project)s”：办理决算"),
    "reply_account": N_("项目“%(project)s”：核对决算草案"),
    "answer_account": N_("项目“%(project)s”：答复对决算的不同意见"),
    "decide_account": N_("项目“%(project)s”：裁定决算的分歧"),
    "hear_firm": N_("项目“%(project)s”：有人提请终止合同，请说明情况"),
    "verify_payment": N_("项目“%(project)s”：核对第%(title)s号请款"),
    "release_payment": N_("项目“%(project)s”：拨付第%(title)s号请款"),
    "confirm_reversal": N_("项目“%(project)s”：确认第%(title)s号付款已经冲回"),
    "confirm_strike": N_("项目“%(project)s”：核对第%(title)s号分录的冲销，确认或者退回"),
    "request_again": N_("项目“%(project)s”：第%(title)s号付款被退回，重新请款"),
    "vary_officer": N_("项目“%(project)s”：确认变更"),
    "replace_finance": N_("项目“%(project)s”：决定要不要更换承接单位"),
    "ask_rest": N_("项目“%(project)s”：请款，核实过的工作照付"),
    "terminate_officer": N_("项目“%(project)s”：确认终止"),
    "reclaim": N_("项目“%(project)s”：退回没有挣得的预付款"),
    "mend": N_("项目“%(project)s”：代修缺陷，修好后请款"),
    "confirm_speaker": N_("%(project)s：核实并确认更换经办人"),
    "quote": N_("项目“%(project)s”：提交密封报价"),
}
REGISTER = N_("登记您的单位，登记后才能报价")


def _get_task_endpoint(row: task_queries.TaskRow) -> tuple[str, dict[str, str | int]]:
    """Return the endpoint and URL arguments of the page on which a task is done."""
    if row.what == "confirm_speaker":
        return "projects.speaker", {"credit_code": row.code}
    if row.what == "confirm_strike":
        place, year, _number = row.code.rsplit("-", 2)
        return "funds.strike", {"place": place, "year": parse_slug(year) or year, "number": int(row.title)}
    if row.what == "confirm_reversal":
        return "projects.payment", {"code": row.code, "number": int(row.title)}
    return "projects.project", {"code": row.code}


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the project tasks for `actor`'s task list, soonest first (usually three queries)."""
    items = [
        TaskItem(
            TITLES[row.what],
            *_get_task_endpoint(row),
            row.due_at,
            {"project": row.project, "title": row.title},
        )
        for row in task_queries.waiting_for(actor, now=now)
        if row.what in TITLES
    ]
    if "contractor" in actor.roles:
        if award_queries.contractor_of(actor.id) is None:
            items.append(TaskItem(REGISTER, "projects.register_contractor", {}))
        items += [
            TaskItem(
                TITLES["quote"], "projects.project", {"code": row.code}, row.due_at, {"project": row.project}
            )
            for row in task_queries.to_quote(actor, now)
        ]
    return items
