"""Twenty varied projects are completed over HTTP, with every fen accounted for."""

from __future__ import annotations

import io
import json
import re
from pathlib import Path

import pytest
from flask import Flask

from micro_projects.demo.filling import browser
from micro_projects.demo.founding import COMMUNITY
from micro_projects.demo.visitor import Page, Visitor
from micro_projects.disclosure.signing.signer import sign_due
from micro_projects.execution.project.models import Project
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.ops import doctor
from micro_projects.proposals.proposal.models import Proposal
from micro_projects.verification.evidence import bundle
from micro_projects.verification.verifying.command import run
from support import project_scenarios
from support.databases import Databases
from support.project_scenarios import ExpectedAmounts, Scenario

pytestmark = [
    pytest.mark.slow,
    pytest.mark.postgres,
    pytest.mark.xdist_group("twenty"),
]
MONEY = f"/c/{COMMUNITY}/2026/money"

SCENARIOS = (
    #    title                  kind       cost    signed  advance parts
    #    what befalls it, how it ends      (public, others, paid, kept back, given back)
    Scenario("独居老人助浴", "service", 12_000, 11_000, 0, (11_000,),
         "silent_firm", "closed", ExpectedAmounts(12_000, 0, 10_670, 330, 1_000)),
    Scenario("三号楼坡道扶手", "works", 80_000, 76_000, 20_000, (30_000, 26_000),
         "several defect retention_back", "closed", ExpectedAmounts(80_000, 0, 74_320, 1_680, 4_000)),
    Scenario("活动室桌椅", "goods", 60_000, 57_000, 0, (30_000, 27_000),
         "several too_few", "closed", ExpectedAmounts(60_000, 0, 55_290, 1_710, 3_000)),
    Scenario("东门路灯", "works", 70_000, 66_000, 16_000, (25_000, 25_000),
         "several award_falls", "closed", ExpectedAmounts(70_000, 0, 64_500, 1_500, 4_000)),
    Scenario("花园步道翻修", "works", 30_000, 30_000, 6_000, (8_000, 8_000, 8_000),
         "sent_back", "closed", ExpectedAmounts(30_000, 0, 29_280, 720, 0)),
    Scenario("老人一键呼叫器", "goods", 20_000, 20_000, 0, (10_000, 10_000),
         "vary:+1500", "closed", ExpectedAmounts(21_500, 0, 20_855, 645, 0)),
    Scenario("地下车库排水", "works", 40_000, 38_000, 8_000, (15_000, 15_000),
         "vary:+6000", "closed", ExpectedAmounts(46_000, 0, 42_920, 1_080, 2_000)),
    Scenario("四点半课堂", "service", 25_000, 25_000, 0, (15_000, 10_000),
         "vary:-1000 few_answers", "closed_with_reservations", ExpectedAmounts(25_000, 0, 23_280, 720, 1_000)),
    Scenario("楼顶防水", "works", 18_000, 17_000, 5_000, (6_000, 6_000),
         "suspended", "closed", ExpectedAmounts(18_000, 0, 16_640, 360, 1_000)),
    Scenario("非机动车棚", "works", 45_000, 42_000, 10_000, (12_800, 19_200),
         "replaced retention_back", "closed", ExpectedAmounts(45_000, 0, 34_846, 954, 9_200)),
    Scenario("图书角书架", "goods", 15_000, 15_000, 0, (8_000, 7_000),
         "payment_returned payment_reversed", "closed", ExpectedAmounts(15_000, 0, 14_550, 450, 0)),
    Scenario("健身器材更换", "goods", 22_000, 22_000, 4_000, (9_000, 9_000),
         "frozen", "closed", ExpectedAmounts(22_000, 0, 21_460, 540, 0)),
    Scenario("晾衣架加装", "works", 16_000, 16_000, 0, (8_000, 8_000),
         "held not_solved", "closed_with_reservations", ExpectedAmounts(16_000, 0, 15_520, 480, 0)),
    Scenario("血压测量角", "goods", 30_000, 36_000, 6_000, (15_000, 15_000),
         "contributed:10000", "closed", ExpectedAmounts(30_000, 10_000, 35_100, 900, 4_000)),
    Scenario("儿童活动角软垫", "works", 48_000, 40_000, 0, (20_000, 20_000),
         "late", "closed", ExpectedAmounts(48_000, 0, 38_606, 1_194, 8_200)),
    Scenario("垃圾房除臭", "works", 35_000, 33_000, 9_000, (12_000, 12_000),
         "fails_acceptance", "closed", ExpectedAmounts(35_000, 0, 32_280, 720, 2_000)),
    Scenario("楼道扶手椅", "goods", 28_000, 27_000, 0, (13_000, 14_000),
         "late disputed", "closed", ExpectedAmounts(28_000, 0, 26_093, 807, 1_100)),
    Scenario("小广场遮阳棚", "works", 49_000, 45_000, 12_000, (13_200, 19_800),
         "given_up", "terminated", ExpectedAmounts(49_000, 0, 17_604, 396, 31_000)),
    Scenario("夜间护送服务", "service", 24_000, 0, 0, (),
         "nobody_quotes", "terminated", ExpectedAmounts(24_000, 0, 0, 0, 24_000)),
    Scenario("围墙彩绘", "works", 31_000, 0, 0, (),
         "refused", "refused", ExpectedAmounts(0, 0, 0, 0, 0)),
)  # fmt: skip

GIVEN_BACK_LATER = {"三号楼坡道扶手": 1_680, "非机动车棚": 954}
"""Retention released a year after: paid then, kept no more."""

IN = {"年初拨款": 800_000, "居民和单位出资": 10_000, "合计": 810_000}
OUT = {
    "已拨付": 573_814,
    "质保金（到期再付）": 15_186,
    "结转下年": 44_000,
    "未使用结余": 176_000,
    "退回居民和单位": 1_000,
    "合计": 810_000,
}
"""The year's account in yuan. Left at its end: 810,000 - 573,814 - 15,186 - 1,000 = 220,000; a fifth is carried over."""


@pytest.fixture
def database_url(databases: Databases, run_folder: Path, home: Path) -> str:
    """Twenty lives were played in it."""
    return project_scenarios.url(databases, SCENARIOS, run_folder, home)


@pytest.fixture
def clock(database_url: str, run_folder: Path) -> ManualClock:
    """A year after most of them ended."""
    return ManualClock(project_scenarios.ended_at(run_folder))


def yuan(amount: int) -> str:
    """As accounts write it."""
    return f"¥{amount:,}.00"


def shows_amount(text: str, label: str, amount: int) -> bool:
    """Whether a resident's page gives exactly this many yuan after the label."""
    return re.search(rf"{label} ?¥{amount:,}(?![\d,.])", text) is not None


def rows(page: Page) -> dict[str, list[str]]:
    """The rows of a page's tables, by their first cell; of several alike the first."""
    found: dict[str, list[str]] = {}
    for row in re.findall(r"<tr\b.*?</tr>", page.html, re.DOTALL):
        cells = [
            " ".join(re.sub(r"<[^>]+>", "", cell).split())
            for cell in re.findall(r"<t[hd]\b.*?</t[hd]>", row, re.DOTALL)
        ]
        found.setdefault(cells[0], cells[1:])
    return found


def test_each_project_reaches_expected_state_and_page_shows_amounts(app: Flask) -> None:
    reader = Visitor(browser(app))
    with app.app_context():
        states = {row.title: row.state for row in db.session.query(Project)}
        codes = {row.title: row.code for row in db.session.query(Project)}
        refused = {row.title for row in db.session.query(Proposal) if row.state == "refused_finally"}
    assert states | dict.fromkeys(refused, "refused") == {
        scenario.title: scenario.ends for scenario in SCENARIOS
    }
    for scenario in SCENARIOS:
        if scenario.ends == "refused":
            continue
        text = reader.get(f"/projects/{codes[scenario.title]}").text
        money, later = scenario.money, GIVEN_BACK_LATER.get(scenario.title, 0)
        assert shows_amount(text, "", money.public + money.others), text
        if scenario.contract:
            assert shows_amount(text, "已拨付", money.paid + later), text
        if money.back:
            back = "按出资比例退回" if money.others else "退回年度资金"
            assert shows_amount(text, back, money.back), text


def test_annual_statement_matches_hand_calculated_totals(app: Flask) -> None:
    reader = Visitor(browser(app))
    page = reader.get(f"{MONEY}/statement")
    table = rows(page)
    for scenario in SCENARIOS:
        if scenario.ends == "refused":
            assert scenario.title not in table
            continue
        public, others, *rest = scenario.money
        expected = [yuan(public), yuan(others) if others else "–", *(yuan(sum_) for sum_ in rest)]
        assert table[scenario.title] == expected, scenario.title
    for label, sum_ in (IN | OUT).items():
        assert table[label] == [yuan(sum_)], label
    assert "账目平衡" in page.text
    now = reader.get(MONEY).text  # the retention that was released since stands here
    assert "已拨付¥576,448.00；质保金（到期再付）¥12,552.00" in now, now


def test_twenty_project_year_passes_doctor_and_bundle_verification(app: Flask, tmp_path: Path) -> None:
    sign_due(app)
    with app.app_context():
        findings = doctor.examine(app)
        assert [
            str(finding) for finding in findings if finding.check != "holidays"
        ] == []  # nobody brought the next year's
        path = tmp_path / "year.zip"
        path.write_bytes(b"".join(bundle.make(f"{COMMUNITY}/2026")))
    out = io.StringIO()
    status = run([str(path), "--json", "--lang", "en"], out, io.StringIO())
    assert (status, json.loads(out.getvalue())["findings"]) == (3, [])
