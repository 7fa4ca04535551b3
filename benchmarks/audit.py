"""The auditor's pages and the year's reports, in a district of 100 communities and 2,000 projects.

Half are accepted contracts with two payments, and half are reimbursements with three receipts.
Target: 100 times the home page's CPU. Each page is measured after the scheduler's search, and when it must search.
"""

from __future__ import annotations

import shutil
import statistics
import time
from dataclasses import replace
from pathlib import Path
from random import Random

from board import START, fill_district
from filled import DATABASE, without_triggers
from flask import Flask
from founded import founded_application
from pages import application, signed_in

from builders.papers import line, paper, record
from builders.projects import Works
from machine import progress, table
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.demo.founding import again
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.reports.review.preparation import prepare_results
from support.statements import record_statements

WORKS = "加装扶手 更换路灯 修补路面 疏通排水 粉刷楼道 翻新凉亭 增设车棚 补种绿化 铺设地垫 改造坡道".split()
SERVICES = "茶话会 手机课堂 暑期托管 义诊 书法班 亲子阅读 消防演练 邻里节 露天电影 太极拳".split()
REPORTS = ("", "/disclosures", "/ledger.xlsx", "/annual.docx")
RUNS = 3


def fill_community(works: Works) -> str:
    """Give the community its twenty projects, and return the code of a claim."""
    works.begin(Ruleset(procedure="simplified", by_kind=True))
    works.pass_days(5)
    works.registered().oversee()
    codes = [works.born(kind="works", title=title).code for title in WORKS]
    awarded = [replace(works, code=code).procuring().quoted().awarded() for code in codes]
    works.pass_days(10)
    for project in awarded:
        project.contracted().executing().paid("advance", 4_000, invoice=f"10000{project.code[-3:]}")
        project.verified(1, 2).paid("milestone", 3_000, 1, f"20000{project.code[-3:]}").accepted()
    for title in SERVICES:
        claim_activity(works.born(Money.yuan(6_000), "service", "resident02", title))
    return works.code


def claim_activity(works: Works) -> None:
    """Record an activity on paper, with three receipts."""
    receipts = [
        line(f"第{row}商店", 1_234 + row, invoice_number=f"3{row}{works.code[-3:]}000", day=works.today())
        for row in range(3)
    ]
    record(
        works,
        paper(works, "delivery", text="已办完。"),
        paper(works, "reimbursement", yuan=3_705, party="林阿姨", text="活动材料", lines=receipts),
    )


def vary_copies(home: Path) -> None:
    """Make the copied titles, receipts and pictures differ, since equal ones are compared only once."""
    random = Random(1)
    with without_triggers(home) as connection:
        connection.create_function("draw", 1, random.randrange)
        connection.create_function(
            "draw_hashes", 0, lambda: " ".join(f"{random.getrandbits(144):036x}" for _ in range(7))
        )
        connection.executescript("""
            UPDATE project SET title = draw(200) || '栋' || title, location = '莲花路' || draw(200) || '号';
            UPDATE file SET sha256 = randomblob(32), perceptual_hash = draw_hashes() WHERE width IS NOT NULL;
            UPDATE paper SET day = date(day, draw(60) || ' days');
            UPDATE paper_line SET name = '第' || draw(500) || '商店', amount = 50000 + draw(100000),
                invoice_number = 10000000 + draw(80000000), day = date(day, draw(30) || ' days');
            UPDATE paper SET amount = (SELECT sum(amount) FROM paper_line WHERE paper_id = paper.id)
                WHERE kind = 'reimbursement';
            UPDATE file SET sha256 = randomblob(32) WHERE id IN (SELECT file_id FROM paper_scan);
        """)


def measure_pages(app: Flask, code: str) -> str:
    """Request the pages in turn and tabulate their median CPU time; the first round only compiles the queries."""
    auditor = signed_in(app, "auditor")
    clients = {
        "/": app.test_client(),
        "/audit": auditor,
        "/audit/grid": auditor,
        f"/audit/projects/{code}": auditor,
        "/audit/referred": signed_in(app, "district"),
        f"/projects/{code}/papers": signed_in(app, "finance"),
    } | {f"/reports/QH/{START.year}{suffix}": auditor for suffix in REPORTS}

    def measure(url: str, is_stored: bool) -> tuple[int, float]:
        times = []
        for _run in range(RUNS + 1):
            if not is_stored:
                shutil.rmtree(app.extensions["settings"].home / "cache", ignore_errors=True)
            start = time.process_time()
            with record_statements() as statements:
                assert clients[url].get(url).status_code == 200, url
            times.append((time.process_time() - start) * 1000)
        return len(statements), statistics.median(times[1:])

    while prepare_results(app):
        pass
    stored = {url: measure(url, True) for url in clients}
    rows = [
        [f"`{url}`", queries, f"{cpu:.0f}", f"{cpu / stored['/'][1]:.1f}", f"{measure(url, False)[1]:.0f}"]
        for url, (queries, cpu) in stored.items()
    ]
    return table(["URL", "queries", "CPU, ms", "× home page", "with a search, ms"], rows)


def main() -> None:
    """Fill the district and measure it."""
    clock = ManualClock(START)
    with founded_application(clock) as site:
        progress("a district of 100 communities")
        with site.app.app_context():
            code = fill_community(Works(site.app, clock, again()))
            fill_district(site.url, site.home)
            vary_copies(site.home)
        print(measure_pages(application(f"sqlite:///{site.home / DATABASE}", site.home, clock.now()), code))


if __name__ == "__main__":
    main()
