"""Pure validation of cycle rules: each within its bounds, and none contradicting another (C1)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from micro_projects.cycles.pack import Pack
from micro_projects.cycles.pack_entry import ONE, SEVERAL, YES, Entry
from micro_projects.cycles.pack_groups import ENTRIES, voting
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal
from micro_projects.kernel.tuples import unpacks_until

WRONG_PACK = Refusal(
    "wrong_pack", N_("实施细则里有一条不合规定：%(what)s"), N_("请改好这一项，再提交一次。"), 422
)

RULES = voting.RULES
FORMS = voting.FORMS
CHANNELS = voting.CHANNELS
RESOLVE_BY = voting.RESOLVE_BY
UNITS = voting.UNITS


@unpacks_until("why")
class Fault(NamedTuple):
    """A validation error: the rule's name, a message and the message's parameters."""

    rule: str
    why: str
    facts: Mapping[str, Any] = {}
    part: str = ""
    """The affected part of a multi-part rule."""


OUTSIDE = N_("只能填%(low)s到%(high)s：%(why)s")
"""The out-of-range message; its parameters come from the rule's definition."""
_CHOICE = N_("请从列表里选择。")
_CHANNELS = N_("请从列表里选择投票渠道，每种一次。")
_OPEN_TO_ALL = N_("网上和纸质至少要有一种：投票点和投票码只是补充。")
_NO_KEY = N_("只用纸质选票时没有加密的选票，用不着回执码，也用不着三人保管钥匙；请去掉。")
_RESERVES = N_("两项预备金合计不能超过年度资金的一半。")
_CAP = N_("一个项目的上限不能超过居民投票可用的%(budget)s（年度资金扣掉两项预备金）。")
_OVERSHOOT = N_("可超出的金额不能多于应急预备金，因为超出的部分由它出。")
_ABOVE = N_("不能多于“%(other)s”，否则这一条永远用不上。")
_AFTER = N_("要比“%(other)s”长，否则轮不到这一步。")
_NO_TIME = N_("议事会来不及开会：“%(other)s”要的时间比这更长。")
_NEVER = N_("比每一类的“%(other)s”都高，就没有项目需要比价了。")


def faults(pack: Pack) -> list[Fault]:
    """Return all validation errors in the rules; empty if they are valid."""
    found = [fault for entry in ENTRIES.values() for fault in _outside(pack, entry)]
    wrong = {fault.rule for fault in found}
    return found + [fault for fault in _against(pack, wrong) if fault.rule not in wrong]


def _outside(pack: Pack, entry: Entry) -> Iterator[Fault]:
    """Yield errors for a rule whose value is out of range or not an allowed choice."""
    value = getattr(pack, entry.name)
    if entry.unit == ONE and value not in entry.words:
        yield Fault(entry.name, _CHOICE)
    if entry.unit == SEVERAL and (
        len(set(chosen := value.split())) != len(chosen) or set(chosen) - entry.words.keys()
    ):
        yield Fault(entry.name, _CHANNELS)
    if entry.unit not in (ONE, SEVERAL, YES):
        for part, number in value.items() if entry.parts else [("", value)]:
            if not entry.low <= number <= entry.high:
                yield Fault(entry.name, OUTSIDE, part=part)


def _against(pack: Pack, wrong: set[str]) -> Iterator[Fault]:
    """Yield errors for cycle rules that contradict each other.

    `wrong` names the rules already found invalid; the budget checks are skipped if they depend on one.
    """
    yield from _ways_to_vote(pack)
    if not wrong & {"pool", "variation_reserve", "urgent_reserve"}:
        yield from _money(pack)
    for rule, other in (("penalty", "penalty_most"), ("evaluation_least", "evaluation_asked")):
        if getattr(pack, rule) > getattr(pack, other):
            yield Fault(rule, _ABOVE, {"other": ENTRIES[other].label})
    if pack.evaluate_again_days <= pack.evaluate_after_days:
        yield Fault("evaluate_again_days", _AFTER, {"other": ENTRIES["evaluate_after_days"].label})
    if pack.freeze_days <= pack.notice_days["D2"]:
        yield Fault("freeze_days", _AFTER, {"other": ENTRIES["notice_days"].label})
    for rule in ("appeal_council_days", "refusal_days"):  # seven calendar days contain five working days
        if pack.convene_days * 5 > getattr(pack, rule) * 7:
            yield Fault(rule, _NO_TIME, {"other": ENTRIES["convene_days"].label})
    if pack.quotations_from > max(pack.caps.values()):
        yield Fault("quotations_from", _NEVER, {"other": ENTRIES["caps"].label})


def _money(pack: Pack) -> Iterator[Fault]:
    """Yield errors if the reserves, cost caps or allowed overshoot do not fit the budget."""
    if pack.variation_reserve + pack.urgent_reserve > 5_000:
        yield Fault("variation_reserve", _RESERVES)
        return
    budget = pack.round_budget()
    for kind, cap in pack.caps.items():
        if Money(cap) > budget:
            yield Fault("caps", _CAP, {"budget": budget}, kind)
    # The overshoot is paid from the urgent reserve, so it cannot exceed it.
    if pack.share(pack.overshoot, budget) > pack.share(pack.urgent_reserve, Money(pack.pool)):
        yield Fault("overshoot", _OVERSHOOT)


def _ways_to_vote(pack: Pack) -> Iterator[Fault]:
    """Yield errors if neither web nor paper voting is enabled, or a paper-only vote enables receipts or key
    trustees.
    """
    channels = pack.channels.split()
    if not {"web", "paper"} & set(channels):
        yield Fault("channels", _OPEN_TO_ALL)
    elif channels == ["paper"] and (pack.receipts or pack.key_keepers):
        yield Fault("receipts" if pack.receipts else "key_keepers", _NO_KEY)


def in_points(pack: Pack) -> bool:
    """Return whether projects are scored in points (ranked or points ballots) rather than votes."""
    return pack.ballot_form in ("ranked", "points")


def fits(pack: Pack, name: str) -> bool:
    """Return whether rule `name` applies, given the pack's ballot type, counting rule and channels."""
    return all(any(_is(pack, one) for one in group.split()) for group in ENTRIES[name].when)


def _is(pack: Pack, said: str) -> bool:
    """Return whether the cycle rules `pack` satisfy the condition `said`, written ``rule=value``."""
    rule, _, value = said.partition("=")
    return value in getattr(pack, rule).split()
