"""CPU per page in this checkout and in another, request by request in turns (`pages.py --against FOLDER`)."""

from __future__ import annotations

import json
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from checkouts import prepare_interpreter

from machine import format_duration, progress, table
from micro_projects.demo import snapshot

HERE = Path(__file__).resolve().parent
NOTABLE = 1.5
LOGINS = ("", "resident01", "worker1", "officer", "finance", "auditor")
"""A page is timed for the first of these who may see it; the empty login is an anonymous visitor."""
Timer = subprocess.Popen[str]


@dataclass(frozen=True, slots=True)
class Page:
    """One page's median CPU seconds and its bytes, in the other checkout and in this one."""

    path: str
    login: str
    cpu_before: float
    cpu_now: float
    bytes_before: int
    bytes_now: int

    @property
    def ratio(self) -> float:
        """How many times the other checkout's CPU the page takes now."""
        return self.cpu_now / self.cpu_before


def build_environment(checkout: Path, home: str) -> dict[str, str]:
    """Return the variables that run a checkout's code on the data folder `home`."""
    return {k: v for k, v in os.environ.items() if not k.startswith("MICRO_PROJECTS_")} | {
        "MICRO_PROJECTS_HOME": home,
        "MICRO_PROJECTS_BASE_URL": "http://127.0.0.1",
        "PYTHONPATH": os.pathsep.join(map(str, (checkout, checkout / "tests"))),
    }


def find_archive(checkout: Path) -> Path:
    """Return a checkout's demo snapshot, or exit."""
    archive = checkout / "micro_projects" / "demo" / "snapshot.tar.xz"
    if not archive.is_file():
        sys.exit(f"{checkout} is not a checkout; make one with: git worktree add --detach FOLDER 1a2058a")
    return archive


@contextmanager
def start_timer(
    checkout: Path, archive: Path, logins: Sequence[str] = LOGINS, fill: Callable[[Path], None] | None = None
) -> Iterator[Timer]:
    """Run `page_timer.py` with the code of `checkout`, on its own copy of the demo data in `archive`."""
    with tempfile.TemporaryDirectory() as home:
        now = snapshot.unpack(Path(home), file=archive)
        if fill:
            fill(Path(home, snapshot.DATABASE))
        environment = build_environment(checkout, home)
        command = [
            prepare_interpreter(checkout, "run"),
            "-P",
            str(HERE / "page_timer.py"),
            now.isoformat(),
            *logins,
        ]
        with subprocess.Popen(
            command, cwd=checkout, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
        ) as timer:
            yield timer


def read_answer(timer: Timer) -> list | None:
    """Read a timer's next line."""
    line = timer.stdout.readline()
    if not line:
        sys.exit("a checkout stopped answering; its error is above")
    return json.loads(line)


def time_request(timer: Timer, login: str, path: str, *post: object) -> list | None:
    """Return one request's CPU seconds and bytes, or None if the answer is not an HTML page."""
    print(json.dumps([login, path, *post]), file=timer.stdin, flush=True)
    return read_answer(timer)


def time_page(before: Timer, now: Timer, login: str, path: str, runs: int) -> Page | None:
    """Time a page in both checkouts; None if either stops serving it."""
    turns = [[time_request(timer, login, path) for timer in (before, now)] for _ in range(1 + runs)]
    if not all(map(all, turns)):
        return None
    old, new = zip(*turns[1:], strict=True)
    medians = (statistics.median(cpu for cpu, _size in side) for side in (old, new))
    return Page(path, login, *medians, old[-1][1], new[-1][1])


def compare(other: Path, runs: int, limit: int | None = None) -> None:
    """Print the ratios for the pages that `other` has, or for the first `limit` of its URLs."""
    archive = find_archive(other)
    progress("starting both checkouts")
    pages = []
    missing = []
    with start_timer(other, archive) as before, start_timer(HERE.parent, archive) as now:
        paths = read_answer(before)[:limit]
        read_answer(now)
        for number, path in enumerate(paths, 1):
            if number % 20 == 1:
                progress(f"URL {number} of {len(paths)}")
            login = next((candidate for candidate in LOGINS if time_request(before, candidate, path)), None)
            if login is None:
                continue
            if page := time_page(before, now, login, path, runs):
                pages.append(page)
            else:
                missing.append(path)
    print_report(pages, missing, runs)


def print_report(pages: list[Page], missing: list[str], runs: int) -> None:
    """Print the overall ratios, then every notably slower page (at least the ten worst)."""
    if not pages:
        sys.exit("no page is served by both checkouts")
    before = statistics.mean(page.cpu_before for page in pages)
    now = statistics.mean(page.cpu_now for page in pages)
    ratios = [page.ratio for page in pages]
    over = sum(ratio > NOTABLE for ratio in ratios)
    print(
        f"{len(pages)} pages of the demo on SQLite, in process, each the median of {runs} requests after a warm-up. "
        f"Mean CPU: {format_duration(before)} in the other checkout, "
        f"{format_duration(now)} here, {now / before:.2f} ×. Ratio per page "
        f"(least / median / most): {min(ratios):.2f} / {statistics.median(ratios):.2f} / {max(ratios):.2f}; "
        f"{over} over {NOTABLE} ×.\n"
    )
    rows = [
        [
            f"`{page.path}`",
            page.login or "anonymous",
            format_duration(page.cpu_before),
            format_duration(page.cpu_now),
            f"{page.ratio:.2f} ×",
            f"{page.bytes_before / 1000:.0f} → {page.bytes_now / 1000:.0f}",
        ]
        for page in sorted(pages, key=lambda page: page.ratio, reverse=True)[: max(10, over)]
    ]
    print(table(["page", "reader", "other checkout", "this checkout", "ratio", "kB"], rows))
    if missing:
        print(f"\nNot compared, because one checkout did not serve them: {', '.join(missing)}")
