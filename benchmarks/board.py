"""The board in a district of 100 communities, each with 20 open projects and 5 open proposals.

Targets: 10 times the home page's CPU for a community's board, and 100 times for the district's.
"""

from __future__ import annotations

import sqlite3
import statistics
import time
from contextlib import closing
from dataclasses import replace
from datetime import datetime
from pathlib import Path

from filled import COMMUNITY, DATABASE, Size, copy_communities, without_triggers
from flask import Flask
from founded import founded_application
from pages import application, signed_in

from builders.projects import Works
from builders.proposals import TEXT
from machine import progress, table
from micro_projects.demo.founding import again
from micro_projects.kernel.clock import ManualClock
from support.statements import record_statements

START = datetime.fromisoformat("2026-03-02T01:00+00:00")
COMMUNITIES = 100
PROJECTS = 20
PROPOSALS = 5
RUNS = 9
PAGES = (
    ("", "/"),
    ("moderator", f"/board/{COMMUNITY}"),
    ("district", "/board/QH"),
    ("", f"/c/{COMMUNITY}/2026"),
    ("resident01", "/desk"),
    ("worker1", "/desk"),
)


def fill_community(works: Works) -> None:
    """Give the community proposals that await screening, and projects before and under contract."""
    works.begin()
    works.pass_days(5)
    works.registered().oversee()
    for number in range(1, PROPOSALS + 1):
        works.seconded(replace(TEXT, title=f"第{number}栋加装扶手"), f"resident{number:02d}")
    codes = [
        works.born(who=f"resident{number:02d}", title=f"第{number}处休息座椅").code
        for number in range(1, PROJECTS + 1)
    ]
    awarded = [replace(works, code=code).procuring().quoted().awarded() for code in codes[: PROJECTS // 2]]
    works.pass_days(10)  # holidays may have prolonged the last notice
    for index, project in enumerate(awarded):
        project.contracted().executing()
        if index % 2:
            project.delivered(1)


def fill_district(url: str, home: Path) -> None:
    """Copy the database into `home`, and its community until the district is full."""
    with closing(sqlite3.connect(url.removeprefix("sqlite:///"))) as source:
        source.execute("VACUUM INTO ?", (str(home / DATABASE),))
    with without_triggers(home) as connection:
        copy_communities(connection, home, Size(COMMUNITIES), {})


def measure_pages(app: Flask) -> str:
    """Request the pages in turn and tabulate their CPU time; the first two rounds only warm the caches."""
    clients = {login: signed_in(app, login) if login else app.test_client() for login, _url in PAGES}
    times: dict[tuple[str, str], list[float]] = {page: [] for page in PAGES}
    queries = {}
    for run in range(RUNS + 2):
        for login, url in PAGES:
            if run < 2:
                with record_statements() as statements:
                    assert clients[login].get(url).status_code == 200, url
                queries[login, url] = len(statements)
            else:
                start = time.process_time()
                clients[login].get(url)
                times[login, url].append((time.process_time() - start) * 1000)
    baseline = statistics.median(times[PAGES[0]])
    rows = [
        [
            f"`{url}`",
            login,
            queries[login, url],
            f"{min(runs):.0f} / {statistics.median(runs):.0f} / {max(runs):.0f}",
            f"{statistics.median(runs) / baseline:.1f}",
        ]
        for (login, url), runs in times.items()
    ]
    return table(["URL", "user", "queries", "CPU, ms: min / median / max", "× home page"], rows)


def main() -> None:
    """Fill the district and measure it."""
    clock = ManualClock(START)
    with founded_application(clock) as site:
        progress(f"a district of {COMMUNITIES} communities")
        with site.app.app_context():
            fill_community(Works(site.app, clock, again()))
            fill_district(site.url, site.home)
        print(measure_pages(application(f"sqlite:///{site.home / DATABASE}", site.home, clock.now())))


if __name__ == "__main__":
    main()
