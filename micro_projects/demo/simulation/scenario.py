"""What a seed decides before the year begins: the installation, its rules and the proposals."""

from __future__ import annotations

from dataclasses import dataclass
from datetime import datetime, timedelta
from random import Random

from micro_projects.demo.ideas import Idea
from micro_projects.demo.small_ideas import SMALL_IDEAS, VENUE
from micro_projects.kernel.money import Money

BUDGET = Money(300_000_00)
SPRING, AUTUMN = (datetime.fromisoformat(f"2025-{day}T09:00+08:00") for day in ("01-06", "09-08"))
LARGE_IDEAS = (
    Idea("单元门前修坡道", "轮椅上不了台阶。", "修一条带扶手的坡道。", VENUE, "40 户", "works", 60_000),
    Idea("更换健身器材", "器材锈坏了。", "换八件新器材。", VENUE, "300 位居民", "goods", 52_000),
    Idea("高龄老人送餐", "老人做饭困难。", "工作日送午餐上门。", VENUE, "30 位老人", "service", 36_000),
)
"""Proposals above the simplified limit, which go to a contractor."""
_OPTIONAL_RULES = (
    {"prior_review_body": "社区党委"},
    {"simplified_resolve_by": "residents"},
    {"supervisor_load": "2"},
)
"""Departures from the preset, as the planning form takes them."""


@dataclass(frozen=True, slots=True)
class Scenario:
    """The circumstances of one simulated year."""

    standalone: bool
    banking: bool
    start: datetime
    rules: dict[str, str]
    batches: tuple[tuple[Idea, ...], ...]
    on_paper: bool = False


def choose_scenario(rng: Random, *, starts_late: bool) -> Scenario:
    """Choose a small service, purchase and repair and one large proposal, and spread them over two batches."""
    ideas = [
        rng.choice([idea for idea in SMALL_IDEAS if idea.kind == kind])
        for kind in ("service", "goods", "works")
    ]
    ideas += rng.choices(LARGE_IDEAS, weights=(3, 1, 1))
    rng.shuffle(ideas)
    split = rng.choice((2, 3))
    return Scenario(
        standalone=rng.random() < 0.5,
        banking=rng.random() < 0.5,
        start=(AUTUMN if starts_late else SPRING) + timedelta(days=rng.randrange(14 if starts_late else 60)),
        rules={
            name: value
            for rule in rng.sample(_OPTIONAL_RULES, rng.randrange(4))
            for name, value in rule.items()
        }
        | {"carry_over": rng.choice(("0", "20"))},
        batches=(tuple(ideas[:split]), tuple(ideas[split:])),
    )
