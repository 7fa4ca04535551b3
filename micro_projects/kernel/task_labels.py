"""The short title and the button of each task, declared in the module that defines it."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum

from micro_projects.kernel.refusal import NC_


class Button(StrEnum):
    """What a task's button says, as a message id in the context ``task``. It opens a form, and saves nothing."""

    OPEN = NC_("task", "去办理")
    VIEW = NC_("task", "去查看")
    ANSWER = NC_("task", "去答复")
    APPROVE = NC_("task", "去批准")
    ARRANGE = NC_("task", "去安排")
    CHAIR = NC_("task", "去主持")
    CHECK = NC_("task", "去核对")
    CONFIRM = NC_("task", "去确认")
    DECIDE = NC_("task", "去决定")
    EDIT = NC_("task", "去修改")
    ENTER = NC_("task", "去录入")
    IMPORT = NC_("task", "去导入")
    INVITE = NC_("task", "去邀请")
    ISSUE = NC_("task", "去发放")
    JOIN = NC_("task", "去参加")
    PREPARE = NC_("task", "去准备")
    PRINT = NC_("task", "去打印")
    RATE = NC_("task", "去评价")
    RECORD = NC_("task", "去登记")
    REQUEST = NC_("task", "去申请")
    RESOLVE = NC_("task", "去解决")
    RETURN = NC_("task", "去退回")
    SCHEDULE = NC_("task", "定时间")
    SCREEN = NC_("task", "去初审")
    SIGN = NC_("task", "去签署")
    SUBMIT = NC_("task", "去提交")
    VOTE = NC_("task", "去投票")
    WITHDRAW = NC_("task", "去撤回")
    WRITE = NC_("task", "去填写")


@dataclass(frozen=True, slots=True)
class TaskLabel:
    """How a task is named on a card, in message ids."""

    title: str
    """In the context ``task``: the audit trail uses many of the same verbs for what has been done."""
    button: Button
    detail: str | None = None
    """A line below the title, filled with the task's facts. By default its `what`, unless that names a code."""


_LABELS: dict[str, TaskLabel] = {}


def label_task(key: str, title: str, button: Button, detail: str | None = None) -> None:
    """Declare a task's label, once. `key` is a step's name, or the `what` of a `TaskItem` or of one case of a step."""
    label = TaskLabel(title, button, detail)
    if _LABELS.setdefault(key, label) != label:
        raise ValueError(f"The task {key} already has a label")


def find_label(what: str, name: str = "") -> TaskLabel | None:
    """Return the label declared for a wording, or else for a step's name."""
    return _LABELS.get(what) or _LABELS.get(name)
