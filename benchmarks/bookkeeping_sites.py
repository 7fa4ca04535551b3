"""The sites of `bookkeeping.py`. Twenty projects are entered with real actions, and the others are their copies.

It also runs in a checkout of 2.0.0, which has neither handovers nor updates.
"""

from __future__ import annotations

import shutil
import sqlite3
from collections.abc import Callable, Collection, Iterator
from contextlib import closing
from dataclasses import dataclass, replace
from datetime import date, datetime, timedelta
from pathlib import Path
from random import Random

from audit import SERVICES, WORKS
from board import START
from copying import Copier, Copy
from filled import COMMUNITY, DATABASE, YEAR, Size, copy_communities, without_triggers
from founded import Founded, founded_application

from builders import papers
from builders.projects import Works
from machine import progress
from micro_projects.demo.founding import again
from micro_projects.execution.papers import actions
from micro_projects.execution.papers.models import Paper, PaperLine
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.web.transactions import begin_write

IS_CURRENT = hasattr(PaperLine, "quantity")
COPIES = 15
SHAPES = {
    "small": "A council with 4 projects",
    "long": "One project with 300 papers, 20 contracts, 60 payees and 300 updates",
    "many": "300 projects with open claims in one year",
    "years": "15 years with 20 projects each",
    "district": "15 communities with 20 projects each, and their assets",
}
random = Random(1)


@dataclass(frozen=True)
class Site:
    home: Path
    now: datetime
    project: str
    """The code of the project whose pages are timed."""


def draw_day(works: Works) -> date:
    return works.today() - timedelta(days=random.randrange(55))


def draw_receipts(works: Works, seller: str, count: int) -> list[PaperLine]:
    day = works.today() - timedelta(days=random.randrange(55, 65))
    return [
        papers.line(seller, random.randrange(20, 200), day=day, invoice_number=str(random.randrange(10**8)))
        for _receipt in range(count)
    ]


def build_payment(works: Works, kind: str, party: str) -> Paper:
    """Return a payment with its invoice, or a reimbursement with three receipts."""
    if kind == "payment":
        receipts = draw_receipts(works, party, 1)
    else:
        receipts = draw_receipts(works, f"第{random.randrange(50)}商店", 3)
    payment = papers.paper(works, kind, draw_day(works), party=party, lines=receipts)
    payment.amount = Money.sum(receipt.amount for receipt in receipts)
    return payment


def draft_claim(works: Works) -> None:
    claim = build_payment(works, "reimbursement", "林阿姨")
    claim.day = None
    with begin_write() as now:
        actions.save_drafts(works.as_(papers.TYPIST), works.project, [claim], now)


def post_updates(works: Works, count: int) -> None:
    if not IS_CURRENT:
        return
    from micro_projects.supervision.oversight.visits.actions import post_update
    from micro_projects.supervision.oversight.visits.update_rules import Progress

    by, project = works.as_(papers.TYPIST), works.project
    for number in range(count):
        works.clock.forward(timedelta(minutes=1))
        status = random.choice(("", "", "started", "paused", "resumed"))
        with begin_write() as now:
            post_update(by, project, Progress(f"第{number}段已铺好，明天继续", draw_day(works), status), now)


def enter_works(works: Works) -> None:
    """An accepted contract whose last payment is owed, with five assets."""
    *ramp, _payment, account = papers.ramp(works)
    if IS_CURRENT:
        assets = [papers.line(f"{row}号扶手", 18_800, quantity=f"{row + 3}米") for row in range(5)]
        ramp.append(papers.paper(works, "handover", maintainer="莲花物业", lines=assets))
    papers.record(works, *ramp, account)


def enter_service(works: Works) -> None:
    parties = ("林阿姨", "陈叔", "林阿姨", "周老师", "陈叔")
    papers.record(works, *(build_payment(works, "reimbursement", party) for party in parties))


def enter_long_project(works: Works) -> None:
    firms = [f"{name}{trade}" for name in ("青松", "北岭", "南山", "远帆") for trade in WORKS[:5]]
    signed_on = works.today() - timedelta(days=66)
    papers.record(works, *(papers.paper(works, "contract", signed_on, 4_000, party=firm) for firm in firms))
    people = [f"{surname}{given}" for surname in "赵钱孙李周吴郑王" for given in "明华芳军丽"]
    for _batch in range(4):
        payments = [build_payment(works, "payment", random.choice(firms)) for _paper in range(30)]
        for payment in payments[:10]:
            payment.lines = []  # its invoice is still missing
        papers.record(works, *payments, *(build_payment(works, "reimbursement", name) for name in people))
    post_updates(works, 300)
    draft_claim(works)


def add_projects(works: Works, titles: range) -> Works:
    """Add works and a service for each of the titles, and return the last works."""
    started = []
    for number in titles:
        author = f"resident{number + 2:02d}"
        service = replace(works.born(Money.yuan(6_000), "service", author, SERVICES[number]))
        building = replace(works.born(Money.yuan(95_000), "works", author, WORKS[number]))
        started += [(service, enter_service), (building, enter_works)]
    works.clock.forward(timedelta(days=70))
    for project, enter in started:
        enter(project)
        post_updates(project, 3)
        draft_claim(project)
    return started[-1][0]


def save_site(founded: Founded, works: Works, home: Path) -> Site:
    works.pass_days(0)
    shutil.copytree(founded.home, home)
    with closing(sqlite3.connect(founded.url.removeprefix("sqlite:///"))) as source:
        source.execute("VACUUM INTO ?", (str(home / DATABASE),))
    return Site(home, works.now, works.code)


def copy_years(connection: sqlite3.Connection, model: Site, *, shifts_days: bool = True) -> None:
    connection.execute("ATTACH ? AS past", (str(model.home / DATABASE),))
    copier = Copier(connection)
    for ago in range(1, COPIES):
        year = START.year - ago
        days = {f"{START.year - 1}-": f"{year - 1}-", f"{START.year}-": f"{year}-"} if shifts_days else {}
        words = days | {f"{COMMUNITY}-{START.year}": f"{COMMUNITY}-{year}"}
        copier.copy(Copy("past", ago, ago * YEAR, words, years=ago))


def copy_batches(connection: sqlite3.Connection, model: Site) -> None:
    copy_years(connection, model, shifts_days=False)
    connection.execute("UPDATE cycle SET batch = :year + 1 - year, year = :year", {"year": START.year})


def copy_district(connection: sqlite3.Connection, model: Site) -> None:
    copy_communities(connection, model.home.with_name("district"), Size(COPIES), {})


def enlarge(model: Site, shape: str, copy: Callable[[sqlite3.Connection, Site], None]) -> Site:
    """Copy the projects, and make the copies' scans and receipts differ, or each would be a repeat."""
    home = shutil.copytree(model.home, model.home.with_name(shape))
    with without_triggers(home) as connection:
        copy(connection, model)
        connection.execute("UPDATE file SET sha256 = randomblob(32) WHERE id > ?", (YEAR,))
        connection.execute(
            "UPDATE paper_line SET invoice_number = abs(random()) WHERE id > ? AND invoice_number != ''",
            (YEAR,),
        )
    return replace(model, home=home)


def build_sites(folder: Path, shapes: Collection[str]) -> Iterator[tuple[str, Site]]:
    """Yield at least the sites of these shapes."""
    clock = ManualClock(START)
    with founded_application(clock) as founded, founded.app.app_context():
        works = Works(founded.app, clock, again())
        works.begin().oversee()
        progress("entering 4 projects")
        yield "small", save_site(founded, add_projects(works, range(2)), folder / "small")
        if {*shapes} == {"small"}:
            return
        progress("entering 16 more")
        long_project = replace(works.born(Money.yuan(190_000), "works", title="小区整体改造"))
        model = save_site(founded, add_projects(works, range(2, 10)), folder / "model")
        if "long" in shapes:
            progress("entering 300 papers and 300 updates")
            enter_long_project(long_project)
            yield "long", save_site(founded, long_project, folder / "long")
        for shape, copy in (("many", copy_batches), ("years", copy_years), ("district", copy_district)):
            if shape in shapes:
                progress(f"copying the projects: {shape}")
                yield shape, enlarge(model, shape, copy)
