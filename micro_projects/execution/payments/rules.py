"""The conditions of a payment (X7, X11) and what an invoice is compared by: pure.

One list, whole: what is met is said as well, with its figures, and who can mend what is not. The page shows it to
everybody, and the act refuses by it.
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
    "bank": N_("银行退回，钱还是要付"),
    "mistake": N_("付错了，对方已经退回"),
}
"""Why a payment is reversed."""
SENT_BACK = CAUSES | {"mistake": N_("对方已经退回")}
"""What is true of every kind: one out of the retention also comes back so that an earlier one can be reversed."""
AFTER_SETTLEMENT = ("settled", "evaluating", "closed", "closed_with_reservations", "terminated")
"""States in which a project's money was given back already: what comes back then is owed, or goes to the pool."""


@dataclass(frozen=True, slots=True)
class Condition:
    """One condition as it stands: `said` is a message id, `facts` fill it."""

    met: bool
    said: str
    facts: Mapping[str, Any] = field(default_factory=dict)
    holder: str = ""
    """Who can mend it: a key of `rules.HOLDERS`, or nobody but time."""


def unmet(conditions: Sequence[Condition]) -> list[Condition]:
    """What still stands against it."""
    return [one for one in conditions if not one.met]


def invoice_number(typed: str) -> str:
    """A number as it is compared: half-width, without spaces, in capitals. ``０１ab 2`` is ``01AB2``."""
    return "".join(normalize("NFKC", typed).split()).upper()


def invoice_facts(issuer: str, number: str, used_before: bool) -> dict[str, Any]:
    """How a payment names its invoice in public; a retention's return names those it was kept from instead."""
    if not used_before:
        return {"invoice": {"issuer": issuer, "number": number}}
    return {"invoice": {"issuer": issuer, "number": ""}, "kept_from": number.split(",")}


def work_verified(title: str, state: str) -> Condition:
    """A milestone is paid for once it is verified."""
    if state == "verified":
        return Condition(True, N_("节点“%(title)s”已经核实。"), {"title": title})
    holder = {"planned": "contractor", "delivered": "supervisor"}.get(state, "worker")
    return Condition(False, N_("节点“%(title)s”还没有核实。"), {"title": title}, holder)


def within_plan(amount: Money, left: Money) -> Condition:
    """Not more than the payment plan leaves for it."""
    known = {"amount": amount, "left": left}
    if amount <= left:
        return Condition(True, N_("没有超过付款计划：还可以请%(left)s。"), known)
    return Condition(False, N_("超过付款计划：还可以请%(left)s，这次请了%(amount)s。"), known, "contractor")


def checked(state: str) -> Condition:
    """Somebody else looked at the request, the work and the invoice."""
    if state == "requested":
        return Condition(False, N_("还没有由监督员或社区工作者核对。"), {}, "worker")
    return Condition(True, N_("已经由监督员或社区工作者核对。"))


def other_hands(reader: int | None, hands: Sequence[int | None]) -> Condition:
    """Requested, verified and released by three people (invariant 9); `reader` is who would release."""
    if reader is not None and reader in hands:
        return Condition(
            False, N_("您已经经手过这笔款：请款、核对、拨付要由三个不同的人办理。"), {}, "finance"
        )
    return Condition(True, N_("请款、核对、拨付由三个不同的人办理。"))


def money_there(amount: Money, left: Money) -> Condition:
    """Paid ≤ contracted + supplements (invariant 8)."""
    known = {"amount": amount, "left": left}
    if amount <= left:
        return Condition(True, N_("合同里还有%(left)s没有付，够付这笔%(amount)s。"), known)
    return Condition(False, N_("合同里只剩%(left)s没有付，不够付这笔%(amount)s。"), known, "officer")


def room_for_penalty(amount: Money, left: Money, kept: Money) -> Condition:
    """The last part waits for the acceptance, so that a penalty for delay still lowers what is paid."""
    known = {"left": left, "kept": kept}
    if amount <= left:
        return Condition(True, N_("留出了%(kept)s给可能的逾期违约金。"), known)
    words = N_("要留出%(kept)s给逾期违约金，现在最多付%(left)s；验收合格后，不扣的部分照付。")
    return Condition(False, words, known, "contractor")


def not_held(holds: Sequence[str]) -> list[Condition]:
    """A supervisor's holds, each in its own words."""
    if not holds:
        return [Condition(True, N_("没有因为发现事项暂缓付款。"))]
    return [Condition(False, N_("%(hold)s"), {"hold": hold}) for hold in holds]


def not_frozen(documents: Sequence[str]) -> Condition:
    """No court and no audit stopped the project's money."""
    if documents:
        return Condition(
            False, N_("这笔钱被冻结（%(document)s），解冻以前不能付。"), {"document": documents[0]}
        )
    return Condition(True, N_("钱没有被冻结。"))


def retention_kept(amount: Money, kept: Money) -> Condition:
    """What is paid back was kept."""
    known = {"amount": amount, "kept": kept}
    if amount <= kept:
        return Condition(True, N_("质保金账上有%(kept)s，够付这笔%(amount)s。"), known)
    return Condition(False, N_("质保金账上只有%(kept)s，不够付这笔%(amount)s。"), known, "contractor")


def retention_over(until: date | None, today: date) -> Condition:
    """X11: after its date."""
    if until is None:
        return Condition(False, N_("项目还没有验收，质保期还没有开始。"), {}, "contractor")
    named = until if today < until else until - timedelta(days=1)  # once it is over: its last day
    known = {"day": {"day": f"{named.isoformat()}T12:00:00+08:00"}}
    if today < until:
        return Condition(False, N_("质保期还没有满，%(day)s起才能退还质保金。"), known)
    return Condition(True, N_("质保期已满（%(day)s）。"), known)


def still_open(title: str) -> Condition:
    """X11: what keeps the retention, by its name."""
    return Condition(False, N_("%(title)s还没有办完。"), {"title": title}, "contractor")


def no_defect(open_: int) -> Condition:
    """X11: with no open defect."""
    if open_:
        return Condition(
            False, N_("还有%(open)d件发现事项或质保期内的问题没有办完。"), {"open": open_}, "contractor"
        )
    return Condition(True, N_("没有没办完的发现事项和质保问题。"))


def causes(kind: str) -> dict[str, str]:
    """The words for why a payment of this kind is reversed."""
    return SENT_BACK if kind in KEPT else CAUSES
