"""One award: its quotations, its competition and its winner."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import combinations, pairwise

from micro_projects.kernel.refusal import N_
from micro_projects.supervision.audits.flags.contracts.rows import Deal, Dealings, Offer
from micro_projects.supervision.audits.flags.deviation_rules import group_by
from micro_projects.supervision.audits.flags.peers.rows import format_fen
from micro_projects.supervision.audits.flags.spending.rows import Observation
from micro_projects.supervision.audits.flags.spending.text_rules import find_word

_CLUSTER = 0.005
_AT_BUDGET = 0.995
_NEAR_LIMIT = 0.95
_PREMIUM = 1.1
_UNEXPLAINED_PREMIUM = 1.02
_LEAST_PREMIUM = 2_000_00
_SHORTEST_REASON = 12
_COPIED_TEXT = 20
"""Shorter descriptions agree by chance."""
_FAR_BELOW = 0.65

_SAME_PRICE = N_("各单位应独立报价，但%(first)s和%(second)s的报价都是%(amount)s。")
_EVEN_STEPS = N_("各单位应独立报价，但%(count)d份报价呈规律性差异：%(prices)s。")
_CLUSTERED = N_("独立报价一般有高有低，但%(count)d份报价最多只差%(amount)s。")
_COVERED = N_("中选价不得超过立项金额%(approved)s。除%(firm)s报价%(amount)s外，其他单位全部超出。")
_SAME_WORDS = N_("报价文件应各自编写，但%(first)s和%(second)s的报价说明一字不差。")
TIED_BIDDERS = N_("报价单位应相互独立，但%(firms)s的负责人、电话或地址相同。")
TIED_OFFICIAL = N_("承接单位不应与经办、监督人员存在利害关系，但%(firm)s与%(people)s有关联。")
_PASSED_OVER = N_("一般应由最低报价（%(lowest)s）的单位中选，但%(firm)s以%(amount)s中选。")
_RETENDERED = N_("重新采购不应抬高价格，但此前已有%(lowest)s的报价，最终却以%(amount)s中选。")
_AFTER_WITHDRAWAL = N_("撤回不应为高价让路，但%(lowest)s的报价随撤回失效后，%(firm)s以%(amount)s中选。")
_TOO_FEW = N_("金额为%(amount)s的采购应有%(needed)d家单位参与比价，但仅有%(count)d家报价。")
_UNDER_LIMIT = N_("金额达到%(limit)s即应比价。本项目金额为%(amount)s，略低于该标准，直接交给%(firm)s承接。")
_WITHDRAWN = N_("中选单位应由竞争产生，但其他单位都撤回了报价，只剩%(firm)s。")
_NO_SAVING = N_("比价一般能节省资金，但中选价%(amount)s几乎用足立项金额%(approved)s。")
_RESTRICTED = N_("采购要求不应排斥其他单位，但报价邀请写有“%(word)s”。")
_TOO_LOW = N_("按立项金额和其他报价，本项目至少需要约%(usual)s，但中选价只有%(amount)s。")
_DEBTOR = N_("欠款未还的单位不宜再承接项目，但%(firm)s尚有%(amount)s未退回，又于%(day)s中选。")


def find_arranged_bids(deal: Deal) -> Iterator[Observation]:
    """Yield quotations that look written by one hand."""
    if not deal.rivals:
        return
    offers = [Offer(deal.firm, deal.price, deal.offer_text), *deal.rivals]
    prices = sorted(offer.amount for offer in offers)
    pairs = list(combinations(offers, 2))
    if same := next((pair for pair in pairs if pair[0].amount == pair[1].amount), None):
        yield deal.observe(
            _SAME_PRICE, first=same[0].firm, second=same[1].firm, amount=format_fen(same[0].amount)
        )
    elif len(prices) > 2 and _follow_pattern(prices):
        yield deal.observe(
            _EVEN_STEPS, shows_loss=True, count=len(prices), prices=" / ".join(map(format_fen, prices))
        )
    elif len(prices) > 2 and prices[-1] - prices[0] <= _CLUSTER * prices[0]:
        yield deal.observe(_CLUSTERED, count=len(prices), amount=format_fen(prices[-1] - prices[0]))
    elif len(prices) > 2 and _is_covered(deal, prices):
        yield deal.observe(
            _COVERED, approved=format_fen(deal.approved), firm=deal.firm, amount=format_fen(deal.price)
        )
    if same := next(
        (
            pair
            for pair in pairs
            if pair[0].text == pair[1].text not in deal.invitation and len(pair[0].text) >= _COPIED_TEXT
        ),
        None,
    ):
        yield deal.observe(_SAME_WORDS, shows_loss=True, first=same[0].firm, second=same[1].firm)


def _is_covered(deal: Deal, prices: list[int]) -> bool:
    """Return whether the losers bunch above the budget. Being above it is usual: budgets follow the best offer."""
    is_only_one_within = _NEAR_LIMIT * deal.approved <= deal.price <= deal.approved < prices[1]
    return is_only_one_within and prices[-1] - prices[1] <= _CLUSTER * prices[1]


def _follow_pattern(prices: list[int]) -> bool:
    """Return whether rising prices keep one step or ratio, or are whole percentages of the lowest, to the yuan."""
    lowest, second, *_rest = prices
    return (
        all(high - low == second - lowest for low, high in pairwise(prices))
        or all(abs(high - low * second / lowest) <= 50 for low, high in pairwise(prices))
        # Round prices are often whole percentages of each other, and any is of ¥10,000.
        or (
            lowest % 5_000_00 != 0
            and any(price % 100_00 for price in prices)
            and all(abs(price - lowest * round(price / lowest, 2)) < 100 for price in prices)
        )
    )


def find_ties(deal: Deal) -> Iterator[Observation]:
    """Yield the ties that the award notice disclosed, which those who pay may never have read."""
    if deal.has_tied_bidders:
        yield deal.observe(TIED_BIDDERS, firms=deal.tied_firms)
    if deal.has_tied_official:
        yield deal.observe(TIED_OFFICIAL, firm=deal.firm, people=deal.tied_people)


def find_dearer_winner(deal: Deal) -> Iterator[Observation]:
    """Yield awards well above another quotation, or somewhat above it with hardly a reason."""
    premium = _PREMIUM if len(deal.reason) >= _SHORTEST_REASON else _UNEXPLAINED_PREMIUM
    for message, offers in ((_PASSED_OVER, deal.rivals), (_RETENDERED, deal.earlier_offers)):
        lowest = min((offer.amount for offer in offers if not offer.was_replaced), default=0)
        if lowest and deal.price >= max(round(premium * lowest), lowest + deal.scale * _LEAST_PREMIUM):
            yield deal.observe(
                _AFTER_WITHDRAWAL if lowest in deal.withdrawn_prices else message,
                deal.price - lowest,
                lowest=format_fen(lowest),
                firm=deal.firm,
                amount=format_fen(deal.price),
            )


def find_weak_competition(deal: Deal) -> Iterator[Observation]:
    """Yield awards that avoided competition, or gained nothing from it."""
    if not deal.awarded_on:
        return
    amount = format_fen(deal.price)
    count = len(deal.rivals) + 1
    if deal.withdrawn and not deal.rivals:
        yield deal.observe(_WITHDRAWN, firm=deal.firm)
    elif count < deal.needed:
        yield deal.observe(_TOO_FEW, amount=amount, needed=deal.needed, count=count)
    elif not deal.rivals and _NEAR_LIMIT * deal.limit <= deal.price < deal.limit:
        yield deal.observe(_UNDER_LIMIT, limit=format_fen(deal.limit), amount=amount, firm=deal.firm)
    elif len(deal.rivals) == 1 and _AT_BUDGET * deal.approved <= deal.price <= deal.approved:
        yield deal.observe(_NO_SAVING, amount=amount, approved=format_fen(deal.approved))
    if word := find_word("restrictive", deal.invitation):
        yield deal.observe(_RESTRICTED, word=word)


def find_doubtful_winners(dealings: Dealings) -> Iterator[Observation]:
    """Yield winners that are implausibly cheap or in debt."""
    arrears = group_by(dealings.arrears, lambda debt: debt.firm_id)
    for deal in dealings.deals:
        if not deal.awarded_on:
            continue
        usual = min([deal.approved, *(offer.amount for offer in deal.rivals)])
        is_remainder = any(offer.was_replaced for offer in (*deal.rivals, *deal.earlier_offers))
        if deal.price < _FAR_BELOW * usual and not is_remainder:
            yield deal.observe(_TOO_LOW, usual=format_fen(usual), amount=format_fen(deal.price))
        for debt in arrears.get(deal.firm_id, ()):
            if debt.contract_id != deal.contract_id and deal.awarded_on >= min(
                debt.due_on, debt.written_off_on or debt.due_on
            ):
                found = deal.observe(
                    _DEBTOR, firm=deal.firm, amount=format_fen(debt.amount), day=deal.awarded_on
                )
                yield found._replace(others=(debt.code,))
