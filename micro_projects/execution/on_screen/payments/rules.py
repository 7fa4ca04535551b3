"""Pure payment conditions (X7, X11) and invoice number normalisation.

Each condition has a message whether or not it is met, and names who can resolve it. The public payment page shows
the same list that the commands enforce.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from datetime import date, timedelta
from typing import Any
from unicodedata import normalize

from micro_projects.execution.project.machine import KEPT
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

CAUSES = {
    "bank": N_("银行退回，仍须支付"),
    "mistake": N_("错付，对方已退回"),
    "unsent": N_("从未支付，撤回"),
    "amount": N_("金额有误，按正确金额重新登记"),
}
"""Labels for the causes of a payment reversal."""
SENT_BACK = CAUSES | {"mistake": N_("对方已退回")}
"""Cause labels that suit every payment kind; a retention payment may be returned just to reverse an earlier one."""
KEPT_FOR_PENALTY = N_("须预留%(kept)s用于逾期违约金，当前最多可付%(left)s。验收合格后，未扣除部分照常支付。")
AFTER_SETTLEMENT = ("settled", "evaluating", "closed", "closed_with_reservations", "terminated")
"""Project states in which unused money has already been returned to its sources."""


@dataclass(frozen=True, slots=True)
class Condition:
    """An evaluated payment condition. `said` is a message id and `facts` are its arguments."""

    met: bool
    said: str
    facts: Mapping[str, Any] = field(default_factory=dict)
    holder: str = ""
    """Who can resolve it: a key of `rules.HOLDERS`, or empty if no party can."""


def unmet(conditions: Sequence[Condition]) -> list[Condition]:
    return [condition for condition in conditions if not condition.met]


def invoice_number(typed: str) -> str:
    """Normalise an invoice number to half-width upper case without spaces: `０１ab 2` becomes `01AB2`."""
    return "".join(normalize("NFKC", typed).split()).upper()


def invoice_facts(issuer: str, number: str, used_before: bool) -> dict[str, Any]:
    """Return the public log facts for a payment's invoice; retention lists the invoices it was withheld from."""
    if not used_before:
        return {"invoice": {"issuer": issuer, "number": number}}
    return {"invoice": {"issuer": issuer, "number": ""}, "kept_from": number.split(",")}


def work_verified(title: str, state: str) -> Condition:
    if state == "verified":
        return Condition(True, N_("节点“%(title)s”已核实。"), {"title": title})
    holder = {"planned": "contractor", "delivered": "supervisor"}.get(state, "worker")
    return Condition(False, N_("节点“%(title)s”尚未核实。"), {"title": title}, holder)


def within_plan(amount: Money, left: Money) -> Condition:
    params = {"amount": amount, "left": left}
    if amount <= left:
        return Condition(True, N_("未超出付款计划，尚可申请%(left)s。"), params)
    return Condition(False, N_("超出付款计划：尚可申请%(left)s，本次申请%(amount)s。"), params, "contractor")


def check_advance_earned(claimed: Money, earned: Money) -> Condition:
    """Return the condition that the advances `claimed` under a contract that ends early were earned."""
    text = N_("项目提前结束，预付款仅按已核实的工作量支付，不超过%(earned)s。请退回该付款申请。")
    return Condition(claimed <= earned, text, {"earned": earned}, "finance")


def checked(state: str) -> Condition:
    if state == "requested":
        return Condition(False, N_("尚未经监督员或社区工作者核对。"), {}, "worker")
    return Condition(True, N_("已由监督员或社区工作者核对。"))


def different_person(reader: int | None, hands: Sequence[int | None]) -> Condition:
    """Return the payment condition that the releaser is a third person.

    The releaser (`reader`) must not have requested or verified it (`hands`); invariant 9.
    """
    if reader is not None and reader in hands:
        return Condition(False, N_("您已经手该款项，申请、核对、拨付须由三人分别办理。"), {}, "finance")
    return Condition(True, N_("申请、核对、拨付由三人分别办理。"))


def money_there(amount: Money, left: Money) -> Condition:
    """Return the condition that the contract's unpaid balance `left` covers `amount` (invariant 8)."""
    params = {"amount": amount, "left": left}
    if amount <= left:
        return Condition(True, N_("合同未付余额%(left)s，足以支付本笔%(amount)s。"), params)
    return Condition(False, N_("合同未付余额仅%(left)s，不足以支付本笔%(amount)s。"), params, "officer")


def room_for_penalty(amount: Money, left: Money, kept: Money) -> Condition:
    params = {"left": left, "kept": kept}
    if amount <= left:
        return Condition(True, N_("已为可能产生的逾期违约金预留%(kept)s。"), params)
    return Condition(False, KEPT_FOR_PENALTY, params, "contractor")


def not_held(holds: Sequence[str]) -> list[Condition]:
    if not holds:
        return [Condition(True, N_("没有导致付款暂缓的发现事项。"))]
    return [Condition(False, N_("%(hold)s"), {"hold": hold}) for hold in holds]


def not_frozen(documents: Sequence[str]) -> Condition:
    """Return the condition that the project's funds are not frozen; `documents` are the orders in force."""
    if documents:
        return Condition(
            False, N_("该资金已冻结（%(document)s），解冻前不得支付。"), {"document": documents[0]}
        )
    return Condition(True, N_("资金未被冻结。"))


def retention_kept(amount: Money, kept: Money) -> Condition:
    params = {"amount": amount, "kept": kept}
    if amount <= kept:
        return Condition(True, N_("质保金余额%(kept)s，足以支付本笔%(amount)s。"), params)
    return Condition(False, N_("质保金余额仅%(kept)s，不足以支付本笔%(amount)s。"), params, "contractor")


def retention_over(until: date | None, today: date) -> Condition:
    """Return the condition that the warranty period has ended (X11)."""
    if until is None:
        return Condition(False, N_("项目尚未验收，质保期未起算。"), {}, "contractor")
    # After the warranty has ended, show its last day.
    shown_day = until if today < until else until - timedelta(days=1)
    params = {"day": {"day": f"{shown_day.isoformat()}T12:00:00+08:00"}}
    if today < until:
        return Condition(False, N_("质保期未满，%(day)s起方可退还质保金。"), params)
    return Condition(True, N_("质保期已满（%(day)s）。"), params)


def still_open(title: str) -> Condition:
    """Return an unmet condition naming an open defect that holds back the retention (X11)."""
    return Condition(False, N_("%(title)s尚未办结。"), {"title": title}, "contractor")


def no_defect(open_: int) -> Condition:
    """Return the condition that no findings or warranty defects are open (X11)."""
    if open_:
        return Condition(
            False, N_("尚有%(open)d件发现事项或质保期内的问题未办结。"), {"open": open_}, "contractor"
        )
    return Condition(True, N_("没有待办结的发现事项或质保问题。"))


def causes(kind: str) -> dict[str, str]:
    """Return the labels of the reversal causes for a payment of this kind."""
    return SENT_BACK if kind in KEPT else CAUSES
