"""CPU of a clerk's work with photographs, beside another checkout, on real servers with their subprocesses.

Each checkout serves its own demo data, and the two work in turns. Needs Linux.
"""

from __future__ import annotations

import argparse
import shutil
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from io import BytesIO
from pathlib import Path

import numpy as np
import segno
from checkouts import ROOT
from PIL import Image, ImageDraw
from served import Server, serve, unpack_demo

from builders.sheets import draw_sheet, scan_to_pdf
from machine import Times, progress, table
from micro_projects.demo.snapshot import PASSWORD
from micro_projects.demo.visitor import Page, Visitor

PROJECT = "/projects/FT-LH-2026-002"
INVOICE_CODE = "01,32,,2644200000000000{:04},10.00,20260515,,ABCD"
DAY = "2026-05-16"
CAMERA = (3024, 4032)
PHOTOGRAPHS = 20
SCANNED_PAGES = 30
type _Row = tuple[str, list[Times], str]
"""What was timed, each checkout's times, and the target."""


@dataclass(slots=True)
class Office:
    server: Server
    home: Path
    typist: Visitor
    confirmer: Visitor
    papers_page: Page | None = None


def photograph_paper(seed: int, code: str = "") -> bytes:
    """Return 12 megapixels of small print under uneven light, with a sensor's noise: about 4 MB."""
    random = np.random.default_rng(seed)
    page = Image.new("L", CAMERA, 225)
    for top in range(800, 3800, 95):
        line = " ".join(map(str, random.integers(10**6, size=11)))
        ImageDraw.Draw(page).text((250, top), line, fill=40, font_size=60)
    if code:
        segno.make_qr(code).save(square := BytesIO(), "png", scale=9, dark="#282828", light="#e1e1e1")
        page.paste(Image.open(square).convert("L"), (250, 300))
    light = np.linspace(0.7, 1, CAMERA[0], dtype=np.float32)[:, None] * np.float32([1, 0.96, 0.88])
    noise = 8 * random.standard_normal((*CAMERA[::-1], 1), dtype=np.float32)
    pixels = np.asarray(page.rotate(random.uniform(-4, 4), fillcolor=90))[..., None] * light + noise
    Image.fromarray(pixels.clip(0, 255).astype("uint8")).save(output := BytesIO(), "JPEG", quality=88)
    return output.getvalue()


@contextmanager
def _open_office(checkout: Path) -> Iterator[Office]:
    with (
        unpack_demo(checkout) as environment,
        serve(checkout, environment) as server,
        server.connect() as typist,
        server.connect() as confirmer,
    ):
        yield Office(
            server,
            Path(environment["MICRO_PROJECTS_HOME"]),
            Visitor(typist, "worker1").sign_in(PASSWORD),
            Visitor(confirmer, "finance").sign_in(PASSWORD),
        )


def _time_turns[T](
    offices: Sequence[Office], work: Callable[[Office, T], object], inputs: Iterable[T]
) -> list[Times]:
    """Return each office's CPU for the same inputs. The first one warms up."""
    turns = []
    for given in inputs:
        turns.append([])
        for office in offices:
            before = office.server.read_cpu()
            work(office, given)
            turns[-1].append(office.server.read_cpu() - before)
    return [Times(side, warm_up=1) for side in zip(*turns[1:], strict=True)]


def _enter_paper(office: Office, kind: str, photo: bytes, **fields: str) -> None:
    """Send the paper and see the page again. The warm-up opens it first."""
    values = {f"{kind}1-{name}": value for name, value in {"day": DAY, **fields}.items()}
    files = {f"{kind}1-scans": ("photo.jpg", photo)}
    page = office.papers_page or office.typist.get(f"{PROJECT}/papers")
    office.papers_page = office.typist.send(page, "/papers", files, button="enter", **values)


def _enter_note(office: Office, photo: bytes) -> None:
    _enter_paper(office, "note", photo, text="移交记录")


def _enter_receipt(office: Office, photo: bytes) -> None:
    line = {"lines-0-seller": "街坊茶点铺", "lines-0-amount": "10.00", "lines-0-day": "2026-05-15"}
    _enter_paper(office, "reimbursement", photo, party="李明", amount="10.00", **line)


def _download_dossier(office: Office, _turn: int) -> None:
    shutil.rmtree(office.home / "cache" / "dossiers", ignore_errors=True)
    assert office.typist.get(f"{PROJECT}/dossier.pdf?scans=1").file.count(b"/DCTDecode") >= PHOTOGRAPHS


def time_dossier(offices: Sequence[Office], runs: int) -> Iterator[_Row]:
    photos = map(photograph_paper, range(PHOTOGRAPHS))
    yield "Entering a note with a photograph", _time_turns(offices, _enter_note, photos), ""
    for office in offices:
        page = office.confirmer.get(f"{PROJECT}/papers")
        office.confirmer.send(page, "/confirm", paper=page.form("/confirm").choices["paper"])
    times = _time_turns(offices, _download_dossier, range(1 + runs))
    yield f"The dossier with these {PHOTOGRAPHS} photographs, never built before", times, "0.4 ×"


def time_receipt(offices: Sequence[Office], runs: int) -> Iterator[_Row]:
    numbers = range(100, 101 + runs)
    photos = (photograph_paper(number, INVOICE_CODE.format(number)) for number in numbers)
    yield "Entering a photographed invoice", _time_turns(offices, _enter_receipt, photos), "0.85 ×"
    photos = map(photograph_paper, range(200, 201 + runs))
    yield (
        "Entering a photographed receipt without a code",
        _time_turns(offices, _enter_receipt, photos),
        "0.85 ×",
    )


def time_report(offices: Sequence[Office], runs: int) -> Iterator[_Row]:
    addresses = ["/reports/FT-LH/2025/annual.docx"] * (1 + 2 * runs)
    yield "The annual report", _time_turns(offices, lambda office, url: office.typist.get(url), addresses), ""


def time_scanner(offices: Sequence[Office], runs: int) -> Iterator[_Row]:
    def upload(office: Office, pdf: bytes) -> None:
        office.typist.submit("/c/FT-LH/scans", "/upload", {"files": ("scan.pdf", pdf)})

    counts = [1, *[SCANNED_PAGES] * min(runs, 2)]
    pdfs = (
        scan_to_pdf(*(draw_sheet(seed=100 * turn + page, width=2480) for page in range(count)))
        for turn, count in enumerate(counts)
    )
    yield f"A scanner's PDF of {SCANNED_PAGES} pages", _time_turns(offices, upload, pdfs), ""


JOBS = {"dossier": time_dossier, "receipt": time_receipt, "report": time_report, "scanner": time_scanner}


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("runs", nargs="?", type=int, default=7)
    parser.add_argument("--against", type=Path, metavar="FOLDER")
    parser.add_argument("--only", nargs="+", choices=JOBS, default=JOBS)
    options = parser.parse_args()
    checkouts = [ROOT, options.against.resolve()] if options.against else [ROOT]
    progress("starting the servers")
    with ExitStack() as stack:
        offices = [stack.enter_context(_open_office(checkout)) for checkout in checkouts]
        rows = (
            [name, ours, *(_compare(ours, *others) if others else ("", "")), target]
            for job in options.only
            for name, (ours, *others), target in JOBS[job](offices, options.runs)
        )
        print("CPU on SQLite: least / median / most, after a warm-up.\n")
        print(table(["what", "this checkout", "other checkout", "ratio", "target"], rows))


def _compare(ours: Times, baseline: Times) -> tuple[Times, str]:
    return baseline, f"{ours.median / baseline.median:.2f} ×"


if __name__ == "__main__":
    main()
