"""Papers, forms, corrections and the vote check through their pages, small and large, beside an ordinary page.

Target: cost grows no faster than the job. Name `papers`, `forms`, `corrections` or `check` to run only those.
"""

from __future__ import annotations

import gc
import os
import statistics
import sys
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from dataclasses import replace
from datetime import timedelta
from io import BytesIO
from random import Random
from typing import Any

from board import START
from flask import Flask
from founded import founded_application
from large_plays import NOW, cast, put_on_roll, skip_blind_indexing
from sqlalchemy import select

from builders import papers
from builders import word_files as word
from builders.corrections import CorrectionForms
from builders.objections import latest_notice
from builders.paper_pages import PaperPages
from builders.projects import Works
from builders.sheets import draw_sheet, scan_to_pdf
from builders.simplified import TEA, Batch
from builders.visitors import Visits
from machine import progress, table
from micro_projects.community.people.models import Account
from micro_projects.cycles.ruleset.definition import Ruleset
from micro_projects.deliberation.council.sessions.models import CouncilSession
from micro_projects.demo.founding import again
from micro_projects.execution.papers.models import Paper
from micro_projects.execution.papers.printing.rules import FORMS, TEMPLATES
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.kernel.money import Money
from micro_projects.voting.samples import check_queries
from support.boards import AUTO_POSTING
from support.client import Client
from support.statements import record_statements
from support.voting import VotingScenario

ORDINARY = "/c/FT-LH"
RUNS = 3
BLANK = " "
"""A field left empty, which browsers also send. The test client garbles a truly empty one in a long form."""
random = Random(1)


class Meter:
    """WSGI middleware that adds up what requests cost the server, without the visitor's reading and signing in."""

    def __init__(self, app: Flask) -> None:
        self.app, self._serve = app, app.wsgi_app
        app.wsgi_app, app.test_client_class = self, Client
        self._requests: list[tuple[float, int]] = []
        self._jobs: dict[str, list[tuple[int, int, float, float]]] = {}

    def __call__(self, environ: dict[str, Any], start_response: Any) -> Iterable[bytes]:
        with self.app.app_context(), self.count(environ["PATH_INFO"] != "/sign-in"):
            return self._serve(environ, start_response)

    @contextmanager
    def count(self, is_counted: bool = True) -> Iterator[None]:
        start = _read_cpu()
        with record_statements() as statements:
            yield
        if is_counted:
            self._requests.append((_read_cpu() - start, len(statements)))

    @contextmanager
    def time(self, job: str) -> Iterator[None]:
        """Time one run of a job, and then the ordinary page."""
        db.session.rollback()
        self._requests.clear()
        gc.collect()
        gc.freeze()  # as `serve` does; nor should the job pay for collecting what the benchmark holds
        yield
        cpu, statements = map(sum, zip(*self._requests, strict=True))
        requests = len(self._requests)
        for _run in range(RUNS):
            assert self.app.test_client().get(ORDINARY).status_code == 200
        ordinary = statistics.median(cpu for cpu, _statements in self._requests[requests:])
        self._jobs.setdefault(job, []).append((requests, statements, cpu, ordinary))
        db.session.rollback()

    def list_rows(self) -> Iterator[list[object]]:
        for job, runs in self._jobs.items():
            requests, statements, cpu, ordinary = map(statistics.median_low, zip(*runs, strict=True))
            yield [job, len(runs), requests, statements, f"{cpu * 1000:.0f}", f"{cpu / ordinary:.1f}"]


def _read_cpu() -> float:
    return time.process_time() + sum(os.times()[2:4])


@contextmanager
def open_site(clock: ManualClock) -> Iterator[Meter]:
    with founded_application(clock) as site, site.app.app_context():
        yield Meter(site.app)


def start_project(works: Works) -> PaperPages:
    works.born(Money.yuan(190_000), "works", title=f"{random.randrange(99)}栋加装扶手")
    works.clock.forward(timedelta(days=70))
    return PaperPages(works)


def type_receipts(works: Works, count: int) -> dict[str, object]:
    rows = {}
    for row in range(count):
        day = works.today() - timedelta(days=random.randrange(60))
        values = {"seller": f"第{random.randrange(50)}商店", "amount": random.randrange(500, 30_000) / 100}
        values |= {"day": day.isoformat(), "invoice_number": random.randrange(10**7, 10**8), "share": BLANK}
        rows |= {f"lines-{row}-{name}": value for name, value in values.items()}
    return rows


def scan_page() -> tuple[BytesIO, str]:
    return BytesIO(scan_to_pdf(draw_sheet("", random.randrange(10**6), width=1240))), "单据.pdf"


def enter_and_confirm(meter: Meter, staff: PaperPages, count: int, name: str) -> None:
    """Each paper is a reimbursement with three receipts, three signers and a scanned page as a PDF."""
    works = staff.works
    signed = {"party": "林阿姨", "signers": [str(works.as_(login).id) for login in papers.SIGNERS]}
    signed |= dict.fromkeys(("amount", "payer", "document_number", "text", "outsiders"), BLANK)
    typed = {
        f"reimbursement{number}": signed
        | {"day": works.today(), "scans": scan_page()}
        | type_receipts(works, 3)
        for number in range(1, count + 1)
    }
    with meter.time(f"Enter {name}"):
        page = staff.open()
        values = page.form("/papers").values
        for key in [key for key in values if "1-" in key]:  # the empty papers would count towards the limit
            del values[key]
        staff.type(page, **typed)
    with meter.time(f"Confirm {name}"):
        page = staff.confirm(staff.open(papers.CONFIRMER))
    assert f"已确认并公开{count}份单据" in page.text


def build_claim(works: Works) -> Paper:
    day, prices = works.today() - timedelta(days=random.randrange(60)), random.sample(range(5, 300), 3)
    receipts = [
        papers.line("街坊商店", yuan, day=day, invoice_number=str(random.randrange(10**8))) for yuan in prices
    ]
    return papers.paper(works, "reimbursement", day, sum(prices), party="林阿姨", lines=receipts)


def time_papers() -> Iterator[list[object]]:
    with open_site(clock := ManualClock(START)) as meter:
        works = Works(meter.app, clock, again())
        works.begin().oversee()
        staff = start_project(works)
        for _run in range(1 + RUNS):
            enter_and_confirm(meter, staff, 1, "1 paper")
        enter_and_confirm(meter, staff, 40, "40 papers")
        for _batch in range(4):
            papers.record(works, *(build_claim(works) for _paper in range(39)))
        enter_and_confirm(meter, staff, 40, "40 papers after 200")
        for _run in range(RUNS):
            enter_and_confirm(meter, staff, 1, "1 paper after 240")
            with meter.time("The public page of that project"):
                staff.visits.opens("", f"/projects/{works.code}")
        yield from meter.list_rows()


def build_large_template() -> bytes:
    """Return about sixty pages with 250 placeholders, as fragmented as an editing session leaves them."""
    names = ("项目名称", "立项金额大写")
    text = ["".join(chr(random.randrange(0x4E00, 0x9FA5)) for _ in range(20)) for _ in range(2_000)]
    asked = (word.paragraph(text.pop(), "{{", random.choice(names), "}}") for _ in range(250))
    return word.build("".join(asked) + "".join(word.paragraph(line[:9], line[9:]) for line in text))


def time_forms() -> Iterator[list[object]]:
    with open_site(clock := ManualClock(START)) as meter:
        works = Works(meter.app, clock, again())
        works.begin().oversee()
        staff = start_project(works)
        papers.record(works, *papers.ramp(works)[:-2])
        typed = {
            "comparison": {"party": papers.FIRM, "amount": "88000"},
            "payment": {"party": papers.FIRM, "amount": "900"},
            "reimbursement": {"party": "林阿姨", **type_receipts(works, 1)},
        }
        template, url = build_large_template(), f"{ORDINARY}/form-templates/application"
        for _run in range(RUNS):
            for kind in sorted(FORMS.keys() & TEMPLATES.keys()):
                with meter.time(f"Print: {kind}"):
                    staff.print(kind, **typed.get(kind, {}))
            with meter.time("Print: reimbursement with 40 receipts"):
                staff.print("reimbursement", party="林阿姨", **type_receipts(works, 40))
        for _run in range(RUNS):
            with meter.time("Upload a large template"):
                staff.visits.presses(papers.TYPIST, url, url, file=(BytesIO(template), "申报表.docx"))
            with meter.time("Print: application from that template"):
                staff.print("application")
        yield from meter.list_rows()


def time_corrections() -> Iterator[list[object]]:
    for size in (3, 100):
        with open_site(clock := ManualClock(START)) as meter:
            batch = Batch(meter.app, clock, again())
            batch.begin(Ruleset(procedure="simplified"))
            proposals = [
                batch.review(replace(TEA, title=f"{number}栋茶话会"), f"resident{20 + number % 40}")
                for number in range(size)
            ]
            batch.close_window()
            batch.clear_notice(proposals[0], "D1")
            batch.meet_conditions(*proposals)
            batch.carry_all()
            progress(f"{size} proposals are on notice")
            forms, session = CorrectionForms(batch), db.session.scalars(select(CouncilSession)).all()[-1].code
            notice = f"/notices/{latest_notice(proposals[0], 'D2').code}"
            for run in range(RUNS):
                code, place = proposals[run].code, f"北门{run}号凉亭"
                with meter.time(f"Correct one place, {size} proposals"):
                    forms.correct("worker1", code, "location", {"location": place})
                    forms.confirm("officer", code)
                absent = {f"present:{batch.council.member(2 + run).id}": ""}
                if run < 2:  # or the quorum is lost
                    with meter.time(f"Correct the attendance, {size} proposals"):
                        forms.correct("moderator", session, "attendance", absent)
                        forms.confirm("officer", session)
                with meter.time(f"Read the corrected notice, {size} proposals"):
                    assert place in forms.read(notice).text
            yield from meter.list_rows()


def time_check() -> Iterator[list[object]]:
    for size in (100, 10_000):
        with open_site(clock := ManualClock(NOW)) as meter:
            story = VotingScenario(meter.app, clock, again())
            put_on_roll(size)
            skip_blind_indexing()
            story.open_cycle()
            story.advance({f"项目{number}": 30_000 + 700 * number for number in range(10)})
            story.to(story.freeze().opens_at)
            cast(story.round)
            with meter.time(f"Count and draw, roll of {size}"), meter.count():
                story.close()
            visits, url = Visits(meter.app, clock), f"/rounds/{story.round.code}"
            takers = check_queries.find_takers(
                story.round, check_queries.find_check(story.round), clock.now()
            )
            progress(f"{len(takers)} voters are drawn")
            for person_id in sorted({min(people) for people in takers.values()})[:RUNS]:
                login = db.session.get_one(Account, person_id).login
                own = {f"voter{call.rank}": "yes" for call, people in takers.items() if person_id in people}
                with meter.time(f"A checker's task list, roll of {size}"):
                    visits.opens(login, "/desk")
                with meter.time(f"Answer one call, roll of {size}"):
                    visits.presses(login, f"{url}/check", "/check", **dict([own.popitem()]))
                with meter.time(f"The result during the check, roll of {size}"):
                    visits.opens("", f"{url}/result")
                with meter.time(f"A scheduler's pass during it, roll of {size}"), meter.count():
                    story.to(clock.now())
            yield from meter.list_rows()


PARTS = {"papers": time_papers, "forms": time_forms, "corrections": time_corrections, "check": time_check}


def main() -> None:
    AUTO_POSTING.register()
    print(f"Medians on SQLite, from opening the page to its answer. The ordinary page is `{ORDINARY}`.")
    heads = ["job", "runs", "requests", "queries", "CPU, ms", "× ordinary page"]
    for name in sys.argv[1:] or PARTS:
        progress(name)
        print(f"\n{table(heads, list(PARTS[name]()))}", flush=True)


if __name__ == "__main__":
    main()
