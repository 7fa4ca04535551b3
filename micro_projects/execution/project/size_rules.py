"""Which projects are small enough for staff to carry out themselves."""

from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.kernel.money import Money

PETTY = Money.yuan(5_000)
"""Under any batch's rules, payments of up to this need no contract, and a project no acceptance."""
_RECEIPTS_LIMIT = Money.yuan(20_000)
"""The most that is bought without a contract under `small_council`. Never change it: frozen rules depend on it."""


def is_small_repair(kind: str, cost: Money, ruleset: Ruleset) -> bool:
    """Return whether the rules treat such a project as a small repair (小额维修)."""
    return kind == "works" and ruleset.by_kind and ruleset.small_repairs and _fits_receipts(cost, ruleset)


def _fits_receipts(cost: Money, ruleset: Ruleset) -> bool:
    return ruleset.is_small(cost) and (cost <= _RECEIPTS_LIMIT or not ruleset.small_council)


def may_purchase(kind: str, cost: Money, pack: Ruleset) -> bool:
    """Return whether staff may buy, run or commission such a project themselves."""
    return is_small_repair(kind, cost, pack) if kind == "works" else _fits_receipts(cost, pack)


def is_small(kind: str, cost: Money, ruleset: Ruleset) -> bool:
    """Return whether such a project needs no comparison, notice or contract on paper."""
    return cost <= PETTY or may_purchase(kind, cost, ruleset)
