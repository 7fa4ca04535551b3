"""Ready-made cycle rules that a new community starts from."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, replace

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_


@dataclass(frozen=True, slots=True)
class Preset:
    """A named set of rules. `label` and `description` are message ids."""

    label: str
    description: str
    pack: Ruleset


_BASE = Ruleset().for_new_batch()

PRESETS = {
    "simplified": Preset(
        N_("简易程序"),
        N_("2万元以内的项目公示3个工作日，由议事会表决；超过2万元的由居民投票。"),
        replace(_BASE, procedure="simplified"),
    ),
    "standard": Preset(N_("一般程序"), N_("项目不论金额大小，均公示5个工作日，由居民投票决定。"), _BASE),
    "standalone": Preset(
        N_("议事会独立使用"),
        N_("5万元以内的项目适用简易程序；提案有2人附议即可，默认由议事会表决。"),
        replace(
            _BASE,
            procedure="simplified",
            simplified_limit=_BASE.quotations_from,
            resolve_by="council",
            seconders=2,
            no_objection_box=True,
            small_council=True,
            evaluation_for_all=True,
        ),
    ),
}
DEFAULT_PRESET = "simplified"


def build_ruleset(preset: str = DEFAULT_PRESET, budget: Money | None = None) -> Ruleset:
    """Return a preset's rules. Given a `budget`, lower the caps and thresholds that would exceed it."""
    ruleset = PRESETS[preset].pack
    if budget is None:
        return ruleset
    return fit_to_budget(replace(ruleset, pool=budget.fen))


def offer_new_rules(ruleset: Ruleset, preset: str, earlier: Iterable[Ruleset]) -> Ruleset:
    """Return the rules to suggest for a new plan, with what the preset has gained since the community was founded.

    A community that had such a rule in an `earlier` plan and dropped it is not offered it again.
    """
    if PRESETS[preset].pack.evaluation_for_all and not any(rules.evaluation_for_all for rules in earlier):
        ruleset = replace(ruleset, evaluation_for_all=True)
    return ruleset


def fit_to_budget(ruleset: Ruleset) -> Ruleset:
    """Return the rules with the caps and thresholds lowered that exceed their budget."""
    caps = {kind: min(cap, ruleset.round_budget().fen) for kind, cap in ruleset.caps.items()}
    return replace(ruleset, caps=caps, quotations_from=min(ruleset.quotations_from, max(caps.values())))


def refit_limits(earlier: Ruleset, planned: Ruleset) -> Ruleset:
    """Return the planned rules with their unchanged limits fitted to the new budget.

    A limit that only the earlier budget held down rises again, at most to its default. One that somebody chose
    earlier stays if it fits, and one that the plan changes always stays.
    """

    def refit(*, before: int, typed: int, default: int, old_ceiling: int, ceiling: int) -> int:
        if typed != before:
            return typed
        return min(default if before == min(default, old_ceiling) else before, ceiling)

    caps = {
        kind: refit(
            before=earlier.caps[kind],
            typed=cap,
            default=_BASE.caps[kind],
            old_ceiling=earlier.round_budget().fen,
            ceiling=planned.round_budget().fen,
        )
        for kind, cap in planned.caps.items()
    }
    quotations_from = refit(
        before=earlier.quotations_from,
        typed=planned.quotations_from,
        default=_BASE.quotations_from,
        old_ceiling=max(earlier.caps.values()),
        ceiling=max(caps.values()),
    )
    return replace(planned, caps=caps, quotations_from=quotations_from)
