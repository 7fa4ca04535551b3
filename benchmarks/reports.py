"""Reports on a district of 100 communities and 2,000 projects. Targets: 100 times the home page's CPU; 500 MiB.

The compliance export may cost twice the ledger export.
Each community's four past years become four batches of one year, so that a single report covers every project.
"""

from __future__ import annotations

import json
import re
import shutil
import statistics
import subprocess
import sys
import time
from datetime import datetime
from pathlib import Path

from filled import COMMUNITY, DATABASE, Size, fill, without_triggers
from pages import application

from machine import progress, table
from support import ballot, rundir
from support.databases import Databases
from support.statements import record_statements

SIZE = Size(100, people=400, proposals=12, ballots=10)
PAGES = ("", "/disclosures")
EXPORTS = ("/ledger.xlsx", "/disclosures.xlsx", "/annual.docx")


def measure_reports(home: Path, at: datetime) -> list[list[object]]:
    """Return each report's queries, CPU time and this process's peak memory so far."""
    client = application(f"sqlite:///{home / DATABASE}", home, at).test_client()

    def fetch(url: str) -> tuple[int, float]:
        shutil.rmtree(home / "cache", ignore_errors=True)  # measure the first reader's wait
        start = time.process_time()
        with record_statements() as statements:
            assert client.get(url).status_code == 200, url
        return len(statements), time.process_time() - start

    rows = []
    baseline = 0.0
    reports = [f"/reports/QH/2025{suffix}" for suffix in (*PAGES, *EXPORTS)]
    for url in ("/", f"/c/{COMMUNITY}", *reports):
        progress(f"timing {url}")
        few = min(fetch(url.replace("/QH/", f"/{COMMUNITY}/"))[0] for _ in range(2))
        runs = [fetch(url) for _ in range(1 if "." in url else 7)]
        cpu = statistics.median(seconds for _, seconds in runs)
        baseline = baseline or cpu
        peak = int(re.findall(r"VmHWM:\s+(\d+)", Path("/proc/self/status").read_text())[0]) // 1024
        rows.append([f"`{url}`", f"{few} / {runs[-1][0]}", round(cpu * 1000), round(cpu / baseline), peak])
    return rows


def fill_district(folder: Path, home: Path, size: Size = SIZE) -> int:
    """Fill the district and return its number of projects."""
    home.mkdir()
    fill(Databases(folder), folder, home, size)
    with without_triggers(home) as connection:
        connection.execute("UPDATE cycle SET batch = 2026 - year, year = 2025 WHERE year < 2026")
        return connection.execute("SELECT count(*) FROM project").fetchone()[0]


def main() -> None:
    """Fill the district, then measure it in a new process, whose memory the filling has not touched."""
    folder = rundir.make(on_disk=True)
    try:
        progress("a district of 100 communities")
        projects = fill_district(folder, folder / "home")
        command = [sys.executable, __file__, folder / "home", ballot.current_time(folder).isoformat()]
        rows = json.loads(subprocess.run(command, check=True, stdout=subprocess.PIPE).stdout)
    finally:
        rundir.remove(folder)
    headings = ["URL", "queries: community / district", "CPU, ms", "× home page", "peak MiB"]
    print(f"{projects:,} projects in one year.\n\n{table(headings, rows)}")
    ledger, compliance = (next(row[2] for row in rows if suffix in row[0]) for suffix in EXPORTS[:2])
    print(f"\nThe compliance export costs {compliance / ledger:.1f} times the ledger export.")


if __name__ == "__main__":
    if sys.argv[1:]:
        print(json.dumps(measure_reports(Path(sys.argv[1]), datetime.fromisoformat(sys.argv[2]))))
    else:
        main()
