"""The administrator's tasks when the server is unhealthy."""

from __future__ import annotations

from datetime import datetime

from flask import current_app

from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_, NC_
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.kernel.tasks import TaskItem
from micro_projects.monitoring.health import check_health

_TASKS = {
    "backup": N_("本机备份已超过两天未成功，数据可能无法恢复"),
    "offsite": N_("异地备份已超过两天未成功，服务器损坏或停机后数据将丢失"),
    "certificate": N_("HTTPS 证书未能自动续期，到期后居民无法打开网站"),
    "disk": N_("磁盘即将写满，写满后无法登录或提交"),
}

label_task(_TASKS["backup"], NC_("task", "检查本机备份"), Button.RESOLVE)
label_task(_TASKS["offsite"], NC_("task", "检查异地备份"), Button.RESOLVE)
label_task(_TASKS["certificate"], NC_("task", "续期网站证书"), Button.RESOLVE)
label_task(_TASKS["disk"], NC_("task", "清理服务器磁盘"), Button.RESOLVE)


def list_health_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a task for each failed check. Only the root area's administrator gets them."""
    if not any(holding.role == "admin" and holding.path.count("/") == 1 for holding in actor.holdings):
        return []
    failed = {reading.check for reading in check_health(current_app.extensions["settings"]) if reading.failed}
    return [TaskItem(what, "monitoring.show_health", {}) for check, what in _TASKS.items() if check in failed]
