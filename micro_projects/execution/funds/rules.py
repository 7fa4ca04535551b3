"""The accounts, and which act may move money from which to which: one table, kept by the database too.

A posting's debit account receives, its credit account gives. `balance` is what an account received less
what it gave: never below zero, except a source's (`SOURCES`): money that came from outside the cycle.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from unicodedata import normalize

from micro_projects.compat.keywords import renamed
from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal

ACCOUNTS = {
    "grant": N_("财政拨入"),
    "pool": N_("年度资金"),
    "variation_reserve": N_("变更预备金"),
    "urgent_reserve": N_("应急预备金"),
    "reserved": N_("投票预算"),
    "committed": N_("立项预留"),
    "contracted": N_("合同待付"),
    "retention": N_("质保金"),
    "paid": N_("已拨付"),
    "returned": N_("退回财政"),
    "brought": N_("上年结转"),
    "carried": N_("结转下年"),
    "contributed": N_("居民和社会出资"),
}
"""What people read for each account."""
OF_PROJECT = frozenset({"committed", "contracted", "retention", "paid", "contributed"})
"""Accounts every project has for itself: no project can spend another's money."""
SOURCES = frozenset({"grant", "brought", "contributed"})
"""Where money comes from: their balance is what came from outside, as a number below zero."""

FLOWS: tuple[tuple[str, str, str], ...] = (
    # act, gives (credit), receives (debit)
    ("open", "grant", "pool"),
    ("open", "pool", "variation_reserve"),
    ("open", "pool", "urgent_reserve"),
    ("top_up", "grant", "pool"),
    ("bring", "brought", "pool"),
    ("reserve", "pool", "reserved"),
    ("release", "reserved", "pool"),
    ("overshoot", "urgent_reserve", "reserved"),
    ("commit", "reserved", "committed"),
    ("commit", "pool", "committed"),
    ("commit", "urgent_reserve", "committed"),
    ("contribute", "contributed", "committed"),
    ("contract", "committed", "contracted"),
    ("contract", "committed", "pool"),
    ("contract", "committed", "contributed"),
    ("supplement", "variation_reserve", "contracted"),
    ("supplement", "variation_reserve", "committed"),
    ("reduce", "contracted", "pool"),
    ("reduce", "contracted", "contributed"),
    ("replace", "contracted", "committed"),
    ("pay", "contracted", "paid"),
    ("pay", "contracted", "retention"),
    ("reverse", "paid", "contracted"),
    ("reverse", "retention", "contracted"),
    ("reverse", "paid", "retention"),
    ("penalty", "contracted", "pool"),
    ("settle", "contracted", "pool"),
    ("settle", "committed", "pool"),
    ("settle", "contracted", "contributed"),
    ("settle", "committed", "contributed"),
    ("terminate", "contracted", "pool"),
    ("terminate", "committed", "pool"),
    ("terminate", "contracted", "contributed"),
    ("terminate", "committed", "contributed"),
    ("reclaim", "paid", "pool"),
    ("reclaim", "paid", "contributed"),
    ("release_retention", "retention", "paid"),
    ("carry", "pool", "carried"),
    ("carry", "variation_reserve", "carried"),
    ("carry", "urgent_reserve", "carried"),
    ("return", "pool", "returned"),
    ("return", "variation_reserve", "returned"),
    ("return", "urgent_reserve", "returned"),
    ("strike", "committed", "contributed"),
    ("strike", "pool", "paid"),
    ("strike", "contributed", "paid"),
    ("strike", "returned", "pool"),
    ("strike", "pool", "grant"),
)
"""Every way money may go (invariant 8)."""
STRUCK = {
    ("committed", "contributed"): "contribute",
    ("pool", "paid"): "reclaim",
    ("contributed", "paid"): "reclaim",
    ("returned", "pool"): "return",
    ("pool", "grant"): "top_up",
}
"""The act that a counter-entry takes back, by the accounts that give and receive in it."""

ACT_WORDS = {
    "open": N_("年度启动"),
    "reserve": N_("冻结投票预算"),
    "release": N_("投票预算余额退回年度资金"),
    "overshoot": N_("超出投票预算的部分"),
    "commit": N_("立项"),
    "contract": N_("签订合同"),
    "supplement": N_("变更追加"),
    "reduce": N_("变更核减"),
    "replace": N_("更换承接单位"),
    "pay": N_("付款"),
    "settle": N_("结余退回"),
    "terminate": N_("项目终止"),
    "reclaim": N_("收回预付款"),
    "release_retention": N_("退还质保金"),
    "return": N_("年度结束退回"),
    "top_up": N_("追加拨入"),
    "bring": N_("上年结转转入"),
    "carry": N_("结转下年"),
    "contribute": N_("居民和社会出资到账"),
    "penalty": N_("逾期违约金"),
    "reverse": N_("冲回付款"),
    "strike": N_("冲销记错的登记"),
}
"""What people read for each act."""
assert {act for act, _, _ in FLOWS} == set(ACT_WORDS)
assert {name for _, a, b in FLOWS for name in (a, b)} == set(ACCOUNTS)

NOT_ENOUGH = Refusal(
    "not_enough_money",
    N_("“%(account)s”里只有%(balance)s，不够支出%(amount)s，没有办理。"),
    N_("请核对金额；资金余额见本年度的资金账目页。"),
)
NOTHING_TO_MOVE = Refusal("nothing_to_move", N_("金额要大于零。"), N_("请填写大于零的金额。"), 422)
REASON_NEEDED = Refusal("reason_needed", N_("还没有写理由。"), N_("请写一两句为什么，这段话会公开。"), 422)
GROUNDS_NEEDED = Refusal(
    "grounds_needed", N_("还缺依据的文件或者理由。"), N_("请照文件填写文号，并写一两句理由。"), 422
)


def beyond(cost: Money, reserved: Money, allowance: Money) -> Money:
    """What an approved cost lacks in the round's budget, where the round's frozen allowance covers it; else 0."""
    lacking = cost - reserved
    return lacking if ZERO < lacking <= allowance else ZERO


@renamed(held="balances")
def split(amount: Money, balances: Sequence[Money]) -> list[Money]:
    """`amount` back to its sources in proportion to what each has in it (`balances`), exact to the fen.

    What rounding down leaves over goes fen by fen to the largest remainders, the earlier source first; no source
    gets more than it has, as long as `amount` is no more than all have together.
    """
    whole = sum(one.fen for one in balances)
    if not whole:
        return [amount if n == 0 else ZERO for n in range(len(balances))]
    parts = [divmod(amount.fen * one.fen, whole) for one in balances]
    left = amount.fen - sum(part for part, _ in parts)
    first = sorted(range(len(parts)), key=lambda n: -parts[n][1])[:left]
    return [Money(part + (n in first)) for n, (part, _) in enumerate(parts)]


@renamed(held="balances")
def take(amount: Money, balances: Mapping[str, Money]) -> dict[str, Money]:
    """`amount` out of several accounts, emptied one after the other."""
    taken = {}
    for kind, money in balances.items():
        taken[kind] = min(money, amount)
        amount -= taken[kind]
    return taken


def paper_number(typed: str) -> str:
    """A document's number as it is compared: whatever its brackets, width, spaces and zeros before a number."""
    plain = "".join(normalize("NFKC", typed).split()).upper()
    plain = re.sub("[第号]", "", re.sub(r"(?<=\d)[第号]+(?=\d)", "-", plain))  # zh only
    return " ".join(part.lstrip("0") or "0" for part in re.findall(r"\d+|[^\W\d_]+", plain))


def bank_reference(typed: str) -> str:
    """The number of a bank's slip as it is compared: its letters and digits, however they are grouped."""
    return "".join(filter(str.isalnum, normalize("NFKC", typed))).upper()
