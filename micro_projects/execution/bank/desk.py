"""Task-list items for banking."""

from __future__ import annotations

from datetime import datetime

from micro_projects.execution.bank import desk_queries
from micro_projects.execution.bank.statements import review_queries
from micro_projects.kernel.actor import Actor
from micro_projects.kernel.desk import DeskItem
from micro_projects.kernel.refusal import N_

CHECK = N_("回拨电话，核实%(firm)s的收款账户")
ANOTHER = N_("由另一位财务核实")
BACK = N_("登记%(name)s的收款账户：“%(project)s”有出资要退回")
ORDER = N_("%(place)s：%(count)d笔款等您交给银行")
OPEN = N_("%(place)s：%(count)d笔款付不出去，请先登记付款账户")
DECIDE = N_("%(place)s：%(count)d笔银行流水，等您核对")
REVIEW = N_("%(place)s：复核%(count)d笔银行流水的说明")
SECOND_PERSON = N_("由另一位财务或街道专员复核")
ENTER = N_("填写单位的收款账户，核实后才能收到款项")


def desk(actor: Actor, now: datetime) -> list[DeskItem]:
    """Return the actor's banking tasks: accounts to enter or verify, payments to order, and lines to reconcile or
    review.
    """
    items = []
    if "finance" in actor.roles:
        items += [
            DeskItem(CHECK, *one.page, None, {"firm": one.payee}, (ANOTHER,) if waits else (), waits=waits)
            for one, waits in desk_queries.checks(actor)
        ]
        for p in desk_queries.to_order(actor):
            what, endpoint = (ORDER, "bank.new_order") if p.is_payable else (OPEN, "bank.paying_account")
            items.append(
                DeskItem(what, endpoint, {"place": p.code}, p.due_at, {"place": p.place, "count": p.size})
            )
        items += [
            DeskItem(DECIDE, "bank.undecided", {"place": w.code}, None, {"place": w.place, "count": w.size})
            for w in desk_queries.to_decide(actor)
        ]
    if actor.roles & {"finance", "officer", "district"}:
        items += [_make_review_task(actor, one) for one in review_queries.count_pending(actor)]
    if actor.roles & {"officer", "worker"}:
        items += [
            DeskItem(
                BACK,
                "bank.refund_account",
                {"code": one.project, "number": one.pledge},
                None,
                {"name": one.name, "project": one.title},
            )
            for one in desk_queries.to_enter(actor)
        ]
    if "contractor" in actor.roles and desk_queries.lacks_account(actor):
        items.append(DeskItem(ENTER, "bank.firm_account", {}))
    return items


def _make_review_task(actor: Actor, one: review_queries.ToReview) -> DeskItem:
    """Build the task to review bank line explanations.

    For their author or an administrator it is informational only.
    """
    waits = not one.by_others or "admin" in actor.roles
    facts = {"place": one.place, "count": one.size if waits else one.by_others}
    blocked = (SECOND_PERSON,) if waits else ()
    return DeskItem(
        REVIEW, "bank.review_explanations", {"place": one.code}, None, facts, blocked, waits=waits
    )
