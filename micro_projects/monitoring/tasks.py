"""Staff's tasks and messages when the server is unhealthy."""

from __future__ import annotations

from datetime import datetime

from flask import current_app

from micro_projects.community.inbox.actions import send_notification
from micro_projects.community.people.queries import holders
from micro_projects.community.people.sign_in.two_step_rules import STAFF_ROLES
from micro_projects.community.places import queries as place_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.jobs import Due
from micro_projects.kernel.refusal import N_, NC_, require_found
from micro_projects.kernel.state_machine import WRONG_STATE
from micro_projects.kernel.task_labels import Button, label_task
from micro_projects.kernel.tasks import TaskItem
from micro_projects.monitoring.health import check_health
from micro_projects.web.formatting import ZONE
from micro_projects.web.i18n.messages import build_message

_WARNING = N_("%(what)s。请转告照看服务器的人。")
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


def _list_failed_checks() -> list[str]:
    failed = {reading.check for reading in check_health(current_app.extensions["settings"]) if reading.failed}
    return [check for check in _TASKS if check in failed]


def list_health_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return a task for each failed check. All staff get them, as the administrator may not sign in for months."""
    checks = _list_failed_checks() if actor.roles & STAFF_ROLES else []
    return [TaskItem(_TASKS[check], "monitoring.show_health", {}) for check in checks]


def list_due_warnings(now: datetime) -> list[Due]:
    """Return each failed check once a week."""
    return [Due(f"{check}:{now.astimezone(ZONE):%G-%V}", now) for check in _list_failed_checks()]


def warn_staff(due: Due, now: datetime) -> None:
    """Tell the top area's staff: all of a sole community's, but not every worker of a district."""
    place = require_found(place_queries.district(), WRONG_STATE)
    staff = {holder.person_id for holder in holders(place.path, now, sorted(STAFF_ROLES))}
    message = build_message(_WARNING, what=build_message(_TASKS[due.key.partition(":")[0]]))
    send_notification(staff, message, "/admin/health", now, at_once=True)
