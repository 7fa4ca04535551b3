"""Task list items for notices, objections, draws and redactions: three queries, plus two per appealed redaction."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime

from micro_projects.community.places import calendar_rules
from micro_projects.community.places import queries as place_queries
from micro_projects.disclosure import task_queries
from micro_projects.disclosure.log.models import RandomDraw
from micro_projects.disclosure.log.random_draws import TOGETHER
from micro_projects.disclosure.objections import queries as objection_queries
from micro_projects.disclosure.objections.queries import ObjectionTask
from micro_projects.disclosure.redactions import overdue as redaction_overdue
from micro_projects.disclosure.redactions import queries as redaction_queries
from micro_projects.disclosure.redactions import rules as redaction_rules
from micro_projects.disclosure.redactions.models import Redaction
from micro_projects.disclosure.task_queries import BoardTask
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

NOT_YET = N_("公开号码还没有产生")
OBJECTIONS = {
    ("handler", "received"): N_("受理异议%(code)s"),
    ("handler", "acknowledged"): N_("答复异议%(code)s"),
    ("panel", "received"): N_("受理异议%(code)s（您是抽签小组成员）"),
    ("panel", "acknowledged"): N_("表决异议%(code)s（您是抽签小组成员）"),
    ("objector", "received"): N_("您的异议%(code)s：等待受理"),
    ("objector", "acknowledged"): N_("您的异议%(code)s：正在办理"),
    ("objector", "rejected"): N_("您的异议%(code)s已答复，不同意可以申请复核"),
}
ENTRANTS = frozenset({"moderator", "worker", "affairs", "officer"})


def items(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's pending notice, objection, draw and redaction tasks, including objections they filed."""
    tasks = [
        _build_objection_task(involvement) for involvement in objection_queries.list_tasks(actor.id, actor)
    ]
    if "worker" in actor.roles:
        tasks += [
            _build_board_task(board_task, now) for board_task in task_queries.list_board_tasks(actor, now)
        ]
    if actor.roles & ENTRANTS:
        tasks += [
            _build_draw_task(draw, now)
            for draw in _dedupe_by_public_number(task_queries.draws_without_number(actor))
        ]
    if actor.roles & redaction_rules.OFFICES.keys():
        tasks += [_build_redaction_task(row, actor) for row in redaction_queries.list_pending_for(actor)]
    return tasks


def _build_redaction_task(row: Redaction, actor: Actor) -> TaskItem:
    """Return the task list item for confirming a redaction or deciding its appeal."""
    args = {"code": row.code}
    if row.state != "requested":
        title = N_("裁决对遮盖%(code)s的申诉")
        due = min(map(redaction_overdue.due_of, redaction_queries.open_appeals(row.id)), default=None)
        blocked = (OTHER_DECIDES,) if redaction_queries.took_part(row, actor.person_id) else ()
    else:
        title, due = N_("确认遮盖%(code)s"), None
        blocked = () if redaction_queries.may_confirm(row, actor) else (OTHER_CONFIRMS,)
    return TaskItem(title, "notices.redaction", args, due, args, blocked, waits=bool(blocked))


OTHER_CONFIRMS = N_("由另一个部门确认")
OTHER_DECIDES = N_("由没有参与的专员裁决")


def _build_objection_task(involvement: ObjectionTask) -> TaskItem:
    """Return the task list item for an objection, worded for the person's role: handler, panel member or objector."""
    objection = involvement.objection
    title = OBJECTIONS[involvement.part, objection.state]
    waits = involvement.part == "objector" and objection.state in ("received", "acknowledged")
    args = {"code": objection.code}
    return TaskItem(title, "notices.objection", args, objection.due_at, args, waits=waits)


def _build_board_task(board_task: BoardTask, now: datetime) -> TaskItem:
    """Return the task list item for a worker's notice board or letter box task."""
    notice = board_task.notice
    args = {"code": notice.code}
    if board_task.what == "look":
        return TaskItem(N_("去看看公示%(code)s还贴着没有"), "notices.notice", args, None, args)
    if board_task.what == "new":
        return TaskItem(
            N_("公示%(code)s截止时间顺延了：换贴新的，旧的揭下"), "notices.report_form", args, None, args
        )
    if board_task.what == "post":
        due = calendar_rules.add_working_days(
            notice.posted_at, 1, place_queries.edition(notice.calendar_version)
        )
        return TaskItem(N_("张贴公示%(code)s并登记"), "notices.report_form", args, due, args)
    return TaskItem(N_("核对公示%(code)s的意见箱"), "notices.notice", args, notice.gate_confirmed_at, args)


def _dedupe_by_public_number(draws: Sequence[RandomDraw]) -> Iterable[RandomDraw]:
    """Return the draws with only one kept from each group that shares a public number."""
    unique_draws = {
        (draw.place_id, draw.number_source) if draw.purpose in TOGETHER else draw.id: draw for draw in draws
    }
    return unique_draws.values()


def _build_draw_task(draw: RandomDraw, now: datetime) -> TaskItem:
    """Return the task list item for entering a random draw's public number."""
    return TaskItem(
        N_("录入公开抽签的号码：%(source)s"),
        "notices.lot",
        {"code": draw.code},
        None,
        {"source": draw.number_source},
        (NOT_YET,) if now < draw.number_due_at else (),
    )
