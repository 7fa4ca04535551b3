"""Demo steps for the project pool, a second batch and the end of the budget year."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import replace
from datetime import timedelta
from typing import Any

from micro_projects.community.places import queries as place_queries
from micro_projects.cycles import queries as cycle_queries
from micro_projects.demo import notice_stops, proposing
from micro_projects.demo.ideas import Idea
from micro_projects.demo.stage import Stage
from micro_projects.web.formatting import ZONE
from micro_projects.web.transactions import begin_write

SECOND_BATCH = (
    Idea(
        "暑期儿童安全课堂",
        "暑假里不少孩子白天独自在家，不懂防溺水和用电安全。",
        "请社工和消防员上六次课，每次一个半小时。",
        "社区党群服务中心一楼",
        "约 60 名小学生",
        "service",
        9000,
    ),
    Idea(
        "公交站旁加两张长椅",
        "老人等车要站十几分钟，买的菜只能放在地上。",
        "在站牌旁装两张带扶手的长椅。",
        "社区东门公交站",
        "每天等车的老人",
        "goods",
        5000,
    ),
)
WAITING = (
    Idea(
        "长者手机课堂",
        "不少老人不会用手机挂号、缴费，也分不清诈骗短信。",
        "每周一次小班课，共八次，志愿者一对一辅导。",
        "社区长者活动室",
        "约 40 位老人",
        "service",
        7000,
    ),
)
WINDOW = timedelta(days=120)
"""Long enough that the second batch collects throughout the Resident story."""


def build_money_rules(yuan: int) -> dict[str, str]:
    """Return the planning form's answers for a budget, with caps that fit it."""
    percentages = {"pool": 100, "cap_works": 90, "cap_goods": 80, "cap_service": 80}
    amounts = {name: yuan * percentage // 100 for name, percentage in percentages.items()}
    amounts["quotations_from"] = min(50_000, amounts["cap_works"])
    return {name: str(amount) for name, amount in amounts.items()}


def store_plan_without(stage: Stage, place: str, rules: Iterable[str]) -> None:
    """Store a community's newest plan without some of the rules that every plan has, like one in older data."""
    with stage.app.app_context(), begin_write():
        cycle = cycle_queries.of_place(place_queries.community(place).id)[0]
        lacking: dict[str, Any] = dict.fromkeys(rules, False)
        cycle.pack_json = replace(cycle.pack, **lacking).frozen().decode()


def fill_pool(stage: Stage, base: str, ideas: Sequence[Idea]) -> None:
    """Demo step: propose after the cut-off, and collect support in the project pool (P2)."""
    for n, idea in enumerate(ideas):
        code = proposing.propose(stage, base, f"resident{41 + n}", idea)
        proposing.second(stage, code, [f"resident{45 + k}" for k in range(6 + 3 * n)])


def open_second_batch(stage: Stage, base: str) -> None:
    """Demo step: open the next batch with one form (C1)."""
    today = stage.clock.at.astimezone(ZONE)
    cut_off = min(today + WINDOW, today.replace(month=12, day=31))
    page = stage.by("moderator").submit(f"{base}/batches/new", cut_off=f"{cut_off:%Y-%m-%d}")
    stage.step("C1", "沿用规则开启第2批", page)
    notice_stops.post(stage, "-".join(page.path.split("/")[2:]) + "-C1")


def close_year(stage: Stage, base: str) -> None:
    """Demo step: close the accounts, unless the end of the calendar year has; in the demo, return the rest (C3)."""
    officer = stage.by("officer")
    page = officer.get(f"{base}/batches")
    if any(form.action.endswith("/batches/close") for form in page.forms):
        officer.send(page, "/batches/close")
    finance = stage.by("finance")
    if stage.app.extensions["settings"].demo and "/batches/return" in finance.get(f"{base}/batches").html:
        stage.go(stage.clock.at + timedelta(minutes=5))
        today = stage.clock.at.astimezone(ZONE)
        finance.submit(f"{base}/batches/return", sent_on=f"{today:%Y-%m-%d}", voucher=f"HD{today:%y%m%d}")
