"""Where a year's money came from and where it is. Both sides add up to its total funds. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import fields

from micro_projects.execution.money.funds.statement.totals import Totals
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_


def combine_totals(totals: Sequence[Totals]) -> Totals:
    names = [field.name for field in fields(Totals)]
    return Totals(**{name: Money.sum(getattr(total, name) for total in totals) for name in names})


def list_sources(year: Totals) -> list[tuple[str, Money]]:
    """Return the label and amount of each source that the year had; a cut is negative."""
    sources = (
        (N_("年初拨款"), year.opening),
        (N_("追加拨款"), year.top_ups),
        (N_("资金调减"), -year.cuts),
        (N_("上年结转"), year.brought),
        (N_("随导入项目转入的资金"), year.imported),
        (N_("居民和单位出资"), year.contributed),
        (N_("社会捐赠"), year.donated),
    )
    return [(label, amount) for label, amount in sources if amount]


def list_uses(year: Totals) -> list[tuple[str, Money]]:
    """Return the label and amount of each use that the year had."""
    uses = (
        (N_("已拨付"), year.paid),
        (N_("导入的已办结项目"), year.finished),
        (N_("质保金"), year.retention),
        (N_("已安排，待拨付"), year.committed),
        (N_("未安排"), year.unallocated),
        (N_("结转下年"), year.carried),
        (N_("未使用结余"), year.unspent),
        (N_("退回财政"), year.returned),
        (N_("退回居民和单位"), year.refunded),
        (N_("超支，尚无资金安排"), -year.shortfall),
    )
    return [(label, amount) for label, amount in uses if amount]
