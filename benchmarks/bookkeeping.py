"""Balances, money owed, updates, statements and office tables through their pages, on sites of five shapes.

Target: cost grows no faster than the job. Name shapes to time only those. With `--against FOLDER`, another checkout
builds the same sites and takes turns at each job, or at its nearest page.
"""

from __future__ import annotations

import argparse
import json
import os
import shutil
import subprocess
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from datetime import timedelta
from functools import partial
from io import BytesIO
from pathlib import Path
from urllib.parse import urlencode

from bookkeeping_sites import IS_CURRENT, SHAPES, Site, build_sites, draw_day, random
from checkouts import prepare_interpreter
from filled import COMMUNITY, DATABASE
from flask import request_finished
from office_work import BLANK, Meter, scan_page, type_receipts
from pages import application
from sqlalchemy import select

from builders import papers
from builders.paper_pages import PaperPages
from builders.projects import Works
from machine import progress, table
from micro_projects.demo.founding import again
from micro_projects.execution.papers.models import Paper
from micro_projects.extensions import db
from micro_projects.server.scheduler import tick
from support import rundir
from support.boards import AUTO_POSTING
from support.client import Client
from support.html_layout import compact_response

RUNS = 3
"""The median leaves out the first, which compiles templates and queries."""
HERE, YEAR = f"/c/{COMMUNITY}", 2026
WORKER, AUDITOR = papers.TYPIST, "auditor"
MONTH_END = "The month's account and notices"
PAYING = ("payment", "reimbursement")
Jobs = dict[str, Callable[[], object]]  # no `type` statement, since 2.0.0 runs this file on Python 3.11


class Office:
    """A site's users. Each method is one job, from opening its page to the answer."""

    def __init__(self, shape: str, site: Site) -> None:
        app = application(f"sqlite:///{site.home / DATABASE}", site.home, site.now)
        self.shape, self.site, self.meter = shape, site, Meter(app)
        self.area, self.officer = ("QH", "district") if shape == "district" else (COMMUNITY, WORKER)

    @contextmanager
    def open(self) -> Iterator[None]:
        app = self.meter.app
        with app.app_context():
            self.works = Works(app, app.extensions["clock"], again(), code=self.site.project)
            self.staff = PaperPages(self.works)
            self.visits = self.staff.visits
            yield

    def get(self, who: str, url: str) -> bytes:
        answer = self.visits.browser(who).get(url)
        assert answer.status_code == 200, (url, answer.status_code)
        return answer.data

    def enter_paper(self) -> None:
        claim = {"party": "吴大姐", "signers": [str(self.works.as_(login).id) for login in papers.SIGNERS]}
        claim |= dict.fromkeys(("amount", "payer", "document_number", "text", "outsiders"), BLANK)
        claim |= {"day": self.works.today(), "scans": scan_page()} | type_receipts(self.works, 3)
        self.staff.type(self.staff.open(), reimbursement1=claim)

    def confirm_paper(self) -> None:
        assert "已确认并公开" in self.staff.confirm(self.staff.open(papers.CONFIRMER)).text

    def list_claims(self) -> list[int]:
        drafts = select(Paper.id).where(Paper.entered_at.is_(None), Paper.kind.in_(PAYING)).order_by(Paper.id)
        return list(db.session.scalars(drafts))[: 20 if self.shape == "district" else None]

    def hand_in_claims(self) -> None:
        ticked = list(map(str, self.list_claims()))
        self.visits.presses(WORKER, f"{HERE}/payables", "/payables", handed_in="ticked", ticked=ticked)

    def print_cover(self) -> None:
        self.get(WORKER, f"{HERE}/payables/cover.docx?{urlencode({'claim': self.list_claims()}, doseq=True)}")

    def post_update(self) -> None:
        url = f"/projects/{self.works.code}/photos/new"
        self.visits.presses(WORKER, url, url, text=f"今天铺了{random.randrange(999)}块砖")

    def write_payment_list(self, others: int) -> bytes:
        """Return the year's payments as the finance office lists them, among those of other funds."""
        is_paid = Paper.kind.in_(PAYING) & Paper.confirmed_at.is_not(None)
        own = db.session.execute(select(Paper.day, Paper.party, Paper.amount).where(is_paid))
        rows = [(day, party, amount.fen / 100) for day, party, amount in own if day.year == YEAR]
        for _line in range(others):
            amount = random.choice((random.randrange(1, 40) * 50, random.randrange(10**7) / 100))
            rows.append((draw_day(self.works), f"第{random.randrange(900)}公司", amount))
        lines = (f"{day},{party},{amount},项目款\n" for day, party, amount in sorted(rows)[:20_000])
        return "".join(("支付日期,收款人,支付金额,用途\n", *lines)).encode()

    def compare(self, listed: bytes) -> None:
        url = f"{HERE}/{YEAR}/batches/compare"
        upload = {"file": (BytesIO(listed), "付款清单.csv"), "look": "1"}
        answer = self.visits.browser(AUDITOR).post(url, data=upload)
        assert "两边一致的付款" in answer.text or "账簿中没有" in answer.text

    def end_month(self) -> None:
        self.works.clock.forward(timedelta(days=31))
        with self.meter.count():
            while tick(self.meter.app):
                pass

    def list_jobs(self) -> Jobs:
        project, year, reports = (
            f"/projects/{self.works.code}",
            f"{HERE}/{YEAR}",
            f"/reports/{self.area}/{YEAR}",
        )
        month = f"month={self.works.today() - timedelta(days=20):%Y-%m}"
        # Who opens which page, and the nearest one of 2.0.0 if it differs.
        pages = {
            "The community's page": ("", HERE),
            "A project's page": ("", project),
            "Its payments": ("", f"{project}/postings"),
            "Its papers": (WORKER, f"{project}/papers"),
            "Its updates": ("", f"{project}/photos"),
            "The projects' cards": ("", f"{year}/projects"),
            "The batch's page": ("", year),
            "The week's news": ("", f"/pass-on/week/{COMMUNITY}"),
            "Money owed": (WORKER, f"{HERE}/payables", "/desk"),
            "The worker's tasks": (WORKER, "/desk"),
            "The board": ("district", f"/board/{self.area}"),
            "The cash book": ("", f"{year}/cashbook", f"{year}/money/postings"),
            "A month of it": ("", f"{year}/cashbook?{month}", f"{year}/money/postings"),
            "The cash book in print": ("", f"{year}/cashbook.pdf", f"{year}/money/statement.pdf"),
            "The cash book's spreadsheet": ("", f"/reports/{COMMUNITY}/{YEAR}/cashbook.xlsx", None),
            "The year's account": ("", f"{year}/money/statement"),
            "The ledger": ("", f"{reports}/ledger.xlsx"),
            "The annual report": ("", f"{reports}/annual.docx"),
            "The auditor's desk": (AUDITOR, "/audit"),
        }
        jobs: Jobs = {
            name: partial(self.get, who, url)
            for name, (who, *urls) in pages.items()
            if (url := urls[0 if IS_CURRENT else -1])
        }
        if self.shape != "district":
            jobs["Compare the year's payments"] = partial(self.compare, self.write_payment_list(2))
        if self.shape in ("small", "many"):
            jobs["Compare a list of 20,000"] = partial(self.compare, self.write_payment_list(19_000))
        jobs |= {"Enter a paper": self.enter_paper, "Confirm it": self.confirm_paper}
        jobs["Print a payment request"] = partial(self.staff.print, "payment", party="设计室", amount="900")
        jobs["Print a final account"] = partial(self.staff.print, "account", amount="94000")
        if IS_CURRENT:
            jobs["Print a change"] = partial(self.staff.print, "change", amount="600", text="加一段扶手")
            jobs["Print a handover"] = partial(self.staff.print, "handover", maintainer="莲花物业")
            jobs["Print a self-assessment"] = partial(self.staff.print, "assessment")
            jobs["Hand in all claims"] = self.hand_in_claims
            jobs["Print their cover sheet"] = self.print_cover
            jobs["Post an update"] = self.post_update
            jobs |= self.list_table_jobs()
        return jobs

    def list_table_jobs(self) -> Jobs:
        from office_tables import TABLES

        from builders.office_tables import TablePages, make_table

        pages, month = TablePages(self.works, self.officer, self.area), f"{self.works.today():%Y-%m}"
        ids = {
            name: pages.add(body, name=name, span="year") for name, body in TABLES.items() if "11" not in name
        }
        jobs: Jobs = {f"Table: {name}": partial(pages.download, key, month) for name, key in ids.items()}

        def type_cell() -> None:
            pages.type(
                pages.open_typing(ids["Projects, 26 columns"], month), {0: f"第{random.randrange(99)}期"}
            )

        jobs["Type in a table"] = type_cell
        if self.shape == "small":
            headings = "序号|项目名称|立项金额（元）|累计支付（元）|" + "|".join(
                f"备注{number}" for number in range(56)
            )
            rows = ([row, f"{row}栋扶手", *random.sample(range(10**5), 58)] for row in range(1, 1990))
            largest = make_table("项目进度表", headings, *rows)
            jobs["Upload a table"] = partial(pages.upload, TABLES["Last month's ledger, 11 columns"])
            jobs["Upload the largest table"] = partial(pages.upload, largest)
        return jobs


class Timer:
    """Runs the jobs of one site after another."""

    def __init__(self, folder: Path, shapes: Sequence[str]) -> None:
        AUTO_POSTING.register()
        Client.inspect = False
        request_finished.disconnect(compact_response)  # the tests' own work, inside each request
        self.sites, self.stack = dict(build_sites(folder, shapes)), ExitStack()

    def open(self, shape: str) -> list[str]:
        """Return the names of a site's jobs."""
        self.stack.close()
        self.office = Office(shape, self.sites[shape])
        self.stack.enter_context(self.office.open())
        self.jobs = self.office.list_jobs()
        if shape in ("small", "long"):
            self.jobs[MONTH_END] = self.office.end_month
        return list(self.jobs)

    def run(self, job: str) -> None:
        if job in self.jobs:
            shutil.rmtree(self.office.site.home / "cache", ignore_errors=True)  # time the first reader's wait
            with self.office.meter.time(job):
                self.jobs[job]()

    def report(self) -> dict[str, list[object]]:
        return {job: figures for job, _runs, *figures in self.office.meter.list_rows()}


@contextmanager
def start_other(checkout: Path, shapes: Sequence[str]) -> Iterator[Callable[..., object]]:
    """Yield a function that calls a method of the `Timer` in another checkout."""
    paths = (checkout, checkout / "tests", checkout / "benchmarks", Path(__file__).resolve().parent)
    command = [prepare_interpreter(checkout, "test"), "-P", Path(__file__).resolve(), "--follow", *shapes]
    environment = os.environ | {"PYTHONPATH": os.pathsep.join(map(str, paths))}
    pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE, "text": True}
    with subprocess.Popen(command, cwd=checkout, env=environment, **pipes) as other:

        def call(*message: str) -> object:
            print(json.dumps(message), file=other.stdin, flush=True)
            return json.loads(other.stdout.readline())

        yield call


def follow(timer: Timer) -> None:
    for method, *arguments in map(json.loads, sys.stdin):
        print(json.dumps(getattr(timer, method)(*arguments)), flush=True)


def time_site(shape: str, timer: Timer, call_other: Callable[..., object]) -> str:
    jobs = timer.open(shape)
    call_other("open", shape)
    turns = [job for _run in range(RUNS) for job in jobs if job != MONTH_END]
    for number, job in enumerate([*turns, *({MONTH_END} & {*jobs})]):
        if number % 10 == 0:
            progress(f"{shape}: job {number + 1} of {len(turns)}")
        timer.run(job)
        call_other("run", job)
    ours, theirs = timer.report(), call_other("report") or {}
    heads = ["job", "requests", "queries", "CPU, ms", "× community's page"]
    if not theirs:
        return table(heads, [[job, *figures] for job, figures in ours.items()])
    rows = [[job, *figures, *theirs.get(job, ["–"] * 4)[1:3]] for job, figures in ours.items()]
    return table([*heads, "there: queries", "there: CPU, ms"], rows)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("shapes", nargs="*", help=", ".join(SHAPES))
    parser.add_argument("--against", type=Path, metavar="FOLDER")
    parser.add_argument("--follow", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if unknown := set(options.shapes) - SHAPES.keys():
        parser.error(f"unknown shapes: {', '.join(unknown)}")
    shapes = options.shapes or list(SHAPES)
    with ExitStack() as stack:
        folder = rundir.make(on_disk=True)
        stack.callback(rundir.remove, folder)
        against = options.against and stack.enter_context(start_other(options.against.resolve(), shapes))
        timer = Timer(folder, shapes)
        stack.enter_context(timer.stack)
        if options.follow:
            return follow(timer)
        print(f"Medians of {RUNS} runs on SQLite, from opening the page to its answer. A month ends once.")
        for shape in shapes:
            print(
                f"\n{SHAPES[shape]}:\n\n{time_site(shape, timer, against or (lambda *_: None))}", flush=True
            )


if __name__ == "__main__":
    main()
