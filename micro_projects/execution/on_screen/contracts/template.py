"""Default contract terms and milestones for each kind of project. Pure; the officer may edit all of them."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta
from typing import NamedTuple

from micro_projects.kernel.money import ZERO, Money
from micro_projects.kernel.refusal import N_


@dataclass(frozen=True, slots=True)
class Terms:
    number: str
    amount: Money
    advance: Money
    signed_on: date
    starts_on: date
    ends_on: date
    retention: int | None = None
    """The agreed percentage; None if the rules' applies."""
    penalty: int | None = None
    """As `Contract.penalty`. This and the following terms are those of the rules if None."""
    penalty_most: int | None = None
    defect_days: int | None = None
    warranty_months: int | None = None
    retains_advance: bool = False


@dataclass(frozen=True, slots=True)
class PlannedMilestone:
    """A planned milestone of a contract; `weight` is in percent and `amount` is its payment."""

    title: str
    evidence: str
    weight: int
    amount: Money
    due_on: date


class DefaultMilestone(NamedTuple):
    """A default milestone; `weight` is its share of the work and `by` its share of the duration, in percent."""

    title: str
    evidence: str
    weight: int
    by: int


class Template(NamedTuple):
    """The default advance (in percent) and milestones for a kind of project."""

    advance: int
    steps: Sequence[DefaultMilestone]


TEMPLATES: Mapping[str, Template] = {
    "service": Template(
        0,
        (
            DefaultMilestone(N_("完成三分之一的服务"), N_("签到表、现场照片"), 30, 33),
            DefaultMilestone(N_("完成三分之二的服务"), N_("签到表、现场照片"), 30, 67),
            DefaultMilestone(N_("全部完成，交总结报告"), N_("签到表、照片、总结报告和受益人反馈"), 40, 100),
        ),
    ),
    "goods": Template(
        0,
        (
            DefaultMilestone(N_("到货并安装好"), N_("到货清单、合格证、安装后的照片"), 70, 70),
            DefaultMilestone(N_("试用正常，移交说明书和保修卡"), N_("试用记录、移交签收单"), 30, 100),
        ),
    ),
    "works": Template(
        20,
        (
            DefaultMilestone(N_("进场，材料检验合格"), N_("材料合格证、进场照片"), 20, 20),
            DefaultMilestone(N_("主体完成"), N_("隐蔽工程照片、施工记录"), 50, 75),
            DefaultMilestone(N_("收尾、清场、试用"), N_("完工照片、试用记录"), 30, 100),
        ),
    ),
}
SHORT_DAYS = 14
"""A service or delivery that takes no longer than this is drafted with a single milestone."""


def draft_short(
    kind: str, number: str, amount: Money, days: int, today: date, *, is_repair: bool = True
) -> tuple[Terms, list[PlannedMilestone]]:
    """Return default terms and one milestone for a short or small contract that starts tomorrow."""
    starts = today + timedelta(days=1)
    ends = today + timedelta(days=max(days, 1))
    evidence = TEMPLATES[kind].steps[-1 if kind == "works" else 0].evidence
    if kind == "works" and is_repair:
        evidence = N_("维修前后的照片")
    part = PlannedMilestone(N_("全部完成"), evidence, 100, amount, ends)
    return Terms(number, amount, ZERO, today, starts, ends), [part]


def drafted(
    kind: str, number: str, amount: Money, days: int, today: date, most_advance: Money
) -> tuple[Terms, list[PlannedMilestone]]:
    """Draft terms from tomorrow; payments round down to whole yuan and the last takes the remainder."""
    template = TEMPLATES[kind]
    advance = min(_take_percent_in_yuan(amount, template.advance), most_advance)
    starts = today + timedelta(days=1)
    days = max(days, len(template.steps))
    rest = amount - advance
    remaining = amount - advance
    parts = []
    for step in template.steps:
        paid = remaining if step is template.steps[-1] else _take_percent_in_yuan(rest, step.weight)
        remaining -= paid
        due = starts + timedelta(days=max(1, days * step.by // 100))
        parts.append(PlannedMilestone(step.title, step.evidence, step.weight, paid, due))
    return Terms(number, amount, advance, today, starts, starts + timedelta(days=days)), parts


def _take_percent_in_yuan(amount: Money, percent: int) -> Money:
    """Return `percent` of an amount, rounded down to whole yuan."""
    return Money(amount.fen * percent // 10_000 * 100) if percent else ZERO
