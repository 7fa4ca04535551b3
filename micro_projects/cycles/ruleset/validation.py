"""Pure validation of cycle rules: each within its bounds, and none contradicting another (C1)."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.cycles.ruleset.groups import ENTRIES, voting
from micro_projects.cycles.ruleset.rule_spec import LINES, ONE, SEVERAL, TEXT, YES, RuleSpec
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal

WRONG_PACK = Refusal(
    "wrong_pack", N_("实施细则中有一项不符合要求：%(what)s"), N_("请修改该项后重新提交。"), 422
)

RULES = voting.RULES
FORMS = voting.FORMS
CHANNELS = voting.CHANNELS
RESOLVE_BY = voting.RESOLVE_BY
UNITS = voting.UNITS


class Fault(NamedTuple):
    """A validation error: the rule's name, a message and the message's parameters."""

    rule: str
    why: str
    facts: Mapping[str, Any] = {}
    part: str = ""
    """The affected part of a multi-part rule."""


OUTSIDE = N_("取值须在%(low)s至%(high)s之间。%(why)s")
"""The out-of-range message; its parameters come from the rule's definition."""
_CHOICE = N_("请从列表中选择。")
_TOO_LONG = N_("本项不得超过%(most)s个字，请精简。")
_CHANNELS = N_("请从列表中选择投票渠道，不得重复。")
_OPEN_TO_ALL = N_("投票渠道中，网上和纸质须至少选择一种，投票点和投票码仅作为补充。")
_NO_KEY = N_("仅使用纸质选票时没有加密选票，无需提供回执码，也无需由三人保管密钥，请取消勾选。")
_RESERVES = N_("两项预备金合计不能超过年度资金的一半。")
_CAP = N_("单个项目金额上限不得超过居民投票可用的%(budget)s（年度资金扣除两项预备金）。")
_OVERSHOOT = N_("超出预算的部分从应急预备金中列支，因此其金额不得高于应急预备金。")
_ABOVE = N_("不得大于“%(other)s”，否则本规则无法适用。")
_AFTER = N_("须长于“%(other)s”，否则无法进入该环节。")
_NO_TIME = N_("该时限短于“%(other)s”所需时间，议事会来不及开会。")
_NEVER = N_("该金额高于各类项目的“%(other)s”，将导致所有项目均无需比价。")


def faults(pack: Ruleset) -> list[Fault]:
    bound_faults = [fault for entry in ENTRIES.values() for fault in _check_bounds(pack, entry)]
    invalid_rules = {fault.rule for fault in bound_faults}
    return bound_faults + [
        fault for fault in _check_consistency(pack, invalid_rules) if fault.rule not in invalid_rules
    ]


def _check_bounds(ruleset: Ruleset, entry: RuleSpec) -> Iterator[Fault]:
    value = getattr(ruleset, entry.name)
    if entry.unit == ONE and value not in entry.words:
        yield Fault(entry.name, _CHOICE)
    if entry.unit == SEVERAL and (
        len(set(chosen := value.split())) != len(chosen) or set(chosen) - entry.words.keys()
    ):
        yield Fault(entry.name, _CHANNELS)
    if entry.unit in (TEXT, LINES):
        if len(value) > entry.high:
            yield Fault(entry.name, _TOO_LONG, {"most": entry.high})
    elif entry.unit not in (ONE, SEVERAL, YES):
        for part, number in value.items() if entry.parts else [("", value)]:
            if not entry.low <= number <= entry.high:
                yield Fault(entry.name, OUTSIDE, part=part)


def _check_consistency(ruleset: Ruleset, invalid_rules: set[str]) -> Iterator[Fault]:
    """Yield errors for rules that contradict each other.

    Budget checks are skipped if they depend on one of the `invalid_rules`.
    """
    yield from _check_voting_channels(ruleset)
    if not invalid_rules & {"pool", "variation_reserve", "urgent_reserve"}:
        yield from _check_budget(ruleset)
    for rule, other in (("penalty", "penalty_most"), ("evaluation_least", "evaluation_asked")):
        if getattr(ruleset, rule) > getattr(ruleset, other):
            yield Fault(rule, _ABOVE, {"other": ENTRIES[other].label})
    if ruleset.evaluate_again_days <= ruleset.evaluate_after_days:
        yield Fault("evaluate_again_days", _AFTER, {"other": ENTRIES["evaluate_after_days"].label})
    if ruleset.freeze_days <= ruleset.notice_days["D2"]:
        yield Fault("freeze_days", _AFTER, {"other": ENTRIES["notice_days"].label})
    for rule in ("appeal_council_days", "refusal_days"):  # seven calendar days contain five working days
        if ruleset.convene_days * 5 > getattr(ruleset, rule) * 7:
            yield Fault(rule, _NO_TIME, {"other": ENTRIES["convene_days"].label})
    if ruleset.quotations_from > max(ruleset.caps.values()):
        yield Fault("quotations_from", _NEVER, {"other": ENTRIES["caps"].label})


def _check_budget(ruleset: Ruleset) -> Iterator[Fault]:
    """Yield errors if the reserves, cost caps or allowed overshoot do not fit the budget."""
    if ruleset.variation_reserve + ruleset.urgent_reserve > 5_000:
        yield Fault("variation_reserve", _RESERVES)
        return
    budget = ruleset.round_budget()
    for kind, cap in ruleset.caps.items():
        if Money(cap) > budget:
            yield Fault("caps", _CAP, {"budget": budget}, kind)
    # The overshoot is paid from the urgent reserve, so it cannot exceed it.
    if ruleset.share(ruleset.overshoot, budget) > ruleset.share(ruleset.urgent_reserve, Money(ruleset.pool)):
        yield Fault("overshoot", _OVERSHOOT)


def _check_voting_channels(ruleset: Ruleset) -> Iterator[Fault]:
    """Web or paper voting must be enabled; a paper-only vote cannot have receipts or key trustees."""
    channels = ruleset.channels.split()
    if not {"web", "paper"} & set(channels):
        yield Fault("channels", _OPEN_TO_ALL)
    elif channels == ["paper"] and (ruleset.receipts or ruleset.key_keepers):
        yield Fault("receipts" if ruleset.receipts else "key_keepers", _NO_KEY)


def in_points(pack: Ruleset) -> bool:
    """Return whether projects are scored in points (ranked or points ballots) rather than votes."""
    return pack.ballot_form in ("ranked", "points")


def rule_applies(pack: Ruleset, name: str) -> bool:
    """Return whether rule `name` applies, given the pack's ballot type, counting rule and channels."""
    return all(
        any(_meets_condition(pack, condition) for condition in group.split()) for group in ENTRIES[name].when
    )


def _meets_condition(ruleset: Ruleset, condition: str) -> bool:
    """Return whether the cycle rules `ruleset` satisfy the condition `condition`, written ``rule=value``."""
    rule, _, value = condition.partition("=")
    return value in getattr(ruleset, rule).split()
