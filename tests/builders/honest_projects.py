"""Random honest projects, for counting the red flags' false alarms."""

from __future__ import annotations

from datetime import date, timedelta
from random import Random

from micro_projects.kernel.money import Money
from micro_projects.supervision.audits.flags.money_rules import Bid
from micro_projects.supervision.audits.flags.rows import Project

WORKS = {
    "{n}号楼前坡道加装扶手": ("works", 36_000),
    "小区东门补装路灯": ("works", 24_000),
    "独居老人一键呼叫器": ("goods", 24_000),
    "活动室桌椅": ("goods", 24_000),
    "花园步道翻修": ("works", 48_000),
    "地下车库排水": ("works", 60_000),
    "四点半课堂": ("service", 24_000),
    "{n}号楼楼顶防水": ("works", 48_000),
    "非机动车棚": ("works", 36_000),
    "图书角书架": ("goods", 12_000),
    "健身器材更换": ("goods", 24_000),
    "晾衣架加装": ("works", 12_000),
    "血压测量角": ("goods", 12_000),
    "儿童活动角软垫": ("works", 24_000),
    "垃圾房除臭": ("works", 24_000),
    "{n}号楼楼道扶手椅": ("goods", 12_000),
    "小广场遮阳棚": ("works", 36_000),
    "夜间护送服务": ("service", 24_000),
    "围墙彩绘": ("works", 12_000),
    "{n}号楼加装照明": ("works", 12_000),
}
"""Kind and usual price in yuan, by title pattern with a building number."""
COMPARED_FROM = 50_000


def generate_projects(draw: Random, firms: int, dearest: int = 135) -> tuple[list[Project], list[Bid]]:
    """Generate three years of ten projects, signed in one month and quoted at up to `dearest` percent of cost."""
    projects: list[Project] = []
    bids: list[Bid] = []
    for year in (2024, 2025, 2026):
        for title in draw.sample(list(WORKS), 10):
            project, quoted = _generate_project(draw, len(projects), year, title, firms, dearest)
            projects.append(project)
            bids += quoted
    return projects, bids


def _generate_project(
    draw: Random, n: int, year: int, title: str, contractor_count: int, dearest: int
) -> tuple[Project, list[Bid]]:
    kind, usual = WORKS[title]
    code, cost = f"FT-LH-{year}-{n:03}", int(usual * 100 * draw.lognormvariate(0, 0.4))
    invited = (
        draw.sample(range(contractor_count), 3)
        if cost >= COMPARED_FROM * 100
        else [draw.randrange(contractor_count)]
    )
    quotes = {bidder: cost * draw.randint(1_000, dearest * 10) // 1_000 for bidder in invited}
    winner = min(quotes, key=lambda bidder: (quotes[bidder], bidder))
    bids = [Bid(code, "莲花", n, f, f"{f}号公司", Money(fen), f == winner) for f, fen in quotes.items()]
    varied = int(
        quotes[winner] * draw.choice([0, 0, 0, 0, 0, draw.uniform(0.01, 0.10), draw.uniform(0.05, 0.25)])
    )
    answers = draw.randint(10, 30)
    return Project(
        code=code,
        title=title.format(n=draw.randint(1, 9)),
        kind=kind,
        place="莲花",
        approved=Money(cost),
        firm_id=winner,
        firm=f"{winner}号公司",
        contract=Money(quotes[winner]),
        signed_on=date(year, 8, 1) + timedelta(days=draw.randint(0, 30)),
        varied=Money(varied),
        variations=int(varied > 0),
        failed=int(draw.random() < 0.1),
        accepted=True,
        answers=answers,
        yes=sum(draw.random() < 0.85 for _ in range(answers)),
        compared_from=Money.yuan(COMPARED_FROM),
    ), bids
