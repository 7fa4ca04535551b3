"""Translated summaries of a cycle's statement: its income and where that money is now."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from flask_babel import gettext as _

from micro_projects.cycles.labels import format_period
from micro_projects.execution.money.funds.figures import LABELS
from micro_projects.execution.money.funds.statement.calculation import Statement
from micro_projects.execution.money.funds.statement.totals import Totals, compute_totals
from micro_projects.execution.money.funds.top_ups.queries import Gift
from micro_projects.kernel.batch import Slug, split_slug
from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_

INCOME = {
    "open": N_("年初拨款"),
    "top_up": N_("追加拨款"),
    "cut": N_("资金调减"),
    "opening": N_("随导入项目转入的资金"),
    "bring": N_("上年结转"),
    "contribute": N_("居民和单位出资"),
}
"""Labels for the kinds of income."""


def translate_figure_label(name: str) -> str:
    label = str(_(LABELS[name]))
    return label[:1].upper() + label[1:]


def received(made: Statement) -> Money:
    return compute_totals(made).total


def used(made: Statement) -> list[tuple[str, Money]]:
    """Return (label, amount) for each non-zero use of the money; the amounts add up to the total income."""
    totals = compute_totals(made)
    parts = [
        (translate_figure_label("paid"), totals.paid),
        (translate_figure_label("finished"), totals.finished),
        (_("质保金（到期再付）"), totals.retention),
        (translate_figure_label("committed"), totals.committed),
        (translate_figure_label("unallocated"), totals.unallocated),
        (_("转给其他批次"), totals.to_batches),
        (translate_figure_label("carried"), totals.carried),
        (translate_figure_label("unspent"), totals.unspent),
        (translate_figure_label("returned"), totals.returned),
        (translate_figure_label("refunded"), totals.refunded),
        (translate_figure_label("overspent"), -totals.shortfall),
    ]
    return [(label, amount) for label, amount in parts if amount]


def describe_unconfirmed(grant: Money) -> str:
    """Return a note that the opening grant is not yet confirmed by the bank; empty if `grant` is zero."""
    if not grant:
        return ""
    return str(_("其中年初拨款%(sum)s按实施细则入账，财务尚未确认对应的银行流水。", sum=grant))


def describe_returns(assumed: Money, later: Money) -> str:
    """Return the notes on money that an older release `assumed` returned, and on a return after the closing."""
    notes = {
        N_("退回财政的金额中，%(sum)s由旧版本自动记账，未经财务登记。"): assumed,
        N_("结账后，财务已登记退回财政%(sum)s。"): later,
    }
    return " ".join(_(note, sum=amount) for note, amount in notes.items() if amount)


def came_in(made: Statement, gifts: Iterable[Gift]) -> list[tuple[str, Money]]:
    """Return (label, amount) for each kind of income in the statement, and for each of its `gifts`."""
    income = [(_(INCOME[act]), Money(fen)) for act, _source, fen in made.came_in() if act in INCOME]
    income += [(_("%(donor)s捐赠", donor=gift.donor), gift.amount) for gift in gifts]
    return income + _list_transfers(compute_totals(made))


def _list_transfers(totals: Totals) -> list[tuple[str, Money]]:
    """Return the line for money received from other batches, if there is any."""
    return [(_("其他批次转入"), totals.from_batches)] if totals.from_batches else []


def describe_use(made: Statement, year: Slug, period: str = "") -> str:
    """Return a sentence stating the total income and its use; `period` replaces the name of `year`."""
    parts = used(made)
    if not parts and split_slug(year)[1] > 1:
        return str(_("本批次尚未使用资金，所需资金将在表决前从全年未安排资金中转入。"))
    if not parts:
        return str(_("本年度尚未启动，暂无资金入账。"))
    breakdown = _("；").join(
        _("%(what)s%(sum)s", what=label[:1].lower() + label[1:], sum=sum_) for label, sum_ in parts
    )
    return str(
        _(
            "%(cycle)s资金合计%(sum)s：%(parts)s。",
            cycle=period or format_period(year),
            sum=received(made),
            parts=breakdown,
        )
    )


def flow_chart_data(made: Statement) -> dict[str, Any] | None:
    """Return the data for the money flow chart (sources, stages, returns), or None if there is no income."""
    totals = compute_totals(made)
    if not totals.total:
        return None
    contracted = Money(made.balances["contracted"]) + totals.retention + totals.paid
    unspent = totals.carried + totals.returned + totals.refunded + totals.to_batches
    unspent_label = _("转给其他批次、结转或退回") if totals.to_batches else _("已结转或退回")
    return {
        "stages": [
            (translate_figure_label("total"), totals.total, ""),
            (translate_figure_label("allocated"), totals.allocated, _("已扣除项目退回的资金")),
            (_("已签约资金"), contracted, _("各合同已拨付、暂扣和待拨付的资金")),
            (translate_figure_label("paid"), totals.paid, _("另暂扣质保金%(sum)s", sum=totals.retention)),
        ],
        "sources": sources(made),
        "returned": (unspent_label, unspent) if unspent else None,
    }


def sources(made: Statement) -> list[tuple[str, Money]]:
    """Return (label, amount) for the district grant, the carry-over and contributions."""
    totals = compute_totals(made)
    return [
        (_("区财政拨款"), totals.granted),
        (_("上年结转"), totals.brought),
        *([(_("随导入项目转入的资金"), totals.imported)] if totals.imported else []),
        (_("居民和单位出资"), totals.contributed),
        *([(_("社会捐赠"), totals.donated)] if totals.donated else []),
        *_list_transfers(totals),
    ]
