"""API lists beside the matching pages, on the demo district. Targets: no more CPU than the page; constant queries."""

from __future__ import annotations

import statistics
import time
from pathlib import Path
from tempfile import TemporaryDirectory

from flask import Flask
from pages import application

from machine import table
from micro_projects.db.engine import create_engine
from micro_projects.demo import snapshot
from micro_projects.ops import migrations
from support.statements import record_statements

COMMUNITY = "FT-LH"
WARM_UP = 5
RUNS = 40
PAIRS = {
    "/communities": "/",
    f"/batches?community={COMMUNITY}": f"/c/{COMMUNITY}",
    f"/proposals?batch={COMMUNITY}-2025": f"/c/{COMMUNITY}/2025/proposals",
    f"/proposals/{COMMUNITY}-2025-001/comments": f"/proposals/{COMMUNITY}-2025-001/discussion",
    f"/sessions?community={COMMUNITY}": f"/c/{COMMUNITY}/sessions",
    f"/notices?community={COMMUNITY}": f"/c/{COMMUNITY}/notices",
    f"/rounds?batch={COMMUNITY}-2025": f"/c/{COMMUNITY}/2025/rounds",
    f"/projects?community={COMMUNITY}": f"/c/{COMMUNITY}/projects",
}


def compare_lists(app: Flask) -> str:
    """Request each list and its page by turns as a visitor, and return the table."""
    client = app.test_client(use_cookies=False)
    rows = []

    def measure_cpu(url: str) -> float:
        start = time.process_time()
        assert client.get(url).status_code == 200, url
        return (time.process_time() - start) * 1000

    for path, page in PAIRS.items():
        url = f"/api/v1{path}"
        runs = [(measure_cpu(url), measure_cpu(page)) for _ in range(WARM_UP + RUNS)][WARM_UP:]
        ours, theirs = zip(*runs, strict=True)
        with record_statements() as statements:
            items = client.get(url).json["items"]
        spreads = [f"{min(ms):.1f} / {statistics.median(ms):.1f} / {max(ms):.1f}" for ms in (ours, theirs)]
        ratio = statistics.median(ours) / statistics.median(theirs)
        rows.append([f"`{path}`", len(items), len(statements), *spreads, f"{ratio:.2f}"])
    return table(["list", "items", "queries", "API", "page", "API ÷ page"], rows)


def main() -> None:
    """Unpack the demo district and compare its lists."""
    with TemporaryDirectory() as folder:
        home = Path(folder)
        at = snapshot.unpack(home)
        url = f"sqlite:///{home / snapshot.DATABASE}"
        migrations.upgrade(create_engine(url))
        print(f"CPU in ms, minimum / median / maximum of {RUNS} requests after {WARM_UP} to warm up.\n")
        print(compare_lists(application(url, home, at)))


if __name__ == "__main__":
    main()
