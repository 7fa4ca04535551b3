"""A pile of signed sheets as `pile.js` sends it, beside storing the same pictures one by one as ordinary uploads."""

from __future__ import annotations

import os
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor, wait
from io import BytesIO

from board import START
from founded import founded_application
from PIL import Image
from sqlalchemy import delete

from builders import papers
from builders.piles import Sender
from builders.projects import Works
from builders.sheets import draw_sheet, photograph, print_draft, scan_to_pdf
from builders.visitors import Visits
from machine import Times, progress, table
from micro_projects.community.files.uploads import prepare
from micro_projects.demo.founding import again
from micro_projects.execution.papers.models import PaperScan
from micro_projects.execution.papers.sheet_models import ScannedPage
from micro_projects.extensions import db
from micro_projects.kernel.clock import ManualClock
from micro_projects.web.transactions import begin_write
from support.client import Client

URL = "/c/FT-LH/scans"
SIDE_BY_SIDE, LOOK_SECONDS = 2, 1
"""As in `pile.js`."""


def main() -> None:
    clock = ManualClock(START)
    with founded_application(clock) as site, site.app.app_context():
        works = Works(site.app, clock, again())
        works.begin()
        works.oversee()
        codes = [print_draft(works.born(), "payment", 900, party=papers.FIRM)[1]]
        codes += [print_draft(works, "payment", 901 + number, party=papers.FIRM)[1] for number in range(19)]
        progress("drawing sheets")
        # Each sheet has two attachments, whose search for a code is the longest.
        wanted = [("" if number % 3 else codes[number // 3], number) for number in range(60)]
        photos = [photograph(draw_sheet(*page, width=3024), seed=page[1]) for page in wanted]
        scans = [draw_sheet(*page, width=2480) for page in wanted[:40]]
        piles = {
            "3 photographs of 12 MP": (photos[:3], photos[:3], 3),
            "60 photographs": (photos, photos, 1),
            "A PDF of 40 pages at 300 dpi": ([scan_to_pdf(*scans)], list(map(_encode, scans)), 1),
        }
        site.app.test_client_class = Client
        visits = Visits(site.app, clock)
        rows = [[name, *_compare(visits, *pile)] for name, pile in piles.items()]
    print("CPU includes the decoders. Least / median / most, after one sheet as a warm-up.\n")
    print(
        table(
            ["pile", "filed", "first sheet shown", "wait", "CPU", "baseline: wait", "CPU", "ratio of CPU"],
            rows,
        )
    )


def _encode(page: Image.Image) -> bytes:
    saved = BytesIO()
    page.save(saved, "JPEG")
    return saved.getvalue()


def _compare(visits: Visits, files: Sequence[bytes], pictures: Sequence[bytes], runs: int) -> list[object]:
    progress(f"{len(pictures)} pages")
    _upload(visits, pictures[:1])
    turns = []
    for _ in range(runs):
        with begin_write():
            db.session.execute(delete(PaperScan))
            db.session.execute(delete(ScannedPage))
        start = _read_clocks()
        first_shown = _upload(visits, files)
        ours, start = _measure_since(start), _read_clocks()
        for picture in pictures:
            prepare(BytesIO(picture))
        turns.append((first_shown, *ours, *_measure_since(start)))
    times = [Times(column, warm_up=1) for column in zip(*turns, strict=True)]
    db.session.rollback()
    filed = f"{db.session.query(PaperScan).count()} of {len(pictures)}"
    return [filed, *times, f"{times[2].median / times[4].median:.2f} ×"]


def _upload(visits: Visits, files: Sequence[bytes]) -> float:
    """Return the seconds until the page lists the first sheet."""
    start, first_shown = time.perf_counter(), None
    sender = Sender(
        visits.browser(papers.TYPIST), {f"{number}.scan": body for number, body in enumerate(files)}
    )
    with ThreadPoolExecutor(1) as tab:
        sending = tab.submit(_send, sender)
        while wait([sending], LOOK_SECONDS).not_done:
            if sender.list_outcomes() and first_shown is None:
                first_shown = time.perf_counter() - start
        sending.result()
    visits.opens(papers.TYPIST, URL)
    return first_shown or time.perf_counter() - start


def _send(sender: Sender) -> None:
    with ThreadPoolExecutor(SIDE_BY_SIDE) as requests:
        for answer in requests.map(sender.send, sender.needed):
            assert answer.status_code == 204, answer.text


def _read_clocks() -> tuple[float, float]:
    """Return the time, and the CPU seconds of this process and its children."""
    return time.perf_counter(), sum(os.times()[:4])


def _measure_since(start: tuple[float, float]) -> list[float]:
    return [end - begun for begun, end in zip(start, _read_clocks(), strict=True)]


if __name__ == "__main__":
    main()
