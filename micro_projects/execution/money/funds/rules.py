"""Ledger accounts, the allowed flows between them (also enforced by a trigger) and pure calculations.

A posting moves money from its credit account to its debit account. A balance is money received less money given.
Only `SOURCES`, which represent money from outside the cycle, are ever negative.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from itertools import permutations
from unicodedata import normalize

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_, Refusal

ACCOUNTS = {
    "grant": N_("财政核定资金"),
    "pool": N_("年度资金"),
    "variation_reserve": N_("变更预备金"),
    "urgent_reserve": N_("应急预备金"),
    "reserved": N_("投票预算"),
    "committed": N_("立项预留"),
    "contracted": N_("合同待付"),
    "retention": N_("质保金"),
    "paid": N_("已拨付"),
    "finished": N_("导入的已办结项目"),
    "unspent": N_("未使用结余"),
    "returned": N_("退回财政"),
    "brought": N_("上年结转"),
    "carried": N_("结转下年"),
    "contributed": N_("居民和社会出资"),
    "donated": N_("社会捐赠"),
    "batch_in": N_("其他批次转入"),
    "batch_out": N_("转给其他批次"),
}
"""Labels for the account kinds."""
OF_PROJECT = frozenset({"committed", "contracted", "retention", "paid", "contributed"})
"""Account kinds that each project has separately, so that none can spend another's money."""
SOURCES = frozenset({"grant", "brought", "contributed", "donated", "batch_in"})
"""Accounts for money from outside; their balance is the negated total received."""
SHARED = ("pool", "variation_reserve", "urgent_reserve")
"""Account kinds whose money any batch of the year may use."""
_ON_PAPER = ("committed", "paid", "retention")
PAPER_ACTS = ("paper", "cover", "overspend", "redate")
"""The transaction kinds that only a project on paper causes."""
TOP_UP_ACTS = ("top_up", "gift", "cut")
"""The transaction kinds whose voucher is a `TopUp`."""
DATED_ACTS = (*TOP_UP_ACTS, "contribute", "remit")
"""The transaction kinds that staff record under their real day, without a project's paper."""

FLOWS: tuple[tuple[str, str, str], ...] = (
    # (transaction kind, source/credit account, destination/debit account)
    ("open", "grant", "pool"),
    ("open", "pool", "variation_reserve"),
    ("open", "pool", "urgent_reserve"),
    ("top_up", "grant", "pool"),
    ("gift", "donated", "pool"),
    ("cut", "variation_reserve", "pool"),
    ("cut", "urgent_reserve", "pool"),
    ("cut", "pool", "grant"),
    ("bring", "brought", "pool"),
    *(("transfer_in", "batch_in", kind) for kind in SHARED),
    *(("transfer_out", kind, "batch_out") for kind in SHARED),
    ("reserve", "pool", "reserved"),
    ("release", "reserved", "pool"),
    ("overshoot", "urgent_reserve", "reserved"),
    ("commit", "reserved", "committed"),
    ("commit", "pool", "committed"),
    ("commit", "urgent_reserve", "committed"),
    ("contribute", "contributed", "committed"),
    ("opening", "grant", "committed"),
    ("opening", "pool", "committed"),
    ("opening", "committed", "contracted"),
    ("opening", "contracted", "paid"),
    ("charge", "pool", "finished"),
    ("charge", "finished", "pool"),
    ("contract", "committed", "contracted"),
    ("contract", "committed", "pool"),
    ("contract", "committed", "contributed"),
    ("supplement", "variation_reserve", "contracted"),
    ("supplement", "variation_reserve", "committed"),
    ("supplement", "pool", "committed"),
    ("reduce", "contracted", "pool"),
    ("reduce", "contracted", "contributed"),
    ("correct", "pool", "contracted"),
    ("correct", "contracted", "pool"),
    ("correct", "contracted", "contributed"),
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
    ("reclaim", "paid", "committed"),
    ("reclaim", "paid", "pool"),
    ("reclaim", "paid", "contributed"),
    ("release_retention", "retention", "paid"),
    *(("paper", gives, receives) for gives, receives in permutations(_ON_PAPER, 2)),
    *(("cover", kind, "committed") for kind in ("contracted", "pool", "variation_reserve", "contributed")),
    ("cover", "committed", "variation_reserve"),
    ("cover", "unspent", "pool"),
    ("overspend", "grant", "committed"),
    ("overspend", "committed", "grant"),
    *(("redate", gives, receives) for kind in _ON_PAPER for gives, receives in permutations(("grant", kind))),
    ("carry", "pool", "carried"),
    ("carry", "variation_reserve", "carried"),
    ("carry", "urgent_reserve", "carried"),
    *(("unspent", kind, "unspent") for kind in SHARED),
    ("remit", "unspent", "returned"),
    *(("return", kind, "returned") for kind in SHARED),  # posted automatically by release 1.3 and earlier
    ("strike", "committed", "contributed"),
    ("strike", "committed", "paid"),
    ("strike", "pool", "paid"),
    ("strike", "contributed", "paid"),
    ("strike", "returned", "pool"),
    ("strike", "returned", "unspent"),
    ("strike", "unspent", "pool"),
    ("strike", "pool", "grant"),
    ("strike", "grant", "pool"),
    ("strike", "pool", "donated"),
)
"""Every allowed flow of money (invariant 8)."""
STRUCK = {
    ("committed", "contributed"): "contribute",
    ("committed", "paid"): "reclaim",
    ("pool", "paid"): "reclaim",
    ("contributed", "paid"): "reclaim",
    ("returned", "pool"): "return",
    ("returned", "unspent"): "remit",
    ("unspent", "pool"): "unspent",
    ("pool", "grant"): "top_up",
    ("pool", "donated"): "gift",
    ("grant", "pool"): "cut",
}
"""The transaction kind that a reversal undoes, keyed by the reversal's (source, destination) accounts."""

ACT_WORDS = {
    "open": N_("年度启动"),
    "reserve": N_("冻结投票预算"),
    "release": N_("投票预算余额退回年度资金"),
    "overshoot": N_("超出投票预算的部分"),
    "commit": N_("立项"),
    "opening": N_("导入项目的期初余额"),
    "contract": N_("签订合同"),
    "supplement": N_("变更追加"),
    "reduce": N_("变更核减"),
    "correct": N_("更正合同金额"),
    "replace": N_("更换承接单位"),
    "pay": N_("付款"),
    "paper": N_("按单据入账"),
    "cover": N_("按单据调整资金"),
    "overspend": N_("超支"),
    "redate": N_("调整入账日期的暂记"),
    "settle": N_("结余退回"),
    "terminate": N_("项目终止"),
    "reclaim": N_("收回预付款或问题资金"),
    "release_retention": N_("退还质保金"),
    "charge": N_("导入的已办结项目"),
    "unspent": N_("转为未使用结余"),
    "remit": N_("登记结余退回财政"),
    "return": N_("旧版本自动记为退回"),
    "top_up": N_("追加拨款"),
    "gift": N_("捐赠到账"),
    "cut": N_("资金调减"),
    "bring": N_("上年结转转入"),
    "transfer_in": N_("其他批次转入"),
    "transfer_out": N_("转给其他批次"),
    "carry": N_("结转下年"),
    "contribute": N_("居民和社会出资到账"),
    "penalty": N_("逾期违约金"),
    "reverse": N_("冲回付款"),
    "strike": N_("冲销错误登记"),
}
"""Labels for the transaction kinds."""
assert {act for act, _, _ in FLOWS} == set(ACT_WORDS)
assert {name for _, source, destination in FLOWS for name in (source, destination)} == set(ACCOUNTS)

NOT_ENOUGH = Refusal(
    "not_enough_money",
    N_("“%(account)s”余额仅%(balance)s，不足以支出%(amount)s，本次操作未生效。"),
    N_("请核对金额；资金余额见本年度的资金账目页。"),
)
NOT_CLOSABLE = Refusal(
    "year_not_closable",
    N_("当前无法结账：尚有批次未结束、资金被冻结，或此前已结账。"),
    N_("请在“全年预算和批次”页查看各批的进展。"),
)
NOTHING_TO_MOVE = Refusal("nothing_to_move", N_("金额须大于零。"), N_("请填写大于零的金额。"), 422)
REASON_NEEDED = Refusal("reason_needed", N_("尚未填写理由。"), N_("请简要说明理由，内容将公开。"), 422)
GROUNDS_NEEDED = Refusal(
    "grounds_needed", N_("缺少依据文件或理由。"), N_("请按文件填写文号，并简要说明理由。"), 422
)


def allowed_shortfall(cost: Money, reserved: Money, allowance: Money) -> Money:
    """Return the shortfall of `reserved` against `cost` if `allowance` covers it, otherwise zero."""
    shortfall = cost - reserved
    return shortfall if ZERO < shortfall <= allowance else ZERO


def split(amount: Money, balances: Sequence[Money]) -> list[Money]:
    """Split `amount` in proportion to `balances`, exactly to the fen.

    Leftover fen go to the largest remainders, earlier sources first. No share exceeds its balance as long as
    `amount` does not exceed their total.
    """
    total = sum(balance.fen for balance in balances)
    if not total:
        return [amount if index == 0 else ZERO for index in range(len(balances))]
    parts = [divmod(amount.fen * balance.fen, total) for balance in balances]
    remainder = amount.fen - sum(part for part, _ in parts)
    rounded_up = sorted(range(len(parts)), key=lambda index: -parts[index][1])[:remainder]
    return [Money(part + (index in rounded_up)) for index, (part, _) in enumerate(parts)]


def take(amount: Money, balances: Mapping[str, Money]) -> dict[str, Money]:
    """Return how much of `amount` to take from each account, emptying them in order."""
    taken = {}
    for kind, money in balances.items():
        taken[kind] = min(money, amount)
        amount -= taken[kind]
    return taken


def paper_number(typed: str) -> str:
    """Normalise a document number for comparison, ignoring brackets, width, spaces and leading zeros."""
    plain = "".join(normalize("NFKC", typed).split()).upper()
    plain = re.sub("[第号]", "", re.sub(r"(?<=\d)[第号]+(?=\d)", "-", plain))  # zh only
    return " ".join(part.lstrip("0") or "0" for part in re.findall(r"\d+|[^\W\d_]+", plain))


def bank_reference(typed: str) -> str:
    """Normalise a bank reference for comparison to its upper-case letters and digits."""
    return "".join(filter(str.isalnum, normalize("NFKC", typed))).upper()
