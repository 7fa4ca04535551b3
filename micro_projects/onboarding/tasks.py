"""An administrator's setup tasks, in order: holidays, accounts, rolls and first cycles."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime

from micro_projects.community.people.activation import queries as activation_queries
from micro_projects.community.places.queries import get_sole_community_code
from micro_projects.execution.contractors.providers.queries import select_paper_provider_ids
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.kernel.tasks import TaskItem
from micro_projects.onboarding import queries, rules
from micro_projects.onboarding.queries import CommunitySetupStatus

HOLIDAYS = N_("导入%(year)s年放假安排（现行工作日历为暂定）")
ACCOUNTS = N_("%(count)s位任职人员尚无账号，请发放激活码或打印激活单")
ROLL = N_("导入%(place)s的居民名册")
INVITE = N_("向%(place)s的居民发放邀请码")
CYCLE = N_("%(place)s尚未开设批次，请召集人或社区工作者筹备首个批次")
OTHERS = N_("另有%(count)s个社区尚未完成此项工作")

label_task(HOLIDAYS, NC_("task", "导入放假安排"), Button.IMPORT)
label_task(ACCOUNTS, NC_("task", "为任职人员开通账号"), Button.ISSUE)
label_task(ROLL, NC_("task", "导入居民名册"), Button.IMPORT)
label_task(INVITE, NC_("task", "邀请居民加入"), Button.INVITE)
label_task(CYCLE, NC_("task", "筹备首个批次"), Button.VIEW)
label_task(OTHERS, NC_("task", "设置其余社区"), Button.VIEW)


def items(actor: Actor, now: datetime) -> list[TaskItem]:
    top_path = min(
        (holding.path for holding in actor.holdings if holding.role == "admin"), key=len, default=""
    )
    if not top_path:
        return []
    code = top_path.rstrip("/").rpartition("/")[2]
    tasks = []
    # only district administrators manage the calendar
    for year in queries.holidays_missing(now) if top_path == f"{code}/" else ():
        tasks.append(TaskItem(HOLIDAYS, "founding.holidays", {}, None, {"year": str(year)}))
    on_paper = select_paper_provider_ids()
    if waiting_count := activation_queries.officials_without_code(top_path, now, on_paper=on_paper):
        tasks.append(TaskItem(ACCOUNTS, "people.slips", {"place": code}, None, {"count": str(waiting_count)}))
    communities = queries.list_setup_statuses(top_path)
    admission_task = (
        (INVITE, "people.show_invitations") if get_sole_community_code() else (ROLL, "people.import_roll")
    )
    tasks += _build_community_tasks(
        *admission_task, (community for community in communities if not community.roll)
    )
    tasks += _build_community_tasks(
        CYCLE,
        "front.community",
        (community for community in communities if community.roll and not community.cycle),
    )
    return tasks


def _build_community_tasks(
    label: str, endpoint: str, communities: Iterable[CommunitySetupStatus]
) -> list[TaskItem]:
    all_communities = list(communities)
    tasks = [
        TaskItem(label, endpoint, {"place": community.code}, None, {"place": community.name})
        for community in all_communities[: rules.SHOWN]
    ]
    hidden_count = len(all_communities) - rules.SHOWN
    if hidden_count > 0:
        tasks.append(TaskItem(OTHERS, "people.administration", {}, None, {"count": str(hidden_count)}))
    return tasks
