"""Pure rules for indicators: definitions, aggregation and suppression of small counts."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from math import ceil
from statistics import median
from typing import NamedTuple

from micro_projects.kernel.money import Money
from micro_projects.kernel.refusal import N_, Refusal

FEWEST = 5
"""The smallest group, of participants or non-participants, whose count may be published."""

NO_YEAR = Refusal(
    "no_indicators",
    N_("该年度暂无数据。"),
    N_("年度启动后将自动生成数据，请从社区主页进入查看。"),
    404,
)


class Indicator(NamedTuple):
    code: str
    """The identifier used in the CSV export."""
    kind: str
    """``share`` (a ratio), ``money`` or ``days``."""
    name: str
    about: str
    """The definition shown to readers."""


INDICATORS = (
    Indicator(
        "turnout",
        "share",
        N_("投票的居民"),
        N_("截至投票结束，已投票居民占名册人数的比例。如按户投票，则按户统计。"),
    ),
    Indicator(
        "approved",
        "share",
        N_("提案立项率"),
        N_(
            "本年度已有结果的提案中获得立项的比例。不含撤回、合并或转入下一年度的提案，也不含应急立项的项目。"
        ),
    ),
    Indicator(
        "days_to_use",
        "days",
        N_("从提案到启用的用时"),
        N_("从提交提案到项目启用所需天数的中位数。仅统计已启用的项目；上一年度转入的提案自转入之日起算。"),
    ),
    Indicator(
        "notices_in_time",
        "share",
        N_("公示按时张贴"),
        N_("设有期限的公示中，在发布后第一个工作日结束前登记张贴的比例。不含尚未张贴且未到张贴期限的公示。"),
    ),
    Indicator(
        "objections_upheld",
        "share",
        N_("异议成立"),
        N_("已有最终答复的异议中，认定成立的比例。不含已撤回的异议。"),
    ),
    Indicator("granted", "money", N_("财政资金"), N_("年初拨款、追加拨款和上年结转，以账面金额为准。")),
    Indicator(
        "contributed",
        "money",
        N_("居民和单位出资"),
        N_("居民和单位给项目的出资和给年度资金的捐赠，含此后退回的部分。"),
    ),
    Indicator("total", "money", N_("资金合计"), N_("财政资金与居民和单位出资之和。")),
    Indicator(
        "unallocated", "money", N_("未安排"), N_("尚未安排给项目的资金，含投票预算和两项预备金的余额。")
    ),
    Indicator("committed", "money", N_("已安排，待拨付"), N_("立项预留资金及合同中尚未支付的金额。")),
    Indicator(
        "paid",
        "money",
        N_("已拨付"),
        N_("账面已拨付的资金，不论是否实际支付；不含质保金，已扣除收回的款项。"),
    ),
    Indicator("retention", "money", N_("质保金（到期再付）"), N_("从付款中暂扣、待质保期满后支付的资金。")),
    Indicator("finished", "money", N_("导入的已办结项目"), N_("导入时已办结、由本年度资金支出的项目金额。")),
    Indicator("unspent", "money", N_("未使用结余"), N_("年度结账后未结转、也未登记退回的资金。")),
    Indicator("returned", "money", N_("退回财政和结转"), N_("已退回财政或结转下年的资金。")),
    Indicator("refunded", "money", N_("退回居民和单位"), N_("退还出资人的结余资金。")),
    Indicator(
        "milestones_in_time",
        "share",
        N_("节点按时完成"),
        N_("已交付或已逾期的合同节点中，按期交付的比例。经同意延期的按新日期计算。"),
    ),
    Indicator(
        "matters_solved",
        "share",
        N_("反映事项解决率"),
        N_("本年度反映的事项中，经反映人确认已解决的比例。不含内容被隐藏且无他人反映的事项。"),
    ),
    Indicator(
        "services",
        "share",
        N_("服务好评率"),
        N_(
            "本年度居民对社区服务的评价中，认为好用的比例。每人每项服务以最后一次评价为准；不足5次的不予公布。"
        ),
    ),
    Indicator(
        "solved",
        "share",
        N_("解决问题的项目占比"),
        N_("在已完成居民评价的项目中，居民认为问题已解决的项目所占比例。"),
    ),
)
OF_PEOPLE = ("services",)
"""Indicators based on individuals' answers, omitted when too few people answered."""


@dataclass(frozen=True, slots=True)
class Figures:
    """Raw indicator counts for one community and year, or a sum of several."""

    counts: Mapping[str, int] = field(default_factory=dict)
    """Counts or amounts in fen by indicator code; denominators under ``of_<code>``."""
    days: Sequence[int] = ()
    """Days from proposal to first use, per project."""

    def value(self, one: Indicator) -> Value | None:
        """Return the value of an indicator, or None if there is nothing to measure yet."""
        if one.kind == "days":
            return Value(ceil(median(self.days)), len(self.days)) if self.days else None
        if one.kind == "money":
            return Value(self.counts.get(one.code, 0), None)
        denominator = self.counts.get(f"of_{one.code}", 0)
        return Value(self.counts.get(one.code, 0), denominator) if denominator else None


class Value(NamedTuple):
    number: int
    of: int | None

    @property
    def percent(self) -> int | None:
        """The ratio as a percentage rounded half up, or None without a denominator."""
        return (200 * self.number + self.of) // (2 * self.of) if self.of else None

    @property
    def money(self) -> Money:
        return Money(self.number)


def drop_small_samples(counts: Mapping[str, int]) -> dict[str, int]:
    """Drop the counts of individuals' answers (service ratings) where too few answered to publish."""
    too_small = {code for code in OF_PEOPLE if counts.get(f"of_{code}", 0) < FEWEST}
    return {code: number for code, number in counts.items() if code.removeprefix("of_") not in too_small}


def combine_figures(every: Iterable[Figures]) -> Figures:
    """Combine several `Figures` by summing their counts and pooling their durations."""
    counts: dict[str, int] = {}
    days: list[int] = []
    for figures in every:
        days += figures.days
        for code, number in figures.counts.items():
            counts[code] = counts.get(code, 0) + number
    return Figures(counts, days)


# Turnout by grid and age band


class Cell(NamedTuple):
    on_roll: int
    voted: int

    @property
    def least(self) -> int:
        """The smaller of the numbers of voters and non-voters."""
        return min(self.voted, self.on_roll - self.voted)


def find_suppressed_keys(cells: Mapping[str, Cell]) -> Collection[str]:
    """Suppress small cells, plus enough others that they cannot be derived from the published total."""
    ordered = sorted(cells, key=lambda key: (cells[key].least, cells[key].on_roll, key))
    suppressed = [key for key in ordered if cells[key].least < FEWEST]
    visible = ordered[len(suppressed) :]
    while (
        suppressed
        and visible
        and (len(suppressed) == 1 or _sum_cells(cells[key] for key in suppressed).least < FEWEST)
    ):
        suppressed.append(visible.pop(0))
    return suppressed


def _sum_cells(cells: Iterable[Cell]) -> Cell:
    all_cells = list(cells)
    return Cell(sum(cell.on_roll for cell in all_cells), sum(cell.voted for cell in all_cells))
