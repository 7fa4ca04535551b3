"""Verifying an evidence bundle offline, and the root of a long log."""

from __future__ import annotations

import hashlib
import io
import tempfile
import zipfile
from pathlib import Path

from verification.verifying.bench import LogBuilder, zipped

from machine import format_duration, measure_alternately, progress, table
from micro_projects.kernel.tlog import merkle
from micro_projects.verification.verifying.command import UNVOUCHED, run
from micro_projects.verification.verifying.tree import Tree

ENTRIES = 10_000
LEAVES = 1_000_000
RUNS = 3


def bundle(entries: int) -> LogBuilder:
    """A log whose every fourth entry is about money, as those are looked at most."""
    log = LogBuilder()
    money = 0
    for number in range(entries):
        if number % 4:
            facts: dict[str, object] = {"milestone": number, "percent": number % 101, "text": "已核实，" * 40}
            log.add("project.milestone", facts, "project:FT-LH-2026-001", "2026-06-01T09:00:00+08:00")
            continue
        money += 1
        posting = {"act": "open", "fen": 100, "from": "grant", "number": money, "to": "pool"}
        money_facts = {"cycle": "FT-LH-2026", "postings": [posting]}
        log.add("money.open", money_facts, "cycle:FT-LH-2026", "2026-06-01T09:00:00+08:00")
    return log


def read_and_hash(path: Path) -> None:
    """The ceiling: every byte out of the ZIP, hashed once, and nothing thought about it."""
    with zipfile.ZipFile(path) as archive:
        for name in archive.namelist():
            hashlib.sha256(archive.read(name)).digest()


def verify(path: Path) -> None:
    """The whole command, as on a laptop."""
    out = io.StringIO()
    if run([str(path), "--json"], out, io.StringIO()) != UNVOUCHED:
        raise RuntimeError(out.getvalue()[:2000])


def root(leaves: bytes) -> None:
    """The root over all leaf hashes, and every node on the way."""
    Tree(leaves).root(LEAVES)


def plain_root(leaves: bytes) -> None:
    """The same root in O(log n) memory, as the kernel's own function makes it."""
    merkle.root_of(leaves[at : at + 32] for at in range(0, len(leaves), 32))


def main() -> None:
    """Measure both beside their ceilings."""
    with tempfile.TemporaryDirectory() as folder:
        path = Path(folder) / "bundle.zip"
        progress("building and verifying a bundle")
        zipped(bundle(ENTRIES).files(), path)
        size = path.stat().st_size
        ours, raw = measure_alternately(lambda: verify(path), lambda: read_and_hash(path), runs=RUNS)
    progress("computing the root")
    leaves = b"".join(hashlib.sha256(b"%d" % n).digest() for n in range(LEAVES))
    tree, plain = measure_alternately(lambda: root(leaves), lambda: plain_root(leaves), runs=RUNS)
    rows = [
        [
            f"bundle of {ENTRIES:,} entries ({size / 2**20:.0f} MiB)",
            ours,
            raw,
            _ratio(ours.median, raw.median),
        ],
        [f"root over {LEAVES:,} leaves", tree, plain, _ratio(tree.median, plain.median)],
    ]
    print(table(["what", "verify", "ceiling in the same run", "verify ÷ ceiling"], rows))
    print()
    print(
        "Ceiling of the bundle: reading every file of the ZIP and hashing it once. Of the root: `merkle.root_of`,"
    )
    print(
        f"which keeps no nodes. {RUNS} runs by turns after one warm-up;"
        f" the median bundle took {format_duration(ours.median)}."
    )


def _ratio(ours: float, theirs: float) -> str:
    return f"{ours / theirs:.1f} ×"


if __name__ == "__main__":
    main()
