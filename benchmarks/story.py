"""The waiting in the demo's Resident story. Target: 45 CPU-seconds, 12 a skip, and at most 0.85 times `1a2058a`.

Each checkout serves its own snapshot with `serve`. A skip's CPU is that of all the server's processes, including the
waiting page's refreshes. Needs Linux. The argument 0 leaves the baseline out.
"""

from __future__ import annotations

import os
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import httpx
from checkouts import ROOT, prepare_interpreter

from machine import progress, table
from micro_projects.demo import moving
from micro_projects.demo.visitor import Visitor

BASELINE = "1a2058a"
REFRESH_SECONDS = 2
IDEA = {
    "title": "Mooncake party in the garden",
    "problem": "New neighbours know nobody.",
    "wish": "Spend an evening together.",
    "location": "East gate",
}


def _read_cpu(session_id: int) -> float:
    """Return the CPU-seconds of a session's processes and of their finished children."""
    ticks = 0
    for stat in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):  # the process has ended
            fields = stat.read_text().rpartition(")")[2].split()
            ticks += sum(map(int, fields[11:15])) if int(fields[3]) == session_id else 0
    return ticks / os.sysconf("SC_CLK_TCK")


@contextmanager
def _serve(checkout: Path, home: Path) -> Iterator[tuple[Visitor, int]]:
    """Serve a checkout's demo, and yield a visitor and the server's session id."""
    with socket.create_server(("127.0.0.1", int(os.environ.get("PORT", 0)))) as unused:
        port = unused.getsockname()[1]
    settings = {"HOME": str(home), "DEMO": "1", "PORT": str(port)}
    environment = os.environ | {f"MICRO_PROJECTS_{name}": value for name, value in settings.items()}
    command = [prepare_interpreter(checkout, "run"), "scripts/console.py", "serve"]
    with (
        subprocess.Popen(
            command,
            cwd=checkout,
            env=environment | {"PYTHONPATH": str(checkout)},
            stdout=subprocess.DEVNULL,
            start_new_session=True,
        ) as server,
        httpx.Client(base_url=f"http://127.0.0.1:{port}", timeout=120, trust_env=False) as client,
    ):
        try:
            while not _is_up(client):
                if server.poll() is not None:
                    sys.exit("the server ended before it served a page")
                time.sleep(0.5)
            yield Visitor(client), server.pid
        finally:
            server.terminate()


def _is_up(client: httpx.Client) -> bool:
    try:
        return client.get("/").is_success
    except httpx.TransportError:
        return False


def _measure_skips(checkout: Path) -> list[float]:
    """Propose a party, skip until its story ends, and return each skip's CPU-seconds."""
    seconds: list[float] = []
    with tempfile.TemporaryDirectory() as folder, _serve(checkout, Path(folder)) as (visitor, session_id):
        visitor.submit("/", "/demo/enter", demo_role="resident")
        receipt = visitor.submit("/c/FT-LH/2026B3/proposals/new", "", None, send="1", **IDEA)
        url = receipt.path.removesuffix("/receipt")
        page = visitor.get(url)
        while any(form.action.endswith(f"/next?proposal={url.rpartition('/')[2]}") for form in page.forms):
            started = _read_cpu(session_id)
            page = visitor.send(page, "/next")
            while page.path != url:
                if (failure := moving.read_failure(Path(folder))) is not None:
                    sys.exit(f"a skip failed: {failure}")
                refresh_at = (
                    _read_cpu(session_id) + REFRESH_SECONDS
                )  # so that a busy machine refreshes no more
                while moving.played(Path(folder)) is not None and _read_cpu(session_id) < refresh_at:
                    time.sleep(1)
                page = visitor.get(page.url)
            seconds.append(_read_cpu(session_id) - started)
            progress(f"skip {len(seconds)}: {seconds[-1]:.1f} s")
    return seconds


def main() -> None:
    results = {}
    if sys.argv[1:] != ["0"]:
        with tempfile.TemporaryDirectory() as folder:
            archive = subprocess.run(["git", "archive", BASELINE], cwd=ROOT, capture_output=True, check=True)
            subprocess.run(["tar", "-x", "-C", folder], input=archive.stdout, check=True)
            results[BASELINE] = _measure_skips(Path(folder))
    results["this checkout"] = _measure_skips(ROOT)
    rows = [
        [name, ", ".join(f"{skip:.1f}" for skip in skips), f"{max(skips):.1f}", f"{sum(skips):.1f}"]
        for name, skips in results.items()
    ]
    print(table(["CPU-seconds", "each skip", "longest", "in all"], [*rows, ["target", "", "12", "45"]]))
    if BASELINE in results:
        print(f"\nRatio: {sum(results['this checkout']) / sum(results[BASELINE]):.2f} × (target: 0.85 ×)")


if __name__ == "__main__":
    main()
