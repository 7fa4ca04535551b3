"""Task-list items for banking."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution.bank import task_queries
from micro_projects.execution.bank.statements import review_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.refusal import N_
from micro_projects.kernel.tasks import TaskItem

CHECK = N_("回拨电话，核实%(firm)s的收款账户")
ANOTHER = N_("由另一位财务核实")
BACK = N_("登记%(name)s的收款账户：“%(project)s”有出资要退回")
ORDER = N_("%(place)s：%(count)d笔款等您交给银行")
OPEN = N_("%(place)s：%(count)d笔款付不出去，请先登记付款账户")
DECIDE = N_("%(place)s：%(count)d笔银行流水，等您核对")
REVIEW = N_("%(place)s：复核%(count)d笔银行流水的说明")
SECOND_PERSON = N_("由另一位财务或街道专员复核")
ENTER = N_("填写单位的收款账户，核实后才能收到款项")


def list_tasks(actor: Actor, now: datetime) -> list[TaskItem]:
    """Return the actor's banking tasks: accounts to enter or verify, payments to order, and lines to reconcile or
    review.
    """
    items = []
    if "finance" in actor.roles:
        items += [
            TaskItem(
                CHECK, *account.page, None, {"firm": account.payee}, (ANOTHER,) if waits else (), waits=waits
            )
            for account, waits in task_queries.checks(actor)
        ]
        for payable in task_queries.to_order(actor):
            title, endpoint = (
                (ORDER, "bank.new_order") if payable.is_payable else (OPEN, "bank.paying_account")
            )
            items.append(
                TaskItem(
                    title,
                    endpoint,
                    {"place": payable.code},
                    payable.due_at,
                    {"place": payable.place, "count": payable.size},
                )
            )
        items += [
            TaskItem(
                DECIDE,
                "bank.undecided",
                {"place": backlog.code},
                None,
                {"place": backlog.place, "count": backlog.size},
            )
            for backlog in task_queries.to_decide(actor)
        ]
    if actor.roles & {"finance", "officer", "district"}:
        items += [_make_review_task(actor, pending) for pending in review_queries.count_pending(actor)]
    if actor.roles & {"officer", "worker"}:
        items += [
            TaskItem(
                BACK,
                "bank.refund_account",
                {"code": refund.project, "number": refund.pledge},
                None,
                {"name": refund.name, "project": refund.title},
            )
            for refund in task_queries.to_enter(actor)
        ]
    if "contractor" in actor.roles and task_queries.lacks_account(actor):
        items.append(TaskItem(ENTER, "bank.firm_account", {}))
    return items


def _make_review_task(actor: Actor, pending: review_queries.PendingReviewCount) -> TaskItem:
    """Build the task to review bank line explanations.

    For their author or an administrator it is informational only.
    """
    waits = not pending.by_others or "admin" in actor.roles
    facts = {"place": pending.place, "count": pending.size if waits else pending.by_others}
    blocked = (SECOND_PERSON,) if waits else ()
    return TaskItem(
        REVIEW, "bank.review_explanations", {"place": pending.code}, None, facts, blocked, waits=waits
    )
