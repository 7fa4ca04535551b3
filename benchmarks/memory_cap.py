"""The heaviest ordinary work on `serve` with two workers, under a real cap of 2 GB. Target: no process is killed.

It needs root and the memory controller of cgroup v1, and puts each server in a new group below this process's own.
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress
from datetime import datetime
from functools import partial
from pathlib import Path
from statistics import median

import heavy_inputs
import httpx
from checkouts import ROOT, prepare_interpreter

from machine import progress, table
from micro_projects.demo import snapshot
from micro_projects.demo.visitor import Stuck, Visitor
from support import rundir
from support.serving import COMMAND, ServerProcess

CAP = 2 * 1000**3
PROJECT = "FT-LH-2025-001"
SMALL_PROJECTS = ("FT-LH-2025-002", "FT-LH-2025-003", "FT-LH-2025-005")
INPUTS: dict[str, Callable[[], bytes]] = {
    "12mp.jpg": partial(heavy_inputs.make_jpeg, 0, (3024, 4032)),
    "48mp.heic": partial(heavy_inputs.make_heic, (6048, 8064)),
    "66mp.heic": partial(heavy_inputs.make_heic, (7000, 9400)),
    "roll-300.xlsx": partial(heavy_inputs.make_roll, 300, 15),
    "roll-195000.xlsx": partial(heavy_inputs.make_roll, 195_000, 25),
    **{f"scan-{seed}.pdf": partial(heavy_inputs.make_scan, seed, 50) for seed in range(8)},
}
TRIALS = {
    "photographs": ["48mp.heic"] * 4,
    "dossiers": ["400 pages", *SMALL_PROJECTS],
    "rolls": ["roll-195000.xlsx"] * 2,
    "mix": [
        "roll-195000.xlsx",
        "400 pages",
        "66mp.heic",
        "48mp.heic",
        "12mp.jpg",
        "12mp.jpg",
        *SMALL_PROJECTS,
    ],
}
"""Jobs that are sent together, to the two workers by turns."""
SMALL_JOBS = ("12mp.jpg", "roll-300.xlsx", *SMALL_PROJECTS[:1])
HEAD_START = 5
"""Seconds after which the small jobs of a trial are sent, when the large ones are under way."""
ROUNDS = 7


def fill_home(home: Path, inputs: Path) -> None:
    """Unpack the demo, give one project 400 scanned pages, and print the demo's time. Runs in the tried checkout."""
    from builders import papers
    from builders.projects import Works
    from config import from_environment
    from micro_projects.app import create_app
    from micro_projects.demo.founding import again
    from micro_projects.kernel.clock import ManualClock
    from micro_projects.ops.startup import migrate

    at = snapshot.unpack(home)
    app = create_app(from_environment(_build_settings(home)), ManualClock(at))
    with app.app_context():
        migrate()
        works = Works(app, app.extensions["clock"], again())
        works.code = PROJECT
        for path in sorted(inputs.glob("scan-*.pdf")):
            papers.record(
                works, papers.paper(works, "note", text="移交记录", signers=(), content=path.read_bytes())
            )
    print(at.isoformat())


def _build_settings(home: Path) -> dict[str, str]:
    return {
        "MICRO_PROJECTS_HOME": str(home),
        "MICRO_PROJECTS_DATABASE_URL": f"sqlite:///{home / snapshot.DATABASE}",
        "MICRO_PROJECTS_WORKERS": "2",
    }


@contextmanager
def create_group(name: str) -> Iterator[Path]:
    own = re.search(r":memory:/(.*)", Path("/proc/self/cgroup").read_text())
    if own is None:
        sys.exit("this needs the memory controller of cgroup v1")
    group = Path("/sys/fs/cgroup/memory", own[1], f"memory-cap-{os.getpid()}-{name}")
    group.mkdir()
    try:
        for limit in ("memory.limit_in_bytes", "memory.memsw.limit_in_bytes"):  # the second includes swap
            (group / limit).write_text(str(CAP))
        yield group
    finally:
        while (group / "cgroup.procs").read_text():  # a killed worker's decoder ends by itself
            time.sleep(0.5)
        group.rmdir()


class Site:
    """A checkout's server in a capped group."""

    def __init__(self, name: str, checkout: Path, inputs: Path, stack: ExitStack) -> None:
        self.name = name
        self._inputs = inputs
        self._group = stack.enter_context(create_group(name))
        self._home = rundir.make(on_disk=True)
        stack.callback(rundir.remove, self._home)
        python = prepare_interpreter(checkout, "test")
        paths = {"PYTHONPATH": os.pathsep.join(map(str, (checkout, checkout / "tests")))}
        command = [python, __file__, "--inputs", str(inputs), "--fill", str(self._home)]
        at = subprocess.check_output(command, env=os.environ | paths, cwd=checkout, text=True).split()[-1]
        settings = _build_settings(self._home) | paths | {"MALLOC_ARENA_MAX": "1"}  # as in the systemd unit
        self._server = ServerProcess(settings, self._home / "serve.log", datetime.fromisoformat(at))
        enter_group = ("sh", "-c", 'echo $$ > "$0/cgroup.procs" && exec "$@"', str(self._group))
        self._server.command, self._server.folder = (*enter_group, python, "-c", COMMAND), checkout
        stack.callback(self._server.kill)
        self._server.start()
        self._cookies = self._connect_anywhere().sign_in(snapshot.PASSWORD).client.cookies

    def _connect_anywhere(self) -> Visitor:
        limits = httpx.Limits(keepalive_expiry=70)
        return Visitor(httpx.Client(base_url=self._server.address, timeout=900, limits=limits), "worker1")

    def list_workers(self) -> list[int]:
        """Return the grandchildren of `serve`."""
        parents = {}
        for pid in map(int, (self._group / "cgroup.procs").read_text().split()):
            with suppress(OSError):
                parents[pid] = int(_read_status(pid)[1])
        return [pid for pid, parent in parents.items() if parents.get(parents.get(parent, 0)) == os.getpid()]

    def connect(self, number: int) -> Visitor:
        """Return a clerk whose connection one of the two workers has accepted, while the other was paused."""
        while len(workers := self.list_workers()) < 2:
            time.sleep(0.5)
        visitor, other = self._connect_anywhere(), workers[number % 2]
        visitor.client.cookies = self._cookies
        os.kill(other, signal.SIGSTOP)
        try:
            visitor.get("/healthz")
        finally:
            os.kill(other, signal.SIGCONT)
        return visitor

    def send(self, visitor: Visitor, job: str) -> bool:
        """Return whether the job succeeded."""
        try:
            if job not in INPUTS:
                path = f"{PROJECT}/dossier.pdf?scans=1" if job == "400 pages" else f"{job}/dossier.pdf"
                pdf = visitor.get(f"/projects/{path}").file
                return pdf.startswith(b"%PDF") and (job != "400 pages" or pdf.count(b"/DCTDecode") == 400)
            file = (job, (self._inputs / job).read_bytes())
            if job.endswith(".xlsx"):
                visitor.submit("/c/FT-LH/roll/import", "/import", {"file": file})
            else:
                visitor.submit("/c/FT-LH/scans", "/upload", {"files": file})
        except (Stuck, httpx.TransportError) as error:
            progress(f"{self.name}: {job} failed: {error!r:.200}")
            return False
        return True

    def read(self, file: str, key: str = "") -> int:
        return int(re.findall(rf"(?m)^{key} ?(\d+)", (self._group / f"memory.{file}").read_text())[0])

    def forget_dossiers(self) -> None:
        shutil.rmtree(self._home / "cache" / "dossiers", ignore_errors=True)

    def measure_cpu(self, job: str) -> float:
        """Return the CPU seconds of the workers and their children."""

        def count_ticks() -> int:
            return sum(int(ticks) for pid in self.list_workers() for ticks in _read_status(pid)[11:15])

        self.forget_dossiers()
        visitor, before = self.connect(0), count_ticks()
        assert self.send(visitor, job)
        return (count_ticks() - before) / os.sysconf("SC_CLK_TCK")

    def run_trial(self, jobs: Sequence[str]) -> list[object]:
        self.forget_dossiers()
        visitors = [self.connect(number) for number in range(len(jobs))]
        killed, done = self.read("oom_control", "oom_kill"), threading.Event()
        (self._group / "memory.max_usage_in_bytes").write_text("0")
        samples, waits = [0], [0.0]

        def run(visitor: Visitor, job: str) -> tuple[bool, float]:
            time.sleep(HEAD_START if job in (*SMALL_JOBS, *SMALL_PROJECTS) else 0)
            start = time.monotonic()
            return self.send(visitor, job), time.monotonic() - start

        def watch_memory() -> None:
            while not done.wait(0.05):
                samples.append(self.read("stat", "total_rss"))

        def open_home_page() -> None:
            while not done.wait(3):
                start = time.monotonic()
                with suppress(httpx.TransportError):
                    httpx.get(self._server.address, timeout=900, verify=False).raise_for_status()
                waits.append(time.monotonic() - start)

        with ThreadPoolExecutor(len(jobs) + 2) as pool:
            watchers = [pool.submit(watch_memory), pool.submit(open_home_page)]
            try:
                results = list(pool.map(run, visitors, jobs))
            finally:
                done.set()
        for watcher in watchers:
            watcher.result()
        return [
            f"{sum(is_done for is_done, _seconds in results)} of {len(jobs)}",
            self.read("oom_control", "oom_kill") - killed,
            max(samples) // 10**6,
            self.read("max_usage_in_bytes") // 10**6,
            self.read("stat", "total_rss") // 10**6,
            " ".join(f"{seconds:.0f}" for _is_done, seconds in results),
            f"{max(waits):.1f}",
        ]


def _read_status(pid: int) -> list[str]:
    """Return the fields of a process's ``stat`` that follow its name."""
    return Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()


def compare_small_jobs(sites: Sequence[Site]) -> None:
    rows = []
    for job in SMALL_JOBS:
        progress(job)
        _warm_up, *rounds = ([site.measure_cpu(job) for site in sites] for _ in range(ROUNDS + 1))
        columns = zip(*rounds, strict=True)
        rows.append([job, *(f"{min(cpu):.2f} / {median(cpu):.2f} / {max(cpu):.2f}" for cpu in columns)])
    print("CPU seconds of one job, by turns. Least / median / most, after one as a warm-up.\n")
    print(table(["job", *(site.name for site in sites)], rows), "\n", flush=True)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("parts", nargs="*", default=["small", *TRIALS], help=f"of: small {' '.join(TRIALS)}")
    parser.add_argument("--against", type=Path, help="a checkout of the baseline")
    parser.add_argument(
        "--inputs", type=Path, help="a folder that keeps the generated files for the next run"
    )
    parser.add_argument("--fill", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if unknown := set(options.parts) - {"small", *TRIALS}:
        parser.error(f"unknown parts: {' '.join(sorted(unknown))}")
    if options.fill:
        fill_home(options.fill, options.inputs)
        return
    with ExitStack() as stack:
        if not options.inputs:
            options.inputs = rundir.make(on_disk=True)
            stack.callback(rundir.remove, options.inputs)
        inputs = options.inputs.resolve()
        heavy_inputs.write_missing(inputs, INPUTS)
        checkouts = {"product": ROOT} | ({"baseline": options.against.resolve()} if options.against else {})
        sites = [Site(name, checkout, inputs, stack) for name, checkout in checkouts.items()]
        if "small" in options.parts:
            compare_small_jobs(sites)
        rows = []
        for trial in filter(options.parts.__contains__, TRIALS):
            for site in sites:
                progress(f"{trial}: {site.name}, from {site.read('stat', 'total_rss') // 10**6} MB")
                rows.append([trial, site.name, *site.run_trial(TRIALS[trial])])
                progress(str(rows[-1]))
    print(
        "Each server runs the trials one after another. Memory is in MB; the system frees cached files as needed.\n"
    )
    memory = ["peak", "with cached files", "afterwards"]
    print(table(["trial", "server", "succeeded", "killed", *memory, "each job, s", "home page, s"], rows))


if __name__ == "__main__":
    main()
