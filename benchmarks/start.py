"""CPU from starting `serve` to its first page, beside other checkouts. Target: at most 0.85 times `abb0929`.

Each checkout restarts with one worker on its own demo data. The next pages and the memory show whether a quick start
only postpones work. Needs Linux.
"""

from __future__ import annotations

import argparse
import statistics
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path

from checkouts import ROOT
from served import serve, unpack_demo

from machine import Times, progress, table

NEXT_PAGES = (
    "/sign-in",
    "/c/FT-LH",
    "/c/FT-LH/2026",
    "/c/FT-LH/2026/proposals",
    "/proposals/FT-LH-2026-001",
    "/c/FT-LH/projects",
    "/projects/FT-LH-2026-001",
    "/notices/FT-ZY-2026-D1",
    "/sessions/FT-ML-2026-S02",
)


def _time_start(checkout: Path, environment: Mapping[str, str]) -> tuple[float, float, float]:
    """Return the CPU seconds up to the first page, those of the next pages, and the MiB after them."""
    with serve(checkout, environment) as server, server.connect() as client:
        first_page = server.read_cpu()
        for path in NEXT_PAGES:
            client.get(path).raise_for_status()
        return first_page, server.read_cpu() - first_page, server.read_memory()


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("runs", nargs="?", type=int, default=7)
    parser.add_argument("--against", type=Path, nargs="+", default=[], metavar="FOLDER")
    options = parser.parse_args()
    checkouts = [*(folder.resolve() for folder in options.against), ROOT]
    with ExitStack() as stack:
        sites = [(checkout, stack.enter_context(unpack_demo(checkout))) for checkout in checkouts]
        turns = []
        for number in range(1 + options.runs):
            progress(f"turn {number} of {options.runs}" if number else "warm-up")
            turns.append([_time_start(*site) for site in sites])
    first_baseline = statistics.median(turn[0][0] for turn in turns[1:])
    rows = []
    for checkout, starts in zip(checkouts, zip(*turns[1:], strict=True), strict=True):
        first_page, next_pages, memory = (Times(runs, warm_up=1) for runs in zip(*starts, strict=True))
        ratio = f"{first_page.median / first_baseline:.2f} ×"
        rows.append([checkout.name, first_page, ratio, next_pages, round(memory.median)])
    print("CPU on SQLite: least / median / most, after a start that migrates and compiles the templates.\n")
    print(table(["checkout", "to the first page", "ratio", f"the next {len(NEXT_PAGES)} pages", "MiB"], rows))


if __name__ == "__main__":
    main()
